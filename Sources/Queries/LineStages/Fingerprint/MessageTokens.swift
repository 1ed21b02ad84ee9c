import LineReading
import LogModel

/// Splits a message into words and quoted text. Of objects and `key=value` pairs, which are data,
/// only the errors remain.
struct MessageTokens {
    enum Kind {
        case word
        /// Also a single word in square brackets, as Laravel and Tomcat quote.
        case quoted
        /// The value of a field such as `error`.
        case message
    }

    struct Token {
        var kind: Kind
        var text: LineText
        /// The message on either side, without the token's quotes.
        var before: LineText
        var after: LineText

        var previousWord: LineText {
            var rest = before
            while rest.last?.isOne(of: " :") == true { rest.removeLast() }
            return rest.afterLast { !Bytes.isNameByte($0) }
        }

        var wordBeforePrevious: LineText {
            before[..<previousWord.startIndex].trimmed.afterLast(where: Bytes.isSpace)
        }

        /// `for user ann`, `with slug lamp`
        var isIdentity: Bool {
            let noun = previousWord
            if MessageTokens.identityWords.contains(noun) && wordBeforePrevious.equals("with") {
                return true
            }
            return MessagePattern.userWords.contains(noun)
                && MessagePattern.userPrefixes.contains(wordBeforePrevious)
        }

        var nextWord: LineText { after.drop(while: Bytes.isSpace).prefix(while: Bytes.isNameByte) }

        /// Whether it is all that an error says, as of a caught `KeyError`: `Error in cart: 'total'`.
        var endsErrorClause: Bool {
            guard after.isEmpty else { return false }
            guard before.ends(": ") else { return before.isEmpty }
            let clause = before.dropLast(2).afterLast { $0 == UInt8(ascii: ":") }
            return clause.cut(at: "rror") != nil || clause.cut(at: "ailed") != nil
        }
    }

    private let message: LineText
    private var rest: LineText
    /// The number of open braces.
    private var depth = 0

    private static let identityWords = Vocabulary("id slug sku username login title")

    init(_ message: LineText) {
        self.message = message.trimmed
        rest = self.message
    }

    mutating func next() -> Token? {
        while !rest.isEmpty {
            let before = message[..<rest.startIndex]
            guard let (kind, text) = pop() else { continue }
            if rest.begins("=") || depth > 0 && rest.begins(":") {
                guard let value = popField(text, isFirst: before.equals("{")) else { continue }
                return Token(kind: .message, text: value, before: before, after: rest)
            }
            if depth == 0 { return Token(kind: kind, text: text, before: before, after: rest) }
        }
        return nil
    }

    /// Removes a token, or else at least one byte.
    private mutating func pop() -> (Kind, LineText)? {
        if let text = popQuoted() { return (.quoted, text) }
        var word = MessagePattern.word(at: rest)
        // A Windows path begins with its drive.
        if word.count == 1 && rest.dropFirst().begins(":\\") { word = windowsPath }
        if word.begins("/") { word = word.prefix { !$0.isOne(of: ":,;)]") } }
        if word.count > 1 && word.ends(".") { word.removeLast() }
        guard word.isEmpty else {
            rest = rest[word.endIndex...]
            return (.word, word)
        }
        skipPunctuation()
        return nil
    }

    /// Its directories may have spaces.
    private var windowsPath: LineText {
        let span = rest.dropFirst(2).prefix { !$0.isOne(of: ":,;)]'\"") }
        let file = span.afterLast { $0 == UInt8(ascii: "\\") }.before(" ")
        return rest[..<file.endIndex]
    }

    private mutating func skipPunctuation() {
        if rest.begins("=(") {
            // `Key (name)=(ann)`
            rest = rest.drop { $0 != UInt8(ascii: ")") }
        } else if rest.begins("<"), !rest.begins("< "), let (_, after) = rest.cut(at: ">") {
            // `<User: ann>`
            rest = after
        } else {
            if rest.begins("{") { depth += 1 }
            if rest.begins("}") { depth = max(0, depth - 1) }
            rest.removeFirst()
        }
    }

    private mutating func popQuoted() -> LineText? {
        if rest.begins("'") { return popSingleQuoted() }
        guard rest.begins("[") || rest.begins("`") else { return MessagePattern.popValue(&rest) }
        if rest.begins("[REDACTED]") || rest.begins("[hash:") { return nil }
        let text = rest.dropFirst().prefix { !$0.isOne(of: " []'`\"{") }
        // Ruby closes a backtick with an apostrophe.
        let closers: StaticString = rest.begins("[") ? "]" : "'`"
        guard rest[text.endIndex...].first?.isOne(of: closers) == true else {
            return MessagePattern.popValue(&rest)
        }
        rest = rest[text.endIndex...].dropFirst()
        return text
    }

    /// An apostrophe within a word, as in `'O'Neil'`, does not close the quote.
    private mutating func popSingleQuoted() -> LineText? {
        guard var text = MessagePattern.popValue(&rest) else { return nil }
        while rest.first.map(Bytes.isNameByte) == true, let (more, after) = rest.cut(at: "'") {
            text = message[text.startIndex..<more.endIndex]
            rest = after
        }
        return text
    }

    /// Removes a field's value, and returns the text that describes the error, if any.
    ///
    /// - Parameter isFirst: whether it begins the message, as the invalid field of a form does.
    private mutating func popField(_ key: LineText, isFirst: Bool) -> LineText? {
        rest = rest.dropFirst().drop(while: Bytes.isSpace)
        let isError = ErrorFields.describesError(key)
        let value = MessagePattern.popValue(&rest)
        if isError { return value }
        if value == nil { rest = rest.drop { !$0.isOne(of: " ,;{}'\"") } }
        return isFirst ? key : nil
    }
}
