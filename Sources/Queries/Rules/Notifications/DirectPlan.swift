import LogModel

/// The part of a ``NotificationPlanner``'s work that concerns one direct receiver.
struct DirectPlan {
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

    init(_ planner: NotificationPlanner, receiver: DirectReceiver, before: AlertLists) {
        self.planner = planner
        self.receiver = receiver
        self.before = before
        record = .direct(receiver.name)
    }

    func notifications(_ run: inout AlertLists) -> [Notification] {
        let due = run.members { alert in
            alert.state == .firing && !alert.isEvent && planner.isDue(alert, for: receiver)
        }
        let announced = announceIncidents(of: due.filter(receiver.gathers), in: &run)
        let firing = due.filter { !receiver.gathers($0) }
        for member in firing {
            run.update(member.alert.labels, of: member.source) {
                $0.lastSentAt[record] = planner.time
            }
        }
        let closing = sendResolved(in: &run)
        let resolved = receiver.wantsResolved ? closing : []
        let ended = resolved.filter(receiver.gathers).map(resolution)
        let single = firing + resolved.filter { !receiver.gathers($0) }
        return announced + ended + notifications(of: single, in: run)
    }

    private func notifications(of due: [IncidentMember], in run: AlertLists) -> [Notification] {
        if due.isEmpty { return [] }
        let order = Dictionary(uniqueKeysWithValues: run.sources.enumerated().map { ($1, $0) })
        let sorted = due.sorted {
            (order[$0.source] ?? -1, $0.alert.labels) < (order[$1.source] ?? -1, $1.alert.labels)
        }
        let open = run.members { $0.state == .firing && $0.lastSentAt[record] != nil }
        let dueByBatch = Dictionary(grouping: sorted, by: batch)
        let openByBatch = Dictionary(grouping: open, by: batch)
        var seen: Set<Batch> = []
        return sorted.map(batch).filter { seen.insert($0).inserted }.map { batch in
            notification(batch, due: dueByBatch[batch] ?? [], open: openByBatch[batch] ?? [])
        }
    }

    // MARK: resolutions

    /// Returns the resolutions that close an incident. That of an alert whose incident another one
    /// keeps open is dropped if this group will close it, and otherwise deferred: two groups that
    /// resolve at once may each still see the other firing.
    private func sendResolved(in run: inout AlertLists) -> [IncidentMember] {
        let abandoned = Set(run.abandoned.map(\.name)).sorted().map(AlertSource.abandoned)
        let ended = (abandoned + run.sources).flatMap { source in
            let alerts = before.alerts(of: source) {
                $0.state == .resolved && isUnresolvedThere($0, source)
            }
            let (rule, offset) = (before.rule(of: source), before.queryOffset)
            return alerts.map {
                IncidentMember(alert: $0, rule: rule, offset: offset, source: source)
            }
        }
        if ended.isEmpty { return [] }
        let own = KeyStates(run.allAlerts, at: record, routes)
        let others = KeyStates(planner.otherAlerts(), at: record, routes)
        var decided: Set<String> = []
        var closing: [IncidentMember] = []
        for item in ended {
            let alert = item.alert
            let key = alert.key(at: record, routes)
            let canWait = item.source != .abandoned(name: alert.name)
            let isClosed =
                alert.isResolutionDeferred && others[key].closedAt >= alert.resolvedAt ?? .max
            let isHandedOver = own[key].isOpen || !canWait && others[key].isOpen
            let staysClosed = isClosed && !others[key].isFiring
            let isFiring = own[key].isFiring || others[key].isFiring
            if canWait && isFiring && hasOpenedIncident(item) {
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

    // MARK: notifications

    private func batch(of item: IncidentMember) -> Batch {
        receiver.groupLabels(of: routes.outgoing(item.alert.matchedLabels)).map(Batch.group)
            ?? .source(item.source)
    }

    /// - Parameter open: the batch's firing alerts that the receiver has been sent, now or before.
    private func notification(_ batch: Batch, due: [IncidentMember], open: [IncidentMember])
        -> Notification
    {
        var notification = Notification(receivers: [receiver.name], notices: due.map(listedNotice))
        if case .group(let labels) = batch { notification.groupLabels = labels }
        if due.count > 1 { notification.inboxLink = routes.links.alertList }
        guard receiver.wantsContext else { return notification }
        let changed = Set(due.map(\.alert.labels))
        let unchanged = open.filter { !changed.contains($0.alert.labels) }
        notification.context = unchanged.prefix(Notification.contextMax).map(listedNotice)
        notification.omitted = unchanged.count - notification.context.count
        return notification
    }

    private func listedNotice(of member: IncidentMember) -> AlertNotice {
        var notice = notice(ofAlert: member)
        notice.isRepeat = member.isFiring && member.alert.isKnown(to: record)
        return notice
    }

    func bareNotice(of member: IncidentMember) -> AlertNotice {
        let alert = member.alert
        var notice = AlertNotice(
            alert, externalLabels: routes.externalLabels, validUntil: planner.time)
        notice.incident = alert.incidentKeys[record]
        // A pager's resolution goes to every routing key that the incident may have.
        if notice.isResolved, let openedAt = alert.incidentOpenedAt[record] {
            notice.startsAt = openedAt
        }
        notice.reading = member.rule.map { AlertReading(of: alert, $0, offset: member.offset) }
        return notice
    }

    /// Returns the notice with the alert's own link and cause.
    func notice(ofAlert member: IncidentMember) -> AlertNotice {
        var notice = bareNotice(of: member)
        notice.link = routes.links.link(to: member.alert, of: member.rule, since: notice.since)
        notice.causeQuery = causeQuery(of: member)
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
