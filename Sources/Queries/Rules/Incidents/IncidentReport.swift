import LogEngine
import LogModel
import LogQL
import LokiAPI

/// The incidents that one reader may see: the members in the rules' state, and the earlier ones in
/// the history of alerts.
public struct IncidentReport: Sendable {
    public typealias Groups = [(namespace: String, group: VisibleGroup)]

    private struct Key: Hashable {
        var namespace: String
        var group: String
        var labels: Labels
    }

    private struct Entry {
        var key: Key
        var member: IncidentMember
        var revision: String?
    }

    /// The history that is read for the list, and from the start of one incident.
    private static let period = 7 * UTCDay.nanoseconds
    private static let linesMax = 1000
    private static let membersMax = 100

    private let groups: Groups
    private let logs: any CauseLogs
    private let now: Timestamp
    private var entries: [String: [Key: Entry]] = [:]
    private var warnings: [String] = []

    /// - Parameter logs: has the reader's access.
    public init(_ groups: Groups, logs: any CauseLogs, at now: Timestamp) {
        self.groups = groups
        self.logs = logs
        self.now = now
    }

    /// Returns the body of `GET /sigyn/api/v1/incidents`: the open ones first, then the newest.
    public mutating func listJSON() async throws -> [UInt8] {
        let time = TimeRange(start: now.saturatingSubtract(Self.period), end: now.saturatingAdd(1))
        do { try await readHistory(of: nil, in: time) } catch let error as APIError {
            warnings.append("ended incidents are missing: " + error.message)
        }
        readState()
        let all = entries.map { (id: $0.key, members: ranked($0.value.values)) }.sorted {
            (Self.isOpen($0.members) ? 1 : 0, $0.id) > (Self.isOpen($1.members) ? 1 : 0, $1.id)
        }
        var object = JSONObject()
        object.objects("incidents", all.filter { !$0.members[0].member.alert.isEvent }) {
            Self.write(id: $0.id, $0.members, to: &$1)
        }
        object.strings("warnings", warnings)
        return object.closed
    }

    /// Returns the body of `GET /sigyn/api/v1/incidents/ID`, or nil if the reader sees no member.
    public mutating func json(id: String, withCause: Bool) async throws -> [UInt8]? {
        guard let opened = IncidentMembership.time(of: id) else { return nil }
        // The clock of another member's node may be behind.
        let start = opened.saturatingSubtract(IncidentMembership.forming)
        let end = min(max(now, opened).saturatingAdd(1), start.saturatingAdd(Self.period))
        readState()
        do {
            try await readHistory(of: id, in: TimeRange(start: start, end: end))
        } catch let error as APIError where entries[id] != nil {
            warnings.append("ended members are missing: " + error.message)
        }
        guard let members = entries[id].map({ ranked($0.values) }) else { return nil }
        var object = JSONObject()
        Self.write(id: id, members, to: &object)
        let reports = withCause ? members.prefix(ChatMessage.entriesMax).compactMap(report) : []
        if let first = reports.first {
            object.raw("cause", try await first.including(reports.dropFirst()).json(from: logs))
        }
        object.strings("warnings", warnings)
        return object.closed
    }

    // MARK: reading

    private mutating func readState() {
        for (namespace, group) in groups {
            for (member, revision) in group.incidentMembers {
                guard let id = member.incidentID else { continue }
                let key = Key(
                    namespace: namespace, group: group.run.group.name,
                    labels: member.alert.historyLabels)
                let entry = Entry(key: key, member: member, revision: revision)
                // Two rules may have the same name and labels.
                if entries[id]?[key]?.member.isFiring == true { continue }
                entries[id, default: [:]][key] = entry
            }
        }
    }

    /// The state knows which members fire, so those of the history have ended.
    private mutating func readHistory(of id: String?, in time: TimeRange) async throws {
        let text = #"{\#(InternalStream.alertHistory.label)=~".+"} |= `"incident":"\#(id ?? "")`"#
        guard case .log(let query) = try Query(parsing: text) else { return }
        let lines =
            id == nil
            ? try await logs.newest(Self.linesMax, of: query, in: time)
            : try await logs.oldest(Self.linesMax, of: query, in: time).reversed()
        if lines.count == Self.linesMax {
            warnings.append("only \(Self.linesMax) changes of alerts were read")
        }
        for line in lines {
            // Any client can push to these streams.
            guard let json = try? JSONValue(parsing: line.text), let id = json["incident"]?.string,
                let entry = entry(of: json, line)
            else { continue }
            // The oldest line of an alert has the value with which it fired.
            var known = entries[id]?[entry.key] ?? entry
            if known.member.alert.membership == nil {
                known.member.alert.value = entry.member.alert.value
            }
            entries[id, default: [:]][entry.key] = known
        }
    }

    private func entry(of json: JSONValue, _ line: TailLine) -> Entry? {
        func time(_ name: String) -> Timestamp? { json[name]?.string.flatMap(TimeText.rfc3339) }
        guard let activeAt = time("active_at") else { return nil }
        var labels = line.labels
        labels[InternalStream.alertHistory.label] = nil
        let value = Double(json["value"]?.text ?? "") ?? .nan
        var alert = Alert(labels: labels, annotations: [], value: value, activeAt: activeAt)
        alert.series = labels
        alert.onset = time("onset")
        alert.missingSince = time("cleared_at")
        alert.isEvent = labels.has(ErrorLabel.variant)
        alert.state = .resolved
        if json["state"]?.string == "resolved" { alert.resolvedAt = line.entry.time }
        let key = Key(
            namespace: json["namespace"]?.string ?? "", group: json["group"]?.string ?? "",
            labels: alert.historyLabels)
        var entry = Entry(key: key, member: IncidentMember(alert: alert))
        guard let group = group(of: key), let rule = group.rule(hashed: json["rule"]?.string)
        else { return entry }
        let fixed = Set(rule.run.rule.labels.map(\.name) + ["alertname"])
        entry.member.alert.series = Labels(labels.pairs.filter { !fixed.contains($0.name) })
        entry.member.rule = rule.run.compiled
        entry.member.offset = group.run.group.queryOffset
        entry.revision = group.run.group.revision(of: rule.written)
        return entry
    }

    private func group(of key: Key) -> VisibleGroup? {
        groups.first { $0.namespace == key.namespace && $0.group.run.group.name == key.group }?
            .group
    }

    private func ranked(_ entries: some Sequence<Entry>) -> [Entry] {
        entries.sorted { $0.member.rank < $1.member.rank }
    }

    private func report(of entry: Entry) -> CauseReport? {
        let alert = entry.member.alert
        guard !alert.isEvent, let group = group(of: entry.key) else { return nil }
        let end = alert.state == .firing ? now : alert.resolvedAt ?? alert.activeAt
        return CauseReport(
            group, name: alert.name, revision: entry.revision, labels: alert.labels,
            time: TimeRange(start: alert.activeAt, end: end))
    }

    // MARK: writing

    private static func isOpen(_ entries: [Entry]) -> Bool {
        entries.contains(where: \.member.isFiring)
    }

    private static func write(id: String, _ entries: [Entry], to object: inout JSONObject) {
        let members = entries.map(\.member)
        object.string("id", id)
        object.string("state", isOpen(entries) ? "firing" : "resolved")
        object.string("startsAt", TimeText.rfc3339(members.map(\.start).min() ?? 0))
        // As in its last notification, the wait of `keep_firing_for` does not count.
        let ends = members.compactMap { $0.alert.missingSince ?? $0.alert.resolvedAt }
        if !isOpen(entries), let end = ends.max() {
            object.string("endsAt", TimeText.rfc3339(end))
        }
        object.strings(
            "services",
            Set(members.compactMap(\.alert.service)).subtracting([TextMask.replacement]).sorted())
        object.int("memberCount", entries.count)
        object.objects("members", Array(entries.prefix(membersMax)), write)
    }

    private static func write(_ entry: Entry, to object: inout JSONObject) {
        let (member, alert) = (entry.member, entry.member.alert)
        object.string("state", alert.isEvent ? "event" : alert.state.rawValue)
        object.pairs("labels", alert.labels.pairs)
        object.string("namespace", entry.key.namespace)
        object.string("group", entry.key.group)
        if let revision = entry.revision { object.string("revision", revision) }
        let value = member.shownValue
        object.string("value", GoNumber.scientific(value))
        if !alert.isEvent, let statement = member.rule?.meaning.statement(of: value) {
            object.string("statement", statement)
        }
        object.string("startsAt", TimeText.rfc3339(member.start))
        object.string("activeAt", TimeText.rfc3339(alert.activeAt))
        if let end = alert.resolvedAt { object.string("endsAt", TimeText.rfc3339(end)) }
    }
}
