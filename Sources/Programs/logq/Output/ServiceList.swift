import APIClient
import LogModel
import LokiAPI
import SigynAPI

/// The rows of the home page, the worst first, for `logq services` and the tool of that name.
struct ServiceList: APIResponse {
    struct Row: Codable {
        let name: String
        let service: String
        let environment: String
        let labels: [String: String]
        let search: String
        let state: String
        let reason: String
        var version: String
        let lastLine: WireTime?
        let newErrors: Int
        let lines: Int
        let bytes: Int?
        let outcomes: Int
        let failureRate: Double?
        let p95: Double?
    }

    private struct Starts: APIResponse {
        struct Deployment: Codable {
            let labels: [String: String]
            let version: String
        }

        let deployments: [Deployment]
        let warnings: [String]
    }

    private(set) var services: [Row]
    private(set) var warnings: [String]

    /// Fills in the versions that only start lines state. Returns nil for Loki, which lacks the route.
    static func read(in range: TimeRange, client: LokiClient) throws -> ServiceList? {
        let path = "/sigyn/api/v1/services/"
        let form = FormValues(nil, in: range, ["bytes": "true"])
        guard
            var list: ServiceList = try client.decode(
                unless: [404], client.post(path + "health", form)),
            let starts: Starts = try client.decode(
                unless: [404], client.post(path + "deployments", form))
        else { return nil }
        list.warnings += starts.warnings
        // Of the services without lines in the range, only a stopped one is news.
        list.services.removeAll { $0.lines == 0 && $0.state != "stopped" }
        for (index, row) in list.services.enumerated() where row.version.isEmpty {
            let start = starts.deployments.first { $0.labels == row.labels }
            list.services[index].version = start?.version ?? ""
        }
        return list
    }
}
