import LogModel

/// Decides what is sent after one evaluation of a group.
///
/// Every change of state is included. Repeats are left out for a receiver that has a backlog.
public struct NotificationPlanner {
    /// A short failure is no reason to involve an Alertmanager's routing.
    private static let selfAlertDelay: Int64 = 60 * .nanosecondsPerSecond

    public let routes: AlertRoutes
    let time: Timestamp
    let interval: Int64
    /// The notifications of the group that still wait.
    public var outbox = NotificationOutbox()
    public var silences: [Silence] = []
    /// Silences apply as of this moment.
    public var now: Timestamp
    /// Returns the alerts of the tenant's other groups.
    public var otherAlerts: () -> [Alert] = { [] }
    /// Returns those of them that are in an incident, with their rules.
    public var otherMembers: () -> [IncidentMember] = { [] }

    /// - Parameter time: of the evaluation.
    public init(_ routes: AlertRoutes, at time: Timestamp, interval: Int64) {
        self.routes = routes
        self.time = time
        self.interval = interval
        now = time
    }

    /// Whether the plan depends on what other nodes may just have changed: silences and alerts.
    package func hasNews(in owner: some AlertOwner) -> Bool {
        let run = owner.alertLists
        let alerts = run.lists.filter(\.isNotifying).flatMap(\.book.alerts.values)
        return routes.direct.contains { receiver in
            !run.abandoned.isEmpty
                || alerts.contains { isDue($0, for: receiver) && !$0.isResolutionDeferred }
        }
    }

    /// Returns what is due, and records it as sent: the caller adds it to the outbox.
    package func plan(_ owner: inout some AlertOwner) -> [Notification] {
        var run = owner.alertLists
        defer { owner.alertLists = run }
        var planned: [Notification] = []
        for notification in planAlertmanagers(&run) { Self.add(notification, to: &planned) }
        let before = run
        for source in run.sources {
            for alert in run.alerts(of: source, where: \.isResolutionDeferred) {
                run.update(alert.labels, of: source) { $0.isResolutionDeferred = false }
            }
        }
        for receiver in routes.direct {
            let plan = DirectPlan(self, receiver: receiver, before: before)
            for notification in plan.notifications(&run) { Self.add(notification, to: &planned) }
        }
        run.abandoned = []
        for index in planned.indices { planned[index].addSilenceURLs(routes.links) }
        return planned
    }

    /// A silenced alert stays due. One that was sent is resolved even while it is silenced, or after
    /// its route has changed.
    func isDue(_ alert: Alert, for receiver: DirectReceiver) -> Bool {
        let key = AlertReceiver.direct(receiver.name)
        guard alert.isDue(for: key, at: time, resendDelay: routes.directResendDelay) else {
            return false
        }
        if alert.state == .resolved { return true }
        if alert.isKnown(to: key) && !wantsRepeats(receiver.name) { return false }
        let isSilenced = silences.cover(alert, routes, at: now)
        return !isSilenced && routes.sends(alert.matchedLabels, to: receiver.name)
    }

    private func wantsRepeats(_ receiver: String) -> Bool {
        let sinceRecovery = time.saturatingSubtract(outbox.recoveredAt[receiver] ?? .min)
        // A recovery that lies far ahead is from before the clock was set back.
        let hasJustRecovered =
            sinceRecovery.magnitude <= min(routes.resendDelay, routes.directResendDelay)
        return !hasJustRecovered && outbox.count(for: receiver) == 0
    }

    /// Receivers that get the same notification share it.
    static func add(_ notification: Notification, to planned: inout [Notification]) {
        var notification = notification
        let receiver = notification.receivers[0]
        notification.notices.removeAll { $0.isAboutFailure(of: receiver) }
        if notification.notices.isEmpty { return }
        // Joining an earlier one must not overtake what this receiver has been given since.
        let first = planned.lastIndex { $0.receivers.contains(receiver) }.map { $0 + 1 } ?? 0
        if let same = planned[first...].firstIndex(where: notification.hasSameContent) {
            planned[same].receivers += notification.receivers
        } else {
            planned.append(notification)
        }
    }

    private func planAlertmanagers(_ run: inout AlertLists) -> [Notification] {
        if routes.alertmanagers.isEmpty { return [] }
        let validity = 4 * min(max(interval, routes.resendDelay), EvaluationSlots.intervalMax)
        let repeats = routes.alertmanagers.contains(where: wantsRepeats)
        var notices: [AlertNotice] = []
        for source in run.sources {
            let rule = run.rule(of: source)
            let query = rule?.shownQuery
            let link = query.map(routes.links.explore) ?? routes.links.pageURL
            let due = run.alerts(of: source) {
                isDueForAlertmanagers($0, isSelfAlert: query == nil)
            }
            for alert in due where repeats || !alert.isKnown(to: .alertmanager) {
                let validUntil = time.saturatingAdd(validity)
                var notice = AlertNotice(
                    alert, externalLabels: routes.externalLabels, validUntil: validUntil)
                notice.isRepeat = alert.isKnown(to: .alertmanager)
                notice.link = link
                if let rule, rule.meaning.isSearch {
                    describe(alert, of: rule, offset: run.queryOffset, in: &notice)
                }
                notices.append(notice)
                run.update(alert.labels, of: source) { $0.lastSentAt[.alertmanager] = time }
            }
        }
        return routes.alertmanagers.map { name in
            let repeats = wantsRepeats(name)
            let routed = notices.filter {
                (repeats || !$0.isRepeat) && routes.sends($0.matchedLabels, to: name)
            }
            var notification = Notification(receivers: [name], notices: routed)
            notification.validity = validity
            return notification
        }
    }

    /// Adds what an Alertmanager's templates cannot know. The alerts of an `expr` stay as in Loki.
    private func describe(
        _ alert: Alert, of rule: CompiledRule, offset: Int64, in notice: inout AlertNotice
    ) {
        var described = AlertNotice(alert, externalLabels: routes.externalLabels, validUntil: time)
        described.reading = AlertReading(of: alert, rule, offset: offset)
        let lead = described.lead(MessageTime(now: time), textMax: 300)
        let name = notice.annotation("summary") == nil ? "summary" : "sigyn_summary"
        let others = notice.annotations.filter { $0.name != name }
        notice.annotations = (others + [Label(name, ChatMarkup.plain.text(of: [lead]))]).sorted()
        guard routes.links.datasource.isEmpty else { return }
        notice.link = routes.links.link(to: alert, of: rule, since: described.since)
    }

    private func isDueForAlertmanagers(_ alert: Alert, isSelfAlert: Bool) -> Bool {
        guard alert.isDue(for: .alertmanager, at: time, resendDelay: routes.resendDelay) else {
            return false
        }
        guard isSelfAlert && alert.lastSentAt[.alertmanager] == nil else { return true }
        let isEarly =
            !alert.isUrgent && time.saturatingSubtract(alert.activeAt) <= Self.selfAlertDelay
        return !isEarly && alert.state != .resolved
    }
}
