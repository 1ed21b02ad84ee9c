import HTTPTypes
import Testing

@testable import SigynServer

/// `/otlp/v1/logs` answers by the OTLP specification, in the form of the request.
@Suite struct OTLPRoutesTests {
    private let json = ["Content-Type": "application/json; charset=utf-8"]
    private let protobuf = ["Content-Type": "application/x-protobuf"]

    private func body(_ lines: String...) -> String {
        let records = lines.map { #"{"body":{"stringValue":"\#($0)"}}"# }.joined(separator: ",")
        return #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[\#(records)]}]}]}"#
    }

    private func message(_ line: String) -> [UInt8] {
        func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] { [number << 3 | 2, UInt8(bytes.count)] + bytes }
        return field(1, field(2, field(2, field(5, field(1, Array(line.utf8))))))
    }

    @Test func `what is stored is 200 with an empty message, also when it is nothing`() async throws {
        let harness = try RouteHarness()
        for text in [body("a"), body(), "{}", #"{"resourceLogs":[]}"#] {
            let answer = await harness.send(.post, "/otlp/v1/logs", headers: json, body: text)
            #expect(answer.status == 200 && answer.contentType == "application/json" && answer.text == "{}", "\(text): \(answer.text)")
        }
        for bytes in [message("b"), []] {
            let answer = await harness.send(.post, "/otlp/v1/logs", headers: protobuf, bytes: bytes)
            #expect(answer.status == 200 && answer.contentType == "application/x-protobuf" && answer.text == "", "\(answer.text)")
        }
        #expect(await harness.get("/loki/api/v1/index/stats?query=%7Bservice_name%3D~%22.%2B%22%7D").text.contains(#""entries":2"#))
    }

    @Test func `records that are refused beside others are counted, and the others are stored`() async throws {
        let harness = try RouteHarness("limits: {max_line_size: 10B}")
        let answer = await harness.send(
            .post, "/otlp/v1/logs", headers: json, body: body("short", "a line that is too long", "another one"))
        #expect(answer.status == 200)
        #expect(answer.text.hasPrefix(#"{"partialSuccess":{"rejectedLogRecords":"2","errorMessage":""#), "\(answer.text)")
        #expect(answer.text.contains("max entry size"))
        #expect(await harness.get("/loki/api/v1/index/stats?query=%7Bservice_name%3D~%22.%2B%22%7D").text.contains(#""entries":1"#))
    }

    @Test func `a refused request is a status in the form it came in`() async throws {
        let harness = try RouteHarness("limits: {max_line_size: 10B}")
        let cases: [(headers: [String: String], body: String, status: Int, word: String)] = [
            (json, body("a line that is too long"), 400, "max entry size"), (json, "not json", 400, "OTLP JSON"),
            (json, "", 400, "OTLP JSON"),
            (protobuf, "\n\u{5}x", 400, "unexpected EOF"), ([:], "", 400, "mime"), (["Content-Type": "text/csv"], "", 400, "not supported"),
        ]
        for (headers, body, status, word) in cases {
            let answer = await harness.send(.post, "/otlp/v1/logs", headers: headers, body: body)
            let isJSON = headers == json
            #expect(answer.status == status && answer.text.contains(word), "\(body): \(answer.status) \(answer.text)")
            #expect(answer.contentType == (isJSON ? "application/json" : "application/x-protobuf"), "\(body)")
            #expect(answer.text.hasPrefix(isJSON ? #"{"code":3,"message":""# : "\u{8}\u{3}\u{12}"), "\(answer.text)")
        }
    }

    @Test func `who may try again learns when`() async throws {
        let harness = try RouteHarness("limits: {ingestion_rate_mb: 0.001, ingestion_burst_size_mb: 0.001}")
        let answer = await harness.send(.post, "/otlp/v1/logs", headers: json, body: body(String(repeating: "x", count: 2000)))
        #expect(answer.status == 429 && answer.text.hasPrefix(#"{"code":8,"#), "\(answer.text)")
        #expect(answer.headers[.retryAfter] == "1")
        let starting = try RouteHarness(isOpen: false)
        let early = await starting.send(.post, "/otlp/v1/logs", headers: json, body: body("x"))
        #expect(early.status == 503 && early.headers[.retryAfter] == "1")
    }
}
