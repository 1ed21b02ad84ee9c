import LogModel
import LogScan
import Synchronization

/// The templates of a segment and the indexes of its blocks, each of which is decoded when a query first needs it.
public final class ColumnIndex: Sendable {
    public let templates: [LineTemplate]
    private let heads: [UInt8]
    private let version: UInt32
    private let filterBytes: Int
    /// Two for each block, of its lines and of its metadata; nil: they are not columns.
    private let places: [(range: Range<Int>, rows: Int)?]
    private let decoded: Mutex<[BlockIndex?]>
    /// How needles lie in the templates, kept from block to block.
    private let known = Mutex<[LineNeedle: NeedleMap]>([:])
    private static let needlesMost = 64

    private var blockCount: Int { places.count / 2 }

    /// Of one block without a file around it.
    public init(templates: [LineTemplate], block: BlockIndex) {
        (self.templates, heads, version, filterBytes, places) = (templates, [], SegmentFormat.version, 0, [nil, nil])
        decoded = Mutex([block, nil])
    }

    /// - Parameter places: where in `heads` the indexes are, two for each block.
    public init(templates: [LineTemplate], heads: [UInt8], places: [(range: Range<Int>, rows: Int)?], version: UInt32, filterBytes: Int) {
        self.templates = templates
        self.heads = heads
        self.places = places
        self.version = version
        self.filterBytes = filterBytes
        decoded = Mutex(Array(repeating: nil, count: places.count))
    }

    /// Nil: that column of the block is stored in another way.
    public func block(_ number: Int, _ column: SegmentFormat.Column = .lines) throws(FormatError) -> BlockIndex? {
        let slot = 2 * number + (column == .metadata ? 1 : 0)
        if let index = decoded.withLock({ $0[slot] }) { return index }
        guard let (range, rows) = places[slot] else { return nil }
        let index = try heads.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: bytes[range]))
            let index = try BlockIndex.decode(&reader, rows: rows, known: templates, filterBytes: filterBytes, version: version)
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after an index"), at: range.upperBound) }
            return index
        }
        decoded.withLock { $0[slot] = index }
        return index
    }

    public func map(_ needle: LineNeedle) -> NeedleMap {
        if let map = known.withLock({ $0[needle] }) { return map }
        let map = NeedleMap(needle, in: templates, blocks: blockCount)
        known.withLock { known in
            if known.count >= Self.needlesMost { known.removeAll() }
            known[needle] = map
        }
        return map
    }

    /// By block why the conditions leave none of its rows, as far as earlier queries have found out.
    public func reasonsKnown(for conditions: [LineCondition]) -> [BlockSkips.Reason?] {
        let needles = conditions.flatMap(\.factors.needles)
        let verdicts = known.withLock { known in
            needles.compactMap { needle in known[needle].map { (needle: needle, all: $0.allVerdicts) } }
        }
        if verdicts.isEmpty { return [] }
        var reason: BlockSkips.Reason?
        return (0..<blockCount).map { block in
            // Most blocks are as the one before.
            if block == 0 || verdicts.contains(where: { $0.all[block] != $0.all[block - 1] }) {
                reason = BlockProof.ruledOut(by: conditions) { needle in verdicts.first { $0.needle == needle }?.all[block] ?? .unknown }
            }
            return reason
        }
    }

    public func proof(_ number: Int, filters: any SkipFilters) throws(FormatError) -> BlockProof? {
        try block(number).map { BlockProof(index: $0, filters: filters, map: map, number: filters.isDryRun ? nil : number) }
    }
}
