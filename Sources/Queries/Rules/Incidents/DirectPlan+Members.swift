import LogModel

extension DirectReceiver {
    /// Whether one message tells it of a whole outage, with its errors.
    var gathersMembers: Bool { groupBy == nil && !wantsContext }

    /// Whether it is told of the alert's incident instead of the alert. A pager always is.
    func gathers(_ member: IncidentMember) -> Bool {
        if hasIncidents { return true }
        let (alert, record) = (member.alert, AlertReceiver.direct(name))
        guard gathersMembers && alert.membership != nil else { return false }
        let wasSent = alert.lastSentAt[record] != nil
        return wasSent ? alert.incidentOpenedAt[record] != nil : !member.hasOwnText
    }
}

extension IncidentMember {
    /// Whether it says something that a message about its outage does not.
    fileprivate var hasOwnText: Bool {
        !isSymptom || alert.annotations.contains { AlertNotice.textAnnotations.contains($0.name) }
    }

    /// The members with the same subject share a message.
    fileprivate var subject: String? { hasOwnText ? rule?.rule.name ?? "" : nil }
}

/// The notifications about incidents.
///
/// The members that a receiver takes share a key there, so the incident closes with the last of them.
extension DirectPlan {
    private static let namedMembersMax = 5

    /// Records the members that are due as sent. A chat gets a message only when an incident opens,
    /// becomes graver or is due for a reminder; a pager also gets updates under the same key.
    func announceIncidents(of due: [IncidentMember], in run: inout AlertLists) -> [Notification] {
        let byIncident = Dictionary(grouping: due, by: incidentName)
        if byIncident.isEmpty { return [] }
        let told = (run.members { $0.state == .firing } + planner.otherMembers()).filter {
            $0.isFiring && $0.alert.isKnown(to: record) && receiver.gathers($0)
        }
        let toldByIncident = Dictionary(grouping: told, by: incidentName)
        return byIncident.sorted { $0.key < $1.key }.flatMap { name, due in
            announce(due.ranked, told: toldByIncident[name, default: []].ranked, in: &run)
        }
    }

    /// Returns what the alerts of one incident have in common. Self-alerts cannot rely on the
    /// catalog, so they name their incident, or else share one if their cause fires them together.
    private func incidentName(of member: IncidentMember) -> String {
        let alert = member.alert
        let name = member.incidentID ?? alert.sharedIncident
        return (name ?? "\(alert.cause) \(alert.firedAt ?? 0)") + part(of: alert)
    }

    /// A pager's `group_by` divides each incident.
    private func part(of alert: Alert) -> String {
        receiver.groupLabels(of: routes.outgoing(alert.matchedLabels))?.fingerprint ?? ""
    }

    /// Returns the key of an incident that this member opens, or makes graver: a trigger for an
    /// open key pages nobody. External labels tell the servers apart that share a pager.
    private func newKey(for member: IncidentMember) -> String {
        let alert = member.alert
        let id = alert.membership?.stableID ?? alert.sharedIncident ?? alert.labels.fingerprint
        let scope = [part(of: alert), routes.externalLabels.description]
        return AlertNotice.hash([id, "\(member.severity)"] + scope)
    }

    /// - Parameter told: the incident's firing members that the receiver has been sent.
    private func announce(_ due: [IncidentMember], told: [IncidentMember], in run: inout AlertLists)
        -> [Notification]
    {
        let joining = due.filter { !$0.alert.isKnown(to: record) }
        let lastSent = told.compactMap { $0.alert.lastSentAt[record] }.max() ?? .min
        let isReminder = joining.isEmpty
        if isReminder && planner.time.saturatingSubtract(lastSent) <= routes.directResendDelay {
            return []
        }
        let all = (told + joining).ranked
        let isGraver = told.first.map { all[0].severity > $0.severity } ?? true
        let holder = isGraver && receiver.hasIncidents ? all[0] : told.first ?? all[0]
        // An earlier attempt may have opened the key that an alert has.
        let isOpen = holder.alert.lastSentAt[record] != nil
        let key = isOpen ? holder.alert.key(at: record, routes) : newKey(for: holder)
        let openedAt = isOpen ? holder.alert.incidentOpenedAt[record] : nil
        for member in due {
            run.update(member.alert.labels, of: member.source) { alert in
                if alert.lastSentAt[record] == nil {
                    alert.incidentKeys[record] = key
                    alert.incidentOpenedAt[record] = openedAt ?? planner.time
                }
                alert.lastSentAt[record] = planner.time
            }
        }
        guard isGraver || isReminder || receiver.hasIncidents else { return [] }
        let shown = all.filter { !planner.silences.cover($0.alert, routes, at: planner.now) }
        var subjects: Set<String?> = []
        let news = (isReminder ? due : joining).filter { subjects.insert($0.subject).inserted }
        return news.map { new in
            // An outage keeps its leading symptom.
            let lead = new.hasOwnText ? new : shown.first { !$0.hasOwnText } ?? new
            let others = shown.filter { $0.alert.labels != lead.alert.labels }
            var notice = self.notice(ofFiring: [lead] + others)
            notice.incident = key
            notice.isRepeat = isReminder
            return Notification(receivers: [receiver.name], notices: [notice])
        }
    }

    /// - Parameter members: the subject, and then the others in their rank.
    private func notice(ofFiring members: [IncidentMember]) -> AlertNotice {
        var notice = notice(of: members[0])
        let queries = members.prefix(ChatMessage.entriesMax).compactMap(causeQuery(of:))
        notice.causeQuery = queries.first?.including(Array(queries.dropFirst()))
        if members.count == 1 { return notice }
        notice.link = members[0].incidentID.map(routes.links.incidentPage) ?? notice.link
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
        let key = last.alert.key(at: record, routes)
        let ended = (before.members + planner.otherMembers()).filter { member in
            member.incidentID == last.incidentID && member.alert.state == .resolved
                && member.alert.incidentKeys[record] == key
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
    func hasOpenedIncident(_ member: IncidentMember) -> Bool {
        guard !member.hasOwnText, let firedAt = member.alert.firedAt else { return false }
        return receiver.gathers(member) && firedAt <= member.alert.incidentOpenedAt[record] ?? .min
    }

    private func notice(of member: IncidentMember) -> AlertNotice {
        var notice = notice(ofAlert: member)
        guard member.rule == nil || !member.hasOwnText, let id = member.incidentID else {
            return notice
        }
        notice.link = routes.links.incidentPage(id)
        // A silence is dated from its last line.
        if notice.reading?.silentFor == 0 {
            notice.activeAt = member.alert.onset ?? notice.activeAt
        }
        return notice
    }
}
