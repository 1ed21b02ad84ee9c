import HTTPTypes
import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import SigynServer

/// A line that was written twice is stored twice. A retry counts once where an ID or a fine timestamp shows it.
@Suite struct RepetitionTests {
    enum Input: CaseIterable {
        case bulk, wholeBulk, document, jsonLines, otlp
    }

    private struct Entry {
        var time: Timestamp
        var text = "wrong code"
        var identifier: String?
    }

    private let second = (WallClock.system.now() / .nanosecondsPerSecond - 30) * .nanosecondsPerSecond
    private let json = ["Content-Type": "application/json"]

    private func send(_ entries: [Entry], as input: Input, to harness: RouteHarness) async {
        func document(_ entry: Entry) -> String {
            #"{"@timestamp":\#(entry.time),"\#(input == .wholeBulk ? "MESSAGE" : "message")":"\#(entry.text)"}"#
        }
        func action(_ entry: Entry) -> String { entry.identifier.map { #"{"index":{"_id":"\#($0)"}}"# } ?? #"{"index":{}}"# }
        func record(_ entry: Entry) -> String {
            let attribute = entry.identifier.map { #"{"key":"log.record.uid","value":{"stringValue":"\#($0)"}}"# } ?? ""
            return #"{"timeUnixNano":"\#(entry.time)","body":{"stringValue":"\#(entry.text)"},"attributes":[\#(attribute)]}"#
        }
        let requests: [(path: String, body: String)]
        switch input {
        case .bulk, .wholeBulk: requests = [("/elasticsearch/door/_bulk", entries.map { "\(action($0))\n\(document($0))\n" }.joined())]
        case .document: requests = entries.map { ("/elasticsearch/door/_doc/\($0.identifier ?? "")", document($0)) }
        case .jsonLines: requests = [("/sigyn/api/v1/push?job=door", entries.map(document).joined(separator: "\n"))]
        case .otlp:
            let records = entries.map(record).joined(separator: ",")
            requests = [("/otlp/v1/logs", #"{"resourceLogs":[{"scopeLogs":[{"logRecords":[\#(records)]}]}]}"#)]
        }
        for (path, body) in requests {
            let answer = await harness.send(.post, path, headers: json, body: body)
            #expect([200, 201, 204].contains(answer.status), "\(input): \(answer.text)")
        }
    }

    /// Oldest first.
    private func stored(_ harness: RouteHarness) async throws -> [(time: Timestamp, line: String)] {
        let answer = await harness.get("/loki/api/v1/query_range?limit=1000&query=" + URLEscape.escaped(#"{service_name=~".+"}"#))
        let response = try JSONValue(parsing: answer.text)
        var entries: [(time: Timestamp, line: String)] = []
        for stream in response["data"]?["result"]?.array ?? [] {
            for value in stream["values"]?.array ?? [] {
                let time: String = value[0]?.string ?? ""
                let line: String = value[1]?.string ?? ""
                entries.append((Timestamp(time) ?? 0, line))
            }
        }
        return entries.sorted { $0.time < $1.time }
    }

    @Test(arguments: Input.allCases, SeededRandom.seeds(2))
    func `lines of one second keep their number, order and second, however they are batched`(input: Input, seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let harness = try RouteHarness()
        var texts: [String] = []
        for _ in 0..<8 {
            let count = Int.random(in: 1...3, using: &random)
            let batch = (0..<count).map { _ in Entry(time: second, text: Bool.random(using: &random) ? "opened" : "closed") }
            texts += batch.map(\.text)
            await send(batch, as: input, to: harness)
        }
        let found = try await stored(harness)
        #expect(found.map { $0.line.contains("opened") ? "opened" : "closed" } == texts, "seed \(seed)")
        #expect(found.allSatisfy { (second..<second + .nanosecondsPerSecond).contains($0.time) }, "seed \(seed)")
    }

    @Test(arguments: Input.allCases) func `lines of one millisecond that are sent one by one are kept`(input: Input) async throws {
        let harness = try RouteHarness()
        let time = second + 5_000_000
        for _ in 0..<3 { await send([Entry(time: time)], as: input, to: harness) }
        #expect(try await stored(harness).map { $0.time / 1_000_000 } == Array(repeating: time / 1_000_000, count: 3))
    }

    @Test(arguments: [Input.bulk, .wholeBulk, .jsonLines, .otlp])
    func `a retried batch with fine timestamps counts once, with its repetitions`(input: Input) async throws {
        let harness = try RouteHarness()
        let times = [1_000_000, 1_000_000, 2_000_000].map { second + $0 }
        for _ in 0..<2 { await send(times.map { Entry(time: $0) }, as: input, to: harness) }
        #expect(try await stored(harness).map(\.time) == [times[0], times[0] + 1, times[2]])
    }

    @Test(arguments: [Input.bulk, .wholeBulk, .document, .otlp]) func `an ID decides what is one entry`(input: Input) async throws {
        let harness = try RouteHarness()
        for identifiers in [["a"], ["b", "b"], ["a", "c"]] {
            await send(identifiers.map { Entry(time: second, identifier: $0) }, as: input, to: harness)
        }
        #expect(try await stored(harness).map(\.time) == [second, second, second])
    }

    @Test(arguments: [Input.bulk, .wholeBulk, .jsonLines, .otlp])
    func `only a repetition moves, also in a retry`(input: Input) async throws {
        let harness = try RouteHarness()
        let time = second + 1_000_000
        let entries = ["frame", "cause", "frame", "next"].map { Entry(time: time, text: $0) }
        for _ in 0..<2 { await send(entries, as: input, to: harness) }
        let found = try await stored(harness)
        #expect(found.map { $0.time - time } == [0, 0, 0, 1])
        #expect(found.first { $0.line.contains("next") }?.time == time)
    }

    @Test func `equal OTLP records without a time are all stored`() async throws {
        let harness = try RouteHarness()
        await send([Entry(time: 0), Entry(time: 0)], as: .otlp, to: harness)
        #expect(try await stored(harness).count == 2)
    }

    @Test func `every spelling of the document routes stores`() async throws {
        let harness = try RouteHarness()
        for path in ["/_bulk/?pipeline=p", "/a/_bulk/", "/a/_doc/_bulk"] {
            let answer = await harness.send(.post, "/elasticsearch" + path, body: "{\"index\":{}}\n{\"log\":\"x\"}\n")
            #expect(answer.status == 200, "\(path)")
        }
        for path in ["/a/_doc", "/a/_doc/7", "/a/_create/7"] {
            let answer = await harness.send(.put, "/elasticsearch" + path, body: "{\r\n  \"message\": \"x\"\r\n}\r\n")
            #expect(answer.status == 201 && answer.text.hasPrefix(#"{"_index":"a","_id":"#), "\(path): \(answer.text)")
        }
        for body in ["", "\n", "[]", "{}\n{\"index\":{}}\n{}"] {
            #expect(await harness.send(.post, "/elasticsearch/a/_doc", body: body).status == 400, "\(body)")
        }
        #expect(try await stored(harness).map(\.line) == Array(repeating: "x", count: 6))
    }
}
