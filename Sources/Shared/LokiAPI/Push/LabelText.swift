import LogModel

/// The text form of a stream's labels in protobuf pushes, `{app="shop", env="prod"}`, read with the sentences of Prometheus' parser.
///
///     {app="shop", bad-name="x"}   →   1:17: parse error: unexpected character inside braces: '-'
public struct LabelText {
    private enum Token {
        case identifier(String)
        case string(String)
        case op(String)
        case comma, close, end

        var shown: String {
            switch self {
            case .identifier(let name): "identifier \(GoQuoted.text(name))"
            case .string(let text): "string \(GoQuoted.text(GoQuoted.text(text)))"
            case .op(let text): "\"\(text)\""
            case .comma: "\",\""
            case .close: "\"}\""
            case .end: "end of input"
            }
        }
    }

    private let bytes: UnsafeRawBufferPointer
    private var at = 0
    private var allowsAnyName = false

    /// The pairs in the order written, names possibly repeated, empty values included. No text at all is the empty set.
    ///
    /// - Throws: 400 `couldn't parse labels: 1:3: parse error: …`; the column counts bytes from 1.
    /// - Parameter allowsAnyName: a name may be quoted, or have any bytes before its `=`.
    public static func parse(_ bytes: UnsafeRawBufferPointer, allowsAnyName: Bool = false) throws(APIError) -> [Label] {
        if bytes.isEmpty { return [] }
        var parser = LabelText(bytes)
        parser.allowsAnyName = allowsAnyName
        return try parser.parse()
    }

    private init(_ bytes: UnsafeRawBufferPointer) {
        self.bytes = bytes
    }

    private mutating func parse() throws(APIError) -> [Label] {
        skipSpace()
        guard at < bytes.count, bytes[at] == UInt8(ascii: "{") else {
            throw failure(at, at < bytes.count ? "unexpected character: \(quotedCharacter(at))" : "unexpected end of input")
        }
        at += 1
        var pairs: [Label] = []
        while true {
            // Far beyond any limit on labels, which is applied later; sorting copies each pair several times.
            if pairs.count & 0xFF == 0xFF { try Budget.current?.memory.reserve(push: 256 * 256) }
            var start = position()
            var token = allowsAnyName ? try anyName() : try next()
            if case .close = token { break }
            guard case .identifier(let name) = token else {
                throw failure(start, "unexpected \(token.shown) in label set, expected identifier or \"}\"")
            }
            start = position()
            token = try next()
            guard case .op("=") = token else { throw failure(start, "unexpected \(token.shown) in label set, expected \"=\"") }
            start = position()
            token = try next()
            guard case .string(let value) = token else { throw failure(start, "unexpected \(token.shown) in label set, expected string") }
            pairs.append(Label(name, value))
            start = position()
            token = try next()
            if case .close = token { break }
            guard case .comma = token else {
                throw failure(start, "unexpected \(token.shown) in label set, expected \",\" or \"}\"")
            }
        }
        skipSpace()
        if at < bytes.count { throw failure(at, "unexpected character: \(quotedCharacter(at))") }
        return pairs
    }

    private mutating func anyName() throws(APIError) -> Token {
        let start = at
        while at < bytes.count, !#"=,"{}!"#.utf8.contains(bytes[at]) { at += 1 }
        var name = bytes[start..<at]
        while name.last == UInt8(ascii: " ") { name = name.dropLast() }
        if !name.isEmpty { return .identifier(String(decoding: name, as: UTF8.self)) }
        let token = try next()
        if case .string(let quoted) = token { return .identifier(quoted) }
        return token
    }

    private mutating func position() -> Int {
        skipSpace()
        return at
    }

    private mutating func skipSpace() {
        while at < bytes.count, bytes[at] == 0x20 || (bytes[at] >= 0x09 && bytes[at] <= 0x0D) { at += 1 }
    }

    private mutating func next() throws(APIError) -> Token {
        skipSpace()
        guard at < bytes.count else { throw failure(at, "unexpected end of input inside braces") }
        let start = at
        let byte = bytes[at]
        switch byte {
        case UInt8(ascii: "}"):
            at += 1
            return .close
        case UInt8(ascii: ","):
            at += 1
            return .comma
        case UInt8(ascii: "="):
            at += 1
            if at < bytes.count, bytes[at] == UInt8(ascii: "~") {
                at += 1
                return .op("=~")
            }
            return .op("=")
        case UInt8(ascii: "!"):
            at += 1
            if at < bytes.count, bytes[at] == UInt8(ascii: "~") || bytes[at] == UInt8(ascii: "=") {
                at += 1
                return .op(bytes[at - 1] == UInt8(ascii: "~") ? "!~" : "!=")
            }
            throw failure(
                at,
                at < bytes.count
                    ? "unexpected character after '!' inside braces: \(quotedCharacter(at))" : "unexpected end of input inside braces")
        case UInt8(ascii: "\""), UInt8(ascii: "'"), UInt8(ascii: "`"): return .string(try string(byte))
        default:
            guard LabelName.canStart(byte) else { throw failure(start, "unexpected character inside braces: \(quotedCharacter(start))") }
            while at < bytes.count, LabelName.canContinue(bytes[at]) { at += 1 }
            return .identifier(String(decoding: bytes[start..<at], as: UTF8.self))
        }
    }

    private mutating func string(_ quote: UInt8) throws(APIError) -> String {
        let start = at
        at += 1
        var out: [UInt8] = []
        while true {
            guard at < bytes.count else { throw failure(start, "unterminated quoted string") }
            let byte = bytes[at]
            if byte == quote {
                at += 1
                return String(decoding: out, as: UTF8.self)
            }
            if quote == UInt8(ascii: "`") {
                out.append(byte)
                at += 1
            } else if byte == UInt8(ascii: "\n") {
                throw failure(start, "unterminated quoted string")
            } else if byte == UInt8(ascii: "\\") {
                at += 1
                try escape(quote, &out)
            } else {
                out.append(byte)
                at += 1
            }
        }
    }

    /// Reads what follows a backslash, as in Go strings.
    private mutating func escape(_ quote: UInt8, _ out: inout [UInt8]) throws(APIError) {
        let start = at
        do {
            try GoLiteral.appendEscape(bytes, at: &at, quote: quote, replacesSurrogates: true, to: &out)
        } catch {
            if error == .unterminated { throw failure(start, "escape sequence not terminated") }
            throw failure(start, "unknown escape sequence \(quotedCharacter(start))")
        }
    }

    private func quotedCharacter(_ position: Int) -> String {
        guard position < bytes.count else { return "EOF" }
        let length = max(UTF8Text.scalarLength(bytes, position), 1)
        return "'" + String(decoding: bytes[position..<position + length], as: UTF8.self) + "'"
    }

    private func failure(_ position: Int, _ reason: String) -> APIError {
        APIError(400, "couldn't parse labels: 1:\(position + 1): parse error: \(reason)")
    }
}

/// What may be a label's name: `[a-zA-Z_][a-zA-Z0-9_]*`.
enum LabelName {
    @inline(__always)
    static func canStart(_ byte: UInt8) -> Bool { (byte | 0x20) &- 0x61 < 26 || byte == UInt8(ascii: "_") }

    @inline(__always)
    static func canContinue(_ byte: UInt8) -> Bool { canStart(byte) || byte &- 0x30 < 10 }

    static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, canStart(first) else { return false }
        return name.utf8.allSatisfy { canContinue($0) }
    }
}
