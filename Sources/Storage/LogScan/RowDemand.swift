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
