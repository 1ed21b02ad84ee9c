import APIClient
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// Which server responds, to whom, and whether it has logs.
struct ServerStatus {
    private struct Build: APIResponse {
        let revision: String?
    }

    private(set) var facts: [(name: String, value: String)]
    let warnings: [String]

    init(in range: TimeRange, zone: TimeOutput, client: LokiClient) throws {
        let found = try ServiceVolumes(in: range, client: client)
        let newest = try client.queryRange(
            "{\(found.label)=~\".+\"}", start: range.start, end: range.end, limit: 1)
        warnings = found.warnings + newest.warnings
        facts = [("server", "\(client.address)")]
        let build: Build? = try client.getIfAllowed("/loki/api/v1/status/buildinfo")
        add("revision", build?.revision)
        let session: SessionReport? = try client.getIfAllowed("/sigyn/api/v1/session")
        if session?.passive == true {
            add("role", "passive copy: evaluates no rules, and sends and deletes nothing")
        }
        add("user", session?.name)
        add("permissions", session?.permissions.joined(separator: ", "))
        add("since", zone.milliseconds(range.start))
        let isCut = found.services.count == ServiceVolumes.limitMax
        add("services", "\(found.services.count)" + (isCut ? " or more" : ""))
        add("labels", found.labels.joined(separator: ", "))
        if case .streams(let streams) = newest.result {
            add(
                "newest_line",
                streams.first?.entries.first.map { zone.milliseconds($0.time) } ?? "none")
        }
        guard let list: AlertList = try client.getIfAllowed("/sigyn/api/v1/alerts") else { return }
        add("firing_alerts", "\(list.alerts.count { $0.state == "firing" })")
        add("hidden_alerts", list.warnings.first)
    }

    private mutating func add(_ name: String, _ value: String?) {
        if let value, !value.isEmpty { facts.append((name, value)) }
    }
}
