import LogModel

/// A regular expression whose literal texts are replaced by digests, because one may be a secret.
///
/// A literal matters only for entries that contain it, and from those it can be recovered.
struct SealedPattern {
    private static let ignoringCase = "(?i)"
    /// A shorter literal stays readable.
    private static let literalLengthMin = 3
    /// Each costs a search of every late push.
    private static let literalsMax = 32
    private static let matchesNothing = #"[^\s\S]"#

    /// Matches a quantifier, a literal character, or other syntax. It leaves out the rare syntax that
    /// spells literals in other ways, such as `\x41`, `\Q` and an inner `(?i)`.
    private static let token = [
        #"([*+?]|\{\d+,?\d*\})"#,
        #"(\\[[:punct:] ]|[^\\\[()|.^$])"#,
        #"\\[AbBdDnrsStwWz]|\\[pP](?:\{[^}]*\}|\w)"#,
        #"\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]"#,
        #"\(\?(?:P?<\w+>|[msU-]*[:)])|\(\??|[)|.^$]"#,
    ].joined(separator: "|")

    /// Syntax and digests alternate, beginning with syntax.
    private var parts = [""]
    private let key: [UInt8]

    private var ignoresCase: Bool { parts[0].hasPrefix(Self.ignoringCase) }

    var stored: String { JSONValue.array(parts.map { .text($0) }).text }

    init(stored: String, key: [UInt8]) throws {
        parts = try JSONValue(parsing: stored).array?.compactMap(\.string) ?? []
        self.key = key
        if parts.isEmpty { throw FormatError(.invalid("invalid sealed pattern"), at: 0) }
    }

    /// Returns nil if the pattern has too many literals, or syntax that may hide one.
    init?(_ pattern: String, key: [UInt8]) throws {
        self.key = key
        if pattern.hasPrefix(Self.ignoringCase) { parts = [Self.ignoringCase] }
        let bytes = Array(pattern.utf8)
        if ignoresCase && bytes.contains(where: { $0 >= 0x80 }) { return nil }

        let lexer = try Regex2(Self.token)
        var literal: [Unicode.Scalar] = []
        var position = parts[0].utf8.count
        while position < bytes.count {
            let match = bytes.withUnsafeBytes { lexer.captures($0, from: position) }
            guard let match, let range = match[0], range.lowerBound == position else { return nil }
            position = range.upperBound
            var syntax = String(decoding: bytes[range], as: UTF8.self)
            if syntax == "(?" { return nil }
            if match[2] != nil {
                literal += syntax.unicodeScalars.suffix(1)
                continue
            }
            if match[1] != nil, let repeated = literal.popLast() {
                syntax = TextSearch.escaped(String(repeated)) + syntax
            }
            append(exchange(&literal, with: []))
            parts[parts.count - 1] += syntax
        }
        append(literal)
        if parts.count / 2 > Self.literalsMax { return nil }
    }

    private mutating func append(_ literal: [Unicode.Scalar]) {
        let text = String(String.UnicodeScalarView(literal))
        if literal.count < Self.literalLengthMin {
            parts[parts.count - 1] += TextSearch.escaped(text)
        } else {
            parts += [TextDigest(of: folded(Array(text.utf8)), key: key).stored, ""]
        }
    }

    /// Returns a pattern that has the same matches as the original in any part of these bytes.
    func opened(by bytes: [UInt8]) throws -> String {
        let bytes = folded(bytes)
        return try parts.enumerated().map { index, part in
            if index.isMultiple(of: 2) { return part }
            let literal = try TextDigest(stored: part, key: key)?.find(in: bytes)
            return literal.map(TextSearch.escaped) ?? Self.matchesNothing
        }.joined()
    }

    private func folded(_ bytes: [UInt8]) -> [UInt8] {
        guard ignoresCase else { return bytes }
        let capitals = UInt8(ascii: "A")...UInt8(ascii: "Z")
        return bytes.map { capitals.contains($0) ? $0 | 0x20 : $0 }
    }
}
