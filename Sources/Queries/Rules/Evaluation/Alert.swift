import LogModel

/// A receiver, as an alert records what was sent to it.
public struct AlertReceiver: RawRepresentable, Hashable, Sendable {
    /// Its name in the catalog.
    public var rawValue: String

    private static let directPrefix = "chat:"

    public init?(rawValue: String) {
        guard rawValue == "alertmanager" || rawValue.hasPrefix(Self.directPrefix) else {
            return nil
        }
        self.rawValue = rawValue
    }

    /// All Alertmanagers together.
    public static let alertmanager = AlertReceiver(rawValue: "alertmanager")!

    /// See ``DirectReceiver``.
    public static func direct(_ name: String) -> AlertReceiver {
        AlertReceiver(rawValue: directPrefix + name)!
    }

    var isDirect: Bool { self != .alertmanager }
}

/// One alert: an element that the query of a rule answers.
public struct Alert: Equatable, Sendable {
    public enum State: String, Sendable {
        case pending, firing, resolved
    }

    /// With `alertname`, without external labels.
    public var labels: Labels
    /// Of the query's series, before the rule has changed them.
    var series = Labels()
    /// Nil for a self-alert about the server, and in the state of releases up to 0.7.0.
    public var source: ResultSource?
    /// Sorted by name.
    public var annotations: [Label]
    public var value: Double
    public var state = State.pending
    /// When the query first answered it.
    public var activeAt: Timestamp
    /// The ``RuleSample/onset`` of its first sample that has one, as a time of lines.
    public var onset: Timestamp?
    /// When it began to fire.
    public var firedAt: Timestamp?
    public var resolvedAt: Timestamp?
    /// It fires although its reason is gone since then.
    public var missingSince: Timestamp?
    /// Of a late alert, the evaluation time that has its value and its lines.
    public var valueAt: Timestamp?
    public var lastSentAt: [AlertReceiver: Timestamp] = [:]
    /// Set when a rule's alert fires.
    var membership: IncidentMembership?
    /// The ID of the incident of the resolved alert that it replaces, until it has one itself.
    var formerIncident: String?
    /// By receiver, the key that it shares with the other members of its incident.
    var incidentKeys: [AlertReceiver: String] = [:]
    /// By receiver that was told of its incident, when that key was opened.
    var incidentOpenedAt: [AlertReceiver: Timestamp] = [:]
    /// Set only in ``RuleRun/matchableAlerts``.
    var selectedService: String?
    /// It has resolved, but its incident stays open for another alert. It is kept until that ends too.
    var isResolutionDeferred = false
    /// It only lists an ``ErrorEvent`` for a while, so its end is no resolution.
    var isEvent = false

    public init(labels: Labels, annotations: [Label], value: Double, activeAt: Timestamp) {
        self.labels = labels
        self.annotations = annotations
        self.value = value
        self.activeAt = activeAt
    }

    /// For so long it is told that an alert is over: who was away hears it too.
    static let resolvedAge: Int64 = 15 * 60 * .nanosecondsPerSecond

    /// The annotation that says why an alert is undecided.
    static let heldAnnotation = "sigyn_held"

    var name: String { labels["alertname"] ?? "" }

    public func annotation(_ name: String) -> String? {
        annotations.first { $0.name == name }?.value
    }

    /// - Parameter value: nil removes it.
    mutating func annotate(_ name: String, _ value: String?) {
        annotations.removeAll { $0.name == name }
        if let value { annotations = (annotations + [Label(name, value)]).sorted() }
    }

    /// Whether its current state has been sent to the receiver.
    func isKnown(to receiver: AlertReceiver) -> Bool {
        lastSentAt[receiver].map { $0 >= resolvedAt ?? firedAt ?? .min } ?? false
    }

    /// Returns it as resolved, if a direct receiver awaits that. An Alertmanager lets it expire instead, as with Loki.
    func abandoned(at time: Timestamp, reason: String) -> Alert? {
        if isResolutionDeferred { return self }
        guard state == .firing, lastSentAt.keys.contains(where: \.isDirect) else { return nil }
        var ended = self
        ended.state = .resolved
        ended.resolvedAt = time
        ended.annotate(Self.heldAnnotation, nil)
        ended.annotate(AlertNotice.reasonAnnotation, reason)
        return ended
    }

    func isDue(for receiver: AlertReceiver, at time: Timestamp, resendDelay: Int64) -> Bool {
        if state == .pending { return false }
        guard let last = lastSentAt[receiver] else {
            return receiver == .alertmanager || state == .firing
        }
        if let changedAt = resolvedAt ?? firedAt, changedAt > last { return true }
        if receiver.isDirect, state == .resolved { return false }
        return time.saturatingSubtract(last) > resendDelay
    }
}
