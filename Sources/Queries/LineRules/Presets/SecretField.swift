/// The value after a secret's name, in JSON, logfmt, YAML, XML, URLs, connection strings, headers, commands and printed objects.
struct SecretField {
    /// A field is judged by its beginning, so that rejecting many of them stays linear.
    private static let judgedBytesMax = 256
    private static let gapBytesMax = 32
    private static let afterName = ByteSet("\"'])")
    private static let spaces = ByteSet(" \t")
    private static let whiteSpace = ByteSet(" \t\r\n")
    private static let beforeValueKey = ByteSet("\"', \t\r\n")
    private static let betweenElements = ByteSet(",:=> \t\r\n")
    private static let schemeBytes = ByteSet("-", alphanumeric: true)
    private static let schemes: [StaticString] = ["bearer ", "basic ", "token ", "negotiate "]
    /// In OTLP's JSON.
    private static let typedValueKeys: [StaticString] = [#":{"stringvalue""#, #": {"stringvalue""#]
    /// The second is CloudFormation's.
    private static let valueKeys: [StaticString] = ["value", "parametervalue"]
    private static let accountBytes = ByteSet("'\"`@%._-", alphanumeric: true)
    private static let inCookie = ByteSet(";,&")
    private static let aroundEntry = ByteSet("\0\r\n\";")
    private static let pathBytes = ByteSet("/._-", alphanumeric: true)
    private static let opaqueBytesMin = 8

    private let text: UnsafeRawBufferPointer
    private let name: SecretName
    private var evidence: Evidence
    /// Whether the separator also occurs in sentences: `cannot refresh token: connection refused`.
    private var mayBeProse = false
    private var followsPhrase = false
    private(set) var values: [Range<Int>] = []
    /// The end of the text that was read.
    private(set) var end = 0

    /// Returns nil if the name has no secret value.
    static func find(in text: UnsafeRawBufferPointer, after name: SecretName) -> SecretField? {
        let beginning = text.part(0..<min(text.count, name.range.upperBound + judgedBytesMax))
        let field = SecretField(beginning, name)
        if field.values.isEmpty { return nil }
        return beginning.count == text.count ? field : SecretField(text, name)
    }

    private init(_ text: UnsafeRawBufferPointer, _ name: SecretName) {
        self.text = text
        self.name = name
        evidence = name.evidence
        if text.has(">", at: name.range.upperBound) {
            readElementText(from: name.range.upperBound + 1)
        } else if let start = startOfValueInPhrase() {
            followsPhrase = true
            readValue(from: start)
        } else if let start = startOfValue() {
            readValue(from: start)
        }
        if values.isEmpty, let start = endOfTagWithAttributes() { readElementText(from: start) }
    }

    private var beforeName: UInt8 { text.byte(name.range.lowerBound - 1) }

    private func skip(_ set: ByteSet, from start: Int) -> Int { text.end(of: set, from: start, limit: Self.gapBytesMax) }

    /// Fixed phrases that have words between the name and the value.
    private mutating func startOfValueInPhrase() -> Int? {
        let nameEnd = name.range.upperBound
        guard text.has(" ", at: nameEnd) else { return nil }
        if let phrase = text.word(of: [" provided: "], at: nameEnd) {
            evidence = .generated
            return phrase.upperBound
        }
        guard name.kind == .password else { return nil }
        if text.has(word: "sshpass -p", at: nameEnd - "sshpass".utf8.count) { return skip(Self.spaces, from: nameEnd + " -p".utf8.count) }
        // MySQL: `IDENTIFIED WITH caching_sha2_password BY '…'`, `SET PASSWORD FOR ann = '…'`, `password is generated for root@db: …`
        if text.has(word: "_password by '", at: name.keyword.lowerBound - 1) { return nameEnd + " by ".utf8.count }
        guard let phrase = text.word(of: [" for ", " is generated for "], at: nameEnd) else { return nil }
        let accountEnd = text.end(of: Self.accountBytes, from: phrase.upperBound, limit: ValueSyntax.nameBytesMax)
        if text.has(word: " is", at: nameEnd) { return text.word(of: [": "], at: accountEnd)?.upperBound }
        let sign = skip(Self.spaces, from: accountEnd)
        return text.has("=", at: sign) && sign > accountEnd ? openingQuote(from: skip(Self.spaces, from: sign + 1)) : nil
    }

    private mutating func startOfValue() -> Int? {
        var nameEnd = skip(Self.afterName, from: name.range.upperBound)
        if text.has(word: "%5d", at: nameEnd) { nameEnd += "%5d".utf8.count }
        // `{"name":"DB_PASSWORD","value":"…"}`
        if let key = text.word(of: Self.valueKeys, at: skip(Self.beforeValueKey, from: nameEnd)), !text.byte(key.upperBound).isLetter {
            nameEnd = skip(Self.afterName, from: key.upperBound)
            if let typed = text.word(of: Self.typedValueKeys, at: nameEnd) { nameEnd = typed.upperBound }
        }
        let at = skip(Self.spaces, from: nameEnd)
        if text.has(word: "=>", at: at) || text.has(word: ":=", at: at) { return skip(Self.whiteSpace, from: at + 2) }
        // Scala's maps, but not C's `token->next`.
        if text.has(word: " -> ", at: at - 1) {
            mayBeProse = true
            return at + "-> ".utf8.count
        }
        let start = skip(Self.spaces, from: at + 1)
        if text.has("=", at: at) {
            // `password= user=ann` has an empty value.
            mayBeProse = at == nameEnd && start > at + 1
            return mayBeProse && ValueSyntax.isField(text, at: start) ? nil : start
        }
        if name.kind == .signature { return nil }
        guard text.has(":", at: at) else { return startOfValueWithoutOperator(nameEnd: nameEnd, next: at) }
        mayBeProse = start > at + 1
        // `Token::new`, `arn:aws:secretsmanager:…:secret:NAME`, `POST /oauth/token: 401`
        if text.has(":", at: at + 1) || nameEnd == name.range.upperBound && beforeName == UInt8(ascii: mayBeProse ? "/" : ":") {
            return nil
        }
        // The user in `https://oauth2:PASSWORD@host` is left to `url_password`.
        if text.has(word: "://", at: name.range.lowerBound - "://".utf8.count) { return nil }
        // Test runners print `PASS: NAME`.
        return text[name.range].elementsEqual("PASS".utf8) ? nil : start
    }

    /// `--password VALUE`, `('password', 'VALUE')`, `PASSWORD 'VALUE'`, `the token is VALUE`
    private mutating func startOfValueWithoutOperator(nameEnd: Int, next: Int) -> Int? {
        let isFlag = text.has("-", at: name.range.lowerBound)
        if nameEnd > name.range.upperBound {
            guard text.has(",", at: next) && ValueSyntax.quotes.contains(text.byte(next - 1)) else { return nil }
            let start = skip(Self.spaces, from: next + 1)
            guard let quote = openingQuote(from: start) else { return nil }
            // `"reason":"bad password","retry2":1` is no pair.
            let following = skip(Self.spaces, from: ValueSyntax.endOfQuoted(text, opening: quote) + 1)
            mayBeProse = true
            if !isFlag { evidence = max(evidence, .notWords) }
            return text.has(":", at: following) || text.has("=", at: following) || isFlag && text.has(word: "--", at: quote + 1)
                ? nil : start
        }
        guard next > nameEnd, !text.has("-", at: next), isFlag || !ValueSyntax.isField(text, at: next) else { return nil }
        if isFlag || name.kind == .password && openingQuote(from: next) != nil { return next }
        let verbEnd = text.has(word: "is ", at: next) || text.has(word: "is: ", at: next) ? skip(Self.betweenElements, from: next + 2) : nil
        evidence = verbEnd != nil && name.kind == .password ? .notWords : .generated
        return verbEnd ?? next
    }

    /// `"…"`, Python's `b'…'`, Rust's `Some("…")`, PHP's `string(8) "…"`
    private func openingQuote(from start: Int) -> Int? {
        var at = skip(.alphanumeric, from: start)
        if text.has(word: "string(", at: start) && text.byte(at + 1).isDigit {
            at = skip(.alphanumeric, from: at + 1) + ") ".utf8.count
        } else if at > start && text.has("(", at: at) {
            at += 1
        } else if !(at == start + 1 && (text.has("b", at: start) || text.has("u", at: start))) {
            at = start
        }
        return ValueSyntax.quotes.contains(text.byte(at)) ? at : nil
    }

    private mutating func readValue(from start: Int) {
        if let quote = openingQuote(from: start) {
            // In `msg="enter password:" user=ann`, the quote closes a string.
            let isNameQuoted = ValueSyntax.quotes.contains(text.byte(name.range.upperBound))
            if !isNameQuoted && ValueSyntax.isEndOfField(text, at: quote + 1) { return }
            return addEnclosed(quote + 1..<ValueSyntax.endOfQuoted(text, opening: quote))
        }
        let isObject = text.has("{", at: start)
        if isObject || text.has("[", at: start) {
            // Objects such as `"secret":{"name":"tls"}` mostly describe a secret.
            if isObject && name.kind != .password && name.kind != .cookie { return }
            let first = skip(Self.betweenElements, from: start + 1)
            // The fields of objects in an array are judged by their own names.
            if text.has("{", at: first) && !isObject { return }
            if openingQuote(from: first) != nil { return readElements(from: first) }
            if let end = ValueSyntax.endOfBracketed(text, opening: start) { return addEnclosed(start + 1..<end) }
        }
        readUnquoted(from: start)
    }

    /// The strings of an array, or the string values of an object.
    private mutating func readElements(from first: Int) {
        var at = first
        while let quote = openingQuote(from: at) {
            let closing = ValueSyntax.endOfQuoted(text, opening: quote)
            let next = skip(Self.spaces, from: closing + 1)
            if !text.has(":", at: next) && !text.has("=", at: next) { addEnclosed(quote + 1..<closing) }
            at = skip(Self.betweenElements, from: next)
        }
        end = at
    }

    /// `<wsse:Password Type="…">`
    private func endOfTagWithAttributes() -> Int? {
        let attribute = name.range.upperBound + 1
        guard text.has(" ", at: attribute - 1), ValueSyntax.isField(text, at: attribute) else { return nil }
        let tag = text[attribute...].prefix(Self.judgedBytesMax).prefix { $0 != UInt8(ascii: ">") && $0 != UInt8(ascii: "<") }
        return text.has(">", at: tag.endIndex) && ValueSyntax.quotes.contains(text.byte(tag.endIndex - 1)) ? tag.endIndex + 1 : nil
    }

    /// `<password>VALUE</password>`
    private mutating func readElementText(from start: Int) {
        guard beforeName == UInt8(ascii: "<") || beforeName == UInt8(ascii: ":"), name.kind != .signature else { return }
        if let opening = text.word(of: ["<![cdata["], at: start) {
            let closing = (opening.upperBound..<text.count).first { text.has(word: "]]>", at: $0) }
            return addEnclosed(opening.upperBound..<(closing ?? text.count))
        }
        let end = text.position(of: UInt8(ascii: "<"), from: start) ?? text.count
        let isLong = ValueSyntax.endOfUnquoted(text, from: start) - start > ValueSyntax.nameBytesMax
        if text.has("/", at: end + 1) || isLong { addEnclosed(start..<end) }
    }

    private mutating func addEnclosed(_ range: Range<Int>) {
        end = range.upperBound
        let start = min(endOfScheme(from: range.lowerBound), end)
        // `"authorization":"denied for user 12345"`
        let judgedEnd = name.kind == .authorization ? text[start..<end].firstIndex(of: UInt8(ascii: " ")) ?? end : end
        if start > range.lowerBound && judgedEnd == end { trustScheme(at: range.lowerBound) }
        if isSecret(start..<judgedEnd) { values.append(start..<end) }
    }

    private mutating func readUnquoted(from valueStart: Int) {
        let start = endOfScheme(from: valueStart)
        if start > valueStart && openingQuote(from: start) != nil { return readValue(from: start) }
        end = ValueSyntax.endOfUnquoted(text, from: start, in: context)
        // `Some(\"` is read again after decoding.
        if text.has("(", at: end - 1) && text.has("\\", at: end) { return }
        let continues = text.has(" ", at: end) && !ValueSyntax.isField(text, at: end + 1)
        if start > valueStart {
            if !continues { trustScheme(at: valueStart) }
        } else if mayBeProse {
            if continues && text.has(":", at: end - 1) { evidence = .generated }
            if continues || name.kind != .password && name.range == name.keyword && name.kind != .key {
                evidence = max(evidence, .notWords)
            }
        }
        guard isSecret(start..<end) else { return }
        if name.kind == .cookie {
            extendOverCookies()
        } else if start > valueStart && ValueSyntax.isField(text, at: start) && text[start..<end].contains(UInt8(ascii: "=")) {
            // `Digest username="ann", response="…"`
            end = text.position(of: UInt8(ascii: "\n"), from: end) ?? text.count
        } else if name.kind == .password && !mayBeProse && !followsPhrase && Self.aroundEntry.contains(beforeName) {
            // `;Password=two words;`, or a line of an environment.
            let rest = text[end...].prefix(ValueSyntax.nameBytesMax).prefix { $0.isAlphanumeric || $0 == UInt8(ascii: " ") }
            if Self.aroundEntry.contains(text.byte(rest.endIndex)) { end = rest.endIndex }
        }
        values.append(start..<end)
    }

    private var context: ValueSyntax.Context {
        if followsPhrase { return .alone }
        if beforeName == UInt8(ascii: "?") || beforeName == UInt8(ascii: "&") { return .url }
        let beginsWord = beforeName <= UInt8(ascii: " ") || ValueSyntax.quotes.contains(beforeName)
        if beginsWord && (mayBeProse || name.isUppercase(text) || text.has("-", at: name.range.lowerBound)) { return .alone }
        return text.has("=", at: name.range.upperBound) ? .assignments : .list
    }

    private mutating func extendOverCookies() {
        while true {
            let separator = text.has("\"", at: end) ? end + 1 : end
            let next = text.has(word: "; ", at: separator) ? separator + 2 : separator + 1
            let nameEnd = text.end(of: ValueSyntax.nameBytes, from: next, limit: ValueSyntax.nameBytesMax)
            guard Self.inCookie.contains(text.byte(separator)), nameEnd > next else { return }
            guard text.has("=", at: nameEnd) || text.has(";", at: nameEnd) else { return }
            end = ValueSyntax.endOfUnquoted(text, from: nameEnd)
        }
    }

    /// An authentication scheme such as `Basic` stays readable.
    private func endOfScheme(from start: Int) -> Int {
        let end = skip(Self.schemeBytes, from: start)
        guard end > start, text.has(" ", at: end), name.kind != .password else { return start }
        if text.word(of: Self.schemes, at: start) != nil { return skip(Self.spaces, from: end) }
        // `auth=ok user=ann` has no scheme.
        guard name.kind == .authorization, text[start].isUppercase, !text.has("=", at: start - 1) else { return start }
        return Evidence.isWords(text.part(start..<end)) || text.has(word: "aws4", at: start) ? skip(Self.spaces, from: end) : start
    }

    /// After a well-known scheme, a single word is a credential too.
    private mutating func trustScheme(at start: Int) {
        if name.kind == .authorization && text.word(of: Self.schemes, at: start) != nil { evidence = .anyValue }
    }

    private func isSecret(_ range: Range<Int>) -> Bool {
        let value = text.part(range)
        switch name.kind {
        case .cookie where value.dropFirst().contains(UInt8(ascii: "=")): return true
        case .cookie, .authorization: if value.count < Self.opaqueBytesMin && evidence != .anyValue { return false }
        case .token where evidence == .notWords && !mayBeProse && value.count >= Self.opaqueBytesMin && !value.has(word: "http", at: 0):
            return Evidence.anyValue.isMet(by: value)
        case .password where name.keyword.count <= "pass".utf8.count:
            // The shell's `PWD=/home/ann`, and the count in `pass=12`.
            let isDirectory =
                text.has(word: "pwd", at: name.keyword.lowerBound) && value.has("/", at: 0) && value.allSatisfy(Self.pathBytes.contains)
            if isDirectory || value.count <= 3 && value.allSatisfy(\.isDigit) { return false }
        default: break
        }
        return evidence.isMet(by: value)
    }
}
