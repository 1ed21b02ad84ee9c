/// Finds the end of a value in text of unknown syntax. Secrets contain punctuation, so it ends a value only where a field can end.
enum ValueSyntax {
    static let quotes = ByteSet("\"'`")
    static let nameBytes = ByteSet("_-.", alphanumeric: true)
    static let nameBytesMax = 64
    private static let closers = ByteSet("\"'`,;&)]}")
    private static let punctuation = ByteSet("\"'`,;&)]}>/:.{[")
    private static let punctuationBytesMax = 16
    private static let separators = ByteSet(",;&")
    private static let openingBrackets = ByteSet("([{")
    private static let closingBrackets = ByteSet(")]}")
    private static let escapesInValue = ByteSet("/bf")

    /// What may follow a value without a blank.
    enum Context {
        /// Nothing, as in `NAME=VALUE` of a shell and `name: VALUE` of YAML.
        case alone
        /// Another field after `,`, `;` or `&`.
        case list
        /// Only `name=` after them.
        case assignments
        /// Anything after `&`.
        case url
    }

    static func endOfUnquoted(_ text: UnsafeRawBufferPointer, from start: Int, in context: Context = .list) -> Int {
        var depth = 0
        var at = start
        while !isBlank(text, at: at) && !(context == .url && text.has("&", at: at)) {
            if openingBrackets.contains(text[at]) {
                depth += 1
            } else if depth > 0 && closingBrackets.contains(text[at]) {
                depth -= 1
            } else if closers.contains(text[at]) && isEndOfField(text, at: at, in: quotes.contains(text[at]) ? .list : context) {
                break
            }
            at += 1
        }
        return at
    }

    /// Returns the position of the closing quote, or the end of a truncated text. A writer may have left inner quotes unescaped.
    static func endOfQuoted(_ text: UnsafeRawBufferPointer, opening: Int) -> Int {
        var lastQuote: Int?
        var at = opening + 1
        while at < text.count && (lastQuote == nil || !isBlank(text, at: at)) {
            if text[at] == text[opening] {
                let isKey = text.has(word: "=>", at: at + 1) || text.has(":", at: at + 1) && !text.byte(at + 2).isLetter
                if isKey || text.has(word: "\",", at: at) || isEndOfField(text, at: at + 1) { return at }
                lastQuote = at
            }
            at += text.has("\\", at: at) ? 2 : 1
        }
        return lastQuote ?? text.count
    }

    /// Returns the position of the closing bracket, if it ends the field: `Cookie:[a=1; b=2]`, `Pwd={a;b}`.
    static func endOfBracketed(_ text: UnsafeRawBufferPointer, opening: Int) -> Int? {
        let closing = UInt8(ascii: text.has("[", at: opening) ? "]" : "}")
        var at = opening + 1
        while at < text.count && text[at] != text[opening] {
            if text[at] == closing && isEndOfField(text, at: at + 1) { return at }
            at += 1
        }
        return nil
    }

    /// Whether only punctuation is between this position and a blank or the next field.
    static func isEndOfField(_ text: UnsafeRawBufferPointer, at: Int, in context: Context = .list) -> Bool {
        let end = text.end(of: punctuation, from: at, limit: punctuationBytesMax)
        if isBlank(text, at: end) { return true }
        guard text[at..<end].contains(where: separators.contains) else { return false }
        if quotes.contains(text[end - 1]) { return true }
        guard context != .alone, isField(text, at: end) else { return false }
        return context != .assignments || text.has("=", at: text.end(of: nameBytes, from: end))
    }

    /// Whether `name=` or `name:` is at this position. The padding of Base64 is no such `=`.
    static func isField(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        let end = text.end(of: nameBytes, from: at, limit: nameBytesMax)
        guard end > at else { return false }
        return text.has(":", at: end) || text.has("=", at: end) && !text.has("=", at: end + 1) && text.byte(end + 1) > UInt8(ascii: " ")
    }

    /// White space, the end of the text, an XML end tag, or an escape. The text is searched again after its escapes are decoded.
    static func isBlank(_ text: UnsafeRawBufferPointer, at: Int) -> Bool {
        if text.has("\\", at: at) { return !escapesInValue.contains(text.byte(at + 1)) && Escaping.backslash.isEscape(text, at: at) }
        return text.byte(at) <= UInt8(ascii: " ") || text.has("<", at: at) && text.has("/", at: at + 1)
    }
}
