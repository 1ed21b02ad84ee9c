import LogModel

/// Typed text as it has to stand in LogQL.
package enum LogQLText {
    private static let regexSigns = Set(#"\^$.*+?()[]{}|"#.unicodeScalars)

    /// The regular expression that matches exactly this text.
    package static func escaped(_ text: some StringProtocol) -> String {
        var pattern = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            if regexSigns.contains(scalar) { pattern.append("\\") }
            pattern.append(scalar)
        }
        return String(pattern)
    }

    /// The same for use after `(?i)`. `search` reads these letters as ASCII too, so that `straße` and `STRASSE` find each other.
    static func inAnyCase(_ text: String) -> String {
        let spellings: [Unicode.Scalar: String] = ["İ": "i", "ı": "i", "ß": "ss", "ẞ": "ss"]
        return escaped(text).unicodeScalars.map { spellings[$0] ?? String($0) }.joined()
    }

    /// The regular expression for the values in which another finds a match.
    static func containing(_ regex: String) -> String { "(?s:.*)(?:\(regex))(?s:.*)" }

    /// What follows a name in a plain search for exactly this value: `=POST`, `=="a b"`.
    static func equality(_ value: String) -> String {
        if value.wholeMatch(of: /[\w.\/:@-]++/) != nil && !value.hasSuffix("xx") { return "=" + value }
        return "==" + phrase(value)
    }

    /// The value in the quotes of a plain search.
    static func phrase(_ value: String) -> String {
        "\"" + value.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") + "\""
    }
}

extension PlainSearch {
    /// The name that the parsers give a key: `user.first-name` becomes `user_first_name`.
    public static func fieldName(_ key: String) -> String {
        let name = key.unicodeScalars.map { GoRune.isNameCharacter($0.value) ? $0 : "_" }
        return (name.first?.isDigit == true ? "_" : "") + String(String.UnicodeScalarView(name))
    }
}

extension Unicode.Scalar {
    var isDigit: Bool { ("0"..."9").contains(self) }

    /// A letter, digit or mark of any script, or `_`.
    var isKeyScalar: Bool { properties.isIDContinue }
}
