import TestSupport
import Testing

@testable import LineReading

struct GramSetTests {
    @Test(arguments: SeededRandom.rounds(8))
    func `a gram is found at each of its places, and nowhere else`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let alphabet = Array("abQ5 ".utf8) + [0xE1]
        let grams = GramSet([["abab"], ["Q?a#"], ["  5b"]])
        var count = 0
        for _ in 0..<2000 {
            let line = (0..<Int.random(in: 0...120, using: &random)).map { _ in
                alphabet.randomElement(using: &random)!
            }
            let expected = (0..<max(0, line.count - 3)).filter { start in
                let gram = Array(line[start..<start + 4])
                return gram == Array("abab".utf8) || gram == Array("  5b".utf8)
                    || [gram[0], gram[2], gram[3]] == Array("Qa5".utf8)
            }
            var found: [Int] = []
            line.withUnsafeBytes { line in
                _ = grams.occurs(in: line) {
                    found.append($0)
                    return false
                }
            }
            #expect(found == expected)
            count += found.count
        }
        #expect(count > 100)
    }
}
