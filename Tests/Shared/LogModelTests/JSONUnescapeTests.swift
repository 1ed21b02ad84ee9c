import LogModel
import TestSupport
import Testing

struct JSONUnescapeTests {
    @Test(arguments: SeededRandom.seeds(20)) func `eight bytes at a time decode what single bytes do`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let pieces = [
            ("a", "a"), ("é", "é"), ("plain words ", "plain words "), (#"\""#, "\""), (#"\\"#, "\\"), (#"\n"#, "\n"), ("\t", "\t"),
        ]
        for _ in 0..<50 {
            let chosen = (0..<Int.random(in: 0...(random.oneIn(4) ? 900 : 9), using: &random)).map { _ in
                pieces.randomElement(using: &random)!
            }
            let text = Array(chosen.map(\.0).joined().utf8)
            let rest = ["", "\"", "\" and more text", "\\", "\\u0041 and more", "\\q"].randomElement(using: &random)!
            var out: [UInt8] = [7]
            let end = ([0x22] + text + rest.utf8).withUnsafeBytes { JSONUnescape.append($0, from: 1, to: &out) }
            #expect(end == 1 + text.count && out == [7] + chosen.map(\.1).joined().utf8)
        }
    }

    @Test(arguments: [
        (#"n"#, "\n", 1), (#"u00e9"#, "é", 5), (#"ud83d\ude00"#, "😀", 11), (#"ud83d\u0041"#, "\u{FFFD}", 5), (#"ude00"#, "\u{FFFD}", 5),
    ])
    func `one escape is decoded, and a surrogate pair counts as one`(text: String, decoded: String, end: Int) throws {
        var out: [UInt8] = []
        var at = 0
        try Array(text.utf8).withUnsafeBytes { try JSONUnescape.appendEscape($0, at: &at, to: &out) }
        #expect(out == Array(decoded.utf8))
        #expect(at == end)
    }

    @Test(
        arguments: [
            ("", .unterminated), ("u00", .unterminated), ("q", .unknownEscape), ("u00zz", .invalidDigits),
            (#"ud83d\uzzzz"#, .invalidDigits),
        ] as [(String, JSONUnescape.Fault)])
    func `an invalid escape names its fault`(text: String, fault: JSONUnescape.Fault) {
        var out: [UInt8] = []
        var at = 0
        #expect(throws: fault) { try Array(text.utf8).withUnsafeBytes { try JSONUnescape.appendEscape($0, at: &at, to: &out) } }
    }
}
