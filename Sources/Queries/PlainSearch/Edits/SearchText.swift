import LogModel
import LogQL

/// Whatever the search box can hold: a plain search or LogQL, with or without `stats`. Edits keep
/// the text as it was typed, and a plain search plain.
public struct SearchText: Sendable {
    public private(set) var text: String
    private let hasServiceNames: Bool

    public init(_ text: String, hasServiceNames: Bool) {
        self.text = text
        self.hasServiceNames = hasServiceNames
    }

    public mutating func apply(_ edit: SearchEdit) throws(SyntaxError) {
        let stats = StatsSearch(text)
        var lines = stats?.lines ?? text
        var clause = stats.map { String($0.rest) }
        let search =
            PlainSearch.isPlain(lines)
            ? try PlainSearch(parsing: lines, hasServiceNames: hasServiceNames) : nil
        switch edit {
        case .stats(let typed):
            lines = unsorted(lines)
            clause = typed
        case .terms(let terms): lines = try adding(terms: terms, to: lines, search)
        default:
            let added = try edit.logQL()
            lines =
                if let search { try adding(added, to: lines, search) } else {
                    try LogQLSource(lines).adding(added)
                }
        }
        text = clause.map { PlainSearch.appending("| stats " + $0, to: lines) } ?? lines
    }

    /// The order of the lines does not matter to `stats`, unless it decides which lines are kept.
    private func unsorted(_ lines: String) -> String {
        guard let sort = lines.firstRange(of: /\s*+\|\s*+sort [\w\s,.]++$/) else { return lines }
        return String(lines[..<sort.lowerBound])
    }

    private func adding(
        terms: String, to lines: String, _ search: PlainSearch?
    ) throws(SyntaxError) -> String {
        let filter =
            PlainSearch.isPlain(terms) && StatsSearch(terms) == nil
            ? try PlainSearch(parsing: terms, hasServiceNames: hasServiceNames) : nil
        guard let filter, filter.terms.allSatisfy({ $0.kind != .stages }) else {
            throw SyntaxError(
                .query,
                "invalid filter \(GoQuote.quoted(terms)): expected words and conditions such as timeout status>=500"
            )
        }
        if let search {
            for spelling in [terms, "(\(terms))"] {
                if let joined = search.inserting(spelling, into: lines) { return joined }
            }
        }
        guard case .log(var added) = try Query(parsing: try filter.logQL()) else { return lines }
        added.matchers.removeAll { $0.operation == .matches && [".+", ".*"].contains($0.value) }
        return try LogQLSource(try search?.logQL() ?? lines).prefixingAll(with: added)
    }

    private func adding(
        _ added: LogQuery, to lines: String, _ search: PlainSearch
    ) throws(SyntaxError) -> String {
        let stages = added.matchers.map { Stage.labelFilter(.string($0)) } + added.stages
        let others = stages.filter { $0.term == nil }
        // A term would precede the stages, so none of them may make fields or choose among lines.
        var typed: [Stage] = []
        for case .stages(let text) in search.terms.map(\.content) {
            typed += try PlainSearch.stages(text)
        }
        var candidates: [(text: String?, stages: [Stage])] = []
        if (typed + others).allSatisfy(\.commutesWithTerms) {
            let terms = stages.compactMap(\.term).filter { !$0.isEmpty }.joined(separator: " ")
            candidates.append((search.inserting(terms, into: lines), others))
        }
        candidates.append((lines == "*" ? "" : lines, stages.filter { !$0.isImpliedParser }))
        for case (let start?, let rest) in candidates {
            let text = PlainSearch.appending(rest.text(after: typed.last), to: start)
            let isValid = Result { () throws(SyntaxError) in
                try PlainSearch(parsing: text, hasServiceNames: hasServiceNames).logQL()
            }
            if case .success = isValid, PlainSearch.isPlain(text) { return text }
        }
        return try LogQLSource(try search.logQL()).adding(added)
    }
}

extension PlainSearch {
    /// Returns the text with more terms before its stages; nil if one of its own would then be
    /// read in another way, as an ID that becomes a word.
    fileprivate func inserting(_ added: String, into text: String) -> String? {
        if added.isEmpty || terms.contains(where: { $0.text == added }) { return text }
        let units = Array(text.utf16)
        let end = terms.first { $0.kind == .stages }?.range.lowerBound ?? units.count
        let parts = [units[..<end], units[end...]].map {
            String(decoding: $0, as: UTF16.self).replacing(/^\s++|\s++$/, with: "")
        }
        let joined = [parts[0], added, parts[1]].filter { !["", "*"].contains($0) }
            .joined(separator: " ")
        let result = Result { () throws(SyntaxError) in
            try PlainSearch(parsing: joined, hasServiceNames: hasServiceNames)
        }
        guard case .success(let search) = result, Self.isPlain(joined) else { return nil }
        let keepsAll = terms.allSatisfy { old in
            old.text == "*" || search.terms.contains { $0.text == old.text && $0.kind == old.kind }
        }
        return keepsAll ? joined : nil
    }
}

extension Stage {
    fileprivate var commutesWithTerms: Bool {
        switch self {
        case .sort, .headline, .lineFilter, .search, .labelFilter: true
        default: false
        }
    }
}
