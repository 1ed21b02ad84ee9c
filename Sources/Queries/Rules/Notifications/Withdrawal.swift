import LogModel

/// Removes from a waiting notification what has become obsolete since it was planned.
public struct Withdrawal: Sendable {
    /// The notices that are still to be sent.
    public private(set) var remaining: [AlertNotice] = []
    /// The alerts that a silence has stopped, and that are due again when it ends.
    private var silenced: Set<Labels> = []
    private let record: AlertReceiver

    /// - Parameters:
    ///   - run: the notification's group, as it is now.
    ///   - isReport: its alerts are self-alerts, which have no rules.
    ///   - otherAlerts: returns the ``GroupRun/allAlerts`` of the tenant's other groups.
    public init(
        _ notices: [AlertNotice], to name: String, from run: GroupRun, isReport: Bool,
        routes: AlertRoutes, silences: [Silence], now: Timestamp, otherAlerts: () -> [Alert]
    ) {
        let record = AlertReceiver.direct(name)
        self.record = record
        remaining = notices.filter { $0.isResolved || isReport || run.hasRule(for: $0) }
        if notices.first?.event != nil {
            remaining.removeAll { silences.cover($0.labels, source: $0.source, at: now) }
            return
        }
        // An Alertmanager has silences of its own.
        guard let receiver = routes.direct.first(where: { $0.name == name }) else { return }
        // Another group may have opened the incident again, and will then close it too.
        if receiver.hasIncidents && remaining.contains(where: \.isResolved) {
            let others = Incidents(otherAlerts(), at: receiver, routes)
            remaining.removeAll { $0.isResolved && others[$0.incidentKey].isOpen }
        }
        guard silences.contains(where: { $0.state(at: now) == .active }) else { return }
        let firing = run.allAlerts.filter { $0.state == .firing && $0.lastSentAt[record] != nil }
        let members = Dictionary(grouping: firing) {
            $0.incidents[record] ?? routes.outgoing($0.labels).fingerprint
        }
        remaining = remaining.filter { notice in
            if notice.isResolved { return true }
            let alerts = members[notice.incidentKey]
            let isSilenced =
                alerts?.allSatisfy { silences.cover($0, routes, at: now) }
                ?? silences.cover(
                    routes.outgoing(notice.matchedLabels), source: notice.source, at: now)
            guard isSilenced else { return true }
            if !notice.isRepeat {
                silenced.formUnion(alerts?.map(\.matchedLabels) ?? [notice.matchedLabels])
            }
            return false
        }
    }

    public var changesAlerts: Bool { !silenced.isEmpty }

    /// The record of an earlier send stays, because an attempt that has timed out may have arrived.
    public func apply(to run: inout GroupRun) {
        for source in run.rules.indices.map(AlertSource.rule)
            + run.sources.filter({ $0.rule == nil })
        {
            for alert in run.alerts(of: source, where: { silenced.contains($0.matchedLabels) }) {
                guard let firedAt = alert.firedAt, alert.lastSentAt[record] != nil else { continue }
                guard alert.state == .firing else { continue }
                run.update(alert.labels, of: source) { $0.lastSentAt[record] = firedAt - 1 }
            }
        }
    }
}

extension GroupRun {
    /// Whether a rule that is still evaluated may have caused the notice.
    fileprivate func hasRule(for notice: AlertNotice) -> Bool {
        // An edited rule would not send it again.
        if notice.event != nil && rules.contains(where: { $0.compiled.newErrors != nil }) {
            return true
        }
        // The notice of a shared incident has only the labels that all its alerts have.
        func fits(_ label: Label) -> Bool {
            label.value.contains("{{") || notice.labels[label.name] ?? label.value == label.value
        }
        return rules.lazy.map(\.rule).contains { rule in
            let labels = rule.labels.filter { $0.name != "alertname" && !$0.value.isEmpty }
            return rule.kind == .alert && fits(Label("alertname", rule.name))
                && labels.allSatisfy(fits)
        }
    }
}
