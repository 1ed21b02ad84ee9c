import LogModel
import TestSupport
import Testing

@testable import Rules

/// What templates answer is as a Loki of August 2026 gave it, where the case is recorded.
@Suite struct AlertTemplateTests {
    private static let data = AlertData(
        labels: Labels([Label("host", "a.example.com:80"), Label("shop", "north")]), value: 12345.5, time: 1_700_000_000_000_000_000,
        externalLabels: Labels([Label("site", "lab")]), externalURL: "http://grafana.example:3000/sub")

    private func text(_ template: String, value: Double? = nil, _ answers: [String: AlertTemplate.Answer] = [:]) throws -> String {
        var data = Self.data
        if let value { data.value = value }
        guard case .text(let text) = try AlertTemplate(parsing: template, alert: "T").expanded(data, answers: answers) else {
            return "a query"
        }
        return text
    }

    @Test(arguments: [
        (12345.5, "12345.5"), (999_999, "999999"), (1_000_000, "1e+06"), (123_456_789, "1.23456789e+08"), (0.0001, "0.0001"),
        (0.00001, "1e-05"), (0, "0"), (-2.5, "-2.5"), (.nan, "NaN"), (.infinity, "+Inf"), (100, "100"), (1e21, "1e+21"),
    ])
    func `a value is printed as Go does`(value: Double, expected: String) throws {
        #expect(try text("{{ $value }}", value: value) == expected)
        #expect(try text("{{ .Value }}", value: value) == expected)
    }

    @Test(arguments: [
        ("humanize 12345.0", "12.35k"), ("humanize 0.00012", "120u"), ("humanize 123456789.0", "123.5M"), ("humanize 0.004", "4m"),
        ("humanize 0.0", "0"), ("humanize 999999.0", "1000k"), ("humanize $value", "12.35k"), ("humanize 7", "7"),
        ("humanize \"1500\"", "1.5k"), ("humanize1024 12345.0", "12.06ki"), ("humanize1024 1048576.0", "1Mi"),
        ("humanize1024 0.25", "0.25"),
        ("humanizeDuration 12345.0", "3h 25m 45s"), ("humanizeDuration 90061.5", "1d 1h 1m 1s"), ("humanizeDuration 59.9", "59.9s"),
        ("humanizeDuration 0.5", "500ms"), ("humanizeDuration 0.0021", "2.1ms"), ("humanizeDuration 0", "0s"),
        ("humanizePercentage 0.1234567", "12.35%"), ("humanizeTimestamp 1700000000.5", "2023-11-14 22:13:20.5 +0000 UTC"),
        ("(toTime 1700000000.0).UTC", "2023-11-14 22:13:20 +0000 UTC"), ("(toTime 1700000000.0).Format \"15:04\"", "22:13"),
        ("title \"abc def\"", "Abc Def"), ("toUpper \"ab\"", "AB"), ("toLower \"AB\"", "ab"),
        ("reReplaceAll \"(.*):(.*)\" \"$2/$1\" \"a:80\"", "80/a"), ("match \"a.*\" \"ab\"", "true"), ("match \"a.*\" \"b\"", "false"),
        ("stripPort \"a.example.com:80\"", "a.example.com"), ("stripDomain \"a.example.com:80\"", "a:80"),
        ("stripDomain \"10.0.0.1:80\"", "10.0.0.1:80"), ("stripPort \"[::1]:80\"", "::1"), ("stripPort \"b\"", "b"),
        ("parseDuration \"1h30m\"", "5400"), ("urlQueryEscape \"a b&c\"", "a+b%26c"), ("safeHtml \"<b>\"", "<b>"),
        ("externalURL", "http://grafana.example:3000/sub"), ("pathPrefix", "/sub"),
        ("graphLink \"up == 0\"", "/graph?g0.expr=up+%3D%3D+0&g0.tab=0"),
        ("tableLink \"up\"", "/graph?g0.expr=up&g0.tab=1"), ("$labels.shop", "north"), (".Labels.nope", ""),
        ("$externalLabels.site", "lab"),
        (".ExternalURL", "http://grafana.example:3000/sub"), ("printf \"%.2f|%s\" $value $labels.shop", "12345.50|north"),
        ("printf \"%d%% %q\" 3 \"x\"", "3% \"x\""), ("len $labels", "2"), ("index $labels \"shop\"", "north"), ("not true", "false"),
        ("gt $value 10.0", "true"), ("eq $labels.shop \"north\" \"south\"", "true"), ("and 1 0 2", "0"), ("or \"\" \"x\"", "x"),
        ("(toTime 1700000000.0).Format \"02\" | printf \"%q\"", "\"14\""), ("(toTime 0).Format \"0102\"", "0101"),
        ("((toTime 0).Add (toDuration 90)).Unix", "90"), ("toDuration 90", "1m30s"), ("(toDuration 90).Minutes", "1.5"), ("now", "1.7e+09"),
        ("$labels", "map[host:a.example.com:80 shop:north]"), ("printf \"%q\" $externalLabels", "map[\"site\":\"lab\"]"),
        ("html \"<a>\"", "&lt;a&gt;"), ("\"x\" | printf \"%s-%s\" \"y\"", "y-x"), ("($labels.shop | toUpper)", "NORTH"),
    ])
    func `a call answers`(call: String, expected: String) throws {
        #expect(try text("{{ \(call) }}") == expected)
    }

    @Test(arguments: [
        ("x {{- \" y \" -}} z", "x y z"), ("{{ if gt $value 10.0 }}big{{ else }}small{{ end }}", "big"), ("a{{/* no */}}b", "ab"),
        ("{{ if eq 1 2 }}a{{ else if true }}b{{ else }}c{{ end }}", "b"),
        ("{{ range $k, $v := $labels }}{{ $k }}={{ $v }};{{ end }}", "host=a.example.com:80;shop=north;"),
        ("{{ range $labels }}[{{ . }}]{{ end }}", "[a.example.com:80][north]"), ("{{ $x := 1 }}{{ $x = 2 }}{{ $x }}", "2"),
        ("{{ with $labels.nope }}a{{ else }}b{{ end }}", "b"), ("{{ with args 1 \"b\" }}{{ .arg0 }}{{ .arg1 }}{{ end }}", "1b"),
        ("{{ define \"t\" }}<{{ . }}>{{ end }}{{ template \"t\" $labels.shop }}", "<north>"),
        ("{{ range 3 }}{{ . }}{{ if eq . 1 }}{{ break }}{{ end }}{{ end }}", "01"),
        ("no template, ü { } }}", "no template, ü { } }}"), ("{{ `a\\b` }}{{ \"\\u00fc\\n\" }}", "a\\bü\n"),
    ])
    func `a template becomes`(template: String, expected: String) throws {
        #expect(try text(template) == expected)
    }

    @Test func `a query is asked for, and its answer is used`() throws {
        let template = try AlertTemplate(
            parsing: "{{ with query \"q\" }}{{ . | first | value }} {{ range sortByLabel \"a\" . }}{{ .Labels.a }}{{ end }}{{ end }}",
            alert: "T")
        #expect(template.expanded(Self.data, answers: [:]) == .needs(query: "q"))
        let samples = [RuleSample(Labels([Label("a", "z")]), 3), RuleSample(Labels([Label("a", "b")]), 4)]
        #expect(template.expanded(Self.data, answers: ["q": .samples(samples)]) == .text("3 bz"))
        #expect(template.expanded(Self.data, answers: ["q": .samples([])]) == .text(""))
        guard case .text(let text) = template.expanded(Self.data, answers: ["q": .failed("no")]) else { throw UnexpectedCase() }
        #expect(text.contains("error calling query: no"))
    }

    @Test(arguments: [
        (#"{{ query "q" | first | label "a" }} {{ query "q" | first | strvalue }}"#, "z s"), (#"{{ (index (query "q") 1).Value }}"#, "4"),
        (#"{{ range slice (query "q") 1 }}{{ .Value }}{{ end }} {{ len (query "q") }}"#, "45 3"),
        (#"{{ range query "q" | sortByLabel "a" }}{{ .Value }}{{ end }}"#, "453"), (#"{{ slice (query "q") 2 }}"#, "[{map[a:b] 5}]"),
    ])
    func `a query result is a list of samples`(template: String, expected: String) throws {
        let labels = Labels([Label("a", "b")])
        let samples = [RuleSample(Labels([Label("a", "z"), Label("__value__", "s")]), 3), RuleSample(labels, 4), RuleSample(labels, 5)]
        #expect(try text(template, ["q": .samples(samples)]) == expected)
    }

    @Test func `a template is not expanded once the budget is exhausted`() throws {
        let budget = Budget()
        budget.stop(.timedOut)
        #expect(try Budget.$current.withValue(budget) { try text("{{ $value }}") } == "<error expanding template: \(BudgetError.timedOut)>")
    }

    @Test func `an error when it runs becomes the text`() throws {
        #expect(
            try text("{{ .Foo }}")
                == "<error expanding template: error executing template __alert_T: template: __alert_T:1:115: executing \"__alert_T\" at <.Foo>: can't evaluate field Foo in type struct { Labels map[string]string; ExternalLabels map[string]string; ExternalURL string; Value interface {} }>"
        )
        #expect(try text("{{ first 1 }}").hasSuffix("at <1>: wrong type for value; expected template.queryResult; got int>"))
        #expect(try text("{{ gt $value 1 }}").contains("incompatible types for comparison"))
        #expect(try text("{{ (query \"q\" | first).Value }}", ["q": .samples([])]).contains("first() called on vector with no elements"))
    }

    @Test(arguments: [
        ("{{ $value", "unclosed action"), ("{{ foo $value }}", "function \"foo\" not defined"),
        ("{{ $foo }}", "undefined variable \"$foo\""),
        ("{{ $externalURL }}", "undefined variable \"$externalURL\""), ("{{ if true }}", "unexpected EOF"),
        ("{{ end }}", "unexpected {{end}}"),
        ("{{ }}", "missing value for command"), ("{{ \"a }}", "unterminated quoted string"), ("{{ 1x }}", "bad number syntax: \"1x\""),
        ("{{/* a", "unclosed comment"), ("{{ break }}", "{{break}} outside {{range}}"),
        ("{{ if 1 }}{{ define \"a\" }}{{ foo }}", "unexpected <define> in command"),
    ])
    func `a template that cannot be read says why`(template: String, reason: String) {
        let mistake = #expect(throws: TemplateMistake.self) { try AlertTemplate(parsing: template, alert: "A1") }
        #expect(mistake?.message == "template: __alert_A1:1: \(reason)")
    }

    @Test(
        arguments: [
            ("{{ $x := 1 }}{{ range 100 }}{{ $x = args $x $x }}{{ end }}{{ $x }}", "more than 200000 steps"),
            ("{{ $x := 1 }}{{ range 300 }}{{ $x = args $x }}{{ end }}", "more than 256 levels"),
            (#"{{ range 10000 }}{{ $a := printf "%60000d" 1 | title }}{{ end }}"#, "more than 200000 steps"),
            (#"{{ $a := reReplaceAll " *b| " "" (printf "%120000s" "") }}"#, "more than 200000 steps"),
            (#"{{ $x := printf "%60000d" 1 }}{{ range 20000 }}{{ $y := toUpper $x }}{{ end }}"#, "more than 200000 steps"),
            (#"{{ $x := printf "%60000d" 1 }}{{ $y := args $x $x $x }}{{ args $y $y $y }}"#, "more than 65536 bytes"),
            (
                #"{{ define "t" }}"# + String(repeating: "{{ if 1 }}", count: 60) + #"{{ template "t" }}"#
                    + String(repeating: "{{ end }}", count: 61) + #"{{ template "t" }}"#, "more than 512 levels"
            ),
        ] as [(String, String)])
    func `a template that exceeds a limit fails with that limit`(template: String, limit: String) throws {
        let result = try text(template)
        #expect(result.hasPrefix("<error expanding template") && result.contains(limit), "\(result.suffix(200))")
    }

    @Test func `whatever a template says, it ends`() throws {
        #expect(try text("{{ range 100000000 }}{{ range 100000000 }}{{ end }}{{ end }}").contains("takes too long"))
        #expect(try text("{{ range 90000 }}xxxxxxxxxx{{ end }}").contains("template output is too large"))
        #expect(try text("{{ define \"a\" }}{{ template \"a\" }}{{ end }}{{ template \"a\" }}").contains("exceeded maximum template depth"))
        let deep = String(repeating: "{{ if true }}", count: 200)
        #expect(throws: TemplateMistake.self) { try AlertTemplate(parsing: deep, alert: "T") }
        #expect(throws: TemplateMistake.self) { try AlertTemplate(parsing: "{{ " + String(repeating: "(", count: 5000), alert: "T") }
    }
}
