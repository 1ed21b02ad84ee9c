import LogModel

/// Decides whether an alert belongs to an incident that is open at a pager, or is a new outage
/// (decision 0069).
///
/// The alerts that may share an incident have the same *base* key. Their first incident has that
/// key, and those that open while it lasts have `BASE-2`, `BASE-3` and so on.
struct OpenIncidents {
    struct Incident {
        var key: String
        var openedAt: Timestamp
    }

    private struct Outage {
        var incident: Incident
        var number: Int
        /// When its latest alert began to fire.
        var grownAt = Timestamp.min
        var services: Set<String?> = []
        /// The rules for whose series it has a stand-in.
        var overflowingRules: Set<String> = []

        mutating func note(_ alert: Alert, firedAt: Timestamp) {
            grownAt = max(grownAt, firedAt)
            services.insert(alert.service)
        }
    }

    private static let gatheringEvaluations: Int64 = 10
    private static let gatheringMin: Int64 = 5 * .nanosecondsPerSecond
    private static let gatheringMax: Int64 = 300 * .nanosecondsPerSecond
    /// An incident whose alerts keep changing takes no further ones after this time.
    private static let spreadingMax: Int64 = 3600 * .nanosecondsPerSecond

    /// Alerts that begin within this time are one outage.
    private let gathering: Int64
    private let time: Timestamp
    private let now: Timestamp
    private let receiver: AlertReceiver
    /// By base key, the outage with the highest number.
    private var latest: [String: Outage] = [:]
    /// By base key and key.
    private var incidents: [String: [String: Incident]] = [:]
    private var byLabels: [Labels: Incident] = [:]

    init(_ alerts: [Alert], at receiver: AlertReceiver, _ planner: NotificationPlanner) {
        let evaluations = planner.interval.saturatingMultiply(by: Self.gatheringEvaluations)
        gathering = min(max(evaluations, Self.gatheringMin), Self.gatheringMax)
        time = planner.time
        now = planner.now
        self.receiver = receiver
        for alert in alerts {
            guard let sentAt = alert.lastSentAt[receiver] else { continue }
            // An alert can be abandoned in the instant in which it was sent.
            let isAbandoned = alert.annotation(AlertNotice.reasonAnnotation) != nil
            if alert.state == .resolved && alert.isKnown(to: receiver) && !isAbandoned { continue }
            let key = alert.incidents[receiver] ?? planner.routes.outgoing(alert.labels).fingerprint
            let firedAt = min(alert.firedAt ?? sentAt, sentAt)
            let incident = Incident(key: key, openedAt: alert.incidentOpenedAt[receiver] ?? firedAt)
            add(alert, firedAt: firedAt, to: incident)
        }
        // Alerts that have left an incident show that it was still changing.
        for alert in alerts where alert.lastSentAt[receiver] == nil && alert.state == .resolved {
            guard let key = alert.incidents[receiver], let firedAt = alert.firedAt else { continue }
            let base = Self.base(of: key)
            guard latest[base]?.incident.key == key else { continue }
            latest[base]?.note(alert, firedAt: firedAt)
        }
    }

    /// Returns the incident of an alert with these labels, whichever rule has sent it.
    func incident(of labels: Labels) -> Incident? { byLabels[labels] }

    /// Adds an alert to the latest incident of `base` if it is part of that outage, or opens one.
    /// A flapping alert returns to the incident that it has just left.
    mutating func join(_ alert: Alert, base: String) -> Incident {
        if let leftAt = alert.leftIncidentsAt, let key = alert.incidents[receiver],
            let incident = incidents[base]?[key],
            alert.activeAt.saturatingSubtract(leftAt) <= gathering
        {
            return incident
        }
        guard let outage = latest[base], belongs(alert, to: outage, base: base) else {
            return open(for: alert, base: base)
        }
        add(alert, firedAt: time, to: outage.incident)
        return outage.incident
    }

    mutating func open(for alert: Alert, base: String) -> Incident {
        let key = latest[base].map { "\(base)-\($0.number &+ 1)" } ?? base
        let incident = Incident(key: key, openedAt: time)
        add(alert, firedAt: time, to: incident)
        return incident
    }

    private func belongs(_ alert: Alert, to outage: Outage, base: String) -> Bool {
        if outage.overflowingRules.contains(alert.name) { return true }
        // Another group may not have been evaluated since the clock was set back.
        guard outage.grownAt.saturatingSubtract(max(time, now)) <= gathering else { return false }
        guard alert.activeAt.saturatingSubtract(outage.grownAt) <= gathering else { return false }
        let age = alert.activeAt.saturatingSubtract(outage.incident.openedAt)
        if outage.services.contains(alert.service) { return age <= Self.spreadingMax }
        // An outage that keeps reaching further services pages less and less often.
        let doublings = min(incidents[base, default: [:]].count - 1, 12)
        return age <= min(gathering << doublings, Self.spreadingMax)
    }

    private static func base(of key: String) -> String { String(key.prefix { $0 != "-" }) }

    private mutating func add(_ alert: Alert, firedAt: Timestamp, to incident: Incident) {
        let base = Self.base(of: incident.key)
        let number = Int(incident.key.dropFirst(base.count + 1)) ?? 1
        byLabels[alert.labels] = incident
        incidents[base, default: [:]][incident.key] = incident
        if number > latest[base]?.number ?? 0 {
            latest[base] = Outage(incident: incident, number: number)
        }
        guard latest[base]?.number == number, var outage = latest.removeValue(forKey: base) else {
            return
        }
        outage.incident.openedAt = min(outage.incident.openedAt, incident.openedAt)
        outage.note(alert, firedAt: firedAt)
        if alert.labels[Substitutes.label] == Substitutes.overflowing {
            outage.overflowingRules.insert(alert.name)
        }
        latest[base] = outage
    }
}
