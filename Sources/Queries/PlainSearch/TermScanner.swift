import LogEngine

/// Reads the smallest parts of a plain search: a word, a quoted phrase or a comparison, each with an optional `-`.
struct TermScanner {
    struct Atom {
        var isNegated = false
        /// Nil for a word or a phrase. The operator is nil for `:`.
        var comparison: (key: String, operation: Condition.Operator?)?
        /// One, unless it is a list such as `status:(500 OR 502)`, or a range.
        var values: [String] = []
        var range: [Limit]?
        var isQuoted = false
        /// Whether a space is beside its `:`.
        var isSpaced = false
        /// As typed, without the `-`.
        var text = ""
    }

    /// An end of a range; its value is `*` if it is open.
    struct Limit {
        let operation: Condition.Operator
        let value: String
    }

    /// Phones and word processors replace `"` by these.
    private static let curlyQuotes: Set<Unicode.Scalar> = ["“", "”", "„"]

    private static let rangeScalarsMax = 100

    let scalars: [Unicode.Scalar]
    /// Whether the text has `AND`, `OR` or `NOT` anywhere.
    let hasKeyword: Bool
    /// Whether it has `OR` in any case, and more than three words that end in a colon.
    let hasManyAlternatives: Bool
    var position = 0

    init(_ text: String) {
        scalars = Array(text.unicodeScalars)
        let words = text.split { $0.isWhitespace || $0 == "(" || $0 == ")" }
        hasKeyword = words.contains { $0 == "AND" || $0 == "OR" || $0 == "NOT" }
        let hasAlternatives = words.contains { $0 == "OR" || $0 == "or" }
        hasManyAlternatives = hasAlternatives && words.count { $0.last == ":" } > 3
    }

    var current: Unicode.Scalar? { scalar(at: position) }

    /// Whether the text or a term ends here.
    var isAtBoundary: Bool { current?.properties.isWhitespace ?? true }

    func text(_ range: Range<Int>) -> String { String(String.UnicodeScalarView(scalars[range])) }

    mutating func skipSpaces() {
        while current?.properties.isWhitespace == true { position += 1 }
    }

    /// Consumes the text if it comes next.
    mutating func take(_ text: String) -> Bool {
        guard scalars[position...].starts(with: text.unicodeScalars) else { return false }
        position += text.unicodeScalars.count
        return true
    }

    /// Consumes the keyword and the spaces after it, if it comes next.
    mutating func take(keyword: String) -> Bool {
        let start = position
        guard take(keyword), isAtBoundary else {
            position = start
            return false
        }
        skipSpaces()
        return true
    }

    /// The same for an operator, which needs no space before a parenthesis.
    mutating func take(operator name: String) -> Bool {
        if take(keyword: name) { return true }
        guard take(name + "(") else { return false }
        position -= 1
        return true
    }

    /// Returns the position after the group that starts here. Nil for text such as `(null),` or `()`.
    func groupEnd(isInGroup: Bool) -> Int? {
        var ahead = self
        guard ahead.take("(") else { return nil }
        var depth = 1
        var isEmpty = true
        while depth > 0 {
            ahead.skipSpaces()
            if ahead.take(")") {
                depth -= 1
            } else if ["(", "-(", "!(", "CIDR("].contains(where: { ahead.take($0) }) {
                depth += 1
            } else {
                guard ahead.takeAnyOperator() || ahead.atom(isInGroup: true) != nil else { return nil }
                isEmpty = false
            }
        }
        let end = ahead.position
        let endsTerm = ahead.isAtEnd(isInGroup) || ahead.takeAnyOperator()
        return endsTerm && !isEmpty ? end : nil
    }

    mutating func takeAnyOperator() -> Bool {
        guard let current, "AONaon&|".unicodeScalars.contains(current) else { return false }
        return ["AND", "OR", "NOT", "and", "or", "not", "&&", "||"].contains { take(operator: $0) }
    }

    /// Consumes a `-` that negates, unlike that of `--force`, `-1` or `code: -500`.
    mutating func takeMinus() -> Bool {
        guard current == "-", let next = scalar(at: position + 1) else { return false }
        if next == "-" || next == ")" || next.properties.isWhitespace { return false }
        if next.isDigit && (isAtValue || isAtSmallNumber) { return false }
        position += 1
        return true
    }

    /// Nobody means to exclude every line with a digit.
    private var isAtSmallNumber: Bool {
        var ahead = self
        guard let number = Quantity(ahead.word(isInGroup: true)) else { return false }
        return number.kind == .number && number.amount.magnitude < 10
    }

    /// Says how the minus before a bare number that comes next is read, since both readings are common.
    var noteOnMinus: String? {
        var ahead = self
        guard current == "-", scalar(at: position + 1)?.isDigit == true, !isAtValue,
            case let word = ahead.word(isInGroup: true), Quantity(word)?.kind == .number
        else { return nil }
        let digits = word.dropFirst()
        return isAtSmallNumber
            ? "`\(word)` is searched for as a negative number: write `NOT \(digits)` to exclude lines"
            : "`\(word)` excludes the lines with \(digits): write `\"\(word)\"` to search for the negative number"
    }

    /// Whether a quantity comes next, after a sign that asks for a value.
    private var isAtValue: Bool {
        let previous = scalars[..<position].last { !$0.properties.isWhitespace }
        guard let previous, ":=<>".unicodeScalars.contains(previous) else { return false }
        var ahead = self
        return Quantity(ahead.word(isInGroup: true)) != nil
    }

    /// - Parameter isInGroup: a closing parenthesis ends the atom, unless the atom has opened it.
    /// - Parameter allowsSpaces: reads `name : value` as one atom.
    /// - Returns: nil if none comes next.
    mutating func atom(isInGroup: Bool, allowsSpaces: Bool = false) -> Atom? {
        var atom = Atom(isNegated: takeMinus())
        let start = position
        atom.comparison = comparison(allowsSpaces: allowsSpaces)
        if allowsSpaces, let key = atom.comparison?.key {
            let sign = scalars[(start + key.unicodeScalars.count)..<position]
            atom.isSpaced = sign.contains(":") && sign.contains(where: \.properties.isWhitespace)
        }
        if atom.comparison == nil || isAtEnd(isInGroup) {
            atom.comparison = nil
            position = start
        }
        let takesSeveral = atom.comparison.map { [nil, .equal, .notEqual].contains($0.operation) } == true
        if takesSeveral, let range = range() {
            atom.range = range
        } else if takesSeveral, let values = list() {
            atom.values = values
        } else if let phrase = quoted(isInGroup: isInGroup) {
            atom.values = [phrase]
            atom.isQuoted = true
        } else {
            atom.values = [word(isInGroup: isInGroup)]
        }
        atom.text = text(start..<position)
        return position > start ? atom : nil
    }

    /// Consumes `[500 TO 599]`. A brace excludes its end.
    mutating func range() -> [Limit]? {
        guard current == "[" || current == "{" else { return nil }
        let ahead = text(position..<min(position + Self.rangeScalarsMax, scalars.count))
        guard let match = ahead.prefixMatch(of: /([\[{]) *+([-\d.*][^\s\]}]*+) ++(?:TO|to) ++([^\s\]}]++) *+([\]}])(?=[\s)]|$)/) else {
            return nil
        }
        position += match.0.unicodeScalars.count
        return [
            Limit(operation: match.1 == "[" ? .greaterOrEqual : .greater, value: String(match.2)),
            Limit(operation: match.4 == "]" ? .lessOrEqual : .less, value: String(match.3)),
        ]
    }

    /// Consumes `(500 OR 502)`, `(500 502)` or `(500, 502)`.
    private mutating func list() -> [String]? {
        let start = position
        guard take("(") else { return nil }
        var values: [String] = []
        skipSpaces()
        while !isAtEnd(true) && current != "(" && values.last?.last != "(" {
            if let phrase = quoted(isInGroup: true, isInList: true) {
                values.append(phrase)
            } else {
                values += word(isInGroup: true).split(separator: ",").map(String.init)
            }
            skipSpaces()
            _ = take(keyword: "OR") || take(keyword: "or")
        }
        // The parentheses around one value may be a part of it, as in `(null)`.
        if values.count == 1, !values[0].hasPrefix("<") || values[0].last != ">" { values.append("(\(values[0]))") }
        if values.count > 1 && take(")") && isAtEnd(true) { return values }
        position = start
        return nil
    }

    private mutating func word(isInGroup: Bool) -> String {
        let start = position
        var open = 0
        while !isAtEnd(isInGroup && open == 0) {
            if current == "(" { open += 1 }
            if current == ")" { open -= 1 }
            position += 1
        }
        return text(start..<position)
    }

    private func scalar(at index: Int) -> Unicode.Scalar? { index < scalars.count ? scalars[index] : nil }

    private func isAtEnd(_ isInGroup: Bool) -> Bool { isAtBoundary || isInGroup && current == ")" }

    /// Consumes a key and its sign. After nil the position is arbitrary.
    private mutating func comparison(allowsSpaces: Bool) -> (key: String, operation: Condition.Operator?)? {
        let start = position
        guard let first = current, first == "@" || first.isKeyScalar && !first.isDigit else { return nil }
        while let scalar = current, scalar.isKeyScalar || ".@-".unicodeScalars.contains(scalar) { position += 1 }
        let key = text(start..<position)
        var operation: Condition.Operator?
        if allowsSpaces { skipSpaces() }
        if take(":") {
            if allowsSpaces { skipSpaces() }
            var ahead = self
            if allowsSpaces && (current == "|" || current == "{" || ahead.takeAnyOperator()) { return nil }
            operation = Condition.Operator.allCases.first { $0.isOrdering && take($0.rawValue) }
            if allowsSpaces { skipSpaces() }
        } else {
            skipSpaces()
            operation = Condition.Operator.allCases.first { take($0.rawValue) }
            if operation == nil { return nil }
            skipSpaces()
        }
        // Arrows and rules such as `a=>b` and `a===b` are text.
        if let next = current, "=<>".unicodeScalars.contains(next) { return nil }
        return (key, operation)
    }

    /// Consumes a phrase whose closing quote ends the term. In `"`, a backslash escapes only `"` and itself.
    private mutating func quoted(isInGroup: Bool, isInList: Bool = false) -> String? {
        let start = position
        guard let opening = current, opening == "\"" || opening == "'" || Self.curlyQuotes.contains(opening) else { return nil }
        let closing = Self.curlyQuotes.contains(opening) ? Self.curlyQuotes.union(["\""]) : [opening]
        var phrase = String.UnicodeScalarView()
        position += 1
        while var scalar = current {
            position += 1
            if closing.contains(scalar) {
                if isAtEnd(isInGroup) || isInList && current == "," { return String(phrase) }
                break
            }
            if opening == "\"", scalar == "\\", let escaped = current, escaped == "\"" || escaped == "\\" {
                scalar = escaped
                position += 1
            }
            phrase.append(scalar)
        }
        position = start
        return nil
    }
}
