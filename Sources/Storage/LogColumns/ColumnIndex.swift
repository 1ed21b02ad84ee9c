import LogModel
import LogScan
import Synchronization

/// The templates of a segment and the encoded indexes of its blocks, each of which is decoded when it is needed.
public final class ColumnIndex: Sendable {
    /// Where the encoded indexes are, and what they are checked against.
    public struct Encoded: Sendable {
        var bytes: [UInt8]
        /// Two for each block, of its lines and of its metadata; nil: they are not columns.
        var places: [(range: Range<Int>, rows: Int)?]
        var version: UInt32
        var filterBytes: (trigrams: Int, bloom: Int)

        public init(bytes: [UInt8], places: [(range: Range<Int>, rows: Int)?], version: UInt32, filterBytes: (trigrams: Int, bloom: Int)) {
            (self.bytes, self.places, self.version, self.filterBytes) = (bytes, places, version, filterBytes)
        }
    }

    private let table: TemplateTable
    private let encoded: Encoded
    /// Of a block without a segment.
    private let only: BlockIndex?
    private let cache: BlockIndexCache?
    private let owner: Int
    /// Told by how many bytes the memory has changed.
    private let account: @Sendable (Int) -> Void
    /// How needles lie in the templates, kept from block to block.
    private let known = Mutex<[LineNeedle: NeedleMap]>([:])
    private static let needlesMost = 64
    /// The memory of a template beside its bytes.
    private static let templateBytes = 72

    public var templates: [LineTemplate] { table.templates }

    private var blockCount: Int { encoded.places.count / 2 }

    /// Without the needle maps.
    public var memoryBytes: Int {
        encoded.bytes.count + 32 * encoded.places.count + table.namesBytes
            + templates.reduce(0) { $0 + Self.templateBytes + $1.bytes.count }
    }

    /// Of one block without a file around it.
    public init(templates: [LineTemplate], block: BlockIndex) {
        encoded = Encoded(bytes: [], places: [nil, nil], version: SegmentFormat.version, filterBytes: (0, 0))
        (table, only, cache, owner, account) = (TemplateTable(templates), block, nil, 0, { _ in })
    }

    /// - Parameter account: told by how many bytes the memory of the needle maps has changed.
    public init(templates: TemplateTable, encoded: Encoded, cache: BlockIndexCache?, account: @escaping @Sendable (Int) -> Void) {
        (table, self.encoded, self.cache, self.account) = (templates, encoded, cache, account)
        (only, owner) = (nil, cache?.newOwner() ?? 0)
        cache?.noteLoaded(self)
    }

    deinit { cache?.forget(owner: owner, slots: encoded.places.count) }

    /// Nil: that column of the block is stored in another way.
    ///
    /// - Parameter scratch: the reader's. If it bypasses the block cache, the decoded index is kept only briefly.
    public func block(_ number: Int, _ column: SegmentFormat.Column = .lines, for scratch: Scratch? = nil) throws(FormatError)
        -> BlockIndex?
    {
        let slot = 2 * number + (column == .metadata ? 1 : 0)
        guard let (range, rows) = encoded.places[slot] else { return slot == 0 ? only : nil }
        guard let cache else { return try decode(range, rows: rows) }
        let key = BlockIndexCache.Key(owner: owner, slot: slot)
        return try cache.index(key, encodedBytes: range.count, for: scratch) { () throws(FormatError) in
            try decode(range, rows: rows)
        }
    }

    private func decode(_ range: Range<Int>, rows: Int) throws(FormatError) -> BlockIndex {
        try encoded.bytes.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: bytes[range]))
            let (version, limits) = (encoded.version, encoded.filterBytes)
            var index = try BlockIndex.decode(
                &reader, rows: rows, known: table, filterBytes: max(limits.trigrams, limits.bloom), version: version)
            guard index.grams.upperBound <= limits.trigrams && index.keys.upperBound <= limits.bloom else {
                throw FormatError(.invalid("a filter outside of its range"), at: range.lowerBound)
            }
            if version >= SegmentFormat.framesVersion {
                index.checksums = try index.frames.map { _ throws(FormatError) in try reader.uint32() }
            }
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after an index"), at: range.upperBound) }
            return index
        }
    }

    /// Whether all lines of a block have shapes that lack the reader's fields. It decodes no column.
    func lacksFields(_ number: Int, of shapes: any ShapeReader) throws(FormatError) -> Bool {
        guard encoded.version >= SegmentFormat.shapesVersion, let (range, _) = encoded.places[2 * number] else { return false }
        let templates = templates
        let numbers = try encoded.bytes.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: bytes[range]))
            return try BlockIndex.decodeTemplateNumbers(&reader, below: templates.count)
        }
        return numbers.allSatisfy { templates[$0].text.isShape } && !shapes.lackFields(numbers, among: templates).contains(false)
    }

    public func map(_ needle: LineNeedle) -> NeedleMap {
        if let map = known.withLock({ $0[needle] }) { return map }
        // Not lazy: `first` would run the closure again, and trap if another thread has dropped the map in between.
        let earlier = cache?.recentlySearched.compactMap { $0.known.withLock { $0[needle] } }.first
        let map = NeedleMap(needle, in: templates, blocks: blockCount, reusing: earlier)
        let dropped = known.withLock { known in
            var dropped = known.count >= Self.needlesMost ? Array(exchange(&known, with: [:]).values) : []
            if let replaced = known.updateValue(map, forKey: needle) { dropped.append(replaced) }
            return dropped
        }
        cache?.noteSearched(self)
        account(dropped.reduce(map.memoryBytes) { $0 - $1.memoryBytes })
        return map
    }

    /// By block why the conditions leave none of its rows, as far as earlier queries have found out.
    public func reasonsKnown(for conditions: [LineCondition]) -> [BlockSkips.Reason?] {
        let needles = conditions.flatMap(\.factors.needles)
        let verdicts = known.withLock { known in
            needles.compactMap { needle in known[needle].map { (needle: needle, all: $0.allVerdicts) } }
        }
        if verdicts.isEmpty { return [] }
        let predicate = RowPredicate(conditions)
        var reason: BlockSkips.Reason?
        return (0..<blockCount).map { block in
            // Most blocks are as the one before.
            if block == 0 || verdicts.contains(where: { $0.all[block] != $0.all[block - 1] }) {
                reason = BlockProof.ruledOut(by: predicate) { needle in verdicts.first { $0.needle == needle }?.all[block] ?? .unknown }
            }
            return reason
        }
    }

    /// False if the templates of a block's metadata prove that no row has the name.
    public func mayHaveMetadata(_ name: String, in number: Int, for scratch: Scratch) throws(FormatError) -> Bool {
        guard let block = try block(number, .metadata, for: scratch) else { return true }
        let name = Array(name.utf8)
        return block.templates.contains { templates[$0.number].isWhole || templates[$0.number].metadataSlot(name) != nil }
    }

    public func proof(_ number: Int, filters: any SkipFilters, for scratch: Scratch? = nil) throws(FormatError) -> BlockProof? {
        try block(number, for: scratch).map { BlockProof(index: $0, filters: filters, map: map, number: filters.isDryRun ? nil : number) }
    }
}
