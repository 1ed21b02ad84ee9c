import TestSupport
import Testing

@testable import LogColumns
@testable import LogStorage

@Suite struct WordGramsTests {
    private static func hashes(_ text: [UInt8]) -> [UInt64] { KeyFilter.words(text[...]) }

    /// Stored filters depend on this: the hashes of a text are those of its windows, each taken alone.
    @Test(arguments: SeededRandom.seeds(50)) func `a text has the hashes of all windows inside its words`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let letters = Array((random.oneIn(2) ? "aB" : "abcdefXYZ019").utf8)
        let text: [UInt8] = (0..<400).map { _ in random.oneIn(18) ? 46 : letters.randomElement(using: &random)! }
        var expected: [UInt64] = []
        for word in text.split(separator: 46).map({ Array($0) }) where word.count >= WordGrams.windowBytes {
            let windows = (0...word.count - WordGrams.windowBytes).flatMap { Self.hashes(Array(word[$0..<$0 + WordGrams.windowBytes])) }
            #expect(windows.count == word.count - WordGrams.windowBytes + 1)
            expected += windows.indices.filter { $0 == 0 || windows[$0] != windows[$0 - 1] }.map { windows[$0] }
        }
        #expect(!expected.isEmpty && Self.hashes(text) == expected)
    }
}
