import LogModel

/// What a query needs of the unflushed entries of peers. They may send more.
public struct RowDemand: Hashable, Sendable {
    public enum Detail: UInt8, Comparable, Sendable {
        /// Only which streams there are, with their first and last timestamp.
        case streams
        /// Timestamps, metadata and the lengths of lines.
        case lengths
        case lines

        public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
    }

    /// The entries of matching streams that may pass the conditions.
    public struct Selection: Hashable, Sendable {
        public var matchers: [Matcher]
        public var conditions: [LineCondition]

        public init(_ matchers: [Matcher], conditions: [LineCondition] = []) { (self.matchers, self.conditions) = (matchers, conditions) }
    }

    public struct Limit: Hashable, Sendable {
        public var rows: Int
        public var isNewestFirst: Bool

        public init(rows: Int, isNewestFirst: Bool) { (self.rows, self.isNewestFirst) = (rows, isNewestFirst) }
    }

    /// An entry is needed if any of them selects it.
    public var selections: [Selection]
    public var time: TimeRange
    public var detail: Detail
    /// Only so many entries are needed, whichever they are.
    public var limit: Limit?

    public static let everything = RowDemand([], in: .all, .lines)

    public init(selections: [Selection], in time: TimeRange, _ detail: Detail, limit: Limit? = nil) {
        (self.selections, self.time, self.detail, self.limit) = (selections, time, detail, limit)
    }

    public init(_ matchers: [Matcher], in time: TimeRange, _ detail: Detail) {
        self.init(selections: [Selection(matchers)], in: time, detail)
    }
}

/// A node's request for the entries that a peer has acknowledged after a place of its WAL.
public struct RowRequest: Equatable, Sendable {
    public var tenant: String
    public var demand: RowDemand
    public var after: LogPlace
    /// It also wants entries that have just been flushed.
    public var isTail = false
}

/// The response to a ``RowRequest``.
public struct RowExcerpt: Equatable, Sendable {
    /// Entries of one head.
    struct Piece: Equatable, Sendable {
        /// They are in segments once the WAL is flushed up to this file.
        var log: UInt64
        var memoryBytes: Int
        /// A ``WALRecord``.
        var record: [UInt8]
    }

    /// WAL files up to this number are in segments, and the catalog names them.
    public var flushedLog: UInt64
    /// It has all requested entries up to here that are not in those segments.
    var end: LogPlace
    var pieces: [Piece] = []
}
