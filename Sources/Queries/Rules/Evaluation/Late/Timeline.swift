import LogModel
import LogQL
import LogScan

/// The results of a query at a group's past evaluation times, which are called steps. Only steps that new lines may have changed are
/// evaluated again. It is not stored.
struct Timeline: Sendable {
    struct Point: Sendable {
        var time: Timestamp
        var value: Double
        /// The evaluation since which the step has had this value.
        var since: Timestamp
    }

    let query: MetricQuery
    /// Steps without series are left out.
    private var steps: [Timestamp: [Labels: Point]] = [:]
    /// By step, why its query has failed. `since` is the step, or the evaluation at which late lines made it fail.
    private(set) var errors: [Timestamp: (reason: String, since: Timestamp)] = [:]
    /// The times of the steps that are up to date.
    private var valid: [TimeRange] = []
    private var version: SnapshotHistory.Version?
    /// The steps of the last complete refresh.
    private var evaluated: TimeRange?

    init(_ query: MetricQuery) { self.query = query }

    var byteCount: Int { steps.values.reduce(0) { $1.keys.reduce($0) { $0 + $1.memoryBytes + 24 } } }

    /// The points of each series, in ascending order.
    var series: [Labels: [Point]] {
        var series: [Labels: [Point]] = [:]
        for (_, points) in steps.sorted(by: { $0.key < $1.key }) {
            for (labels, point) in points { series[labels, default: []].append(point) }
        }
        return series
    }

    /// Brings the steps from `start` to the tick's time up to date.
    ///
    /// - Throws: for a failure of the server. The steps before it are kept, so that the next attempt has less to do.
    mutating func refresh(from start: Timestamp, _ tick: LateTick) async throws(RuleRun.Failure) {
        let changes = version.flatMap { tick.history?.changes(since: $0) } ?? [.all]
        version = tick.history?.version
        let aggregations = query.rangeAggregations
        let delay = tick.group.queryOffset.saturatingAdd(aggregations.map(\.offset).min() ?? 0)
        let lookback = tick.group.queryOffset.saturatingAdd(aggregations.map { $0.range.saturatingAdd($0.offset) }.max() ?? 0)
        let affected = changes.map { TimeRange(start: $0.start.saturatingAdd(delay), end: $0.end.saturatingAdd(lookback)) }
        let past = TimeRange(start: start, end: tick.time)
        valid = past.gaps(between: past.gaps(between: valid) + affected)
        steps = steps.filter { (start...tick.time).contains($0.key) }
        errors = errors.filter { (start...tick.time).contains($0.key) }
        for stale in TimeRange(first: start, last: tick.time).gaps(between: valid) { try await evaluate(stale, tick) }
        evaluated = TimeRange(first: start, last: tick.time)
    }

    private mutating func evaluate(_ stale: TimeRange, _ tick: LateTick) async throws(RuleRun.Failure) {
        let first = tick.time - (tick.time - stale.start) / tick.interval * tick.interval
        let results = PastResults(query, from: first, to: stale.end, tick)
        valid.append(TimeRange(start: stale.start, end: min(first, stale.end)))
        for step in stride(from: first, to: stale.end, by: Int(tick.interval)) {
            switch await results.result(at: step) {
            case .unavailable(let reason): throw RuleRun.Failure(query: reason, isUnavailable: true)
            case .failed(let reason):
                steps[step] = nil
                errors[step] = (reason, errors[step]?.since ?? (evaluated?.contains(step) == true ? tick.time : step))
            case .samples(let samples):
                replace(step, with: samples, at: tick.time)
                errors[step] = nil
            }
            valid[valid.count - 1].end = min(step + tick.interval, stale.end)
        }
    }

    private mutating func replace(_ step: Timestamp, with samples: [RuleSample], at time: Timestamp) {
        var points: [Labels: Point] = [:]
        for sample in samples {
            let unchanged = steps[step]?[sample.labels].flatMap { $0.value.bitPattern == sample.value.bitPattern ? $0 : nil }
            points[sample.labels] = unchanged ?? Point(time: step, value: sample.value, since: time)
        }
        steps[step] = points.isEmpty ? nil : points
    }
}
