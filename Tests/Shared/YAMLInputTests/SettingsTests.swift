import Testing
import YAMLInput
import Yams

@Suite struct SettingsTests {
    @Test func `a mapping's own keys win over merged ones, and earlier merges over later ones`() throws {
        let root = try YAMLInput.settings("a: &a {x: 1, y: 1}\nb: &b {<<: *a, y: 2, z: 2}\nc: [{x: 3, <<: [*b, *a], '<<': 4}]")
        #expect(root?["c"]?[0]?.mapping?.map { "\($0.key.string ?? "")\($0.value.string ?? "")" }.sorted() == ["<<4", "x3", "y2", "z2"])
    }

    @Test(arguments: [
        ("a: [“b”]", 1, "typographic"), ("a: [*.gz]", 1, "needs quotes"), ("a:\n\tb: 1", 2, "a tab"), ("a:\n  b: 1\n\tc: 2", 3, "a tab"),
        ("a:\n\u{A0}\u{A0}b: 1", 2, "no-break space"),
        ("a:\u{A0}1\nb: 2", 1, "no-break space"), ("a:\n  - b\n  -\u{A0}c", 3, "no-break space"), ("a: 1\nb: c\u{A0}", 2, "no-break space"),
    ])
    func `whitespace that looks like a space is named`(text: String, line: Int, cause: String) {
        let error = #expect(throws: YAMLInput.SyntaxError.self) { try YAMLInput.settings(text) }
        #expect(error?.line == line && error?.problem.contains(cause) == true, "\(error?.description ?? "")")
    }

    @Test func `a no-break space within a value, or in quotes, is text`() throws {
        #expect(try YAMLInput.settings("a: 1\u{A0}km\nb: '\u{A0}'")?.mapping?.count == 2)
    }

    @Test(
        arguments: [("500ms", 0.5), ("1h30m", 5400), ("1.5d", 129_600), ("0", 0), ("1", nil), ("", nil), ("-1s", nil), ("999y", nil)]
            as [(String, Double?)])
    func `durations`(text: String, seconds: Double?) { #expect(SettingText.duration(text).map { Double($0) / 1e9 } == seconds) }

    @Test(
        arguments: [("1", 1), ("8kb", 8192), ("1.5 GiB", 3 << 29), ("1TiB", 1 << 40), ("x", nil), ("1zb", nil), ("9999999T", nil)]
            as [(String, Int?)])
    func `sizes`(text: String, bytes: Int?) { #expect(SettingText.size(text) == bytes) }
}
