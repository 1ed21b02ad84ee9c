import LogModel
import LogQL

/// Which patterns the lines of a query follow, and how often over time.
public struct PatternRequest: Sendable {
    public var query: LogQuery
    public var time: TimeRange
    /// Nanoseconds between two points; counts lie on multiples of it since 1970, in whole seconds.
    public var step: Int64
    /// Patterns in the response, the most frequent.
    public var limit: Int
    /// Reads everything, without short-cuts and caches.
    public var plain: Bool
    /// Mines headlines instead of whole lines.
    public var usesHeadlines = false
    /// Of more blocks or lines, a uniform sample is taken.
    public var blocksMax = 256
    public var rowsMax = 60_000

    public init(query: LogQuery, time: TimeRange, step: Int64, limit: Int = 1000, plain: Bool = false) {
        self.query = query
        self.time = time
        self.step = step
        self.limit = limit
        self.plain = plain
    }
}

public struct LinePatterns: Sendable, Equatable {
    /// The most frequent first.
    public var series: [LinePatternSeries]
    /// How many there are without the limit.
    public var total: Int
    /// Nil: all lines were counted.
    public var sampledLines: Int?
}

/// Lines of one pattern and level.
public struct LinePatternSeries: Sendable, Equatable {
    /// `GET <_> took <_>`: what `|>` accepts.
    public var pattern: String
    /// Empty: the lines have none.
    public var level: String
    /// Ascending times, multiples of the step.
    public var times: [Timestamp]
    public var counts: [Int]
    /// The raw bytes of all its lines, estimated as the counts are.
    public var bytes = 0
    /// The patterns for `!>` without which `|>` would select lines of other patterns too. Nil: there are too many.
    public var exclusions: [String]? = []
    /// The stages that select its lines, if it is a pattern of headlines.
    public var stages: [String] = []
}
