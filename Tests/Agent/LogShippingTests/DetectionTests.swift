import Glibc
import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

@Suite struct DetectionTests {
    static let fixtures = "\(Repository.root)/Tests/Agent/LogShippingTests/Fixtures/applications"
    static let traceID = "4bf92f3577b34da6a3ce929d0e0e4736"
    /// 2026-12-28T23:35:00Z: the fixtures were written in the 40 minutes after it.
    static let start: Timestamp = 1_798_500_900 * .nanosecondsPerSecond
    static let modified = start + 3600 * .nanosecondsPerSecond

    let folder = TemporaryFolder(isolated: true)

    /// Reads a file as `logship once` does.
    private func read(_ text: String, source: String = "detect: {location: Europe/Berlin}", modified: Timestamp = modified) throws
        -> [Record]
    {
        let path = folder.write("app.log", text)
        let time = timespec(tv_sec: Int(modified / .nanosecondsPerSecond), tv_nsec: 0)
        utimensat(AT_FDCWD, path, [time, time], 0)
        let config = try Configuration.read("targets: [{url: http://h}]\nsources: [{type: stdin, \(source)}]")
        var world = Listener().world
        world.clock = WallClock(now: { modified }, monotonic: { 0 })
        var records: [Record] = []
        let backfill = Backfill(
            config, source: config.sources[0], delivery: try Delivery([], world: world, metrics: Metrics()), show: { records.append($0) })
        backfill.historyDirectory = "\(folder.path)/history"
        let report = backfill.read(path) { _, _ in }
        #expect(report.failure == nil && report.records == records.count)
        return records
    }

    private func texts(_ records: [Record]) -> [String] { records.map { String(decoding: $0.line, as: UTF8.self) } }

    private func levels(_ records: [Record]) -> String { records.map { $0.metadata["detected_level"] ?? "-" }.joined(separator: " ") }

    @Test(arguments: TemporaryFolder.entries(fixtures).sorted())
    func `the output of a library gets its times, levels, stack traces and trace ID`(name: String) throws {
        let usual = "info warn error info"
        let crashing = ["python-asctime", "jul", "logback", "ruby", "serilog", "serilog-console", "slog-default"]
        let others = [
            "gunicorn": "info info info info info error - info info info", "uvicorn": "info info error info info info",
            "node-crash": "- error", "php-crash": "- error",
        ]
        let untimed = ["python", "uvicorn", "winston", "winston-color", "node-crash"]
        let kind = String(name.dropLast(".log".count))
        let text = try #require(textOfFile("\(Self.fixtures)/\(name)"))
        let records = try read(text)
        #expect(texts(records).joined(separator: "\n") + "\n" == text)
        #expect(levels(records) == others[kind] ?? (crashing.contains(kind) ? usual + " error" : usual))
        let base = untimed.contains(kind) ? Self.modified : Self.start
        #expect(records.allSatisfy { (base..<base + 2400 * .nanosecondsPerSecond).contains($0.time) }, "\(records.map(\.time))")
        let traceIDs = records.indices.map { $0 == 1 && others[kind] == nil ? Self.traceID : nil }
        #expect(records.map { $0.metadata["trace_id"] } == traceIDs)
    }

    @Test(arguments: [
        ("2026-12-28 12:00:00 [info] ERROR shop - a thread named info", "error"), ("2026-12-28 12:00:00 GET /ERROR/page", "-"),
        ("2026-12-28 12:00:00 no error here", "-"), ("2026-12-28T12:00:00Z  INFO 7 --- [main] ERROR is a word", "info"),
        (#"{"msg":"saved","err":null,"context":{"level":"error"}}"#, "-"), (#"{"level":"info","level":"error"}"#, "info"),
        (#"{"levelno":40}"#, "error"), ("time=2026-12-28T12:00:00Z level=WARN+2 msg=x", "warn"), (" INFO [main] padded", "info"),
        ("error connecting to the bank", "-"), ("[WARN] 2026-12-28 12:00:00 x", "warn"), ("fail: Shop.Payments[0]", "error"),
    ])
    func `only a stated level counts`(line: String, level: String) throws { #expect(levels(try read(line + "\n")) == level) }

    @Test(arguments: [
        ("2026-07-01 12:00:00,5 INFO summer", "2026-07-01T10:00:00.5Z"), ("2026-12-28 12:00:00 -1234 items", "2026-12-28T11:00:00Z"),
        ("23:50:00.000 [main] INFO yesterday", "2026-12-28T22:50:00Z"), ("Dec 31 23:00:00 host app: last year", "2025-12-31T22:00:00Z"),
        ("Dec 28, 2026 1:00:00\u{202F}PM Shop main", "2026-12-28T12:00:00Z"), (#"{"ts":1.7985e9}"#, "2026-12-28T23:20:00Z"),
        // These keep the file's time.
        (#"{"time":0.25}"#, nil), ("00:01:02 elapsed", nil), ("2026-02-30 12:00:00 INFO x", nil), ("2027-01-01 12:00:00 INFO future", nil),
    ])
    func `timestamps are read in their zone, and implausible ones are not`(line: String, time: String?) throws {
        #expect(try read(line + "\n").map(\.time) == [time.flatMap { RFC3339($0, .go)?.timestamp } ?? Self.modified + 1])
    }

    @Test(arguments: ["python", "node", "java", "rust"])
    func `each crash of a runtime is one error, apart from the line before`(name: String) throws {
        let text = try #require(textOfFile("\(Self.fixtures)/../crashes/\(name).log"))
        let crashes = text.split(separator: "\n").count { $0.hasSuffix(" INFO started") }
        let records = try read(text)
        #expect(levels(records) == Array(repeating: "info error", count: crashes).joined(separator: " "), "\(texts(records))")
        // A crash may begin with an empty line, or with the JVM's `#`.
        let messages = texts(records).filter { $0.contains(" INFO started") }
        #expect(messages.allSatisfy { $0.split(separator: "\n").dropFirst().allSatisfy { $0 == "#" } })
    }

    /// A line, its time in UTC on 2026-12-28, and its level.
    private static let formats: [(String, String, String)] = [
        ("2026-12-28 12:00:00.123 PST [7] LOG:  statement: select 'FATAL'", "20:00:00.123", "info"),
        ("2026-12-28 12:00:00 CEST [7] a@b ERROR:  no table", "10:00:00", "error"),
        ("2026-12-28 12:00:00.123 -03 [7] FATAL:  no role", "15:00:00.123", "fatal"),
        ("2026-12-28 12:00:00 -03:10.0.0.1(5):a@b:[7]:LOG:  ready", "15:00:00", "info"),
        ("2026-12-28 12:00:00+04 INFO x", "08:00:00", "info"), ("2026-12-28 12:00:00 -12 degrees", "11:00:00", "-"),
        ("2026-12-28 12:00:00 GMT+3 WARN x", "09:00:00", "warn"), ("2026-12-28 12:00:00 CST INFO x", "18:00:00", "info"),
        ("[28-Dec-2026 12:00:00 America/Argentina/Buenos_Aires] PHP Warning:  x", "15:00:00", "warn"),
        ("[28-Dec-2026 12:00:00 Europe/Nowhere] PHP Warning:  x", "11:00:00", "warn"),
        (#"{"time":"2026-12-28 12:00:00 JST","level":"info"}"#, "03:00:00", "info"),
        ("7:M 28 Dec 2026 12:00:00.123 # no memory", "11:00:00.123", "warn"),
        ("[Nest] 7  - 12/28/2026, 1:00:00 PM   ERROR [Shop] failed", "12:00:00", "error"),
        ("[Nest] 7  - 28.12.2026, 13:00:00     LOG [Shop] ready", "12:00:00", "info"),
        ("[Mon Dec 28 12:00:00.123456 2026] [core:error] [pid 7] AH00037: x", "11:00:00.123456", "error"),
        ("Mon Dec 28 12:00:00 EST 2026 WARN x", "17:00:00", "warn"), ("Mon, 28 Dec 2026 12:00:00 GMT INFO x", "12:00:00", "info"),
        ("26/12/28 12:00:00 WARN Executor: x", "11:00:00", "warn"), ("12/28/26 12:00:00 INFO x", "11:00:00", "info"),
        ("E1228 12:00:00.000001       7 a.go:1] x", "11:00:00.000001", "error"), ("I20261228 12:00:00.5 7 a.cc:1] x", "11:00:00.5", "info"),
        (#"{"t":{"$date":"2026-12-28T12:00:00.123+00:00"},"s":"W",  "c":"NETWORK"}"#, "12:00:00.123", "warn"),
        (#"[GIN] 2026/12/28 - 12:00:00 | 500 |  1.2ms |  ::1 | GET "/""#, "11:00:00", "error"),
        ("[pid: 7|app: 0|req: 1/1] ::1 () {3 vars in 6 bytes} [Mon Dec 28 12:00:00 2026] GET / => (HTTP/1.1 200) 2", "11:00:00", "info"),
        ("2026-12-28T12:00:00.123456Z 0 [System] [MY-010116] [Server] starting", "12:00:00.123456", "info"),
        ("timestamp='2026-12-28T12:00:00Z' event='no level=info' level='error'", "12:00:00", "error"),
    ]

    @Test(arguments: formats) func `a line with a header is an entry with its own time and level`(line: String, time: String, level: String)
        throws
    {
        let records = try read("2026-12-28T01:00:00Z INFO before\n\(line)\n")
        #expect(levels(records) == "info \(level)")
        #expect(records.last?.time == RFC3339("2026-12-28T\(time)Z", .go)?.timestamp)
    }

    @Test func `the configured zone decides what an ambiguous abbreviation means`() throws {
        let records = try read("2026-12-28 12:00:00 CST [7] LOG:  ready\n", source: "detect: {location: Asia/Shanghai}")
        #expect(records.map(\.time) == [RFC3339("2026-12-28T04:00:00Z", .go)?.timestamp])
    }

    @Test func `an old date whose order is unknown is not guessed`() throws {
        #expect(try read("03/04/2026 12:00:00 INFO x\n").map(\.time) == [Self.modified + 1])
    }

    private static let traceback = "Traceback (most recent call last):\n  File \"a.py\", line 1, in pay\n"
    /// The entries of a file, and their levels.
    private static let joinings: [([String], String)] = [
        (["ERROR:    failed\n\(traceback)db.Error: no table\n[SQL: select 1]\n(Background)", "INFO:     done"], "error info"),
        (["ERROR:root:x\n\(traceback)ValueError: 20 errors" + String(repeating: "\nid\n  required", count: 20)], "error"),
        (["\(traceback)UniqueViolation: duplicate\nDETAIL:  Key (id)=(1)\n{\"code\":7}", "ERROR:root:next"], "error error"),
        (["shop ERROR failed\n\(traceback)KeyError: 1", "shop ERROR again", "shop INFO done"], "error error info"),
        (["12:00:00 ERROR x\n  + Exception Group \(traceback)  +-+---- 1 ----\n    +------", "12:00:01 INFO y"], "error info"),
        (["12:00:00 INFO retrying\njava.io.IOException: closed\n\tat A.b(A.java:1)"], "info"),
        (["12:00:00 INFO ready", "TypeError: x\n    at pay (/a.js:1:1)"], "info error"),
        (["12:00:00 INFO ready", "[main] ERROR shop - failed", "ERRO[0001] failed"], "info error error"),
        (["12:00:00 INFO ready", "run.sh: line 3:    7 Killed                  shop"], "info error"),
        (["12:00:00 INFO ready", "/a.py:1: DeprecationWarning: old\n  pay()"], "info warn"),
        (["12:00:00 INFO settings:\nthreshold: ERROR\nWHERE level IN ('ERROR', 'WARN')"], "info"),
        (["[debug] QUERY OK source=\"users\" db=1ms\nSELECT u0.\"id\" FROM \"users\" AS u0 []", "[info] Sent 200"], "debug info"),
        ([#"[GIN] 2026/12/28 - 12:00:00 | 404 | 1ms | ::1 | GET "/""#, "\(traceback)KeyError: 1"], "warn error"),
        (["Mon Dec 28 12:00:00 2026 - reloading\nits second line"], "-"),
        (["12:00:00 INFO due:\n 2026-12-28 12:00:00 order 7", " 2026-12-28 12:00:01 ERROR failed"], "info error"),
    ]

    @Test(arguments: [
        "munmap_chunk(): invalid pointer", "corrupted size vs. prev_size", "Trace/breakpoint trap (core dumped)", "Out of memory!",
        "exec /shop: exec format error", "/bin/sh: 1: shop: not found", "run.sh: line 3: shop: command not found",
        "shop: error while loading shared libraries: libz.so.1: cannot open shared object file", "Died at shop.pl line 3.",
        "OpenJDK 64-Bit Server VM warning: INFO: os::commit_memory(0x1, 2, 0) failed; error='Not enough space' (errno=12)",
        "lua: shop.lua:1: declined\nstack traceback:\n\t[C]: in ?", "Error in pay() : declined\nExecution halted",
        "[E 12:00:01.123 ServerApp] declined", "<3>declined", "Error response from daemon: no such container",
    ])
    func `a failure that bypasses the logger is an error of its own`(failure: String) throws {
        let entries = ["2026-12-28 12:00:00 INFO ready", failure, "2026-12-28 12:00:02 INFO ready"]
        let records = try read(entries.joined(separator: "\n") + "\n")
        #expect(texts(records) == entries)
        #expect(levels(records) == "info error info")
    }

    @Test(arguments: joinings) func `messages stay whole, and errors are not joined to other entries`(entries: [String], levels: String)
        throws
    {
        let records = try read(entries.joined(separator: "\n") + "\n")
        #expect(texts(records) == entries)
        #expect(self.levels(records) == levels)
    }

    @Test func `the reports of Lambda get the same fields as text and as JSON, with detection and from CloudWatch`() throws {
        let identifier = "6f1d0c1e-1111-2222-3333-444455556666"
        let text =
            "REPORT RequestId: \(identifier)\tDuration: 30.5 ms\tBilled Duration: 31 ms\tMemory Size: 128 MB\tMax Memory Used: 127 MB\t"
            + "Init Duration: 9.5 ms\tStatus: error\tError Type: Runtime.OutOfMemory\t"
        let json =
            #"{"type":"platform.report","record":{"requestId":"\#(identifier)","metrics":{"durationMs":30.5,"billedDurationMs":31,"#
            + #""memorySizeMB":128,"maxMemoryUsedMB":127,"initDurationMs":9.5},"status":"error","errorType":"Runtime.OutOfMemory"}}"#
        let expected = [
            "request_id": identifier, "duration_ms": "30.5", "billed_duration_ms": "31", "memory_size_mb": "128",
            "max_memory_used_mb": "127", "init_duration_ms": "9.5", "status": "error", "error_type": "Runtime.OutOfMemory",
        ]
        for line in [text, json] {
            let detected = try #require(try read(line + "\n").first)
            #expect(levels([detected]) == "error")
            var event = Record()
            var parser = LineParser(.auto)
            _ = Array(line.utf8).withUnsafeBytes { parser.parse(event: $0, into: &event) }
            #expect(event.metadata.count == expected.count)
            for (name, value) in expected { #expect(detected.metadata[name] == value && event.metadata[name] == value, "\(name)") }
        }
    }

    @Test func `a container's streams are joined apart, and its own time beats one without a zone`() throws {
        let lines = [
            "stderr F 2026-12-28 15:00:00 ERROR failed", "stdout F GET /cart", "stderr F \tat Shop.pay(Shop.java:2)",
            "stdout F 2026-12-28T22:00:00Z INFO zoned",
        ]
        let records = try read(lines.map { "2026-12-28T23:35:00Z \($0)\n" }.joined(), source: "format: cri, detect: true")
        #expect(
            Set(texts(records)) == [
                "2026-12-28 15:00:00 ERROR failed\n\tat Shop.pay(Shop.java:2)", "GET /cart", "2026-12-28T22:00:00Z INFO zoned",
            ])
        #expect(records.map { $0.time / .nanosecondsPerSecond - Self.start / .nanosecondsPerSecond }.sorted() == [-5700, 0, 0])
    }

    @Test func `a long stack trace is split, not truncated`() throws {
        let text = "ERROR: failed\n" + String(repeating: "  at " + String(repeating: "x", count: 1000) + "\n", count: 600)
        let records = try read(text)
        #expect(records.count == 3 && texts(records).joined(separator: "\n") + "\n" == text)
    }

    @Test func `a source without the setting detects nothing`() throws {
        let records = try read("2026-12-28 12:00:00 ERROR x\n  at y\n", source: "detect: false")
        #expect(records.map(\.time) == [Self.modified + 1, Self.modified + 2] && levels(records) == "- -")
    }

    @Test(arguments: ["python", "winston", "logback", "pino", "php-crash"])
    func `a second run on a grown file repeats the entries exactly, and keeps equal ones apart`(name: String) throws {
        let text = try #require(textOfFile("\(Self.fixtures)/\(name).log"))
        let first = try read(text).map(RecordText.json)
        let second = try read(text + text, modified: Self.modified + 2 * UTCDay.nanoseconds).map(RecordText.json)
        #expect(Array(second.prefix(first.count)) == first)
        #expect(Set(second).count == 2 * first.count)
    }

    @Test func `the last of equal lines is not taken for the first`() throws {
        #expect(Set(try read(String(repeating: "2026-12-28 12:00:00 INFO retry\n", count: 3)).map(\.time)).count == 3)
    }

    @Test func `mutated logs lose no text`() throws {
        var random = SeededRandom(seed: 1)
        let names = TemporaryFolder.entries(Self.fixtures).sorted()
        var lines = names.flatMap { bytesOfFile("\(Self.fixtures)/\($0)")?.split(separator: 0x0A) ?? [] }
        lines += Self.formats.map { ArraySlice($0.0.utf8) }
        let mutated = (0..<4000).map { _ in
            var line = Array(lines.randomElement(using: &random)!)
            for _ in 0..<Int.random(in: 0...3, using: &random) {
                line[Int.random(in: 0..<min(line.count, 40), using: &random)] = #"09:[]{}"\ ,.-"#.utf8.randomElement(using: &random)!
            }
            return String(decoding: line.prefix(Int.random(in: 1...2 * line.count, using: &random)), as: UTF8.self)
        }
        let text = "first\n" + mutated.joined(separator: "\n") + "\n" + #"{"log":"# + String(repeating: "[", count: 100_000)
        #expect(texts(try read(text)).joined(separator: "\n") == text)
    }

    @Test func `the position passes all sent lines of both streams, but no partial line`() throws {
        let config = try Configuration.read("targets: [{url: http://h}]\nsources: [{type: stdin, detect: true}]")
        let delivery = try Delivery([], world: Listener().world, metrics: Metrics())
        for partialStart: Int64? in [nil, 1] {
            var flow = SourceFlow(config.sources[0], delivery: delivery, limits: config.batch, lineBytesMax: 100, isStopping: { false })
            for (index, stream) in ["stdout", "stderr", "stdout"].enumerated() {
                var record = Record()
                record.line = Array("text".utf8)
                record.labels.set("stream", stream)
                (record.start, record.end) = (Int64(2 * index), Int64(2 * index + 1))
                flow.take(.record, &record, as: .cri, heldStart: index > 0 ? partialStart : nil)
            }
            flow.finish()
            #expect(flow.batcher.ledger.takeProgress()[0]?.position == partialStart ?? 5)
        }
    }

    @Test func `the agent sends an entry when no more lines come, and does not repeat it after a restart`() throws {
        let server = PushReceiver()
        let path = folder.write("live.log", "ERROR:shop:failed\nTraceback (most recent call last):\n  File \"a.py\"\nKeyError: 1\n")
        let config = Configuration.text(
            server, state: "\(folder.path)/state", sources: "  - {type: file, paths: [\(path)], detect: {max_wait_time: 50ms}}")
        for count in 1...2 {
            let run = try RunningAgent(config)
            try server.wait { $0.count == count }
            run.stop()
            let records = run.metrics.records(source: "file", target: "main")
            #expect(records.read == 1 && records.delivered == 1 && records.pending == 0)
            File.append("INFO:shop:done\n", to: path)
        }
        #expect(server.stored.map { $0.metadata["detected_level"] } == ["error", "info"])
    }
}
