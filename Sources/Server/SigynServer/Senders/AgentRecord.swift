import Delivery
import Documents
import LogCatalog
import LogModel
import Migrations

/// An agent's latest report, with the earlier failures that it has not disproved
/// (docs/format/sources.md). All times are the server's.
struct AgentRecord: Equatable {
    private static let intervalsUntilSilent: Int64 = 10

    var report: AgentReport
    var credential: String
    var receivedAt: Timestamp
    /// Since when the report has had its state.
    var since: Timestamp
    /// By the name of each source that fails, or has failed recently.
    private(set) var failureGroups: [String: FailureGroups] = [:]
    /// About its stored size.
    private(set) var byteCount = 0

    init(_ new: AgentReport, credential: String, after previous: AgentRecord?, at now: Timestamp) {
        report = new
        self.credential = credential
        // The previous report may have reached a node with a faster clock.
        receivedAt = max(now, previous?.receivedAt.saturatingAdd(1) ?? now)
        since = previous?.report.state == new.state ? previous?.since ?? now : now
        let before = Dictionary(grouping: previous?.report.sources ?? [], by: \.name)
        for (index, source) in new.sources.enumerated() {
            // A downgraded agent would never disprove a loss.
            let decided = Set(
                source.passed + source.failures.map(\.check) + [AgentReport.lossCheck])
            let earlier = before[source.name]?.first { $0.type == source.type }?.failures ?? []
            let failures = source.failures + earlier.filter { !decided.contains($0.check) }
            report.sources[index].failures = Array(failures.prefix(AgentReport.detailsMax))
            report.sources[index].passed = []
        }
        for source in report.sources {
            var groups = previous?.failureGroups[source.name] ?? FailureGroups()
            let earlierCount = before[source.name]?.first?.failures.count ?? 0
            groups.update(source, wasFull: earlierCount >= AgentReport.detailsMax, at: now)
            if !groups.isEmpty { failureGroups[source.name] = groups }
        }
        report.shrink()
        byteCount = stored.utf8.count
    }

    var interval: Int64 { report.intervalSeconds * .nanosecondsPerSecond }
    var silenceMax: Int64 { Self.intervalsUntilSilent * interval }

    func age(at now: Timestamp) -> Int64 { now.saturatingSubtract(receivedAt) }
}

extension AgentRecord: Document {
    init(id: String, stored text: String) throws {
        let json = RuleStateMigration.agentRecord(try JSONValue(parsing: text))
        guard let report = json["report"], let credential = json["credential"]?.string,
            let receivedAt = json["received"]?.integer, let since = json["since"]?.integer
        else {
            throw FormatError(.invalid("expected report, credential, received and since"), at: 0)
        }
        self.report = try AgentReport(report)
        self.credential = credential
        self.receivedAt = receivedAt
        self.since = since
        byteCount = text.utf8.count
        for (name, groups) in json["groups"]?.object ?? [] {
            failureGroups[name] = try FailureGroups(groups)
        }
    }

    var stored: String {
        var json = JSONMembers()
        json.set("report", report.json)
        json.set("credential", .text(credential))
        json.set("received", receivedAt)
        json.set("since", since)
        let groups = failureGroups.sorted { $0.key < $1.key }.map { ($0.key, $0.value.json) }
        if !groups.isEmpty { json.set("groups", .members(groups)) }
        return json.value.text
    }
}
