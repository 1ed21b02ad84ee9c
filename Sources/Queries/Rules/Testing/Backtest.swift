import LogModel
import LogQL
import Synchronization

/// Evaluates a group over the past as the ruler would have: the same code, at the same times.
public struct Backtest: Sendable {
    /// Runs a metric query at `count` times, `step` apart, and returns the samples of each. `start` is a multiple of `step`, unless `count` is 1.
    public typealias RangeQuery = @Sendable (MetricQuery, _ start: Timestamp, _ step: Int64, _ count: Int) async throws -> RangeResult

    public enum RangeResult: Sendable {
        case samples([[RuleSample]])
        /// The query has failed; a failure of the server or the connection is thrown instead.
        case failed(String)

        /// Distributes the result of a query over its steps.
        public init(_ result: QueryResult, start: Timestamp, step: Int64, count: Int) {
            var steps = [[RuleSample]](repeating: [], count: count)
            switch result {
            case .vector(let samples): steps = steps.map { _ in samples.map { RuleSample($0.labels, $0.value) } }
            case .scalar(_, let value): steps = steps.map { _ in [RuleSample(Labels(), value)] }
            case .streams:
                self = .failed("rule result is not a vector or scalar")
                return
            case .matrix(let all):
                for series in all {
                    for (time, value) in zip(series.times, series.values) {
                        let place = Int((time.saturatingSubtract(start).saturatingAdd(step / 2)) / step)
                        if steps.indices.contains(place) { steps[place].append(RuleSample(series.labels, value)) }
                    }
                }
            }
            self = .samples(steps)
        }
    }

    /// A time in which an alert fired or a rule failed.
    public struct Episode: Equatable, Sendable {
        public var rule: String
        public var labels: Labels
        public var start: Timestamp
        /// Nil: it goes on.
        public var end: Timestamp?
        /// The extremes of its value.
        public var lowest = Double.nan
        public var highest = Double.nan
        /// Set if the rule failed.
        public var error: String?
    }

    public static let evaluationsMax = 1_000_000

    private let group: RuleGroup
    private let slots: EvaluationSlots
    private let query: RangeQuery

    /// - Parameter interval: for a group that has none.
    public init(_ group: RuleGroup, tenant: String, namespace: String, interval: Int64, query: @escaping RangeQuery) {
        var alerting = group
        alerting.rules = group.rules.filter { $0.kind == .alert }
        for place in alerting.rules.indices { alerting.rules[place].annotations = [] }
        slots = EvaluationSlots(
            interval: group.interval > 0 ? group.interval : interval, tenant: tenant, namespace: namespace, group: group.name)
        (self.group, self.query) = (alerting, query)
    }

    /// Rejects a range that is too long.
    public func check(_ range: TimeRange) throws(RuleMistake) {
        guard range.start > -1 << 62, range.end < 1 << 62, (range.end - range.start) / slots.interval <= Self.evaluationsMax else {
            throw RuleMistake("the backtest needs more than \(Self.evaluationsMax) evaluations: shorten its time range", group: group.name)
        }
    }

    /// Returns the episodes by their start.
    public func run(over range: TimeRange) async throws -> [Episode] {
        try check(range)
        let results = StepResults(step: slots.interval, end: range.end.saturatingSubtract(group.queryOffset), query: query)
        let evaluation = RuleEvaluation(clock: WallClock { range.end }) { await results.result($0, at: $1) }
        var (run, episodes, open) = (
            try GroupRun(group, isLive: false), [Episode](), [[Labels?: Int]](repeating: [:], count: group.rules.count)
        )
        for time in stride(from: slots.next(after: range.start), through: range.end, by: Int(slots.interval)) {
            _ = await run.evaluate(at: time, evaluation)
            run.abandoned = []
            if let failure = results.failure { throw failure }
            for (number, rule) in run.rules.enumerated() {
                var continued: [Labels?: Int] = [:]
                func place(_ labels: Labels?) -> Int {
                    if open[number][labels] == nil {
                        episodes.append(Episode(rule: rule.rule.name, labels: labels ?? Labels(), start: time))
                    }
                    let place = open[number].removeValue(forKey: labels) ?? episodes.count - 1
                    continued[labels] = place
                    return place
                }
                if rule.health == .err, case let at = place(nil) { episodes[at].error = rule.lastError }
                for alert in rule.alerts where alert.state == .firing {
                    let at = place(alert.labels)
                    episodes[at].lowest = .minimum(episodes[at].lowest, alert.value)
                    episodes[at].highest = .maximum(episodes[at].highest, alert.value)
                }
                for ended in open[number].values { episodes[ended].end = time }
                open[number] = continued
            }
        }
        return episodes
    }
}

/// Answers the instant queries of consecutive evaluations from range queries.
/// It is no actor, because a thread switch for each step is slow on a busy machine.
final class StepResults: Sendable {
    private struct Fetched {
        var start: Timestamp = 0
        var results: [RuleAnswer] = []
        /// The steps of the next request. It shrinks while requests fail: a limit or a bad line may concern only a part of them.
        var count: Int
    }

    private static let printedMax = 64
    /// After so many different queries, further ones begin with few steps: those for the changing candidates of `unusual` are soon obsolete.
    private static let lastingQueriesMax = 200
    private static let passingQuerySteps = 4

    private let stepsMax: Int
    private let step: Int64
    private let end: Timestamp
    private let query: Backtest.RangeQuery
    private let known = Mutex<[String: Fetched]>([:])
    /// Printing a long query would cost more than the rest of an evaluation.
    private let printed = Mutex<[(query: MetricQuery, text: String)]>([])
    private let queryCount = Atomic(0)
    private let firstFailure = Mutex<(any Error)?>(nil)

    var failure: (any Error)? { firstFailure.withLock { $0 } }

    /// - Parameter stepsMax: of one range query.
    init(step: Int64, end: Timestamp, stepsMax: Int = 1024, query: @escaping Backtest.RangeQuery) {
        (self.step, self.end, self.stepsMax, self.query) = (step, end, stepsMax, query)
    }

    func result(_ metric: MetricQuery, at time: Timestamp) async -> RuleAnswer {
        let text = self.text(of: metric)
        var fetched = known.withLock { $0[text] } ?? Fetched(count: firstCount())
        let (place, rest) = time.saturatingSubtract(fetched.start).quotientAndRemainder(dividingBy: step)
        if rest == 0 && fetched.results.indices.contains(Int(place)) { return fetched.results[Int(place)] }
        do { try await fetch(metric, from: time, into: &fetched) } catch { firstFailure.withLock { $0 = $0 ?? error } }
        known.withLock { [fetched] known in
            if known.count > 1000 { known = [:] }
            known[text] = fetched
        }
        return fetched.results.first ?? .failed("")
    }

    private func firstCount() -> Int {
        queryCount.add(1, ordering: .relaxed).newValue <= Self.lastingQueriesMax ? stepsMax : min(stepsMax, Self.passingQuerySteps)
    }

    private func text(of metric: MetricQuery) -> String {
        printed.withLock { printed in
            if let found = printed.last(where: { $0.query == metric }) { return found.text }
            if printed.count >= Self.printedMax { printed = [] }
            let text = metric.description
            printed.append((metric, text))
            return text
        }
    }

    private func fetch(_ metric: MetricQuery, from time: Timestamp, into fetched: inout Fetched) async throws {
        (fetched.start, fetched.results) = (time, [])
        // In a range query, `distinct` and `in` would see the lines of all steps.
        if metric.rangeAggregations.contains(where: { $0.log.withoutSort.wholeRangeStage != nil }) { fetched.count = 1 }
        while fetched.results.isEmpty {
            let count = max(1, min(fetched.count, Int(end.saturatingSubtract(time) / step) + 1))
            // Servers align a range query to its step, so the query is moved instead.
            let shift = count == 1 ? 0 : (step - time % step) % step
            switch try await query(metric.looking(back: shift), time.saturatingAdd(shift), step, count) {
            case .samples(let samples): (fetched.results, fetched.count) = (samples.map(RuleAnswer.samples), min(stepsMax, 2 * count))
            case .failed(let reason): (fetched.results, fetched.count) = (count == 1 ? [.failed(reason)] : [], max(1, count / 4))
            }
        }
    }
}

extension MetricQuery {
    /// The same with every range so many nanoseconds earlier.
    func looking(back shift: Int64) -> MetricQuery {
        mapRanges { $0.offset = $0.offset.saturatingAdd(shift) }
    }
}
