import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

/// Times in log records at and beyond the range of a `Timestamp`.
@Suite struct ExtremeTimeTests {
    private static let readTime: Timestamp = 1_782_900_000_000_000_000

    @Test(arguments: [
        (LineFormat.waf, #"{"timestamp":1782900000123456,"action":"text"}"#),
        (.cloudTrail, #"{"eventTime":-9223372036854775808,"eventName":"text"}"#),
        (.syslog, "<13>Jan  1 0001 00:00:00 host app: text"),
        (.syslog, "<13>Jan  1 1601 00:00:00 host app: text"),
    ])
    func `a record whose time is out of range keeps its text and the time of reading`(format: LineFormat, line: String) {
        var (parser, record) = (LineParser(format), Record())
        record.time = Self.readTime
        _ = Array(line.utf8).withUnsafeBytes { parser.parse($0, into: &record) }
        #expect(record.time == Self.readTime && String(decoding: record.line, as: UTF8.self).contains("text"))
    }

    @Test(arguments: [("2026", true), ("0001", false), ("9999", false)])
    func `an object key has a time only if it is in range`(year: String, hasTime: Bool) {
        let key = "123456789012_elasticloadbalancing_eu-central-1_app.web.50dc6c495c0c9188_\(year)0701T1005Z_198.51.100.7_3fq2u8ab.log.gz"
        #expect((ObjectKey(key).time != nil) == hasTime)
    }

    @Test func `stages take the earliest and the latest time`() throws {
        let extract = "- logfmt: {mapping: {t: }}\n"
        let latest = try StageTests.run(extract + "- timestamp: {source: t, format: UnixNs}", ["t=\(Int64.max)", "none"])
        #expect(latest.map { $0.hasSuffix("@\(Int64.max)") } == [true, true])
        let drop = extract + "- timestamp: {source: t, format: RFC3339}\n- drop: {older_than: 1h, drop_counter_reason: old}"
        #expect(try StageTests.run(drop, ["t=1700-01-01T00:00:00Z"]) == ["-old"])
    }

    @Test func `offsets that keep equal lines apart stop at the latest time`() {
        var places = LinePlaces()
        let lines: [(time: Timestamp, start: Int64)] = [(.max, 0), (.max, 10), (.max - 807, 900), (.max - 775_807, 900_000)]
        for line in lines { #expect(places.time(line.time, 0, at: line.start) == .max) }
    }

    @Test func `time marks stop at the latest time`() {
        var marks = TimeMarks()
        marks.append(start: 0, end: 100, time: .max - 10)
        marks.append(start: 100, end: 200, time: Self.readTime)
        #expect([5, 50, 150].map { marks.time(of: $0) } == [.max - 5, .max, .max])
    }

    @Test func `dated prefixes start at today if the checkpoint is in the future`() {
        // 2026-07-01
        #expect(DatedPrefix.expand(["{MM}/{dd}"], from: .max, to: Self.readTime) == ["07/01", "07/02"])
    }

    @Test(arguments: [#"{"settled":-9223372036854775808,"newest":0}"#, #"{"settled":0,"newest":0,"way":[9223372036854775807,0]}"#])
    func `log group progress with a time out of range is rejected`(text: String) throws {
        let folder = TemporaryFolder()
        folder.write("cloudwatch.groups.json", #"{"version":1,"groups":{"/a":\#(text)}}"#)
        let source = "  - {type: cloudwatch, groups: /a, aws: {region: us-east-1, logs_endpoint: 'http://127.0.0.1:1'}}"
        let error = #expect(throws: ConfigError.self) {
            try RunningAgent(Configuration.text(PushReceiver(), state: folder.path, sources: source))
        }
        #expect(error?.description.contains("is corrupt") == true)
    }

    @Test func `container lines that are centuries apart are both shipped`() throws {
        let (folder, server) = (TemporaryFolder(), PushReceiver())
        let file = folder.write("a.log", "1700-01-01T00:00:00Z stdout P one\n2262-04-11T23:47:16.854775807Z stdout F two\nthree\n")
        let once = try ChildProcess(
            ProcessTests.logship, ["once", "--target", server.url, "--format", "cri", "--label", "job=a", file],
            output: folder.path + "/out", error: folder.path + "/error")
        #expect(once.wait() == .status(0), "\(once.error)")
        #expect(server.stored.map(\.text).sorted() == ["one", "three", "two"])
    }
}
