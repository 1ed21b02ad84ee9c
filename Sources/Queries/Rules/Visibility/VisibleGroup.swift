import LogModel
import LogQL

/// The rules and alerts of a group that one reader may see.
public struct VisibleGroup: Sendable {
    /// A rule with the part of its state that the reader may see.
    public struct ShownRule: Sendable {
        /// As it is written in the group.
        let written: Rule
        let run: RuleRun
        let alerts: [Alert]
        /// Whether it may have results that are hidden from the reader.
        let isPartial: Bool

        public var isFailing: Bool { run.health == .err }

        /// An error may quote any line that the rule reads.
        var lastError: String {
            isPartial && !run.lastError.isEmpty ? VisibleGroup.hiddenReason : run.lastError
        }

        var undecided: Undecided? {
            run.undecided.map {
                isPartial ? Undecided(since: $0.since, reason: VisibleGroup.hiddenReason) : $0
            }
        }
    }

    private static let hiddenReason = "the reason may concern streams that you cannot read"

    public let run: GroupRun
    /// Whether the reader may read and change the whole definition.
    public let isWhole: Bool
    /// Nil for an unrestricted reader.
    private let grant: ReadGrant?

    public init(_ run: GroupRun, to grant: ReadGrant?) {
        self.run = run
        self.grant = grant
        isWhole = grant?.covers(run) ?? true
    }

    /// Includes paused rules. A rule beyond the grant is listed if it can explain the reader's alerts.
    public var rules: [ShownRule] {
        zip(run.group.rules, run.withPausedRules.rules).compactMap { written, rule in
            guard isListed(rule) else { return nil }
            return ShownRule(
                written: written, run: rule, alerts: alerts(of: rule),
                isPartial: isPartial(rule.compiled))
        }
    }

    /// For each listed alerting rule, the labels that all its alerts have.
    public var alertLabels: [Labels] {
        rules.map(\.run).filter { $0.recordedName == nil }.map { run in
            let fixed = run.rule.labels.filter { !$0.value.contains("{{") }
            return Labels(fixed + [Label("alertname", run.rule.name)])
        }
    }

    /// The pending and firing alerts and self-alerts, as silences and routes see them.
    public var activeAlerts: [Alert] { run.activeAlerts.filter { shows($0.source) } }

    /// Returns the pending and firing alerts of one of the group's rules.
    func alerts(of rule: RuleRun) -> [Alert] {
        let active = rule.matchableAlerts.filter { $0.state != .resolved }
        let visible = active.filter { shows($0, of: rule.compiled) }.sorted {
            $0.labels < $1.labels
        }
        guard isPartial(rule.compiled) else { return visible }
        return visible.map { alert in
            var alert = alert
            if alert.annotation(Alert.heldAnnotation) != nil {
                alert.annotate(Alert.heldAnnotation, Self.hiddenReason)
            }
            return alert
        }
    }

    /// The alerts and events in incidents, including those that have resolved recently. A rule that
    /// is not listed is left out.
    var incidentMembers: [(member: IncidentMember, revision: String?)] {
        let written = run.group.rules.filter { !$0.isPaused }
        return zip(written, run.rules).flatMap { written, rule in
            let alerts = rule.matchableAlerts.filter {
                $0.membership != nil && shows($0, of: rule.compiled)
            }
            let isShown = !alerts.isEmpty && isListed(rule)
            let revision = isShown ? run.group.revision(of: written) : nil
            return alerts.map { alert in
                let member = IncidentMember(
                    alert: alert, rule: isShown ? rule.compiled : nil, offset: run.group.queryOffset
                )
                return (member: member, revision: revision)
            }
        }
    }

    /// Returns the listed rule with this ``CompiledRule/definitionHash``.
    func rule(hashed hash: String?) -> (written: Rule, run: RuleRun)? {
        let found = zip(run.group.rules, run.withPausedRules.rules).first {
            $1.compiled.definitionHash == hash && isListed($1)
        }
        return found.map { (written: $0, run: $1) }
    }

    /// Returns an alert that is active or has recently resolved.
    func alert(_ labels: Labels, of rule: RuleRun) -> Alert? {
        rule.matchableAlerts.first { $0.labels == labels && shows($0, of: rule.compiled) }
    }

    func isListed(_ rule: RuleRun) -> Bool {
        guard let grant, !isWhole else { return true }
        let inputs = rule.compiled.inputs
        if !inputs.isEmpty && grant.covers(rule.compiled, in: run.group) { return true }
        if inputs.isGeneral(for: grant, delay: run.group.delay(of: rule.rule)) { return true }
        // Another side of an `or` would name streams that have nothing to do with the alert.
        return rule.matchableAlerts.contains { alert in
            shows(alert.source) && inputs.inputs.allSatisfy { !$0.part(for: alert.series).isEmpty }
        }
    }

    private func shows(_ alert: Alert, of rule: CompiledRule) -> Bool {
        isWhole && rule.inputs.isEmpty || shows(alert.source)
    }

    private func shows(_ source: ResultSource?) -> Bool {
        grant?.covers(source ?? .everything) ?? true
    }

    private func isPartial(_ rule: CompiledRule) -> Bool {
        guard let grant else { return false }
        if rule.inputs.isEmpty { return !isWhole }
        return rule.inputs.readsResults || !grant.covers(rule, in: run.group)
    }
}

extension RuleInputs {
    /// Whether it singles out no hidden streams, and groups by the labels that a grant tests.
    fileprivate func isGeneral(for grant: ReadGrant, delay: Int64) -> Bool {
        guard !isUnbounded, !isEmpty else { return false }
        return inputs.allSatisfy { input in
            let matchers = input.log.matchers
            let isRecent = grant.lookback == 0 || input.age.saturatingAdd(delay) <= grant.lookback
            let selectsAll = matchers.allSatisfy {
                $0.operation.isNegative
                    || $0.operation == .matches && [".+", ".*"].contains($0.value)
            }
            guard isRecent, selectsAll, !grant.excludes(matchers) else { return false }
            return grant.clauses.allSatisfy { clause in
                clause.contains { allowed in
                    allowed.matchers.indices.allSatisfy { index in
                        allowed.verdict(of: index, given: matchers)
                            ?? input.shared.contains(allowed.matchers[index].name)
                    }
                }
            }
        }
    }
}
