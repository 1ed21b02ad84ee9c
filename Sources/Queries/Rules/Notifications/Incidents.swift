import LogModel

/// What some alerts have sent to one direct receiver, by incident (decision 0069).
///
/// An incident's key is the fingerprint of an alert's labels, unless several alerts share it.
struct Incidents {
    struct Members {
        var isFiring = false
        /// A firing alert has been sent with this key, so it will send a resolution too.
        var isOpen = false
        /// When a resolution was last sent.
        var closedAt = Timestamp.min
    }

    /// Without `group_by`, this many alerts of a rule have incidents of their own.
    static let perRuleMax = 10

    private var members: [String: Members] = [:]

    init(_ alerts: [Alert], at receiver: DirectReceiver, _ routes: AlertRoutes) {
        let record = AlertReceiver.direct(receiver.name)
        for alert in alerts where alert.state != .pending {
            let own = routes.outgoing(alert.labels).fingerprint
            let sentAt = alert.lastSentAt[record]
            let key = alert.incidents[record] ?? own
            guard alert.state == .firing else {
                guard let sentAt, alert.isKnown(to: record) else { continue }
                let closedAt = max(self[key].closedAt, sentAt)
                members[key, default: Members()].closedAt = closedAt
                continue
            }
            members[own, default: Members()].isFiring = true
            if sentAt != nil {
                members[key] = Members(isFiring: true, isOpen: true, closedAt: self[key].closedAt)
            } else if let grouped = Self.groupKey(of: alert, at: receiver, routes) {
                let isRouted = routes.sends(alert.matchedLabels, to: receiver.name)
                if isRouted { members[grouped, default: Members()].isFiring = true }
            }
        }
    }

    subscript(key: String) -> Members { members[key] ?? Members() }

    /// Returns nil unless the receiver has incidents and `group_by`.
    static func groupKey(
        of alert: Alert, at receiver: DirectReceiver, _ routes: AlertRoutes
    ) -> String? {
        guard receiver.hasIncidents else { return nil }
        return receiver.groupLabels(of: routes.outgoing(alert.matchedLabels))?.fingerprint
    }

    /// The name of the incident that holds a rule's further alerts.
    static func overflow(of rule: String) -> String { "overflow " + rule }

    /// External labels tell the servers apart that share a pager.
    static func key(named name: String, _ routes: AlertRoutes) -> String {
        AlertNotice.hash([name, routes.externalLabels.description])
    }
}

extension AlertNotice {
    private static let examplesMax = 2
    static let examplesLead = ", such as "

    /// Describes the firing alerts of a shared incident by their count and examples.
    init(summarizing notices: [AlertNotice]) {
        let labels = Labels(notices.common(\.labels.pairs))
        let examples = notices.prefix(Self.examplesMax).map { notice in
            let name = labels.has("alertname") ? "" : notice.name + " "
            // A secret that is cut could not be found later.
            let finding = notice.masked(by: .secrets).finding(textMax: 120)
            return name + ChatMarkup.plain.text(of: [finding])
        }
        let summary =
            "\(notices.count) alerts are firing" + Self.examplesLead
            + examples.joined(separator: "; ")
        let common = notices.common(\.annotations).filter { $0.name != "summary" }
        let annotations = (common + [Label("summary", summary)]).sorted()
        self.init(
            labels: labels, annotations: annotations, value: Double(notices.count),
            startsAt: notices.map(\.startsAt).min() ?? 0, endsAt: notices[0].endsAt,
            isResolved: false)
        activeAt = notices.map(\.start).min() ?? startsAt
        incident = notices[0].incident
    }
}
