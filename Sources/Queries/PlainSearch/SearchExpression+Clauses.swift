import LogModel
import LogQL

/// The conjunctive normal form, in which each clause becomes one stage.
extension SearchExpression {
    /// Holds if any of its conditions does.
    typealias Clause = [Condition]

    /// The clauses of alternatives multiply.
    private static let productMax = 64

    func clauses(isNegated: Bool = false) throws(SyntaxError) -> [Clause] {
        switch self {
        case .leaf(let alternative):
            if alternative.isNegated == isNegated { return [alternative.conditions.joiningLists()] }
            return Self.conjunction(alternative.conditions.map { [$0.negated] })
        case .error(let term):
            let problem = "\(term.text) cannot be negated or be an alternative"
            throw SyntaxError(.query, "\(problem): search for one error at a time")
        case .extract:
            throw SyntaxError(
                .query,
                "`extract:` cannot be negated, grouped or an alternative: write it as a term of its own"
            )
        case .not(let inner):
            return try inner.clauses(isNegated: !isNegated)
        case .all(let parts), .any(let parts):
            var forms: [[Clause]] = []
            for part in parts { forms.append(try part.clauses(isNegated: isNegated)) }
            let needsAll = if case .all = self { !isNegated } else { isNegated }
            return needsAll ? Self.conjunction(forms.flatMap(\.self)) : try Self.disjunction(forms)
        }
    }

    /// `not a and not b` is `not (a or b)`, so exclusions form lists too.
    private static func conjunction(_ clauses: [Clause]) -> [Clause] {
        func isExclusion(_ clause: Clause) -> Bool { clause.count == 1 && clause[0].isNegated }
        let excluded = clauses.filter(isExclusion).map { $0[0].negated }
        return clauses.filter { !isExclusion($0) } + excluded.joiningLists().map { [$0.negated] }
    }

    private static func disjunction(_ forms: [[Clause]]) throws(SyntaxError) -> [Clause] {
        if forms.isEmpty { throw SyntaxError(.query, "`NOT *` matches no line: remove it") }
        let shared = forms.filter { $0.count == 1 }.flatMap { $0[0] }
        var clauses = [shared.joiningLists()]
        for form in forms where form.count != 1 {
            guard clauses.count * form.count <= productMax else {
                throw SyntaxError(
                    .query,
                    "the groups around OR exceed the maximum of \(productMax) combinations: "
                        + "write what they share once, as in `a (b OR c)`, or run several searches")
            }
            clauses = clauses.flatMap { clause in form.map { clause + $0 } }
        }
        return clauses
    }
}
