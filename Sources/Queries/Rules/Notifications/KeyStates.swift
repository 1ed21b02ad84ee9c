import LogModel

/// What some alerts have sent to one direct receiver, by key (decision 0069).
struct KeyStates {
    struct State {
        var isFiring = false
        /// A firing alert has been sent with this key, so it will send a resolution too.
        var isOpen = false
        /// When a resolution was last sent.
        var closedAt = Timestamp.min
    }

    private var states: [String: State] = [:]

    init(_ alerts: [Alert], at record: AlertReceiver, _ routes: AlertRoutes) {
        for alert in alerts where alert.state != .pending {
            let key = alert.key(at: record, routes)
            let sentAt = alert.lastSentAt[record]
            if alert.state == .firing {
                // An alert that has moved to another group may not have been sent yet.
                states[routes.outgoing(alert.labels).fingerprint, default: State()].isFiring = true
                guard sentAt != nil else { continue }
                states[key] = State(isFiring: true, isOpen: true, closedAt: self[key].closedAt)
            } else if let sentAt, alert.isKnown(to: record) {
                let closedAt = max(self[key].closedAt, sentAt)
                states[key, default: State()].closedAt = closedAt
            }
        }
    }

    subscript(key: String) -> State { states[key] ?? State() }
}

extension Alert {
    /// Returns what the receiver knows it by: the key of its incident, or else its fingerprint.
    func key(at record: AlertReceiver, _ routes: AlertRoutes) -> String {
        incidentKeys[record] ?? routes.outgoing(labels).fingerprint
    }
}
