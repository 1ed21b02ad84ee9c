import LogModel
import LogQL

/// What distinguishes some lines from a baseline: those of an hour from the day before, failed ones from the others.
public struct ChangeRequest: Sendable {
    /// Lines of a query in a time.
    public struct Side: Sendable {
        public var query: LogQuery
        public var time: TimeRange

        public init(query: LogQuery, time: TimeRange) {
            self.query = query
            self.time = time
        }
    }

    public var lines: Side
    /// The baseline; lines of the other side are not part of it.
    public var base: Side
    /// Changes in the response, the most telling.
    public var limit: Int
    public var plain: Bool
    /// No lines are expected after it.
    public var now = Timestamp.max
    /// Of more blocks or lines on a side, a uniform sample is taken.
    public var blocksMax = 1024
    public var rowsMax = 50_000

    public init(lines: Side, base: Side, limit: Int = 20, plain: Bool = false) {
        self.lines = lines
        self.base = base
        self.limit = limit
        self.plain = plain
    }
}
