import LogModel
import TestSupport
import Testing

@testable import LineRules

@Suite struct RedactorTests {
    @Test(arguments: [
        (#"{"card":4111111111111111,"n":1}"#, #"{"card":"[REDACTED]","n":1}"#),
        (#"[-4111111111111111.0]"#, #"["-[REDACTED].0"]"#),
        (#"INFO paid {"card": 4111111111111111} ok"#, #"INFO paid {"card": "[REDACTED]"} ok"#),
        (#"{"body":"{\"card\":4111111111111111}"}"#, #"{"body":"{\"card\":\"[REDACTED]\"}"}"#),
        (#"{"body":"[4111111111111111]"}"#, #"{"body":"[\"[REDACTED]\"]"}"#),
        (#"{"a@example.com":"\u00e9\ud83d\ude00 b@example.com\n"}"#, #"{"[REDACTED]":"\u00e9\ud83d\ude00 [REDACTED]\n"}"#),
        (#"{"card":4111111111111111,"cut"#, #"{"card":[REDACTED],"cut"#),
        (#"{"password":123456,"n":1}"#, #"{"password":"[REDACTED]","n":1}"#),
        (#"["password=a",1,"b"]"#, #"["password=[REDACTED]",1,"b"]"#),
        (#"[2026] card 4111111111111111"#, #"[2026] card [REDACTED]"#),
    ])
    func `JSON stays valid, and all other bytes stay`(text: String, expected: String) { #expect(Redactor.all.redacted(text) == expected) }

    @Test(arguments: [
        (#"pw=(\S+)"#, #"{"a":"pw=x","b":1,"c":"pw=y z"}"#, #"{"a":"pw=[REDACTED]","b":1,"c":"pw=[REDACTED] z"}"#),
        (#"pw=(\S+)"#, #"{"p":"{\"a\":\"pw=x\",\"b\":1}"}"#, #"{"p":"{\"a\":\"pw=[REDACTED]\",\"b\":1}"}"#),
        (#""pw":"([^"]+)""#, #"{"pw":"x","p":"{\"pw\":\"y\"}"}"#, #"{"pw":"[REDACTED]","p":"{\"pw\":\"[REDACTED]\"}"}"#),
        (#""pin":([^,}]+)"#, #"{"pin":1234,"a":{"pin":"x"}}"#, #"{"pin":"[REDACTED]","a":{"pin":"[REDACTED]"}}"#),
        (#""pw":"[^"]*""#, #"{"pw":"x","b":2}"#, #"{"[REDACTED]":"[REDACTED]","b":2}"#),
        (#"u00"#, #"{"a":"x\u00e9y"}"#, #"{"a":"x[REDACTED]y"}"#),
        (#"\d*"#, "a12b", "a[REDACTED]b"),
    ])
    func `an expression is fitted to the JSON around it`(expression: String, text: String, expected: String) throws {
        #expect(try Redactor(expression).redacted(text) == expected)
    }

    /// JSON with a secret, and with JSON in its strings.
    private static func document(depth: Int, secret: String, _ random: inout SeededRandom) -> String {
        func quoted(_ text: String, _ random: inout SeededRandom) -> String {
            let units = text.utf16.map { unit -> String in
                if unit < 0x20 || unit > 0x7E || random.oneIn(12) { return "\\u" + Hex.text([UInt8(unit >> 8), UInt8(unit & 0xFF)]) }
                let character = String(Unicode.Scalar(UInt8(unit)))
                return "\"\\/".contains(character) ? "\\" + character : character
            }
            return "\"" + units.joined() + "\""
        }
        let around = ["", " ", "\n", "\t", "\"", "\\ ", "😀 ", " 100% "]
        let value: String
        if depth > 0 {
            value = quoted(document(depth: depth - 1, secret: secret, &random), &random)
        } else if secret.allSatisfy(\.isNumber) && random.oneIn(2) {
            value = secret
        } else {
            value = quoted(around.randomElement(using: &random)! + secret + around.randomElement(using: &random)!, &random)
        }
        return #"{"before":[1.5e3,null,"kept"],"value": \#(value) ,"after":"kept"}"#
    }

    @Test(arguments: SeededRandom.seeds(4))
    func `a secret leaves every level of nested JSON, and every level stays valid`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let secrets = ["4111111111111111", "marker@example.com", "Bearer marker123456", "ftp://u:marker@h/", "pw=marker"]
        let redactor = Redactor(presets: Preset.allCases, expression: try Regex2(#"pw=(\S+)"#))
        for _ in 0..<60 {
            let depth = Int.random(in: 0...3, using: &random)
            let original = Self.document(depth: depth, secret: secrets.randomElement(using: &random)!, &random)
            var text = redactor.redacted(original)
            for _ in 0...depth {
                let json = try JSONValue(parsing: Array(text.utf8))
                text = try #require(json["value"]?.string, "\(original)")
            }
            #expect(text.contains(Mask.defaultText) && !text.contains("marker") && !text.contains("4111"), "\(original)")
        }
    }

    @Test(arguments: SeededRandom.seeds(4))
    func `no expression breaks JSON`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        for expression in [".", ".{7}", #"\\."#, #"\d+"#, #"[,:"]+."#, "(e).{3}(.)", "(?s).*", "ul"] {
            let original = Self.document(depth: .random(in: 0...2, using: &random), secret: "4111111111111111", &random)
            let text = try Redactor(expression).redacted(original)
            #expect(throws: Never.self, "\(expression): \(original)") { try JSONValue(parsing: Array(text.utf8)) }
        }
    }

    private static func entries(_ streams: [(labels: [Label], rows: [(line: String, metadata: [Label])])]) -> PushedEntries {
        PushedEntries(
            streams.map { stream in
                var columns = EntryColumns()
                for row in stream.rows { columns.append(time: 1, line: row.line, metadata: row.metadata) }
                return StreamBatch(labels: Labels(stream.labels), entries: columns)
            })
    }

    @Test func `lines, metadata and labels are redacted, with the copies of what a line loses`() throws {
        func push(_ hide: (String) -> String) -> PushedEntries {
            Self.entries([
                ([Label("app", "postgres")], [("ends in 1", []), (hide("4111111111111111"), []), ("pg://u:\(hide("postgres"))@h", [])]),
                ([Label("user", hide("a@example.com"))], [("clean", []), ("", [Label("a", "1"), Label("to", hide("b@example.com"))])]),
                ([Label("key", hide("a-long-password"))], [("pw=\(hide("a-long-password"))", [])]),
                ([Label("app", "b")], [("pw=\(hide("abc"))", [Label("copy", hide("abc")), Label("other", "abcd")]), ("clean", [])]),
                ([Label("app", "c")], [("named", [Label("pw", hide("xyz"))])]),
            ])
        }
        var entries = push { $0 }
        let counts = try Redactor(presets: Preset.allCases, expression: Regex2(#"pw=(\S+)"#)).apply(to: &entries, in: EntrySelection())
        #expect(entries == push { _ in Mask.defaultText })
        #expect(counts.lines == 7)
    }

    @Test func `a secret name gives away all of its value, and names that are secrets stay distinct`() throws {
        var fake = FakeSecrets(random: SeededRandom(seed: 1))
        let metadata = [
            Label("authorization", "Basic YW5uOnB3MQ=="), Label("db_password", #"two "words" \"#), Label("key_4111111111111111", "a"),
            Label("key_5500000000000004", "b"), Label("token_type", "Bearer"),
        ]
        var entries = Self.entries([([Label(fake.awsKeyID(), "1"), Label("app", "a")], [("paid", metadata), (fake.base64(64), [])])])
        _ = try Redactor.all.apply(to: &entries, in: EntrySelection())
        let expected = [
            Label("authorization", "Basic [REDACTED]"), Label("db_password", "[REDACTED]"), Label("key_REDACTED", "a"),
            Label("key_REDACTED_3", "b"), Label("token_type", "Bearer"),
        ]
        #expect(entries == Self.entries([([Label("REDACTED", "1"), Label("app", "a")], [("paid", expected), (Mask.defaultText, [])])]))
    }

    @Test func `a match never spans two rows, and unselected rows stay`() throws {
        let rows: [(line: String, metadata: [Label])] = [("41111111", []), ("11111111", []), ("a@example.com", []), ("b@example.com", [])]
        var entries = Self.entries([([Label("app", "a")], rows)])
        _ = try Redactor.all.apply(to: &entries, in: EntrySelection(rows: [true, true, false, true]))
        #expect(entries == Self.entries([([Label("app", "a")], rows.dropLast() + [(Mask.defaultText, [])])]))
    }
}
