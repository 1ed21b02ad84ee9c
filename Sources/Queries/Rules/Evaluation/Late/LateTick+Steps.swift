import LogModel
import LogQL

/// The steps of a group, as one evaluation sees them.
extension LateTick {
    /// A rule waits for at most so many evaluations, however short its interval is.
    private static let stepsMax: Int64 = 3600

    /// How long a step can stay undecided.
    var limit: Int64 {
        let longest = min(interval.saturatingMultiply(by: Self.stepsMax), RuleGroup.latenessMax)
        return max(min(source.limit, longest), interval)
    }

    /// The first step within the limit.
    var oldestStep: Timestamp { step(from: time - limit) }

    /// How long a step can change.
    var reach: Int64 { max(limit, group.maxLateness) }

    /// The first step that late lines can change.
    var oldestLateStep: Timestamp {
        hasFixedLateness ? step(from: time - group.maxLateness) : oldestStep
    }

    /// No earlier step is read. It leaves time for a backlog after the longest downtime.
    var horizon: Timestamp { time - (2 * reach / interval) * interval }

    /// Whether a rule waits for the sources that are known to be late, and follows other late lines.
    func measuresLateness(of rule: CompiledRule) -> Bool {
        if rule.selectors.isEmpty { return false }
        // With a duration, an alerting rule judges its windows by their lines instead.
        if group.maxLateness > 0 { return rule.rule.kind == .record }
        let isAutomatic = group.lateness.map { $0 == .automatic } ?? source.waitsByDefault
        return isAutomatic || rule.meaning.isSearch
    }

    /// Whether lines that arrive late without an outage of the server can raise a rule's alerts.
    func announcesLateLines(of rule: CompiledRule) -> Bool {
        hasFixedLateness || measuresLateness(of: rule) && !rule.firesOnSilence
    }

    func checkLateSteps(of rule: Rule) throws(RuleRun.Failure) {
        let steps = group.maxLateness.saturatingAdd(rule.pendingTime) / interval
        guard hasFixedLateness && steps > RuleGroup.lateStepsMax else { return }
        throw RuleRun.Failure(
            "max_lateness and for span more than \(RuleGroup.lateStepsMax) evaluations: "
                + "shorten them, or raise the interval")
    }

    /// The first step within the limit that the group has missed, or else the current one.
    var firstUnevaluated: Timestamp {
        guard let previous, previous < time, source.backfills else { return time }
        return step(from: max(previous + 1, time.saturatingSubtract(min(limit, source.limit))))
    }

    /// Returns the first step at or after a time, between the ``horizon`` and the next step.
    func step(from earliest: Timestamp) -> Timestamp {
        if earliest > time { return time + interval }
        return time - (time - max(earliest, horizon)) / interval * interval
    }

    /// How long after its timestamp a line begins to affect the rule.
    func delay(of rule: CompiledRule) -> Int64 {
        rule.shortestOffset.saturatingAdd(group.queryOffset)
    }

    /// How long after its timestamp a line still affects the rule.
    func lookback(of rule: CompiledRule) -> Int64 {
        let longest = rule.aggregations.map { $0.range.saturatingAdd($0.offset) }.max() ?? 0
        return longest.saturatingAdd(group.queryOffset)
    }

    /// Returns a test for the steps at which the query's result for a series makes it an alert.
    func trustedSteps(of series: Labels, _ rule: CompiledRule) -> (Timestamp) -> Bool {
        guard let debt = coverage.debt(of: series), rule.metric?.isMonotonic == false else {
            return { _ in true }
        }
        guard !rule.firesOnSilence, coverage.hasPromptSource(series) else {
            return { $0 < debt.step }
        }
        // A source that stays behind must not hide the failures of the others.
        let resumed = coverage.hasBacklog(of: series) ? lastingBacklogSince ?? .max : .min
        return { $0 < debt.step || $0 >= resumed }
    }

    /// Returns the steps that read each import of the rule's lines, and the time by which it is stored.
    func imports(of rule: CompiledRule) async -> [(steps: ClosedRange<Timestamp>, until: Timestamp)]
    {
        let selectors = Set(rule.selectors.map(ImportRange.key) + [""])
        // A comparison with yesterday must not be muted for a day.
        let reach = rule.recentRange.saturatingAdd(delay(of: rule))
        return await source.imports().filter { selectors.contains($0.selector) }.compactMap {
            let last = $0.last.saturatingAdd(reach)
            return $0.first <= last ? ($0.first...last, $0.until) : nil
        }
    }
}
