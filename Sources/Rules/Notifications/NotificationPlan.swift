import LogModel
import LogQL

/// The receivers of one tenant's alerts, and how they are told.
public struct Audience: Sendable {
    /// Any receiver that is not an Alertmanager.
    public struct Chat: Sendable {
        public var name: String
        public var wantsResolved: Bool
        /// See ``Notification/context``.
        public var wantsContext: Bool

        public init(name: String, wantsResolved: Bool = true, wantsContext: Bool = false) {
            (self.name, self.wantsResolved, self.wantsContext) = (name, wantsResolved, wantsContext)
        }
    }

    public var alertmanagers: [String] = []
    public var chats: [Chat] = []
    /// By name. A receiver that is not listed takes every alert.
    public var routes: [String: AlertRoute] = [:]
    public var resendDelay: Int64 = 60 * .nanosecondsPerSecond
    public var chatResendDelay: Int64 = 4 * 3600 * .nanosecondsPerSecond
    public var externalLabels = Labels()
    public var links = AlertLinks()

    public init() {}
}

/// Makes the links in notifications.
public struct AlertLinks: Sendable {
    /// `ruler.external_url`, without a slash at its end.
    public var externalURL = ""
    /// The web UI's address.
    public var pageURL = ""
    /// With one, the external address is Grafana's.
    public var datasource = ""
    public var tenant: String?

    public init() {}

    func explore(_ query: String) -> String { AlertmanagerBody.exploreURL(query, externalURL: externalURL, datasource: datasource) }

    func link(to lines: AlertLines, at time: Timestamp) -> String {
        datasource.isEmpty ? lines.link(externalURL: pageURL, tenant: tenant, at: time) : explore(lines.query.description)
    }
}

extension GroupRun {
    /// A short failure is no reason to involve an Alertmanager's routing.
    private static let selfAlertDelay: Int64 = 60 * .nanosecondsPerSecond

    /// Keeps chats from being told that an alert has ended, if the same one fires under another rule.
    public mutating func forgetAbandoned(firing: () -> Set<Labels>) {
        if abandoned.isEmpty { return }
        let firing = firing().union(firingLabels)
        abandoned.removeAll { firing.contains($0.labels) }
    }

    public var firingLabels: [Labels] { rules.flatMap(\.alerts).filter { $0.state == .firing }.map(\.labels) }

    /// Whether a chat would be told of an alert that these silences do not cover.
    public func hasNews(for audience: Audience, at time: Timestamp, silences: [Silence]) -> Bool {
        rules.lazy.flatMap(\.book.alerts.values).contains { alert in
            alert.state == .firing
                && audience.chats.contains {
                    alert.isDue(for: .chat($0.name), at: time, resendDelay: audience.chatResendDelay)
                        && audience.sends(alert.labels, to: $0.name)
                }
                && !silences.cover(AlertNotice(alert, externalLabels: audience.externalLabels, validUntil: 0).labels, at: time)
        }
    }

    /// Returns what is due after the evaluation at `time`, and notes it as told: the caller adds it to the ``outbox``.
    ///
    /// Every change of state is included. Repeats are left out for a receiver that has a backlog, and in evaluations that are backfilled.
    ///
    /// - Parameter now: silences apply as of this moment.
    public mutating func notifications(
        for audience: Audience, at time: Timestamp, interval: Int64, isBackfill: Bool = false, silences: [Silence] = [],
        now: Timestamp? = nil
    ) -> [Notification] {
        func wantsRepeats(_ receiver: String) -> Bool {
            !isBackfill && outbox.count(for: receiver) == 0
                && time.saturatingSubtract(outbox.recoveredAt[receiver] ?? .min) > min(audience.resendDelay, audience.chatResendDelay)
        }
        var planned: [Notification] = []
        func add(_ notification: Notification) {
            var notification = notification
            let receiver = notification.receivers[0]
            notification.notices.removeAll { $0.isAboutFailure(of: receiver) }
            if notification.notices.isEmpty { return }
            let same = planned.firstIndex {
                $0.validity == notification.validity && $0.notices == notification.notices && $0.context == notification.context
            }
            // Joining an earlier one must not overtake what this receiver has been given since.
            if let same, !planned[same...].contains(where: { $0.receivers.contains(receiver) }) {
                planned[same].receivers += notification.receivers
            } else {
                planned.append(notification)
            }
        }
        if !audience.alertmanagers.isEmpty {
            let validity = 4 * min(max(interval, audience.resendDelay), EvaluationSlots.intervalMax)
            let notices = dueForAlertmanagers(
                audience, at: time, validity: validity, repeats: audience.alertmanagers.contains(where: wantsRepeats))
            for name in audience.alertmanagers {
                let routed = notices.filter { audience.sends($0.labels, to: name) }
                var notification = Notification(receivers: [name], notices: wantsRepeats(name) ? routed : routed.filter { !$0.isRepeat })
                notification.validity = validity
                add(notification)
            }
        }
        for chat in audience.chats {
            let ended = abandoned.filter { chat.wantsResolved && $0.toldAt[.chat(chat.name)] != nil }.map { alert in
                var notice = AlertNotice(alert, externalLabels: audience.externalLabels, validUntil: time)
                notice.link = audience.links.pageURL
                return notice
            }
            for (_, notices) in Dictionary(grouping: ended, by: \.name).sorted(by: { $0.key < $1.key }) {
                add(Notification(receivers: [chat.name], notices: notices))
            }
            for source in sources {
                let isSilenced = { (labels: Labels) in silences.cover(labels, at: now ?? time) }
                add(due(source, for: chat, audience, at: time, repeats: wantsRepeats(chat.name), isSilenced: isSilenced))
            }
        }
        abandoned = []
        for index in planned.indices { planned[index].addSilenceURLs(audience.links) }
        return planned
    }

    /// The alerts that share a chat's notification.
    private enum Source {
        case rule(Int)
        /// Those that 0.3.0 has announced from this group.
        case ruleFailures
        case selfAlerts(cause: String)

        var rule: Int? { if case .rule(let number) = self { number } else { nil } }

        func includes(_ alert: Alert) -> Bool {
            switch self {
            case .rule: true
            case .ruleFailures: !alert.toldAt.isEmpty
            case .selfAlerts(let cause): alert.cause == cause
            }
        }
    }

    /// The alerting rules that have just been evaluated, then the self-alerts.
    private var sources: [Source] {
        let evaluated = rules.indices.filter { rules[$0].health == .ok && rules[$0].rule.kind == .alert }.map(Source.rule)
        let causes = Set(announced.alerts.values.map(\.cause)).sorted().map { Source.selfAlerts(cause: $0) }
        return evaluated + [.ruleFailures] + causes
    }

    private subscript(book source: Source) -> AlertBook {
        get {
            switch source {
            case .rule(let number): rules[number].book
            case .ruleFailures: selfAlerts
            case .selfAlerts: announced
            }
        }
        set {
            switch source {
            case .rule(let number): rules[number].book = newValue
            case .ruleFailures: selfAlerts = newValue
            case .selfAlerts: announced = newValue
            }
        }
    }

    private mutating func dueForAlertmanagers(_ audience: Audience, at time: Timestamp, validity: Int64, repeats: Bool) -> [AlertNotice] {
        var notices: [AlertNotice] = []
        for source in sources {
            var book = self[book: source]
            let link = source.rule.map { audience.links.explore(rules[$0].compiled.shownQuery) } ?? audience.links.pageURL
            for alert in book.sorted(where: source.includes) {
                guard alert.isDue(for: .alertmanager, at: time, resendDelay: audience.resendDelay) else { continue }
                var notice = AlertNotice(alert, externalLabels: audience.externalLabels, validUntil: time.saturatingAdd(validity))
                (notice.isRepeat, notice.link) = (alert.isKnown(to: .alertmanager), link)
                if notice.isRepeat && !repeats { continue }
                let isEarly = !alert.isUrgent && time.saturatingSubtract(alert.activeAt) <= Self.selfAlertDelay
                if source.rule == nil && alert.toldAt[.alertmanager] == nil && (isEarly || alert.state == .resolved) { continue }
                notices.append(notice)
                book.told(.alertmanager, of: alert.labels, at: time)
            }
            self[book: source] = book
        }
        return notices
    }

    /// A silenced alert stays due. One that the chat knows of is resolved there even while it is silenced, or after its route has changed.
    private mutating func due(
        _ source: Source, for chat: Audience.Chat, _ audience: Audience, at time: Timestamp, repeats: Bool, isSilenced: (Labels) -> Bool
    ) -> Notification {
        let receiver = AlertReceiver.chat(chat.name)
        var (book, notification, others) = (self[book: source], Notification(receivers: [chat.name], notices: []), [Alert]())
        func notice(_ alert: Alert) -> AlertNotice {
            var notice = AlertNotice(alert, externalLabels: audience.externalLabels, validUntil: time)
            (notice.isRepeat, notice.link) = (alert.isKnown(to: receiver), audience.links.pageURL)
            if let rule = source.rule, let lines = AlertLines(rules[rule].compiled, series: alert.series) {
                let at = (alert.valueAt ?? notice.endsAt).saturatingSubtract(group.queryOffset)
                notice.link = audience.links.link(to: lines, at: at)
                if lines.isExact && !notice.isResolved { notice.lineQuery = AlertNotice.LineQuery(lines: lines, time: at) }
            }
            return notice
        }
        for alert in book.sorted(where: source.includes) {
            guard alert.isDue(for: receiver, at: time, resendDelay: audience.chatResendDelay), repeats || !alert.isKnown(to: receiver),
                alert.state == .resolved || audience.sends(alert.labels, to: chat.name),
                alert.state == .resolved
                    || !isSilenced(AlertNotice(alert, externalLabels: audience.externalLabels, validUntil: time).labels)
            else {
                if alert.state == .firing && alert.toldAt[receiver] != nil { others.append(alert) }
                continue
            }
            if chat.wantsResolved || alert.state != .resolved { notification.notices.append(notice(alert)) }
            book.told(receiver, of: alert.labels, at: time)
        }
        if chat.wantsContext && !notification.notices.isEmpty {
            notification.context = others.prefix(Notification.contextMax).map(notice)
            notification.omitted = others.count - notification.context.count
        }
        self[book: source] = book
        return notification
    }
}
