import LogCatalog
import LogModel

/// The directory of a segment: everything a query needs to choose what to read.
struct SegmentDirectory: Equatable {
    struct Stream: Equatable, Sendable {
        var labels: Labels
        var rows: Int
        var rawBytes: Int
        var first: Timestamp
        var last: Timestamp
    }

    /// Rows of one stream inside a block.
    struct Run: Equatable {
        var stream: Int
        var rows: Int
        var first: Timestamp
        var last: Timestamp
    }

    /// A packed column: where, how, and what it must check out to.
    struct ColumnRange: Equatable {
        var codec: SegmentFormat.Codec
        var offset: Int
        var storedBytes: Int
        var rawBytes: Int
        var checksum: UInt32

        static let none = ColumnRange(codec: .plain, offset: 0, storedBytes: 0, rawBytes: 0, checksum: 0)

        var range: Range<Int> { offset..<offset + storedBytes }
    }

    struct Block: Equatable {
        var rows: Int
        var first: Timestamp
        var last: Timestamp
        /// In the order of ``SegmentFormat/Column``.
        var columns: [ColumnRange]
        var runs: [Run]

        subscript(_ column: SegmentFormat.Column) -> ColumnRange { columns[column.rawValue] }
    }

    /// Of the segment's format.
    var version = SegmentFormat.version
    var tenant = ""
    var rows = 0
    var rawBytes = 0
    var first: Timestamp = .max
    var last: Timestamp = .min
    /// Sorted by labels, pair by pair in byte order.
    var streams = StreamTable()
    var blocks: [Block] = []
    /// Templates of the blocks of columns, a zero byte for each slot.
    var templates: [[UInt8]] = []
    /// Filters of the blocks of columns, and their indexes; no bytes: there is no such block.
    var filters = ColumnRange.none
    var indexes = ColumnRange.none
    /// Rows by stream and minute; no bytes: they are not kept.
    var counts = ColumnRange.none
    /// Empty: the Bloom filters of the blocks have all hexadecimal values.
    var idGroups: [IDIndex.Group] = []
    /// Nil: written by a version that did not tell.
    var origin: SegmentOrigin?

    /// What the catalog keeps of the segment.
    func record(id: UInt64, origin: SegmentOrigin, storedBytes: Int, tailOffset: Int) -> SegmentRecord {
        SegmentRecord(
            id: id, tenant: tenant, order: origin.order, level: origin.level, firstTime: first, lastTime: last, rows: rows,
            streams: streams.count, rawBytes: rawBytes, storedBytes: storedBytes, tailOffset: tailOffset)
    }
}
