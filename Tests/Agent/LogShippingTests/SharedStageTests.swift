import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping

/// The stages that LogQL has too. Lines and selectors are generated from known values, so the expected results need no parser.
@Suite struct SharedStageTests {
    /// Text, and a spelling of it that is valid in both a logfmt value and a LogQL string.
    private static let pieces: [(text: String, escaped: String)] = [
        ("a", "a"), ("b", #"\u0062"#), (" ", " "), ("=", "="), ("é", "é"), ("é", #"\u00e9"#), ("\"", #"\""#), ("\\", #"\\"#),
        ("\t", #"\t"#), ("\n", #"\n"#), ("\u{8}", #"\b"#), ("\u{C}", #"\f"#), ("😀", "😀"),
    ]

    private func text(_ lengths: ClosedRange<Int>, _ random: inout SeededRandom) -> (text: String, escaped: String) {
        let chosen = (0..<Int.random(in: lengths, using: &random)).compactMap { _ in Self.pieces.randomElement(using: &random) }
        return (chosen.map(\.text).joined(), chosen.map(\.escaped).joined())
    }

    private func record(_ line: String, labels: [(String, String)] = []) -> Record {
        var record = Record()
        record.line = Array(line.utf8)
        record.labels = Fields(labels)
        return record
    }

    private func run(_ stage: some Stage, _ line: String) -> Record {
        var stage = stage
        var record = record(line)
        #expect(stage.run(&record, StageContext(now: 0, random: { 0 }, pause: { _ in })) == .keep)
        return record
    }

    @Test func `logfmt decodes escapes, skips invalid pairs and keeps the last value of a key`() {
        var random = SeededRandom(seed: 1)
        let stage = LogfmtStage(mapping: [("x", "x"), ("y", "y")])
        for _ in 0..<500 {
            var words: [String] = []
            var expected: [String: String] = [:]
            for _ in 0..<4 {
                let key = Bool.random(using: &random) ? "x" : "y"
                let value = text(0...5, &random)
                let invalid = [#"=a=b"#, #"=a"b"#, #"="\q""#, #"="\u12""#]
                if Int.random(in: 0..<4, using: &random) == 0, let fault = invalid.randomElement(using: &random) {
                    words.append(key + fault)
                } else {
                    words.append("\(key)=\"\(value.escaped)\"")
                    expected[key] = value.text
                }
            }
            let extracted = run(stage, words.joined(separator: " ")).extracted
            #expect(extracted["x"] == expected["x"] && extracted["y"] == expected["y"], "\(words)")
        }
    }

    @Test func `decolorize removes control sequences and nothing else`() {
        var random = SeededRandom(seed: 2)
        let sequences = ["\u{1B}[31m", "\u{1B}[1;38;5;208m", "\u{1B}[m", "\u{1B}(B", "\u{1B}[2K", "\u{9B}0m", "\u{1B}]0;title\u{7}", ""]
        for _ in 0..<300 {
            let words = (0..<4).map { _ in " " + text(0...4, &random).text }
            let line = words.map { $0 + (sequences.randomElement(using: &random) ?? "") }.joined()
            #expect(run(DecolorizeStage(), line).line == Array(words.joined().utf8), "\(line.debugDescription)")
        }
    }

    @Test func `line filters decode strings, and combine alternatives, as LogQL does`() throws {
        var random = SeededRandom(seed: 3)
        var matchCount = 0
        for _ in 0..<1000 {
            let line = text(0...12, &random).text
            var selector = "{}"
            var expected = true
            for _ in 0..<Int.random(in: 1...2, using: &random) {
                let isNegative = Bool.random(using: &random)
                let alternatives = (0..<Int.random(in: 1...3, using: &random)).map { _ in text(1...2, &random) }
                let operands = alternatives.map { Bool.random(using: &random) ? "\"\($0.escaped)\"" : "`\($0.text)`" }
                selector += (isNegative ? " != " : " |= ") + operands.joined(separator: " or ")
                let isFound = alternatives.contains { Array(line.utf8).firstRange(of: Array($0.text.utf8)) != nil }
                if isFound == isNegative { expected = false }
            }
            #expect(try LineSelector(parsing: selector).matches(record(line)) == expected, "\(selector) on \(line.debugDescription)")
            if expected { matchCount += 1 }
        }
        #expect((200...800).contains(matchCount))
    }

    @Test(arguments: [
        (#"{app=~"sho"}"#, false), (#"{app=~"x|shop"}"#, true), (#"{two=~"a.b"}"#, true), (#"{none=""}"#, true), (#"{none=~".+"}"#, false),
        (#"{app="\x73hop"} # comment"#, true), (#"{} |~ "\\d ms""#, true), (#"{} !~ "x" or "ms$""#, false),
        (#"{} |> "<_> took <_>""#, true),
        (#"{} !> "<_> took <_>""#, false), (#"{} |= ip("10.0.0.0/8")"#, true), (#"{} != ip("10.0.0.0/8")"#, false),
    ])
    func `a selector matches labels and lines`(selector: String, isMatch: Bool) throws {
        let record = record("10.1.2.3 took 12 ms", labels: [("app", "shop"), ("two", "a\nb")])
        #expect(try LineSelector(parsing: selector).matches(record) == isMatch)
    }

    @Test(arguments: [
        (#"{app="a"} | json"#, "only line filters"), (#"{app="a"} |= "x"#, "not terminated"), ("{app=`a}", "not terminated"),
        (#"{app=~"("}"#, "missing closing )"), (#"{} |> "<name>""#, "named captures"), (#"{} |= ip("x")"#, "invalid pattern"),
        (#"{app="a",}"#, "unexpected }"), (#"{app="a" b="c"}"#, "unexpected IDENTIFIER"), (#"{} |~ "\d ms""#, "escape"),
    ])
    func `an invalid selector is rejected`(selector: String, reason: String) {
        let error = #expect(throws: ConfigError.self) { try LineSelector(parsing: selector) }
        #expect(error?.description.contains(reason) == true, "\(String(describing: error))")
    }

    @Test(arguments: [("[a] b: c", "a|c"), ("[] : ", "|"), ("[a] b", "-|-"), ("x[a] b: c", "-|-"), ("[a] b: c: d", "a|c: d"), ("", "-|-")])
    func `pattern extracts only from a line that has all literals`(line: String, values: String) throws {
        let config = try Configuration.read(
            "targets: [{url: http://h}]\nsources: [{type: stdin, stages: [{pattern: {pattern: '[<x>] <_>: <y>'}}]}]")
        let extracted = run(try #require(config.sources[0].stages.first as? PatternStage), line).extracted
        #expect("\(extracted["x"] ?? "-")|\(extracted["y"] ?? "-")" == values)
    }
}
