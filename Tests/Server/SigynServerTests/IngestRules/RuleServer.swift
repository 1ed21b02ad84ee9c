import Glibc
import HTTPTypes
import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import ServerConfig
@testable import SigynServer

/// A server with an overrides file.
struct RuleServer {
    let folder = TemporaryFolder()
    let harness: RouteHarness
    /// The timestamp of the first line of each push.
    private let start = WallClock.system.now() - 60 * .nanosecondsPerSecond

    init(_ overrides: String, more: String = "") throws {
        let path = folder.write("overrides.yaml", overrides)
        harness = try RouteHarness(
            "auth_enabled: true\nlimits: {per_tenant_override_config: '\(path)', per_tenant_override_period: 1h}\n\(more)")
    }

    /// A new file, so that the change does not depend on the resolution of its modification time.
    func reload(_ overrides: String) {
        #expect(rename(folder.write("next.yaml", overrides), folder.path + "/overrides.yaml") == 0)
        harness.tenants.poll()
    }

    /// - Parameter step: nanoseconds between the lines.
    func push(_ lines: [String], labels: String = #""app":"shop""#, metadata: String = "", step: Int64 = 1, tenant: String = "a") async
        -> RouteHarness.Answer
    {
        let values = lines.enumerated().map { #"["\#(start + Int64($0) * step)",\#(JSONValue.text($1).text),{\#(metadata)}]"# }
        return await harness.send(
            .post, "/loki/api/v1/push", headers: ["Content-Type": "application/json", "X-Scope-OrgID": tenant],
            body: #"{"streams":[{"stream":{\#(labels)},"values":[\#(values.joined(separator: ","))]}]}"#)
    }

    func lines(_ query: String = #"{app=~".+"}"#, tenant: String = "a") async throws -> [String] {
        let response = await harness.get("/loki/api/v1/query_range?limit=1000&query=" + URLEscape.escaped(query), tenant: tenant)
        let streams = try #require(try JSONValue(parsing: response.text)["data"]?["result"]?.array)
        return streams.flatMap { $0["values"]?.array ?? [] }.compactMap { $0[1]?.string }.sorted()
    }

    func counter(_ unit: String, rule: String) async -> Int? {
        let samples = await harness.get("/metrics").text.split(separator: "\n")
        let sample = samples.first { $0.hasPrefix("sigyn_ingest_rule_\(unit)_total{") && $0.contains("rule=\"\(rule)\"") }
        return sample?.split(separator: " ").last.flatMap { Int($0) }
    }

    func preview(_ parameters: [String: String], headers: [String: String] = [:]) async -> RouteHarness.Answer {
        let query = parameters.map { $0 + "=" + URLEscape.escaped($1) }.joined(separator: "&")
        return await harness.send(
            .get, "/sigyn/api/v1/ingest_rules/preview?" + query, headers: headers.merging(["X-Scope-OrgID": "a"]) { $1 })
    }
}
