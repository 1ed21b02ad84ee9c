import GoTemplate
import TestSupport
import Testing

/// Templates come from users: each must end, soon, in text or in an error.
@Suite struct TemplateBoundsTests {
    @Test(arguments: [
        "{{range $i := 1000000000}}{{end}}",
        "{{range 1000}}{{range 1000}}{{range 1000}}x{{end}}{{end}}{{end}}",
        "{{define \"t\"}}{{template \"t\"}}{{end}}{{template \"t\"}}",
        "{{define \"t\"}}{{template \"t\"}}{{template \"t\"}}{{end}}{{template \"t\"}}",
        "{{repeat 1000000000 \"x\"}}",
        "{{repeat 9223372036854775807 \"xx\"}}",
        "{{$x := \"ab\"}}{{range 100}}{{$x = print $x $x}}{{end}}",
        "{{$x := \"ab\"}}{{range 100}}{{$x = replace \"\" $x $x}}{{end}}",
        "{{printf \"%999999999d\" 1}}{{printf \"%1000000d%1000000d\" 1 1}}{{range 100}}{{printf \"%900000d\" 1}}{{end}}",
        "{{$x := 7.7}}{{range 1000000}}{{$x = mulf $x 7.7777777}}{{end}}",
        "{{indent 1000000000 \"x\"}}",
        "{{alignLeft 9223372036854775807 \"x\"}}",
        "{{range 100000}}{{regexReplaceAll (printf \"x%d\" .) \"x\" \"y\"}}{{end}}",
    ]) func `a template that would go on for ever is stopped`(text: String) {
        #expect(TemplateHarness.run(text).hasPrefix("! template: line:"))
    }

    private static let large = #"{{$x := repeat 500000 "x"}}"#

    @Test(
        arguments: [
            (#"{{$x := "ab"}}{{range 100}}{{$x = printf "% #x" $x}}{{end}}"#, "more than 1048576 bytes"),
            (large + #"{{$y := printf "%x%x" $x $x}}"#, "more than 1048576 bytes"),
            (large + #"{{regexReplaceAll ".+" $x (repeat 100000 "$0")}}"#, "more than 1048576 bytes"),
            (large + #"{{range 50000}}{{$y := contains "y" $x}}{{end}}"#, "more than 400000 steps"),
            (large + #"{{range 50000}}{{$y := trunc 499999 $x}}{{end}}"#, "more than 400000 steps"),
            (large + #"{{range 50000}}{{$y := slice $x 1}}{{end}}"#, "more than 400000 steps"),
            (
                #"{{define "t"}}"# + String(repeating: "{{if 1}}", count: 60) + #"{{template "t"}}"#
                    + String(repeating: "{{end}}", count: 61) + #"{{template "t"}}"#, "more than 512 levels"
            ),
        ] as [(String, String)])
    func `a template that exceeds a limit fails with that limit`(text: String, limit: String) {
        let result = TemplateHarness.run(text)
        #expect(result.hasPrefix("! template: line:") && result.hasSuffix(limit), "\(result.suffix(200))")
    }

    private static func loop(_ body: String, with value: String) -> String { "{{$x := \(value)}}{{range 300}}{{$y := \(body)}}{{end}}" }

    /// Each does far more work than its number of nodes and the size of its result suggest.
    @Test(arguments: [
        #"{{count "a*b|a" (repeat 150000 "a")}}"#,
        #"{{$y := regexReplaceAll "a*b|a" (repeat 150000 "a") ""}}"#,
        loop("duration $x", with: #"repeat 3000 "1ns""#),
        loop("float64 $x", with: #"repeat 9000 "1""#),
        loop(#"toDate "2" $x"#, with: #"repeat 9000 "1""#),
        loop("date $x 1", with: #"repeat 1000 "1""#),
        loop("alignRight 1 $x", with: #"repeat 20000 "x""#),
        loop("addf 1e308 $x", with: "1e-308"),
        loop(#"printf "%.1000g" $x"#, with: "1e-308").replacing("300", with: "1000"),
        loop(#"count (print $x .) "a""#, with: #"repeat 30 "\\pL{0}""#),
        loop("toJson $x", with: "until 1000"),
        loop("uniq $x", with: "until 1000"),
        loop(#"splitList "" $x"#, with: #"repeat 1000 "x""#),
        "{{$x := 1}}{{range 100}}{{$x = list $x $x}}{{end}}",
        #"{{$x := 1}}{{range 100}}{{$x = dict "a" $x "b" $x}}{{end}}"#,
        "{{$x := list 1}}{{range 100}}{{$x = concat $x $x}}{{end}}",
        "{{until -9223372036854775808}}",
    ]) func `expensive calls are charged for their work`(text: String) {
        var dialect = TemplateDialect.promtail
        dialect.stepsMax = 100_000
        let result = TemplateHarness.run(text, dialect: dialect)
        #expect(result.hasSuffix("more than 100000 steps"), "\(result.suffix(200))")
    }

    @Test(arguments: [
        ("{{$x := 1}}{{range 300}}{{$x = list $x}}{{end}}", "value nests too deeply: more than 256 levels"),
        (#"{{$y := join (repeat 10000 "x") (until 1000)}}"#, "more than 1048576 bytes"),
        (#"{{$y := printf "%90000v" (until 100)}}"#, "more than 1048576 bytes"),
        (#"{{regexMatch "(a|b){1000}c" (repeat 900000 "a")}}"#, "too complex for a string of 900000 bytes"),
    ])
    func `values and searches have a maximum size`(text: String, limit: String) {
        let result = TemplateHarness.run(text, dialect: .promtail)
        #expect(result.hasPrefix("! template: line:") && result.hasSuffix(limit), "\(result.suffix(200))")
    }

    @Test(arguments: [
        (#"{{len (regexReplaceAll "\\s+" (repeat 10000 "some words ") "_")}}"#, "110000"),
        (#"{{len (print (fromJson (print "[" (repeat 20000 "\"ab\",") "1]")))}}"#, "60003"),
        (#"{{len (printf (repeat 50000 "%[%"))}}"#, "50000"),
        (#"{{$a := repeat 200000 "a"}}{{contains (print $a "b" $a) (print $a $a $a $a)}}"#, "false"),
        (#"{{$a := repeat 300 "a"}}{{replace (print $a "b") "x" (print $a $a "b" $a "b.") | trimAll "a"}}"#, "xx."),
        (#"{{$p := "a"}}{{range 5000}}{{$y := count $p "a"}}{{end}}done"#, "done"),
    ])
    func `linear work on large values is within the limits`(text: String, expected: String) {
        #expect(TemplateHarness.run(text) == expected)
    }

    private static let arguments = [
        #""""#, #""a""#, #""é\xff""#, #""(a*)b|$""#, #""%*[2]v""#, ".json", ".dur", ".", "nil", "true", "0", "1", "-1", "4", "1e308",
        "9223372036854775807", "-9223372036854775808", "(fromJson .json)", "(list)", #"(list 1 "a" nil)"#, "__timestamp__",
        #"(repeat 300 "a/..")"#,
    ]

    @Test(.slow, arguments: SeededRandom.seeds(4, byDefault: [1, 2])) func `every function survives extreme arguments`(seed: UInt64) throws
    {
        var random = SeededRandom(seed: seed)
        var dialect = TemplateDialect.promtail
        (dialect.stepsMax, dialect.outputBytesMax) = (5000, 1000)
        var successes = 0
        for name in dialect.functions.keys.sorted() {
            for round in 0..<40 {
                let arguments = try (0..<round % 4 + 1).map { _ in try #require(Self.arguments.randomElement(using: &random)) }
                let text = "{{\(name) \(arguments.joined(separator: " "))}}"
                let result = TemplateHarness.bytes(text, dialect: dialect)
                if result.starts(with: "! template: line".utf8) { continue }
                #expect(result.count <= dialect.outputBytesMax && !result.starts(with: "? ".utf8), "seed \(seed): \(text)")
                successes += 1
            }
        }
        #expect(successes > dialect.functions.count)
    }

    @Test func `deep nesting is refused`() {
        for (open, close) in [("(", ")"), ("{{if 1}}", "{{end}}")] {
            let inner = open == "(" ? "1" : "x"
            let nested = String(repeating: open, count: 5000) + inner + String(repeating: close, count: 5000)
            let text = open == "(" ? "{{\(nested)}}" : nested
            #expect(TemplateHarness.run(text).hasPrefix("? template: line:1: nested more than"))
        }
        #expect(TemplateHarness.run(String(repeating: "(", count: 200_000)).hasPrefix("? template: line:1: text is longer"))
    }

    @Test func `deep JSON is no value`() {
        let deep = String(repeating: "[", count: 100_000)
        #expect(TemplateHarness.run("{{fromJson __line__}}", line: deep) == "<no value>")
    }

    private static let pieces = [
        "{{", "}}", "{{-", "-}}", " ", "(", ")", "|", ".", "$", "$x", ":=", "=", ",", ".level", ".json", "\"a\"", "`b`", "'c'", "1", "-1",
        "1e400",
        "0x", "9223372036854775807", "nil", "true", "if", "else", "end", "range", "with", "define", "template", "block", "\"t\"", "break",
        "\\",
        "printf", "\"%*[1]d%v%x\"", "index", "slice", "len", "substr", "trunc", "repeat", "alignRight", "fromJson", "toDate",
        "\"2006-01-02\"", "date",
        "now", "__line__", "__timestamp__", "add", "div", "mod", "divf", "mulf", "round", "int", "float64", "bytes", "duration",
        "unixToTime", "eq",
        "lt", "and", "or", "not", "regexReplaceAll", "count", "default", "b64dec", "urldecode", "\n", "text", "é", "/*", "*/",
    ]

    @Test(arguments: SeededRandom.seeds(40)) func `noise never traps`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var parsed = 0
        for _ in 0..<150 {
            var text = ""
            if random.oneIn(2) {
                for _ in 0..<Int.random(in: 1..<25, using: &random) {
                    text += Self.pieces[Int.random(in: 0..<Self.pieces.count, using: &random)]
                }
            } else {
                // A call with arguments that a parser accepts.
                let words = (0..<Int.random(in: 1..<6, using: &random)).map { _ in
                    Self.pieces[Int.random(in: 14..<Self.pieces.count, using: &random)]
                }
                text = "{{" + words.joined(separator: random.oneIn(4) ? " | " : " ") + "}}"
            }
            if !TemplateHarness.run(text).hasPrefix("?") { parsed += 1 }
        }
        #expect(parsed > 0)
    }
}
