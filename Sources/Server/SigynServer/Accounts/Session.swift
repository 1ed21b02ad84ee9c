import Documents
import LogModel

/// A password login, an invitation, the setup link or a run of `sigyn init`
/// (docs/format/credentials.md).
struct Session: JSONDocument {
    private enum CodingKeys: String, CodingKey {
        case digest = "sha256"
        case purpose, user, binding, expires
    }

    enum Purpose: String, Codable {
        case login, invitation, setup, host

        var lifetime: Int64 {
            switch self {
            case .login: 30 * UTCDay.nanoseconds
            case .invitation: 7 * UTCDay.nanoseconds
            case .setup: UTCDay.nanoseconds
            case .host: UTCDay.nanoseconds / 24
            }
        }
    }

    let purpose: Purpose
    let digest: String
    /// Empty for the setup link and the host.
    let user: String
    /// The digest of the user's password hash, so that a new password ends the session.
    let binding: String
    let expires: Timestamp

    /// All setup links have one key, so a new one replaces the last.
    var key: DocumentKey { DocumentKey("", purpose == .setup ? purpose.rawValue : digest) }

    init(_ purpose: Purpose, secret: Secret, of owner: Credential?, now: Timestamp) {
        self.purpose = purpose
        digest = IssuedSecret.digest(secret.revealed)
        user = owner?.name ?? ""
        binding = owner.flatMap(Self.binding) ?? ""
        expires = now.saturatingAdd(purpose.lifetime)
    }

    func belongs(to owner: Credential) -> Bool {
        user == owner.name && binding == Self.binding(owner)
    }

    private static func binding(_ owner: Credential) -> String? {
        guard case .bcrypt(let hash) = owner.secret else { return nil }
        return IssuedSecret.digest(hash)
    }
}
