import LogModel
import TestSupport
import Testing

@Suite struct GoLiteralTests {
    @Test(arguments: SeededRandom.seeds(5), [false, true])
    func `quoted bytes decode to themselves`(seed: UInt64, asciiOnly: Bool) {
        var random = SeededRandom(seed: seed)
        let characters = ["é", "\u{301}", "\u{85}", "\u{2028}", "\u{FFFD}", "🚀", "\u{10FFFF}"].map { Array($0.utf8) }
        for _ in 0..<200 {
            let bytes = (0..<Int.random(in: 0...30, using: &random)).flatMap { _ in
                random.oneIn(4) ? characters.randomElement(using: &random)! : [UInt8.random(in: 0...255, using: &random)]
            }
            let quoted = GoQuote.quoted(bytes: bytes, asciiOnly: asciiOnly)
            #expect(GoLiteral.unquote(quoted) == bytes)
            #expect(quoted.allSatisfy { $0 >= 0x20 && ($0 < 0x7F || !asciiOnly) })
        }
    }

    @Test(
        arguments: [
            (#""a\tb""#, Array("a\tb".utf8)), (#""\xff\377\u00e9\U0001F680""#, [0xFF, 0xFF] + Array("é🚀".utf8)),
            ("`a\\n\r`", Array("a\\n".utf8)), (#""\"\\""#, Array("\"\\".utf8)), (#"'\''"#, Array("'".utf8)),
        ] as [(String, [UInt8])])
    func `a literal is read up to its closing quote`(text: String, value: [UInt8]) throws {
        let followed = Array((text + " rest").utf8)
        var position = 0
        #expect(try GoLiteral.read(followed, at: &position) == value)
        #expect(position == text.utf8.count)
        #expect(GoLiteral.unquote(followed) == nil)
    }

    @Test(
        arguments: [
            (#""a"#, .unterminated), ("\"a\nb\"", .unterminated), (#""a\"#, .unterminated), ("`a", .unterminated),
            (#""\d""#, .invalidEscape), (#""\'""#, .invalidEscape), (#"'\"'"#, .invalidEscape), (#""\x4""#, .invalidEscape),
            (#""\08""#, .invalidEscape), (#""\400""#, .outOfRange), (#""\ud800""#, .outOfRange), (#""\UFFFFFFFF""#, .outOfRange),
        ] as [(String, GoLiteral.Fault)])
    func `an invalid literal names its fault`(text: String, fault: GoLiteral.Fault) {
        var position = 0
        #expect(throws: fault) { try GoLiteral.read(Array(text.utf8), at: &position) }
        #expect(GoLiteral.unquote(Array(text.utf8)) == nil)
    }

    @Test func `a surrogate is replaced on request`() throws {
        var out: [UInt8] = []
        var position = 0
        try Array("ud800".utf8).withUnsafeBytes {
            try GoLiteral.appendEscape($0, at: &position, quote: UInt8(ascii: "\""), replacesSurrogates: true, to: &out)
        }
        #expect(out == UTF8Text.replacement)
    }
}
