import LogModel
import TestSupport
import Testing

@Suite struct JSONTextTests {
    private static let policies: [JSONEscaping] = [.html, .minimal, .verbatim, .terminal]

    private func written(_ bytes: [UInt8], _ escaping: JSONEscaping) -> [UInt8] {
        var out: [UInt8] = []
        JSONText.append(string: bytes, escaping: escaping, to: &out)
        return out
    }

    @Test(arguments: SeededRandom.seeds(10), policies)
    func `every policy writes a string that reads back`(seed: UInt64, escaping: JSONEscaping) throws {
        var random = SeededRandom(seed: seed)
        let pieces = ["a", "plain words ", "\"", "\\", "\n", "\t", "\u{1}", "<", "&", "\u{7F}", "\u{85}", "é", "日本", "\u{2028}", "😀"]
        for _ in 0..<50 {
            let count = Int.random(in: 0...(random.oneIn(4) ? 300 : 9), using: &random)
            let text = (0..<count).flatMap { _ in pieces.randomElement(using: &random)!.utf8 }
            var reader = JSONReader(written(text, escaping))
            #expect(try reader.stringBytes() == text)
            try reader.end()
        }
    }

    @Test(
        arguments: [
            (.html, "\\u003c\\u003e\\u0026\u{7F}é\u{85}é\\u2028\u{202E}"),
            (.minimal, "<>&\u{7F}é\u{85}é\u{2028}\u{202E}"),
            (.verbatim, "<>&\u{7F}é\u{85}é\u{2028}\u{202E}"),
            (.terminal, "<>&\\u007fé\\u0085é\u{2028}\\u202e"),
        ] as [(JSONEscaping, String)])
    func `the policies escape different characters`(escaping: JSONEscaping, expected: String) {
        let common = #"\"\\\n\r\t\u0008\u001f/"#
        let text = "\"\\\n\r\t\u{8}\u{1F}/<>&\u{7F}é\u{85}é\u{2028}\u{202E}"
        #expect(written(Array(text.utf8), escaping) == Array("\"\(common)\(expected)\"".utf8))
    }

    @Test(
        arguments: [
            (.html, Array("\u{FFFD}\u{FFFD}".utf8)), (.minimal, Array("\u{FFFD}".utf8)), (.terminal, Array("\u{FFFD}".utf8)),
            (.verbatim, [0xE6, 0x97]),
        ] as [(JSONEscaping, [UInt8])])
    func `the policies treat a truncated character differently`(escaping: JSONEscaping, expected: [UInt8]) {
        let text = Array("é".utf8) + [0xE6, 0x97, 0x0A]
        #expect(written(text, escaping) == Array("\"é".utf8) + expected + Array("\\n\"".utf8))
    }
}
