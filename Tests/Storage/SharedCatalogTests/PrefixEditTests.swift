import TestSupport
import Testing

@testable import SharedCatalog

@Suite struct PrefixEditTests {
    @Test(arguments: SeededRandom.seeds(30)) func `an edit restores the new text`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        // Some of these end in the same byte.
        func text(_ count: Int) -> String {
            (0..<count).map { _ in ["a", "é", "©", "€", "¬"][.random(in: 0...4, using: &random)] }.joined()
        }
        let shared = text(300)
        let (old, new) = (text(5) + shared, text(9) + shared)
        let edit = try #require(PrefixEdit(from: old, to: new))
        #expect(edit.applied(to: old) == new && edit.prefix.count <= 9)
        #expect(edit.applied(to: "short") == nil && PrefixEdit(from: old, to: new + "x") == nil)
    }
}
