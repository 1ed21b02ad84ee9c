import LineReading
import LogModel

/// The words of a message, with `<_>` for its variable parts. Unlike the patterns that the engine mines, it depends on no other line.
///
///     12:00:01 ERROR [exec-3] order 17 of 'ann' failed: timeout user=ann   →   order <_> of <_> failed: timeout
struct MessagePattern {
    private(set) var bytes: [UInt8] = []
    /// Whether it is only a request's status.
    var isStatus: Bool { wordCount == 0 && bytes.starts(with: "HTTP ".utf8) }
    private var endsWithVariable = false
    /// Words after the header.
    private var wordCount = 0

    private static let bytesMax = 400
    private static let lineBytesMax = 4096
    private static let linesMax = 3
    /// Shorter text in quotes is a value, and in a header's brackets a thread or an ID.
    private static let phraseWordsMin = 3
    private static let headerBytesMax = 160

    private static let levels = Vocabulary("warn warning error err erro eror fail severe fatal critical crit alert emerg info debug e f w")
    private static let calendar = Vocabulary(
        "mon tue wed thu fri sat sun jan feb mar apr may jun jul aug sep oct nov dec monday tuesday wednesday thursday friday saturday "
            + "sunday january february march april june july august september october november december")
    static let units = Vocabulary(
        "b kb mb gb tb kib mib gib byte bytes ns us ms s sec second seconds min minute minutes hour hours day days time times "
            + "am pm utc gmt cet cest est edt pst pdt")
    /// The word after `for user` is a name.
    static let userPrefixes = Vocabulary("for by invalid unknown illegal")
    static let userWords = Vocabulary("user username")

    mutating func reset() {
        bytes.removeAll(keepingCapacity: true)
        endsWithVariable = false
        wordCount = 0
    }

    /// Becomes a text that has no values.
    mutating func set(_ text: String) {
        reset()
        bytes.append(contentsOf: text.utf8)
    }

    /// Appends the first line, and the next ones if it only introduces them.
    mutating func append(message: LineText, hasHeader: Bool) {
        var rest = message.trimmed
        let start = rest.prefix(Self.lineBytesMax).buffer
        if let request = Request(text: start), !Self.hasCause(request, in: start), append(request, in: start) { return }
        for _ in 0..<Self.linesMax {
            guard let line = rest.popLine()?.trimmed.prefix(Self.lineBytesMax) else { break }
            appendWords(hasHeader && wordCount == 0 ? appendHeader(line) : line)
            if bytes.count >= Self.bytesMax { appendCause(in: line) }
            if wordCount > 1 && !line.ends(":") { break }
        }
        // What looked like a header was the message.
        if hasHeader && bytes.isEmpty { append(message: message, hasHeader: false) }
    }

    /// The status is the whole error: paths, referrers and user agents come from the clients. Returns false if there is none.
    mutating func append(_ request: Request, in line: UnsafeRawBufferPointer) -> Bool {
        guard request.level(in: line) != nil else { return false }
        bytes.append(contentsOf: "HTTP ".utf8)
        bytes.append(contentsOf: line[request.status])
        return true
    }

    /// Whether a message precedes the request, or Gin's errors follow it.
    private static func hasCause(_ request: Request, in line: UnsafeRawBufferPointer) -> Bool {
        if request.format == .gin { return line.contains(0x0A) }
        guard request.format == .words, let method = request.method else { return false }
        // ASP.NET Core begins every line so.
        if line[..<method.lowerBound].cut(at: "Request finished HTTP/") != nil { return false }
        var before = MessagePattern()
        before.appendWords(before.appendHeader(line[..<method.lowerBound]))
        return before.wordCount > 1
    }

    /// Returns the text from the last exception's name that a message follows: the root cause, if several are nested.
    static func lastException(in text: LineText) -> LineText? {
        var found: LineText?
        var rest = text
        while let (before, after) = rest.cut(at: ": ") {
            let name = before.afterLast { !Bytes.isNameByte($0) && !$0.isOne(of: ".$\\") }
            let isSpecific = name.hasExceptionSuffix && !name.equals("Error") && !name.equals("Exception")
            if isSpecific && after.contains(0x20) { found = text[name.startIndex...] }
            rest = after
        }
        return found
    }

    /// Appends the root cause of a message that was cut before it.
    private mutating func appendCause(in line: LineText) {
        guard let cause = Self.lastException(in: line) else { return }
        let name = cause.before(":").afterLast { $0.isOne(of: ".\\") }
        guard bytes.firstRange(of: name) == nil else { return }
        appendColon()
        appendWords(cause, limit: 2 * Self.bytesMax)
    }

    /// Appends each line as a further clause.
    mutating func append(details: LineText) {
        var rest = details
        while let line = rest.popLine() {
            appendColon()
            appendWords(line.prefix(Self.lineBytesMax))
        }
    }

    /// Skips the time, host, level, thread and IDs, appends the logger's name, and returns the rest.
    private mutating func appendHeader(_ line: LineText) -> LineText {
        var rest = Self.afterLevel(line) ?? Self.afterSyslogHost(line) ?? line
        while let first = rest.first {
            if first.isOne(of: "[(") {
                guard let group = Self.bracketed(rest) else { break }
                let precedesLogger = Self.isLogger(Self.word(at: rest[group.endIndex...].trimmed))
                if Self.isPhrase(group.dropFirst().dropLast().trimmed) && !precedesLogger { break }
                rest = rest[group.endIndex...]
                continue
            }
            if first.isOne(of: "\"'`") || !bytes.isEmpty && (rest.begins(": ") || rest.begins("- ")) { break }
            let word = Self.word(at: rest)
            if rest[word.endIndex...].begins("=") { break }
            let isLevel = Self.levels.contains(word) && (word.allSatisfy(\.isUppercase) || !rest[word.endIndex...].begins(" "))
            if Self.isLogger(word) {
                append(word: Self.withoutInstance(word))
            } else if Self.hasLetters(word) && !isLevel && !Self.isVariable(word) {
                break
            }
            rest = rest.dropFirst(max(1, word.count))
        }
        return rest
    }

    /// Returns nil unless a level in capitals precedes all prose.
    private static func afterLevel(_ line: LineText) -> LineText? {
        var rest = line
        var plainWords = 0
        while !rest.isEmpty && rest.startIndex - line.startIndex < headerBytesMax && plainWords < 2 {
            let word = rest.begins("[") ? bracketed(rest) ?? rest.prefix(1) : Self.word(at: rest)
            let name = word.begins("[") ? word.dropFirst().dropLast().trimmed : word
            let isStamped = line.first.map { Bytes.isDigit($0) || $0 == UInt8(ascii: "[") } ?? false
            rest = rest.dropFirst(max(1, word.count))
            if isStamped && name.count > 2 && name.allSatisfy(\.isUppercase) && levels.contains(name) { return rest }
            if !word.isEmpty { plainWords = word.allSatisfy { $0.isLowercase || $0.isUppercase } ? plainWords + 1 : 0 }
            // A pair is no prose: `tid=zzq`.
            if rest.begins("=") { plainWords = 0 }
        }
        return nil
    }

    /// `Dec 30 08:00:00 host sshd[7]: …`
    private static func afterSyslogHost(_ line: LineText) -> LineText? {
        guard calendar.contains(line.prefix(3)), line.dropFirst(9).begins(":"), line.dropFirst(15).begins(" ") else { return nil }
        return line.dropFirst(16).cut(at: " ")?.after
    }

    private mutating func appendWords(_ line: LineText, limit: Int = bytesMax) {
        var rest = line
        var previous = line.prefix(0)
        var expectsName = false
        while let first = rest.first, bytes.count < limit {
            let isDoubleQuoted = rest.begins("\"") || rest.begins("\\\"")
            if let content = Self.popValue(&rest) {
                appendQuoted(content, isDoubleQuoted: isDoubleQuoted, &rest)
                expectsName = false
                continue
            }
            let word = Self.word(at: rest)
            rest = rest.dropFirst(max(1, word.count))
            if word.isEmpty {
                if first == UInt8(ascii: ":") && !endsWithVariable { appendColon() }
                continue
            }
            if rest.begins("=") && !rest.begins("==") {
                rest.removeFirst()
                appendField(word, &rest)
                continue
            }
            if expectsName || Self.isAddress(word, in: line) || Self.isVariable(word) || endsWithVariable && Self.units.contains(word) {
                appendVariable()
            } else if Self.hasLetters(word) {
                append(word: word)
                wordCount += 1
            }
            expectsName = Self.userWords.contains(word) && (rest.begins(":") || rest.begins(" ") && Self.userPrefixes.contains(previous))
            previous = word
        }
    }

    private mutating func appendQuoted(_ content: LineText, isDoubleQuoted: Bool, _ rest: inout LineText) {
        let isMessage = isDoubleQuoted && wordCount == 0 && content.contains(0x20)
        if isDoubleQuoted && rest.begins(":") && Self.isJSONKey(content) {
            rest = rest.dropFirst().drop(while: Bytes.isSpace)
            appendField(content, &rest)
        } else if (isMessage || Self.isPhrase(content) || content.ends("()")) && content.cut(at: " HTTP/") == nil {
            // The recursion is shallow, since the content lacks this kind of quote.
            appendWords(content)
        } else {
            appendVariable()
        }
    }

    /// Removes the value of `key=value` or `"key": value`. Only messages and errors are appended.
    private mutating func appendField(_ key: LineText, _ rest: inout LineText) {
        if let value = Self.popValue(&rest) {
            if ErrorFields.describesError(key) { appendWords(value.before("\\n")) }
        } else if !ErrorFields.describesError(key) && !rest.begins("{") {
            let list = rest.begins("[") ? Self.bracketed(rest) : nil
            rest = rest[(list?.endIndex ?? rest.startIndex)...].drop { !$0.isOne(of: " \t,;)]}") }
        }
    }

    private mutating func append(word: LineText) {
        guard UTF8Text.isValid(word.buffer) else { return appendVariable() }
        if !bytes.isEmpty { bytes.append(0x20) }
        bytes.append(contentsOf: word)
        endsWithVariable = false
    }

    private mutating func appendVariable() {
        // At the start it may be an optional part of the header.
        if !endsWithVariable && !bytes.isEmpty { bytes.append(contentsOf: " <_>".utf8) }
        endsWithVariable = true
    }

    private mutating func appendColon() {
        if !bytes.isEmpty && bytes.last != UInt8(ascii: ":") { bytes.append(UInt8(ascii: ":")) }
    }
}

extension MessagePattern {
    /// The word at the start of the text; empty at a separator. A URL is one word, and so is a run of Chinese or Japanese.
    static func word(at text: LineText) -> LineText {
        func isIdeograph(_ byte: UInt8) -> Bool { (0xE3...0xEF).contains(byte) }
        guard let first = text.first, first != UInt8(ascii: "'") else { return text.prefix(0) }
        if isIdeograph(first) { return text.prefix { $0 >= 0x80 } }
        func isInWord(_ byte: UInt8) -> Bool { byte > 0x20 && !isIdeograph(byte) && !byte.isOne(of: "\"`=,;:()[]{}<>|") }
        var word = text.prefix(while: isInWord)
        // A mask stands for a value, or for a part of one.
        while case let rest = text[word.endIndex...], rest.begins("[REDACTED]") || rest.begins("[hash:"), let mask = bracketed(rest) {
            word = text[..<text[mask.endIndex...].prefix(while: isInWord).endIndex]
        }
        if first == UInt8(ascii: "/") || text[word.endIndex...].begins("://") { return text.prefix { $0 > 0x20 && !$0.isOne(of: "\"'`") } }
        // A backslash that escapes a quote, and full stops, are not part of it.
        if word.ends("\\") { return word.dropLast() }
        return word.lastIndex { $0 != UInt8(ascii: ".") }.map { word[...$0] } ?? word
    }

    /// Removes the quoted text at the start and returns its content; nil if there is none. The quotes may be escaped.
    static func popValue(_ text: inout LineText) -> LineText? {
        if text.begins("\\\"") {
            guard let (content, rest) = text.dropFirst(2).cut(at: "\\\"") else { return nil }
            text = rest
            return content
        }
        guard text.first?.isOne(of: "\"'`") == true else { return nil }
        var rest = text
        let content = rest.popQuoted()
        if content.endIndex == text.endIndex { return nil }
        text = rest
        return content
    }

    /// Tells `{"user": …` from `cannot load "ann": …` by what precedes the quote.
    private static func isJSONKey(_ content: LineText) -> Bool {
        let before = content.base[..<content.startIndex].last { !$0.isOne(of: "\"\\ ") }
        return before?.isOne(of: "{,") == true
    }

    /// `com.shop.Cart`
    private static func isLogger(_ word: LineText) -> Bool {
        let name = word.afterLast { $0 == UInt8(ascii: ".") }
        return name.count < word.count && name.first?.isUppercase == true && word.first.map(Bytes.isDigit) == false
    }

    /// Removes what differs from process to process: `com.shop.Cart#37`, `com.shop.Cart@5d41402a`, `com.shop.Cart$$Lambda$9`.
    private static func withoutInstance(_ logger: LineText) -> LineText {
        let name = logger.before("$$").before("@").before("#")
        return logger[name.endIndex...].contains(where: Bytes.isDigit) ? name : logger
    }

    /// A host before its port, or a group of an IPv6 address.
    static func isAddress(_ word: LineText, in line: LineText) -> Bool {
        let after = line[word.endIndex...]
        if after.begins(":") && after.dropFirst().first.map(Bytes.isDigit) == true { return true }
        return word.count <= 4 && word.allSatisfy { Hex.value($0) != nil } && (after.begins("::") || line[..<word.startIndex].ends(":"))
    }

    static func hasLetters(_ word: LineText) -> Bool { word.contains { $0.isLowercase || $0.isUppercase || $0 >= 0x80 } }

    /// Numbers, IDs, dates, paths, URLs, and names of hosts, files and mailboxes, and masks.
    static func isVariable(_ word: LineText) -> Bool {
        if word.hasExceptionSuffix { return false }
        if word.contains(where: { Bytes.isDigit($0) || $0.isOne(of: "@\\[") }) { return true }
        if word.first?.isUppercase == true && calendar.contains(word) { return true }
        if word.contains(UInt8(ascii: "/")) { return word.count > 3 || word.begins("/") }
        if word.dropFirst().dropLast(2).contains(UInt8(ascii: ".")) && !word.contains(where: \.isUppercase) { return true }
        if word.count >= 8 && word.allSatisfy({ Hex.value($0) != nil || $0 == UInt8(ascii: "-") }) { return true }
        return RandomID.occurs(in: word)
    }

    private static func isPhrase(_ text: LineText) -> Bool {
        zip(text, text.dropFirst()).count { $0 != 0x20 && $1 == 0x20 } >= phraseWordsMin - 1
    }

    /// The text up to the bracket that closes its first one.
    private static func bracketed(_ text: LineText) -> LineText? {
        var depth = 0
        for at in text.prefix(headerBytesMax).indices {
            if text[at].isOne(of: "[(") { depth += 1 }
            if text[at].isOne(of: "])") { depth -= 1 }
            if depth == 0 { return text[...at] }
        }
        return nil
    }
}
