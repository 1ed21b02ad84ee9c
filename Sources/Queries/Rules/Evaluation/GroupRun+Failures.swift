import LogModel

extension GroupRun {
    /// Notes which rules have failed in the evaluation at `time`. The third failure in a row is
    /// due; too many series are so after the rule's `for`, or at once if its alerts were firing.
    public mutating func watchRules(namespace: String, at time: Timestamp, interval: Int64) {
        var found = rules.flatMap(keptSubstitutes)
        var overflowing: [Labels: Int64] = [:]
        for run in rules where run.health == .err {
            let name = run.rule.name
            let pairs = [
                ("alertname", SelfAlertCondition.ruleFailing), ("namespace", namespace),
                ("rule_group", group.name), ("rule", name), ("severity", "warning"),
            ]
            let summary = "Rule \(name) cannot be evaluated: \(run.lastError.cut(to: 1000))"
            var condition = SelfAlertCondition(
                Labels(pairs.map { Label($0, $1) }), summary: summary, state: .pending, since: time)
            condition.source = run.compiled.inputs.failureSource
            // Errors that differ only in a count or a position have the same cause.
            condition.cause =
                run.isUnavailable
                ? "unavailable" : run.lastError.cut(to: 200).filter { !$0.isNumber }
            let substitutes = run.kind.status.substitutes
            let overflows = substitutes.overflows
            let overflowCause = "overflow " + name
            condition.incident = overflows.isEmpty ? "failing " + condition.cause : overflowCause
            found.append(condition.alert)
            guard let labels = substitutes.labels else { continue }
            condition.labels = Labels(
                labels.pairs + [Label(Substitutes.label, Substitutes.failing)])
            if overflows.isEmpty { found.append(condition.alert) }
            for overflow in overflows {
                condition.labels = Labels(
                    overflow.labels.pairs + labels.pairs + [
                        Label(Substitutes.label, Substitutes.overflowing)
                    ])
                condition.summary = overflow.summary
                condition.cause = overflowCause
                overflowing[condition.labels] = substitutes.overflowDelay
                found.append(condition.alert)
            }
        }
        let delay = interval.saturatingMultiply(by: 2)
        failures.take(found, at: time, pendingTime: delay, sooner: overflowing)
    }

    private func keptSubstitutes(of run: RuleRun) -> [Alert] {
        let firing = failures.sorted {
            $0.state == .firing && $0.name == run.rule.name
                && $0.labels[Substitutes.label] == Substitutes.overflowing
        }
        return run.kind.status.substitutes.keeping(firing, beside: run.alerts)
    }

    /// The rules that are failing.
    public var ruleFailures: [SelfAlertCondition] {
        failures.active.map { alert in
            let state: SelfAlertCondition.State = alert.state == .firing ? .due : .pending
            var condition = SelfAlertCondition(
                alert.labels, summary: alert.annotation("summary") ?? "", state: state,
                since: alert.activeAt)
            condition.details = alert.annotations.filter { $0.name != "summary" }
            condition.source = alert.source
            condition.cause = alert.cause
            condition.incident = alert.sharedIncident
            return condition
        }
    }
}
