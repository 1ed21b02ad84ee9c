import LogModel
import LogQL

/// Evaluates the past steps of an alerting rule that were undecided, missed, or changed by late
/// lines (decision 0081). While there are none, the rule is evaluated as in Loki. A fixed
/// `max_lateness` keeps all steps of that duration in review.
struct AlertReview: Sendable {
    typealias Period = AlertPeriod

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

    /// Results that can be computed again.
    private struct Results {
        var query: Timeline?
        /// The lines per step and series, for ``LateWindows``.
        var lines: Timeline?
        var unusual: BaselineReview?
    }

    /// A failed past step fails so many evaluations, which a self-alert needs.
    private static let failuresMax = 3
    /// Results are kept for this long after a review, for sources that deliver in batches.
    private static let resultsAge: Int64 = 900 * .nanosecondsPerSecond

    var state = State()
    /// The copies of a review share it, so that a failed evaluation keeps its progress.
    private var cache = Monitor(Results())
    /// The last evaluation that had steps to review.
    private var reviewedAt = Timestamp.min
    private var arrivals = LateArrivals()
    /// The last step that the alerts reflect, unless they are in review.
    private var previous = Timestamp.min
    private var failures = 0
    /// The failures of steps up to this one were reported, or are older than the rule.
    private var reportedUntil: Timestamp?

    var byteCount: Int {
        let cached = cache.withLock { [$0.query, $0.lines].compactMap(\.?.byteCount) }
        return state.series.reduce(cached.reduce(0, +)) {
            $0 + 4 * $1.key.memoryBytes + 256 * ($1.value.closed.count + 1)
        }
    }

    // MARK: which steps

    /// Notes the steps that need a review. Call it before each evaluation.
    ///
    /// - Parameter isNew: the rule was never evaluated.
    mutating func begin(_ rule: CompiledRule, isNew: Bool, _ tick: LateTick) async {
        let last = tick.previous ?? tick.time - tick.interval
        let isAligned = last < tick.time && (tick.time - last).isMultiple(of: tick.interval)
        if !isAligned || reviewedAt < last - Self.resultsAge { forgetResults() }
        // After the clock was set back, periods in the future would mute the outages of those times.
        if last > tick.time { self = AlertReview() }
        let definition = Self.definition(of: rule, tick)
        if definition != state.definition {
            let isUpgraded = state.definition == nil && !isNew
            state.definition = definition
            state.floor = isUpgraded ? tick.firstUnevaluated : tick.time
            forgetResults()
            await muteHistory(of: rule, isNew: isNew, tick)
        }
        previous = min(last, tick.time, (state.since ?? .max) - tick.interval)
        reportedUntil = reportedUntil ?? previous
        let missed = tick.firstUnevaluated < tick.time ? tick.firstUnevaluated : nil
        let lost = Loss.suspected(by: rule, from: tick.time, tick).isEmpty ? nil : tick.time
        let late =
            tick.hasFixedLateness
            ? min(last, tick.time) - tick.group.maxLateness : await firstChangedStep(of: rule, tick)
        state.since = [state.since, missed, lost, late, tick.coverage.debts.first?.step]
            .compactMap(\.self).min()
        if state.since != nil { reviewedAt = tick.time }
        let horizon = tick.horizon
        forgetPeriods { $0.last < horizon }
    }

    /// Returns a checksum of all that decides which steps are history. Stored state has it.
    private static func definition(of rule: CompiledRule, _ tick: LateTick) -> Int {
        let group = tick.group
        let times = [
            rule.rule.pendingTime, rule.rule.keepFiringTime, group.maxLateness, group.queryOffset,
            tick.interval,
        ]
        let text =
            tick.hasFixedLateness
            ? "\(times) \(rule.rule.expression)" : "\(group.queryOffset) \(rule.shownQuery)"
        return Int(CRC32C.checksum(Array(text.utf8)))
    }

    private mutating func forgetPeriods(where isOld: (Period) -> Bool) {
        for (labels, var series) in state.series {
            series.closed.removeAll(where: isOld)
            if state.since == nil || series.open.map(isOld) == true { series.open = nil }
            state.series[labels] = series.closed.isEmpty && series.open == nil ? nil : series
        }
    }

    /// Returns the first decided step for which lines have arrived that nobody expected.
    private mutating func firstChangedStep(of rule: CompiledRule, _ tick: LateTick) async
        -> Timestamp?
    {
        // A change may be a deletion, which is no silence of the service.
        if rule.firesOnSilence { return nil }
        let first = await arrivals.takeSteps(of: rule, tick).filter { $0.end > tick.oldestStep }
            .map(\.start).min()
        return first.map { max($0, tick.oldestStep) }
    }

    /// Late lines may be older than the rule. So that only they are news, this mutes what the stored
    /// lines show, and lowers the floor. The floor stays if they cannot be read.
    private mutating func muteHistory(of rule: CompiledRule, isNew: Bool, _ tick: LateTick) async {
        guard tick.announcesLateLines(of: rule), let metric = rule.metric else { return }
        var timeline = Timeline(metric)
        do { try await timeline.refresh(from: tick.oldestLateStep, tick) } catch { return }
        let oldestRead = tick.oldestLateStep.saturatingSubtract(tick.lookback(of: rule))
        let end = min(await tick.firstNewStep(readingFrom: oldestRead), state.floor ?? tick.time)
        for (labels, points) in timeline.series {
            // The newest complete window of a late source is its present.
            let late = tick.coverage.debt(of: labels).flatMap {
                $0.isLate && isNew ? $0.step - tick.interval : nil
            }
            let present = late?.saturatingSubtract(rule.rule.pendingTime) ?? end
            let old = points.filter { $0.time < min(end, present) }
            state.series[labels, default: ReviewedSeries()].mute(old, interval: tick.interval)
        }
        state.floor = tick.oldestLateStep
        cache.withLock { [timeline] in $0.query = timeline }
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
        try tick.checkLateSteps(of: rule.rule)
        // The steps before it may have begun a streak that late lines complete.
        let lead = min(rule.rule.pendingTime, tick.reach).saturatingAdd(tick.interval)
        let start = min(
            tick.step(from: max(since.saturatingSubtract(lead), state.floor ?? .min)), tick.time)
        var results = cache.withLock { exchange(&$0, with: Results()) }
        defer { cache.withLock { [results] in $0 = results } }
        if results.query == nil { results.query = Timeline(metric) }
        try await results.query?.refresh(from: start, tick)
        try check(results.query)
        let found = results.query?.series ?? [:]
        await muteImports(in: found, of: rule, from: start, tick)
        let active = Dictionary(alerts.map { ($0.series, $0) }) {
            $0.state == .firing && $0.missingSince == nil ? $0 : $1
        }
        var all = Set(found.keys).union(active.keys)
        var windows: [Labels: LateWindows] = [:]
        if tick.hasFixedLateness {
            // Counting lines is expensive, so only series that may have an alert are judged.
            all = all.filter { active[$0] != nil || hasNews(found[$0] ?? [], of: $0, rule, tick) }
            windows = try await LateWindows.measure(
                all, found: found, of: rule, from: start, cached: &results.lines, tick)
        }
        let losses =
            all.isEmpty ? [] : await Loss.measured(by: rule, series: all, from: start, tick)

        results.unusual = results.unusual ?? rule.baseline.map(BaselineReview.init)
        results.unusual?.keep(all, from: start)
        let failed = results.query?.errors.keys.map { $0...$0 } ?? []
        var next = state
        var verdicts: [Labels: ReviewedSeries.Verdict] = [:]
        next.since = tick.coverage.debts.first.map { $0.step - tick.group.maxLateness }
        for labels in all {
            let lost = losses.filter { $0.affects(labels) }.map(\.steps) + failed
            var evidence = ReviewedSeries.Evidence(
                rule: rule, tick: tick, start: start, previous: previous,
                debt: tick.coverage.debt(of: labels), windows: windows[labels],
                lost: lost.sorted { $0.lowerBound < $1.lowerBound })
            let isTrusted = evidence.trustedSteps(of: labels)
            evidence.points = (found[labels] ?? []).filter { isTrusted($0.time) }
            var series = state.series[labels] ?? ReviewedSeries()
            if let points = try await results.unusual?.points(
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

    /// Throws for the first past step whose failure nobody was told of.
    private func check(_ timeline: Timeline?) throws(RuleRun.Failure) {
        let unreported = timeline?.errors.filter { $0.value.since > reportedUntil ?? .min }
        guard let (step, error) = unreported?.min(by: { $0.key < $1.key }) else { return }
        throw RuleRun.Failure(query: "\(error.reason) (at \(Period.text(step)))")
    }

    /// Mutes the steps that read an import, unless an earlier review has seen all its lines.
    private mutating func muteImports(
        in found: [Labels: [Timeline.Point]], of rule: CompiledRule, from start: Timestamp,
        _ tick: LateTick
    ) async {
        guard !found.isEmpty, !rule.firesOnSilence || tick.hasFixedLateness else { return }
        for (steps, until) in await tick.imports(of: rule)
        where max(until, steps.upperBound) >= start + tick.group.maxLateness {
            for (labels, points) in found {
                let imported = points.filter { steps.contains($0.time) }
                state.series[labels, default: .init()].mute(imported, interval: tick.interval)
            }
        }
    }

    /// Whether the points have a period that nobody was told of.
    private func hasNews(
        _ points: [Timeline.Point], of series: Labels, _ rule: CompiledRule, _ tick: LateTick
    ) -> Bool {
        let known = state.series[series] ?? ReviewedSeries()
        let unknown = points.filter { !known.isClosed($0.time) }
        return !Period.all(in: unknown, of: rule.rule, interval: tick.interval).isEmpty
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

    mutating func forgetResults() { cache = Monitor(Results()) }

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
        if !failure.isOfPresent { forgetResults() }
        // The steps up to here have no results, or the rule's substitute has announced them.
        let isAnnounced = failure.isOverLimit && !failure.isOfPresent
        if isAnnounced || state.since == nil { state.floor = tick.time + 1 }
    }
}
