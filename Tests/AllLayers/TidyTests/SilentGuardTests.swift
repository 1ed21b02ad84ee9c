import TestSupport
import Testing

/// A test that leaves silently when a pattern does not match asserts nothing. It should throw `UnexpectedCase`.
@Suite struct SilentGuardTests {
    private static func silentGuards(in source: String) -> [String] {
        source.split(separator: "guard ").dropFirst().compactMap { text in
            guard let start = text.firstRange(of: "else {") else { return nil }
            let (condition, body) = (text[..<start.lowerBound], text[start.upperBound...].prefix { $0 != "}" }.filter { !$0.isWhitespace })
            let matchesPattern = condition.hasPrefix("case ") || condition.contains(", case ")
            return matchesPattern && ["return", "continue", "break", "return[]"].contains(body) ? String(condition) : nil
        }
    }

    @Test func `no test leaves silently when a case does not match`() throws {
        let files = Repository.files(below: "Tests", endingIn: ".swift").filter {
            !$0.contains("/FuzzTargets/") && !$0.contains("/TidyTests/")
        }
        #expect(files.count > 100)
        for file in files { #expect(Self.silentGuards(in: try #require(Repository.text(file))) == [], "\(file)") }
    }

    @Test(arguments: [
        ("{ guard case .a = x else { return }", 1), ("{ guard let y, case .a = y else {\n continue\n }", 1),
        ("{ guard case .a = x else { throw UnexpectedCase() }", 0), ("{ guard let y else { return }", 0),
    ])
    func `silent guards are recognized`(source: String, count: Int) { #expect(Self.silentGuards(in: source).count == count) }
}
