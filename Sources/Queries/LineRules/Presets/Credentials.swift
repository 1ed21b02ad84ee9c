import LogModel

/// Tokens and keys.
enum Credentials {
    static let base64 = ByteSet("+/", alphanumeric: true)
    private static let base64URL = ByteSet("-_=", alphanumeric: true)
    private static let tokenBytes = ByteSet("-._~+/=|:%", alphanumeric: true)
    private static let afterScheme = ByteSet(" \t+:=")
    private static let beforeToken = ByteSet("\"'`<[")
    private static let afterToken = ByteSet(".:>")
    /// Between a name and its value in JSON, YAML, XML, headers and shells.
    private static let assignment = ByteSet("\"':=>,] \t\r\n")
    private static let assignmentBytesMax = 32

    private static let tokenBytesMin = 8
    private static let wordBytesMax = 19
    private static let judgedBytesMax = 64
    /// A JSON object in Base64: compact, with a space after the brace, or indented.
    private static let jsonStarts: [StaticString] = ["eyj", "eya", "ewog"]
    private static let jwtHeaderBytesMin = 10
    private static let jwtParts = 3...5
    private static let awsKeyIDBytes = 20
    private static let awsSecretBytes = 40
    private static let awsNameBytesMax = 24
    private static let curlUserFlags: [StaticString] = ["-u", "--user"]
    private static let betweenArguments = ByteSet(" ,\"'")
    private static let padding = ByteSet("=")
    private static let basicBytesMax = 1024
    private static let curlBytesMax = 256

    /// `Bearer TOKEN`, but not `bearer authentication`.
    static func bearerToken(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard text.has(word: "bearer", at: at) else { return nil }
        let schemeEnd = at + "bearer".utf8.count
        var start = text.end(of: afterScheme, from: schemeEnd, limit: assignmentBytesMax)
        guard start > schemeEnd, !isChallenge(text, at: start) else { return nil }
        if beforeToken.contains(text.byte(start)) && text.byte(start + 1).isAlphanumeric { start += 1 }

        func token(in text: UnsafeRawBufferPointer) -> Range<Int> {
            var end = ValueSyntax.endOfUnquoted(text, from: start, in: .url)
            while end > start && afterToken.contains(text[end - 1]) { end -= 1 }
            return start..<end
        }
        let beginning = token(in: text.part(0..<min(text.count, start + judgedBytesMax)))
        let isWord = beginning.count <= wordBytesMax && text[beginning].dropFirst().allSatisfy(\.isLowercase)
        return beginning.count >= tokenBytesMin && !isWord && Evidence.anyValue.isMet(by: text.part(beginning)) ? token(in: text) : nil
    }

    /// `WWW-Authenticate: Bearer realm="shop"`
    private static func isChallenge(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        let end = text.end(of: ValueSyntax.nameBytes, from: at, limit: judgedBytesMax)
        let quote = text.has("\\", at: end + 1) ? end + 2 : end + 1
        return text.has("=", at: end) && text.has("\"", at: quote) && text.byte(quote + 1).isLetter
    }

    /// `Basic YW5uOnB3`, without the header's name.
    static func basicCredentials(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard text.has(word: "basic ", at: at) else { return nil }
        let start = at + "basic ".utf8.count
        let digitsEnd = text.end(of: base64, from: start, limit: basicBytesMax)
        let range = start..<text.end(of: padding, from: digitsEnd, limit: 2)
        guard range.count >= tokenBytesMin, range.count.isMultiple(of: 4), let pair = Base64.decoded(text[range]) else { return nil }
        return pair.contains(UInt8(ascii: ":")) && pair.allSatisfy { $0 >= 0x20 && $0 < 0x7F } ? range : nil
    }

    /// `curl -u ann:PASSWORD`, also as a list of arguments: `['curl', '-u', 'ann:PASSWORD']`
    static func curlPassword(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard text.has(word: "curl", at: at), betweenArguments.contains(text.byte(at + "curl".utf8.count)) else { return nil }
        let command = text.part(0..<min(text.count, at + curlBytesMax))
        let flags = (at..<command.count).lazy.compactMap { command.word(of: curlUserFlags, at: $0) }
        let flag = flags.first { betweenArguments.contains(text[$0.lowerBound - 1]) && betweenArguments.contains(text.byte($0.upperBound)) }
        guard let flag else { return nil }
        let start = command.end(of: betweenArguments, from: flag.upperBound)
        guard let colon = command.position(of: UInt8(ascii: ":"), from: start) else { return nil }
        if text[start..<colon].contains(UInt8(ascii: " ")) { return nil }
        let isQuoted = ValueSyntax.quotes.contains(text[start - 1])
        let end = isQuoted ? ValueSyntax.endOfQuoted(text, opening: start - 1) : ValueSyntax.endOfUnquoted(text, from: colon + 1)
        return end > colon + 1 ? colon + 1..<end : nil
    }

    /// Three to five parts in Base64, of which the first encodes a JSON object. A truncated token has two, and both do.
    ///
    /// - Parameter nextStart: is set to the first position at which another one can begin.
    static func jwt(in text: UnsafeRawBufferPointer, at start: Int, nextStart: inout Int) -> Range<Int>? {
        let isCompact = text[start...].starts(with: "eyJ".utf8)
        guard isCompact || text[start...].starts(with: "eyA".utf8) || text[start...].starts(with: "ewog".utf8) else { return nil }
        var end = text.end(of: base64URL, from: start)
        nextStart = end
        guard end - start >= jwtHeaderBytesMin else { return nil }
        var parts = 1
        var at = end
        while parts < jwtParts.upperBound, text.has(".", at: at) {
            let partStart = at + 1
            at = text.end(of: base64URL, from: partStart)
            parts += 1
            // An unsigned token ends with an empty part, and an encrypted one may have one in the middle.
            if at > partStart { end = at }
        }
        let hasClaims = parts > 1 && text.word(of: jsonStarts, at: nextStart + 1) != nil
        return hasClaims || isCompact && jwtParts.contains(parts) && end > nextStart ? start..<end : nil
    }

    static func awsKeyID(in text: UnsafeRawBufferPointer, at start: Int) -> Range<Int>? {
        func isMember(_ at: Int) -> Bool { text.byte(at).isUppercase || text.byte(at).isDigit }
        guard text.has(word: "akia", at: start) || text.has(word: "asia", at: start) || text.has(word: "abia", at: start) else {
            return nil
        }
        let range = start..<start + awsKeyIDBytes
        return range.allSatisfy(isMember) && !isMember(start - 1) && !isMember(range.upperBound) ? range : nil
    }

    /// `aws_secret_access_key = KEY`, `"SecretAccessKey": "KEY"`
    static func namedAWSSecret(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard text.has(word: "secret", at: at) else { return nil }
        return awsSecret(in: text, after: text.end(of: ValueSyntax.nameBytes, from: at, limit: awsNameBytesMax))
    }

    /// A secret key has no prefix, so it is recognized only after its name or its key ID.
    static func awsSecret(in text: UnsafeRawBufferPointer, after end: Int) -> Range<Int>? {
        let start = startOfValue(in: text, after: end)
        let range = start..<text.end(of: base64, from: start, limit: awsSecretBytes + 1)
        return start > end && range.count == awsSecretBytes ? range : nil
    }

    /// `aws_session_token=TOKEN`, `X-Amz-Security-Token: TOKEN`
    static func awsSessionToken(in text: UnsafeRawBufferPointer, at: Int) -> Range<Int>? {
        guard text.has(word: "token", at: at) else { return nil }
        let prefixEnd = text.byte(at - 1).isLetter ? at : at - 1
        let isSession = text.has(word: "session", at: prefixEnd - "session".utf8.count)
        guard isSession || text.has(word: "security", at: prefixEnd - "security".utf8.count) else { return nil }
        let nameEnd = at + "token".utf8.count
        let start = startOfValue(in: text, after: nameEnd)
        guard start > nameEnd else { return nil }
        let range = start..<text.end(of: tokenBytes, from: start)
        return range.count >= awsSecretBytes ? range : nil
    }

    /// Also skips the key in `"name":"NAME","value":"VALUE"`.
    private static func startOfValue(in text: UnsafeRawBufferPointer, after nameEnd: Int) -> Int {
        let start = text.end(of: assignment, from: nameEnd, limit: assignmentBytesMax)
        let keyEnd = start + "value".utf8.count
        guard text.has(word: "value", at: start), assignment.contains(text.byte(keyEnd)) else { return start }
        return text.end(of: assignment, from: keyEnd, limit: assignmentBytesMax)
    }
}
