import HTTPTypes
import LogModel
import TestSupport
import Testing

@testable import SigynServer

/// `sort`, `distinct` and `in` through the routes, with what a request may and may not see.
@Suite struct WholeRangeRoutesTests {
    private static let subquery = #"{app="web"} | logfmt | id in ({app=~"db|vault"} | logfmt)"#

    /// The IDs of the `web` lines in the response, in its order.
    private static func ids(_ query: String, _ harness: RouteHarness, tenant: String = "a", policy: String? = nil) async -> [String] {
        var headers = ["X-Scope-OrgID": tenant]
        headers["X-Prom-Label-Policy"] = policy.map { "\(tenant):\(percentEncoded($0))" }
        let answer = await harness.send(.get, "/loki/api/v1/query_range?query=\(percentEncoded(query))", headers: headers)
        #expect(answer.status == 200, "\(answer.text)")
        #expect(answer.text.contains(#""sorted":true"#) == query.contains("sort"))
        return answer.text.split(separator: "\"web id=").dropFirst().map { String($0.prefix(1)) }
    }

    private static func harness(_ limits: String = "") async throws -> RouteHarness {
        let harness = try RouteHarness("auth_enabled: true\nquery: {multi_tenant_queries_enabled: true}\n" + limits)
        for (app, id) in [("web", 2), ("web", 3), ("web", 1), ("web", 4), ("db", 1), ("vault", 2)] {
            #expect(await harness.push([["app": app, "odd": "\(id % 2)"]], line: "\(app) id=\(id)", tenant: "a").status == 204)
        }
        #expect(await harness.push([["app": "db"]], line: "db id=3", tenant: "b").status == 204)
        return harness
    }

    @Test func `sorted lines come as runs, in which a stream may recur`() async throws {
        #expect(await Self.ids(#"{app="web"} | logfmt | sort id desc | drop id"#, try Self.harness()) == ["4", "3", "2", "1"])
    }

    @Test func `a subquery sees only what the request may`() async throws {
        let harness = try await Self.harness()
        let query = Self.subquery + " | sort id"
        #expect(await Self.ids(query, harness) == ["1", "2"])
        #expect(await Self.ids(query, harness, tenant: "a|b") == ["1", "2", "3"])
        #expect(await Self.ids(query, harness, policy: #"{app!="vault"}"#) == ["1"])
        let deletion = "/loki/api/v1/delete?query=\(percentEncoded(#"{app="db"}"#))&start=1000000000"
        #expect(await harness.send(.post, deletion, headers: ["X-Scope-OrgID": "a"]).status == 204)
        #expect(await Self.ids(query, harness) == ["2"])
    }

    @Test func `limits on selectors apply to a subquery`() async throws {
        let harness = try await Self.harness("limits: {required_labels: [app]}")
        let query = percentEncoded(#"sum(count_over_time({app="web"} | id in ({odd="1"}) [1m]))"#)
        let answer = await harness.get("/loki/api/v1/query?query=\(query)", tenant: "a")
        #expect(answer.status == 400 && answer.text.contains("missing required matchers [app]"))
    }

    @Test(arguments: ["sort id", "distinct id", #"id in ({app="db"})"#]) func `tails and delete requests reject it`(stage: String)
        async throws
    {
        let harness = try await Self.harness()
        let query = percentEncoded(#"{app="web"} | "# + stage)
        let headers = ["X-Scope-OrgID": "a"]
        let deletion = await harness.send(.post, "/loki/api/v1/delete?query=\(query)&start=1000000000", headers: headers)
        #expect(deletion.status == 400 && deletion.text.contains("cannot use `| \(stage)` in a delete request"))
        let upgrade = [
            "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==",
        ]
        let tail = await harness.send(.get, "/loki/api/v1/tail?query=\(query)", headers: headers.merging(upgrade) { $1 })
        #expect(tail.status == 400 && tail.text.contains("cannot use `| \(stage)` in a tail"))
    }
}
