import TenantData

/// One entry of the roles file: the claims that a user must have, and what they grant.
struct Role: Sendable {
    /// Claims that all users of a client share.
    private static let impersonalClaims: Set = ["iss", "aud", "azp", "scope", "scp", "email_verified"]

    /// For each of these claims, the user must have one of the values.
    let conditions: [String: Set<String>]
    /// Its name and method are placeholders.
    let grant: Identity

    /// - Parameter values: a user's values, by claim.
    func matches(_ values: [String: Set<String>]) -> Bool {
        conditions.allSatisfy { name, accepted in !accepted.isDisjoint(with: values[name] ?? []) }
    }

    var admitsEveryAccount: Bool { conditions.keys.allSatisfy(Self.impersonalClaims.contains) }

    /// Each application defines its own `roles`, so those of another one count only if the role names it.
    func applies(to application: Application) -> Bool {
        if application.isSigyn || conditions["roles"] == nil { return true }
        return ["aud", "azp"].contains { !application.ids.isDisjoint(with: conditions[$0] ?? []) }
    }

    /// Nil for all tenants.
    var tenants: Set<String>? {
        guard case .only(let names) = grant.tenants else { return nil }
        return Set(names)
    }

    /// Nil for all streams.
    var selectors: Set<String>? { grant.streams.selectors.map(Set.init) }

    /// `.max` without a limit.
    var lookback: Int64 { grant.lookback == 0 ? .max : grant.lookback }

    /// Whether this role reaches all data that the other reaches. Selectors are compared as text, so the result errs towards false.
    func covers(_ other: Role) -> Bool {
        Self.includes(tenants, other.tenants) && Self.includes(selectors, other.selectors) && lookback >= other.lookback
    }

    private static func includes(_ outer: Set<String>?, _ inner: Set<String>?) -> Bool {
        guard let outer else { return true }
        return inner?.isSubset(of: outer) ?? false
    }
}
