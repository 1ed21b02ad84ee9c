/// Rows of one stored block, or of a part of the head: what storage hands to the engine, once per block.
///
/// Rows of one stream stand together in a ``Run`` and ascend by time within it. A row counts only if `selection` holds it:
/// storage has taken out rows outside the time range and exact duplicates of rows that another batch brings.
public struct LogBatch: Sendable {
    /// Rows of one stream.
    public struct Run: Sendable {
        /// Index into the streams of the scan.
        public var stream: Int
        public var rows: Range<Int>

        public init(stream: Int, rows: Range<Int>) {
            self.stream = stream
            self.rows = rows
        }
    }

    /// The values of one label, laid out as lines are. A row without bytes here has the value that its line gives.
    public struct KeyColumn: Sendable {
        public let name: [UInt8]
        public var bytes: [UInt8] = []
        public var ends: [UInt32] = []

        public init(name: String) { self.name = Array(name.utf8) }

        @inlinable
        public func range(_ row: Int) -> Range<Int> { (row == 0 ? 0 : Int(ends[row - 1]))..<Int(ends[row]) }
    }

    public var runs: [Run] = []
    public var timestamps: [Timestamp] = []
    /// Cumulative line lengths; empty when the scan did not ask for lines. `count_over_time` needs none. A row that does not count may have
    /// no bytes here, nor one that is not open when the scan asked for conditions but not for lines.
    public var lineEnds: [UInt32] = []
    /// All lines of the block, one after the other. The array may be longer than the last end says: what lies behind belongs to
    /// no line (the buffer is reused from block to block and never shrinks).
    public var lines: [UInt8] = []
    /// Distinct metadata sets of the block. Set 0 is always the empty one.
    public var metadataSets: [[Label]] = [[]]
    /// Per row an index into `metadataSets`; empty when no row has metadata or the scan did not ask for it.
    public var metadataCodes: [UInt32] = []
    /// Per row a hash that keeps masked entries apart, or 0; empty unless all metadata was read and a row is masked.
    public var tagHashes: [UInt64] = []
    /// Per row a number that it shares with rows whose line reads the same; empty: every row has its line. Only where the scan let lines be written
    /// other than they are.
    public var lineCodes: [UInt32] = []
    /// For each of those numbers the row that has the line.
    public var lineRows: [UInt32] = []
    /// The values that a query aggregates: one for each row, for each measure in turn.
    /// NaN, or an empty array, means that the value must be parsed from the line.
    public var lineValues: [Double] = []
    /// Where a query groups by labels with many values: those values, as rows of one number may differ in them too.
    public var keyColumns: [KeyColumn] = []
    /// Lines with a lower number may stand for rows that differ in `keyColumns`. Any other line has the values of its row.
    public var sharedLineCount = 0
    /// Where a query counts bytes and lines are shortened or left out: the `lineEnds` that the lines of the rows that count would have as they are stored.
    public var storedLineEnds: [UInt32] = []
    /// Ascending rows that count; nil: all of them.
    public var selection: [UInt32]?
    /// Of the rows that count, those whose line filters are still to be tested.
    public var openRows: OpenRows = .untested

    /// What storage has made of the conditions of a scan.
    public enum OpenRows: Sendable, Equatable {
        /// Nothing: every filter is to be tested on every row.
        case untested
        /// Rows of which a condition says that they fail are gone, so that exact conditions hold for all rows that count. Filters that are
        /// not exact are to be tested on all of them …
        case all
        /// … on these, ascending: the others pass …
        case listed([UInt32])
        /// … on none: every row that counts passes every filter.
        case none
    }

    public init() {}

    public var count: Int { timestamps.count }

    /// No rows; the buffer of the lines stays.
    public mutating func clear() {
        runs.removeAll(keepingCapacity: true)
        timestamps.removeAll(keepingCapacity: true)
        lineEnds.removeAll(keepingCapacity: true)
        metadataSets = [[]]
        metadataCodes.removeAll(keepingCapacity: true)
        tagHashes = []
        forgetLineCodes()
        selection = nil
        openRows = .untested
    }

    public mutating func forgetLineCodes() {
        lineCodes.removeAll(keepingCapacity: true)
        lineRows.removeAll(keepingCapacity: true)
        lineValues.removeAll(keepingCapacity: true)
        keyColumns.removeAll()
        storedLineEnds.removeAll(keepingCapacity: true)
    }

    @inlinable
    public func lineRange(_ row: Int) -> Range<Int> {
        (row == 0 ? 0 : Int(lineEnds[row - 1]))..<Int(lineEnds[row])
    }

    /// The bytes of a row's line as it is stored.
    @inlinable
    public func storedLineLength(_ row: Int) -> Int {
        if storedLineEnds.isEmpty { return lineRange(row).count }
        return Int(storedLineEnds[row] - (row == 0 ? 0 : storedLineEnds[row - 1]))
    }

    @inlinable
    public func metadataCode(_ row: Int) -> Int {
        metadataCodes.isEmpty ? 0 : Int(metadataCodes[row])
    }
}
