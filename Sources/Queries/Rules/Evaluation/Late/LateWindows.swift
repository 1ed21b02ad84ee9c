import LogModel
import LogQL

/// Tells which steps of one series are decided in a group with a fixed `max_lateness`.
///
/// Files can arrive in any order, and the server does not know which are missing. So a step is
/// judged by the number of lines in its window, until it is older than `max_lateness`.
struct LateWindows {
    /// Without further lines, an alert resolves after this time. After half of it, a result that
    /// has not changed is trusted although lines seem to be missing.
    private static let patience: Int64 = 3600 * .nanosecondsPerSecond

    let rule: CompiledRule
    let tick: LateTick
    /// By step, the query's results for the series.
    let points: [Timestamp: Timeline.Point]
    /// Nil if the series has no lines.
    let fill: WindowFill?
    /// False if some lines cannot be counted, in which case no result is held back.
    let isCounted: Bool

    private func isFinal(_ step: Timestamp) -> Bool { tick.time - step >= tick.group.maxLateness }

    private func isSettled(_ step: Timestamp) -> Bool {
        points[step].map { tick.time - $0.since >= Self.patience / 2 } ?? false
    }

    /// Whether further lines are unlikely to disprove the result of a step.
    func isTrusted(_ step: Timestamp) -> Bool {
        if !isCounted || isFinal(step) || rule.metric?.isMonotonic == true { return true }
        guard let fill else { return false }
        if let point = points[step], let limit = rule.metric?.ratioThreshold, fill.isCovered(step) {
            // It holds even if all the lines that seem to be missing arrive, and none counts.
            if point.value * fill.share(step) > limit { return true }
            // The files of the window's other senders may be about to arrive.
            if !fill.hasUsualLines(step) && point.since == tick.time { return false }
        }
        return fill.isFilled(step) || fill.isPassed(step) && isSettled(step)
    }

    /// Whether a complete window from `first` up to `end` shows that the condition does not hold.
    private func isClear(from first: Timestamp, to end: Timestamp) -> Bool {
        stride(from: first, to: end, by: Int(tick.interval)).contains { step in
            points[step] == nil && (isFinal(step) || fill?.isComplete(step) == true)
        }
    }

    /// Whether a period that would resolve at `end` has ended, or no more lines are expected.
    func hasEnded(_ period: AlertPeriod, at end: Timestamp) -> Bool {
        guard let last = points[period.last] else { return true }
        let timeout = Self.patience.saturatingAdd(rule.rule.keepFiringTime)
        return tick.time - last.since >= timeout || isClear(from: end, to: tick.time)
    }

    /// Whether lines have arrived that are a whole range later than a period.
    func hasLines(after period: AlertPeriod) -> Bool {
        fill?.isPassed(period.last.saturatingAdd(rule.recentRange)) ?? false
    }

    /// Whether the missing lines of a short gap may yet join a new period to a known one.
    func mayJoin(_ period: AlertPeriod, across first: Timestamp, _ end: Timestamp) -> Bool {
        guard first < end, (end - first) / 3 < rule.recentRange else { return false }
        return !isSettled(period.first) && !isClear(from: first, to: end)
    }
}

extension LateWindows {
    /// Counts the lines of some series.
    ///
    /// - Parameters:
    ///   - found: the query's results from `start` on.
    ///   - cached: the counts of the last evaluation, which are brought up to date.
    static func measure(
        _ series: Set<Labels>, found: [Labels: [Timeline.Point]], of rule: CompiledRule,
        from start: Timestamp, cached: inout Timeline?, _ tick: LateTick
    ) async throws(RuleRun.Failure) -> [Labels: LateWindows] {
        let previous = cached.take()
        guard let widest = rule.widestAggregation, !series.isEmpty else { return [:] }
        let queries = WindowFill.queries(for: widest, of: series, rule, interval: tick.interval)
        var timeline =
            previous.flatMap { queries.contains($0.query) ? $0 : nil } ?? Timeline(queries[0])
        defer { cached = timeline }
        let first =
            start - WindowFill.steps(of: widest.range, interval: tick.interval) * tick.interval
        try await timeline.refresh(from: first, tick)
        let errors = timeline.errors.values.map { RuleRun.Failure(query: $0.reason) }
        if timeline.query != queries[1] && errors.contains(where: \.isOverLimit) {
            timeline = Timeline(queries[1])
            try await timeline.refresh(from: first, tick)
        }
        let counted = timeline.series
        // Labels that `label_replace` has added are not those of lines.
        let countedNames = Set(counted.keys.flatMap { $0.pairs.map(\.name) })
        var windows: [Labels: LateWindows] = [:]
        for labels in series {
            let lines = counted[Labels(labels.pairs.filter { countedNames.contains($0.name) })]
            let points = (found[labels] ?? []).map { ($0.time, $0) }
            windows[labels] = LateWindows(
                rule: rule, tick: tick, points: Dictionary(uniqueKeysWithValues: points),
                fill: lines.map { WindowFill($0, range: widest.range, interval: tick.interval) },
                isCounted: timeline.errors.isEmpty)
        }
        return windows
    }
}
