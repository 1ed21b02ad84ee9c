import LogModel

/// What receivers are told of an alert.
public struct AlertNotice: Equatable, Sendable {
    /// With external labels, where the alert has none of the name.
    public var labels: Labels
    public var annotations: [Label]
    public var value: Double
    public var startsAt: Timestamp
    /// When it was over; of one that fires, until when this counts if nothing more is heard.
    public var endsAt: Timestamp
    public var isResolved: Bool
    /// The rule's number in its group, and the alert's own labels.
    public var rule: Int
    public var alert: Labels
    public var receiver: AlertReceiver
    /// When it had been told before; nil: this is the first time.
    public var lastToldAt: Timestamp?
}

extension GroupRun {
    /// What this kind of receiver is to be told now. It counts as told until ``undelivered(_:)`` says that nobody has heard it.
    ///
    /// - Parameter interval: of the group's evaluations.
    public mutating func notices(
        for receiver: AlertReceiver, at time: Timestamp, resendDelay: Int64, interval: Int64, externalLabels: Labels = Labels()
    ) -> [AlertNotice] {
        let validity = 4 * min(max(interval, resendDelay), EvaluationSlots.intervalMax)
        var notices: [AlertNotice] = []
        for (index, rule) in rules.enumerated() where rule.health == .ok && rule.rule.kind == .alert {
            for alert in rule.book.all where alert.isDue(for: receiver, at: time, resendDelay: resendDelay) {
                var labels = alert.labels
                for label in externalLabels.pairs where !labels.has(label.name) { labels[label.name] = label.value }
                notices.append(
                    AlertNotice(
                        labels: labels, annotations: alert.annotations, value: alert.value, startsAt: alert.firedAt ?? alert.activeAt,
                        endsAt: alert.resolvedAt ?? time.saturatingAdd(validity), isResolved: alert.state == .resolved,
                        rule: index,
                        alert: alert.labels, receiver: receiver, lastToldAt: alert.toldAt[receiver]))
                rules[index].book.told(receiver, of: alert.labels, at: time)
            }
        }
        return notices
    }

    /// Nobody has taken these: the next evaluation tells them again.
    public mutating func undelivered(_ notices: [AlertNotice]) {
        for notice in notices where rules.indices.contains(notice.rule) {
            rules[notice.rule].book.told(notice.receiver, of: notice.alert, at: notice.lastToldAt)
        }
    }

    /// Somebody has taken these, later than at first.
    public mutating func delivered(_ notices: [AlertNotice], at time: Timestamp) {
        for notice in notices where rules.indices.contains(notice.rule) {
            rules[notice.rule].book.told(notice.receiver, of: notice.alert, at: time)
        }
    }
}
