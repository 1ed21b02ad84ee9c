import LogModel

/// The part of a ``NotificationPlanner``'s work that concerns one direct receiver.
struct DirectPlan {
    private struct Item {
        var source: AlertSource
        var alert: Alert
        var isRepeat = false
    }

    /// What the alerts of one notification have in common.
    private enum Batch: Hashable {
        case source(AlertSource)
        case group(Labels)
    }

    let planner: NotificationPlanner
    let receiver: DirectReceiver
    let record: AlertReceiver
    /// The run before any direct receiver's plan has changed it.
    let before: AlertLists

    var routes: AlertRoutes { planner.routes }

    /// The keys that are open at the receiver.
    var openIncidents: OpenIncidents {
        OpenIncidents(
            planner.otherAlerts() + before.abandoned + before.allAlerts, at: record, planner)
    }

    init(_ planner: NotificationPlanner, receiver: DirectReceiver, before: AlertLists) {
        self.planner = planner
        self.receiver = receiver
        self.before = before
        record = .direct(receiver.name)
    }

    func notifications(_ run: inout AlertLists) -> [Notification] {
        let announced = announceIncidents(in: &run)
        if receiver.hasIncidents { assignIncidents(in: &run) }
        let firing = run.sources.flatMap { sendFiring(of: $0, in: &run) }
        let closing = sendResolved(in: &run)
        let resolved = receiver.wantsResolved ? closing : []
        let ended = resolved.filter { receiver.gathers($0.alert) }.map {
            resolution(after: member($0))
        }
        let single = firing + resolved.filter { !receiver.gathers($0.alert) }
        return announced + ended + notifications(of: single, in: run)
    }

    private func notifications(of due: [Item], in run: AlertLists) -> [Notification] {
        if due.isEmpty { return [] }
        let order = Dictionary(uniqueKeysWithValues: run.sources.enumerated().map { ($1, $0) })
        let sorted = due.sorted {
            (order[$0.source] ?? -1, $0.alert.labels) < (order[$1.source] ?? -1, $1.alert.labels)
        }
        let open = run.sources.flatMap { source in
            let alerts = run.alerts(of: source) {
                $0.state == .firing && $0.lastSentAt[record] != nil
            }
            return alerts.map { Item(source: source, alert: $0, isRepeat: true) }
        }
        let dueByBatch = Dictionary(grouping: sorted, by: batch)
        let openByBatch = Dictionary(grouping: open, by: batch)
        var seen: Set<Batch> = []
        return sorted.map(batch).filter { seen.insert($0).inserted }.map { batch in
            notification(batch, due: dueByBatch[batch] ?? [], open: openByBatch[batch] ?? [])
        }
    }

    // MARK: what is due

    private func dueAlerts(of source: AlertSource, in run: AlertLists) -> [Alert] {
        run.alerts(of: source) {
            $0.state == .firing && !receiver.gathers($0) && planner.isDue($0, for: receiver)
        }
    }

    private func sendFiring(of source: AlertSource, in run: inout AlertLists) -> [Item] {
        dueAlerts(of: source, in: run).map { alert in
            run.update(alert.labels, of: source) { $0.lastSentAt[record] = planner.time }
            return Item(source: source, alert: alert, isRepeat: alert.isKnown(to: record))
        }
    }

    /// Gives each alert that begins its incident.
    private func assignIncidents(in run: inout AlertLists) {
        let isBeginning = { (alert: Alert) in alert.lastSentAt[record] == nil }
        let bySource = run.sources.map { ($0, dueAlerts(of: $0, in: run).filter(isBeginning)) }
        if bySource.allSatisfy(\.1.isEmpty) { return }
        var incidents = openIncidents
        for (source, beginning) in bySource where !beginning.isEmpty {
            let open = run.alerts(of: source) { $0.state == .firing && !isBeginning($0) }
            for (position, alert) in beginning.enumerated() {
                let hasRoom = open.count + position < Incidents.perRuleMax
                let incident = incident(for: alert, of: source, hasRoom: hasRoom, &incidents)
                let isOwn = incident.key == routes.outgoing(alert.labels).fingerprint
                run.update(alert.labels, of: source) { alert in
                    alert.incidents[record] = isOwn ? nil : incident.key
                    alert.incidentOpenedAt[record] = isOwn ? nil : incident.openedAt
                }
            }
        }
    }

    private func incident(
        for alert: Alert, of source: AlertSource, hasRoom: Bool, _ incidents: inout OpenIncidents
    ) -> OpenIncidents.Incident {
        if let same = incidents.incident(of: alert.labels) { return same }
        if let group = Incidents.groupKey(of: alert, at: receiver, routes) {
            return incidents.join(alert, base: group)
        }
        let overflow = Incidents.overflow(of: alert.name)
        let named = before.rule(of: source) == nil ? alert.sharedIncident : nil
        if let named, named != overflow {
            let key = Incidents.key(named: named, routes)
            return OpenIncidents.Incident(key: key, openedAt: planner.time)
        }
        if named == nil && hasRoom {
            return incidents.open(for: alert, base: routes.outgoing(alert.labels).fingerprint)
        }
        return incidents.join(alert, base: Incidents.key(named: overflow, routes))
    }

    /// Returns the resolutions that close an incident. That of an alert whose incident another one
    /// keeps open is dropped if this group will close it, and otherwise deferred: two groups that
    /// resolve at once may each still see the other firing.
    private func sendResolved(in run: inout AlertLists) -> [Item] {
        let abandoned = Set(run.abandoned.map(\.name)).sorted().map(AlertSource.abandoned)
        let ended = (abandoned + run.sources).flatMap { source in
            let alerts = before.alerts(of: source) {
                $0.state == .resolved && isUnresolvedThere($0, source)
            }
            return alerts.map { Item(source: source, alert: $0) }
        }
        if ended.isEmpty { return [] }
        let own = Incidents(run.allAlerts, at: receiver, routes)
        let others = Incidents(planner.otherAlerts(), at: receiver, routes)
        var decided: Set<String> = []
        var closing: [Item] = []
        for item in ended {
            let alert = item.alert
            let key = self.key(of: alert)
            let canWait = item.source != .abandoned(name: alert.name)
            let isClosed =
                alert.isResolutionDeferred && others[key].closedAt >= alert.resolvedAt ?? .max
            let isHandedOver = own[key].isOpen || !canWait && others[key].isOpen
            let staysClosed = isClosed && !others[key].isFiring
            let isFiring = own[key].isFiring || others[key].isFiring
            if canWait && isFiring && hasOpenedIncident(alert) {
                run.update(alert.labels, of: item.source) { $0.isResolutionDeferred = true }
            } else if isHandedOver || staysClosed || !decided.insert(key).inserted {
                run.update(alert.labels, of: item.source) { $0.lastSentAt[record] = nil }
            } else if canWait && isFiring {
                run.update(alert.labels, of: item.source) { $0.isResolutionDeferred = true }
            } else {
                run.update(alert.labels, of: item.source) { $0.lastSentAt[record] = planner.time }
                closing.append(item)
            }
        }
        return closing
    }

    private func isUnresolvedThere(_ alert: Alert, _ source: AlertSource) -> Bool {
        // An alert can be abandoned in the instant in which it was sent.
        if case .abandoned = source, !alert.isResolutionDeferred {
            return alert.lastSentAt[record] != nil
        }
        return planner.isDue(alert, for: receiver)
    }

    func key(of alert: Alert) -> String {
        alert.incidents[record] ?? routes.outgoing(alert.labels).fingerprint
    }

    // MARK: notifications

    private func batch(of item: Item) -> Batch {
        receiver.groupLabels(of: routes.outgoing(item.alert.matchedLabels)).map(Batch.group)
            ?? .source(item.source)
    }

    /// - Parameter open: the batch's firing alerts that the receiver has been sent, now or before.
    private func notification(_ batch: Batch, due: [Item], open: [Item]) -> Notification {
        var notification = Notification(receivers: [receiver.name], notices: [])
        if case .group(let labels) = batch { notification.groupLabels = labels }
        notification.notices =
            receiver.hasIncidents ? incidentNotices(due, open: open) : due.map(notice)
        if !receiver.hasIncidents && due.count > 1 {
            notification.inboxLink = routes.links.alertList
        }
        guard receiver.wantsContext else { return notification }
        let changed = Set(due.map(\.alert.labels))
        let unchanged = open.filter { !changed.contains($0.alert.labels) }
        notification.context = unchanged.prefix(Notification.contextMax).map(notice)
        notification.omitted = unchanged.count - notification.context.count
        return notification
    }

    /// Returns one notice for each incident.
    private func incidentNotices(_ due: [Item], open: [Item]) -> [AlertNotice] {
        let members = Dictionary(grouping: open) { key(of: $0.alert) }
        var seen: Set<String> = []
        return due.filter { seen.insert(key(of: $0.alert)).inserted }.map { item in
            let firing = members[key(of: item.alert)] ?? []
            guard item.alert.state == .firing, firing.count > 1 else { return notice(item) }
            var summary = AlertNotice(summarizing: firing.map(bareNotice))
            let labels = Labels(summary.labels.pairs.filter(item.alert.labels.pairs.contains))
            summary.link = routes.links.alertPage(labels, since: summary.since)
            summary.causeQuery = causeQuery(of: member(item))
            return summary
        }
    }

    private func member(_ item: Item) -> IncidentMember {
        IncidentMember(
            alert: item.alert, rule: before.rule(of: item.source), offset: before.queryOffset,
            source: item.source)
    }

    private func bareNotice(_ item: Item) -> AlertNotice {
        var notice = bareNotice(of: member(item))
        notice.isRepeat = item.isRepeat
        return notice
    }

    func bareNotice(of member: IncidentMember) -> AlertNotice {
        let alert = member.alert
        var notice = AlertNotice(
            alert, externalLabels: routes.externalLabels, validUntil: planner.time)
        notice.incident = alert.incidents[record]
        // A pager's resolution goes to every routing key that the incident may have.
        if notice.isResolved, let openedAt = alert.incidentOpenedAt[record] {
            notice.startsAt = openedAt
        }
        notice.reading = member.rule.map { AlertReading(of: alert, $0, offset: member.offset) }
        return notice
    }

    private func notice(_ item: Item) -> AlertNotice {
        var notice = bareNotice(item)
        let rule = before.rule(of: item.source)
        notice.link = routes.links.link(to: item.alert, of: rule, since: notice.since)
        notice.causeQuery = causeQuery(of: member(item))
        return notice
    }

    func causeQuery(of member: IncidentMember) -> CauseQuery? {
        guard let rule = member.rule, var query = member.causeQuery(until: planner.time) else {
            return nil
        }
        if member.alert.state != .firing {
            query.time = query.since
            query.isResolved = true
            return rule.firesOnSilence && !receiver.hasIncidents ? query : nil
        }
        query.audience = routes.audience(of: receiver.name, for: member.alert, rule: rule.rule)
        return query
    }
}
