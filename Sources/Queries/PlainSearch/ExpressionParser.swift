import LogQL

/// Reads the operators and parentheses of a plain search. From the tightest, they are `NOT`, `AND`,
/// `OR`, and the space between terms.
struct ExpressionParser {
    struct Operand {
        let expression: SearchExpression
        let range: Range<Int>
    }

    private static let depthMax = 16
    private static let quoteAdvice = "To search for the text, put it in quotes"

    var scanner: TermScanner
    let hasServiceNames: Bool
    /// The parts that belong together without parentheses.
    private(set) var impliedGroups: [Range<Int>] = []
    /// About text that looks like an operator.
    var warnings: [String] = []
    /// Whether a word comes directly before, so that the next one may continue a sentence.
    private(set) var followsWord = false
    /// The first word with a parenthesis that is part of no group.
    private var strayParenthesis: String?
    private var operatorCount = 0
    private var depth = 0

    init(_ text: String, hasServiceNames: Bool) {
        scanner = TermScanner(text)
        self.hasServiceNames = hasServiceNames
    }

    /// Consumes operands as far as operators join them, and returns the parts that must all hold.
    mutating func conjuncts() throws(SyntaxError) -> [Operand] {
        var branches = [try conjunction()]
        while let last = branches.last?.last, try takeInfix(.or, after: last) {
            branches.append(try conjunction())
        }
        if branches.count == 1 { return branches[0] }
        impliedGroups += branches.filter { $0.count > 1 }.map(Self.span)
        let parts = branches.map { SearchExpression(allOf: $0.map(\.expression)) }
        return [Operand(expression: .any(parts), range: Self.span(branches.flatMap(\.self)))]
    }

    /// Pasted text often has a single parenthesis. Beside operators, it is a mistake.
    func checkParentheses() throws(SyntaxError) {
        guard let strayParenthesis, operatorCount > 0 else { return }
        throw Self.unbalanced(at: strayParenthesis)
    }

    private static func unbalanced(at word: String) -> SyntaxError {
        let expected = "expected pairs with spaces around them, as in `(a OR b) c`"
        return SyntaxError(.query, "invalid parentheses at `\(word)`: \(expected). \(quoteAdvice)")
    }

    private static func span(_ operands: [Operand]) -> Range<Int> {
        operands[0].range.lowerBound..<operands[operands.count - 1].range.upperBound
    }

    // MARK: Operators

    private enum Operator: String, CaseIterable {
        case and = "AND"
        case or = "OR"
        case not = "NOT"

        var lacksTerm: SyntaxError {
            let place = self == .not ? "after it" : "on each side"
            return SyntaxError(.query, "`\(rawValue)` needs a term \(place). \(quoteAdvice)")
        }
    }

    private mutating func conjunction() throws(SyntaxError) -> [Operand] {
        var operands = [try operand()]
        while let last = operands.last, try takeInfix(.and, after: last) {
            operands.append(try operand())
        }
        return operands
    }

    private mutating func takeInfix(
        _ kind: Operator, after left: Operand
    ) throws(SyntaxError) -> Bool {
        var ahead = scanner
        ahead.skipSpaces()
        if ahead.take(operator: kind.rawValue) {
            // Before a stage or the end, AND says no more than the space does.
            if !startsOperand(ahead) && kind == .and && depth == 0 { return false }
            guard startsOperand(ahead) else { throw kind.lacksTerm }
        } else if ahead.take(operator: kind == .and ? "&&" : "||") {
            guard startsOperand(ahead) else { return false }
        } else {
            // In lower case it is a word among words, as in `no such file or directory`.
            guard ahead.take(operator: kind.rawValue.lowercased()), startsOperand(ahead) else {
                return false
            }
            guard left.expression.hasCondition || comparison(at: ahead) != nil else { return false }
        }
        scanner = ahead
        operatorCount += 1
        followsWord = false
        return true
    }

    private mutating func takeNot() throws(SyntaxError) -> Bool {
        var ahead = scanner
        if ahead.take(operator: "NOT") {
            guard startsOperand(ahead) else { throw Operator.not.lacksTerm }
        } else if ahead.take(operator: "not") {
            guard ahead.current == "(" || startsNegatedCondition(ahead) else { return false }
        } else {
            guard ahead.takeMinus() || ahead.take("!"), ahead.current == "(" else { return false }
        }
        scanner = ahead
        operatorCount += 1
        followsWord = false
        return true
    }

    /// `not found:404` and `could not connect:5432` are text.
    private func startsNegatedCondition(_ ahead: TermScanner) -> Bool {
        guard let (key, operation) = comparison(at: ahead) else { return false }
        let isProse = ["found", "ready", "valid", "set", "ed", "able", "ing"].contains(
            where: key.hasSuffix)
        return operation != nil || !followsWord && !isProse
    }

    private func startsOperand(_ ahead: TermScanner) -> Bool {
        guard let next = ahead.current else { return false }
        var ahead = ahead
        let startsStage = next == "|" || ahead.take("!>")
        return depth > 0 ? next != ")" : !startsStage
    }

    /// The key and sign of the condition that comes next, behind any negation and parenthesis.
    private func comparison(
        at ahead: TermScanner
    ) -> (key: String, operation: Condition.Operator?)? {
        var ahead = ahead
        _ = ahead.take(operator: "NOT") || ahead.take(operator: "not") || ahead.takeMinus()
        while ahead.take("(") { ahead.skipSpaces() }
        return ahead.atom(isInGroup: true, allowsSpaces: !followsWord)?.comparison
    }

    // MARK: Operands

    private mutating func operand() throws(SyntaxError) -> Operand {
        let start = scanner.position
        var isNegated = false
        while try takeNot() { isNegated.toggle() }
        let expression =
            if let group = try group() { group } else { try leaf(isNegated: isNegated) }
        let isEnclosed = "\")".unicodeScalars.contains(scanner.scalars[scanner.position - 1])
        followsWord = !isEnclosed && !expression.hasCondition
        return Operand(
            expression: isNegated ? .not(expression) : expression, range: start..<scanner.position)
    }

    /// Nil unless a pair of parentheses encloses what comes next.
    private mutating func group() throws(SyntaxError) -> SearchExpression? {
        guard let end = scanner.groupEnd(isInGroup: depth > 0) else { return nil }
        guard depth < Self.depthMax else {
            throw SyntaxError(.query, "parentheses exceed the maximum depth of \(Self.depthMax)")
        }
        let text = scanner.text(scanner.position..<end)
        let operatorsBefore = operatorCount
        let parts = try enclosedTerms()
        guard scanner.take(")"), scanner.position == end else { throw Self.unbalanced(at: text) }
        let expression = SearchExpression(allOf: parts.map(\.expression))
        // Lines also have such text, as in `failed (code=5)`.
        let mayBeText = parts.count == 1 ? operatorCount == operatorsBefore : !scanner.hasKeyword
        guard mayBeText && expression.hasCondition else { return expression }
        let phrase = TermScanner.Atom(values: [text], isQuoted: true, text: text)
        return .any([.leaf(try Alternative(phrase, hasServiceNames: hasServiceNames)), expression])
    }

    private mutating func enclosedTerms() throws(SyntaxError) -> [Operand] {
        depth += 1
        defer { depth -= 1 }
        scanner.position += 1
        scanner.skipSpaces()
        var parts: [Operand] = []
        var alternatives: [Range<Int>] = []
        while startsOperand(scanner) {
            let end = scanner.groupEnd(isInGroup: true)
            let found = try conjuncts()
            if case .any = found[0].expression, found[0].range.upperBound != end {
                alternatives.append(found[0].range)
            }
            parts += found
            scanner.skipSpaces()
        }
        if parts.count > 1 { impliedGroups += alternatives }
        return parts
    }

    private mutating func leaf(isNegated: Bool) throws(SyntaxError) -> SearchExpression {
        var ahead = scanner
        if ahead.range() != nil {
            throw SyntaxError(.query, "a range needs a field, as in status:[500 TO 599]")
        }
        if let misplaced = Operator.allCases.first(where: { ahead.take(operator: $0.rawValue) }) {
            throw misplaced.lacksTerm
        }
        if let foreign = try foreignOperand(isInGroup: depth > 0) { return foreign }
        if let note = scanner.noteOnMinus { warnings.append(note) }
        guard let atom = scanner.atom(isInGroup: depth > 0) else { throw Self.unbalanced(at: ")") }
        if let misplaced = Operator(rawValue: atom.text), !atom.isNegated {
            throw misplaced.lacksTerm
        }
        if atom.text == "*" && !atom.isNegated { return .all([]) }
        if let term = ErrorTerm(atom) { return atom.isNegated ? .not(.error(term)) : .error(term) }
        if let term = try ExtractTerm(atom) {
            return atom.isNegated ? .not(.extract(term)) : .extract(term)
        }
        if atom.hasStrayParenthesis { strayParenthesis = strayParenthesis ?? atom.text }
        let isCombined = isNegated || atom.isNegated || scanner.hasKeyword
        ahead = scanner
        ahead.skipSpaces()
        if let warning = ForeignTerm.warning(for: atom, isCombined: isCombined, next: ahead.current)
            ?? atom.warningOfBound(before: ahead)
        {
            warnings.append(warning)
        }
        return try expression(of: atom)
    }
}

extension TermScanner.Atom {
    /// Nil unless it is a comparison that is read as a word, or without the unit after it.
    fileprivate func warningOfBound(before rest: TermScanner) -> String? {
        guard let (key, operation) = comparison, operation?.isOrdering == true else { return nil }
        let bound = values[0]
        guard Quantity(bound) != nil else {
            let isLevel = key == "level"
            guard isLevel ? LevelClass(named: bound) == nil : bound.first?.isNumber == true else {
                return nil
            }
            let expected = isLevel ? "a level such as warn" : "a number, a duration or a size"
            return "`\(text)` is taken literally: compare with \(expected), or else use quotes"
        }
        var rest = rest
        guard let unit = rest.atom(isInGroup: true), !unit.isNegated,
            unit.text.allSatisfy(\.isLetter), Quantity(bound + " " + unit.text) != nil
        else { return nil }
        return "`\(unit.text)` is searched for as a word: write `\(text + unit.text)` for a unit"
    }

    fileprivate var hasStrayParenthesis: Bool {
        if isQuoted || values.count != 1 { return false }
        let isRegex = comparison?.operation == .matches || comparison?.operation == .notMatches
        let surplus = text.count { $0 == "(" } - text.count { $0 == ")" }
        let opens = surplus > 0 && values[0].hasPrefix("(")
        let closes = surplus < 0 && text.hasSuffix(")")
        return !isRegex && (opens || closes)
    }
}
