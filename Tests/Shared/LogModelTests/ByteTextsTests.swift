import LogModel
import TestSupport
import Testing

@Suite struct ByteTextsTests {
    /// Texts that share beginnings, begin one another, and hold zero bytes.
    private static func texts(_ random: inout SeededRandom) -> [[UInt8]] {
        let alphabet: [UInt8] = [0, 1, 2, 97, 98, 255]
        var texts: [[UInt8]] = [[]]
        for _ in 0..<Int.random(in: 0...200, using: &random) {
            let beginning = texts.randomElement(using: &random)!
            let end = (0..<Int.random(in: 0...12, using: &random)).map { _ in alphabet.randomElement(using: &random)! }
            texts.append(beginning.prefix(Int.random(in: 0...40, using: &random)) + end)
        }
        return texts.shuffled(using: &random)
    }

    @Test(arguments: SeededRandom.seeds(60)) func `texts sort in byte order, equal ones as they stand`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let texts = Self.texts(&random)
        var all = ByteTexts()
        for text in texts { all.append(text) }
        let expected = texts.indices.sorted { texts[$0] == texts[$1] ? $0 < $1 : texts[$0].lexicographicallyPrecedes(texts[$1]) }
        #expect(all.sorted() == expected, "seed \(seed)")
    }

    @Test(arguments: SeededRandom.seeds(60)) func `label sets are ordered as they compare`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let sets = (0..<80).map { _ in
            Labels(
                (0..<Int.random(in: 0...3, using: &random)).map { _ in
                    Label(
                        ["a", "ab", "b", "\u{1}"].randomElement(using: &random)!,
                        ["", "\u{0}", "\u{1}x", "x", "x\u{0}", "xy"].randomElement(using: &random)!)
                })
        }
        let order = Labels.order(of: sets)
        #expect(order == sets.indices.sorted { sets[$0] == sets[$1] ? $0 < $1 : sets[$0] < sets[$1] }, "seed \(seed)")
    }
}
