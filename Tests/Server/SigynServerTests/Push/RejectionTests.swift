import HTTPTypes
import LogModel
import Logging
import LokiAPI
import ServerSupport
import Synchronization
import TestSupport
import Testing

@testable import SigynServer

@Suite struct RejectionTests {
    private final class Messages: Sendable {
        let all = Mutex<[Logger.Metadata]>([])
    }

    private struct Handler: LogHandler {
        let messages: Messages
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.info

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) { messages.all.withLock { $0.append(event.metadata ?? [:]) } }
    }

    private static let start: Timestamp = 1_787_000_000_000_000_000
    private static let oldPush = #"{"streams":[{"stream":{"app":"old"},"values":[["1","x"],["2","y"]]}]}"#
    private let folder = TemporaryFolder()
    private let messages = Messages()

    private func makeLog() -> RejectionLog { RejectionLog(log: Logger(label: "test") { [messages] _ in Handler(messages: messages) }) }

    private func source(_ tenant: String, _ address: String) -> Rejection.Source {
        Rejection.Source(tenant: tenant, reason: "line_too_long", address: address, credential: "", forwardedFor: "", userAgent: "")
    }

    private func listed(_ harness: RouteHarness, _ headers: [String: String] = [:]) async throws -> [Rejection] {
        let answer = await harness.send(.get, "/sigyn/api/v1/rejections", headers: headers)
        return try RejectionRoutes.rejections(inMessage: Array(answer.text.utf8)).sorted { $0.source.reason < $1.source.reason }
    }

    private func post(_ harness: RouteHarness, _ path: String, _ body: String, _ headers: [String: String] = [:]) async
        -> RouteHarness.Answer
    {
        await harness.send(.post, path, headers: headers.merging(["Content-Type": "application/json"]) { $1 }, body: body)
    }

    @Test func `a source is logged at once, and then once a minute with its counts`() {
        let log = makeLog()
        for second in Int64(0)...60 {
            log.record(source("a", "192.0.2.7"), entries: 2, message: "too long", now: Self.start + second * .nanosecondsPerSecond)
        }
        let common: Logger.Metadata = ["tenant": "a", "client": "192.0.2.7", "reason": "line_too_long", "error": "too long"]
        let counts: [Logger.Metadata] = [["entries": "2", "requests": "1"], ["entries": "120", "requests": "60"]]
        #expect(messages.all.withLock { $0 } == counts.map { $0.merging(common) { $1 } })
        #expect(log.recent(now: Self.start).map(\.entries) == [122])
        #expect(log.recent(now: Self.start + RejectionLog.retention + RejectionLog.logInterval) == [])
    }

    @Test func `a flood of sources is bounded, and pushes out no other tenant`() {
        let log = makeLog()
        log.record(source("quiet", "a"), entries: 1, message: "", now: Self.start)
        for number in 0..<3 * RejectionLog.sourcesMax {
            log.record(source("loud", "\(number)"), entries: 1, message: "", now: Self.start + 1)
        }
        let recent = log.recent(now: Self.start)
        #expect(recent.count <= RejectionLog.sourcesMax && recent.contains { $0.source.tenant == "quiet" })
        #expect(messages.all.withLock { $0.count } == Int(RejectionLog.messagesBurst))
    }

    @Test func `rejections of every stage are listed, without text of the body`() async throws {
        let harness = try RouteHarness("server: {push_body_max: 1KiB}\nlimits: {max_line_size: 10B, repair_entries: false}")
        let agent = ["User-Agent": "agent/1"]
        #expect(await post(harness, "/loki/api/v1/push", Self.oldPush, agent).status == 400)
        #expect(await post(harness, "/loki/api/v1/push", #"{"streams":[{"values":[[1,"private"]]}]}"#, agent).text.contains("private"))
        #expect(await post(harness, "/sigyn/api/v1/push?a=b", String(repeating: "x", count: 2000), agent).status == 413)
        let record = #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[{},{"body":{"stringValue":"private, and long"}}]}]}]}"#
        #expect(await post(harness, "/otlp/v1/logs", record, agent).status == 200)
        #expect(await post(harness, "/elasticsearch/_bulk", "{\"index\":{}}\nprivate", agent).status == 200)
        let found = try await listed(harness)
        #expect(
            found.map { "\($0.source.reason) \($0.entries)" } == [
                "greater_than_max_sample_age 2", "invalid_document 1", "invalid_request 0", "line_too_long 1", "request_too_large 0",
            ])
        #expect(found.allSatisfy { $0.source.userAgent == "agent/1" && $0.requests == 1 && !$0.message.contains("private") })
    }

    @Test func `rejections are listed only to those who see all of their tenant`() async throws {
        let grants = [
            ("boss", "rights: [admin], tenants: ['*']"), ("a", "rights: [read], tenants: [a]"), ("b", "rights: [read], tenants: [b]"),
            ("part", "rights: [read], tenants: [a], selectors: ['{app=\"x\"}']"),
        ]
        let lines = grants.map { name, grant in "  - {token: \(name), token_sha256: \(Self.sha256(name)), \(grant)}\n" }
        let path = folder.write("credentials.yaml", "credentials:\n" + lines.joined())
        let harness = try RouteHarness("auth_enabled: true\nauth: {credentials_file: \(path)}\nlimits: {reject_old_samples: true}")
        #expect(
            await post(harness, "/loki/api/v1/push", Self.oldPush, ["Authorization": "Bearer boss", "X-Scope-OrgID": "a"]).status == 400)
        #expect(await post(harness, "/loki/api/v1/push", Self.oldPush, ["X-Scope-OrgID": "b"]).status == 401)
        for (token, tenants) in [("boss", ["a", ""]), ("a", ["a"]), ("b", []), ("part", [])] {
            #expect(try await listed(harness, ["Authorization": "Bearer \(token)"]).map(\.source.tenant) == tenants, "\(token)")
        }
    }

    private static func sha256(_ text: String) -> String {
        CryptoHash.sha256.hexDigest(Array(text.utf8))
    }

    @Test(arguments: [#"{"streams":[]}"#, #"{"resourceSpans":[{}]}"#, #"{"resourceLogs":[{"instrumentationLibraryLogs":[{}]}]}"#])
    func `an OTLP request with unknown fields instead of records is rejected`(body: String) async throws {
        let harness = try RouteHarness()
        #expect(await post(harness, "/otlp/v1/logs", body).status == 400)
        #expect(
            await post(harness, "/otlp/v1/logs", #"{"resourceLogs":[{"schemaUrl":"x","scopeLogs":[{"logRecords":[]}]}]}"#).status == 200)
    }

    @Test(arguments: [(true, 100), (false, 1)])
    func `equal entries of one push are kept if the limit says so, and a retry counts once`(isKept: Bool, count: Int) async throws {
        let harness = try RouteHarness("limits: {keep_duplicate_entries: \(isKept)}")
        let values = Array(repeating: #"["\#(WallClock.system.now() - .nanosecondsPerSecond)","failed"]"#, count: 100)
        let body = #"{"streams":[{"stream":{"app":"a"},"values":[\#(values.joined(separator: ","))]}]}"#
        for _ in 0..<2 { #expect(await post(harness, "/loki/api/v1/push", body).status == 204) }
        let answer = await harness.get("/loki/api/v1/query?query=" + URLEscape.escaped(#"sum(count_over_time({app="a"}[1h]))"#))
        #expect(answer.text.contains(#","\#(count)"]"#), "\(answer.text)")
    }

    @Test func `_bulk tells clients which items to send again`() async throws {
        let harness = try RouteHarness("limits: {max_global_streams_per_user: 1}")
        let body = ["a", "b", "a"].map { #"{"create":{"_index":"\#($0)"}}\#n{"message":"x"}\#n"# }.joined()
        let answer = await post(harness, "/elasticsearch/_bulk", body)
        let statuses = try JSONValue(parsing: answer.text)["items"]?.array?.map { $0["create"]?["status"]?.integer }
        #expect(answer.status == 200 && statuses == [201, 429, 201], "\(answer.text)")
    }

    @Test func `the response to a large chunk fits Fluent Bit's buffer, and has each status`() async throws {
        let harness = try RouteHarness()
        let body = String(repeating: "{\"create\":{}}\n{\"log\":\"x\"}\n", count: 13_000) + "{\"delete\":{}}\n"
        let answer = await harness.send(.post, "/elasticsearch/a/_bulk", headers: ["User-Agent": "Fluent-Bit"], body: body)
        #expect(answer.text.utf8.count < 500_000)
        let items = try #require(try JSONValue(parsing: answer.text)["items"]?.array)
        #expect(items.first?["create"]?["status"]?.integer == 201)
        #expect(items.last?["delete"]?["status"]?.integer == 400)
    }

    @Test func `documents that are sent to an unknown route are listed`() async throws {
        let harness = try RouteHarness()
        for path in ["/_bulk", "/elasticsearch/logs/event", "/elasticsearch/logs/event/1/_create", "/other"] {
            #expect(await post(harness, path, "{}").status == 404)
        }
        #expect(await harness.get("/elasticsearch/_search").status == 404)
        let found = try await listed(harness)
        #expect(found.map(\.requests) == [3] && found.allSatisfy { $0.message.contains("/elasticsearch/_bulk") })
    }

    @Test func `the requests of a shipper's start succeed, and no other is acknowledged`() async throws {
        let harness = try RouteHarness()
        let requests: [(HTTPRequest.Method, String, Int)] = [
            (.get, "", 200), (.head, "/", 200), (.get, "/_license", 200), (.get, "/_xpack", 200), (.get, "/_cluster/health", 200),
            (.get, "/_ilm/policy/filebeat", 200), (.head, "/_index_template/logstash", 200), (.put, "/_template/fluentd", 200),
            (.put, "/_data_stream/filebeat-8", 200), (.get, "/_ingest/pipeline/nginx", 200), (.head, "/ecs-logstash", 200),
            (.post, "/logs/_update/1", 404), (.post, "/", 404), (.post, "/logs", 404), (.get, "/_search", 404),
        ]
        for (method, path, status) in requests {
            let answer = await harness.send(method, "/elasticsearch" + path)
            #expect(answer.status == status && answer.headers[HTTPField.Name("X-Elastic-Product")!] == "Elasticsearch", "\(method) \(path)")
        }
    }
}
