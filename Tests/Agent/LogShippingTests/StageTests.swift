import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

@Suite struct StageTests {
    @Test(arguments: Relabeling.Action.allCases) func `a relabel stage's cache changes no result`(action: Relabeling.Action) throws {
        var (random, stage) = (SeededRandom(seed: 1), RelabelStage())
        (stage.rule.action, stage.rule.sourceLabels, stage.rule.targetLabel, stage.rule.modulus) = (action, ["a", "b"], "c", 3)
        try stage.rule.match("(a|x;.*)")
        for _ in 0..<500 {
            var record = Record()
            func value() -> String { ["x", "x", "x", "y", "x;x"].randomElement(using: &random)! }
            (record.labels, record.metadata) = (Fields([("a", value())]), Fields([("b", value()), ("c", value())]))
            var plain = record
            let isKept = stage.run(&record, StageContext(now: 0, random: { 0 }, pause: { _ in })) == .keep
            #expect(isKept == stage.rule.apply(to: &plain) && (!isKept || record.labels == plain.labels))
        }
    }

    /// Runs stages over lines of one file, a millisecond apart, and answers what comes out.
    static func run(_ stages: String, _ lines: [String], labels: [(String, String)] = [("app", "shop")]) throws -> [String] {
        let config = try Configuration.read(
            "targets: [{url: http://h}]\nsources:\n  - type: stdin\n    stages:\n"
                + stages.split(separator: "\n").map { "      \($0)\n" }.joined())
        var pipeline = Pipeline(config.sources[0].stages.filter { !($0 is DetectStage) })
        var context = StageContext(now: 1_782_900_000_000_000_000, random: { 0.5 }, pause: { _ in })
        var out: [String] = []
        func show(_ record: Record, _ verdict: Verdict) {
            switch verdict {
            case .keep:
                let metadata = record.metadata.isEmpty ? "" : " \(record.metadata.labels)"
                out.append(
                    "\(String(decoding: record.line, as: UTF8.self)) \(record.labels.labels)\(metadata)\(record.time < 1_000_000 ? "" : " @\(record.time)")"
                )
            case .drop(let reason): out.append("-\(reason)")
            case .held: break
            }
        }
        for (number, line) in lines.enumerated() {
            var record = Record()
            record.line = Array(line.utf8)
            record.labels = Fields(labels)
            record.time = Int64(number)
            context.now += 1_000_000
            let verdict = pipeline.run(&record, context)
            show(record, verdict)
        }
        while let (record, verdict) = pipeline.due(context, all: true) { show(record, verdict) }
        return out
    }

    @Test(
        arguments: [
            (
                "- json: {expressions: {level: , id: user.id, tag: 'tags[1]', gone: x.y}}\n- labels: {level: , id: , tag: , gone: }",
                #"{"level":"warn","user":{"id":7},"tags":["a","b"]}"#,
                #"{"level":"warn","user":{"id":7},"tags":["a","b"]} {app="shop", id="7", level="warn", tag="b"}"#
            ),
            ("- json: {drop_malformed: true}", "{", "-malformed_json"),
            (
                "- logfmt: {mapping: {level: , m: msg}}\n- structured_metadata: {level: , m: }", #"level=info msg="all \"well\"" x"#,
                #"level=info msg="all \"well\"" x {app="shop"} {level="info", m="all \"well\""}"#
            ),
            (
                "- regex: {expression: '^(?P<a>\\w+) (?P<b>\\w+)'}\n- output: {source: b}\n- labels: {first: a}", "one two three",
                #"two {app="shop", first="one"}"#
            ),
            ("- pattern: {pattern: '<ip> - <_> [<when>]'}\n- output: {source: when}", "1.2.3.4 - x [now]", #"now {app="shop"}"#),
            ("- pattern: {pattern: '<ip> - <_> [<when>]'}\n- output: {source: when}", "no match", #"no match {app="shop"}"#),
            ("- static_labels: {env: prod}\n- labeldrop: [app]", "x", #"x {env="prod"}"#),
            ("- labelallow: [env]", "x", "x {}"),
            ("- drop: {expression: debug}", "a debug line", "-drop_stage"),
            ("- drop: {expression: debug, longer_than: 100}", "a debug line", #"a debug line {app="shop"}"#),
            ("- drop: {source: app, value: shop, drop_counter_reason: noise}", "x", "-noise"),
            ("- drop: {older_than: 1h}", "x", "-drop_stage"),
            (
                "- match: {selector: '{app=\"shop\"} |= \"x\" !~ \"y$\"', stages: [{static_labels: {hit: 'yes'}}]}", "ax",
                #"ax {app="shop", hit="yes"}"#
            ),
            (
                "- match: {selector: '{app=\"shop\"} |= \"x\" !~ \"y$\"', stages: [{static_labels: {hit: 'yes'}}]}", "xy",
                #"xy {app="shop"}"#
            ),
            ("- match: {selector: '{app!~\"other.*\"}', action: drop}", "x", "-match_stage"),
            (
                "- replace: {expression: 'password=(\\S+)', replace: '***'}", "a password=x b password=yy",
                #"a password=*** b password=*** {app="shop"}"#
            ),
            ("- replace: {expression: '\\d', replace: '#'}", "a1b22", #"a#b## {app="shop"}"#),
            (
                "- json: {expressions: {level: }}\n- template: {source: level, template: '{{ ToUpper .Value }}-{{ .app }}'}\n- labels: {level: }",
                #"{"level":"warn"}"#, #"{"level":"warn"} {app="shop", level="WARN-shop"}"#
            ),
            (
                "- json: {expressions: {level: 'level || severity'}}\n- labels: {level: ''}", #"{"severity":"warn"}"#,
                #"{"severity":"warn"} {app="shop", level="warn"}"#
            ),
            (
                "- json: {expressions: {level: ''}}\n- logfmt: {mapping: {level: ''}}\n- structured_metadata: {level: '', from: app}",
                #"{"level":"info"}"#, #"{"level":"info"} {app="shop"} {from="shop", level="info"}"#
            ),
            ("- regex: {source: app, expression: '(?P<first>.)'}\n- labels: {first: }", "x", #"x {app="shop", first="s"}"#),
            ("- static_labels: {app: ''}", "x", "x {}"),
            ("- replace: {expression: 'user=(\\S+)', replace: '{{ .Value | ToUpper }}'}", "user=frank ok", #"user=FRANK ok {app="shop"}"#),
            ("- replace: {expression: '(\\d+)-(\\d+)', replace: '<${1}>'}", "a 12-34 b", #"a <12>-<12> b {app="shop"}"#),
            (
                "- replace: {expression: 'ip=(?P<ip>\\S+)', replace: '{{ .Value | Sha2Hash \"salt\" }}'}\n- labels: {ip: }", "ip=1.2.3.4",
                #"ip=63c9490119d110b7d3806c2e447108a85046a9072c5bca243587b95b9ddf02e8 {app="shop", ip="63c9490119d110b7d3806c2e447108a85046a9072c5bca243587b95b9ddf02e8"}"#
            ),
            (
                "- regex: {expression: '(?P<v>.*)'}\n- template: {source: v, template: '{{ Hash \"\" .Value | ToUpper }}'}\n- output: {source: v}",
                "abc",
                #"3A985DA74FE225B2045C172D6BD390BD855F086E3E9D525B46BFE24511431532 {app="shop"}"#
            ),
            ("- replace: {expression: 'p=(?P<secret>\\S+)', replace: '$$$secret'}", "p=x", #"p=$$$secret {app="shop"}"#),
            ("- sampling: {rate: 0.6}", "x", #"x {app="shop"}"#), ("- sampling: {rate: 0.4}", "x", "-sampling"),
            ("- pack: {labels: [app]}", "a \"line\"", #"{"app":"shop","_entry":"a \"line\""} {}"#),
            (
                "- json: {expressions: {t: }}\n- timestamp: {source: t, format: RFC3339}", #"{"t":"2026-07-01T10:00:00Z"}"#,
                #"{"t":"2026-07-01T10:00:00Z"} {app="shop"} @1782900000000000000"#
            ),
            (
                "- regex: {expression: '(?P<t>.*)'}\n- timestamp: {source: t, format: UnixMs, fallback_formats: ['02/Jan/2006:15:04:05 -0700'], location: UTC}",
                "01/Jul/2026:12:00:00 +0200", #"01/Jul/2026:12:00:00 +0200 {app="shop"} @1782900000000000000"#
            ),
            (
                "- regex: {expression: '(?P<t>.*)'}\n- timestamp: {source: t, format: 'Jan _2 15:04:05'}", "Jul  1 10:00:00",
                #"Jul  1 10:00:00 {app="shop"} @1782900000000000000"#
            ),
        ])
    func `each stage does what its name says`(stages: String, line: String, result: String) throws {
        #expect(try Self.run(stages, [line]) == [result])
    }

    @Test func `lines are joined up to the next that begins a block`() throws {
        let out = try Self.run("- multiline: {firstline: '^\\S', max_lines: 3}", ["loose? no", " a", "b", " c", " d", " e", " f"])
        #expect(out == ["loose? no\n a", "b\n c\n d", " e\n f"].map { $0 + #" {app="shop"}"# })
    }

    @Test func `a limit drops what is above the burst`() throws {
        let out = try Self.run("- limit: {rate: 1, burst: 2, drop: true}", ["a", "b", "c", "d"])
        #expect(out.map { $0.hasPrefix("-limit") } == [false, false, true, true])
    }

    @Test(
        arguments: [
            ("1.791375232833e+12", 3, 1_791_375_232_833_000_000), ("1791375232833.5", 3, 1_791_375_232_833_500_000),
            ("1791375232", 0, 1_791_375_232_000_000_000), ("1791375232.123456789123", 0, 1_791_375_232_123_456_789),
            ("1.5E0", 0, 1_500_000_000), ("1791375232833123456", 9, 1_791_375_232_833_123_456), ("99999999999999999999", 9, nil),
            ("-1", 0, nil),
            ("1e99", 0, nil), ("x", 0, nil), ("", 0, nil), ("1.2.3", 0, nil),
        ] as [(String, Int, Int64?)])
    func `numbers are times as JSON writes them`(text: String, digits: Int, time: Int64?) {
        #expect(DecimalTime.nanoseconds(Array(text.utf8), digits: digits) == time)
    }

    @Test(arguments: [
        ("yyyy-MM-dd HH:mm:ss,SSS", "write `2006`"), ("2006-01-02 HH:mm:ss", "write `15`"), ("%Y-%m-%d", "write `2006`"),
        ("T", "not a valid time layout"),
        ("", "not a valid time layout"),
    ])
    func `a layout that is none of Go's is refused with what to write`(layout: String, reason: String) {
        #expect(LayoutCheck.fault(layout)?.contains(reason) == true)
    }

    @Test(arguments: [
        "RFC3339", "Unix", "ANSIC", "2006-01-02 15:04:05,000", "02/Jan/2006:15:04:05 -0700", "Jan _2 15:04:05", "15:04", "20060102",
        "2006.002",
    ])
    func `layouts of Go pass`(layout: String) { #expect(LayoutCheck.fault(layout) == nil) }

    @Test func `a replace template is limited per line, and masks the matches beyond the limit`() throws {
        let line = String(repeating: "x", count: 1000)
        let out = try Self.run("- replace: {expression: x, replace: '{{ $a := alignLeft 1000000 \"\" }}y'}", [line, "x"])
        #expect(out[0].hasPrefix(String(repeating: "y", count: 60)) && out[0].filter { $0 == "y" }.count < 70 && out[0].contains("y***"))
        #expect(out[1] == #"y {app="shop"}"#)
    }

    @Test func `a time that cannot be read is that before and a nanosecond`() throws {
        let out = try Self.run(
            "- regex: {expression: '(?P<t>.*)'}\n- timestamp: {source: t, format: Unix}", ["1782900000", "x", "1782900001.5"])
        #expect(out.map { $0.suffix(20) } == ["@1782900000000000000", "@1782900000000000001", "@1782900001500000000"])
    }

    @Test(
        arguments: [
            ("- nothing: {}", "unknown stage"), ("- json: {expressions: {a: 'x['}}", "must be a path"),
            ("- regex: {expression: '('}", "is invalid"),
            ("- drop: {}", "needs a condition"), ("- labels: {'a-b': }", "is not a valid label name"),
            ("- output: {}", "source is missing"),
            ("- match: {selector: 'app'}", "expecting {"), ("- template: {source: a, template: '{{'}", "is invalid"),
            ("- timestamp: {source: a, format: RFC3339, unknown: 1}", "unknown is an unknown key"),
            ("- pattern: {pattern: '<a><b>'}", "needs a capture"),
            ("- timestamp: {source: a, format: '2006', location: Nowhere/X}", "unknown time zone"),
            ("- limit: {rate: 0}", "lines per second"),
            ("- json: {}\n  logfmt: {}", "exactly one key"), ("- json: {expressions: {a: 'length(x)'}}", "must be a path"),
            ("- timestamp: {source: a, format: yyyy}", "write `2006`"),
            ("- relabel: {action: hashmod, target_label: a}", "at least 1"), ("- relabel: {action: keepequal}", "target_label is missing"),
            ("- relabel: {target_label: a, replacement: $1_total}", "`$1_total`, which names no group"),
            ("- relabel: {regex: '(?P<b>.*)', target_label: $b$c}", "`$c`, which names no group"),
            ("- replace: {expression: x, replace: '{{ .Value | Nope }}'}", "is invalid"),
        ])
    func `a mistake is named with its place`(stages: String, reason: String) {
        let error = #expect(throws: ConfigError.self) { try Self.run(stages, []) }
        #expect(error?.description.contains(reason) == true, "\(error?.description ?? "")")
        #expect(error?.description.contains("sources[0].stages[0]") == true, "\(error?.description ?? "")")
    }
}
