import LogModel
import TestSupport
import Testing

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
        (#"{"level":"weird","msg":"an error"}"#, .error), (#"msg="level=fatal \" level=fatal" lvl=wrn"#, .warn),
        (#"level="err" x"#, .error), ("errors terrors xerror error_code 5error", .unknown), ("a=b then debug: c", .debug),
        ("{broken warn", .warn),
        ("level=", .unknown), (#"level=""#, .unknown), (#"{"level":"er"#, .unknown), ("INFORMATION", .unknown), ("Größe: WARN", .warn),
    ])
    func `a line tells its level`(line: String, level: LogLevel) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == level)
    }

    @Test(arguments: [
        (#"{"severity":"error","a":1,"level":"info"}"#, LogLevel.info), ("lvl=warn severity=error", .error),
        ("level=notice severity=warn", .warn),
        (#"{"a":{"level":"debug"},"severity":"error"}"#, .error), (#"{"a":{"severity":"error","level":"debug"}}"#, .debug),
        (#"{"severity":"warn","level":"#, .warn), ("severity=fatal lvl=info level=", .fatal),
    ])
    func `of several fields the first in the list counts, and the outer one`(line: String, level: LogLevel) {
        #expect(Array(line.utf8).withUnsafeBytes { detector.level(of: $0) } == level)
    }

    @Test(arguments: [
        "GET /warn/1 HTTP/1.1 200", #"del C:\logs\debug"#, "see error.log and info.d/x", "from trace@host to x@fatal.org",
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

    @Test(arguments: SeededRandom.seeds(100)) func `eight bytes at a time find the word that one after the other does`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let pieces = [
            "error", "WARN", "info", "Fatal", "dbg", "critical", "e", "t", "é", "\u{7F}", "_", "5", "-", ".", "/", "=", " ", ": ", "[", "z",
        ]
        for _ in 0..<200 {
            let line = Array((0..<Int.random(in: 0...12, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined().utf8)
            line.withUnsafeBytes { bytes in
                let words = line.indices.split { !LevelWords.isWordByte(line[$0]) }.map { $0.startIndex..<$0.endIndex }
                let plain = words.lazy.compactMap { word -> LogLevel? in
                    guard word.count <= 8, let level = LogLevel.named(UnsafeRawBufferPointer(rebasing: bytes[word])) else { return nil }
                    var address = LevelWords.AddressLook()
                    return LevelWords.standsAlone(bytes, word.lowerBound, word.upperBound, &address) ? level : nil
                }
                #expect(LevelWords.level(of: bytes) == plain.first ?? .unknown, "seed \(seed): \(String(decoding: line, as: UTF8.self))")
            }
        }
    }

    @Test func `every line, cut anywhere, has some level`() {
        let line = Array(#"{"a":{"level":"x\"y"},"b":["c",{"d":"e"}]} level="info" [ERROR]"#.utf8)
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
