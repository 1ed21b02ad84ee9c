/// Writes users' text so that a chat shows it and does not interpret it.
///
/// Slack has no escape for its markup, so text that has any of it goes into a code span, which works in every Markdown dialect too.
enum ChatMarkup {
    case slack, markdown, plain

    private static let zeroWidthSpace: Unicode.Scalar = "\u{200B}"

    /// On one line, without control characters, and with every mention and tag broken by a zero-width space.
    static func inert(_ text: String) -> String {
        let scalars = Array(text.unicodeScalars)
        var out = String.UnicodeScalarView()
        for (place, scalar) in scalars.enumerated() {
            out.append(isInvisible(scalar) ? " " : scalar)
            guard let next = scalars.dropFirst(place + 1).first, next != " " else { continue }
            if scalar == "<" || scalar == "@" && !isAddress(scalars, at: place) { out.append(zeroWidthSpace) }
        }
        return String(out)
    }

    /// Controls, line separators, and the marks that reverse the direction of the following text.
    private static func isInvisible(_ scalar: Unicode.Scalar) -> Bool {
        [0...0x1F, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069].contains { $0.contains(scalar.value) }
    }

    private static func isWordCharacter(_ scalar: Unicode.Scalar) -> Bool {
        scalar.isASCII && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar))
    }

    /// An e-mail address stays intact for copying, unless Discord would find a mention in it.
    private static func isAddress(_ scalars: [Unicode.Scalar], at place: Int) -> Bool {
        place > 0 && isWordCharacter(scalars[place - 1])
            && !["everyone", "here"].contains { scalars[(place + 1)...].starts(with: $0.unicodeScalars) }
    }

    private static func hasMarkup(_ text: String) -> Bool {
        let scalars = Array(text.unicodeScalars)
        return text.contains("www.")
            || scalars.indices.contains { place in
                let isFollowed = place + 1 < scalars.count && scalars[place + 1] != " "
                return "*_~`[]<>|\\@$".unicodeScalars.contains(scalars[place])
                    || isFollowed && ":#&".unicodeScalars.contains(scalars[place])
            }
    }

    private func escaped(_ text: String) -> String {
        guard self == .slack else { return text }
        return text.unicodeScalars.map { $0 == "&" ? "&amp;" : $0 == "<" ? "&lt;" : $0 == ">" ? "&gt;" : String($0) }.joined()
    }

    func code(_ text: String) -> String {
        if self == .plain { return String(String.UnicodeScalarView(text.unicodeScalars.map { Self.isInvisible($0) ? " " : $0 })) }
        // A backslash before the closing backtick would escape it in some dialects.
        let inner = Self.inert(text).unicodeScalars.map { $0 == "`" ? "'" : String($0) }.joined()
        return inner.isEmpty ? "" : "`" + escaped(inner) + (inner.utf8.last == UInt8(ascii: "\\") ? " `" : "`")
    }

    func text(_ text: String) -> String { self == .plain || Self.hasMarkup(text) ? code(text) : escaped(Self.inert(text)) }

    func bold(_ text: String) -> String {
        let mark = self == .plain || Self.hasMarkup(text) ? "" : self == .slack ? "*" : "**"
        return mark + self.text(text) + mark
    }

    /// - Parameter url: its query is percent-encoded.
    func link(title: String, url: String) -> String {
        switch self {
        case .slack: "<\(escaped(url))|\(title)>"
        case .markdown: "[\(title)](\(url))"
        case .plain: "\(title): \(url)"
        }
    }
}
