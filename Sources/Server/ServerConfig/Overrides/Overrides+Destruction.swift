import IngestRules
import LogCatalog
import LogModel
import LogQL
import LogRetention

extension Overrides {
    /// A rule without `after` that a reload has added or changed.
    public struct NewRule: Sendable {
        /// Empty for the defaults.
        public let tenant: String
        public let rule: IngestRule
        public let hasLostAge: Bool
    }

    /// Whether a retention period or a rule's age is probably meant as months.
    public var hasMonthMistakes: Bool {
        !others.config.monthMistakes.isEmpty
            || ([others] + tenants.values).contains { !$0.monthMistakes.isEmpty }
    }

    /// - Parameter tenants: those to compare; nil: the defaults, and all that either file names.
    public func newRules(since old: Overrides, of tenants: Set<String>?) -> [NewRule] {
        let names = tenants ?? Set([""]).union(self.tenants.keys).union(old.tenants.keys)
        return names.sorted().flatMap { tenant in
            let before = old.limits(of: tenant)
            let after = limits(of: tenant)
            let remaining = after.ageRules.flatMap(\.rules).map(\.name)
            let removed = before.ageRules.flatMap(\.rules).filter { !remaining.contains($0.name) }
            let added = after.ingestRules.rules.filter {
                !before.ingestRules.rules.contains(where: $0.isLike)
            }
            return added.map { rule in
                let hasLostAge = removed.contains { $0.name == rule.name || $0.isLike(rule) }
                return NewRule(tenant: tenant, rule: rule, hasLostAge: hasLostAge)
            }
        }
    }

    public func hasRuleAtIngestion(named name: String, of tenant: String) -> Bool {
        limits(of: tenant).ingestRules.rules.contains { $0.name == name }
    }

    /// Adds what the catalog does not know: the names and age of rules, and `deletion_mode`.
    public func completing(_ item: PendingDestruction, in segments: SegmentIndex, now: Timestamp)
        -> PendingDestruction
    {
        var item = item
        let own = limits(of: item.tenant)
        if item.kind.isRequest {
            if own.limits.deletionMode != "filter-and-delete" { item.takesEffect = nil }
            item.isDue = item.takesEffect.map { $0 <= now } ?? false
        } else if let rewrite = own.ageRules.first(where: { $0.fingerprint == item.id }) {
            item.age = rewrite.age
            item.ruleNames = rewrite.rules.map(\.name)
            item.onlyMasks = !rewrite.removes
            let end = (item.takesEffect ?? now).saturatingSubtract(rewrite.age)
            item.limit(to: TimeRange(start: .min, end: end), in: segments)
        } else if item.kind == .retention {
            item.isStored = own.periodSource == .stored
        }
        return item
    }
}

extension IngestRule {
    fileprivate func isLike(_ other: IngestRule) -> Bool {
        action.kind == other.action.kind && selector?.query == other.selector?.query
    }
}
