import LogModel
import LogQL

/// The texts by which a query's filters select lines, as regular expressions.
struct NamedPatterns {
    /// A pattern that matches one of these describes no particular text.
    private static let arbitraryTexts = ["", "zqxjkvwp", "ZQXJKVWP", "70318264", " -/"]

    private(set) var required: [Regex2] = []
    private(set) var excluded: [Regex2] = []
    /// The required texts that are searched in the whole line.
    private(set) var inLines: [Regex2] = []
    /// The label filters that require a value.
    private(set) var fields: [Matcher] = []

    init(_ stages: [Stage]) throws(RegexError) {
        for stage in stages {
            switch stage {
            case .lineFilter(let filter):
                let patterns = TextSearch.patterns(of: filter)
                try add(patterns, isNegative: filter.operation.isNegative)
                if !filter.operation.isNegative { try addInLines(patterns) }
            case .labelFilter(let filter): try add(filter)
            case .search(let search): try add(search)
            default: break
            }
        }
    }

    /// - Parameter alternatives: nil stands for one that names nothing.
    private static func regex(of alternatives: [String?]) throws(RegexError) -> Regex2? {
        let known = alternatives.compactMap(\.self)
        if known.isEmpty { return nil }
        // The outer group makes a mask cover the whole match.
        return try Regex2("(" + known.map { "(?:\($0))" }.joined(separator: "|") + ")")
    }

    private mutating func add(_ alternatives: [String?], isNegative: Bool) throws(RegexError) {
        guard let regex = try Self.regex(of: alternatives) else { return }
        if isNegative { return excluded.append(regex) }
        if !Self.arbitraryTexts.contains(where: regex.matches) { required.append(regex) }
    }

    private mutating func addInLines(_ alternatives: [String?]) throws(RegexError) {
        guard let regex = try Self.regex(of: alternatives) else { return }
        if !Self.arbitraryTexts.contains(where: regex.matches) { inLines.append(regex) }
    }

    private mutating func add(_ filter: LabelFilter) throws(RegexError) {
        switch filter {
        case .and(let left, let right):
            try add(left)
            try add(right)
        case .string(let matcher) where matcher.operation.isNegative:
            try add([Self.pattern(of: matcher)], isNegative: true)
        default:
            try add(Self.patterns(of: filter), isNegative: false)
            fields += Self.matchers(of: filter)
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
        for alternative in search.alternatives where !alternative.isNegative {
            switch alternative.test {
            case .text(let pattern): try addInLines([pattern])
            case .field(_, let filter): fields += Self.matchers(of: filter)
            default: break
            }
        }
    }

    private static func patterns(of filter: LabelFilter) -> [String?] {
        matchers(of: filter).map { pattern(of: $0) }
    }

    private static func matchers(of filter: LabelFilter) -> [Matcher] {
        switch filter {
        case .string(let matcher) where !matcher.operation.isNegative: [matcher]
        case .or(let left, let right): matchers(of: left) + matchers(of: right)
        default: []
        }
    }

    /// A field's value is a whole word of an annotation.
    private static func pattern(of matcher: Matcher) -> String? {
        guard !matcher.name.hasPrefix("__"), let first = matcher.value.utf8.first,
            let last = matcher.value.utf8.last
        else { return nil }
        if matcher.operation.isRegex { return #"\b(?:\#(matcher.value))\b"# }
        let edges = [first, last].map { Bytes.isNameByte($0) ? #"\b"# : "" }
        return edges[0] + TextSearch.escaped(matcher.value) + edges[1]
    }
}
