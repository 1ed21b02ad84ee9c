import LogModel
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData

/// Reads the file of credentials.
///
///     credentials:
///       - user: shipper
///         password_bcrypt: $2y$10$…          # htpasswd -nbB shipper PASSWORD, or: sigyn hash-password
///         rights: [push]
///         tenants: [team-a]
///       - token: grafana                     # a name for messages
///         token_sha256: 9f86d081…            # sigyn hash-password --new-token
///         rights: [read]
///         tenants: ["*"]
///         selectors: ['{app="shop"}']        # optional, as is max_query_lookback
///
/// What is wrong is said with its place and never with its value: a password in the wrong field must not reach a log.
struct CredentialsFile {
    /// The keys that say what an identity may do.
    static let grantKeys = ["rights", "tenants", "selectors", "max_query_lookback"]

    /// An entry that has the hash of an earlier one, as after copying it.
    struct SharedSecret {
        var secret: Credential.Secret
        var error: ConfigError
    }

    let credentials: [Credential]
    /// Their holder would get the rights of another entry, so the file must not be used.
    private(set) var sharedTokens: [SharedSecret] = []
    /// Only a warning, because a user name goes with a password.
    private(set) var sharedPasswords: [SharedSecret] = []

    /// - Parameter tenantsNeeded: with `auth_enabled` each credential must say whose data it is for.
    init(yaml: String, name: String, tenantsNeeded: Bool) throws(ConfigError) {
        var all: [Credential] = []
        var users: Set<String> = []
        var firstPlaces: [Credential.Secret: String] = [:]
        for node in try Self.entries("credentials", yaml: yaml, name: name) {
            let place = node.place
            let credential = try Self.credential(node, tenantsNeeded: tenantsNeeded)
            if !users.insert(credential.name).inserted {
                throw ConfigError(place, "duplicate credential name")
            }
            all.append(credential)
            switch (credential.secret, firstPlaces[credential.secret]) {
            case (_, nil): firstPlaces[credential.secret] = place
            case (.sha256, let first?):
                let problem =
                    "the same token_sha256 as at \(first), so that token is refused: "
                    + "give each credential its own (sigyn hash-password --new-token)"
                sharedTokens.append(
                    SharedSecret(secret: credential.secret, error: ConfigError(place, problem)))
            case (.bcrypt, let first?):
                let problem =
                    "the same password_bcrypt as at \(first), so each user can sign in as the other: give each its own password"
                sharedPasswords.append(
                    SharedSecret(secret: credential.secret, error: ConfigError(place, problem)))
            }
        }
        credentials = all
    }

    /// Returns the list under a file's only key. Without a value it is empty, so removing the last
    /// entry revokes it.
    static func entries(
        _ key: String, yaml: String, name: String
    ) throws(ConfigError) -> [ConfigNode] {
        let root = try ConfigNode(
            parsing: yaml, file: name, example: "\(key): []", hasSecrets: true)
        try root.allowKeys([key])
        guard let list = root[key] else {
            throw root.error("expected a single key `\(key)` with a list")
        }
        return try list.list()
    }

    static func credential(
        _ node: ConfigNode, tenantsNeeded: Bool
    ) throws(ConfigError) -> Credential {
        try node.allowKeys(["user", "password_bcrypt", "token", "token_sha256"] + grantKeys)
        let (name, secret) = try login(node)
        let method = if case .bcrypt = secret { "password" } else { "token" }
        let identity = try identity(named: name, method: method, node, tenantsNeeded: tenantsNeeded)
        return Credential(secret: secret, identity: identity)
    }

    /// Reads the ``grantKeys`` of a credential or role.
    static func identity(
        named name: String, method: String, _ entry: ConfigNode, tenantsNeeded: Bool
    )
        throws(ConfigError) -> Identity
    {
        var rights: Rights = []
        let expected = "a list of push, read, rules, metrics, admin"
        guard let list = entry["rights"] else {
            throw entry.error("rights is missing: expected \(expected)")
        }
        for word in try texts(list, expected: expected) {
            guard let known = Rights.words.first(where: { $0.word == word }) else {
                throw list.invalid(expected: expected)
            }
            rights.formUnion(known.rights)
        }
        let lookback = try entry["max_query_lookback"]?
            .duration(atLeast: 0, expected: "a duration such as 24h or 7d")
        return Identity(
            name: name, permissions: rights, tenants: try tenants(entry, areNeeded: tenantsNeeded),
            streams: try streams(entry["selectors"]), lookback: lookback ?? 0, method: method)
    }

    /// A key without a value is an error, because it must not grant all streams by accident.
    private static func streams(_ node: ConfigNode?) throws(ConfigError) -> StreamPolicy {
        guard let node else { return .all }
        let expected = #"a list of quoted stream selectors, such as ['{app="shop"}']"#
        let selectors = try texts(node, expected: expected)
        do throws(APIError) { return try StreamPolicy(selectors: selectors) } catch {
            throw node.invalid(expected: expected)
        }
    }

    private static func login(_ entry: ConfigNode) throws(ConfigError) -> (
        String, Credential.Secret
    ) {
        let (user, token) = (entry["user"]?.string, entry["token"]?.string)
        switch (user, token) {
        case (.some(let user), .none):
            guard !user.isEmpty, !user.contains(":") else {
                throw entry.error("invalid user: expected a name without a colon")
            }
            guard let hash = entry["password_bcrypt"]?.string, entry["token_sha256"] == nil,
                SecretHash.isBcrypt(hash)
            else {
                throw entry.error(
                    "user needs password_bcrypt, a bcrypt hash of 60 characters with cost 4 to 16 (htpasswd -nbB, sigyn hash-password)"
                )
            }
            return (user, .bcrypt(hash))
        case (.none, .some(let token)):
            guard !token.isEmpty else {
                throw entry.error("invalid token: expected a name that identifies it in messages")
            }
            guard let digest = entry["token_sha256"]?.string.flatMap(hexadecimal),
                entry["password_bcrypt"] == nil
            else {
                throw entry.error(
                    "token needs token_sha256, 64 hexadecimal digits (sigyn hash-password --new-token)"
                )
            }
            return (token, .sha256(digest))
        default: throw entry.error("a credential needs exactly one of user and token")
        }
    }

    private static func tenants(_ entry: ConfigNode, areNeeded: Bool) throws(ConfigError)
        -> Identity.Tenants
    {
        guard let node = entry["tenants"] else {
            if areNeeded {
                throw entry.error(
                    "tenants is missing: expected a list of tenant IDs, or [\"*\"] for all")
            }
            return .every
        }
        let names = try texts(node, expected: "a list of tenant IDs, or [\"*\"] for all")
        if names == ["*"] { return .every }
        if !areNeeded {
            throw entry.error("tenants without `auth_enabled: true` would have no effect")
        }
        do {
            for name in names {
                _ = try TenantHeader.tenants(name, authEnabled: true, severalAllowed: false)
            }
        } catch {
            throw entry.error("invalid tenants: expected tenant IDs")
        }
        return .only(names)
    }

    /// Returns a list of strings. Neither the list nor a string may be empty.
    private static func texts(
        _ node: ConfigNode, expected: String
    ) throws(ConfigError) -> [String] {
        let texts = node.elements?.map { $0.string ?? "" } ?? []
        if texts.isEmpty || texts.contains("") { throw node.invalid(expected: expected) }
        return texts
    }

    private static func hexadecimal(_ text: String) -> [UInt8]? {
        let digits = text.utf8.compactMap(Hex.value)
        guard text.utf8.count == 64, digits.count == 64 else { return nil }
        return stride(from: 0, to: 64, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }
}
