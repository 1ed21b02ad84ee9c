import LogModel
import TestSupport
import Testing

@testable import LokiAPI

/// The bodies of `_bulk`, and plain lines.
@Suite struct DocumentTests {
    private static let now = PushSamples.now
    private static let action = #"{"create":{}}"#

    private func request(_ query: String, _ encoding: String?, _ limits: PushLimits) throws(APIError) -> LineRequest {
        try LineRequest(query: query, contentEncoding: encoding, limits: limits, options: PushDecodeOptions(), now: Self.now)
    }

    private func bulk(_ lines: [String], query: String = "", limits: PushLimits = PushLimits()) throws -> DecodedPush {
        let request = try request(query, nil, limits)
        return try Array(lines.joined(separator: "\n").utf8).withUnsafeBytes { try BulkRequest.decode(request, body: $0, index: "logs") }
    }

    private func lines(_ body: [UInt8], query: String = "job=a", encoding: String? = nil) throws -> DecodedPush {
        let request = try request(query, encoding, PushLimits())
        return try body.withUnsafeBytes { try request.decodeLines(body: $0, contentType: nil) }
    }

    @Test func `an ECS document gives the line, the time, labels and metadata`() throws {
        let push = try bulk([
            #"{"index":{"_index":"shop","_id":"7","pipeline":"p"}}"#,
            #"{"timestamp":"x","@timestamp":"2026-08-17T22:53:20.5+02:00","message":"a\nb","service":{"name":"cart"},"host.name":"h","#
                + #""http":{"status":502,"ok":false,"none":null},"tags":["a", 1]}"#,
        ])
        #expect(push.streams.map { "\($0.labels)" } == [#"{host_name="h", index="shop", service_name="cart"}"#])
        let metadata = [
            Label("_id", "7"), Label("http_ok", "false"), Label("http_status", "502"), Label("tags", #"["a", 1]"#), Label("timestamp", "x"),
        ]
        #expect(push.streams.map(PushSamples.rows) == [[.init(Self.now + 500_000_000, "a\nb", metadata)]])
    }

    @Test func `the URL overrides the fields`() throws {
        let query = "refresh=true&_message_fields=text,msg&_time_fields=at&_label_fields=app=k.app,env"
        let push = try bulk([Self.action, #"{"msg":"m","at":1787000001.25,"k":{"app":"a"},"env":"e","message":"x"}"#], query: query)
        #expect(push.streams.map { "\($0.labels)" } == [#"{app="a", env="e"}"#])
        let metadata = [Label("_index", "logs"), Label("message", "x")]
        #expect(push.streams.map(PushSamples.rows) == [[.init(Self.now + 1_250_000_000, "m", metadata)]])
    }

    @Test(arguments: [
        #"{"msg":"no message"}"#, #"{"message":{"a":1}}"#, #"{"message":"m","名":1}"#, #"{"message":"m","a":1,"b":2,"c":3}"#,
        #"{"message":"m","a":"\#(String(repeating: "x", count: 100))"}"#, #"{"message":"m","\#(String(repeating: "k", count: 300))":1}"#,
    ])
    func `a document that cannot be split is the line`(document: String) throws {
        var limits = PushLimits()
        limits.maxStructuredMetadataEntriesCount = 2
        limits.maxStructuredMetadataSize = 100
        #expect(try bulk([Self.action, document], limits: limits).streams.map(PushSamples.rows) == [[.init(Self.now + 1, document)]])
    }

    @Test(arguments: ["namespace_name", "pod_namespace", "namespace"])
    func `the Kubernetes fields of Fluent Bit, Vector and Filebeat give the same entry`(field: String) throws {
        let push = try bulk([Self.action, #"{"log":"paid","kubernetes":{"\#(field)":"shop","container_name":"web"}}"#])
        #expect(push.streams.map { "\($0.labels)" } == [#"{container="web", index="logs", namespace="shop"}"#])
        #expect(push.streams.map(PushSamples.rows) == [[.init(Self.now + 1, "paid")]])
    }

    @Test func `a whole document keeps the ID of its action`() throws {
        let document = #"{"MESSAGE":"m","_id":"own"}"#
        let push = try bulk([#"{"index":{"_id":"7"}}"#, document])
        #expect(push.streams.map(PushSamples.rows) == [[.init(Self.now + 1, document, [Label("_id", "7")])]])
    }

    @Test func `the response names the index and ID of each item`() throws {
        let push = try bulk([#"{"index":{"_index":"a\"b","_id":"\u00fc"}}"#, "{}", Self.action, "{}", #"{"delete":{"_id":3}}"#])
        let response = BulkResponse.items(try #require(push.items), rejections: push.rejections, milliseconds: 1, firstIdentifier: 50)
        let results = try #require(JSONValue(parsing: response)["items"]?.array).map { $0.object?.first?.value }
        #expect(results.map { $0?["_index"]?.string } == ["a\"b", "logs", "logs"])
        #expect(results.map { $0?["_id"]?.string } == ["ü", "51", "3"])
    }

    @Test(arguments: [
        ("2026-08-17T21:53:20.5+01", "2026-08-17T20:53:20.5Z"), ("2026-08-17T20:53Z", "2026-08-17T20:53:00Z"),
        ("2026-08-17 17:53-0300", "2026-08-17T20:53:00Z"), ("2026-08-17T20", "2026-08-17T20:00:00Z"),
        ("2026-08-17", "2026-08-17T00:00:00Z"), ("2026-08-17T2", ""), ("2026-08-17T20:53+1", ""), ("the day before", ""),
        ("2026-08-17 22:53:20 +0200", "2026-08-17T20:53:20Z"), ("2026-08-17 20:53:20.5 UTC", "2026-08-17T20:53:20.5Z"),
    ])
    func `the short forms of a timestamp are read`(text: String, whole: String) {
        #expect(Array(text.utf8).withUnsafeBytes(DocumentTime.read) == RFC3339(whole, .go)?.timestamp)
    }

    @Test func `Vector's compressions are accepted`() throws {
        let text = Array("paid".utf8)
        // One stored block between zlib's header and checksum.
        let zlib: [UInt8] = [0x78, 0x01, 0x01, 0x04, 0x00, 0xFB, 0xFF] + text + [0x04, 0x1D, 0x01, 0x9F]
        for (encoding, body) in [("zlib", zlib), ("snappy", Snappy.encode(text))] {
            #expect(try lines(body, encoding: encoding).streams.map(PushSamples.rows) == [[.init(Self.now + 1, "paid")]])
        }
    }

    @Test func `deep nesting costs no stack`() throws {
        let deep = String(repeating: #"{"a":"#, count: 200_000) + "1" + String(repeating: "}", count: 200_000)
        #expect(try bulk([Self.action, deep]).entryCount == 1)
    }

    @Test(arguments: [[""], ["x"], [#"{"message":"no action"}"#], [action], [#"{"create":{},"index":{}}"#, "{}"], [action + "{}", "{}"]])
    func `an invalid action rejects the request`(lines: [String]) {
        #expect(#expect(throws: APIError.self) { try bulk(lines) }?.status == 400)
    }

    @Test(arguments: SeededRandom.seeds(50)) func `each item has the status of its own document`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var limits = PushLimits()
        limits.maxLabelValueLength = 20
        limits.rejectOldSamples = true
        var body: [String] = []
        var expected: [String] = []
        for number in 0..<30 {
            let host = Int.random(in: 0..<3, using: &random)
            let good = #""message":"\#(number)","host":{"name":"h\#(host)"}"#
            let kinds: [(lines: [String], error: String)] = [
                ([Self.action, "{\(good)}"], host == 2 ? "es_rejected_execution_exception" : ""),
                ([Self.action, #"{\#(good),"@timestamp":"2001-01-01T00:00:00Z"}"#], "greater_than_max_sample_age"),
                ([Self.action, #"{\#(good),"service.name":"a name that is too long"}"#], "label_value_too_long"),
                ([Self.action, "{\(good)"], "invalid_document"), ([#"{"delete":{}}"#], "unsupported_action"),
                ([#"{"update":{}}"#, "{\(good)}"], "unsupported_action"),
            ]
            let kind = kinds[max(0, Int.random(in: -3..<kinds.count, using: &random))]
            body += kind.lines
            expected.append(kind.error)
        }
        var push = try bulk(body, limits: limits)
        _ = PushValidator(limits).validate(&push, now: Self.now)
        push.removeStreams { $0.labels["host_name"] == "h2" ? (.streamLimit, APIError(429, "wait")) : nil }
        let response = try JSONValue(parsing: BulkResponse.items(try #require(push.items), rejections: push.rejections, milliseconds: 1))
        #expect(response["items"]?.array?.map { $0.object?.first?.value["error"]?["type"]?.string ?? "" } == expected, "seed \(seed)")
        let stored = push.streams.flatMap(PushSamples.rows).compactMap { Int($0.line) }
        #expect(stored.sorted() == expected.indices.filter { expected[$0].isEmpty }, "seed \(seed)")
    }

    @Test func `lines are stored as they are, in their order`() throws {
        let json = #"{"time":"2026-08-17T20:53:19Z","message":"m"}"#
        let body = Array("\u{FEFF}first\r\n\n \n  second \n\(json)\n{\"time\":1787000009,\n{\"time\":0.5}".utf8)
        let rows: [PushSamples.Row] = [
            .init(Self.now + 1, "first"), .init(Self.now + 2, "  second "), .init(Self.now - .nanosecondsPerSecond, json),
            .init(Self.now + 3, #"{"time":1787000009,"#), .init(Self.now + 4, #"{"time":0.5}"#),
        ]
        #expect(try lines(body).streams.map(PushSamples.rows) == [rows])
        #expect(try lines(PushSamples.gzip(body), encoding: "gzip").streams.map(PushSamples.rows) == [rows])
    }

    @Test func `a field of a JSON line replaces the label of the URL`() throws {
        let push = try lines(Array("{\"svc\":\"b\"}\nplain".utf8), query: "job=a&env=x%20y&_label_fields=job=svc")
        #expect(push.streams.map { "\($0.labels)" } == [#"{env="x y", job="b"}"#, #"{env="x y", job="a"}"#])
    }

    @Test func `a body that is no text, and an invalid URL, are rejected`() {
        let text = Array("x".utf8)
        let cases = [
            ([], "a=b"), (PushSamples.gzip(text), "a=b"), ([0xFF, 0xFE, 0x78, 0], "a=b"), (text, "a-b=c"), (text, "a=b&a=c"),
            (text, "_typo=1"), (text, "_label_fields=1=a"), (text, "_time_fields=."),
        ]
        for (body, query) in cases { #expect(#expect(throws: APIError.self) { try lines(body, query: query) }?.status == 400, "\(query)") }
    }
}
