import LineReading
import LogModel

/// Hashes a message's words, routes, error codes and names of code, and skips its data.
///
///     Duplicate entry 'ann' for key 'users_name' (SQL: …)   →   Duplicate entry for key users name
struct VariantPattern {
    private(set) var hash = VariantHash()
    /// What the last significant word says about the next token.
    private var cue = CodeName.Cue.none
    private var quotesOnlyCode = false
    private var wordCount = 0

    /// Later words are advice or data, and may have been cut off.
    private static let wordsMax = 32
    private static let depthMax = 3
    /// Statements, rows, suggestions and input follow these.
    private static let appendices: [StaticString] = [
        "(SQL:", "(Connection:", "[SQL:", "; SQL ", "DETAIL:", "Detail:", "HINT:", " LINE ",
        "Did you mean", "Choices are", "Searched in", ", client: ", ", referer: ", "Require stack",
        " with arguments ", " with url: ", "Request method '", " with id(s) ", " static resource ",
        " enum constant ",
        " to use near ", "\\n ", ": SELECT ", ": INSERT ", ": UPDATE ", ": DELETE ",
    ]
    /// These may stand between a cue and its token: `module named x`, `key not found: x`.
    private static let linkWords = Vocabulary("name named not found failed for with a the")
    /// An unquoted value may follow one of the first, or precede one of the second.
    private static let ownerWords = Vocabulary("for user username tenant id slug sku")
    private static let predicates: [StaticString] = [" not found", " already ", " does not exist"]
    private static let codeWords = Vocabulary(
        "error errno winerror sqlstate status statuscode errorcode http signal")
    private static let codeKinds = Vocabulary("error status exit response http")

    mutating func reset(_ start: VariantHash) {
        self = VariantPattern()
        hash = start
    }

    mutating func append(type: LineText) {
        let name = type.afterLast { $0.isOne(of: ".\\:") }
        hash.add(name: name)
        expectMessage(of: name)
    }

    mutating func append(message: LineText) {
        appendTokens(Self.appendices.reduce(message) { $0.before($1) }, depth: 0)
    }

    private mutating func expectMessage(of type: LineText) {
        quotesOnlyCode = CodeName.quotesOnlyCode(type: type)
        if quotesOnlyCode { cue = type.ends("KeyError") ? .name : .file }
    }

    private mutating func appendTokens(_ text: LineText, depth: Int) {
        var tokens = MessageTokens(text)
        while wordCount < Self.wordsMax, depth <= Self.depthMax, let token = tokens.next() {
            if token.isIdentity { continue }
            if Self.isErrorCode(token) {
                hash.add(name: token.text)
                continue
            }
            switch token.kind {
            case .word: append(word: token, in: text)
            case .quoted where isMessage(token): appendTokens(token.text, depth: depth + 1)
            case .quoted: append(quoted: token, in: text)
            case .message: appendTokens(token.text, depth: depth + 1)
            }
        }
    }

    private mutating func append(word token: MessageTokens.Token, in message: LineText) {
        let word = token.text
        if word.hasExceptionSuffix {
            hash.add(word: word)
            return expectMessage(of: word)
        }
        if MessagePattern.isVariable(word) || word.contains(UInt8(ascii: ".")) {
            return append(variable: token, in: message)
        }
        guard MessagePattern.hasLetters(word), !MessagePattern.units.contains(word) else { return }
        if MessagePattern.isAddress(word, in: message) { return }
        if isBareValue(token) {
            cue = .value
            return
        }
        hash.add(word: word)
        wordCount += 1
        if !Self.linkWords.contains(word) { cue = CodeName.Cue(word) }
    }

    /// Appends a word that the fingerprint masks.
    private mutating func append(variable token: MessageTokens.Token, in message: LineText) {
        let word = token.text
        defer { cue = .none }
        if token.endsErrorClause && CodeName.isTemplate(word) { return append(name: word) }
        if cue != .file && appendRoute(word, in: message) { return }
        if token.previousWord.equals("in") && CodeName.isSourceFile(word) {
            return append(name: SourcePath.fileName(of: word))
        }
        // `Error reading report.pdf`, unlike Node's `reading 'total'`
        let isExpected = cue.expectsCode && !token.previousWord.ends("ing")
        let isCalled = token.after.begins("(") || token.after.begins(" is not a ")
        // Celery names a run of a task `NAME[UUID]`.
        let isTask = token.after.begins("[") && token.after.dropFirst(37).begins("]")
        if isName(word, isExpected: isExpected || isCalled || isTask) { append(name: word) }
    }

    private mutating func append(quoted token: MessageTokens.Token, in message: LineText) {
        let text = token.text
        defer { if !token.after.begins(".") { cue = .none } }
        if cue != .file && appendRoute(text, in: message) { return }
        if Self.isVerbatim(token, in: message) { return hash.add(name: text) }
        let precedesCue = CodeName.Cue(token.nextWord).expectsCode
        let isUndefined = token.after.begins(" is not def") || token.after.begins(" is required")
        if precedesCue || isUndefined || token.endsErrorClause, cue != .file { cue = .name }
        // `type integer: "ann"` is data, and `tag on line 7: 'endif'` is not.
        let isLocated = quotesOnlyCode && token.previousWord.allSatisfy(Bytes.isDigit)
        if token.before.ends(": ") && !cue.expectsCode && !isLocated { return }
        if isName(text, isExpected: cue.expectsCode || quotesOnlyCode) { append(name: text) }
    }

    private func isName(_ text: LineText, isExpected: Bool) -> Bool {
        if cue == .value { return false }
        if isExpected { return CodeName.isPossible(text, allowsPath: cue == .file) }
        return CodeName.isEvident(text)
    }

    private mutating func append(name: LineText) {
        CodeName.forEachWord(of: name) { hash.add(name: $0) }
    }

    /// Returns false if the text is not a route.
    private mutating func appendRoute(_ text: LineText, in message: LineText) -> Bool {
        guard cue != .value, MessageRoute.isRoute(text, in: message) else { return false }
        MessageRoute.forEachSegment(of: text) { hash.add(word: $0) }
        return true
    }

    /// Whether quotes enclose another error's message, as in `(1054, "Unknown column 'x'")`.
    private func isMessage(_ token: MessageTokens.Token) -> Bool {
        guard token.text.contains(0x20), cue != .value else { return false }
        let before = token.before.trimmed
        if before.isEmpty { return token.after.isEmpty || token.after.begins(":") }
        if before.ends(",") { return before.suffix(4).contains(where: Bytes.isDigit) }
        return before.ends("(") || before.ends("[")
    }

    /// `no stock for ann`, `unknown city: Oslo`, or a slug.
    private func isBareValue(_ token: MessageTokens.Token) -> Bool {
        let word = token.text
        if cue.expectsCode { return false }
        if word.count(where: { $0.isOne(of: "-") }) > 1 {
            return true
        }
        let previous = token.previousWord
        guard cue == .value || previous.equals("for") || previous.equals("found") else {
            return false
        }
        if VariantHash.isCommon(word) || CodeName.Cue(word) != .none { return false }
        if cue != .value && CodeName.isEvident(word) { return false }
        let isLast = token.after.count <= 1
        guard token.before[previous.endIndex...].equals(" ") else { return isLast }
        if word.first?.isUppercase == true { return true }
        if isLast { return wordCount > 1 && Self.ownerWords.contains(previous) }
        return Self.predicates.contains(where: token.after.begins)
    }

    /// Whether it is a constraint, which may be named by a hash, or the token of a syntax error.
    private static func isVerbatim(_ token: MessageTokens.Token, in message: LineText) -> Bool {
        if token.previousWord.equals("constraint") { return true }
        if token.before.ends("for key ") { return message.cut(at: "Duplicate entry") != nil }
        let isUnexpected =
            token.before.ends("nexpected token ") || token.before.ends(", unexpected ")
        return isUnexpected && message.cut(at: "JSON") == nil
    }

    /// `Errno 111`, `status code 404`, `SQLSTATE[42S22]`, `ORA-00942`
    private static func isErrorCode(_ token: MessageTokens.Token) -> Bool {
        let text = token.text
        if text.begins("ORA-") { return true }
        guard text.count <= 6, text.contains(where: Bytes.isDigit) else { return false }
        guard text.allSatisfy({ Bytes.isDigit($0) || $0.isUppercase }) else { return false }
        let previous = token.previousWord
        if previous.equals("code") {
            return token.before.ends("exited with code ")
                || codeKinds.contains(token.wordBeforePrevious)
        }
        // `Error: 3 rows are invalid`
        let isCount = previous.ends("rror") && token.before.ends(": ") && !token.nextWord.isEmpty
        return codeWords.contains(previous) && !previous.equals("ERROR") && !isCount
    }
}
