import LogModel
import LogQL

/// The terms `is:outcome`, `is:failed` and so on. A search that requires one has the stage
/// `outcomes`, and tests its labels. Any other search tests the line in a `search` stage.
extension Condition {
    /// Nil unless each word names a class of outcomes.
    static func outcomes(named words: [String]) -> [Condition]? {
        let terms = words.compactMap { OutcomeTerm(rawValue: $0.lowercased()) }
        guard terms.count == words.count, !terms.isEmpty else { return nil }
        return terms.map { Condition(test: .outcome($0)) }
    }

    fileprivate var outcomeTerm: OutcomeTerm? {
        if case .outcome(let term) = test { term } else { nil }
    }

    /// Whether the stage `outcomes` changes how it is tested.
    var concernsOutcomes: Bool {
        outcomeTerm != nil || field.map(OutcomeLabel.all.contains) == true
    }

    var holdsForAllOutcomes: Bool { outcomeTerm == .any && !isNegated }

    /// The same condition after the stage `outcomes`.
    var afterOutcomes: Condition {
        guard concernsOutcomes else { return self }
        return Condition(test: outcomeTerm.map { .value($0.matcher) } ?? test, isNegated: isNegated)
    }

    /// Nil unless a label filter means the same.
    var labelFilter: LabelFilter? {
        guard case .value(let matcher) = test, !readsFields else { return nil }
        if !isNegated { return .string(matcher) }
        let opposite: Matcher.Operation = matcher.operation.isRegex ? .notMatches : .notEqual
        return .string(Matcher(matcher.name, opposite, matcher.value))
    }
}

extension PlainSearch.Term {
    /// Whether only the end of a request or a job can match it.
    var requiresOutcome: Bool {
        guard case .expression(let expression) = content,
            expression.leaves.contains(where: { $0.conditions.first?.outcomeTerm != nil })
        else { return false }
        // An invalid expression is reported with the whole query.
        return ((try? expression.clauses()) ?? []).contains { clause in
            clause.allSatisfy { $0.outcomeTerm != nil && !$0.isNegated }
        }
    }

    /// Whether the lines have the labels of the stage `outcomes` because of it.
    var givesOutcomeLabels: Bool {
        guard case .stages(let text) = content else { return requiresOutcome }
        return text.contains("outcomes")
            && (try? PlainSearch.stages(text))?.contains(.outcomes) == true
    }
}

extension PlainSearch {
    /// Whether the lines of a plain search or a log query have the labels of the stage `outcomes`.
    public static func hasOutcomeLabels(_ text: String) -> Bool {
        if isPlain(text) {
            return (try? PlainSearch(parsing: text))?.terms.contains(where: \.givesOutcomeLabels)
                == true
        }
        let query = try? Query(parsing: text, impliedSelector: [Matcher("any", .equal, "any")])
        guard case .log(let log)? = query else { return false }
        return log.stages.contains(.outcomes)
    }
}
