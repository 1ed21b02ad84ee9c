import LogModel
import LogQL
import LokiAPI

/// Evaluates a query at past steps, with instant or range queries, whichever is cheaper.
struct PastResults {
    /// Up to this many steps are instant queries, which the rules of a group share.
    private static let instantStepsMax: Int64 = 2
    /// One range query covers this time, as far as that gives a number of steps in ``rangeSteps``.
    private static let rangeTime = 600 * Timestamp.nanosecondsPerSecond
    private static let rangeSteps = 60...600
    /// A range query caches a pane for each step of its window, and none if they are too many.
    private static let windowStepsMax: Int64 = 10_000
    /// From this range on, an instant query caches whole hours.
    private static let longRangeMin = 6 * 3600 * Timestamp.nanosecondsPerSecond

    private let query: MetricQuery
    private let tick: LateTick
    /// Nil for instant queries.
    private let ranges: StepResults?

    /// - Parameter end: exclusive.
    init(_ query: MetricQuery, from first: Timestamp, to end: Timestamp, _ tick: LateTick) {
        self.query = query
        self.tick = tick
        let isFew = (end - 1 - first) / tick.interval < Self.instantStepsMax
        if isFew || Self.isCachedOnlyAsInstant(query, every: tick.interval) {
            ranges = nil
            return
        }
        let steps = max(Int(Self.rangeTime / tick.interval), Self.rangeSteps.lowerBound)
        ranges = StepResults(
            step: tick.interval, end: (end - 1).saturatingSubtract(tick.group.queryOffset),
            stepsMax: min(steps, Self.rangeSteps.upperBound), query: tick.source.data.range)
    }

    /// Call it with ascending steps.
    func result(at step: Timestamp) async -> RuleAnswer {
        let time = step.saturatingSubtract(tick.group.queryOffset)
        guard let ranges else { return await tick.evaluation.query(query, time) }
        let result = await ranges.result(query, at: time)
        guard let failure = ranges.failure else { return result }
        return .unavailable((failure as? APIError)?.message ?? "\(failure)")
    }

    private static func isCachedOnlyAsInstant(_ query: MetricQuery, every interval: Int64) -> Bool {
        let long = query.rangeAggregations.filter { $0.range >= longRangeMin }
        // Quantiles are never cached.
        if long.contains(where: { $0.operation == .quantileOverTime }) { return false }
        return long.contains { $0.range / interval > windowStepsMax }
    }
}
