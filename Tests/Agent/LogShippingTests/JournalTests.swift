import Glibc
import LogModel
import TestSupport
import Testing

@testable import LogShipping

/// A journal of another machine, read by the system's library.
@Suite struct JournalTests {
    let folder = TemporaryFolder()
    let server = PushReceiver()

    private func config(_ more: String = "") throws -> String {
        mkdir("\(folder.path)/journal", 0o700)
        let unpack = try ChildProcess(
            "/bin/gzip", ["-dc", "\(Repository.root)/Tests/Agent/LogShippingTests/Fixtures/web.journal.gz"],
            output: "\(folder.path)/journal/web.journal",
            error: "/dev/null")
        #expect(unpack.wait() == .status(0))
        return Configuration.text(
            server, state: "\(folder.path)/state", sources: "  - {type: journal, path: '\(folder.path)/journal', max_age: 100000h\(more)}")
    }

    @Test func `entries have unit and severity, boot and process, and come once`() throws {
        let config = try config()
        for _ in 0..<2 {
            let run = try RunningAgent(config)
            try server.wait { $0.count == 3 }
            try run.waitUntilSettled()
            run.stop()
        }
        #expect(server.stored.count == 3)
        let first = try #require(server.stored.first { $0.text == "starting" })
        #expect(first.labels == #"{severity="info", unit="nginx.service"}"# && first.time == 1_782_900_000_123_456_000)
        #expect(
            first.metadata == ["boot": "4b1f3c2d5e6f47a8b9c0d1e2f3a4b5c6", "host": "web-1", "proc": "42", "identifier": "nginx"],
            "\(first.metadata)")
        #expect(server.stored.contains { $0.text == "disk error" && $0.labels == #"{severity="err"}"# })
    }

    @Test func `rules see Promtail's names`() throws {
        let rules =
            "[{source_labels: __journal_priority_keyword, regex: error, action: keep}, {action: labelmap, regex: __journal__(transport)}]"
        let run = try RunningAgent(try config(", builtin_labels: false, relabel_configs: \(rules)"))
        try server.wait { $0.count == 1 }
        run.stop()
        #expect(server.stored.map(\.labels) == [#"{transport="kernel"}"#])
        #expect(run.metrics.records(source: "journal", target: "main") == RecordCounts(read: 3, delivered: 1, dropped: ["relabel": 2]))
    }

    @Test(arguments: ["unit=a.service", "PRIORITY", "=3"]) func `an invalid match is an error`(match: String) {
        #expect(throws: ConfigError.self) { try Configuration.read(try config(", matches: ['\(match)']")) }
    }

    @Test func `a file that is truncated while it is read does not end the agent`() throws {
        // Backpressure holds the agent in the middle of the file until its first push is answered.
        let path = "\(folder.path)/journal/web.journal"
        let truncating = PushReceiver { number, _ in
            if number == 0 { File.truncate(path) }
            return PushReceiver.Answer(204)
        }
        defer { truncating.stop() }
        let text = try config().replacing(server.url, with: truncating.url + "\n    memory: 1").replacing("age: 50ms", with: "bytes: 1")
        let agent = try ProcessTests.start(text, folder, 0)
        try agent.waitUntil { agent.error.contains("truncated") }
        agent.send(SIGTERM)
        #expect(agent.wait() == .status(0) && agent.error.contains("a journal file was truncated"), "\(agent.error)")
    }

    @Test func `matches choose, and json keeps every field`() throws {
        let run = try RunningAgent(try config(", matches: [PRIORITY=3], json: true"))
        try server.wait { $0.count == 1 }
        run.stop()
        #expect(server.stored[0].text.contains(#""MESSAGE":"disk error""#) && server.stored[0].text.contains(#""_TRANSPORT":"kernel""#))
    }
}
