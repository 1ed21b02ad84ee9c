import LogModel
import LogQL

/// A rule group as it stands: what its rules have found, and what they have written.
///
///     var run = try GroupRun(group)
///     let samples = await run.evaluate(at: time, evaluation)      // for remote write
///     outbox.add(NotificationPlanner(routes, at: time, interval: interval).plan(&run))
public struct GroupRun: Sendable {
    public let group: RuleGroup
    public internal(set) var rules: [RuleRun]
    /// When its last evaluation began, by the clock.
    public internal(set) var evaluatedAt: Timestamp?
    public internal(set) var seconds = 0.0
    /// The time that was last evaluated.
    public internal(set) var lastTime: Timestamp?
    /// Series of rules that are gone: they end with the next evaluation.
    var orphans: Set<Labels> = []
    /// Alerts that have left without resolving, until their resolutions are planned.
    var abandoned: [Alert] = []
    /// The ends of alerts whose rules were paused, changed or removed, until the node that evaluates the group writes their history.
    var unrecordedEnds: [AlertTransition] = []
    /// See ``watchRules(namespace:at:interval:)``.
    var failures = ActiveAlerts()
    /// Of a run without rules, the self-alerts that ``SelfAlertGrouping`` has released.
    var announced = ActiveAlerts()

    /// - Throws: ``RuleMistake`` for a rule that could not have been read.
    public init(_ group: RuleGroup) throws(RuleMistake) {
        self.group = group
        rules = try group.rules.map { rule throws(RuleMistake) in RuleRun(try CompiledRule(rule, groupLabels: group.labels)) }
    }

    /// A group without rules.
    public init(empty name: String) { (group, rules) = (RuleGroup(name: name), []) }

    /// The same rules before their first evaluation.
    public var reset: GroupRun { GroupRun(group, rules.map { RuleRun($0.compiled) }) }

    private init(_ group: RuleGroup, _ rules: [RuleRun]) { (self.group, self.rules) = (group, rules) }

    /// Evaluates the rules one after the other; one that fails does not keep the next from it.
    ///
    /// - Returns: what they write: each series once for a time, with the marks of those that have ended.
    public mutating func evaluate(at time: Timestamp, _ evaluation: RuleEvaluation) async -> [RecordedSample] {
        let start = evaluation.clock.now()
        let queries = rules.compactMap { rule -> MetricQuery? in if case .metric(let query) = rule.compiled.query { query } else { nil } }
        let evaluation = SharedQueries.sharing(evaluation, queries)
        let tick = await LateTick(self, at: time, evaluation)
        let sampleTime = time.saturatingSubtract(group.queryOffset)
        var written: [Timestamp: Set<Labels>] = [:]
        var samples: [RecordedSample] = []
        var ended = orphans
        orphans = []
        for index in rules.indices {
            let ownTick = tick?.watching(rules[index].compiled, number: index)
            let found = await rules[index].evaluate(at: time, offset: group.queryOffset, limit: group.limit, evaluation, ownTick)
            abandoned += exchange(&rules[index].book.abandoned, with: [])
            let name = rules[index].rule.name
            let standIns = failures.sorted {
                $0.state == .firing && $0.name == name && $0.labels[RuleFailure.label] == RuleFailure.overflowing
            }
            rules[index].keptStandIns = rules[index].keeping(standIns)
            guard let found else { continue }
            let waiting = rules[index].series.filter(rules[index].recording.waits)
            let now = waiting.union(found.filter { $0.time == sampleTime }.map(\.labels))
            ended.formUnion(rules[index].series.subtracting(now))
            rules[index].series = now
            for sample in found where written[sample.time, default: []].insert(sample.labels).inserted { samples.append(sample) }
        }
        // A rule that has failed keeps its series open.
        for rule in rules where rule.health == .err { ended.subtract(rule.series) }
        for labels in ended.subtracting(written[sampleTime] ?? []).sorted() {
            samples.append(RecordedSample(endOf: labels, at: sampleTime))
        }
        evaluatedAt = start
        seconds = Double(max(0, evaluation.clock.now() - start)) / 1e9
        lastTime = time
        return samples
    }

    /// Its pending and firing alerts, including those about its own failures.
    public var activeAlerts: [Alert] {
        let ownFailures = failures.active.filter { !$0.labels.has(RuleFailure.label) }
        return allAlerts.filter { $0.state != .resolved } + ownFailures
    }

    public var firingLabels: [Labels] { rules.flatMap(\.alerts).filter { $0.state == .firing }.map(\.labels) }

    /// The alerts that receivers may know of, including those that have resolved recently, in no order.
    public var allAlerts: [Alert] { rules.flatMap(\.matchableAlerts) + announced.alerts.values }

    /// Whether alerts have appeared, changed their state or gone, or rules have begun or ceased to fail.
    public func differsInState(from other: GroupRun) -> Bool {
        func states(_ run: GroupRun) -> [[Labels: Alert.State]] {
            (run.rules.map(\.book) + [run.failures, run.announced]).map { $0.alerts.mapValues(\.state) }
        }
        return rules.map(\.health) != other.rules.map(\.health) || states(self) != states(other)
            || rules.map(\.errors.ledger?.position.reviewedAt) != other.rules.map(\.errors.ledger?.position.reviewedAt)
            || rules.map(\.blindness) != other.rules.map(\.blindness)
            || rules.map(\.late.state.definition) != other.rules.map(\.late.state.definition)
            || rules.map(\.review.state.definition) != other.rules.map(\.review.state.definition)
    }

    /// Evaluations before now are not backfilled.
    public mutating func forgetLastTime() { lastTime = nil }

    mutating func abandon(_ alerts: [Alert], at time: Timestamp) {
        let paused = Set(group.rules.filter(\.isPaused).map(\.name))
        for alert in alerts {
            let reason = paused.contains(alert.labels["alertname"] ?? "") ? "the rule was paused" : "the rule was changed or removed"
            if let ended = alert.abandoned(at: time, reason: reason) { abandoned.append(ended) }
            if alert.state == .firing { unrecordedEnds.append(AlertTransition(endOf: alert, at: time)) }
        }
    }

    /// Takes the place of an older version of the group: rules of the same name and labels go on where they were.
    public mutating func inherit(_ old: GroupRun, at time: Timestamp) {
        var left = old.rules
        (abandoned, failures) = (old.abandoned, old.failures)
        unrecordedEnds = old.unrecordedEnds
        for index in rules.indices {
            guard let known = left.firstIndex(where: { rules[index].isSuccessor(of: $0) }) else { continue }
            rules[index].inherit(left.remove(at: known), at: time)
            abandoned += exchange(&rules[index].book.abandoned, with: [])
        }
        adopt(left.compactMap(\.errors.ledger))
        abandon(left.flatMap(\.book.all), at: time)
        orphans = left.reduce(into: old.orphans) { $0.formUnion($1.series) }
        // Series that were never stored must not end stored ones, which may be those of other streams.
        if old.group.isRemoteWriteOnly && !group.isRemoteWriteOnly && !rules.isEmpty {
            orphans = []
            for index in rules.indices { rules[index].series = [] }
        }
        evaluatedAt = old.evaluatedAt
        seconds = old.seconds
        lastTime = old.lastTime
    }
}
