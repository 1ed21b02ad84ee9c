import LogModel

/// What receivers are told of an alert.
public struct AlertNotice: Equatable, Sendable {
    /// With external labels, where the alert has none of the name.
    public var labels: Labels
    public var annotations: [Label]
    public var value: Double
    public var startsAt: Timestamp
    /// When it resolved; of one that fires, until when this counts if nothing more is heard.
    public var endsAt: Timestamp
    public var isResolved: Bool
    /// When its condition began to hold, and ceased to: `for` and `keep_firing_for` do not count.
    var activeAt: Timestamp
    var clearedAt: Timestamp?
    /// Nil without a rule.
    var reading: AlertReading?
    /// The receiver has been told of this state before.
    public var isRepeat = false
    /// Its page, or its query in Grafana.
    public var link = ""
    /// The web UI with a silence for it filled in; empty if it is resolved, and for Alertmanagers.
    public var silenceURL = ""
    /// See ``CompiledRule/selectedService``.
    var selectedService: String?
    /// Decides which silences of restricted editors apply to it.
    var source: ResultSource?
    /// The key of the incident that it shares with other alerts.
    public var incident: String?
    /// A line that has caused it.
    public var quote: Quote?
    /// Finds the quote of an event.
    public var lineQuery: LineQuery?
    public var cause: Cause?
    /// Finds the quote and the cause of an alert.
    public var causeQuery: CauseQuery?
    /// Set if it announces an ``ErrorEvent``.
    public var event: ErrorEvent.Facts?

    /// The annotation that says why an alert has ended although its condition may still hold.
    static let reasonAnnotation = "sigyn_reason"
    /// The annotation that names the other members of its incident.
    static let membersAnnotation = "sigyn_members"
    /// The label of an alert about one error.
    static let errorLabel = "error_fingerprint"

    public init(labels: Labels, annotations: [Label], value: Double, startsAt: Timestamp, endsAt: Timestamp, isResolved: Bool) {
        (self.labels, self.annotations, self.value) = (labels, annotations, value)
        (self.startsAt, self.endsAt, self.isResolved) = (startsAt, endsAt, isResolved)
        activeAt = startsAt
    }

    /// - Parameter validUntil: the end of an alert that has not resolved.
    init(_ alert: Alert, externalLabels: Labels, validUntil: Timestamp) {
        var labels = alert.labels
        for label in externalLabels.pairs where !labels.has(label.name) { labels[label.name] = label.value }
        self.init(
            labels: labels, annotations: alert.annotations, value: alert.value, startsAt: alert.firedAt ?? alert.activeAt,
            endsAt: alert.resolvedAt ?? validUntil, isResolved: alert.state == .resolved)
        selectedService = alert.selectedService
        source = alert.source
        activeAt = alert.activeAt
        clearedAt = alert.missingSince
    }

    var name: String { labels["alertname"] ?? "Alerts" }

    func annotation(_ name: String) -> String? { annotations.first { $0.name == name }?.value }

    var matchedLabels: Labels { labels.selecting(service: selectedService) }

    var fingerprint: String { labels.fingerprint }

    var incidentKey: String { incident ?? fingerprint }

    /// An alert that continues another one after a redaction has the fingerprint of that one.
    var webhookFingerprint: String { event == nil ? incidentKey : fingerprint }

    static func hash(_ texts: [String]) -> String {
        let bytes = texts.flatMap { text -> [UInt8] in Array(text.utf8) + [0xFF] }
        let digits = String(bytes.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

extension Labels {
    /// Alertmanager's: FNV-1a over the sorted names and values, each followed by 0xFF. Masked labels have that of their original.
    var fingerprint: String { self[TextMask.fingerprintLabel] ?? AlertNotice.hash(pairs.flatMap { [$0.name, $0.value] }) }
}

/// One message: the alerts of one rule or of one value of `group_by` for direct receivers, or those of a group for Alertmanagers.
public struct Notification: Equatable, Sendable {
    /// The names of those that have not accepted it yet.
    public var receivers: [String]
    public var notices: [AlertNotice]
    /// The rule's other alerts that still fire, which a webhook lists too. At most ``contextMax``; `omitted` counts the rest.
    public var context: [AlertNotice] = []
    public var omitted = 0
    /// The values of the receivers' `group_by`.
    public var groupLabels: Labels?
    /// For Alertmanagers, the nanoseconds for which a firing alert counts; 0 for chats.
    public var validity: Int64 = 0
    /// The page that lists all its errors or alerts, for a message that leaves some out.
    public var inboxLink = ""
    /// The time of this attempt, which decides whether times need a date.
    public var sentAt: Timestamp = 0
    /// Its place in a ``NotificationOutbox``.
    public internal(set) var sequence = 0

    static let contextMax = 100

    public init(receivers: [String], notices: [AlertNotice]) { (self.receivers, self.notices) = (receivers, notices) }

    /// An Alertmanager gets repeats every minute, so they need not survive a restart.
    public var isDurable: Bool { validity == 0 || notices.contains { !$0.isRepeat } }

    /// Whether it has events instead of alerts.
    public var isDigest: Bool { notices.first?.event != nil }

    /// The labels by which a webhook's alerts are grouped.
    var shownGroupLabels: Labels { groupLabels ?? Labels([Label("alertname", (notices + context).first?.name ?? "")]) }

    func hasSameContent(as other: Notification) -> Bool {
        groupLabels == other.groupLabels && validity == other.validity && notices == other.notices && context == other.context
    }

    /// The same whenever this notification is sent again.
    public var identity: String {
        if isDigest, let incident = notices[0].incident { return incident }
        return AlertNotice.hash(notices.map { "\($0.fingerprint) \($0.endsAt) \($0.isResolved)" })
    }

    public var byteCount: Int {
        (notices + context).reduce(0) { sum, notice in
            let links = notice.link.utf8.count + notice.silenceURL.utf8.count + (notice.causeQuery?.byteCount ?? 0)
            return notice.annotations.reduce(sum + 256 + notice.labels.memoryBytes + links) { $0 + $1.value.utf8.count }
        }
    }
}
