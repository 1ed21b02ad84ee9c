/// A name that suggests a secret, in any case and with any separators: `DB_PASSWORD`, `apiKey`, `X-Auth-Token`, `user[password]`.
///
/// It consists of a keyword, a qualifier before it, and a suffix.
struct SecretName {
    enum Kind {
        case password, secret, token, key, authorization, cookie, signature, session
        /// An ordinary word, which names a secret only in a URL's query.
        case parameter
    }

    /// Each needs a trigger in `candidates.c`. A keyword comes before those that it begins with.
    private static let keywords: [(word: StaticString, kind: Kind, evidence: Evidence)] = [
        ("password", .password, .anyValue), ("passwd", .password, .anyValue), ("passphrase", .password, .anyValue),
        ("passcode", .password, .anyValue), ("pass", .password, .anyValue), ("pwd", .password, .anyValue), ("pw", .password, .notWords),
        ("secret", .secret, .anyValue), ("credential", .secret, .notWords), ("creds", .secret, .notWords), ("token", .token, .notWords),
        ("key", .key, .generated), ("psk", .secret, .notWords),
        ("authorization", .authorization, .notWords), ("auth", .authorization, .notWords), ("cookie", .cookie, .notWords),
        ("signature", .signature, .generated), ("sig", .signature, .generated), ("sessionid", .session, .notWords),
        ("sessid", .session, .notWords), ("identified by", .password, .anyValue),
        ("code", .parameter, .generated), ("appid", .parameter, .generated),
    ]
    private static let secretQualifiers: [StaticString] = [
        "api", "access", "secret", "private", "priv", "auth", "bearer", "refresh", "session", "security", "signing", "encryption", "master",
        "license", "account", "shared", "subscription", "app", "application", "client", "consumer", "admin", "functions", "hmac", "tls",
    ]
    /// Cursors for paging, public keys, and words that only end like a keyword.
    private static let harmlessQualifiers: [StaticString] = [
        "next", "page", "continuation", "pagination", "forward", "backward", "sequence", "sync", "resume", "cancellation", "idempotency",
        "public", "cache", "partition", "gpg", "by", "com", "proxy_", "first", "second",
    ]
    private static let sessionQualifiers: [StaticString] = ["j", "php"]
    private static let bearerQualifiers: [StaticString] = ["access", "bearer"]
    /// With these, the value is still the secret.
    private static let secretSuffixes: [StaticString] = [
        "confirmation", "confirm", "again", "repeat", "new", "old", "current", "hash", "digest", "value", "data", "string", "plain", "text",
        "raw", "base", "b64", "pem", "header",
    ]
    /// With these, the value only describes the secret.
    private static let harmlessSuffixes: [StaticString] = [
        "id", "name", "file", "path", "dir", "url", "uri", "arn", "ref", "type", "version", "fingerprint", "prefix", "ttl", "at", "time",
    ]
    private static let beforeParameter = ByteSet("?&;")
    private static let beforeScheme = ByteSet("\"':=[ ")
    private static let filler = ByteSet("_-.0123456789")
    private static let fillerBytesMax = 3
    private static let prefixBytes = ByteSet("_-.[]%", alphanumeric: true)
    /// Shorter keywords also occur inside ordinary words.
    private static let distinctBytesMin = 5

    let kind: Kind
    let keyword: Range<Int>
    let range: Range<Int>
    private(set) var evidence: Evidence

    /// - Parameter at: the position of the keyword.
    init?(in text: UnsafeRawBufferPointer, at: Int) {
        let initial = text[at].lowercased
        guard let entry = Self.keywords.first(where: { $0.word.utf8Start[0] == initial && text.has(word: $0.word, at: at) }) else {
            return nil
        }
        var start = at
        while at - start < ValueSyntax.nameBytesMax && Self.prefixBytes.contains(text.byte(start - 1)) { start -= 1 }
        kind = entry.kind
        keyword = at..<at + entry.word.utf8CodeUnitCount
        range = start..<text.end(of: ValueSyntax.nameBytes, from: keyword.upperBound, limit: ValueSyntax.nameBytesMax)
        evidence = entry.evidence
        guard weighQualifier(text), weighSuffix(text) else { return nil }
    }

    /// OAuth's `access_token`, or a header with that scheme.
    func isOfBearerToken(in text: UnsafeRawBufferPointer) -> Bool {
        if kind == .token { return hasQualifier(of: Self.bearerQualifiers, in: text) }
        return kind == .authorization && text.has(word: "bearer ", at: text.end(of: Self.beforeScheme, from: range.upperBound))
    }

    /// A password in a URL, a form or a connection string.
    func isOfPasswordParameter(in text: UnsafeRawBufferPointer) -> Bool {
        guard kind == .password else { return false }
        if Self.beforeParameter.contains(text.byte(range.lowerBound - 1)) { return true }
        // The first field of a form.
        let rest = text[range.upperBound...].prefix(ValueSyntax.nameBytesMax).prefix { $0 > UInt8(ascii: " ") }
        return rest.first == UInt8(ascii: "=") && rest.contains(UInt8(ascii: "&"))
    }

    /// Returns false if the qualifier rules out a secret.
    private mutating func weighQualifier(_ text: UnsafeRawBufferPointer) -> Bool {
        switch kind {
        case .token, .key:
            if hasQualifier(of: Self.secretQualifiers, in: text) {
                evidence = .anyValue
                return true
            }
            // Most keys are those of caches and maps, except in `?key=` and `STRIPE_KEY=`.
            let before = text.byte(keyword.lowerBound - 1)
            let isParameter = before == UInt8(ascii: "?") || before == UInt8(ascii: "&")
            guard kind == .token || isParameter || before == UInt8(ascii: "_") && isUppercase(text) else { return false }
            return !hasQualifier(of: Self.harmlessQualifiers, in: text)
        case .password: return keyword.count >= Self.distinctBytesMin || !hasQualifier(of: Self.harmlessQualifiers, in: text)
        case .session: return hasQualifier(of: Self.sessionQualifiers, in: text)
        case .parameter:
            let before = text.byte(keyword.lowerBound - 1)
            return (before == UInt8(ascii: "?") || before == UInt8(ascii: "&")) && text.has("=", at: keyword.upperBound)
        case .secret, .authorization, .cookie, .signature: return true
        }
    }

    /// Returns false if the suffix rules out a secret.
    private mutating func weighSuffix(_ text: UnsafeRawBufferPointer) -> Bool {
        let name = text.part(0..<range.upperBound)
        let isPlural = name.has(word: "s", at: keyword.upperBound) && !name.byte(keyword.upperBound + 1).isLetter
        // `tokens=1200` is a count.
        if isPlural && kind == .token { evidence = .generated }
        var at = name.end(of: Self.filler, from: keyword.upperBound + (isPlural ? 1 : 0), limit: Self.fillerBytesMax)
        while at < name.count, let word = name.word(of: Self.secretSuffixes, at: at) {
            at = name.end(of: Self.filler, from: word.upperBound)
        }
        if at == name.count { return true }

        // `API_KEY_STAGING`, but not `tokenizer`.
        guard evidence == .anyValue && kind == .key || keyword.count >= Self.distinctBytesMin else { return false }
        if name[keyword.upperBound].isLowercase || name.endsWithWord(of: Self.harmlessSuffixes, at: name.count) { return false }
        evidence = isUppercase(text) ? max(evidence, .notWords) : .generated
        return true
    }

    private func hasQualifier(of words: [StaticString], in text: UnsafeRawBufferPointer) -> Bool {
        let end = keyword.lowerBound
        if text.endsWithWord(of: words, at: end) { return true }
        let isSeparated = Self.filler.contains(text.byte(end - 1)) || text.has(" ", at: end - 1)
        return isSeparated && text.endsWithWord(of: words, at: end - 1)
    }

    func isUppercase(_ text: UnsafeRawBufferPointer) -> Bool { !text[range].contains(where: \.isLowercase) }
}
