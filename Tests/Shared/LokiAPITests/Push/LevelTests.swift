import LogModel
import TestSupport
import Testing

@testable import LineReading
@testable import LokiAPI

@Suite struct LevelTests {
    private let detector = LevelDetector(fields: PushLimits().logLevelFields)

    @Test(arguments: [
        ("level=error msg=x", LogLevel.error), (#"{"level":"warn","m":1}"#, .warn), ("plain ERROR happened", .error),
        ("INFO started", .info),
        ("nothing special", .unknown), (#"{"severity":"critical"}"#, .critical), ("lvl=dbg x=1", .debug), ("[fatal] bad", .fatal),
        ("Warning: careful", .warn), (#"{"LEVEL":"Debug"}"#, .debug), ("error=none level=info", .info), ("", .unknown),
        (#"  {"a":{"level":"trc"},"b":1}"#, .trace), (#"{"a":{"b":{"level":"fatal"}},"m":"x"}"#, .fatal),
        (#"{"a":[{"x":"level"}],"level":5,"severity":"Information"}"#, .info), (#"{"msg":"level","x":"y"}"#, .unknown),
        (#"{"level":"weird","msg":"an error"}"#, .unknown), (#"msg="level=fatal \" level=fatal" lvl=wrn"#, .warn),
        (#"level="err" x"#, .error), ("errors terrors xerror error_code 5error", .unknown), ("a=b then debug: c", .debug),
        ("{broken warn", .warn),
        ("level=", .unknown), (#"level=""#, .unknown), (#"{"level":"er"#, .unknown), ("INFORMATION", .unknown), ("Größe: WARN", .warn),
    ])
    func `a line tells its level`(line: String, level: LogLevel) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == level)
    }

    @Test(arguments: [
        "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\n    run(log_level=\"info\")\nKeyError: 7",
        "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\n    DEBUG = env[\"DEBUG\"]\nKeyError: 'DEBUG'",
        "/app/a.js:2\nconst info = u.id\n               ^\n\nTypeError: u is undefined\n    at f (/app/a.js:2:16)",
        "java.lang.IllegalStateException: no info for user\n\tat shop.Cart.sum(Cart.java:3)",
    ])
    func `a stack trace gives its entry no harmless level`(trace: String) {
        #expect(level(trace) == .error)
        #expect(level("cannot start\n" + trace) == .error)
        #expect(level("INFO retrying\n" + trace) == .info)
        #expect(level("Aug 20, 2026 10:00:00 AM shop.Cart sum\nINFO: retrying\n" + trace) == .info)
    }

    @Test(arguments: [
        (#"{"severity":"error","a":1,"level":"info"}"#, LogLevel.info), ("lvl=warn severity=error", .error),
        ("level=custom severity=warn", .warn),
        (#"{"a":{"level":"debug"},"severity":"error"}"#, .error), (#"{"a":{"severity":"error","level":"debug"}}"#, .debug),
        (#"{"severity":"warn","level":"#, .warn), ("severity=fatal lvl=info level=", .fatal),
    ])
    func `of several fields the first in the list counts, and the outer one`(line: String, level: LogLevel) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == level)
    }

    @Test(arguments: [
        "GET /warn/1 HTTP/1.1", #"del C:\logs\debug"#, "see error.log and info.d/x", "from trace@host to x@fatal.org",
        "GET /?a=1&b=warn HTTP/1.1", "GET /x?level=warn", #"url="http://h/?x=error" n=1"#, "pod debug-7f9 of info-service",
        "my.app.error said so",
        "run with --debug", "log::error called", "info::Page is gone", "$error is set", "state: Result{Done:3, Cause:error(nil)}",
        "got &Reply{Ready:true,Error:,}", "func() <error> failed", "[]*Error", "the limit is inf", "a;error;b", "no error.",
        "what 'error' means",
    ])
    func `a piece of a path, a file name, an address or another name is no level`(line: String) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == .unknown)
    }

    @Test(arguments: [
        ("12:00:00-INFO-main ready", LogLevel.info), ("[10:00:00: WARNING/MainProcess] x", .warn), ("WARN::disk", .warn),
        ("loading...ERROR", .error), ("[core:error] [pid 7] x", .error), ("Cause: error(nil)", .error),
        ("an ERROR.", .error), ("main.c:10:5: error: expected `;`", .error), ("ERROR:root:gone", .error),
        ("a|INFO|b", .info), ("open /tmp/info: error, gone", .error), ("result=error", .error), ("(debug)", .debug),
    ])
    func `a word that stands for itself is one`(line: String, level: LogLevel) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == level)
    }

    private func level(_ line: String) -> LogLevel { Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } }

    @Test(arguments: [
        (#"{"level":30,"msg":"an error"}"#, LogLevel.info), (#"{"msg":"info","level": 50}"#, .error), (#"{"level":"60"}"#, .fatal),
        (#"{"level":20,"levelname":"INFO"}"#, .info), (#"{"level":400,"message":"debug"}"#, .error), (#"{"levelno":30}"#, .warn),
        (#"{"PRIORITY":"3","MESSAGE":"info"}"#, .error), (#"{"severity":4}"#, .warn), ("level=40 msg=error", .warn),
        (#"{"level":"SEVERE","msg":"info"}"#, .error), (#"{"level":"INFO+2","msg":"error"}"#, .info), ("level=notice msg=error", .info),
        (#"{"level":"\u001b[31merror\u001b[39m","msg":"info"}"#, .error), (#"{"@t":"2026-08-20T10:00:00Z","@mt":"an error"}"#, .info),
        (#"{"log":"{\"msg\":\"error\",\"level\":40}\n","stream":"stderr"}"#, .warn), (#"{"log":"SEVERE: no info \n"}"#, .error),
        ("Aug 20, 2026 10:00:00 AM shop.Cart add\nSEVERE: no info here", .error), ("20-Aug-2026 10:00:00.123 FINE [main] error", .debug),
        ("[2026-08-20 10:00:00] production.ERROR: no info here", .error), ("[2026-08-20 10:00:00] app.NOTICE: an error", .info),
        ("\u{1B}[32minfo\u{1B}[39m: an error", .info), ("10:00 \u{1B}[1;31mERR\u{1B}[0m info", .error), ("ERRO[0001] info", .error),
        ("2026/08/20 10:00:00 [emerg] 7#7: info", .fatal), ("fail: Shop.Cart[0] info", .error), ("[10:00:00 FTL] info", .fatal),
        ("2026-08-20 10:00:00.123 | SUCCESS  | no error", .info), ("E0820 10:00:00.000001 1 a.go:1] info", .error),
        ("10:00:00 ERROR cannot set level=debug", .error), ("10:00:00 - trace - ERROR - x", .error), ("10:00:00 [debug] INFO x", .info),
        ("2026-08-20T10:00:00Z error cannot open DEBUG port", .error), ("10:00:00 [CONFIG] error: x", .error),
        ("ERROR=0 level=info", .info), ("host app: request error level=info", .info),
    ])
    func `a stated level wins over a word in the message`(line: String, level: LogLevel) { #expect(self.level(line) == level) }

    @Test(arguments: [
        #"{"msg":"saved","err":null}"#, #"{"error": false}"#, #"{"error":"","n":1}"#, #"{"error":{},"warning":[]}"#, "msg=saved err=<nil>",
        "error=0 n=1", #"err="" n=1"#, "n=1 err=", "{ saved: true, error: null, n: 1 }", "done error=None", #"{"level":57}"#,
        #"{"level":2}"#, #"{"player":{"level":50}}"#, "compaction level=1", "order 17 SUCCESS", "[config] loaded", "fine, notice the alert",
        "it threw Status.ERROR: x", #"{"status":"open"}"#, "status=5000",
    ])
    func `an empty field, another number or a common word is no level`(line: String) { #expect(level(line) == .unknown) }

    private static let requestID = "6f1d0c1e-1111-2222-3333-444455556666"
    private static let programLines: [(String, LogLevel)] = [
        ("2026-08-20 10:00:00.123 CEST [7] LOG:  statement: select 'FATAL'", .info),
        ("2026-08-20 10:00:00 -03 [7]: user=a,db=b ERROR:  no info", .error),
        ("2026-08-20 10:00:00 UTC:192.0.2.7(5):a@b:[7]:STATEMENT:  select ERROR", .info),
        ("2026-08-20 10:00:00 UTC [7] LOG:  server process (PID 9) was terminated by signal 9: Killed", .error),
        ("2026-08-20 10:00:00 UTC [7] LOG:  client backend (PID 9) exited with exit code 2", .error),
        (#"2026-08-20 10:00:00 UTC [7] LOG:  background worker "a" (PID 9) exited with exit code 1"#, .info),
        ("2026-08-20 10:00:00 UTC [7] LOG:  statement: select ' (PID 9) was terminated by signal 9'", .info),
        ("\tat shop.Cart.sum(Cart.java:3)", .unknown), ("select id\n  from orders", .unknown), ("Not Found: /cart", .warn),
        ("2026-08-20 10:00:00.123 ERROR psql said LOG:  x", .error),
        (#"{"timestamp":"2026-08-20 10:00:00.123 UTC","error_severity":"LOG","message":"an error"}"#, .info),
        ("2026-08-20T10:00:00.123456Z 0 [System] [MY-010116] [Server] error log", .info), ("2026-08-20  1:00:00 0 [Note] an error", .info),
        ("7:M 20 Aug 2026 10:00:00.123 * an error", .info), ("1234:C 20 Aug 2026 10:00:00.123 # no info", .warn),
        (#"{"t":{"$date":"2026-08-20T10:00:00.123+00:00"},"s":"E",  "c":"NETWORK","attr":{"level":"info"}}"#, .error),
        ("2026-08-20T10:00:00.123+0000 W NETWORK  [conn1] info", .warn), ("W20260820 10:00:00.000001 1 a.cc:1] info", .warn),
        ("[Nest] 7  - 08/20/2026, 10:00:00 AM     LOG [Shop] an error", .info), (#"{"level":"log","message":"an error"}"#, .info),
        ("[GIN] 2026/08/20 - 10:00:00 |\u{1B}[97;41m 500 \u{1B}[0m| 1ms | ::1 | GET \"/\"", .error), ("[GIN-debug] [WARNING] x", .warn),
        ("[pid: 7|app: 0|req: 1/1] ::1 () {3 vars in 6 bytes} [Thu Aug 20 10:00:00 2026] GET / => generated (HTTP/1.1 404) 2", .warn),
        ("event='no level=info here' level='error'", .error), ("event='an error' level='info'", .info), ("msg='tis level=warn", .warn),
        ("START RequestId: \(requestID) Version: $LATEST", .info), ("REPORT RequestId: \(requestID)\tDuration: 3.00 ms", .info),
        ("REPORT RequestId: \(requestID)\tStatus: error\tError Type: Runtime.OutOfMemory", .error),
        ("INIT_REPORT Init Duration: 9999.00 ms\tPhase: init\tStatus: timeout", .error),
        ("2026-08-20T10:00:03.000Z \(requestID) Task timed out after 3.00 seconds", .error),
        ("RequestId: \(requestID) Error: Runtime exited with error: signal: killed", .error),
        (#"{"type": "platform.report", "record": {"status": "timeout"}}"#, .error),
        (#"{"type":"platform.runtimeDone","record":{"status":"success"}}"#, .info),
    ]

    @Test(arguments: programLines) func `a program's own notation gives the level`(line: String, level: LogLevel) {
        #expect(self.level(line) == level)
        let bytes = Array(line.utf8)
        // A truncated header is read within its bounds.
        for end in bytes.indices { _ = Array(bytes[..<end]).withUnsafeBytes { detector.level(of: $0) } }
    }

    @Test(arguments: [
        (#"{"message":"query","trace":{"id":"a"}}"#, LogLevel.unknown), ("debug=true info=x", .unknown),
        (#"{"info":{},"msg":"an error"}"#, .error), (#"{"level":"http","message":"an error page"}"#, .unknown),
        ("level=audit msg=error", .unknown), (#"{"level":"http","status":502}"#, .error),
        (#"{"player":{"level":"gold"},"msg":"an error"}"#, .error),
    ])
    func `a field's name is no level, and an unknown level is not guessed`(line: String, level: LogLevel) {
        #expect(self.level(line) == level)
    }

    @Test(arguments: [#"{"err":"disk full"}"#, "err=EOF", "error: null pointer", "error=0x80 n=1"])
    func `an error with a value is one`(line: String) { #expect(level(line) == .error) }

    @Test(arguments: [("200", LogLevel.info), ("302", .info), ("404", .warn), ("502", .error)])
    func `an HTTP status gives the level where none is stated`(status: String, level: LogLevel) {
        let lines = [
            #"192.0.2.7 - - [20/Aug/2026:10:00:00 +0000] "GET /?a=b HTTP/1.1" \#(status) 7 "-" "a debug tool""#,
            #"[2026-08-20T10:00:00.000Z] "GET / HTTP/2" \#(status)"#, #"{"path":"/","status":\#(status)}"#, "path=/ status=\(status)",
            #"h2 2026-08-20T10:00:00.000001Z app/a/1 192.0.2.7:1 - -1 -1 -1 \#(status) - 1 2 "GET https://a:443/ HTTP/2.0" "a debug tool""#,
            "2026-08-20\t10:00:00\tFRA6\t7\t192.0.2.7\tGET\ta.cloudfront.net\t/\t\(status)\t-\tcurl\t-\t-\tError\tid",
        ]
        for line in lines { #expect(self.level(line) == level, "\(line)") }
        #expect(self.level("level=debug status=\(status)") == .debug)
        let rows = [("GET /", [Label("status", status)]), ("DEBUG GET /", [Label("status", status)])]
        #expect(levels([Label("a", "b")], rows).map { $0[0].value } == [level.name, "debug"])
    }

    @Test(arguments: [
        ("level", "50", "error"), ("PRIORITY", "4", "warn"), ("PRIORITY", "high", "debug"), ("log_level", " notice ", "info"),
        ("level", "\u{1B}[32minfo\u{1B}[39m", "info"), ("level", "7", "7"),
    ])
    func `numbers and colors in labels and metadata are translated`(name: String, value: String, level: String) {
        let labelled = levels([Label(name, value)], [("debug", [])])
        let described = levels([Label("a", "b")], [("debug", [Label(name, value)])])
        #expect((labelled + described).allSatisfy { $0.contains(Label("detected_level", level)) })
    }

    @Test func `the fields are configurable`() {
        let rows: [(String, [Label])] = [(#"{"level":"info","sev":"error"}"#, []), ("info", [Label("sev", "warn")])]
        #expect(levels([Label("level", "debug")], rows) { $0.logLevelFields = ["sev"] }.map { $0[0].value } == ["error", "warn"])
    }

    @Test(arguments: SeededRandom.seeds(100)) func `eight bytes at a time find the word that one after the other does`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let pieces = [
            "error", "WARN", "info", "Fatal", "dbg", "critical", "e", "t", "é", "\u{7F}", "_", "5", "-", ".", "/", "=", " ", ": ", "[", "z",
            "SEVERE", "notice", "]",
        ]
        for _ in 0..<200 {
            let line = Array((0..<Int.random(in: 0...12, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined().utf8)
            line.withUnsafeBytes { bytes in
                let words = line.indices.split { !LevelWords.isWordByte(line[$0]) }.map { $0.startIndex..<$0.endIndex }
                let range = Int.random(in: 0...line.count, using: &random)..<line.count
                for isHeader in [false, true] {
                    let range = isHeader ? 0..<range.lowerBound : range
                    let plain = words.lazy.filter { range.contains($0.lowerBound) }.compactMap { word in
                        var address = LevelWords.AddressLook()
                        return LevelWords.word(bytes, word, isHeader: isHeader, &address)
                    }
                    let found = LevelWords.first(in: bytes, range, isHeader: isHeader)
                    #expect(found == plain.first, "seed \(seed): \(String(decoding: line, as: UTF8.self))")
                }
            }
        }
    }

    @Test func `every line, cut anywhere, has some level`() {
        let line = Array(
            #"{"a":{"level":"x\"y"},"b":["c",{"d":"e"}]} level="info" [ERROR] {"log":"\u001b[1m a.CRIT: \"} "GET / HTTP/2" 200"#.utf8)
        for start in 0...line.count {
            for end in start...line.count {
                _ = Array(line[start..<end]).withUnsafeBytes { detector.level(of: $0) }
            }
        }
    }

    private func levels(_ labels: [Label], _ rows: [(String, [Label])], _ change: (inout PushLimits) -> Void = { _ in }) -> [[Label]] {
        var limits = PushLimits()
        limits.discoverServiceName = []
        change(&limits)
        var push = DecodedPush()
        var stream = StreamBatch(labels: Labels(labels))
        for (line, metadata) in rows { stream.entries.append(time: PushSamples.now, line: line, metadata: metadata) }
        push.streams = [stream]
        let bytes = stream.entries.byteCount
        let verdict = PushValidator(limits).validate(&push, now: PushSamples.now)
        #expect(verdict.bytes == bytes, "the level that is added is not counted")
        return PushSamples.rows(push.streams[0]).map(\.metadata)
    }

    @Test func `labels win over metadata, metadata over the line`() {
        #expect(
            levels([Label("level", "ERROR")], [("level=info", []), ("x", [Label("severity", "warn")])]) == [
                [Label("detected_level", "error")], [Label("detected_level", "error"), Label("severity", "warn")],
            ])
        #expect(
            levels([Label("a", "b")], [("level=info x", [Label("severity_text", "WARN")]), ("level=info", [Label("b", "c")]), ("x", [])])
                == [
                    [Label("detected_level", "warn"), Label("severity_text", "WARN")], [Label("b", "c"), Label("detected_level", "info")],
                    [Label("detected_level", "unknown")],
                ])
    }

    @Test func `a level of the client stays, an OpenTelemetry number counts`() {
        #expect(
            levels([Label("a", "b")], [("error", [Label("detected_level", "custom")]), ("error", [Label("severity_number", "13")])]) == [
                [Label("detected_level", "custom")], [Label("detected_level", "warn"), Label("severity_number", "13")],
            ])
    }

    @Test func `a level that labels or metadata name stays as it is, but for the spelling of those we know`() {
        let found = { (pairs: [[Label]]) in pairs.map { $0.first { $0.name == "detected_level" }?.value } }
        for (word, level) in [("notice", "notice"), ("SEVERE", "SEVERE"), ("Alert", "Alert"), ("WARNING", "warn"), ("Err", "error")] {
            #expect(found(levels([Label("severity", word)], [("level=info", []), ("x", [Label("a", "b")])])) == [level, level])
            #expect(found(levels([Label("a", "b")], [("an error", [Label("lvl", word)])])) == [level])
        }
        let long = String(repeating: "x", count: 33)
        #expect(found(levels([Label("level", long)], [("error", []), ("x", [Label("detected_level", long)])])) == ["unknown", long])
        #expect(
            levels([Label("a", "b")], [("x", [Label("detected_level", "WARN"), Label("a", "b"), Label("z", "c")])])
                == [[Label("a", "b"), Label("detected_level", "warn"), Label("z", "c")]])
    }

    @Test(arguments: [
        ("SEVERE", "17", "error"), ("Notice", "10", "info"), ("WARN", "17", "warn"), ("custom", "0", "custom"), ("custom", "99", "custom"),
        ("custom", "x", "custom"), ("", "24", "fatal"), ("", "25", "debug"),
    ])
    func `the severity number decides where the text is no level we know`(text: String, number: String, level: String) {
        let metadata = [Label("severity_number", number), Label("severity_text", text)].filter { !$0.value.isEmpty }
        #expect(levels([Label("a", "b")], [("debug", metadata)])[0].first == Label("detected_level", level))
    }

    @Test func `switched off, nothing is added`() {
        #expect(levels([Label("a", "b")], [("error", [])]) { $0.discoverLogLevels = false } == [[]])
    }
}
