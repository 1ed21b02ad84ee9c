import APIClient
import LogModel
import LogqLines
import LokiAPI
import SigynAPI

/// Which server responds, to whom, and whether it has logs.
struct ServerStatus {
    private(set) var facts: [(name: String, value: String)]
    let warnings: [String]

    init(in range: TimeRange, zone: TimeOutput, client: LokiClient) throws(CommandFailure) {
        let found = try ServiceVolumes(in: range, client: client)
        let newest = try answered { () throws(LokiClientError) in
            try client.queryRange(
                "{\(found.label)=~\".+\"}", start: range.start, end: range.end, limit: 1)
        }
        warnings = found.warnings + newest.warnings
        facts = [("server", "\(client.address)")]
        let build = try Self.optional("/loki/api/v1/status/buildinfo", client)
        add("revision", build?["revision"]?.string)
        let session = try Self.session(client)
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
        let overview = try Self.optional("/sigyn/api/v1/alerts", client) ?? .null
        let alerts = overview["alerts"]?.array
        add("firing_alerts", alerts.map { "\($0.count { $0["state"]?.string == "firing" })" })
        add("hidden_alerts", AlertListing.warnings(overview).first)
    }

    private mutating func add(_ name: String, _ value: String?) {
        if let value, !value.isEmpty { facts.append((name, value)) }
    }

    static func session(_ client: LokiClient) throws(CommandFailure) -> SessionReport? {
        try ifAvailable { () throws(LokiClientError) -> SessionReport in
            try client.decode(client.get("/sigyn/api/v1/session"))
        }
    }

    static func optional(_ path: String, _ client: LokiClient) throws(CommandFailure)
        -> JSONValue?
    {
        try ifAvailable { () throws(LokiClientError) in try client.json(client.get(path)) }
    }

    /// Returns nil if the server lacks the route, or the user the permission.
    private static func ifAvailable<Response>(
        _ get: () throws(LokiClientError) -> Response
    ) throws(CommandFailure) -> Response? {
        do { return try get() } catch {
            if error.kind == .refused(status: 404) || error.kind == .refused(status: 403) {
                return nil
            }
            throw CommandFailure(sentence: error.message)
        }
    }
}
