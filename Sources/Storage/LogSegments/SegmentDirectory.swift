import LogCatalog
import LogColumns
import LogModel

/// The directory of a segment: everything a query needs to choose what to read.
public struct SegmentDirectory: Equatable, Sendable {
    public struct Stream: Equatable, Sendable {
        public var labels: Labels
        public var rows: Int
        public var rawBytes: Int
        public var first: Timestamp
        public var last: Timestamp
    }

    /// Rows of one stream inside a block.
    public struct Run: Equatable, Sendable {
        public var stream: Int
        public var rows: Int
        public var first: Timestamp
        public var last: Timestamp
    }

    /// A packed column: where, how, and what it must check out to.
    public struct ColumnRange: Equatable, Sendable {
        public var codec: SegmentFormat.Codec
        public var offset: Int
        public var storedBytes: Int
        public var rawBytes: Int
        var checksum: UInt32

        static let none = ColumnRange(codec: .plain, offset: 0, storedBytes: 0, rawBytes: 0, checksum: 0)

        public var range: Range<Int> { offset..<offset + storedBytes }
    }

    /// Locates a ``CountTable``.
    public struct Counts: Equatable, Sendable {
        public var layout: CountLayout
        public var stored: ColumnRange
    }

    public struct Block: Equatable, Sendable {
        public var rows: Int
        public var first: Timestamp
        public var last: Timestamp
        /// In the order of ``SegmentFormat/Column``.
        public var columns: [ColumnRange]
        public var runs: [Run]

        public subscript(_ column: SegmentFormat.Column) -> ColumnRange { columns[column.rawValue] }
    }

    /// Of the segment's format.
    public var version = SegmentFormat.version
    public var tenant = ""
    public var rows = 0
    public var rawBytes = 0
    public var first: Timestamp = .max
    public var last: Timestamp = .min
    /// Sorted by labels, pair by pair in byte order.
    public var streams = StreamTable()
    public var blocks: [Block] = []
    /// Templates of the blocks of columns, a zero byte for each slot. Since version 6 they are with the indexes instead.
    public var templates: [[UInt8]] = []
    /// Filters of the blocks of columns, and their indexes; no bytes: there is no such block.
    public var filters = ColumnRange.none
    public var indexes = ColumnRange.none
    /// Since version 6 `filters` has only the trigram filters.
    public var bloomFilters = ColumnRange.none
    /// Nil unless ``isIndexed``.
    public var summary: SegmentSummary?
    public var counts: [Counts] = []
    public var idGroups: [IDIndex.Group] = []
    /// Nil: written by a version that did not tell.
    public var origin: SegmentOrigin?

    /// False: its summary, filters, ID index and counts are of an earlier kind, and are ignored.
    var isIndexed: Bool { version >= SegmentFormat.indexedVersion }

    /// The range that has all filters of a kind.
    func filters(_ kind: FilterKind) -> ColumnRange { kind == .bloom && version >= SegmentFormat.framesVersion ? bloomFilters : filters }

    /// What the catalog keeps of the segment.
    func record(id: UInt64, origin: SegmentOrigin, storedBytes: Int, tailOffset: Int) -> SegmentRecord {
        SegmentRecord(
            id: id, tenant: tenant, order: origin.order, level: origin.level, firstTime: first, lastTime: last, rows: rows,
            streams: streams.count, rawBytes: rawBytes, storedBytes: storedBytes, tailOffset: tailOffset)
    }
}
