import LogModel

extension DirectReceiver {
    /// Whether it is told of incidents instead of their members.
    var gathersMembers: Bool { groupBy == nil && !wantsContext }

    func gathers(_ alert: Alert) -> Bool { gathersMembers && alert.membership != nil }
}

/// The notifications about incidents of the groups with `incidents: true`.
///
/// The members that a receiver takes share a key there, so the incident closes with the last of them.
extension DirectPlan {
    private static let namedMembersMax = 5

    /// Records the members that are due as sent. A chat gets a message only when an incident opens,
    /// becomes graver or is due for a reminder; a pager also gets updates under the same key.
    func announceIncidents(in run: inout AlertLists) -> [Notification] {
        let due = run.members { alert in
            alert.state == .firing && !alert.isEvent && receiver.gathers(alert)
                && planner.isDue(alert, for: receiver)
        }
        if due.isEmpty { return [] }
        let firing = (run.members + planner.otherMembers()).filter(\.isFiring)
        let sent = Dictionary(grouping: firing.filter { $0.alert.isKnown(to: record) }) {
            $0.incidentID ?? ""
        }
        var keys = openIncidents
        let byIncident = Dictionary(grouping: due) { $0.incidentID ?? "" }
        return byIncident.sorted { $0.key < $1.key }.compactMap { id, due in
            announce(due, told: sent[id, default: []].ranked, &keys, in: &run)
        }
    }

    /// - Parameter told: the incident's firing members that the receiver has been sent.
    private func announce(
        _ due: [IncidentMember], told: [IncidentMember], _ keys: inout OpenIncidents,
        in run: inout AlertLists
    ) -> Notification? {
        let joining = due.filter { !$0.alert.isKnown(to: record) }.ranked
        let lastSent = told.compactMap { $0.alert.lastSentAt[record] }.max() ?? .min
        let isReminder = joining.isEmpty
        if isReminder && planner.time.saturatingSubtract(lastSent) <= routes.directResendDelay {
            return nil
        }
        let lead = (told + joining).ranked[0]
        let isGraver = told.first.map { lead.severity > $0.severity } ?? true
        // A trigger for an open key pages nobody, so a graver member needs another one.
        let shared = isGraver && receiver.hasIncidents ? nil : told.first
        let incident = key(sharedWith: shared ?? lead, isOpen: shared != nil, &keys)
        for member in due {
            run.update(member.alert.labels, of: member.source) { alert in
                // An earlier attempt may have opened the key that it has.
                if alert.lastSentAt[record] == nil {
                    alert.incidents[record] = incident.key
                    alert.incidentOpenedAt[record] = incident.openedAt
                }
                alert.lastSentAt[record] = planner.time
            }
        }
        guard isGraver || isReminder || receiver.hasIncidents else { return nil }
        let shown = (told + joining).filter {
            !planner.silences.cover($0.alert, routes, at: planner.now)
        }
        var notice = notice(ofFiring: shown.ranked)
        notice.incident = incident.key
        notice.isRepeat = isReminder
        return Notification(receivers: [receiver.name], notices: [notice])
    }

    /// A new key depends only on labels, so an evaluation that is repeated after a crash finds it
    /// again.
    private func key(
        sharedWith member: IncidentMember, isOpen: Bool, _ keys: inout OpenIncidents
    ) -> OpenIncidents.Incident {
        let alert = member.alert
        if isOpen || alert.lastSentAt[record] != nil {
            return OpenIncidents.Incident(
                key: key(of: alert), openedAt: alert.incidentOpenedAt[record] ?? planner.time)
        }
        return keys.open(
            for: alert, base: Incidents.key(named: "incident " + alert.labels.fingerprint, routes))
    }

    /// - Parameter members: ranked, and not empty.
    private func notice(ofFiring members: [IncidentMember]) -> AlertNotice {
        var notice = notice(of: members[0])
        let queries = members.prefix(ChatMessage.entriesMax).compactMap(causeQuery(of:))
        notice.causeQuery = queries.first?.including(Array(queries.dropFirst()))
        if members.count == 1 { return notice }
        let others = members.dropFirst()
        var names = others.prefix(Self.namedMembersMax).map {
            // A secret that is cut, or has lost its label's name, could not be found later.
            bareNotice(of: $0).masked(by: .secrets).mention
        }
        if others.count > names.count { names.append("and \(others.count - names.count) more") }
        let annotation = Label(
            AlertNotice.membersAnnotation, "Also: " + names.joined(separator: "; "))
        notice.annotations = (notice.annotations + [annotation]).sorted()
        return notice
    }

    /// Returns the message that an incident is over, which leads with the same member as the first.
    ///
    /// - Parameter last: the member that closes it.
    func resolution(after last: IncidentMember) -> Notification {
        let key = key(of: last.alert)
        let ended = (before.members + planner.otherMembers()).filter { member in
            member.incidentID == last.incidentID && member.alert.state == .resolved
                && member.alert.incidents[record] == key
        }
        let all = [last] + ended
        // The reason of a member that has left earlier is not why the incident ends.
        let latest =
            all.max { ($0.alert.resolvedAt ?? .min) < ($1.alert.resolvedAt ?? .min) } ?? last
        let recovered = latest.isAbandoned ? [] : all.filter { !$0.isAbandoned }
        var notice = notice(of: recovered.ranked.first ?? latest)
        if !recovered.isEmpty && notice.reading?.silentFor == 0 {
            let starts = all.filter(\.isAbandoned).compactMap(\.alert.onset)
            notice.activeAt = starts.reduce(notice.activeAt, min)
        }
        notice.endsAt = latest.alert.resolvedAt ?? planner.time
        notice.clearedAt = all.compactMap { $0.alert.missingSince ?? $0.alert.resolvedAt }.max()
        return Notification(receivers: [receiver.name], notices: [notice])
    }

    /// Whether it was in the incident's first message. It is then kept for the last one.
    func hasOpenedIncident(_ alert: Alert) -> Bool {
        guard receiver.gathers(alert), let firedAt = alert.firedAt else { return false }
        return firedAt <= alert.incidentOpenedAt[record] ?? .min
    }

    private func notice(of member: IncidentMember) -> AlertNotice {
        var notice = bareNotice(of: member)
        notice.link = routes.links.incidentPage(member.incidentID ?? "")
        notice.causeQuery = causeQuery(of: member)
        // A silence is dated from its last line.
        if notice.reading?.silentFor == 0 {
            notice.activeAt = member.alert.onset ?? notice.activeAt
        }
        return notice
    }
}
