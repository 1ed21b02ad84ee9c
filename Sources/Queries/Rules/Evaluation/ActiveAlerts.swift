import LogModel

/// The alerts of one rule: a pure value, so that every order of events is tested without a clock.
struct ActiveAlerts: Equatable, Sendable {
    /// By their labels.
    private(set) var alerts: [Labels: Alert] = [:]
    /// Those that have left without resolving, until the group takes them.
    var abandoned: [Alert] = []

    init(_ alerts: [Alert] = []) {
        for alert in alerts { self.alerts[alert.labels] = alert }
    }

    /// Takes the alerts of one evaluation. Those that are not among them resolve.
    ///
    /// - Parameter kept: the alerts that stay as they are although they were not found.
    /// - Parameter sooner: shorter pending times of single alerts.
    mutating func take(
        _ found: [Alert], at time: Timestamp, pendingTime: Int64, keepFiringTime: Int64 = 0, kept: Set<Labels> = [],
        sooner: [Labels: Int64] = [:]
    ) {
        for alert in found {
            if var known = alerts[alert.labels], known.state != .resolved {
                (known.value, known.valueAt, known.series) = (alert.value, alert.valueAt, alert.series)
                known.annotations = alert.annotations
                known.source = alert.source
                known.onset = known.onset ?? alert.onset
                known.missingSince = nil
                alerts[alert.labels] = known
            } else if let replaced = alerts.updateValue(alert, forKey: alert.labels) {
                if replaced.isResolutionDeferred { abandoned.append(replaced) }
                let isFlapping = time.isWithin(Alert.resolvedAge, of: replaced.resolvedAt ?? time)
                alerts[alert.labels]?.formerIncident = isFlapping ? replaced.membership?.id : nil
            }
        }
        let there = Set(found.map(\.labels))
        for (labels, alert) in alerts {
            var alert = alert
            if !there.contains(labels) {
                if kept.contains(labels) { continue }
                switch alert.state {
                case .pending:
                    alerts[labels] = nil
                    continue
                case .resolved:
                    let isOld = time.saturatingSubtract(alert.resolvedAt ?? time) > Alert.resolvedAge
                    if isOld && !alert.isResolutionDeferred { alerts[labels] = nil }
                    continue
                case .firing:
                    let since = alert.missingSince ?? time
                    alert.annotate(Alert.heldAnnotation, nil)
                    if keepFiringTime > 0, time.saturatingSubtract(since) < keepFiringTime {
                        alert.missingSince = since
                    } else {
                        alert.state = .resolved
                        alert.resolvedAt = time
                        alerts[labels] = alert
                        continue
                    }
                }
            }
            if alert.state == .pending, time.saturatingSubtract(alert.activeAt) >= min(pendingTime, sooner[labels] ?? .max) {
                alert.state = .firing
                alert.firedAt = time
            }
            alerts[labels] = alert
        }
    }

    /// Those that are there, sorted by their labels.
    var active: [Alert] { alerts.values.filter { $0.state != .resolved }.sorted { $0.labels < $1.labels } }

    var states: [Labels: Alert.State] { alerts.mapValues(\.state) }

    var all: [Alert] { alerts.values.sorted { $0.labels < $1.labels } }

    func sorted(where isIncluded: (Alert) -> Bool) -> [Alert] { alerts.values.filter(isIncluded).sorted { $0.labels < $1.labels } }

    mutating func clear(at time: Timestamp, reason: String) {
        abandoned += all.compactMap { $0.abandoned(at: time, reason: reason) }
        alerts = [:]
    }

    /// A rule that now waits longer has alerts that fire too early: they wait again.
    mutating func waitAgain(at time: Timestamp, pendingTime: Int64) {
        for (labels, alert) in alerts where alert.state == .firing && time.saturatingSubtract(alert.activeAt) < pendingTime {
            if let ended = alert.abandoned(at: time, reason: "the rule was changed") { abandoned.append(ended) }
            alerts[labels]?.state = .pending
            alerts[labels]?.firedAt = nil
            alerts[labels]?.lastSentAt = [:]
            alerts[labels]?.incidentKeys = [:]
            alerts[labels]?.incidentOpenedAt = [:]
            alerts[labels]?.membership = nil
        }
    }

    /// Returns false if a pending or firing alert has its labels.
    mutating func add(_ alert: Alert) -> Bool {
        if let replaced = alerts[alert.labels] {
            guard replaced.state == .resolved else { return false }
            if replaced.isResolutionDeferred { abandoned.append(replaced) }
        }
        alerts[alert.labels] = alert
        return true
    }

    /// No receiver is told.
    mutating func remove(_ labels: Labels) { alerts[labels] = nil }

    mutating func update(_ labels: Labels, _ change: (inout Alert) -> Void) {
        guard var alert = alerts[labels] else { return }
        change(&alert)
        alerts[labels] = alert
    }
}
