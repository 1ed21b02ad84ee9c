import LogModel
import LogQL

/// The texts by which a query's filters select lines, as regular expressions.
struct NamedPatterns {
    /// A pattern that matches one of these describes no particular text.
    private static let arbitraryTexts = ["", "zqxjkvwp", "ZQXJKVWP", "70318264", " -/"]

    private(set) var required: [Regex2] = []
    private(set) var excluded: [Regex2] = []

    init(_ stages: [Stage]) throws(RegexError) {
        for stage in stages {
            switch stage {
            case .lineFilter(let filter):
                try add(Self.patterns(of: filter), isNegative: filter.operation.isNegative)
            case .labelFilter(let filter): try add(filter)
            case .search(let search): try add(search)
            default: break
            }
        }
    }

    /// - Parameter alternatives: nil stands for one that names nothing.
    private mutating func add(_ alternatives: [String?], isNegative: Bool) throws(RegexError) {
        let known = alternatives.compactMap(\.self)
        if known.isEmpty { return }
        // The outer group makes a mask cover the whole match.
        let regex = try Regex2("(" + known.map { "(?:\($0))" }.joined(separator: "|") + ")")
        if isNegative { return excluded.append(regex) }
        if !Self.arbitraryTexts.contains(where: regex.matches) { required.append(regex) }
    }

    private mutating func add(_ filter: LabelFilter) throws(RegexError) {
        switch filter {
        case .and(let left, let right):
            try add(left)
            try add(right)
        case .string(let matcher) where matcher.operation.isNegative:
            try add([Self.pattern(of: matcher)], isNegative: true)
        default: try add(Self.patterns(of: filter), isNegative: false)
        }
    }

    private mutating func add(_ search: LogQL.TextSearch) throws(RegexError) {
        for isNegative in [false, true] {
            let alternatives = search.alternatives.filter { $0.isNegative == isNegative }
            let patterns = alternatives.flatMap { alternative -> [String?] in
                switch alternative.test {
                case .text(let pattern): [pattern]
                case .field(_, let filter): Self.patterns(of: filter)
                default: []
                }
            }
            try add(patterns, isNegative: isNegative)
        }
    }

    private static func patterns(of filter: LineFilter) -> [String?] {
        filter.alternatives.map { operand in
            guard case .text(let bytes) = operand,
                let text = String(validating: bytes, as: UTF8.self)
            else { return nil }
            switch filter.operation {
            case .contains, .notContains: return TextSearch.escaped(text)
            case .matches, .notMatches: return text
            case .pattern, .notPattern: return nil
            }
        }
    }

    private static func patterns(of filter: LabelFilter) -> [String?] {
        switch filter {
        case .string(let matcher) where !matcher.operation.isNegative: [pattern(of: matcher)]
        case .or(let left, let right): patterns(of: left) + patterns(of: right)
        default: []
        }
    }

    /// A field's value is a whole word of a result, such as a part of a route.
    private static func pattern(of matcher: Matcher) -> String? {
        guard !matcher.name.hasPrefix("__"), let first = matcher.value.utf8.first,
            let last = matcher.value.utf8.last
        else { return nil }
        if matcher.operation.isRegex { return #"\b(?:\#(matcher.value))\b"# }
        let edges = [first, last].map { Bytes.isNameByte($0) ? #"\b"# : "" }
        return edges[0] + TextSearch.escaped(matcher.value) + edges[1]
    }
}
