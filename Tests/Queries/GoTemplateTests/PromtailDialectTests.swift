import GoTemplate
import TestSupport
import Testing

@Suite struct PromtailDialectTests {
    private func run(_ text: String) -> String { TemplateHarness.run(text, dialect: .promtail) }

    @Test(arguments: [
        #"{{.level | HASH "salt"}}"#, #"{{with .level}}{{HASH "salt" .}}{{end}}"#, #"{{printf "%s" (HASH "salt" .level)}}"#,
        #"{{$v := .level}}{{HASH "salt" $v}}"#, #"{{$s := "salt"}} {{- HASH $s .level -}} "#, #"{{HASH "\x73alt" .level}}"#,
    ])
    func `a hash is an ordinary function`(text: String) {
        #expect(run(text.replacing("HASH", with: "Sha2Hash")) == "746bf4b58280246337aefbfe034e5627fb329eccf70e605cf7b4a495249c6460")
        #expect(run(text.replacing("HASH", with: "Hash")) == "2211062ec0c01e07f3a31f301680e4dcac63965e6ef70b415715ee2be2b3c7b1")
    }

    @Test(
        arguments: [
            (#"add 1 2 | Sha2Hash "a" | trunc 16"#, "f46dd28a5499d8ef"), (#"sha1sum "a" | trunc 16"#, "86f7e437faa5a7fc"),
            (#"sha256sum "a" | trunc 16"#, "ca978112ca1bbdca"), (#"sha512sum "a" | trunc 16"#, "1f40fc92da241694"),
            (#"toString 1.5"#, "1.5"), (#"cat "a" nil 1"#, "a 1"), (#"quote "a\"b" 1"#, #""a\"b" "1""#), (#"squote .level"#, "'warn'"),
            (#"nospace " a\tb ""#, "ab"), (#"abbrev 5 "hello world""#, "he..."), (#"abbrev 5 "hello""#, "hello"),
            (#"plural "line" "lines" 2"#, "lines"), (#"splitList "," "a,,b,""#, "[a  b ]"), (#"splitList "" "aé""#, "[a é]"),
            (#"(split "$" "a$b$c")._1"#, "b"), (#"splitn "$" 2 "a$b$c""#, "map[_0:a _1:b$c]"),
            (#"regexMatch "^w" .level"#, "true"), (#"regexFind "[0-9]+" "a12b3""#, "12"), (#"regexFindAll "[0-9]" "a12b3" 2"#, "[1 2]"),
            (#"regexSplit "z+" "pizza" -1"#, "[pi a]"), (#"regexSplit "a" "banana" 2"#, "[b nana]"), (#"regexSplit "" "ab" -1"#, "[a b]"),
            (#"regexSplit "a" "aba" -1"#, "[ b ]"), (#"regexQuoteMeta "1.2""#, #"1\.2"#),
            (#"base "/a/b.log/""#, "b.log"), (#"dir "/a/b/c""#, "/a/b"), (#"dir "a""#, "."), (#"ext "a.b/c.log""#, ".log"),
            (#"ext "a.b/c""#, ""), (#"clean "../a/./b/../../../c""#, "../../c"), (#"clean "/../a//b""#, "/a/b"), (#"isAbs "/a""#, "true"),
            ("first (list 1 2)", "1"), ("last (list 1 2)", "2"), ("first (list)", "<no value>"), ("rest (list 1 2 3)", "[2 3]"),
            ("initial (list 1 2 3)", "[1 2]"), ("reverse (until 3)", "[2 1 0]"), ("until -2", "[0 -1]"),
            (#"compact (list 1 "" "a")"#, "[1 a]"),
            ("append (list 1) 2", "[1 2]"), ("prepend (list 1) 2", "[2 1]"), ("concat (list 1) (list 2 3)", "[1 2 3]"),
            (#"uniq (list 1 "1" 1 2)"#, "[1 1 2]"), ("without (list 1 2 3) 1 3", "[2]"), ("has 2 (list 1 2)", "true"),
            (#"has "2" (list 1 2)"#, "false"), (#"join "-" (list 1 "a")"#, "1-a"), ("toStrings (list 1) | typeOf", "[]string"),
            (#"sortAlpha (list "b" 10 9)"#, "[10 9 b]"), ("slice (slice (until 9) 2) 1 3", "[3 4]"),
            (#"dict "b" 1 "a""#, "map[a: b:1]"), (#"get (dict "a" 1) "b""#, ""), (#"hasKey (fromJson .json) "b""#, "true"),
            ("keys (fromJson .json)", "[a b]"), (#"values (dict "a" 1)"#, "[1]"), (#"pick (dict "a" 1 "b" 2) "a""#, "map[a:1]"),
            (#"omit (dict "a" 1 "b" 2) "a""#, "map[b:2]"), (#"dig "b" "c" 0 (fromJson .json)"#, "1000"),
            (#"dig "b" "x" "none" (fromJson .json)"#, "none"), ("empty .missing", "true"), ("coalesce .missing 0 .level", "warn"),
            ("all 1 0", "false"), ("any 1 0", "true"), (#"eq 1 2 | ternary "a" "b""#, "b"), (#"ternary "a" "b" true"#, "a"),
            ("fromJson .json | toJson", #"{"a":[1,"x",null],"b":{"c":1000}}"#),
            (#"toJson (list "<\n" 1e-7 1e21)"#, #"["\u003c\n",1e-7,1e+21]"#),
            (#"toRawJson "<""#, #""<""#), (#"atoi "010""#, "10"), (#"int64 "7""#, "7"), ("add1 .count", "8"),
            (#"dateInZone "15:04" __timestamp__ "Europe/Berlin""#, "06:49"),
            (#"__timestamp__ | dateModify "-1.5h" | date "15:04""#, "04:19"),
        ] as [(String, String)])
    func `a function returns its documented result`(call: String, expected: String) {
        #expect(run("{{\(call)}}") == expected)
    }

    @Test func `fail ends the execution with its message`() {
        #expect(run(#"a{{fail "no"}}"#) == #"! template: line:1:3: executing "line" at <fail "no">: error calling fail: no"#)
    }

    @Test func `LogQL has none of the additional functions`() {
        #expect(TemplateHarness.run(#"{{Hash "a" "b"}}"#) == #"? template: line:1: function "Hash" not defined"#)
    }

    @Test func `the manual lists every additional function`() throws {
        let manual = try #require(Repository.text("docs/reference/logship.md"))
        let additional = Set(TemplateDialect.promtail.functions.keys).subtracting(TemplateDialect.logQL.functions.keys)
        #expect(additional.filter { !manual.contains("`\($0)`") } == [])
    }
}
