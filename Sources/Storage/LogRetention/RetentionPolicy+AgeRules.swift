/// A policy has the fingerprints of the ingest rules with `after`, so that these wait for the grace
/// period and for all nodes as a shorter period does (docs/format/rewrites.md).
extension RetentionPolicy {
    fileprivate func ageRules(of tenant: String) -> Set<String> {
        Set(ageFingerprints[tenant] ?? ageFingerprints[""] ?? [])
    }

    /// Returns this policy without the age rules that a policy of the view lacks.
    public func withoutAgeRules(waitingIn view: RetentionView) -> RetentionPolicy {
        if tenantsWithAgeRules(missingFrom: view.policies).isEmpty { return self }
        var policy = self
        for tenant in Self.ageRuleOwners(in: [self] + view.policies) {
            let inForce = ageRules(of: tenant).intersection(view.ageRules(of: tenant))
            policy.ageFingerprints[tenant] = inForce.sorted()
        }
        return policy
    }

    private static func ageRuleOwners(in policies: [RetentionPolicy]) -> [String] {
        Array(Set(policies.flatMap(\.ageFingerprints.keys)))
    }

    /// Returns the tenants with age rules that one of these policies lacks; "" is the default.
    public func tenantsWithAgeRules(missingFrom policies: [RetentionPolicy]) -> [String] {
        Self.ageRuleOwners(in: [self] + policies).sorted().filter { tenant in
            policies.contains { !ageRules(of: tenant).isSubset(of: $0.ageRules(of: tenant)) }
        }
    }
}

extension RetentionView {
    /// Returns the fingerprints of the age rules that all policies have.
    public func ageRules(of tenant: String) -> Set<String> {
        let sets = policies.map { $0.ageRules(of: tenant) }
        return sets.reduce(sets.first ?? []) { $0.intersection($1) }
    }
}
