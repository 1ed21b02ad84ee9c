import LogModel

/// A failure that the server reports about itself, as one node sees it now.
public struct SelfAlertCondition: Sendable {
    /// In each state, an alert that has been announced keeps firing.
    public enum State: Sendable {
        case due
        /// It is announced only together with a due one of its cause.
        case pending
        /// It is not confirmed, or another node announces it.
        case observed
    }

    public static let receiverFailing = "SigynReceiverFailing"
    public static let ruleFailing = "SigynRuleFailing"
    public static let ruleBlind = "SigynRuleBlind"
    public static let ruleFileInvalid = "SigynRuleFileInvalid"
    public static let sourceFailing = "SigynSourceFailing"
    public static let agentDown = "SigynAgentDown"
    public static let retentionWillDelete = "SigynRetentionWillDelete"

    public var labels: Labels
    /// Nil keeps the annotations of the announced alert.
    public var summary: String?
    /// Further annotations.
    public var details: [Label] = []
    public var state: State
    public var since: Timestamp
    /// Conditions with the same cause share their notifications.
    public var cause: String
    /// Alertmanagers are told without a delay.
    public var isUrgent = false
    /// It concerns no single tenant.
    public var isOfServer = false
    /// At a pager, conditions with the same name here are one incident.
    public var incident: String?
    /// Nil: only unrestricted readers see and silence it.
    public var source: ResultSource?
    /// It is announced once it has been due for this time.
    public private(set) var pendingTime: Int64 = 0
    private var isAboutFile = false

    /// Creates a condition that shares its cause with no other.
    public init(_ labels: Labels, summary: String?, state: State, since: Timestamp) {
        self.labels = labels
        self.summary = summary
        self.state = state
        self.since = since
        cause = labels.description
    }

    /// Marks it as the failure of a file that is read at this interval. It waits for another
    /// reading, because the file may have been half written.
    public mutating func awaitReload(interval: Int64) {
        pendingTime = min(interval.saturatingMultiply(by: 10), 15 * .nanosecondsPerSecond)
        isAboutFile = true
    }

    /// Takes the labels of its firing alert, if 0.8.0 has announced that without a severity.
    package mutating func keepLabels(among firing: Set<Labels>) {
        let bare = Labels(labels.pairs.filter { $0.name != "severity" })
        if firing.contains(bare) && !bare.has(Substitutes.label) { labels = bare }
    }

    /// False if it follows a person's edits, or stands in for the alerts of a rule.
    var mayFlap: Bool {
        let followsEdits = isAboutFile || labels["alertname"] == Self.retentionWillDelete
        return !followsEdits && labels[Substitutes.label] != Substitutes.overflowing
    }

    /// Whether it is worth an alert. The stand-in for the alerts of a failing rule is so only if
    /// that rule pages.
    public func isReported(to routes: AlertRoutes) -> Bool {
        labels[Substitutes.label] != Substitutes.failing || routes.pages(labels)
    }

    var alert: Alert {
        let annotations = ([Label("summary", summary ?? "")] + details).sorted()
        var alert = Alert(labels: labels, annotations: annotations, value: 1, activeAt: since)
        alert.source = source
        alert.series["cause"] = cause
        alert.series["urgent"] = isUrgent ? "true" : nil
        alert.series["server"] = isOfServer ? "true" : nil
        alert.series["incident"] = incident
        return alert
    }
}

/// A self-alert has no query, so its `series` stores how it is delivered.
extension Alert {
    var cause: String { series["cause"] ?? "" }
    var isUrgent: Bool { series.has("urgent") }
    package var isOfServer: Bool { series.has("server") }
    var sharedIncident: String? { series["incident"] }
}

extension AlertNotice {
    /// A failing receiver is not told about itself.
    func isAboutFailure(of receiver: String) -> Bool {
        name == SelfAlertCondition.receiverFailing && labels["receiver"] == receiver
    }
}
