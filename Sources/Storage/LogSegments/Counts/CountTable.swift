import LogModel
import LogScan

/// One table of a segment's counts. A query decodes only the blocks that it needs.
public final class CountTable: Sendable {
    /// The rows that a run of a block has in one pane with one of the ``CountTable/sets``.
    public struct Total {
        public var run: Int
        public var set = 0
        public var pane: Int
        public var rows: Int
        public var bytes = 0

        public init(run: Int, pane: Int, rows: Int) {
            self.run = run
            self.pane = pane
            self.rows = rows
        }
    }

    /// The levels that rows have. Set 0 is empty.
    public let sets: [[Label]]
    private let layout: CountLayout
    private let bytes: [UInt8]
    private let blocks: [Range<Int>]

    init(_ bytes: [UInt8], _ layout: CountLayout, blocks count: Int) throws(FormatError) {
        var sets: [[Label]] = [[]]
        var blocks: [Range<Int>] = []
        try bytes.withBytes { (buffer) throws(FormatError) in
            var reader = ByteReader(buffer)
            let setCount = layout.hasLevels ? try reader.elementCount() : 0
            guard setCount < CountLayout.setsMax else { throw Self.mismatch(reader) }
            for _ in 0..<setCount {
                sets.append(try MetadataCodec.decode(reader.bytes(count: reader.varintCount())))
            }
            for _ in 0..<count {
                let length = try reader.varintCount()
                try reader.skip(length)
                blocks.append(reader.offset - length..<reader.offset)
            }
            guard reader.atEnd else { throw Self.mismatch(reader) }
        }
        self.sets = sets
        self.layout = layout
        self.bytes = bytes
        self.blocks = blocks
    }

    private static func mismatch(_ reader: ByteReader) -> FormatError {
        FormatError(.invalid("the counts differ from the segment index"), at: reader.offset)
    }

    public func hasCounts(of block: Int) -> Bool { !blocks[block].isEmpty }

    /// Appends the totals of a block.
    ///
    /// - Parameter passing: by template, whether its rows count; nil: all do.
    /// - Returns: false if it has no counts, or if a pane ends within a slot that has rows.
    func sum(
        _ block: SegmentDirectory.Block, number: Int, passing: [Bool]? = nil,
        into totals: inout [Total],
        pane: (_ run: Int, Timestamp) -> CountRequest.Pane
    ) throws(FormatError) -> Bool {
        guard !blocks[number].isEmpty, block.mayHaveCounts else { return false }
        let layout = layout
        let firstSlot = layout.slot(of: block.first)
        let lastSlot = layout.slot(of: block.last)
        return try bytes.withBytes { (buffer) throws(FormatError) -> Bool in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: buffer[blocks[number]]))
            var template: Int64 = 0
            for (index, run) in block.runs.enumerated() {
                var rowsLeft = run.rows
                let runFirst = max(run.first, block.first)
                let runLast = min(run.last, block.last)
                while rowsLeft > 0 {
                    var total = Total(run: index, pane: -1, rows: 0)
                    if layout.hasLevels { total.set = try reader.wholeNumber() }
                    guard total.set < sets.count else { throw Self.mismatch(reader) }
                    if layout.hasTemplates { template &+= Varint.unzigzag(try reader.varint()) }
                    guard (0..<Int64(passing?.count ?? .max)).contains(template) else {
                        throw Self.mismatch(reader)
                    }
                    var slot = firstSlot - 2
                    // The rows of a failing template stay outside of all panes.
                    var paneEnd: Timestamp = passing?[Int(template)] == false ? .max : .min
                    while case let head = try reader.varint(), head != 0 {
                        let gap = head & 1 == 0 ? 2 : try reader.varint()
                        let lineBytes = layout.hasBytes ? try reader.varint() : 0
                        let rows = Int(head >> 1)
                        guard rows <= rowsLeft, gap <= lastSlot - slot, lineBytes < 1 << 32 else {
                            throw Self.mismatch(reader)
                        }
                        slot += Int64(gap)
                        rowsLeft -= rows
                        let bounds = layout.bounds(of: slot)
                        let last = min(bounds.last, runLast)
                        if last > paneEnd {
                            if total.pane >= 0 { totals.append(total) }
                            let next = pane(index, max(bounds.first, runFirst))
                            if last > next.sameTo { return false }
                            paneEnd = next.sameTo
                            total.pane = next.number ?? -1
                            total.rows = 0
                            total.bytes = 0
                        }
                        total.rows += rows
                        total.bytes += Int(lineBytes)
                    }
                    if total.pane >= 0 { totals.append(total) }
                }
            }
            guard reader.atEnd else { throw Self.mismatch(reader) }
            return true
        }
    }
}
