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

    /// False if it follows a person's edits, or stands in for the alerts of a rule.
    var mayFlap: Bool {
        let followsEdits = isAboutFile || labels["alertname"] == Self.retentionWillDelete
        return !followsEdits && labels[RuleFailure.label] != RuleFailure.overflowing
    }

    /// Whether it is worth an alert. The stand-in for the alerts of a failing rule is so only if
    /// that rule pages.
    public func isReported(to routes: AlertRoutes) -> Bool {
        labels[RuleFailure.label] != RuleFailure.failing || routes.pages(labels)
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
    var isOfServer: Bool { series.has("server") }
    var sharedIncident: String? { series["incident"] }
}

extension AlertNotice {
    /// A failing receiver is not told about itself.
    func isAboutFailure(of receiver: String) -> Bool {
        name == SelfAlertCondition.receiverFailing && labels["receiver"] == receiver
    }
}

extension GroupRun {
    /// Notes which rules have failed in the evaluation at `time`. The third failure in a row is
    /// due; too many series are so after the rule's `for`, or at once if its alerts were firing.
    public mutating func watchRules(namespace: String, at time: Timestamp, interval: Int64) {
        var found = rules.flatMap(\.keptStandIns)
        var overflowing: [Labels: Int64] = [:]
        for run in rules where run.health == .err {
            let name = run.rule.name
            let pairs = [
                ("alertname", SelfAlertCondition.ruleFailing), ("namespace", namespace),
                ("rule_group", group.name), ("rule", name),
            ]
            let summary = "Rule \(name) cannot be evaluated: \(run.lastError.cut(to: 1000))"
            var condition = SelfAlertCondition(
                Labels(pairs.map { Label($0, $1) }), summary: summary, state: .pending, since: time)
            condition.source = run.compiled.inputs.failureSource
            // Errors that differ only in a count or a position have the same cause.
            condition.cause =
                run.isUnavailable
                ? "unavailable" : run.lastError.cut(to: 200).filter { !$0.isNumber }
            let overflows = run.failure?.overflows ?? []
            condition.incident =
                overflows.isEmpty ? "failing " + condition.cause : Incidents.overflow(of: name)
            found.append(condition.alert)
            guard let labels = run.failure?.labels else { continue }
            condition.labels = Labels(
                labels.pairs + [Label(RuleFailure.label, RuleFailure.failing)])
            if overflows.isEmpty { found.append(condition.alert) }
            for overflow in overflows {
                condition.labels = Labels(
                    overflow.labels.pairs + labels.pairs + [
                        Label(RuleFailure.label, RuleFailure.overflowing)
                    ])
                condition.summary = overflow.summary
                condition.cause = Incidents.overflow(of: name)
                overflowing[condition.labels] = run.wasFiring ? 0 : run.rule.pendingTime
                found.append(condition.alert)
            }
        }
        failures.take(
            found, at: time, pendingTime: interval.saturatingMultiply(by: 2), keepFiringTime: 0)
        for (labels, pendingTime) in overflowing {
            failures.update(labels) { alert in
                guard alert.state == .pending,
                    time.saturatingSubtract(alert.activeAt) >= pendingTime
                else { return }
                alert.state = .firing
                alert.firedAt = time
            }
        }
    }

    /// The rules that are failing.
    public var ruleFailures: [SelfAlertCondition] {
        failures.active.map { alert in
            var state: SelfAlertCondition.State = alert.state == .firing ? .due : .pending
            // 0.3.0 announced these from the group, which therefore also resolves them.
            if !alert.lastSentAt.isEmpty { state = .observed }
            var condition = SelfAlertCondition(
                alert.labels, summary: alert.annotation("summary") ?? "", state: state,
                since: alert.activeAt)
            condition.details = alert.annotations.filter { $0.name != "summary" }
            condition.source = alert.source
            condition.cause = alert.cause
            condition.incident = alert.sharedIncident
            return condition
        }
    }

    /// The self-alerts that ``SelfAlertGrouping`` has released, including those that have resolved
    /// recently.
    public var announcedAlerts: [Alert] { announced.all }
}
