import LogColumns
import LogModel

/// Walks the rows of one segment in its own order, a block in memory at a time: for merging.
public final class SegmentCursor {
    public let reader: SegmentReader
    private let readAhead: SequentialReadAhead?
    private let scratch = Scratch()
    private var nextBlock = 0
    private var run = 0
    /// Rows of the current block; their lines may still be in `columns`.
    public private(set) var entries = EntryColumns()
    public private(set) var columns = BlockColumns()
    /// Those of the current stream that were not passed yet; none at the end of the segment.
    public private(set) var rows = 0..<0
    /// Of the current rows.
    public private(set) var labels = Labels()

    public init(_ reader: SegmentReader, readAhead: SequentialReadAhead? = nil) throws(StorageError) {
        (self.reader, self.readAhead) = (reader, readAhead)
        try loadBlock()
    }

    public var atEnd: Bool { rows.isEmpty }
    public var time: Timestamp { entries.timestamps[rows.lowerBound] }

    public func line(_ row: Int) throws(FormatError) -> ArraySlice<UInt8> {
        try columns.lines?.bytes(entries.lineRange(row)) ?? entries.lines[entries.lineRange(row)]
    }

    /// The current rows with times up to this one, itself included.
    public func rows(through time: Timestamp) -> Range<Int> {
        if entries.timestamps[rows.upperBound - 1] <= time { return rows }
        return rows.lowerBound..<entries.timestamps[rows].partition { $0 <= time }
    }

    /// Goes on behind rows that stand at the beginning of the current ones.
    public func pass(_ passed: Range<Int>) throws(StorageError) {
        rows = passed.upperBound..<rows.upperBound
        if !rows.isEmpty { return }
        run += 1
        let block = reader.directory.blocks[nextBlock - 1]
        if run < block.runs.count { enter(block.runs[run], at: rows.upperBound) } else { try loadBlock() }
    }

    private func enter(_ run: SegmentDirectory.Run, at row: Int) {
        rows = row..<row + run.rows
        labels = reader.directory.streams.labels(run.stream)
    }

    private func loadBlock() throws(StorageError) {
        guard nextBlock < reader.directory.blocks.count else {
            rows = 0..<0
            return
        }
        readAhead?.advance(to: nextBlock)
        columns = try reader.readEntries(nextBlock, into: &entries, scratch: scratch, isMoving: true)
        run = 0
        enter(reader.directory.blocks[nextBlock].runs[0], at: 0)
        nextBlock += 1
    }
}
