import TenantData

/// A user or token, of the credentials file or the catalog.
struct Credential: Sendable, Equatable {
    enum Secret: Sendable, Hashable {
        /// `$2y$10$…` as `htpasswd -B` writes it: a user and a password, by HTTP's Basic.
        case bcrypt(String)
        /// SHA-256 of a token, 32 bytes: by HTTP's Bearer, or as the password of Basic.
        case sha256([UInt8])
    }

    var secret: Secret
    var identity: Identity

    /// User of Basic; of a token a name for messages.
    var name: String { identity.name }
}
