import LogModel
import LogQL

/// What `unusual: true` adds to a search rule: an alert starts only if its series departs from its
/// own past, and lasts until the series has recovered.
struct Baseline: Sendable {
    /// An alert that has begun.
    struct Open {
        /// The query time of its first window.
        var since: Timestamp
        var value: Double
    }

    /// After this time, a service counts as retired, and its errors as chronic.
    private static let alertAgeMax = 7 * SeriesCounts.Span.day
    /// In a longer window, the times of day that are compared would overlap.
    private static let windowMax = 2 * SeriesCounts.Span.hour

    private let queries: CandidateCounts.Queries
    private let isShare: Bool
    private let threshold: Double
    private let window: Int64
    private let minimumCount: Double
    /// The counts before each open alert. They can be queried again, so they are not stored.
    private var beforeAlerts: [Labels: SeriesCounts.Known] = [:]
    private var counts: CandidateCounts

    /// Nil for a rule without `unusual`.
    init?(_ meaning: RuleMeaning) throws(RuleMistake) {
        guard let condition = meaning.condition, condition.isUnusual else { return nil }
        guard let value = meaning.value, let limit = meaning.threshold,
            let queries = Self.queries(of: value, isShare: limit.isAbove)
        else {
            throw RuleMistake(
                "'unusual' needs a share of counts with 'above', or a count with 'below'")
        }
        guard (Int64.nanosecondsPerSecond...Self.windowMax).contains(condition.window) else {
            throw RuleMistake("invalid window for 'unusual': expected 1s to 2h")
        }
        self.queries = queries
        counts = CandidateCounts(queries, of: [], tooWide: [])
        isShare = limit.isAbove
        threshold = limit.value
        window = condition.window
        minimumCount = Double(max(1, condition.minimumCount))
    }

    /// Returns the series that are unusual at a time, given the query's result and the rule's alerts.
    mutating func samples(
        _ found: [RuleSample], alerts: [Alert], at time: Timestamp, offset: Int64,
        _ evaluation: RuleEvaluation
    ) async throws(RuleRun.Failure) -> [RuleSample] {
        var open: [Labels: Open] = [:]
        for alert in alerts {
            open[alert.series] = Open(
                since: alert.activeAt.saturatingSubtract(offset), value: alert.value)
        }
        let values = Dictionary(found.map { ($0.labels, $0.value) }) { first, _ in first }
        let candidates = Set(values.keys).union(open.keys)
        keep(candidates)
        defer { forgetPresent() }
        var samples: [RuleSample] = []
        for series in candidates.sorted() {
            let result = try await value(
                of: series, sample: values[series], at: time, open: open[series], evaluation)
            if let result { samples.append(RuleSample(series, result)) }
        }
        return samples
    }

    /// Begins an evaluation of these series, and forgets the counts of all others.
    mutating func keep(_ series: Set<Labels>) {
        beforeAlerts = beforeAlerts.filter { series.contains($0.key) }
        counts = CandidateCounts(queries, of: series, tooWide: counts.tooWide)
    }

    /// Ends an evaluation, and frees the counts that only it needed.
    mutating func forgetPresent() {
        counts = CandidateCounts(queries, of: [], tooWide: counts.tooWide)
    }

    /// Returns the value of one series, if it is unusual at a query time.
    ///
    /// - Parameter sample: its value in the query's result.
    mutating func value(
        of series: Labels, sample: Double?, at time: Timestamp, open: Open?,
        _ evaluation: RuleEvaluation
    ) async throws(RuleRun.Failure) -> Double? {
        var now = SeriesCounts(series, at: time, counts, evaluation)
        let silence = UnusualSilence(threshold: threshold, window: window)
        guard let open, time.saturatingSubtract(open.since) < Self.alertAgeMax else {
            guard let sample else { return nil }
            guard isShare else { return try await silence.begins(&now) ? sample : nil }
            var share = unusualShare(before: now)
            return try await share.begins(share: sample) ? sample : nil
        }
        guard isShare else { return try await silence.continues(&now) }
        var share = unusualShare(before: SeriesCounts(series, at: open.since, counts, evaluation))
        share.before.adopt(beforeAlerts[series])
        defer { beforeAlerts[series] = share.before.known }
        return try await share.continues(&now, last: open.value)
    }

    private func unusualShare(before: SeriesCounts) -> UnusualShare {
        UnusualShare(
            threshold: threshold, window: window, minimumCount: minimumCount, before: before)
    }

    private static func queries(of value: MetricQuery, isShare: Bool) -> CandidateCounts.Queries? {
        guard isShare else { return count(in: value).map { .init(all: $0, failed: $0) } }
        guard let share = value.share else { return nil }
        guard let failed = count(in: share.part), let all = count(in: share.whole) else {
            return nil
        }
        return CandidateCounts.Queries(all: all, failed: failed)
    }

    /// Returns a sum of line counts, without the `or` and `> 0` that handle an empty window.
    private static func count(in query: MetricQuery) -> MetricQuery? {
        switch query {
        case .binary(let operation) where operation.op == .or || operation.op.isComparison:
            return count(in: operation.left)
        case .vector(let sum) where sum.operation == .sum:
            return query.rangeAggregations.map(\.operation) == [.countOverTime] ? query : nil
        default: return nil
        }
    }
}

extension Rule {
    func checkUnusual() throws(RuleMistake) {
        guard condition?.isUnusual == true else { return }
        guard kind == .alert else { throw RuleMistake("'unusual' is only for alerts") }
        _ = try CompiledRule(self)
    }
}
