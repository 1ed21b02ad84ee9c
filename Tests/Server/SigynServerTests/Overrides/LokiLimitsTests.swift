import HTTPTypes
import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import ServerConfig
@testable import SigynServer

/// Where Loki's limits and policies work differently here (docs/compatibility.md).
@Suite struct LokiLimitsTests {
    private let folder = TemporaryFolder()

    private func harness(_ limits: String) throws -> RouteHarness {
        try RouteHarness("limits: {per_tenant_override_config: '\(folder.write("overrides.yaml", "defaults: {\(limits)}"))'}")
    }

    private func status(_ harness: RouteHarness, _ query: String, route: String = "/loki/api/v1/query_range") async -> Int {
        await harness.get(route + "?query=" + URLEscape.escaped(query)).status
    }

    @Test(arguments: [
        "max_chunks_per_query: 1", "max_querier_bytes_read: 1B", "cardinality_limit: 1", "max_queriers_per_tenant: 1",
        "max_query_capacity: 0.1", "ingestion_rate_strategy: global", "policy_stream_mapping: {p: []}",
        "policy_enforced_labels: {p: [team]}",
        "block_ingestion_policy_until: {p: '2100-01-01T00:00:00Z'}", "increment_duplicate_timestamp: true", "s3_sse_type: SSE-S3",
        "ruler_remote_write_disabled: true", "split_queries_by_interval: 1m", "allow_deletes: false",
    ])
    func `a limit without a counterpart is ignored and reported`(limit: String) async throws {
        let overrides = try OverridesFile.parse("defaults: {\(limit)}", name: "overrides.yaml", over: Config())
        #expect(overrides.ignored == [String(limit.prefix { $0 != ":" })])
    }

    @Test(arguments: [
        ("max_lookback", "max_query_lookback"), ("query_lookback_max", "max_query_lookback"), ("maxQueryLength", "max_query_length"),
        ("block_query", "blocked_queries"), ("required_label_names", "required_labels"), ("cardinality_limt", "cardinality_limit"),
    ])
    func `an unknown limit is named with its nearest match, also by doctor`(key: String, near: String) throws {
        let file = folder.write("overrides.yaml", "defaults: {\(key): 1, shard_streams: {}}\noverrides: {fake: {}}")
        let yaml = "limits: {per_tenant_override_config: '\(file)'}\nstorage: {directory: '\(folder.path)/data'}"
        var doctor = Doctor(try LoadedConfig(file: (yaml, "s.yaml")))
        doctor.run()
        let warnings = doctor.findings.filter { $0.grade == .warning && $0.text.hasPrefix(file) }.map(\.text)
        #expect(warnings == ["\(file):1:12: unknown limit `\(key)` has no effect, did you mean `\(near)`?"])
    }

    @Test func `overrides that no request can have are named`() throws {
        let overrides = try OverridesFile.parse("overrides: {'*': {}, 'a|b': {}}", name: "overrides.yaml", over: Config())
        #expect(overrides.mistakes.count(where: { $0.contains("expected one tenant ID") }) == 2)
    }

    @Test func `an emptied overrides file does not lift the restrictions of queries`() async throws {
        let harness = try harness("required_labels: [env]")
        _ = folder.write("overrides.yaml", "")
        harness.tenants.poll()
        #expect(await status(harness, #"{app="a"}"#) == 400)
    }

    /// Has a line of 1,000 bytes in each of the last five hours.
    private func filledHarness(_ limits: String = "") async throws -> RouteHarness {
        let harness = try harness(limits)
        let now = WallClock.system.now()
        let line = String(repeating: "x", count: 1000)
        let values = (0..<5).map { (hour: Int64) in #"["\#(now - (2 * hour + 1) * 1800 * .nanosecondsPerSecond)","\#(line)"]"# }
        let body = #"{"streams":[{"stream":{"app":"a"},"values":[\#(values.reversed().joined(separator: ","))]}]}"#
        #expect(await harness.send(.post, "/loki/api/v1/push", headers: ["Content-Type": "application/json"], body: body).status == 204)
        return harness
    }

    @Test func `the limits header narrows limits, and an invalid one gets 400`() async throws {
        let harness = try await filledHarness("max_query_length: 7h")
        func send(_ limits: String, query: String = #"{app="a"} |= "x""#, since: String = "6h") async -> RouteHarness.Answer {
            let target = "/loki/api/v1/query_range?limit=10&since=\(since)&query=" + URLEscape.escaped(query)
            return await harness.send(.get, target, headers: ["X-Loki-Query-Limits": limits])
        }
        for (limits, text) in [
            (#"{"maxEntriesLimitPerQuery":9}"#, "max entries"), (#"{"MAXQUERYLENGTH":"1h"}"#, "limit: 1h"),
            (#"{"maxQueryLength":"1h","maxQueryLength":"1d"}"#, "limit: 1h"), (#"{"requiredLabels":["team"]}"#, "[team]"),
            (#"{"minimumLabelsNumber":2}"#, "less label matchers"), (#"{"maxQueryBytesRead":"1KB"}"#, "too many bytes"),
            (#"{"max_query_lookback":"1h"}"#, "did you mean `maxQueryLookback`"), (#"{"maxQueryTime":5}"#, "expected a duration"),
            (#"{"maxEntriesLimitPerQuery":-1}"#, "non-negative"), (#"{"requiredLabels":"team"}"#, "expected a list"), ("{", "JSON object"),
        ] {
            let response = await send(limits)
            #expect(response.status == 400 && response.text.contains(text), "\(limits): \(response.text)")
        }
        #expect(await send(#"{"maxQueryInterval":"1m"}"#, query: #"rate({app="a"}[5m])"#).text.contains("[5m] > [1m]"))
        #expect(await send(#"{"maxQueryTime":"1ns"}"#).status == 504)
        #expect(await send(#"{"maxQueryLength":"30d"}"#, since: "8h").text.contains("limit: 7h"))
        #expect(await send(#"{"maxQueryLookback":"2h"}"#).text.ranges(of: "\"xxx").count == 2)
        #expect(await send(#"{"maxQueryLength":"0s","requiredLabels":null,"tsdbShardingStrategy":"bounded"}"#).status == 200)
    }

    @Test(arguments: ["labels", "label/app/values", "series", "index/stats", "detected_labels"])
    func `only the header limits the range of a listing`(route: String) async throws {
        let harness = try await filledHarness("max_query_length: 1h")
        let target = "/loki/api/v1/\(route)?since=6h&query=" + URLEscape.escaped(#"{app="a"}"#)
        for (limits, status) in [("{}", 200), (#"{"maxQueryLength":"7h"}"#, 200), (#"{"maxQueryLength":"5h"}"#, 400)] {
            #expect(await harness.send(.get, target, headers: ["X-Loki-Query-Limits": limits]).status == status, "\(limits)")
        }
    }

    @Test func `the size limit applies to the whole of a split query`() async throws {
        let harness = try await filledHarness()
        let now = WallClock.system.now()
        func status(_ whole: String, hours: Int64, from: String? = nil) async -> Int {
            let start = from ?? RFC3339.text(now - hours * 3600 * .nanosecondsPerSecond)
            let context = #"{"expr":\#(GoQuote.quoted(whole)),"from":"\#(start)","to":"\#(RFC3339.text(now))"}"#
            let headers = ["X-Loki-Query-Limits": #"{"maxQueryBytesRead":"3KB"}"#, "X-Loki-Query-Limits-Context": context]
            let target = "/loki/api/v1/query_range?since=1m&query=" + URLEscape.escaped(#"{app="a"} |= "x""#)
            return await harness.send(.get, target, headers: headers).status
        }
        #expect(await status(#"{app="a"} |= "x""#, hours: 6) == 400)
        #expect(await status(#"rate({app="a"}[6h])"#, hours: 0) == 400)
        #expect(await status(#"rate({app="a"}[$__auto])"#, hours: 6) == 400)
        #expect(await status(#"{app="a"} |= "x""#, hours: 0, from: "yesterday") == 400)
        #expect(await status(#"{app="a"} |= "x""#, hours: 2) == 200)
        #expect(await status(#"{app="b"} |= "x""#, hours: 6) == 200)
        #expect(await status(#"{app="a"}"#, hours: 6) == 200)
        #expect(await status(#"{app="a"} |= "x""#, hours: 0, from: "0001-01-01T00:00:00Z") == 200)
    }

    @Test func `a policy header that cannot apply gets 400`() async throws {
        func status(_ harness: RouteHarness, _ target: String, tenant: String?, policies: [String]) async -> Int {
            var headers = ["X-Prom-Label-Policy": policies.map { $0 + ":" + URLEscape.escaped(#"{app="a"}"#) }.joined(separator: ",")]
            headers["X-Scope-OrgID"] = tenant
            return await harness.send(.get, target, headers: headers).status
        }
        let single = try RouteHarness()
        for target in ["/loki/api/v1/labels", "/loki/api/v1/rules", "/sigyn/api/v1/usage", "/sigyn/api/v1/rejections", "/config"] {
            #expect(await status(single, target, tenant: nil, policies: ["other"]) == 400, "\(target)")
        }
        #expect(await status(single, "/sigyn/api/v1/usage", tenant: "other", policies: ["other"]) == 200)
        let multiple = try RouteHarness("auth_enabled: true\nquery: {multi_tenant_queries_enabled: true}")
        let cases = [("a", ["b"], 400), ("a|b", ["a", "bb"], 400), ("a", ["a", "b"], 200), ("a|b", ["a"], 200)]
        for (tenant, policies, expected) in cases {
            #expect(await status(multiple, "/loki/api/v1/labels", tenant: tenant, policies: policies) == expected, "\(tenant) \(policies)")
        }
    }

    @Test func `any entry of blocked_queries blocks, however the query is spelled`() async throws {
        let harness = try harness(#"blocked_queries: [{pattern: '{app="a"}', types: metric}, {pattern: '{app="a"}'}]"#)
        #expect(await status(harness, #"{app="a"}"#) == 400)
        #expect(await status(harness, "{ app = `a` }") == 400)
        #expect(await status(harness, #"{app="b"}"#) == 200)
    }

    @Test func `required labels apply to every route that reads lines`() async throws {
        let harness = try harness("required_labels: [env]")
        for route in ["/loki/api/v1/query_range", "/loki/api/v1/detected_fields", "/loki/api/v1/compare", "/sigyn/api/v1/export"] {
            #expect(await status(harness, #"{app="a"}"#, route: route) == 400, "\(route)")
            #expect(await status(harness, #"{env="a"}"#, route: route) == 200, "\(route)")
        }
    }

    @Test func `the policy header needs no setting`() async throws {
        let harness = try RouteHarness()
        #expect(await harness.push([["app": "shop"], ["app": "auth"]]).status == 204)
        let header = ["X-Prom-Label-Policy": "fake:" + URLEscape.escaped(#"{app="shop"}"#)]
        let response = await harness.send(.get, "/loki/api/v1/label/app/values", headers: header)
        #expect(response.text.contains(#"["shop"]"#))
    }
}
