import LogModel
import LogQL

/// The terms of a plain search that select the same lines as a filter of LogQL.
extension Stage {
    /// Nil if no term means the same. Empty for a parser that a plain search adds by itself.
    var term: String? {
        if isImpliedParser { return "" }
        switch self {
        case .errors: return "is:error"
        case .outcomes: return "is:outcome"
        case .labelFilter(let filter): return filter.term
        case .lineFilter(let filter):
            guard [.contains, .notContains].contains(filter.operation),
                filter.alternatives.count == 1, case .text(let bytes) = filter.alternatives[0],
                case let text = String(decoding: bytes, as: UTF8.self), RowSearch.isPrintable(text)
            else { return nil }
            return (filter.operation.isNegative ? "-" : "") + LogQLText.phrase(text)
        case .search(let search):
            guard search.alternatives.count == 1, let only = search.alternatives.first,
                case .field(let name, .string(let matcher)) = only.test
            else { return nil }
            if name.asLabelName != name && !only.isNegative { return matcher.term }
            guard matcher.operation == .equal else { return nil }
            return Matcher(matcher.name, only.isNegative ? .notEqual : .equal, matcher.value).term
        default: return nil
        }
    }

    var isImpliedParser: Bool {
        ["| json", "| logfmt", "| autoparse"].contains(description) || self == .dropErrors
    }
}

extension LabelFilter {
    fileprivate var term: String? {
        switch self {
        case .string(let matcher): return matcher.term
        case .number(let name, let comparison, _), .duration(let name, let comparison, _),
            .bytes(let name, let comparison, _):
            guard PlainSearch.termName(ofLabel: name) == name, comparison != .equal,
                comparison != .notEqual
            else { return nil }
            return description.filter { $0 != " " }
        case .ip: return nil
        case .and(let left, let right):
            guard let first = left.term, let second = right.term else { return nil }
            return first == second ? first : first + " " + second
        case .or:
            let terms = alternatives.map { filter -> String? in
                if case .and = filter { nil } else { filter.term }
            }
            return terms.contains(nil) ? nil : PlainSearch.anyOf(terms.compactMap(\.self))
        }
    }

    var alternatives: [LabelFilter] {
        guard case .or(let left, let right) = self else { return [self] }
        return left.alternatives + right.alternatives
    }
}

extension Matcher {
    private var isNegative: Bool { operation == .notEqual || operation == .notMatches }

    init(_ name: String, listing values: [String], not isNegative: Bool) {
        let pattern = values.map(LogQLText.escaped).joined(separator: "|")
        self.init(name, isNegative ? .notMatches : .matches, pattern)
    }

    /// The values that it lists; nil for any other regular expression.
    var listedValues: [String]? {
        guard operation.isRegex else { return [value] }
        let parts = value.matches(of: /(?:\\.|[^|\\])++/).map { String($0.0) }
        let values = parts.map { $0.replacing(/\\(.)/) { $0.1 } }
        return values.map(LogQLText.escaped).joined(separator: "|") == value ? values : nil
    }

    var term: String? {
        let typed = PlainSearch.termName(ofLabel: name)
        let sign = isNegative ? "-" : ""
        if operation.isRegex, value.wholeMatch(of: /[1-5]\.\./) != nil {
            return "\(sign)\(typed)=\(value.prefix(1))xx"
        }
        guard let values = listedValues, !values.isEmpty else { return nil }
        let terms = values.compactMap { value -> String? in
            if name == LevelClass.label {
                return "\(sign)level==\(LevelClass(named: value) ?? .unknown)"
            }
            if value.isEmpty { return typed == name ? (isNegative ? "" : "-") + typed + "=*" : nil }
            return RowSearch.isPrintable(value) ? sign + typed + LogQLText.equality(value) : nil
        }
        guard terms.count == values.count else { return nil }
        return isNegative ? terms.distinct.joined(separator: " ") : PlainSearch.anyOf(terms)
    }
}

extension PlainSearch {
    fileprivate static func anyOf(_ terms: [String]) -> String {
        let all = terms.distinct
        return all.count == 1 ? all[0] : "(" + all.joined(separator: " OR ") + ")"
    }

    /// The shortest terms for the streams of a selector; nil if no terms can state it.
    public static func terms(of matchers: [Matcher]) -> String? {
        let terms = matchers.compactMap(\.term)
        return terms.count == matchers.count ? terms.joined(separator: " ") : nil
    }
}

extension [String] {
    fileprivate var distinct: [String] {
        reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }
}

extension PlainSearch {
    /// Returns a search as terms, without those that the labels of one series make redundant; nil
    /// if no terms can state it.
    public static func terms(of search: String, within series: [Matcher]) -> String? {
        let fixed = Set(series.filter { !$0.value.isEmpty }.map(\.name))
        guard isPlain(search) else {
            guard case .success(.log(let log)) = Result(catching: { try Query(parsing: search) })
            else { return nil }
            // One service needs no other matcher than those that state a value.
            let matchers = log.matchers.filter {
                $0.operation == .equal ? !fixed.contains($0.name) : !fixed.contains(serviceName)
            }
            let all = matchers.map(\.term) + log.stages.map(\.term)
            if all.contains(nil) { return nil }
            return all.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: " ")
        }
        guard case .success(let parsed) = Result(catching: { try PlainSearch(parsing: search) })
        else { return nil }
        let redundant = parsed.terms.filter { term in
            term.selectsServices && fixed.contains(serviceName)
                || fixed.contains { term.text == $0 + "=*" }
        }
        let kept = parsed.terms.filter { term in !redundant.contains { $0.range == term.range } }
        return redundant.isEmpty ? search : kept.map(\.text).joined(separator: " ")
    }
}
