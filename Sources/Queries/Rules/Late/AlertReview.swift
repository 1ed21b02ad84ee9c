import LogModel
import LogQL
import LogScan

/// Evaluates the past steps of an alerting rule that were undecided, missed, or changed by late
/// lines (decision 0081). While there are none, the rule is evaluated as in Loki.
struct AlertReview: Sendable {
    typealias Period = LateSeries.Period

    /// The part that survives a restart.
    struct State: Equatable, Sendable {
        /// A checksum of the query; nil before the first evaluation.
        var definition: Int?
        /// Earlier steps are never reviewed.
        var floor: Timestamp?
        /// The first step that the next evaluation must review.
        var since: Timestamp?
        var series: [Labels: ReviewedSeries] = [:]
    }

    /// A failed past step fails so many evaluations, which a self-alert needs.
    private static let failuresMax = 3
    /// Lines that are this late, and at most a tenth of the window, change no past step.
    private static let toleranceMax: Int64 = 5 * .nanosecondsPerSecond
    /// Results are kept for this long after a review, for sources that deliver in batches.
    private static let resultsAge: Int64 = 900 * .nanosecondsPerSecond

    var state = State()
    private var results: Timeline?
    /// It is made of the current rule's baseline when a review needs it.
    var unusual: BaselineReview?
    private var reviewedAt = Timestamp.min
    private var version: SnapshotHistory.Version?
    /// The last step that the alerts reflect, unless they are in review.
    private var previous = Timestamp.min
    private var failures = 0
    /// The failures of steps up to this one were reported, or are older than the rule.
    private var reportedUntil: Timestamp?

    var byteCount: Int {
        state.series.reduce(results?.byteCount ?? 0) {
            $0 + 4 * $1.key.memoryBytes + 256 * ($1.value.closed.count + 1)
        }
    }

    // MARK: which steps

    /// Notes the steps that need a review. Call it before each evaluation.
    ///
    /// - Parameter isNew: the rule was never evaluated.
    mutating func begin(_ rule: CompiledRule, isNew: Bool, _ tick: LateTick) async {
        let last = tick.previous ?? tick.time - tick.interval
        if last >= tick.time || !(tick.time - last).isMultiple(of: tick.interval) { results = nil }
        if reviewedAt < tick.time - Self.resultsAge { results = nil }
        if last > tick.time { forgetSteps(from: tick.time) }
        let definition = Int(
            CRC32C.checksum(Array("\(tick.group.queryOffset) \(rule.shownQuery)".utf8)))
        if definition != state.definition {
            let isUpgraded = state.definition == nil && !isNew
            state.definition = definition
            state.floor = isUpgraded ? tick.firstUnevaluated : tick.time
            results = nil
            await muteHistory(of: rule, isNew: isNew, tick)
        }
        previous = min(last, (state.since ?? .max) - tick.interval)
        reportedUntil = reportedUntil ?? previous
        let missed = tick.firstUnevaluated < tick.time ? tick.firstUnevaluated : nil
        let lost = Loss.suspected(by: rule, from: tick.time, tick).isEmpty ? nil : tick.time
        let changed = firstChangedStep(of: rule, tick)
        state.since = [state.since, missed, lost, changed, tick.coverage.debts.first?.step]
            .compactMap(\.self).min()
        let horizon = tick.horizon
        forgetPeriods { $0.last < horizon }
    }

    /// The clock was set back.
    private mutating func forgetSteps(from time: Timestamp) {
        state.floor = time
        state.since = nil
        state.series = [:]
    }

    private mutating func forgetPeriods(where isOld: (Period) -> Bool) {
        for (labels, var series) in state.series {
            series.closed.removeAll(where: isOld)
            if state.since == nil { series.open = nil }
            state.series[labels] = series.closed.isEmpty && series.open == nil ? nil : series
        }
    }

    /// Returns the first decided step for which lines have arrived that nobody expected.
    private mutating func firstChangedStep(of rule: CompiledRule, _ tick: LateTick) -> Timestamp? {
        // A change may be a deletion, which is no silence of the service.
        guard let history = tick.history, !rule.firesOnSilence else { return nil }
        var changes =
            version.map(history.changes(since:))
            ?? history.changes(sinceMark: tick.source.startMark)
        version = history.version
        if !tick.group.measuresLateness(of: rule) {
            changes = changes.flatMap { tick.coverage.outages.map($0.intersection) }
        }
        let oldestRead = tick.oldestStep.saturatingSubtract(tick.lookback(of: rule))
        let starts = changes.filter { !$0.isEmpty && $0.end > oldestRead }.map(\.start)
        guard let first = starts.min()?.saturatingAdd(tick.delay(of: rule)) else { return nil }
        let tolerance = min(Self.toleranceMax, rule.shortestRange / 10)
        return first <= tick.time - tick.interval - tolerance ? max(first, tick.oldestStep) : nil
    }

    /// Late lines may be older than the rule. So that only they are news, this mutes what the stored
    /// lines show, and lowers the floor. The floor stays if they cannot be read.
    private mutating func muteHistory(of rule: CompiledRule, isNew: Bool, _ tick: LateTick) async {
        guard tick.group.measuresLateness(of: rule), !rule.firesOnSilence, let metric = rule.metric
        else { return }
        var timeline = Timeline(metric)
        do { try await timeline.refresh(from: tick.oldestStep, tick) } catch { return }
        let oldestRead = tick.oldestStep.saturatingSubtract(tick.lookback(of: rule))
        let end =
            isNew
            ? await tick.historicSteps(readingFrom: oldestRead).upperBound + 1
            : state.floor ?? tick.time
        for (labels, points) in timeline.series {
            // The newest complete window of a late source is its present.
            let late = tick.coverage.debt(of: labels).flatMap {
                $0.isLate && isNew ? $0.step - tick.interval : nil
            }
            let present = late?.saturatingSubtract(rule.rule.pendingTime) ?? end
            let old = points.filter { $0.time < min(end, present) }
            state.series[labels, default: ReviewedSeries()].closed += Period.streaks(
                in: old, interval: tick.interval)
        }
        state.floor = tick.oldestStep
        results = timeline
        reviewedAt = tick.time
    }

    // MARK: the review

    /// Returns the alert of each series that has one; nil if no step needs a review.
    ///
    /// - Parameter alerts: the rule's pending and firing ones.
    mutating func verdicts(
        _ rule: CompiledRule, alerts: [Alert], _ tick: LateTick
    ) async throws(RuleRun.Failure) -> [Labels: ReviewedSeries.Verdict]? {
        guard let since = state.since, let metric = rule.metric else { return nil }
        // The steps before it may have begun a streak that late lines complete.
        let lead = min(rule.rule.pendingTime, tick.limit).saturatingAdd(tick.interval)
        let start = min(
            tick.step(from: max(since.saturatingSubtract(lead), state.floor ?? .min)), tick.time)
        let found = try await points(of: metric, from: start, tick)
        let active = Dictionary(alerts.map { ($0.series, $0) }) {
            $0.state == .firing && $0.missingSince == nil ? $0 : $1
        }
        let all = Set(found.keys).union(active.keys)
        let losses =
            all.isEmpty ? [] : await Loss.measured(by: rule, series: all, from: start, tick)
        let imported =
            found.isEmpty || rule.firesOnSilence ? [] : await tick.imports(of: rule).map(\.steps)

        unusual = unusual ?? rule.baseline.map(BaselineReview.init)
        unusual?.keep(all, from: start)
        let failed = results?.errors.keys.map { $0...$0 } ?? []
        var next = state
        var verdicts: [Labels: ReviewedSeries.Verdict] = [:]
        next.since = tick.coverage.debts.first?.step
        for labels in all {
            let counts = tick.trustedSteps(of: labels, rule)
            let lost = losses.filter { $0.affects(labels) }.map(\.steps) + failed
            var evidence = ReviewedSeries.Evidence(
                rule: rule, tick: tick, start: start, previous: previous,
                points: (found[labels] ?? []).filter { counts($0.time) },
                debt: tick.coverage.debt(of: labels),
                lost: lost.sorted { $0.lowerBound < $1.lowerBound },
                imported: imported.map { Period(first: $0.lowerBound, last: $0.upperBound) })
            var series = state.series[labels] ?? ReviewedSeries()
            if let points = try await unusual?.points(
                of: labels, series, alert: active[labels], evidence)
            {
                evidence.points = points
            }
            verdicts[labels] = series.update(active[labels], evidence)
            next.series[labels] = series
            next.since = [next.since, series.waitingSince].compactMap(\.self).min()
        }
        state = next
        return verdicts
    }

    private mutating func points(
        of metric: MetricQuery, from start: Timestamp, _ tick: LateTick
    ) async throws(RuleRun.Failure) -> [Labels: [Timeline.Point]] {
        var timeline = results.take() ?? Timeline(metric)
        defer { results = timeline }
        reviewedAt = tick.time
        try await timeline.refresh(from: start, tick)
        let unreported = timeline.errors.filter { [reportedUntil] in $0.key > reportedUntil ?? .min
        }
        if let (step, reason) = unreported.min(by: { $0.key < $1.key }) {
            throw RuleRun.Failure(query: "\(reason) (at \(Period.text(step)))")
        }
        return timeline.series
    }

    // MARK: outcomes

    /// Remembers the periods of the alerts that an ordinary evaluation has resolved.
    mutating func close(_ resolved: [Alert], _ tick: LateTick) {
        for alert in resolved {
            let period = Period(
                first: alert.activeAt, last: max(alert.activeAt, tick.time - tick.interval))
            state.series[alert.series, default: ReviewedSeries()].closed.append(period)
            state.series[alert.series]?.open = nil
        }
    }

    mutating func succeed() { failures = 0 }

    mutating func fail(_ failure: RuleRun.Failure, _ tick: LateTick) {
        if failure.isUnavailable {
            if tick.source.backfills { state.since = state.since ?? tick.time }
            return
        }
        failures += 1
        guard failure.isOfPresent || state.since == nil || failures >= Self.failuresMax else {
            return
        }
        reportedUntil = tick.time
        results = nil
        // The steps up to here have no results, or the rule's stand-in has announced them.
        if failure.isOverLimit || state.since == nil { state.floor = tick.time + 1 }
    }
}
