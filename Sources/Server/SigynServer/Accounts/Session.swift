import Documents
import LogModel

/// A password login, an invitation, the setup link or a run of `sigyn init`
/// (docs/format/credentials.md).
struct Session: Document {
    enum Purpose: String {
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

    init(id: String, stored text: String) throws {
        let json = try JSONValue(parsing: text)
        guard let purpose = json["purpose"]?.string.flatMap(Purpose.init),
            let digest = json["sha256"]?.string, let user = json["user"]?.string,
            let binding = json["binding"]?.string, let expires = json["expires"]?.integer
        else { throw FormatError(.invalid("a member is missing"), at: 0) }
        self.purpose = purpose
        self.digest = digest
        self.user = user
        self.binding = binding
        self.expires = expires
    }

    var stored: String {
        JSONValue.members([
            ("purpose", .text(purpose.rawValue)), ("sha256", .text(digest)), ("user", .text(user)),
            ("binding", .text(binding)), ("expires", .number("\(expires)")),
        ]).text
    }

    func belongs(to owner: Credential) -> Bool {
        user == owner.name && binding == Self.binding(owner)
    }

    private static func binding(_ owner: Credential) -> String? {
        guard case .bcrypt(let hash) = owner.secret else { return nil }
        return IssuedSecret.digest(hash)
    }
}
