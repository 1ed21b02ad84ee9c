import LogModel

/// `| search "(?i)timeout" or not status>=500`: a filter that joins tests of the text and of fields, and never sets an error.
public struct TextSearch: Equatable, Sendable {
    public enum Test: Equatable, Sendable {
        /// A regular expression for the line and the values of its structured metadata.
        case text(String)
        /// One comparison, or both bounds of a range, for the stream label, the metadata and the parsed field of this name.
        case field(name: String, LabelFilter)
        /// Whether the line is an error, by its outcome, its level or its words. By itself it is the stage `errors`.
        case errors
        /// Whether the line ends a request or a job of this class. It sets no label.
        case outcome(OutcomeTerm)
    }

    public struct Alternative: Equatable, Sendable {
        public var test: Test
        public var isNegative: Bool

        /// The test of the line alone, without the negation; nil for a field.
        public var lineFilter: LineFilter? {
            guard case .text(let pattern) = test else { return nil }
            return LineFilter(operation: .matches, alternatives: [.text(Array(pattern.utf8))])
        }
    }

    /// Never empty.
    public var alternatives: [Alternative]

    static let errors = TextSearch(alternatives: [Alternative(test: .errors, isNegative: false)])

    /// Returns a name as the stage spells it: `status`, or `field("offset")` for a keyword.
    public static func spelling(ofName name: String) -> String {
        let lowercased = name.lowercased()
        let isKeyword = Word(rawValue: lowercased) != nil || lowercased == "not" || lowercased == "in"
        return isKeyword || !isName(name) ? "field(\(GoQuote.quoted(name)))" : name
    }

    /// As the lexer reads one: it may have letters and digits of any script.
    fileprivate static func isName(_ name: String) -> Bool {
        let ascii = name.unicodeScalars.map {
            !$0.isASCII && GoRune.isNameCharacter($0.value) ? UInt8(ascii: "_") : UInt8(clamping: $0.value)
        }
        return PatternText.isName(ascii)
    }
}

extension Stage {
    /// A `search` for the lines whose field meets any of the filters.
    public static func searching(_ name: String, anyOf filters: [LabelFilter]) -> Stage {
        .search(TextSearch(alternatives: filters.map { .init(test: .field(name: name, $0), isNegative: false) }))
    }
}

extension TextSearch: CustomStringConvertible {
    public var description: String {
        self == .errors
            ? "errors" : "search " + alternatives.map { ($0.isNegative ? "not " : "") + Self.text($0.test) }.joined(separator: " or ")
    }

    private static func text(_ test: Test) -> String {
        switch test {
        case .text(let pattern): GoQuote.quoted(pattern)
        case .errors: "errors"
        case .outcome(let term): term.test
        case .field(let name, .and(let lower, let upper)): text(.field(name: name, lower)) + " and " + text(.field(name: name, upper))
        case .field(let name, let filter): spelling(ofName: name) + String(filter.description.dropFirst(name.count))
        }
    }
}

extension Parser {
    /// Parses `search` if it is the current token. It is not reserved: in Loki's grammar, no string or name follows a label name.
    mutating func textSearch() throws(SyntaxError) -> TextSearch? {
        if takeStage(named: "errors") { return .errors }
        switch following {
        case .string, .identifier: guard take(name: "search") else { return nil }
        default: return nil
        }
        var alternatives = [try searchAlternative()]
        while take(.or) { alternatives.append(try searchAlternative()) }
        return TextSearch(alternatives: alternatives)
    }

    private mutating func searchAlternative() throws(SyntaxError) -> TextSearch.Alternative {
        var isNegative = take(name: "not")
        if case .string = current { return TextSearch.Alternative(test: .text(try string()), isNegative: isNegative) }
        if takeStage(named: "errors") { return TextSearch.Alternative(test: .errors, isNegative: isNegative) }
        if let term = try outcomeTerm() { return TextSearch.Alternative(test: .outcome(term), isNegative: isNegative) }
        let name = try fieldName()
        var filter = try comparison(of: name)
        switch filter {
        case .ip: throw .meaning("invalid `search`: ip() needs a label filter of its own")
        case .string(let matcher) where matcher.operation == .notEqual || matcher.operation == .notMatches:
            filter = .string(Matcher(name, matcher.operation.isRegex ? .matches : .equal, matcher.value))
            isNegative.toggle()
        case .string: break
        default: if take(.and) { filter = .and(filter, try searchedBound(of: name)) }
        }
        return TextSearch.Alternative(test: .field(name: name, filter), isNegative: isNegative)
    }

    /// Parses a label name, or `field("offset")` for one that is a keyword.
    mutating func fieldName(expected: [String] = ["IDENTIFIER"]) throws(SyntaxError) -> String {
        guard following == .word(.openParen), take(name: "field") else { return try identifier(expected: expected) }
        advance()
        let name = try string()
        try expect(.closeParen)
        guard TextSearch.isName(name) else { throw .meaning("expected a label name in field()") }
        return name
    }

    private mutating func searchedBound(of name: String) throws(SyntaxError) -> LabelFilter {
        if try fieldName() == name {
            let bound = try comparison(of: name)
            switch bound {
            case .number, .duration, .bytes: return bound
            default: break
            }
        }
        throw .meaning("invalid `search`: expected the other bound of \(name) after `and`; use another stage for other conditions")
    }
}
