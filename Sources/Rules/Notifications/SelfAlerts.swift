import LogModel

/// The alerts by which the ruler reports its own failures.
extension GroupRun {
    /// Notes which rules have failed in the evaluation at `time`; the third failure in a row fires.
    public mutating func watchRules(namespace: String, at time: Timestamp, interval: Int64) {
        var found: [Labels: Alert] = [:]
        for rule in rules where rule.health == .err {
            let pairs = [("alertname", "SigynRuleFailing"), ("namespace", namespace), ("rule_group", group.name), ("rule", rule.rule.name)]
            let labels = Labels(pairs.map { Label($0, $1) })
            let summary =
                "Rule \(rule.rule.name) cannot be evaluated: \(rule.lastError.unicodeScalars.prefix(1000).map(String.init).joined())"
            found[labels] = Alert(labels: labels, annotations: [Label("summary", summary)], value: 1, activeAt: time)
        }
        _ = selfAlerts.take(Array(found.values), at: time, pendingTime: interval.saturatingMultiply(by: 2), keepFiringTime: 0)
    }

    /// Fires while there is a summary.
    public mutating func watch(_ labels: Labels, summary: String?, since: Timestamp, at time: Timestamp) {
        let alert = summary.map { Alert(labels: labels, annotations: [Label("summary", $0)], value: 1, activeAt: since) }
        _ = selfAlerts.take(alert.map { [$0] } ?? [], at: time, pendingTime: 0, keepFiringTime: 0)
    }
}
