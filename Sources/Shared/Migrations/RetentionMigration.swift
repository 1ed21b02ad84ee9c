import LogModel

/// Converts the retention history of releases up to 0.6.0, which stored size limits and age rules
/// as the stream rules of tenants that cannot exist.
enum RetentionMigration {
    /// A member of a policy, and how its value for a tenant follows from that stream rule.
    private struct Member: Sendable {
        let name: String
        let tenantPrefix: String
        let value: @Sendable (_ rule: JSONValue) -> JSONValue
    }

    private static let members = [
        Member(name: "tenant_size_max", tenantPrefix: "@size/") { $0["priority"] ?? .null },
        Member(name: "age_rules", tenantPrefix: "@age/") { rule in
            let matchers = rule["match"]?.array ?? []
            return .array(matchers.filter { $0[0]?.string == "fingerprint" }.compactMap { $0[2] })
        },
    ]

    /// Leaves an invalid history as it is: its reader starts a grace period.
    static func converted(_ history: String) -> String {
        let json: JSONValue
        do { json = try JSONValue(parsing: history) } catch { return history }
        guard let policies = json["policies"]?.array else { return history }
        return json.setting("policies", to: .array(policies.map(converted(policy:)))).text
    }

    private static func converted(policy: JSONValue) -> JSONValue {
        guard var tenants = policy["tenants"]?.object else { return policy }
        var policy = policy
        for member in members {
            let values: JSONValue.Members = tenants.compactMap { name, rules in
                guard let tenant = name.rest(after: member.tenantPrefix) else { return nil }
                return (tenant, member.value(rules["streams"]?[0] ?? .null))
            }
            tenants.removeAll { $0.name.rest(after: member.tenantPrefix) != nil }
            if !values.isEmpty { policy = policy.setting(member.name, to: .members(values)) }
        }
        return policy.setting("tenants", to: .members(tenants))
    }
}
