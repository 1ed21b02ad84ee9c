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
    private static let alertAgeMax = SeriesCounts.Span.week

    private let measure: UnusualMeasure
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
            let measure = UnusualMeasure(value, isAbove: limit.isAbove)
        else {
            throw RuleMistake(
                "'unusual' needs a count, or with 'above' a share of counts, a mean or a percentile"
            )
        }
        guard (Int64.nanosecondsPerSecond...SeriesCounts.Span.windowMax).contains(condition.window)
        else {
            throw RuleMistake("invalid window for 'unusual': expected 1s to 2h")
        }
        self.measure = measure
        counts = CandidateCounts(measure, of: [], tooWide: [])
        threshold = limit.value
        window = condition.window
        minimumCount = condition.minimumCount > 0 ? Double(condition.minimumCount) : Excess.countMin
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
            let sample = try await sample(
                of: series, value: values[series], at: time, open: open[series], evaluation)
            if let sample { samples.append(sample) }
        }
        return samples
    }

    /// Begins an evaluation of these series, and forgets the counts of all others.
    mutating func keep(_ series: Set<Labels>) {
        beforeAlerts = beforeAlerts.filter { series.contains($0.key) }
        counts = CandidateCounts(measure, of: series, tooWide: counts.tooWide)
    }

    /// Ends an evaluation, and frees the counts that only it needed.
    mutating func forgetPresent() {
        counts = CandidateCounts(measure, of: [], tooWide: counts.tooWide)
    }

    /// Returns the sample of one series, if it is unusual at a query time.
    ///
    /// - Parameter value: the one in the query's result.
    mutating func sample(
        of series: Labels, value: Double?, at time: Timestamp, open: Open?,
        _ evaluation: RuleEvaluation
    ) async throws(RuleRun.Failure) -> RuleSample? {
        var now = SeriesCounts(series, at: time, counts, evaluation)
        let silence = UnusualSilence(threshold: threshold, window: window)
        guard let open, time.saturatingSubtract(open.since) < Self.alertAgeMax else {
            guard let value else { return nil }
            var rise = unusualRise(before: now)
            let finding =
                measure.form == .silence
                ? try await silence.begins(&now).map { UnusualRise.Finding(value: value, age: $0) }
                : try await rise.begins()
            guard let finding else { return nil }
            var begun = RuleSample(series, finding.value)
            begun.onset = time.saturatingSubtract(finding.age)
            return begun
        }
        if measure.form == .silence {
            return try await silence.continues(&now, since: open.since).map {
                RuleSample(series, $0)
            }
        }
        var rise = unusualRise(before: SeriesCounts(series, at: open.since, counts, evaluation))
        rise.before.adopt(beforeAlerts[series])
        defer { beforeAlerts[series] = rise.before.known }
        // A route or a job that nobody calls any more is no dead service.
        let current = try await rise.continues(
            &now, last: open.value, outlastsSilence: !series.has(OutcomeLabel.name))
        return current.map { RuleSample(series, $0) }
    }

    private func unusualRise(before: SeriesCounts) -> UnusualRise {
        UnusualRise(
            form: measure.form, threshold: threshold, window: window, minimumCount: minimumCount,
            before: before)
    }
}

extension Rule {
    func checkUnusual() throws(RuleMistake) {
        guard condition?.isUnusual == true else { return }
        guard kind == .alert else { throw RuleMistake("'unusual' is only for alerts") }
        _ = try CompiledRule(self)
    }
}
