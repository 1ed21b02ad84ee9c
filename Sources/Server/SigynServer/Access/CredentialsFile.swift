import LogModel
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData
import YAMLInput
import Yams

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
    static let grantKeys: Set<String> = ["rights", "tenants", "selectors", "max_query_lookback"]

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
    private let name: String

    /// - Parameter tenantsNeeded: with `auth_enabled` each credential must say whose data it is for.
    init(yaml: String, name: String, tenantsNeeded: Bool) throws(ConfigError) {
        self.name = name
        let root: Node?
        do { root = try YAMLInput.settings(yaml) } catch { throw ConfigError(name, error.description) }
        guard let list = root?.mapping?["credentials"].flatMap(Self.entries), root?.mapping?.count == 1 else {
            throw ConfigError(name, "expected a single key `credentials` with a list")
        }
        var all: [Credential] = []
        var users: Set<String> = []
        var firstPlaces: [Credential.Secret: String] = [:]
        for node in list {
            let place = ConfigFile.place(node, in: name)
            let credential = try Self.credential(node, in: name, tenantsNeeded: tenantsNeeded)
            if !users.insert(credential.name).inserted { throw ConfigError(place, "duplicate credential name") }
            all.append(credential)
            switch (credential.secret, firstPlaces[credential.secret]) {
            case (_, nil): firstPlaces[credential.secret] = place
            case (.sha256, let first?):
                let problem =
                    "the same token_sha256 as at \(first), so that token is refused: "
                    + "give each credential its own (sigyn hash-password --new-token)"
                sharedTokens.append(SharedSecret(secret: credential.secret, error: ConfigError(place, problem)))
            case (.bcrypt, let first?):
                let problem = "the same password_bcrypt as at \(first), so each user can sign in as the other: give each its own password"
                sharedPasswords.append(SharedSecret(secret: credential.secret, error: ConfigError(place, problem)))
            }
        }
        credentials = all
    }

    /// Returns the entries of a list. A key without a value is an empty list, so removing the last entry revokes it.
    static func entries(of node: Node) -> [Node]? {
        node.isNull ? [] : node.sequence.map(Array.init)
    }

    private static func credential(_ node: Node, in file: String, tenantsNeeded: Bool) throws(ConfigError) -> Credential {
        let place = ConfigFile.place(node, in: file)
        guard let mapping = node.mapping else {
            throw ConfigError(place, "a credential must be a mapping with user or token, its hash, rights and tenants")
        }
        let known = grantKeys.union(["user", "password_bcrypt", "token", "token_sha256"])
        for (key, _) in mapping where !known.contains(key.string ?? "") {
            throw ConfigError(ConfigFile.place(key, in: file), "unknown key; valid keys: \(known.sorted().joined(separator: ", "))")
        }
        let (name, secret) = try login(mapping, place)
        let method = if case .bcrypt = secret { "password" } else { "token" }
        return Credential(
            secret: secret, identity: try identity(named: name, method: method, mapping, place: place, tenantsNeeded: tenantsNeeded))
    }

    /// Reads the ``grantKeys`` of a credential or role.
    static func identity(named name: String, method: String, _ mapping: Node.Mapping, place: String, tenantsNeeded: Bool)
        throws(ConfigError) -> Identity
    {
        var rights: Rights = []
        let words = try texts(mapping["rights"], place, "missing or invalid rights: expected a list of push, read, rules, metrics, admin")
        for word in words {
            guard let known = Rights.words.first(where: { $0.word == word }) else {
                throw ConfigError(place, "invalid rights: expected a list of push, read, rules, metrics, admin")
            }
            rights.formUnion(known.rights)
        }
        return Identity(
            name: name, permissions: rights, tenants: try tenants(mapping, place, areNeeded: tenantsNeeded),
            streams: try streams(mapping["selectors"], place), lookback: try lookback(mapping["max_query_lookback"], place), method: method)
    }

    /// A key without a value is an error, because it must not grant all streams by accident.
    private static func streams(_ node: Node?, _ place: String) throws(ConfigError) -> StreamPolicy {
        guard let node else { return .all }
        let problem = #"invalid selectors: expected a list of quoted stream selectors, such as ['{app="shop"}']"#
        let selectors = try texts(node, place, problem)
        do throws(APIError) { return try StreamPolicy(selectors: selectors) } catch { throw ConfigError(place, problem) }
    }

    private static func lookback(_ node: Node?, _ place: String) throws(ConfigError) -> Int64 {
        guard let node else { return 0 }
        guard let lookback = node.scalar.flatMap({ DurationText.parse($0.string) }), lookback >= 0 else {
            throw ConfigError(place, "invalid max_query_lookback: expected a duration such as 24h or 7d")
        }
        return lookback
    }

    private static func login(_ mapping: Node.Mapping, _ place: String) throws(ConfigError) -> (String, Credential.Secret) {
        let (user, token) = (mapping["user"]?.string, mapping["token"]?.string)
        switch (user, token) {
        case (.some(let user), .none):
            guard !user.isEmpty, !user.contains(":") else { throw ConfigError(place, "invalid user: expected a name without a colon") }
            guard let hash = mapping["password_bcrypt"]?.string, mapping["token_sha256"] == nil, SecretHash.isBcrypt(hash) else {
                throw ConfigError(
                    place,
                    "user needs password_bcrypt, a bcrypt hash of 60 characters with cost 4 to 16 (htpasswd -nbB, sigyn hash-password)")
            }
            return (user, .bcrypt(hash))
        case (.none, .some(let token)):
            guard !token.isEmpty else { throw ConfigError(place, "invalid token: expected a name that identifies it in messages") }
            guard let digest = mapping["token_sha256"]?.string.flatMap(hexadecimal), mapping["password_bcrypt"] == nil else {
                throw ConfigError(place, "token needs token_sha256, 64 hexadecimal digits (sigyn hash-password --new-token)")
            }
            return (token, .sha256(digest))
        default: throw ConfigError(place, "a credential needs exactly one of user and token")
        }
    }

    private static func tenants(_ mapping: Node.Mapping, _ place: String, areNeeded: Bool) throws(ConfigError) -> Identity.Tenants {
        guard let node = mapping["tenants"] else {
            if areNeeded { throw ConfigError(place, "tenants is missing: expected a list of tenant IDs, or [\"*\"] for all") }
            return .every
        }
        let names = try texts(node, place, "invalid tenants: expected a list of tenant IDs, or [\"*\"] for all")
        if names == ["*"] { return .every }
        if !areNeeded { throw ConfigError(place, "tenants without `auth_enabled: true` would have no effect") }
        do { for name in names { _ = try TenantHeader.tenants(name, authEnabled: true, severalAllowed: false) } } catch {
            throw ConfigError(place, "invalid tenants: expected tenant IDs")
        }
        return .only(names)
    }

    private static func texts(_ node: Node?, _ place: String, _ problem: String) throws(ConfigError) -> [String] {
        guard let sequence = node?.sequence, !sequence.isEmpty else { throw ConfigError(place, problem) }
        var texts: [String] = []
        for item in sequence {
            guard let text = item.scalar?.string, !text.isEmpty else { throw ConfigError(place, problem) }
            texts.append(text)
        }
        return texts
    }

    private static func hexadecimal(_ text: String) -> [UInt8]? {
        let digits = Array(text.utf8)
        guard digits.count == 64 else { return nil }
        var bytes: [UInt8] = []
        for pair in stride(from: 0, to: 64, by: 2) {
            guard let byte = UInt8(String(decoding: digits[pair..<pair + 2], as: UTF8.self), radix: 16), digits[pair] != UInt8(ascii: "+")
            else {
                return nil
            }
            bytes.append(byte)
        }
        return bytes
    }
}
