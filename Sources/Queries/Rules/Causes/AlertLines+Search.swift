import LogModel
import LogQL
import PlainSearch

extension AlertLines {
    /// Returns a search rule's own words for these lines, or else LogQL.
    ///
    /// - Parameter example: the labels of one of them.
    func search(of meaning: RuleMeaning, example: Labels?) -> String {
        guard let terms = terms(of: meaning, example: example) else { return query.description }
        let text = terms.filter { !$0.isEmpty }.joined(separator: " ")
        guard PlainSearch.isPlain(text), let search = try? PlainSearch(parsing: text),
            search.terms.allSatisfy({ $0.kind != .stages })
        else { return query.description }
        return text
    }

    private func terms(of meaning: RuleMeaning, example: Labels?) -> [String]? {
        guard let condition = meaning.condition, let measured = meaning.measure?.expression,
            let aggregate = measured.aggregates.first, let ofSeries = labels.searchText
        else { return nil }
        guard let own = PlainSearch.terms(of: condition.search, within: labels) else { return nil }
        var terms = [ofSeries, own]
        if !aggregate.condition.isEmpty {
            guard let count = condition.measure.prefixMatch(of: /count\(([^()]+)\)/),
                aggregate.field == nil
            else { return nil }
            terms.append(String(count.1))
            // A term such as `is:failed` implies it.
            if PlainSearch.hasOutcomeLabels(String(count.1)) {
                terms[1] = own.replacing(/^is:outcome(?: |$)/, with: "")
            }
        }
        guard let field = aggregate.field, aggregate.function.readsNumbers, measure == nil,
            !isSilence
        else { return terms }
        guard case .aggregate = measured, let threshold = meaning.threshold else { return nil }
        let hasUnit = example?[field].map { Double($0) == nil } ?? false
        let bound = hasUnit ? condition.threshold?.text : GoNumber.plain(threshold.value)
        return bound.map { terms + [field + (threshold.isAbove ? ">=" : "<=") + $0] }
    }
}

extension [Matcher] {
    /// The same as terms of a plain search; nil unless all are equalities that a term can state.
    var searchText: String? {
        let needed = filter { matcher in
            matcher.operation == .equal
                || !contains { $0.name == matcher.name && $0.operation == .equal }
        }
        return needed.allSatisfy { $0.operation == .equal } ? PlainSearch.terms(of: needed) : nil
    }
}
