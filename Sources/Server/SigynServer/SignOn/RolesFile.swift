import LogModel
import ServerConfig

/// Reads the roles file. Apart from `claims`, a role has the keys of a credential.
///
///     roles:
///       - claims: {groups: [shop, checkout]}
///         rights: [read]
///         selectors: ['{app="shop"}']
enum RolesFile {
    /// - Parameters:
    ///   - tenantsNeeded: with `auth_enabled` each role must name its tenants.
    ///   - issuer: `oidc.issuer`.
    static func roles(yaml: String, name: String, tenantsNeeded: Bool, issuer: String = "")
        throws(ConfigError) -> [Role]
    {
        var roles: [Role] = []
        for node in try CredentialsFile.entries("roles", yaml: yaml, name: name) {
            let role = try role(node, tenantsNeeded: tenantsNeeded)
            if role.admitsEveryAccount && Config.OIDC.isPublic(issuer: issuer) {
                throw node.error(
                    "invalid claims: anyone can get an account at \(issuer); expected a claim such as email, or hd for a Google domain"
                )
            }
            roles.append(role)
        }
        return roles
    }

    private static func role(_ node: ConfigNode, tenantsNeeded: Bool) throws(ConfigError) -> Role {
        try node.allowKeys(["claims"] + CredentialsFile.grantKeys)
        let expected = "a mapping such as {groups: sre}, or {} for every user"
        guard let claims = node["claims"] else {
            throw node.error("claims is missing: expected \(expected)")
        }
        var conditions: [String: Set<String>] = [:]
        for (key, value) in try claims.entries(expected: expected) {
            guard let claim = text(key), let values = texts(value) else {
                throw key.error("invalid claim: expected a name with a value, or a list of values")
            }
            conditions[claim] = values
        }
        let grant = try CredentialsFile.identity(
            named: "", method: "", node, tenantsNeeded: tenantsNeeded)
        return Role(conditions: conditions, grant: grant)
    }

    private static func text(_ node: ConfigNode) -> String? {
        guard !node.isNull, let text = node.string, !text.isEmpty else { return nil }
        return text
    }

    private static func texts(_ node: ConfigNode) -> Set<String>? {
        let items = node.elements ?? [node]
        let values = items.compactMap(text)
        return !values.isEmpty && values.count == items.count ? Set(values) : nil
    }
}
