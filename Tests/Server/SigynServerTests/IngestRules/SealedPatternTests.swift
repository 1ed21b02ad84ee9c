import LogModel
import TestSupport
import Testing

@testable import TenantData

struct SealedPatternTests {
    private static let words = ["plum", "Tree", "TREE", "m", "4", "a.b", "(", "é", " ", "]", "{"]
    private static let syntax = [
        "plum", "Tree", "m", "4", #"a\.b"#, #"\("#, "é", " ", "]", "{", "(plum)", "(?:Tree|4)",
        "(?P<name>m)", "*", "+", "?", "{0,2}", "|", ".", "^", "$", #"\d"#, #"\b"#, #"\pL"#, "[]m]",
        #"[^\]4]"#, "[[:upper:]]",
    ]

    @Test func `an opened pattern matches as the original does`() throws {
        var random = SeededRandom(seed: 1)
        func some(_ pieces: [String]) -> String {
            let count = Int.random(in: 1...5, using: &random)
            return (0..<count).map { _ in pieces.randomElement(using: &random)! }.joined()
        }
        var matches = 0
        for round in 0..<500 {
            let pattern = (round % 4 == 0 ? "(?i)" : "") + some(Self.syntax)
            guard let original = try? Regex2(pattern) else { continue }
            guard let stored = try SealedPattern(pattern, key: [1])?.stored else { continue }
            #expect(!stored.contains("plu") && !stored.contains("Tre"))
            for _ in 0..<8 {
                let line = Array(some(Self.words).utf8)
                let opened = try Regex2(SealedPattern(stored: stored, key: [1]).opened(by: line))
                let expected = line.withUnsafeBytes { original.captures($0) }
                let actual = line.withUnsafeBytes { opened.captures($0) }
                #expect(actual == expected, "\(pattern)")
                if expected != nil { matches += 1 }
            }
        }
        #expect(matches > 200)
    }

    @Test(arguments: [#"\x70lum"#, #"\Qplum\E"#, "a(?i)plum", #"\160lum"#, "(?i)été"])
    func `other spellings of a literal are not kept`(pattern: String) throws {
        let stored = try SealedPattern(pattern, key: [1])?.stored
        #expect(stored == nil)
    }
}
