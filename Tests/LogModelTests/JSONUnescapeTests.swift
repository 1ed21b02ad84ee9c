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
}
