import Documents
import LogModel
import ServerConfig
import StoreAdmin

/// A user or token in the catalog (docs/format/credentials.md).
struct StoredCredential: Document, Equatable {
    /// bcrypt of a password, or SHA-256 of a token.
    var hash = ""
    var grant = JSONValue.members([])
    /// The user has not chosen a password yet, and `hash` is that of a random one.
    var isInvited = false
    var created: Timestamp = 0
    var createdBy = ""

    var stored: String {
        JSONValue.members([
            ("hash", .text(hash)), ("grant", grant), ("invited", .boolean(isInvited)),
            ("created", .number("\(created)")), ("created_by", .text(createdBy)),
        ]).text
    }

    /// Reads it as an entry of the credentials file, so that both have one validation.
    func credential(_ kind: AccessRecords.Kind, named name: String, tenantsNeeded: Bool)
        throws(ConfigError) -> Credential
    {
        let hashKey = kind == .user ? "password_bcrypt" : "token_sha256"
        let login: Grant.Members = [(kind.rawValue, .text(name)), (hashKey, .text(hash))]
        let entry = JSONValue.members(login + (grant.object ?? []))
        let node = try ConfigNode(parsing: entry.text, file: "", example: "{}", hasSecrets: true)
        return try CredentialsFile.credential(node, tenantsNeeded: tenantsNeeded)
    }
}

extension StoredCredential {
    /// Without its hash or grant, an entry fails its validation.
    init(id: String, stored text: String) throws {
        let json = try JSONValue(parsing: text)
        self.init(
            hash: json["hash"]?.string ?? "", grant: json["grant"] ?? .members([]),
            isInvited: json["invited"] == .boolean(true), created: json["created"]?.integer ?? 0,
            createdBy: json["created_by"]?.string ?? "")
    }
}

/// A stored credential, and what it means under this node's configuration.
struct Account: Sendable {
    let kind: AccessRecords.Kind
    let name: String
    let stored: StoredCredential
    /// Nil if there is a problem.
    private(set) var credential: Credential?
    private(set) var problem: String?

    init(_ kind: AccessRecords.Kind, _ name: String, _ stored: StoredCredential, in config: Config)
    {
        self.kind = kind
        self.name = name
        self.stored = stored
        do {
            credential = try stored.credential(kind, named: name, tenantsNeeded: config.authEnabled)
        } catch { problem = error.problem }
    }

    /// An invitation may never be accepted, so it does not count.
    var isActiveAdministrator: Bool {
        credential?.identity.isAdministrator == true && !stored.isInvited
    }
}
