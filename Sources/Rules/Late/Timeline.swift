import LogModel
import LogQL
import LogScan
import LokiAPI

/// The results of a query at a group's past evaluation times, which are called steps. Only steps that new lines may have changed are
/// evaluated again. It is not stored.
struct Timeline: Sendable {
    struct Point: Sendable {
        var time: Timestamp
        var value: Double
        /// The evaluation since which the step has had this value.
        var since: Timestamp
    }

    /// Up to this many steps are instant queries, which the rules of a group share.
    private static let instantStepsMax: Int64 = 2
    /// The steps of one range query.
    private static let rangeStepsMax = 60

    let query: MetricQuery
    /// Steps without series are left out.
    private var steps: [Timestamp: [Labels: Point]] = [:]
    /// By step, why its query has failed.
    private(set) var errors: [Timestamp: String] = [:]
    /// The last step that is up to date.
    private var validThrough = Timestamp.min
    private var mark: UInt64?
    /// Whether a refresh has ever reached its last step.
    private(set) var isFilled = false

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
        let oldestArrival = mark.flatMap { tick.history?.arrivals.oldest(since: $0) } ?? .min
        let delay = tick.group.queryOffset.saturatingAdd(query.rangeAggregations.map(\.offset).min() ?? 0)
        let changed = max(start, min(tick.time, validThrough.saturatingAdd(1), oldestArrival.saturatingAdd(delay)))
        let pastSteps = (tick.time - changed) / tick.interval
        mark = tick.history?.mark
        validThrough = changed - 1
        steps = steps.filter { (start...tick.time).contains($0.key) }
        errors = errors.filter { (start...tick.time).contains($0.key) }

        let end = tick.time.saturatingSubtract(tick.group.queryOffset)
        let ranges = StepResults(step: tick.interval, end: end, stepsMax: Self.rangeStepsMax, query: tick.source.data.range)
        for step in stride(from: tick.time - pastSteps * tick.interval, through: tick.time, by: Int(tick.interval)) {
            let time = step.saturatingSubtract(tick.group.queryOffset)
            let result = pastSteps < Self.instantStepsMax ? await tick.evaluation.query(query, time) : await ranges.result(query, at: time)
            if let failure = await ranges.failure {
                throw RuleRun.Failure(query: (failure as? APIError)?.message ?? "\(failure)", isUnavailable: true)
            }
            switch result {
            case .unavailable(let reason): throw RuleRun.Failure(query: reason, isUnavailable: true)
            case .failed(let reason):
                steps[step] = nil
                errors[step] = reason
            case .samples(let samples):
                replace(step, with: samples, at: tick.time)
                errors[step] = nil
            }
            validThrough = step
        }
        isFilled = true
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
