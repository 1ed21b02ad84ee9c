import LineReading
import LineStages
import LogEngine
import LogModel
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// `errors` selects the same entries in the head, in segments and in plain mode.
struct ErrorSelectionTests {
    private typealias Example = (isError: Bool, line: String, metadata: [Label])

    private static let detector = LevelDetector(fields: LevelFields.standard)

    private static func identity(of line: String) -> (title: String, variant: [UInt8]) {
        var fingerprint = ErrorFingerprint(findsVariant: true)
        Array(line.utf8).withUnsafeBytes { fingerprint.read($0) }
        return (String(decoding: fingerprint.title, as: UTF8.self), fingerprint.variant)
    }

    private static func expectErrors(of examples: [Example])
        async throws
    {
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for (number, (_, line, metadata)) in examples.enumerated() {
            var entries = EntryColumns()
            for time in 0..<Int64(30) { entries.append(time: time, line: line, metadata: metadata) }
            let labels = Labels([Label("app", "\(number)")])
            try await store.append([StreamBatch(labels: labels, entries: entries)], tenant: "t")
        }
        for isFlushed in [false, true] {
            if isFlushed { try await store.flush() }
            let snapshot = store.snapshot(tenant: "t")
            for (number, example) in examples.enumerated() {
                let all = #"{app="\#(number)"}"#
                let expected = example.isError ? all : all + #" |= "absent""#
                let wanted = try await AutoparseTests.run(expected, over: snapshot).outcome
                for isPlain in [false, true] {
                    let found = try await AutoparseTests.run(
                        all + " | errors", plain: isPlain, over: snapshot)
                    let isRight = found.outcome == wanted
                    #expect(isRight, "plain: \(isPlain), flushed: \(isFlushed), \(example.line)")
                }
            }
        }
    }

    @Test func `failures are errors, and what a visitor causes is none`() async throws {
        let examples = try #require(EntryExamples.named("errors.txt")).map {
            (expected, entry) -> Example in
            let level = Array(entry.utf8).withUnsafeBytes { Self.detector.level(of: $0) }
            return (expected == "error", entry, [Label("detected_level", level.name)])
        }
        try await Self.expectErrors(of: examples)
    }

    @Test func `at the level info, exactly the failed outcomes are errors`() async throws {
        let info = Label("detected_level", "info")
        var examples = try #require(EntryExamples.named("outcomes.txt")).map {
            (expected, entry) -> Example in
            (expected.contains(" failed "), entry, [info])
        }
        for status in ["200", "404", "503"] {
            let request = [info, Label("http_method", "GET"), Label("http_status_code", status)]
            examples.append((status == "503", "served", request))
        }
        try await Self.expectErrors(of: examples)
    }

    @Test(arguments: [
        (
            "HTTP 500",
            "I, [2026-08-20T10:00:05.1 #1]  INFO -- : Completed 500 Internal Server Error in 8ms"
        ),
        ("HTTP 502", #"{"req":{"url":"/a"},"res":{"statusCode":502},"msg":"request errored"}"#),
        ("HTTP 502", #"{"res":{"statusCode":502},"responseTime":3,"msg":"request completed"}"#),
        ("job failed", "2026-08-20T10:00:05Z pid=7 class=MailJob jid=67 elapsed=0.1 INFO: fail"),
        ("job failed", "job=export outcome=failed duration=3s"),
        ("gRPC call failed", #"msg="finished call" grpc.method=Get grpc.code=Internal"#),
    ])
    func `a failure without a reason has a title that says so`(title: String, line: String) {
        #expect(Self.identity(of: line).title == title && BareFailure.isTitle(title))
    }

    @Test(arguments: [
        #"job=export outcome=failed duration=3s error="the disk is full""#,
        #"{"method":"GET","path":"/a","status":500,"msg":"the cart is locked"}"#,
    ])
    func `a failure with a reason keeps it in its title`(line: String) {
        #expect(Self.identity(of: line).title.contains(" is "))
    }

    @Test func `the thread of Sidekiq does not split a group`() {
        let titles = ["zzq", "5di"].map {
            Self.identity(of: "2026-08-20T10:00:05Z pid=7 tid=\($0) WARN: Shop::Closed: no seat")
                .title
        }
        #expect(titles[0] == titles[1])
    }

    @Test func `each task that exceeds its time limit has one group`() {
        func variant(_ task: String) -> [UInt8] {
            Self.identity(of: "ERROR Hard time limit (30s) exceeded for \(task)").variant
        }
        #expect(variant("shop.send[6aff-0365]") == variant("shop.send[71c2-9d41]"))
        #expect(variant("shop.send[6aff-0365]") != variant("shop.export[6aff-0365]"))
    }
}
