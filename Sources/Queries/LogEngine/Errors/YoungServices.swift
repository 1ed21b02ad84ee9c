import Glibc
import LogModel
import LogQL

/// Tells the new errors of a service on its first day from routine ones that merely occur for the
/// first time (decision 0067).
struct YoungServices {
    private static let recentRange = 300 * Timestamp.nanosecondsPerSecond
    private static let chanceMax = 1e-5
    /// So many groups of a log that has nothing but errors are new without further evidence.
    private static let firstGroupsMax = 3

    private let until: [String: Timestamp]
    /// By service: its lines in the last minutes, in the query's range and in a day, and the counts
    /// of its groups in a day.
    private var recentLines: [String: [StepSeries]] = [:]
    private var rangeLines: [String: [StepSeries]] = [:]
    private var dayLines: [String: [StepSeries]] = [:]
    private var dayErrors: [String: [StepSeries]] = [:]

    /// - Parameter until: by service, the last beginning of an error at which it was young.
    init(
        until: [String: Timestamp], _ errors: RangeAggregation, grid: StepGrid,
        context: QueryContext
    ) async throws(QueryError) {
        self.until = until
        if until.isEmpty { return }
        let lines = LogQuery(matchers: errors.log.matchers + [Matcher(services: until.keys)])
        let helper = context.helper(distributing: nil)
        func count(
            _ log: LogQuery, over range: Int64, by names: [String]
        ) async throws(QueryError) -> [String: [StepSeries]] {
            let aggregation = RangeAggregation(
                operation: .countOverTime, log: log, range: range, offset: errors.offset)
            let plan = try RangePlan(
                aggregation, by: [ErrorLabel.service] + names, passes: context.passes)
            let series = try await MetricEvaluator(grid: grid, context: helper).series(.range(plan))
            return Dictionary(grouping: series) { $0.labels[ErrorLabel.service] ?? "" }
        }
        let day = max(UTCDay.nanoseconds, errors.range)
        recentLines = try await count(lines, over: Self.recentRange, by: [])
        rangeLines = try await count(lines, over: errors.range, by: [])
        dayLines = try await count(lines, over: day, by: [])
        dayErrors = try await count(lines.errors, over: day, by: [ErrorLabel.fingerprint])
        context.addToTotal(helper.statistics)
    }

    func includes(_ service: String, at time: Timestamp) -> Bool {
        until[service].map { time <= $0 } ?? false
    }

    /// Returns whether an error with this beginning and count is notable.
    ///
    /// The service's other lines are the clock. If a window has the share s of them, a routine
    /// error has all its k occurrences there with the probability s^k.
    ///
    /// - Parameter begun: the service's new errors in the window.
    func test(
        _ service: String, begun: [(time: Timestamp, count: Double)], at point: Int,
        _ window: TimeRange
    ) -> (_ time: Timestamp, _ count: Double) -> Bool {
        func values(_ series: [String: [StepSeries]]) -> [Double] {
            series[service]?.compactMap { $0[point] } ?? []
        }
        let all = values(dayLines).first ?? 0
        let groups = values(dayErrors)
        if groups.count <= Self.firstGroupsMax && groups.reduce(0, +) == all {
            return { _, _ in true }
        }
        let windows = [
            (window.end.saturatingSubtract(Self.recentRange), recentLines),
            (window.start, rangeLines),
        ]
        let shares = windows.map { start, lines in
            let new = begun.reduce(0) { $0 + ($1.time >= start ? $1.count : 0) }
            return (start: start, share: ((values(lines).first ?? 0) - new + 1) / (all - new + 1))
        }
        return { time, count in
            shares.contains { time >= $0.start && pow($0.share, count) <= Self.chanceMax }
        }
    }
}
