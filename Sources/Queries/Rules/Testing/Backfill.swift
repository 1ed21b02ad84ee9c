import LogModel
import LogQL
import LokiAPI

/// Computes the samples that a recording rule would have stored in the past: the same code, at the same times.
///
/// Unless it has a ``revision``, it leaves out those that exist within half an interval. So a repetition adds nothing, and never replaces a
/// sample by one from logs that have partly expired.
public struct Backfill: Sendable {
    public struct Counts: Equatable, Sendable {
        public var stored = 0
        public var existing = 0
    }

    /// With the value 1, it marks a push as results of a rule, which the server does not judge as streams (decision 0100).
    public static let header = "X-Sigyn-Backfill"

    private static let batchSamples = 10_000

    /// Replaces the samples that exist, which must have lower revisions. It never removes one.
    public var revision: Int?

    private let group: RuleGroup
    private let rule: Rule
    private let slots: EvaluationSlots
    private let query: Backtest.RangeQuery

    /// - Parameter interval: for a group that has none.
    public init(_ rule: Rule, of group: RuleGroup, tenant: String, namespace: String, interval: Int64, query: @escaping Backtest.RangeQuery)
    {
        var single = group
        single.rules = [rule]
        self.group = single
        self.rule = rule
        self.query = query
        slots = EvaluationSlots(
            interval: group.interval > 0 ? group.interval : interval, tenant: tenant, namespace: namespace, group: group.name)
    }

    /// - Throws: at the first evaluation that fails, after storing the earlier ones.
    public func run(over range: TimeRange, store: ([StreamBatch]) throws -> Void) async throws -> Counts {
        guard range.start > -1 << 62, range.end < 1 << 62, (range.end - range.start) / slots.interval <= Backtest.evaluationsMax else {
            let reason = "the backfill needs more than \(Backtest.evaluationsMax) evaluations: shorten its time range"
            throw RuleMistake(reason, group: group.name)
        }
        let results = StepResults(step: slots.interval, end: range.end.saturatingSubtract(group.queryOffset), query: query)
        let evaluation = RuleEvaluation(clock: WallClock { range.end }) { await results.result($0, at: $1) }
        let storedSamples = try storedSamplesQuery()
        var run = try GroupRun(group, isLive: false)
        var counts = Counts()
        var batch: [Labels: EntryColumns] = [:]
        var batched = 0
        func flush() throws {
            if !batch.isEmpty { try store(exchange(&batch, with: [:]).map { StreamBatch(labels: $0.key, entries: $0.value) }) }
            batched = 0
        }
        for time in stride(from: slots.next(after: range.start), through: range.end, by: Int(slots.interval)) {
            let samples = await run.evaluate(at: time, evaluation).samples
            let stored = await results.result(storedSamples, at: time.saturatingSubtract(group.queryOffset))
            if let failure = results.failure { throw failure }
            guard run.rules[0].health != .err, case .samples(let found) = stored else {
                try flush()
                let reason = if case .failed(let reason) = stored { reason } else { run.rules[0].lastError }
                throw RuleMistake("cannot backfill \(rule.name) at \(RFC3339.text(time)): \(reason)", group: group.name)
            }
            let existing = Set(found.map(\.labels))
            for sample in samples {
                let labels = sample.streamLabels
                let exists = existing.contains(labels)
                if sample.isEnd {
                    if !exists { batch[labels, default: EntryColumns()].append(time: sample.time, line: SampleLine.end) }
                    continue
                }
                if exists { counts.existing += 1 } else { counts.stored += 1 }
                guard !exists || revision != nil else { continue }
                let line = SampleLine.text(sample.value, revision: revision ?? 0)
                batch[labels, default: EntryColumns()].append(time: sample.time, line: line)
                batched += 1
            }
            if batched >= Self.batchSamples { try flush() }
        }
        try flush()
        return counts
    }

    /// Returns the query for the series that have a sample within half an interval.
    private func storedSamplesQuery() throws -> MetricQuery {
        let selector = "{\(InternalStream.series.label)=\(GoQuote.quoted(rule.name))}"
        guard case .metric(.range(var count)) = try Query(parsing: "count_over_time(\(selector)[1s])") else {
            preconditionFailure("it is a range aggregation")
        }
        count.range = slots.interval
        count.offset = -(slots.interval / 2 / 1_000_000 * 1_000_000)
        return .range(count)
    }
}
