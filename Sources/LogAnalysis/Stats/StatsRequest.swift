import LogEngine
import LogModel
import LogQL

/// Several measures by group, from one scan of a log query.
public struct StatsRequest: Sendable {
    private static let stepsMax: Int64 = 11_000
    /// In seconds.
    private static let roundSteps: [Int64] = [1, 5, 10, 30, 60, 300, 600, 1800, 3600, 10_800, 21_600, 43_200, 86_400]
    private static let automaticStepsMax: Int64 = 60

    let query: LogQuery
    let clause: StatsClause
    let time: TimeRange
    let plain: Bool
    /// Nanoseconds; nil unless the clause is over time.
    let step: Int64?
    /// The start of the first step, a multiple of ``step``.
    let origin: Timestamp

    /// - Parameter step: applies if the clause is over time and names none.
    public init(_ query: LogQuery, clause: StatsClause, time: TimeRange, step: Int64?, plain: Bool) throws(QueryError) {
        self.query = query
        self.clause = clause
        self.time = time
        self.plain = plain
        guard clause.isOverTime else {
            self.step = nil
            origin = time.start
            return
        }
        let length = time.end.saturatingSubtract(time.start)
        let step = clause.step ?? step ?? Self.automaticStep(for: length)
        guard step > 0, length / step <= Self.stepsMax else {
            throw QueryError(.badRequest, "the range has more than \(Self.stepsMax) steps: use a longer step, as in time(1h)")
        }
        let remainder = time.start % step
        self.step = step
        origin = time.start.saturatingSubtract(remainder < 0 ? remainder + step : remainder)
    }

    private static func automaticStep(for length: Int64) -> Int64 {
        let least = length.ceilDivided(by: automaticStepsMax * .nanosecondsPerSecond)
        let seconds = roundSteps.first { $0 >= least } ?? least.ceilDivided(by: 86_400) * 86_400
        return seconds * .nanosecondsPerSecond
    }
}

public struct StatsResult: Sendable {
    public struct Row: Sendable {
        /// One value for each group field; empty where the lines lack it.
        public var group: [String]
        /// One for each measure, over the whole range; nil: no line has a value.
        public var values: [Double?]
        /// The steps that have lines, ascending.
        public var points: [(start: Timestamp, values: [Double?])] = []
    }

    /// One for each measure.
    public var units: [StatsUnit]
    public var rows: [Row]
    /// Before the limit.
    public var groupCount: Int
    public var lineCount: Int
    /// The maximum number of rows that has applied.
    public var limit: Int
    public var step: Int64?
}
