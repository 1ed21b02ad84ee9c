import LogModel
import LogQL
import PlainSearch

/// Applies the edits that a client has made to the `expr` of search rules, so that the condition in
/// the comment and the LogQL agree again.
public struct SearchEditor: Sendable {
    private let allowsPlainRules: Bool
    /// The stored rules that have a comment, by their expressions.
    private let stored: [String: Rule]

    /// - Parameters:
    ///   - stored: the rules that the client may have read.
    ///   - allowsPlainRules: whether LogQL that no condition compiles to makes a plain rule,
    ///     instead of being rejected. A rule with `unusual` is always rejected.
    public init(stored: [Rule], allowsPlainRules: Bool) {
        self.allowsPlainRules = allowsPlainRules
        let commented = stored.filter { $0.bareExpression != $0.expression }
        self.stored = Dictionary(commented.map { ($0.expression.trimmingSpaces(), $0) }) {
            first, _ in first
        }
    }

    /// - Throws: ``RuleMistake`` with the reason why an edit cannot be applied.
    func apply(to rule: inout Rule, _ reader: RuleGroupReader) throws(RuleMistake) {
        // An unedited rule keeps its LogQL, even if this release would compile it differently.
        if let same = stored[rule.expression.trimmingSpaces()] {
            rule.expression = same.expression
            return
        }
        guard let comment = SearchComment(in: rule.expression) else { return }
        let written = try reader.compile(try comment.condition(), as: rule.kind)
        if comment.isHash(of: comment.query) { return rule.setCondition(written) }
        let query = Self.parse(comment.query)
        // If the comment was edited too, the LogQL must agree with it.
        let readings = comment.isHash(of: written.expression) ? readings(of: comment, written) : []
        let candidates = [written] + readings.compactMap { try? reader.compile($0, as: rule.kind) }
        if let query, let match = candidates.first(where: { Self.parse($0.expression) == query }) {
            return rule.setCondition(match)
        }
        if allowsPlainRules && !written.condition.isUnusual { return }
        throw RuleMistake(
            "cannot apply the edit: in the LogQL of a search rule, only the threshold and the "
                + "window can change. Edit the keys in the comment `# sigyn-search` and leave the "
                + "LogQL as it was, or delete the comment to make a plain rule"
                + (written.condition.isUnusual ? ", which cannot be `unusual`" : ""))
    }

    /// Returns the conditions that the edited LogQL may stand for.
    private func readings(of comment: SearchComment, _ old: CompiledCondition) -> [AlertCondition] {
        guard let before = Self.parse(old.expression), let after = Self.parse(comment.query) else {
            return []
        }
        var condition = old.condition
        if let window = after.rangeAggregations.first?.range,
            window != before.rangeAggregations.first?.range
        {
            condition.window = window
        }
        var readings = [condition]
        if let threshold = after.valueAndThreshold?.threshold {
            for text in [old.unit.literal(threshold.value), GoNumber.plain(threshold.value)] {
                condition.threshold = .init(text: text, isAbove: threshold.isAbove)
                readings.append(condition)
            }
        }
        if old.isMetric {
            condition.search = comment.query
            condition.threshold = nil
            readings.append(condition)
        }
        return readings
    }

    private static func parse(_ logQL: String) -> MetricQuery? {
        if case .metric(let metric)? = try? Query(parsing: logQL) { metric } else { nil }
    }
}
