import LogModel
import Synchronization

/// The block indexes of a segment, its templates and filters: read once, when a block of columns is first asked for.
final class ColumnIndex: Sendable {
    let templates: [LineTemplate]
    /// By block; nil: a block of rows.
    let blocks: [BlockIndex?]
    /// The same of structured metadata.
    let metadata: [BlockIndex?]
    /// Of the templates of metadata what names their slots, by number.
    let metadataNames: [Int: [[UInt8]?]]
    let filters: [UInt8]
    /// How needles lie in the templates, kept from block to block.
    private let known = Mutex<[LineNeedle: NeedleMap]>([:])
    private static let needlesMost = 64

    init(templates: [LineTemplate], blocks: [BlockIndex?], metadata: [BlockIndex?] = [], filters: [UInt8]) {
        (self.templates, self.blocks, self.metadata, self.filters) = (templates, blocks, metadata, filters)
        let used = Set(metadata.lazy.flatMap { $0?.templates ?? [] }.map(\.number))
        metadataNames = Dictionary(uniqueKeysWithValues: used.map { ($0, templates[$0].slotNames) })
    }

    /// - Parameter heads: for each block of columns the length of its index, then the index.
    convenience init(_ directory: SegmentDirectory, heads: [UInt8], filters: [UInt8]) throws(FormatError) {
        let templates = directory.templates.map { LineTemplate($0) }
        let indexes = try heads.withBytes { (bytes) throws(FormatError) -> [[BlockIndex?]] in
            var reader = ByteReader(bytes)
            var indexes: [[BlockIndex?]] = [[], []]
            for block in directory.blocks {
                for (place, column) in [SegmentFormat.Column.lines, .metadata].enumerated() {
                    guard block[column].codec == .columns else {
                        indexes[place].append(nil)
                        continue
                    }
                    let count = try reader.varintCount()
                    let end = reader.offset + count
                    indexes[place].append(
                        try BlockIndex.decode(
                            &reader, rows: block.rows, known: templates, filterBytes: filters.count, version: directory.version))
                    guard reader.offset == end else {
                        throw FormatError(.invalid("an index that ends at \(reader.offset), not \(end)"), at: end)
                    }
                }
            }
            guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes behind the indexes"), at: reader.offset) }
            return indexes
        }
        self.init(templates: templates, blocks: indexes[0], metadata: indexes[1], filters: filters)
    }

    func map(_ needle: LineNeedle) -> NeedleMap {
        if let map = known.withLock({ $0[needle] }) { return map }
        let map = NeedleMap(needle, in: templates, blocks: blocks.count)
        known.withLock { known in
            if known.count >= Self.needlesMost { known.removeAll() }
            known[needle] = map
        }
        return map
    }

    /// By block why the conditions leave none of its rows, as far as earlier queries have found out.
    func reasonsKnown(for conditions: [LineCondition]) -> [BlockSkips.Reason?] {
        let needles = conditions.flatMap(\.factors.needles)
        let verdicts = known.withLock { known in
            needles.compactMap { needle in known[needle].map { (needle: needle, all: $0.allVerdicts) } }
        }
        if verdicts.isEmpty { return [] }
        var reason: BlockSkips.Reason?
        return blocks.indices.map { block in
            // Most blocks are as the one before.
            if block == 0 || verdicts.contains(where: { $0.all[block] != $0.all[block - 1] }) {
                reason = BlockProof.ruledOut(by: conditions) { needle in verdicts.first { $0.needle == needle }?.all[block] ?? .unknown }
            }
            return reason
        }
    }

    func proof(_ block: Int) -> BlockProof? {
        blocks[block].map { BlockProof(index: $0, filters: filters, map: map, number: block) }
    }
}
