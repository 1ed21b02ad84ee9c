import APIClient
import LogModel
import LogqLines
import LokiAPI

/// The rows of the home page, the worst first, for `logq services` and the tool of that name.
struct ServiceList {
    /// The server's rows. A version that only a start line states is filled in.
    private(set) var rows: [JSONValue] = []
    private(set) var warnings: [String] = []

    /// Returns nil for Loki, which lacks the route.
    static func read(in range: TimeRange, client: LokiClient) throws(CommandFailure) -> ServiceList?
    {
        var form = FormValues()
        form.append("start", RFC3339.shortestText(range.start))
        form.append("end", RFC3339.shortestText(range.end))
        form.append("bytes", "true")
        do throws(LokiClientError) {
            let health = try client.json(client.post("/sigyn/api/v1/services/health", form))
            let starts = try client.json(client.post("/sigyn/api/v1/services/deployments", form))
            return ServiceList(health: health, starts: starts)
        } catch {
            if error.kind == .refused(status: 404) { return nil }
            throw CommandFailure(sentence: error.message)
        }
    }

    private init(health: JSONValue, starts: JSONValue) {
        let deployments = starts["deployments"]?.array ?? []
        warnings = [health, starts].flatMap { $0["warnings"]?.array?.compactMap(\.string) ?? [] }
        for row in health["services"]?.array ?? [] {
            // Of the services without lines in the range, only a stopped one is news.
            guard row["lines"]?.integer != 0 || row["state"]?.string == "stopped" else { continue }
            let started = deployments.first { $0["labels"] == row["labels"] }?["version"]
            let members = (row.object ?? []).map { name, value in
                (
                    name: name,
                    value: name == "version" && value.string == "" ? started ?? value : value
                )
            }
            rows.append(.members(members))
        }
    }
}
