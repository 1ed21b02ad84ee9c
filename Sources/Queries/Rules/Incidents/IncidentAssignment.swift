import LogModel

/// Gives an incident to each alert of a group that has begun to fire (decision 0105).
///
/// The decision is the same for all receivers, and final. An alert without evidence for an open
/// incident opens one of its own.
public struct IncidentAssignment {
    /// Finds causes. A query that has failed or taken too long is missing from the result.
    public typealias CauseLookup = @Sendable ([CauseQuery]) async -> [CauseQuery: Cause]

    /// What the errors say about an alert and an incident.
    private enum Verdict {
        case same, different
        case unknown(isExplained: Bool)
    }

    /// The incidents whose causes are read. A rule with so many open ones has a spreading outage.
    private static let incidentsMax = 10

    private let time: Timestamp
    private let lookup: CauseLookup
    /// The newest first.
    private var incidents: [OngoingIncident]
    /// The most telling first.
    private var waiting: [IncidentMember]
    private var assigned: [IncidentMember] = []
    /// The errors of waiting alerts, by their queries.
    private var errors: [CauseQuery: [Cause.CountedError]] = [:]
    /// By incident, its errors before the waiting alerts began; nil if they could not be read.
    private var earlierErrors: [String: [Cause.CountedError]?] = [:]

    /// Whether the group has alerts that need an incident.
    public static func isNeeded(for run: GroupRun) -> Bool {
        run.rules.contains { $0.kind.book.alerts.values.contains(where: \.needsIncident) }
    }

    /// Records the incidents in the group's alerts, and in its events of this evaluation.
    ///
    /// - Parameter others: returns the members in the tenant's other groups.
    public static func assign(
        _ run: inout GroupRun, events: inout [ErrorEvent], others: () -> [IncidentMember],
        at time: Timestamp, lookup: @escaping CauseLookup
    ) async {
        guard isNeeded(for: run) || !events.isEmpty else { return }
        var lists = run.alertLists
        var assignment = IncidentAssignment(
            time: time, lookup: lookup,
            incidents: OngoingIncident.all(of: others() + lists.members),
            waiting: lists.members(where: \.needsIncident).ranked)
        await assignment.decide()
        for member in assignment.assigned {
            lists.update(member.alert.labels, of: member.source) {
                $0.membership = member.alert.membership
                $0.formerIncident = nil
            }
        }
        let byTerm = Dictionary(events.map { ($0.facts.term, $0) }) { first, _ in first }
        for (index, event) in events.enumerated() {
            let leader = event.facts.leader.flatMap { byTerm[$0] }
            let incident = assignment.incidents.first {
                $0.explains(event) || leader.map($0.explains) == true
            }
            guard let incident else { continue }
            var membership = incident.membership
            membership.rule = ""
            membership.value = nil
            events[index].alert.membership = membership
            for number in lists.lists.indices {
                lists.update(event.alert.labels, of: .list(number)) { $0.membership = membership }
            }
        }
        run.alertLists = lists
    }

    private mutating func decide() async {
        while true {
            join { this, member in
                this.incidents.firstIndex { $0.began(with: member) }
                    ?? this.incidents.firstIndex { $0.covers(member) }
            }
            // A symptom that has joined the alert of its service links those of other services.
            join { this, member in
                this.incidents.firstIndex { $0.began(with: member) } ?? this.spreading(member)
            }
            if waiting.isEmpty { return }
            await readCauses()
            join { this, member in
                this.incidents.firstIndex {
                    if case .same = this.verdict(member, $0) { $0.mayCause(member) } else { false }
                }
            }
            // A new outage is opened first, so that it gets the alerts that began with it.
            guard let stray = waiting.firstIndex(where: { suggestion(for: $0) == nil }) else {
                return join { this, member in this.suggestion(for: member) }
            }
            let first = waiting.remove(at: stray)
            let open = incidents.map(\.membership)
            let opened = IncidentMembership(openedBy: first, at: time, beside: open)
            incidents.insert(OngoingIncident(opened), at: 0)
            add(first, to: 0)
        }
    }

    /// - Parameter choose: returns the position of an alert's incident, or nil if it keeps waiting.
    private mutating func join(_ choose: (IncidentAssignment, IncidentMember) -> Int?) {
        let choices = waiting.map { (member: $0, position: choose(self, $0)) }
        waiting = choices.filter { $0.position == nil }.map(\.member)
        for case (let member, let position?) in choices { add(member, to: position) }
    }

    private mutating func add(_ member: IncidentMember, to position: Int) {
        var member = member
        member.alert.membership = incidents[position].membership
        member.alert.membership?.rule = member.rule?.definitionHash ?? ""
        member.alert.membership?.value = member.alert.value
        incidents[position].add(member)
        assigned.append(member)
    }

    /// Returns the newest of a rule's many incidents, which bounds the pages of an outage that
    /// keeps reaching further series.
    private func spreading(_ member: IncidentMember) -> Int? {
        let own = incidents.indices.filter { incidents[$0].ruleNames.contains(member.alert.name) }
        guard own.count >= Self.incidentsMax else { return nil }
        return incidents[own[0]].isSpreading(at: time) ? own[0] : nil
    }

    private func suggestion(for member: IncidentMember) -> Int? {
        incidents.firstIndex { incident in
            guard case .unknown(let isExplained) = verdict(member, incident) else { return false }
            return incident.suggests(member, isExplained: isExplained)
        }
    }

    // MARK: causes

    private func verdict(_ member: IncidentMember, _ incident: OngoingIncident) -> Verdict {
        let own = member.causeQuery(until: time).flatMap { errors[$0] } ?? []
        guard case let earlier?? = earlierErrors[incident.membership.id] else {
            return own.isEmpty ? .unknown(isExplained: true) : .different
        }
        if own.isEmpty || earlier.isEmpty { return .unknown(isExplained: !earlier.isEmpty) }
        // The errors of an ongoing incident may be blamed for a second one too, beside its own.
        let isKnown = own.allSatisfy { error in
            earlier.contains { $0.quote.restates(error.quote) }
        }
        return isKnown ? .same : .different
    }

    /// An incident's errors are those from before the waiting alerts began: afterwards, a proxy's
    /// alert has the errors of both outages.
    private mutating func readCauses() async {
        let suspects = incidents.filter { waiting.contains(where: $0.mayCause) }
        let affected = waiting.filter { member in suspects.contains { $0.mayCause(member) } }
        let start = (affected.map(\.start).min() ?? time).saturatingSubtract(Onset.lead)
        let own = affected.prefix(ChatMessage.entriesMax).compactMap { $0.causeQuery(until: time) }
        let unread = own.filter { errors[$0] == nil }
        var earlier: [String: [CauseQuery]] = [:]
        for incident in suspects.prefix(Self.incidentsMax)
        where !earlierErrors.keys.contains(incident.membership.id) {
            let members = incident.members.ranked.prefix(ChatMessage.entriesMax)
            earlier[incident.membership.id] = members.compactMap { member in
                let end = min(time, start.saturatingAdd(member.offset))
                return member.causeQuery(until: max(member.alert.activeAt, end))
            }
        }
        let queries = unread + earlier.sorted { $0.key > $1.key }.flatMap(\.value)
        if queries.isEmpty { return }
        let causes = await lookup(queries)
        for query in unread { errors[query] = causes[query]?.errors ?? [] }
        for (id, queries) in earlier {
            let found = queries.flatMap { causes[$0]?.errors ?? [] }
            let isUnread = found.isEmpty && queries.contains { causes[$0] == nil }
            earlierErrors.updateValue(isUnread ? nil : found, forKey: id)
        }
    }
}

extension Alert {
    /// One that an earlier release has sent without an incident keeps its key, and ends alone.
    fileprivate var needsIncident: Bool {
        state == .firing && !isEvent && membership == nil
            && !lastSentAt.keys.contains(where: \.isDirect)
    }
}
