import LogModel

/// Who is told of alerts, each at a pace of its own.
public struct AlertReceiver: RawRepresentable, Hashable, Sendable {
    /// How the catalog names it.
    public var rawValue: String

    private static let chats = "chat:"

    /// Nil for what is none.
    public init?(rawValue: String) {
        guard rawValue == "alertmanager" || rawValue.hasPrefix(Self.chats) else { return nil }
        self.rawValue = rawValue
    }

    /// All of them together hear again and again of what goes on, and decide whom to tell.
    public static let alertmanager = AlertReceiver(rawValue: "alertmanager")!

    /// People: they hear of what begins, what is over, and now and then of what goes on.
    public static func chat(_ name: String) -> AlertReceiver { AlertReceiver(rawValue: chats + name)! }

    /// The name of a chat; nil: it is none.
    public var chat: String? { rawValue.hasPrefix(Self.chats) ? String(rawValue.dropFirst(Self.chats.count)) : nil }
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
    /// Sorted by name.
    public var annotations: [Label]
    public var value: Double
    public var state = State.pending
    /// When the query first answered it.
    public var activeAt: Timestamp
    /// When it began to fire.
    public var firedAt: Timestamp?
    public var resolvedAt: Timestamp?
    /// It fires although its reason is gone since then.
    public var missingSince: Timestamp?
    /// Of a late alert, the evaluation time that has its value and its lines.
    public var valueAt: Timestamp?
    /// When each kind of receiver was last told.
    public var toldAt: [AlertReceiver: Timestamp] = [:]

    public init(labels: Labels, annotations: [Label], value: Double, activeAt: Timestamp) {
        self.labels = labels
        self.annotations = annotations
        self.value = value
        self.activeAt = activeAt
    }

    /// For so long it is told that an alert is over: who was away hears it too.
    static let resolvedAge: Int64 = 15 * 60 * .nanosecondsPerSecond

    /// Whether the receiver has been told of its current state.
    func isKnown(to receiver: AlertReceiver) -> Bool { toldAt[receiver].map { $0 >= resolvedAt ?? firedAt ?? .min } ?? false }

    /// Returns it as resolved, if a chat believes that it fires. An Alertmanager lets it expire instead, as with Loki.
    func abandoned(at time: Timestamp, reason: String) -> Alert? {
        guard state == .firing, toldAt.keys.contains(where: { $0.chat != nil }) else { return nil }
        var ended = self
        (ended.state, ended.resolvedAt) = (.resolved, time)
        ended.annotations = (annotations + [Label(AlertNotice.reasonAnnotation, reason)]).sorted()
        return ended
    }

    /// Whether it is time to tell of it.
    func isDue(for receiver: AlertReceiver, at time: Timestamp, resendDelay: Int64) -> Bool {
        if state == .pending { return false }
        guard let last = toldAt[receiver] else { return receiver == .alertmanager || state == .firing }
        if let changedAt = resolvedAt ?? firedAt, changedAt > last { return true }
        if receiver.chat != nil, state == .resolved { return false }
        return time.saturatingSubtract(last) > resendDelay
    }
}
