import LogEngine
import LogModel
import LogQL

/// A test of a line: one alternative of a `search` stage.
struct Condition: Sendable {
    enum Operator: String, Sendable, CaseIterable {
        // The longer signs come first, since the scanner takes the first that fits.
        case exact = "=="
        case notEqual = "!="
        case matches = "=~"
        case notMatches = "!~"
        case greaterOrEqual = ">="
        case lessOrEqual = "<="
        case equal = "="
        case greater = ">"
        case less = "<"

        var isOrdering: Bool { [.greater, .greaterOrEqual, .less, .lessOrEqual].contains(self) }
    }

    struct Bound: Sendable {
        let operation: Operator
        /// As LogQL spells it.
        let literal: String
    }

    enum Test: Sendable {
        /// A regular expression for the line and its metadata.
        case text(String)
        case level(Set<LevelClass>)
        case errors
        case outcome(OutcomeTerm)
        case value(Matcher)
        /// One or two bounds.
        case order(name: String, [Bound])
    }

    var test: Test
    var isNegated = false
    /// Whether the name can be a field of the line.
    var readsFields = false

    var negated: Condition { Condition(test: test, isNegated: !isNegated, readsFields: readsFields) }

    /// The name that it reads, if that can be a field of the line.
    var field: String? {
        switch test {
        case .value(let matcher) where readsFields: matcher.name
        case .order(let name, _) where readsFields: name
        default: nil
        }
    }

    /// Whether its text is also a stage by itself.
    var isStage: Bool {
        switch test {
        case .level: true
        case .errors: !isNegated
        default: false
        }
    }

    /// As an alternative of `search`.
    var text: String {
        let sign = isNegated ? "not " : ""
        switch test {
        case .text(let pattern): return sign + GoQuote.quoted(pattern)
        case .level(let classes): return LevelClass.filter(isNegated ? Set(LevelClass.allCases).subtracting(classes) : classes)
        case .errors: return sign + "errors"
        case .outcome(let term): return sign + term.test
        case .value(let matcher):
            return sign + TextSearch.spelling(ofName: matcher.name) + (matcher.operation.isRegex ? "=~" : "=")
                + GoQuote.quoted(matcher.value)
        case .order(let name, let bounds):
            return sign + bounds.map { TextSearch.spelling(ofName: name) + $0.operation.rawValue + $0.literal }.joined(separator: " and ")
        }
    }
}

extension Condition {
    /// A test of a label, metadata or field: `status>=500`, `path=/api/*`. Nil if the value cannot be ordered, as in `a<b`.
    ///
    /// - Parameter operation: not a negative one.
    init?(name: String, _ operation: Operator, _ value: String) {
        if operation.isOrdering {
            guard let literal = Quantity(value)?.literal else { return nil }
            self.init(test: .order(name: name, [Bound(operation: operation, literal: literal)]), readsFields: true)
        } else if value.isEmpty {
            self.init(test: .value(Matcher(name, .matches, ".+")), isNegated: true, readsFields: true)
        } else if let pattern = operation == .matches ? value : operation == .equal ? Self.pattern(ofWildcard: value) : nil {
            self.init(test: .value(Matcher(name, .matches, pattern)), readsFields: true)
        } else {
            self.init(test: .value(Matcher(name, .equal, value)), readsFields: true)
        }
    }

    /// `duration>1000` for `duration>1s` in milliseconds; nil unless it converts a bound, and the name lacks the unit.
    func assuming(_ unit: ValueUnit) -> Condition? {
        guard case .order(let name, let bounds) = test, ValueUnit(inName: name) != unit else { return nil }
        let numbers = bounds.map { bound in Quantity(bound.literal).flatMap { unit.number(of: $0.amount, in: ValueUnit($0.unit)) } }
        guard numbers.contains(where: { $0 != nil }) else { return nil }
        let converted = zip(bounds, numbers).map { Bound(operation: $0.operation, literal: $1.map { GoNumber.plain($0) } ?? $0.literal) }
        return Condition(test: .order(name: name, converted), readsFields: readsFields)
    }

    /// A test of the detected level; nil if the value is no level.
    init?(level operation: Operator, _ value: String) {
        guard let level = LevelClass(named: value) else { return nil }
        let known = LevelClass.allCases.filter { $0 != .unknown }
        switch operation {
        case .exact: self.init(test: .level([level]))
        // A search for errors includes the more severe lines.
        case .equal: self.init(test: .level(level == .error ? [level, .critical] : [level]))
        case .greater: self.init(test: .level(Set(known.filter { $0.rawValue > level.rawValue })))
        case .greaterOrEqual: self.init(test: .level(Set(known.filter { $0.rawValue >= level.rawValue })))
        case .less: self.init(test: .level(Set(known.filter { $0.rawValue < level.rawValue })))
        case .lessOrEqual: self.init(test: .level(Set(known.filter { $0.rawValue <= level.rawValue })))
        case .notEqual, .matches, .notMatches: return nil
        }
    }

    /// The regular expression of `5xx` and `/api/*`; nil for other values.
    private static func pattern(ofWildcard value: String) -> String? {
        if value == "*" { return ".+" }
        if value.hasSuffix("xx"), value.wholeMatch(of: /[1-5]xx/) != nil { return value.prefix(1) + ".." }
        guard value.contains("*") else { return nil }
        let pattern = value.split(separator: "*", omittingEmptySubsequences: false).map(LogQLText.escaped).joined(separator: ".*")
        // A value may have line feeds, which `.*` matches by itself only at the ends.
        return value.dropFirst().dropLast().contains("*") ? "(?s)" + pattern : pattern
    }
}
