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
    ///   - otherAlerts: returns the alerts of the tenant's other groups.
    package init(
        _ notices: [AlertNotice], to name: String, from run: some AlertOwner,
        routes: AlertRoutes, silences: [Silence], now: Timestamp, otherAlerts: () -> [Alert]
    ) {
        let record = AlertReceiver.direct(name)
        self.record = record
        // Later members of an incident are not announced, because they rely on its first message.
        let isOfIncident = notices.first.map {
            !$0.isResolved && $0.incident != nil && $0.event == nil
        }
        let keysOfOthers = isOfIncident == true ? otherAlerts().memberKeys(at: record) : []
        let ownKeys = isOfIncident == true ? run.allAlerts.memberKeys(at: record) : []
        remaining = notices.filter {
            $0.isResolved || run.mayHaveSent($0) || ownKeys.contains($0.incidentKey)
                || keysOfOthers.contains($0.incidentKey)
        }
        if notices.first?.event != nil {
            remaining.removeAll { silences.cover($0.labels, source: $0.source, at: now) }
            return
        }
        // An Alertmanager has silences of its own.
        guard let receiver = routes.direct.first(where: { $0.name == name }) else { return }
        // Another group may have opened the incident again, and will then close it too.
        if receiver.hasIncidents && remaining.contains(where: \.isResolved) {
            let others = KeyStates(otherAlerts(), at: record, routes)
            remaining.removeAll { $0.isResolved && others[$0.incidentKey].isOpen }
        }
        guard silences.contains(where: { $0.state(at: now) == .active }) else { return }
        let firing = run.allAlerts.filter { $0.state == .firing && $0.lastSentAt[record] != nil }
        let members = Dictionary(grouping: firing) { $0.key(at: record, routes) }
        remaining = remaining.filter { notice in
            if notice.isResolved || keysOfOthers.contains(notice.incidentKey) { return true }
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
    package func apply(to owner: inout some AlertOwner) {
        var run = owner.alertLists
        defer { owner.alertLists = run }
        for source in run.lists.indices.map(AlertSource.list) {
            for alert in run.alerts(of: source, where: { silenced.contains($0.matchedLabels) }) {
                guard let firedAt = alert.firedAt, alert.lastSentAt[record] != nil else { continue }
                guard alert.state == .firing else { continue }
                run.update(alert.labels, of: source) { $0.lastSentAt[record] = firedAt - 1 }
            }
        }
    }
}

extension [Alert] {
    /// Returns the keys under which the firing members of incidents were sent.
    fileprivate func memberKeys(at record: AlertReceiver) -> Set<String> {
        let sent = filter { $0.state == .firing && $0.membership != nil && $0.isKnown(to: record) }
        return Set(sent.compactMap { $0.incidentKeys[record] })
    }
}

extension AlertNotice {
    /// Whether it fits a rule's name and fixed labels. A stored notice about several alerts has only
    /// the labels that all of them have.
    func hasLabels(of rule: Rule) -> Bool {
        let own = rule.labels.filter { $0.name != "alertname" && !$0.value.isEmpty }
        return (own + [Label("alertname", rule.name)]).allSatisfy { label in
            label.value.contains("{{") || labels[label.name] ?? label.value == label.value
        }
    }
}
