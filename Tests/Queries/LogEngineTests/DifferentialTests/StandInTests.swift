import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Nested lines, colors, array paths, patterns and inexact filters: whichever values storage replaces, the result is that of plain mode.
struct StandInTests {
    private static let jsonShapes = [
        #"{"level":"%","status":#,"took":"%"}"#, #"{"msg":"%","tags":["%",#],"a":{"status":#,"b":"%"},"status":#}"#,
        #"{"log":"%","stream":"%","status":"%"}"#, #"{"status":#,"x":#"#, #"{"level": "%", "ip":"10.0.#.7"} status=#"#,
    ]
    private static let textShapes = [
        "level=% status=# took=#ms", #"level="%" status=# msg="%""#, #"% status=#, ip=10.0.0.# level=%"#, #"msg=%"%" status=#"#,
        "\u{1B}[31mlevel\u{1B}[0m=% status=#", #"a"% status=#" level=%"#,
    ]
    private static let accessShapes = [
        #"10.0.0.# - - [#/Oct:# +0] "GET /%/# HTTP/1.1" # # "%" "% (%)""#, #"h2 # # "% https://a.b:443/% x" "%" #"#, #"# "%" # "%""#,
    ]
    private static let wrappers = [
        #"{"log":"@\n","stream":"stdout","time":"%"}"#, #"{"log":"@\n","stream":"stdout","time":"%"}"#, #"{"level":"%","log":"@"}"#,
        #"{"_entry":"@","pod":"%"}"#, #"{"status":"%","_entry":"@"}"#, "@",
    ]
    private static let rewrites = [
        #"| json | line_format "{{.log}}""#, #"| json | line_format "{{ .log }}""#, #"| json log, level | line_format "{{.log}}""#,
        #"| json | line_format "{{.log}}" | decolorize"#, "| unpack", "| unpack", "| decolorize", "| decolorize | unpack", "",
        #"| json | line_format "{{ .log | trim }}""#, #"| json | line_format "{{if .log}}{{.log}}{{else}}{{__line__}}{{end}}""#,
        #"| json | line_format "{{if .log}}{{trim .log}}{{end}}""#, #"| json | line_format "status={{.level}} took={{.status}} {{.log}}""#,
        #"| json | line_format `{{ or .log __line__ | trimSuffix "\n" }}`"#, #"| json | line_format `{{ .log | default .level }}`"#,
        #"| json | line_format `{{with .log}}{{trimSuffix "s" .}}{{end}}`"#, #"| json | line_format `{{if ne .level ""}}{{.log}}{{end}}`"#,
        #"| logfmt | line_format `{"level":"{{.status}}","status":{{.took}}}`"#,
    ]
    private static let parsers = [
        "| json", "| json", "| logfmt", "| logfmt", "| json | logfmt | drop __error__", #"| json level="tags[0]", status="tags[1]""#,
        #"| json level="a", status="a.status""#, #"| regexp `status.{1,2}(?P<status>\d+)`"#, "| pattern `<_>status=<status> <level>`",
        #"| json | regexp `(?P<level>[a-z]+)"`"#, "| logfmt status, level", "",
        "| logfmt --strict", "| logfmt --keep-empty", "| logfmt --strict --keep-empty", "| logfmt --strict status", "| autoparse",
    ]
    private static let patterns = [
        #"<_> - - <_> "<level> <took> <_>" <status> <_>"#, #"<_> "<_> https://<_>:443<level> <_>"#, #"<_> "GET <level> <_>" <status> <_>"#,
        #"<_>" <status> <_> "<_>" "<level>""#, "<_> <_> <_> <level> <_> <status>", #"<status> "<_>" <took> "<level>"#,
        "h2 <_>/<level> <status>",
        "<_>[<level>] <_>(<took>)<status>", #"<_>"<_> <_>" <status> <_>"#, "<level>00<status>",
        #"<_> "<level> <_> <_>" <status> <_>"#, #"<_> "<_> /<_>/<level> <_>" <status> <_>"#, "<_>.<_>.<level>.<_> <_>:<status> <_>",
    ]
    private static let filters = [
        #"|= "error""#, #"|= `"status":5`"#, #"!= `0 took=1`"#, #"|= `r status=500`"#, #"!= "500""#, #"|~ "(?i)err.*S""#, #"|~ ".+""#,
        #"!~ `\d{3}\D+ok`"#, #"|~ `^.[a-z"]+[=:].*2`"#, #"|~ `4.?$`"#,
        #"|~ `a.b|0{2}[ ,]`"#, #"|= ip("10.0.0.12")"#, #"!= ip("10.0.0.0/23")"#, #"|= ip("10.0.12.0-10.0.200.9")"#, #"|> "<_>ok<_>""#,
        #"|> `<_>status=<_> took<_>`"#, #"!> `<_>"<_>":5<_>`"#, #"|> `level=<_> <_>0`"#, #"|> `<_>r s<_>`"#, #"|~ `.*=5\d{2}.*`"#,
        #"|~ `\b(ok|error)\b`"#, #"!~ `(?i)\bSTATUS\W+5`"#, #"|~ `0\b`"#, #"|~ `\b`"#, #"|~ `\b\w{2}\b`"#, #"|~ `\b.2`"#,
        #"|~ `\bok\b|\b500\b`"#, #"|~ `status\b.*\b(ok|12)`"#, #"!~ `(\d+\.)+12`"#, #"|~ `\s5\d\d\s`"#, #"|~ `(\w+=\w+ )+took`"#,
    ]

    private static func escaped(_ line: String, _ random: inout SeededRandom) -> String {
        var text = line.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\u{1B}", with: "\\u001b")
        // Other spellings, and broken ones.
        let changes = [
            ("=", "\\u003d"), ("\\\"", "\\u0022"), ("\\\\", "\\u005c"), ("5", "\\u0035"), (" ", "\\t"), ("r", "\\q"), ("k", "\\ud83d"),
        ]
        if random.oneIn(2), let (old, new) = changes.randomElement(using: &random) {
            text = text.replacing(old, with: new, maxReplacements: 1)
        }
        return text
    }

    private static func batch(_ number: Int, shapes: [String], wrapper: String, _ random: inout SeededRandom) -> StreamBatch {
        var entries = EntryColumns()
        let hasMetadata = random.oneIn(8)
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            let shape = shapes.randomElement(using: &random)!
            let isOdd = random.oneIn(3)
            for _ in 0..<Int.random(in: 30...60, using: &random) {
                let isOddLine = isOdd && random.oneIn(3)
                let texts = isOddLine ? StoredColumnsTests.texts : ["500", "error", "ok"]
                var line = StoredColumnsTests.line(&random, shape, texts, isOddLine ? StoredColumnsTests.scalars : ["500", "200", "12"])
                if wrapper != "@" {
                    let tame = line.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"").replacing("\u{1B}", with: "\\u001b")
                    let outer = StoredColumnsTests.line(&random, wrapper, ["500", "warn"], [])
                    line = outer.replacing("@", with: isOddLine ? escaped(line, &random) : tame)
                }
                let metadata = hasMetadata && random.oneIn(9) ? [Label("log", "status=12")] : []
                entries.append(time: Int64(entries.count * 2 + number) * 1_000_000, line: line, metadata: metadata)
            }
        }
        let hiding = random.oneIn(8) ? [Label("log", #"{"status":500,"level":"ok"}"#)] : []
        return StreamBatch(labels: Labels([Label("app", "\(number)")] + hiding), entries: entries)
    }

    private static func query(_ stages: String, _ random: inout SeededRandom) throws -> Query {
        let conditions = [
            "", "", "| status >= 300", #"| level="error""#, #"| status="500""#, #"| level!="""#, #"| stream="stdout""#,
            #"| level="ok" or status > 300"#, #"| line_format "{{.level}} {{.log}}" |= "r""#, "| label_format code=status | code < 300",
            #"| line_format "{{ div 5 .status }}" | __error__!="" or app="1""#,
        ]
        let log = #"{app=~".+"} \#(stages) \#(conditions.randomElement(using: &random)!)"#
        let labels = ["status", "level", "status, level", "took", "stream, status", "log", "pod"].randomElement(using: &random)!
        let formats = ["took=`{{ divf .status 8 }}`", "took=`{{ len .took }}`", "took=status", "took=`{{ div 900 (sub .status 12) }}`"]
        let format = formats.randomElement(using: &random)!
        let texts = [
            log, "sum(count_over_time(\(log) [50ms]))", #"sum by (\#(labels)) (count_over_time(\#(log) | __error__="" [50ms]))"#,
            #"sum by (level) (sum_over_time(\#(log) | label_format \#(format) | unwrap took | __error__="" [50ms]))"#,
            "sum by (\(labels), __error__) (count_over_time(\(log) [50ms]))",
            "sum by (\(labels), __error__) (bytes_over_time(\(log) [50ms]))",
            #"sum by (level) (sum_over_time(\#(log) | unwrap status | __error__="" [50ms]))"#,
        ]
        return try Query(parsing: texts.randomElement(using: &random)!)
    }

    private static func run(_ query: Query, plain: Bool, _ store: LogStore) async throws -> (
        outcome: MetricOutcome, statistics: QueryStatistics
    ) {
        let plan =
            switch query {
            case .log(let log): try QueryPlan(LogQueryRequest(query: log, time: .all, limit: 5000, plain: plain))
            case .metric(let metric):
                try QueryPlan(MetricQueryRequest(query: metric, start: 0, end: 400_000_000, step: 50_000_000, plain: plain))
            }
        return await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"))
    }

    private static func compare(seed: UInt64, shapes: [String], wrapper: String, stages: (inout SeededRandom) -> String) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for number in 0..<2 {
            try await store.append([batch(number, shapes: shapes, wrapper: wrapper, &random)], tenant: "t")
            if number == 1 || random.oneIn(2) { try await store.flush() }
        }
        for _ in 0..<25 {
            let query = try query(stages(&random), &random)
            let (quick, plain) = (try await run(query, plain: false, store), try await run(query, plain: true, store))
            #expect(quick.outcome == plain.outcome, "seed \(seed), \(query)")
        }
        try store.close()
    }

    @Test(arguments: SeededRandom.rounds(96)) func `rewritten lines are parsed as in plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: ~seed)
        let (isJSON, wrapper) = (random.oneIn(2), Self.wrappers.randomElement(using: &random)!)
        let fitting = Self.rewrites.filter { wrapper == "@" || $0.contains(wrapper.contains("_entry") ? "unpack" : "line_format") }
        try await Self.compare(seed: seed, shapes: isJSON ? Self.jsonShapes : Self.textShapes, wrapper: wrapper) { random in
            let rewrite = (random.oneIn(6) ? Self.rewrites : fitting).randomElement(using: &random)!
            let filter = random.oneIn(3) ? Self.filters.randomElement(using: &random)! : ""
            let parser = random.oneIn(3) ? isJSON ? "| json" : "| logfmt" : Self.parsers.randomElement(using: &random)!
            return "\(rewrite) \(filter) \(parser)"
        }
    }

    @Test(arguments: SeededRandom.rounds(48)) func `inexact filters pass the lines of plain mode`(seed: UInt64) async throws {
        try await Self.compare(seed: seed, shapes: Self.jsonShapes + Self.textShapes + Self.accessShapes, wrapper: "@") { random in
            let regex = LineFilter(operation: .matches, alternatives: [.text(Array(RandomFilters.regex(&random, depth: 1).utf8))])
            let filters = (Self.filters + ["\(Stage.lineFilter(regex))"]).shuffled(using: &random).prefix(random.oneIn(3) ? 2 : 1)
            return filters.joined(separator: " ") + Self.parsers.prefix(4).randomElement(using: &random)!
        }
    }

    @Test(arguments: SeededRandom.rounds(48)) func `logfmt's flags give the labels and errors of plain mode`(seed: UInt64) async throws {
        let shapes = Self.textShapes + ["status level=% status=#", "level= status=# took", #"level="" status=%"#, Self.jsonShapes[0]]
        let escapes = [#"msg="\"%\"" level=% status=#"#, #"level="\%" url=/a?%,x status=#"#, #"level=(%) msg="\u00#" status=#"#]
        let isNested = seed.isMultiple(of: 4)
        try await Self.compare(seed: seed, shapes: shapes + escapes + escapes, wrapper: isNested ? Self.wrappers[0] : "@") { random in
            let flags = ["--strict", "--keep-empty", "--strict --keep-empty", "--strict status, level"].randomElement(using: &random)!
            return (isNested ? Self.rewrites[0] : random.oneIn(6) ? "| json " : "") + "| logfmt \(flags)"
        }
    }

    @Test(arguments: SeededRandom.rounds(48)) func `patterns capture as in plain mode`(seed: UInt64) async throws {
        try await Self.compare(seed: seed, shapes: Self.accessShapes, wrapper: "@") { random in
            "| pattern `\(Self.patterns.randomElement(using: &random)!)`"
        }
    }

    @Test(arguments: [
        (#"{"log":"{\"id\":\"@\",\"status\":%}\n"}"#, #"| json | line_format "{{.log}}" | json"#),
        (#"{"log":"{\"id\":\"@\",\"status\":%}\n"}"#, #"| json | line_format "{{.log}}" |= "status" | json | status > 0"#),
        (#"{"log":"id=@ msg=\"a b\" status=%\n"}"#, #"| json log | line_format "{{.log}}" | decolorize | logfmt"#),
        (#"{"_entry":"id=@ status=%","pod":"a"}"#, "| unpack | logfmt"), (#"{"id":"@","status":%}"#, "| unpack | json"),
        ("id=@ status=%", "| decolorize | logfmt"), (#"{"id":"@","codes":[0,%]}"#, #"| json status="codes[1]""#),
        (#"{"id":"@","status":%}"#, #"|~ ".+" | json"#), (#"{"url":"/api/%","id":"@","status":%}"#, #"|~ "(?i)/api/.*s" | json"#),
        ("id=@ ip=10.0.0.% status=%", #"|= ip("10.0.0.0/8") | logfmt"#),
        ("id=@ url=/api/a status=% n=@", #"|~ `\bapi\b` | logfmt"#), ("id=@ status=% n=@", #"| regexp `\bstatus=(?P<status>\d+)\b`"#),
        (#"{"log":"{\"id\":\"@\",\"status\":%}\n"}"#, #"| json | line_format "{{ .log | trim }}" | json"#),
        (#"{"log":"id=@ status=%\n"}"#, #"| json | line_format "{{ if .log }}{{ .log }}{{ else }}{{ __line__ }}{{ end }}" | logfmt"#),
        (#"{"log":"id=@ status=%\n"}"#, #"| json | line_format `{{ .log | default __line__ | trimSuffix "\n" }}` | logfmt"#),
        (#"{"id":"@","code":%}"#, #"| json | line_format "status={{.code}}" | logfmt"#),
        ("id=@ status=%", "| logfmt --strict"), ("id=@ status=%", "| logfmt --keep-empty"),
        ("id=@ status=%", "|> `<_> status=<_>` | logfmt"), ("id=@ status=% n=@", "| regexp `.*status=(?P<status>[0-9]{3}).*`"),
        (#"10.0.0.1 "GET /a/@ HTTP/1.1" % 17"#, #"| pattern `<_> "<_> <_> <_>" <status> <_>`"#),
        (#"msg="a \"@\"" url=/a?@,b status=%"#, "| logfmt --strict"), ("id=@ a=b status=% n=@", #"|~ `\ba\b.*\bstatus` | logfmt"#),
        ("ip=10.0.0.1 status=% n=@", #"| regexp `ip=(\d+\.)+\d+ status=(?P<status>\d+)`"#),
        (#"10.0.0.1 "GET /a/@ HTTP/1.1" % 17"#, #"| regexp `^\S+ "(?P<method>\S+) \S+ [^"]*" (?P<status>\d+)`"#),
        (#"{"msg":"request @","status":%}"#, #"| search "(?i)request" | json"#), ("Ошибка @ status=%", #"| search "(?i)ошибка" | logfmt"#),
        (#"h2 "GET https://a.example:443/% HTTP/@" 17"#, #"| pattern `<_> "<_> https://<_>:443/<status> <_>`"#),
        (#"{"msg":"request @","status":%}"#, #"| json | search "(?i)request""#),
        ("Ошибка @ status=%", #"|~ "(?i)ошибка" | logfmt"#),
    ])
    func `stages run once per value that they read, and few lines are written`(shape: String, stages: String) async throws {
        var random = SeededRandom(seed: 1)
        var entries = EntryColumns()
        for row in 0..<Int64(400) {
            let line = shape.replacing("@", with: "\(random.next())").replacing("%", with: row % 3 == 0 ? "200" : "204")
            entries.append(time: row + 1, line: line)
        }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let query = try Query(parsing: #"sum by (status) (count_over_time({app="a"} \#(stages) [50ms]))"#)
        let (outcome, statistics) = try await Self.run(query, plain: false, store)
        #expect(outcome.values == [134, 266])
        #expect(statistics.evaluations <= 4 && statistics.bytesRendered < 1000, "\(statistics.explanation)")
        try store.close()
    }

    @Test func `the few lines that a search finds are evaluated once`() async throws {
        var entries = EntryColumns()
        for row in 0..<Int64(400) { entries.append(time: row + 1, line: #"{"msg":"\#(row % 10 == 0 ? "timeout" : "done") \#(row)"}"#) }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let query = try Query(parsing: #"sum(count_over_time({app="a"} | search "timeout" [50ms]))"#)
        let (outcome, statistics) = try await Self.run(query, plain: false, store)
        #expect(outcome.values == [40])
        #expect(statistics.evaluations == 1, "\(statistics.explanation)")
        try store.close()
    }

    @Test func `bytes are counted by a parsed label with one evaluation per value`() async throws {
        var entries = EntryColumns()
        for row in 0..<Int64(400) {
            entries.append(time: row + 1, line: row % 4 == 0 ? "id=\(1000 + row) status=200" : "id=\(row) status=5")
        }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let query = try Query(parsing: #"sum by (status) (bytes_over_time({app="a"} | logfmt [50ms]))"#)
        let (outcome, statistics) = try await Self.run(query, plain: false, store)
        #expect(outcome.values == [1800, 4418])
        #expect(statistics.evaluations <= 4, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [#"| line_format "{{.status}}" |= "50""#, "| label_format code=status | code >= 500", #"| status=500 or id="x""#])
    func `a log query writes whole lines only for rows that pass`(stages: String) async throws {
        var entries = EntryColumns()
        for row in 0..<Int64(400) {
            entries.append(time: row + 1, line: "id=a text=\(String(repeating: "x", count: 90))\(row) status=\(row % 100 == 0 ? 500 : 200)")
        }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let (outcome, statistics) = try await Self.run(try Query(parsing: #"{app="a"} | logfmt \#(stages)"#), plain: false, store)
        #expect(outcome.texts.count == 4 && statistics.bytesRendered < 1000, "\(statistics.explanation)")
        try store.close()
    }
}
