import LogModel

/// A policy has the fingerprints of the ingest rules with `after`, so that these wait for the grace
/// period and for all nodes as a shorter period does (docs/format/rewrites.md).
extension RetentionPolicy {
    /// With a tenant's name, or alone for the default, it names a tenant that cannot exist. Earlier
    /// releases keep the rules of such a tenant when they rewrite the history.
    public static let ageRulesPrefix = "@age/"

    fileprivate func ageRules(of tenant: String) -> Set<String> {
        let stored = tenants[Self.ageRulesPrefix + tenant] ?? tenants[Self.ageRulesPrefix]
        let matchers = stored?.rules.first?.matching.matchers ?? []
        return Set(matchers.filter { $0.name == RetentionRules.fingerprintName }.map(\.value))
    }

    /// Returns this policy without the age rules that a policy of the view lacks.
    public func withoutAgeRules(
        waitingIn view: RetentionView
    ) throws(RegexError) -> RetentionPolicy {
        if tenantsWithAgeRules(missingFrom: view.policies).isEmpty { return self }
        var rules = tenants
        for tenant in Self.ageRuleOwners(in: [self] + view.policies) {
            let inForce = ageRules(of: tenant).intersection(view.ageRules(of: tenant))
            rules[Self.ageRulesPrefix + tenant] = try RetentionRules(ageRules: inForce.sorted())
        }
        return RetentionPolicy(
            tenants: rules, others: others, bytesMax: bytesMax, tenantSizes: tenantSizes)
    }

    private static func ageRuleOwners(in policies: [RetentionPolicy]) -> [String] {
        Set(policies.flatMap(\.tenants.keys))
            .filter { $0.hasPrefix(ageRulesPrefix) }
            .map { String($0.dropFirst(ageRulesPrefix.count)) }
    }

    /// Returns the tenants with age rules that one of these policies lacks; "" is the default.
    public func tenantsWithAgeRules(missingFrom policies: [RetentionPolicy]) -> [String] {
        Self.ageRuleOwners(in: [self] + policies).sorted().filter { tenant in
            policies.contains { !ageRules(of: tenant).isSubset(of: $0.ageRules(of: tenant)) }
        }
    }
}

extension RetentionRules {
    fileprivate static let fingerprintName = "fingerprint"

    /// Creates the value that a policy has under ``RetentionPolicy/ageRulesPrefix``.
    public init(ageRules fingerprints: [String]) throws(RegexError) {
        let version = Matcher("age_rules_version", .equal, "1")
        let matchers = [version] + fingerprints.map { Matcher(Self.fingerprintName, .equal, $0) }
        self.init(rules: [Rule(matching: try LabelMatching(matchers), priority: 0, period: 0)])
    }
}

extension RetentionView {
    /// Returns the fingerprints of the age rules that all policies have.
    public func ageRules(of tenant: String) -> Set<String> {
        let sets = policies.map { $0.ageRules(of: tenant) }
        return sets.reduce(sets.first ?? []) { $0.intersection($1) }
    }
}
