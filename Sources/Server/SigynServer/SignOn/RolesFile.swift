import LogModel
import ServerConfig
import YAMLInput
import Yams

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
    static func roles(yaml: String, name: String, tenantsNeeded: Bool, issuer: String = "") throws(ConfigError) -> [Role] {
        let root = try ConfigFile.mapping(yaml, name, example: "roles: []")
        guard let list = root?["roles"].flatMap(CredentialsFile.entries), root?.count == 1 else {
            throw ConfigError(name, "expected a single key `roles` with a list")
        }
        var roles: [Role] = []
        for node in list {
            let role = try role(node, in: name, tenantsNeeded: tenantsNeeded)
            if role.admitsEveryAccount && Config.OIDC.isPublic(issuer: issuer) {
                throw ConfigError(
                    ConfigFile.place(node, in: name),
                    "invalid claims: anyone can get an account at \(issuer); expected a claim such as email, or hd for a Google domain")
            }
            roles.append(role)
        }
        return roles
    }

    private static func role(_ node: Node, in file: String, tenantsNeeded: Bool) throws(ConfigError) -> Role {
        let place = ConfigFile.place(node, in: file)
        guard let mapping = node.mapping else { throw ConfigError(place, "a role must be a mapping with claims and rights") }
        let known = CredentialsFile.grantKeys.union(["claims"])
        for (key, _) in mapping where !known.contains(key.string ?? "") {
            throw ConfigError(ConfigFile.place(key, in: file), "unknown key; valid keys: \(known.sorted().joined(separator: ", "))")
        }
        guard let claims = mapping["claims"]?.mapping else {
            throw ConfigError(place, "missing or invalid claims: expected a mapping such as {groups: sre}, or {} for every user")
        }
        var conditions: [String: Set<String>] = [:]
        for (key, value) in claims {
            guard let claim = text(key), let values = texts(value) else {
                throw ConfigError(ConfigFile.place(key, in: file), "invalid claim: expected a name with a value, or a list of values")
            }
            conditions[claim] = values
        }
        let grant = try CredentialsFile.identity(named: "", method: "", mapping, place: place, tenantsNeeded: tenantsNeeded)
        return Role(conditions: conditions, grant: grant)
    }

    private static func text(_ node: Node) -> String? {
        guard !node.isNull, let text = node.scalar?.string, !text.isEmpty else { return nil }
        return text
    }

    private static func texts(_ node: Node) -> Set<String>? {
        let items = node.sequence.map(Array.init) ?? [node]
        let values = items.compactMap(text)
        return !values.isEmpty && values.count == items.count ? Set(values) : nil
    }
}
