import LineRules
import LogModel
import LogQL

extension IngestRule {
    /// Whether it keeps all lines that it selects, and so exempts them from later rules.
    public var isExemption: Bool { action.sampler?.rate == 1 }

    /// Returns the rules that spare the level `error`, but not the errors without a level.
    ///
    /// - Parameter rules: those of one age, in their order.
    public static func sparingErrorsByLevel(among rules: [IngestRule]) -> [IngestRule] {
        // The streams whose errors an earlier rule has exempted.
        var exempted: [[Matcher]] = []
        return rules.filter { rule in
            guard rule.action.kind != .redact, let selector = rule.selector else { return false }
            let matchers = selector.query.matchers
            if rule.isExemption && selector.query.stages == [.errors] {
                exempted.append(matchers.filter { $0 != everyService })
            }
            let isExempted = exempted.contains { $0.allSatisfy(matchers.contains) }
            if isExempted || selector.testsErrors { return false }
            func spares(_ level: String?) -> Bool {
                selector.admits(level: level) == rule.isExemption
            }
            return (spares("error") || spares("ERROR")) && !spares(nil)
        }
    }

    private static let everyService = Matcher(ErrorLabel.service, .matches, ".+")
}

extension RuleSelector {
    private static let levelNames = ["detected_level", "level", "severity", "severity_text"]

    /// Returns whether a line with this level, or without one, passes the tests of levels.
    /// All other tests are assumed to pass.
    fileprivate func admits(level: String?) -> Bool {
        func passes(_ matcher: Matcher) -> Bool? {
            guard Self.levelNames.contains(matcher.name) else { return nil }
            let value = level ?? (matcher.name == "detected_level" ? "unknown" : "")
            // The selector has compiled, so the pattern is valid.
            let matching = try? LabelMatching([matcher])
            return matching?.matches(Labels([Label(matcher.name, value)]))
        }
        func passes(_ filter: LabelFilter) -> Bool? {
            switch filter {
            case .string(let matcher): passes(matcher)
            case .and(let left, let right): passes(left) == false ? false : passes(right)
            case .or(let left, let right): passes(left) == false ? passes(right) : true
            default: nil
            }
        }
        func passes(_ alternative: TextSearch.Alternative) -> Bool {
            guard case .field(_, let filter) = alternative.test else { return true }
            return passes(filter) != alternative.isNegative
        }
        if query.matchers.contains(where: { passes($0) == false }) { return false }
        return query.stages.allSatisfy { stage in
            switch stage {
            case .labelFilter(let filter): passes(filter) != false
            case .search(let search): search.alternatives.contains { passes($0) }
            default: true
            }
        }
    }
}
