/// Passwords before the `@` of a URL or a data source name.
enum URLPassword {
    /// Some services issue long tokens as passwords.
    private static let userInfoBytesMax = 4096
    /// Applies once another `@` was passed, so that the work stays linear.
    private static let ambiguousBytesMax = 256
    private static let notInUser = ByteSet("/?#,[")
    private static let afterHost = ByteSet("/?,;|)")
    private static let hostBytes = ByteSet("-_.:[]", alphanumeric: true)
    private static let portDigitsMax = 5
    private static let tokenBytesMin = 20
    private static let goNetworks: [StaticString] = ["tcp(", "tcp4(", "tcp6(", "unix(", "cloudsql("]

    /// `postgres://shop:PASSWORD@db`, `shop:PASSWORD@tcp(db)/`, `jdbc:oracle:thin:shop/PASSWORD@db`
    ///
    /// - Parameter end: the position of `@`.
    static func inUserInfo(_ text: UnsafeRawBufferPointer, endingAt end: Int) -> Range<Int>? {
        var start = end
        var limit = userInfoBytesMax
        while !(text.has("/", at: start - 1) && text.has(word: "://", at: start - 3)) {
            if endsURL(text.byte(start - 1)) { return withoutScheme(text, start..<end) }
            if text.has("@", at: start - 1) { limit = ambiguousBytesMax }
            if end - start > limit { return nil }
            start -= 1
        }
        guard let colon = text[start..<end].firstIndex(of: UInt8(ascii: ":")) else {
            // `https://TOKEN@github.com`
            let isToken = end - start >= tokenBytesMin && text.end(of: ValueSyntax.nameBytes, from: start) == end
            return isToken && Evidence.generated.isMet(by: text.part(start..<end)) ? start..<end : nil
        }
        if colon + 1 == end || text[start..<colon].contains(where: notInUser.contains) { return nil }

        // A password may have unescaped punctuation, unless it reads as a port or a host with more after it.
        let password = text[colon + 1..<end]
        let digitsEnd = password.firstIndex { !$0.isDigit } ?? end
        if (1...portDigitsMax).contains(digitsEnd - password.startIndex) && afterHost.contains(text[digitsEnd]) { return nil }
        let hasHost = password.indices.contains { text.has("@", at: $0) && isHostAndPath(text, $0 + 1..<end) }
        return hasHost ? nil : password.indices
    }

    /// Whether the text between two `@` is the rest of a URL. In doubt it is part of the password.
    private static func isHostAndPath(_ text: UnsafeRawBufferPointer, _ range: Range<Int>) -> Bool {
        let hostEnd = text.end(of: hostBytes, from: range.lowerBound)
        guard hostEnd > range.lowerBound, afterHost.contains(text[hostEnd]) else { return false }
        let isQualified = text[range.lowerBound..<hostEnd].contains { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ":") }
        let hasQuery = text[range].drop { $0 != UInt8(ascii: "?") }.contains(UInt8(ascii: "="))
        return isQualified || hasQuery || text.has("/", at: range.upperBound - 1)
    }

    private static func withoutScheme(_ text: UnsafeRawBufferPointer, _ range: Range<Int>) -> Range<Int>? {
        var separator: Int?
        if let driver = range.first(where: { text.has("j", at: $0) && text.has(word: "jdbc:oracle:", at: $0) }) {
            separator = text[driver..<range.upperBound].firstIndex(of: UInt8(ascii: "/"))
        } else if text.word(of: goNetworks, at: range.upperBound + 1) != nil || hasPortAndPath(text, host: range.upperBound + 1) {
            separator = text[range].firstIndex(of: UInt8(ascii: ":"))
        }
        guard let separator, separator + 1 < range.upperBound else { return nil }
        return separator + 1..<range.upperBound
    }

    /// `db:5432/`
    private static func hasPortAndPath(_ text: UnsafeRawBufferPointer, host start: Int) -> Bool {
        let colon = text.end(of: ValueSyntax.nameBytes, from: start)
        let port = text[colon...].dropFirst().prefix(while: \.isDigit)
        return text.has(":", at: colon) && (1...portDigitsMax).contains(port.count) && text.has("/", at: port.endIndex)
    }

    private static func endsURL(_ byte: UInt8) -> Bool { byte <= UInt8(ascii: " ") || byte == UInt8(ascii: "\"") }
}
