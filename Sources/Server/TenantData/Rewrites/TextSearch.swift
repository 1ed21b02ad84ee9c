import LogModel
import LogQL
import LokiAPI

/// Finds the entries that may have a literal text, with filters that the indexes can evaluate.
enum TextSearch {
    /// What precedes the two hexadecimal digits of an escaped byte, at one or two levels.
    private static let escapes = ["%", "%25", #"\x"#, #"\\x"#, #"\u00"#, #"\\u00"#]
    private static let anyEscape = #"(?:%(?:25)*|\\+(?:x|u00))"#
    private static let colorStarts = [#"\x1b\["#, #"\\u001b\["#, #"\\x1b\["#]
    private static let anyColors = #"(?:(?:\x1b|\\+(?:x|u00)1b)\[[0-9;]*m)*"#
    private static let spelledBytesMax = 24

    /// Returns the regular expression of a text. Forms encode its spaces as `+`.
    static func pattern(of text: String) -> String {
        text.unicodeScalars.map { $0 == " " ? "[ +]" : escaped(String($0)) }.joined()
    }

    /// Matches any of the words in any case. They have no signs, so they need no escapes.
    static func pattern(ofWords words: [String]) -> String {
        "(?i:" + words.joined(separator: "|") + ")"
    }

    /// Also matches the text with escapes for what is no ASCII letter or digit, as in a URL.
    static func patternWithEscapes(of text: String) -> String {
        text.unicodeScalars.map { scalar -> String in
            let plain = pattern(of: String(scalar))
            let isNeverEscaped = scalar.isASCII && Bytes.isNameByte(UInt8(scalar.value))
            if isNeverEscaped { return plain }
            let bytes = String(scalar).utf8.map { anyEscape + Hex.text([$0]) }
            return #"(?:\\*\#(plain)|(?i:\#(bytes.joined())))"#
        }.joined()
    }

    /// Returns the regular expression that matches exactly this text.
    static func escaped(_ text: String) -> String {
        text.unicodeScalars.map { scalar in
            let isPunctuation =
                ("!"..."~").contains(scalar) && !Bytes.isNameByte(UInt8(scalar.value))
            return isPunctuation ? "\\\(scalar)" : "\(scalar)"
        }.joined()
    }

    /// Returns the regular expression of each alternative; nil for one that has none.
    static func patterns(of filter: LineFilter) -> [String?] {
        filter.alternatives.map { operand in
            guard case .text(let bytes) = operand,
                let text = String(validating: bytes, as: UTF8.self)
            else { return nil }
            switch filter.operation {
            case .contains, .notContains: return escaped(text)
            case .matches, .notMatches: return text
            case .pattern, .notPattern: return nil
            }
        }
    }

    static func search(_ pattern: String) throws(APIError) -> [Stage] {
        try QueryService.logQuery(#"{a="b"} | search "# + GoQuote.quoted(pattern)).stages
    }

    /// Returns pipelines that together find the longest word of the text; none if it has no word.
    static func conditions(for text: String) throws(APIError) -> [[Stage]] {
        let words = Array(text.utf8).split { !Bytes.isNameByte($0) && $0 != UInt8(ascii: "-") }
        guard let word = words.max(by: { $0.count < $1.count }) else { return [] }
        let inLine = LineFilter(operation: .contains, alternatives: [.text(Array(word))])
        let start = Array(word.prefix(spelledBytesMax))
        let markers = colorStarts + escapedSpellings(of: start).map(pattern)
        let bytes = start.map { "(?:\(Unicode.Scalar($0))|\(anyEscape)\(Hex.text([$0])))" }
        return [
            [.lineFilter(inLine)],
            try search(String(decoding: word, as: UTF8.self)),
            try search("(?i)" + markers.joined(separator: "|"))
                + search("(?i)" + bytes.joined(separator: anyColors)),
        ]
    }

    /// Encoders escape all bytes of a word, or its signs. A search for every single escaped letter would
    /// prune no block.
    private static func escapedSpellings(of word: [UInt8]) -> [String] {
        let escapedSets = [word, Array("-_".utf8), Array("-".utf8)]
        var spellings = Set<String>()
        for escaped in escapedSets where word.contains(where: escaped.contains) {
            for escape in escapes {
                let bytes = word.map {
                    escaped.contains($0) ? escape + Hex.text([$0]) : "\(Unicode.Scalar($0))"
                }
                spellings.insert(bytes.joined())
            }
        }
        return spellings.sorted()
    }
}
