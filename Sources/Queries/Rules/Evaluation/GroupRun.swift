import LogModel
import LogQL

/// A rule group as it stands: what its rules have found, and what they have written.
///
///     var run = try GroupRun(group)
///     let output = await run.evaluate(at: time, evaluation)
///     outbox.add(NotificationPlanner(routes, at: time, interval: interval).plan(&run))
public struct GroupRun: Sendable {
    public internal(set) var group: RuleGroup
    public internal(set) var rules: [RuleRun]
    public internal(set) var outcome = RuleRun.Outcome()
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
    /// See ``RecommendedFile/Followed/retired``. The runs have no state.
    var retired: [(rule: Rule, run: RuleRun)] = []
    /// So many retired rules have firing alerts, and are the last of ``group`` and of ``rules``.
    var retiredCount = 0

    /// - Parameter isLive: false for backtests and rule tests.
    /// - Throws: ``RuleMistake`` for a rule that could not have been read.
    public init(_ group: RuleGroup, isLive: Bool = true) throws(RuleMistake) {
        self.group = group
        let compiled = try group.rules.map { rule throws(RuleMistake) in try CompiledRule(rule, groupLabels: group.labels) }
        rules = compiled.map { RuleRun($0, isLive: isLive) }
    }

    /// A group that has been removed, and only ends its alerts and series.
    public init(removed name: String) { self.init(RuleGroup(name: name), rules: []) }

    init(_ group: RuleGroup, rules: [RuleRun]) { (self.group, self.rules) = (group, rules) }

    /// Whether it should be evaluated before its next time: its rules have no steps, and one has yet to read the store.
    public var isDueAtOnce: Bool { rules.allSatisfy { $0.kind.timing == .arrivals } && rules.contains(where: \.isLearning) }

    /// Evaluates the rules one after the other; one that fails does not keep the next from it.
    ///
    /// - Returns: their events, and each series once for a time, with the marks of those that have ended.
    public mutating func evaluate(at time: Timestamp, _ evaluation: RuleEvaluation) async -> RuleOutput {
        let start = evaluation.clock.now()
        removeQuietRetiredRules()
        if let step = ClockStep(from: lastTime, to: time) { rewind(by: step) }
        let evaluation = SharedQueries.sharing(evaluation, rules.compactMap(\.compiled.metric))
        let tick = await LateTick(self, at: time, evaluation)
        let sampleTime = time.saturatingSubtract(group.queryOffset)
        var written: [Timestamp: Set<Labels>] = [:]
        var output = RuleOutput()
        var ended = exchange(&orphans, with: [])
        for index in rules.indices {
            let step = RuleStep(
                time: time, group: group, evaluation: evaluation, tick: tick?.watching(rules[index].compiled, number: index),
                isFirst: rules[index].outcome == nil, openSeries: rules[index].series)
            let found = await rules[index].evaluate(step)
            abandoned += exchange(&rules[index].kind.book.abandoned, with: [])
            guard let found else { continue }
            var open = exchange(&rules[index].series, with: found.waitingSeries).union(found.reopenedSeries)
            output.samples += found.samples.filter { $0.revision > 0 }
            for sample in found.samples where sample.revision == 0 {
                if sample.isEnd { open.remove(sample.labels) } else { open.insert(sample.labels) }
                if sample.time == sampleTime { rules[index].series.insert(sample.labels) }
                if written[sample.time, default: []].insert(sample.labels).inserted { output.samples.append(sample) }
            }
            ended.formUnion(open.subtracting(rules[index].series))
            output.events += found.events
        }
        // A rule that has failed keeps its series open.
        for rule in rules where rule.health == .err { ended.subtract(rule.series) }
        for labels in ended.subtracting(written[sampleTime] ?? []).sorted() {
            output.samples.append(RecordedSample(endOf: labels, at: sampleTime))
        }
        outcome = RuleRun.Outcome(startedAt: start, seconds: Double(max(0, evaluation.clock.now() - start)) / 1e9)
        lastTime = time
        return output
    }

    /// The names of the series that Sigyn stores itself.
    public var storedNames: Set<String> { group.isRemoteWriteOnly ? [] : Set(rules.compactMap(\.recordedName)) }

    /// Its pending and firing alerts, including those about its own failures.
    public var activeAlerts: [Alert] {
        let ownFailures = failures.active.filter { !$0.labels.has(Substitutes.label) }
        return allAlerts.filter { $0.state != .resolved } + ownFailures
    }

    public var firingLabels: [Labels] { rules.flatMap(\.alerts).filter { $0.state == .firing }.map(\.labels) }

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
        addRetiredRules()
        defer { removeQuietRetiredRules() }
        var left = old.rules
        (abandoned, failures) = (old.abandoned, old.failures)
        unrecordedEnds = old.unrecordedEnds
        let added = rules.indices.filter { index in
            guard let known = left.firstIndex(where: { rules[index].inherit($0, at: time) }) else { return true }
            left.remove(at: known)
            abandoned += exchange(&rules[index].kind.book.abandoned, with: [])
            return false
        }
        for removed in left { _ = added.first { rules[$0].kind.adopt(any: removed.kind) } }
        abandon(left.flatMap(\.kind.book.all), at: time)
        orphans = left.reduce(into: old.orphans) { $0.formUnion($1.series) }
        // Series that were never stored must not end stored ones, which may be those of other streams.
        if old.group.isRemoteWriteOnly && !group.isRemoteWriteOnly && !rules.isEmpty {
            orphans = []
            for index in rules.indices { rules[index].series = [] }
        }
        outcome = old.outcome
        lastTime = old.lastTime
    }
}

extension GroupRun: AlertOwner {
    /// The alerts that receivers may know of, including those that have resolved recently, in no order.
    public var allAlerts: [Alert] { rules.flatMap(\.matchableAlerts) }

    /// The schedule of a group without alerts is still worth storing.
    package var isEmpty: Bool { false }

    /// One list for each rule.
    package var alertLists: AlertLists {
        get {
            let ofRules = rules.map {
                AlertLists.List(book: ActiveAlerts($0.matchableAlerts), rule: $0.compiled, isNotifying: $0.kind.status.isNotifying)
            }
            return AlertLists(lists: ofRules, abandoned: abandoned, queryOffset: group.queryOffset)
        }
        set {
            for index in rules.indices { rules[index].kind.book = newValue.lists[index].book }
            abandoned = newValue.abandoned
        }
    }

    package func mayHaveSent(_ notice: AlertNotice) -> Bool { rules.contains { $0.kind.mayHaveSent(notice) } }

    /// Whether alerts have appeared, changed their state or gone, or rules have begun or ceased to fail.
    package func differsInState(from other: GroupRun) -> Bool {
        let areAlike = rules.elementsEqual(other.rules) {
            $0.health == $1.health && $0.kind.book.states == $1.kind.book.states && $0.blindness == $1.blindness
                && $0.kind.status.checkpoint == $1.kind.status.checkpoint
        }
        return !areAlike || failures.states != other.failures.states
    }
}
