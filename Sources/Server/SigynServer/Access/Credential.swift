import LogModel
import TenantData

/// A user or token, of the credentials file or the catalog.
struct Credential: Sendable, Equatable {
    enum Secret: Sendable, Hashable {
        /// `$2y$10$…` as `htpasswd -B` writes it: a user and a password, by HTTP's Basic.
        case bcrypt(String)
        /// SHA-256 of a token, 32 bytes: by HTTP's Bearer, or as the password of Basic.
        case sha256([UInt8])

        init(token: String) { self = .sha256(CryptoHash.sha256.digest(Array(token.utf8))) }

        /// The key of its ``SecretUse``.
        var id: String {
            switch self {
            case .bcrypt(let hash):
                Hex.text(Array(CryptoHash.sha256.digest(Array(hash.utf8)).prefix(16)))
            case .sha256(let digest): Hex.text(Array(CryptoHash.sha256.digest(digest).prefix(16)))
            }
        }
    }

    let secret: Secret
    let secretID: String
    var identity: Identity
    var isDisabled = false
    /// A rotation has replaced the secret, which works until the identity expires.
    var isReplaced = false

    init(secret: Secret, identity: Identity) {
        self.secret = secret
        self.identity = identity
        secretID = secret.id
    }

    /// User of Basic; of a token a name for messages.
    var name: String { identity.name }

    func hasExpired(at now: Timestamp) -> Bool { identity.expires.map { $0 <= now } ?? false }

    func isActive(at now: Timestamp) -> Bool { !isDisabled && !hasExpired(at: now) }
}
