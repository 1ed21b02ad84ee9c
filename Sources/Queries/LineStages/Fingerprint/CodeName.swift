import LineReading
import LogModel

/// Tells the names of code in a message from data, by their form and by the words around them.
enum CodeName {
    /// What a word says about the token next to it.
    enum Cue {
        case none
        /// `column "total"`
        case name
        /// `template orders/list.html`
        case file
        /// `user "ann"`
        case value

        init(_ word: LineText) {
            if nameWords.contains(word) {
                self = .name
            } else if fileWords.contains(word) {
                self = .file
            } else {
                self = valueWords.contains(word) ? .value : .none
            }
        }

        var expectsCode: Bool { self == .name || self == .file }
    }

    private static let nameWords = Vocabulary(
        """
        attribute property properties reading setting field fields key index column columns table \
        relation relationship association constraint class interface trait type object method \
        function procedure variable constant symbol argument parameter param keyword option bean \
        model entity namespace route reverse action controller filter lookup invoke import \
        command task driver servlet serializer expression placeholder database path policy identifier
        """)
    private static let fileWords = Vocabulary(
        "template view partial layout module package manifest")
    private static let valueWords = Vocabulary(
        """
        user username login email account customer tenant id slug sku title value values entry \
        input string literal text token got near host hostname file bucket version coupon \
        currency city country arguments product item order article category
        """)
    /// Whatever these exceptions quote is code.
    private static let codeTypes: [StaticString] = [
        "Attribute", "NameError", "Import", "Module", "Template", "NoMethod", "Reference", "Field",
        "TypeError", "NullPointer", "Class", "NoSuchMethod", "Bean", "Configur", "Undefined",
        "Programming", "Reflection", "KeyError", "Assertion", "PSQL",
    ]
    private static let sourceExtensions = Vocabulary("php py rb js mjs ts go java cs jsp erb twig")
    private static let dataExtensions = Vocabulary(
        "jpg jpeg png gif svg webp ico pdf csv xlsx docx mp3 mp4 com org")

    static func quotesOnlyCode(type: LineText) -> Bool {
        codeTypes.contains { type.cut(at: $0) != nil }
    }

    /// Whether code could have this name.
    static func isPossible(_ text: LineText, allowsPath: Bool) -> Bool {
        guard let first = text.first, !Bytes.isDigit(first), !first.isOne(of: " (") else {
            return false
        }
        if has(dataExtensions, text) { return false }
        if text.contains(UInt8(ascii: "/")) || text.dropFirst().begins(":\\") {
            return allowsPath && text.cut(at: "://") == nil
        }
        let name = text.before("(").dropFirst()
        return name.allSatisfy { Bytes.isNameByte($0) || $0.isOne(of: ".$\\:-#?!=<>`") }
    }

    /// Whether only code has such a name: `total_price`, `com.shop.Cart`, `App\Cart`, `pay()`.
    static func isEvident(_ text: LineText) -> Bool {
        guard isPossible(text, allowsPath: false), !Request.isID(text.suffix(15)) else {
            return false
        }
        if text.ends(")") || text.cut(at: "::") != nil { return true }
        let last = text.afterLast { $0.isOne(of: ".\\") }
        if last.count < text.count {
            return last.first?.isUppercase == true && last.contains(where: \.isLowercase)
                || last.contains(UInt8(ascii: "_"))
        }
        if text.contains(where: Bytes.isDigit) || RandomID.occurs(in: text) { return false }
        return text.contains(UInt8(ascii: "_"))
            || zip(text, text.dropFirst()).contains { $0.isLowercase && $1.isUppercase }
    }

    static func isSourceFile(_ path: LineText) -> Bool { has(sourceExtensions, path) }

    static func isTemplate(_ path: LineText) -> Bool { !path.begins("/") && path.ends(".html") }

    /// Whether a message such as `'ann'` is the value of a variable in Python's `prices[name]`.
    static func isComputedKey(_ message: LineText, source: LineText) -> Bool {
        guard message.begins("'"), message.ends("'"), message.count(where: isQuote) == 2 else {
            return false
        }
        let key = message.dropFirst().dropLast()
        let isLiteral = source.indices.contains {
            source[$0].isOne(of: "'\"") && source[($0 + 1)...].starts(with: key)
        }
        if isLiteral { return false }
        return zip(source, source.dropFirst()).contains { $0.isOne(of: "[") && $1.isLowercase }
    }

    /// Calls `body` with a name's words, without the numbers and hashes that tools generate.
    static func forEachWord(of name: LineText, _ body: (LineText) -> Void) {
        let isAbsolute = name.begins("/") || name.begins("\\") || name.dropFirst().begins(":")
        var rest = (isAbsolute ? SourcePath.fileName(of: name) : name).before("$$")
        while !rest.isEmpty {
            let word = rest.prefix { $0.isLowercase || $0.isUppercase || Bytes.isDigit($0) }
            rest = rest[word.endIndex...].dropFirst()
            let letters = word.prefix { !Bytes.isDigit($0) }
            // `address2` is a name, unlike an SQL alias such as `t2` and Java's `<local2>`.
            let isNumbered =
                word.count == letters.count + 1 && letters.count > 3 && !letters.equals("local")
            let isName = letters.count == word.count || isNumbered
            if isName && !word.isEmpty && !RandomID.occurs(in: word) { body(word) }
        }
    }

    private static func has(_ extensions: Vocabulary, _ path: LineText) -> Bool {
        let suffix = path.afterLast { $0 == UInt8(ascii: ".") }
        return suffix.count < path.count && extensions.contains(suffix)
    }

    private static func isQuote(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "'") }
}
