import LogModel
import TestSupport
import Testing

@testable import LineReading

@Suite struct DecolorizerTests {
    @Test(arguments: SeededRandom.seeds(16))
    func `the scan for colors finds what the regular expression finds`(seed: UInt64) throws {
        let parts = ["\u{1B}[", "\u{1B}[", "\u{1B}", "\u{9B}", "\u{07}", "m", "m", "1", "31", "12345", ";", "K", "a", "_", " ", "Л", "]"]
        let regex = try #require(Decolorizer.sequence)
        var random = SeededRandom(seed: seed)
        for _ in 0..<1000 {
            let line = (0..<8).compactMap { _ in parts.randomElement(using: &random) }.joined()
            let (found, expected) = Array(line.utf8).withUnsafeBytes { (Decolorizer.nextSequence(in: $0, from: 0), regex.firstMatch($0)) }
            #expect(found == expected, "\(line.debugDescription)")
        }
    }
}
