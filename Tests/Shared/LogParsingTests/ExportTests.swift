import LogModel
import LogParsing
import Testing

@Suite struct ExportTests {
    private func reader(_ text: String) -> (reader: ExportReader?, lines: [[UInt8]]) {
        let lines = text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map(
            Array.init)
        return (ExportReader(head: lines), lines)
    }

    private func read(_ text: String) throws -> (lines: [ExportedLine], failure: String?) {
        let (found, lines) = reader(text)
        var reader = try #require(found)
        var result: [ExportedLine] = []
        for line in lines { line.withUnsafeBytes { reader.take($0) { result.append($0) } } }
        do { try reader.end { result.append($0) } } catch { return (result, error.description) }
        return (result, nil)
    }

    private func texts(_ text: String) throws -> [String] {
        try read(text).lines.map { String(decoding: $0.text, as: UTF8.self) }
    }

    @Test(arguments: [
        "2026-08-20T10:00:05 INFO started\n2026-08-20T10:00:06 ERROR failed",
        "2026-08-20T10:00:05.120000+00:00 INFO started",
        "2026-08-20T10:00:05.120000+00:00 order placed\n2026-08-20T10:00:06.120000+00:00 order paid",
        "2026-08-20T10:00:05.120000+00:00 ip-10-0-1-5 web[311]: started",
        "2026-08-20T10:00:05.123456789Z INFO shop::cart: started",
        "shop   | INFO | started\nshop   | ERROR | failed", "MainThread  | started",
        "order-1001 | paid 20", "worker-1 | paid 20", "ann | login | ok\nbo  | login | ok",
        "2026-08-20 | INFO | started", "name,count\nann,2", #"[{"timestamp":1,"message":"a"}]"#,
        #"{"events":[{"name":"login"}]}"#, "shop 2026-08-20T10:00:05 INFO started",
        "started\nselect id,timestamp,message,level from events",
    ]) func `an application's own header is no envelope`(text: String) {
        #expect(reader(text).reader == nil)
    }

    @Test func `Compose's replicas are one service, and its own lines belong to none`() throws {
        let lines = try read(
            "Attaching to web\nweb-1  | a\n\u{1B}[36mweb_2  |\u{1B}[0m   b\nshop_db.1.x7@node1    | c\nweb-1 exited"
        ).lines
        #expect(lines.map { $0.labels["compose_service"] } == [nil, "web", "web", "shop_db", nil])
        #expect(
            lines.map { String(decoding: $0.text, as: UTF8.self) } == [
                "Attaching to web", "a", "  b", "c", "web-1 exited",
            ])
    }

    @Test func `a further line of an event keeps the event's time and stream`() throws {
        let lines = try read(
            "2026-08-20T10:00:05.120000+00:00 ecs/web/0f3c9a7e5b2d4c1e8a6b7d9e0f1a2b3c a\n  b"
        ).lines
        #expect(lines.map(\.time) == [1_787_220_005_120_000_000, 1_787_220_005_120_000_000])
        #expect(lines.map { $0.labels["container"] } == ["web", "web"])
    }

    @Test func `a line that is cut off before the first envelope stays whole`() throws {
        #expect(
            try texts(#"SAGE":"a"}"# + "\n" + #"{"MESSAGE":"b","__REALTIME_TIMESTAMP":"1"}"#) == [
                #"SAGE":"a"}"#, "b",
            ])
        #expect(
            try texts(
                "3c a\n2026-08-20T10:00:05.120000+00:00 ecs/web/0f3c9a7e5b2d4c1e8a6b7d9e0f1a2b3c b")
                == ["3c a", "b"])
    }

    @Test func `a download whose times a spreadsheet has rewritten fails`() throws {
        let result = try read("sep=,\n@timestamp,@message\n46:54.1,a")
        #expect(
            result.lines.count == 1
                && result.failure?.contains(#"cannot read the timestamp "46:54.1""#) == true)
    }

    @Test(arguments: [
        "Errors of \"shop\n", "Table 1,,\n\n,,\n", "sep=,\nlog-events-viewer-result\n",
    ])
    func `a download with a title above its header is still a table`(title: String) throws {
        let result = try read(title + "timestamp,message\n1000,a\n2000,\"b, c\"")
        #expect(result.lines.map { String(decoding: $0.text, as: UTF8.self) } == ["a", "b, c"])
        #expect(result.lines.map(\.time) == [1_000_000_000, 2_000_000_000])
        #expect(result.failure == nil)
    }

    @Test func `the short format has no stream`() throws {
        let line = "I, [2026-08-20T10:00:05.257267 #7]  INFO -- : Started"
        #expect(try texts("2026-08-20T10:00:05 \(line)\n2026-08-20T10:00:05") == [line, ""])
    }

    @Test func `a document that the tool has indented is one line again`() throws {
        let prefix =
            "2026-08-20T10:00:05.120000+00:00 2026/08/20/[$LATEST]0f3c9a7e5b2d4c1e8a6b7d9e0f1a2b3c "
        #expect(
            try texts(prefix + "\n{\n    \"a b\": [\n        \"c: d\"\n    ]\n}") == [
                #"{"a b":["c: d"]}"#
            ])
        #expect(try texts(prefix + "\n{\n    no JSON\n}") == ["", "{", "    no JSON", "}"])
    }

    @Test func `the journal's bytes and omitted messages are kept`() throws {
        let omitted = #"{"__REALTIME_TIMESTAMP":"2","MESSAGE":null}"#
        #expect(
            try texts(
                #"{"MESSAGE":[104,105],"__REALTIME_TIMESTAMP":"1"}"#
                    + "\n\(omitted)\n-- No entries --") == ["hi", omitted, "-- No entries --"])
    }

    @Test func `a download with the newest row first is read oldest first`() throws {
        let text =
            "@timestamp,@message,@log,user\n2026-08-20 10:00:06.000,\"c, \"\"d\"\"\n\",1:/aws/lambda/pay,7\n2026-08-20 10:00:05.000,b,,\n2026-08-20 10:00:05.000,a,,"
        #expect(try texts(text) == ["a", "b", #"c, "d""#])
        let last = try #require(read(text).lines.last)
        #expect(
            last.labels["log_group"] == "/aws/lambda/pay" && last.metadata["user"] == "7"
                && last.lineNumber == 2)
    }

    @Test(arguments: [
        "timestamp,message\n1,a\n2,\"b", #"[{"@message":"a"},{"@message":"b"},{"@mess"#,
    ])
    func `a download that is cut off gives its rows, and fails`(text: String) throws {
        #expect(try texts(text) == ["a", "b"])
        #expect(try read(text).failure?.hasPrefix("the export is incomplete or invalid") == true)
    }

    @Test func `a batch gives each line the request that its stream was handling`() {
        let (first, second) = (Array("a".utf8), Array("b".utf8))
        let lines: [(String, LambdaBoundary?)] = [
            ("x", nil), ("y", nil), ("z", nil), ("x", .end(first)), ("x", nil),
            ("y", .start(second)), ("y", nil),
        ]
        #expect(
            LambdaRequests.requests(of: lines) == [
                .known(first), .outside, .unknown, .outside, .outside, .outside, .known(second),
            ])
    }
}
