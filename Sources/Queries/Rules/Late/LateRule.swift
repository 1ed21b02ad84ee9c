import LogModel
import LogQL
import LokiAPI

/// Late evaluation of an alerting rule: replays it over its recent steps, and announces each period once
/// (docs/decisions/0066-late-lines-and-blind-rules.md).
struct LateRule: Sendable {
    /// The part that survives a restart.
    struct State: Equatable, Sendable {
        /// A checksum of everything that decides the periods.
        var definition = 0
        /// The last successful evaluation without a backlog; nil: there was none with this definition.
        var checkedAt: Timestamp?
        var series: [Labels: LateSeries] = [:]
    }

    static let stepsMax: Int64 = 25_000
    /// A ratio that further lines could refute waits for one evaluation if its window has less than this share of the usual lines.
    private static let waitingShare = 0.75

    var state = State()
    private var results: Timeline?
    private var resultsDefinition = 0
    /// The lines per step and series, while some period is undecided.
    private var lines: Timeline?
    /// A past step has failed: the rule reports that long enough for a self-alert.
    private var failure: (reason: String, until: Timestamp)?

    var byteCount: Int {
        state.series.reduce((results?.byteCount ?? 0) + (lines?.byteCount ?? 0)) { $0 + $1.key.memoryBytes + 512 * $1.value.periods.count }
    }

    /// - Parameter firing: the series of the rule's alerts that fire now.
    mutating func evaluate(
        _ compiled: CompiledRule, _ metric: MetricQuery, _ tick: LateTick, firing: [Labels]
    ) async throws(RuleRun.Failure) -> [Finding] {
        let rule = compiled.rule
        restartIfChanged(rule, tick)
        let start = try firstStep(of: rule, tick)
        let found = try await refreshResults(metric, from: start, tick)
        let periods = found.mapValues { LateSeries.Period.all(in: $0, of: rule, interval: tick.interval) }.filter { !$0.value.isEmpty }
        await muteOldLogs(periods, from: start, compiled, tick)

        let hasUnknown = periods.filter { labels, periods in !periods.allSatisfy { state.series[labels]?.knows($0) == true } }
        let undecided = Set(hasUnknown.keys).union(state.series.filter { $0.value.firing != nil }.keys).union(firing)
        let fills = try await windowFills(of: undecided, compiled, from: start, tick)
        let mayBlame = compiled.firesOnSilence && !undecided.isEmpty
        let losses = mayBlame ? await Loss.measured(by: compiled, series: undecided, from: start, tick) : []
        var findings: [Finding] = []
        for labels in undecided.sorted() {
            var evidence = Self.evidence(found[labels] ?? [], fills: fills, of: labels, rule, metric, tick)
            let counts = tick.trustedSteps(of: labels, compiled)
            evidence.confirmed.removeAll { !counts($0.time) }
            evidence.isUndecided = tick.coverage.hasBacklog(of: labels)
            var series = state.series[labels] ?? LateSeries()
            for loss in losses where loss.affects(labels) && series.firing == nil {
                for period in periods[labels] ?? [] { series.mute(period, in: loss.steps) }
            }
            // An alert from before the rule's change goes on.
            if state.checkedAt == nil, firing.contains(labels), let last = periods[labels]?.last { series.name([last], evidence) }
            let isNews = series.update(evidence)
            state.series[labels] = series
            if let finding = Self.finding(series, labels, isNews: isNews, compiled, tick) { findings.append(finding) }
        }
        forgetPeriods(before: start.saturatingSubtract(rule.keepFiringTime))
        // The next evaluation reads from here, so the steps of a backlog stay within its reach.
        state.checkedAt = min(tick.time, max(tick.coverage.debts.first?.step ?? .max, state.checkedAt ?? tick.time))
        return findings
    }

    private mutating func restartIfChanged(_ rule: Rule, _ tick: LateTick) {
        let times = [rule.pendingTime, rule.keepFiringTime, tick.group.maxLateness, tick.group.queryOffset, tick.interval]
        let definition = Int(CRC32C.checksum(Array("\(times) \(rule.expression)".utf8)))
        if definition != state.definition { state = State(definition: definition) }
        if definition != resultsDefinition { forgetResults() }
        resultsDefinition = definition
    }

    mutating func forgetResults() {
        results = nil
        lines = nil
        failure = nil
    }

    /// Early enough for the lines that arrived while nobody evaluated the rule, and for the `for` of a period that they complete.
    private func firstStep(of rule: Rule, _ tick: LateTick) throws(RuleRun.Failure) -> Timestamp {
        let lateness = tick.group.maxLateness
        let span = lateness.saturatingAdd(rule.pendingTime)
        guard span / tick.interval <= Self.stepsMax, span <= EvaluationSlots.intervalMax else {
            throw RuleRun.Failure("max_lateness and for span more than \(Self.stepsMax) evaluations: shorten them, or raise the interval")
        }
        let pause = min(max(lateness, tick.limit), max(0, tick.time.saturatingSubtract(state.checkedAt ?? tick.time)))
        return tick.time - span - max(pause, tick.interval) - tick.interval
    }

    private mutating func refreshResults(
        _ metric: MetricQuery, from start: Timestamp, _ tick: LateTick
    ) async throws(RuleRun.Failure) -> [Labels: [Timeline.Point]] {
        let knownErrors = results.flatMap { $0.isFilled ? $0.errors : nil }
        var timeline = results.take() ?? Timeline(metric)
        defer { results = timeline }
        try await timeline.refresh(from: start, tick)
        if let reason = timeline.errors[tick.time] { throw RuleRun.Failure(query: reason) }
        if let knownErrors, let (step, reason) = timeline.errors.filter({ knownErrors[$0.key] == nil }).min(by: { $0.key < $1.key }) {
            failure = ("at \(LateSeries.Period.text(step)), after late lines: \(reason)", tick.time + 2 * tick.interval)
        }
        // An error of single steps is reported once. One of all of them means that late lines are never seen.
        let pastSteps = (tick.time - start) / tick.interval
        if pastSteps > 2, timeline.errors.count >= pastSteps, let reason = timeline.errors.max(by: { $0.key < $1.key })?.value {
            throw RuleRun.Failure(query: "at all earlier steps: \(reason)")
        }
        if let failure, tick.time <= failure.until { throw RuleRun.Failure(query: failure.reason) }
        return timeline.series
    }

    /// Mutes the periods in logs that were stored before the rule, or were imported.
    private mutating func muteOldLogs(
        _ periods: [Labels: [LateSeries.Period]], from start: Timestamp, _ compiled: CompiledRule, _ tick: LateTick
    ) async {
        let unknown = periods.flatMap { labels, periods in
            periods.filter { state.series[labels]?.knows($0) != true }.map { (labels: labels, period: $0) }
        }
        if unknown.isEmpty { return }
        let lookback = tick.lookback(of: compiled)
        var muted = state.checkedAt == nil ? [await tick.historicSteps(readingFrom: start.saturatingSubtract(lookback))] : []
        let previousEvaluation = state.checkedAt ?? (tick.time - tick.interval)
        for (steps, until) in await tick.imports(of: compiled) where max(until, steps.upperBound) > previousEvaluation {
            muted.append(steps)
        }
        for steps in muted {
            for (labels, period) in unknown where state.series[labels]?.firing == nil || !isNamed(period, labels) {
                state.series[labels, default: LateSeries()].mute(period, in: steps)
            }
        }
    }

    private func isNamed(_ period: LateSeries.Period, _ labels: Labels) -> Bool {
        state.series[labels]?.periods.contains { $0.isNamed && $0.overlaps(period) } ?? false
    }

    /// Returns nil if the lines cannot be counted, in which case no window is held back.
    private mutating func windowFills(
        of series: Set<Labels>, _ compiled: CompiledRule, from start: Timestamp, _ tick: LateTick
    ) async throws(RuleRun.Failure) -> [Labels: WindowFill]? {
        let previous = lines.take()
        guard let widest = compiled.widestAggregation, !series.isEmpty else { return nil }
        let queries = WindowFill.queries(for: widest, of: series, compiled, interval: tick.interval)
        var timeline = previous.flatMap { queries.contains($0.query) ? $0 : nil } ?? Timeline(queries[0])
        defer { lines = timeline }
        let first = start - WindowFill.steps(of: widest.range, interval: tick.interval) * tick.interval
        try await timeline.refresh(from: first, tick)
        if timeline.query != queries[1] && timeline.errors.values.contains(where: { RuleRun.Failure(query: $0).isOverLimit }) {
            timeline = Timeline(queries[1])
            try await timeline.refresh(from: first, tick)
        }
        guard timeline.errors.isEmpty else { return nil }
        let counted = timeline.series
        // Labels that `label_replace` has added are not those of lines.
        let countedNames = Set(counted.keys.flatMap { $0.pairs.map(\.name) })
        var fills: [Labels: WindowFill] = [:]
        for labels in series {
            guard let points = counted[Labels(labels.pairs.filter { countedNames.contains($0.name) })] else { continue }
            fills[labels] = WindowFill(points, range: widest.range, interval: tick.interval)
        }
        return fills
    }

    private static func evidence(
        _ points: [Timeline.Point], fills: [Labels: WindowFill]?, of labels: Labels, _ rule: Rule, _ metric: MetricQuery, _ tick: LateTick
    ) -> LateSeries.Evidence {
        var evidence = LateSeries.Evidence(
            rule: rule, tick: tick, points: points, confirmed: points, fill: fills?[labels],
            range: metric.rangeAggregations.map(\.range).max() ?? 0, prefersLowValues: false)
        if case .binary(let binary) = metric { evidence.prefersLowValues = [.less, .lessOrEqual].contains(binary.op) }
        if metric.isMonotonic || fills == nil { return evidence }
        let threshold = metric.ratioThreshold
        evidence.confirmed = points.filter { [evidence] point in
            if tick.time - point.time >= tick.group.maxLateness { return true }
            guard let fill = evidence.fill else { return false }
            if let threshold, fill.isCovered(point.time) {
                // It holds even if all the lines that seem to be missing arrive, and none of them counts.
                if point.value * fill.share(point.time) > threshold { return true }
                // The files of a period's other senders may be about to arrive.
                if fill.share(point.time) < Self.waitingShare && point.since == tick.time { return false }
            }
            return fill.isFilled(point.time) || fill.isPassed(point.time) && evidence.isSettled(point)
        }
        return evidence
    }

    private static func finding(_ series: LateSeries, _ labels: Labels, isNews: Bool, _ rule: CompiledRule, _ tick: LateTick) -> Finding? {
        let named = series.periods.filter(\.isNamed)
        guard let firing = series.firing, let first = named.first else { return nil }
        var annotations = LateSeries.Period.annotations(named, of: rule, tick)
        if let debt = tick.coverage.debt(of: labels) { annotations.append(Label(Alert.heldAnnotation, debt.reason)) }
        return Finding(
            sample: RuleSample(labels, firing.value), step: firing.valueStep, activeAt: first.first, annotations: annotations,
            isNews: isNews)
    }

    private mutating func forgetPeriods(before time: Timestamp) {
        for (labels, var series) in state.series {
            let isFiring = series.firing != nil
            series.periods.removeAll { $0.last < time && !(isFiring && $0.isNamed) }
            state.series[labels] = series.periods.isEmpty ? nil : series
        }
    }
}
