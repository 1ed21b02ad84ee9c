import Documents
import LogCatalog
import LogModel
import ServerConfig
import StoreAdmin
import TenantData

/// A user or token in the catalog (docs/format/credentials.md).
struct StoredCredential: Document, Equatable {
    /// A token's secret that a rotation has replaced, and that still works until `until`.
    struct Replaced: Equatable {
        var hash: String
        var until: Timestamp
        var issuer: String
    }

    /// bcrypt of a password, or SHA-256 of a token.
    var hash = ""
    var grant = JSONValue.members([])
    /// The user has not chosen a password yet, and no password has that `hash`.
    var isInvited = false
    var created: Timestamp = 0
    var createdBy = ""
    /// The last rotation of a token, or reset of a password.
    var renewed: Timestamp?
    var renewedBy: String?
    /// The identity that has last made an existing user an administrator.
    var promotedBy: String?
    var replaced: [Replaced] = []
    var expires: Timestamp?
    var isDisabled = false
    /// The user of a personal token.
    var owner: String?
    /// The users whose personal token it has been, and who therefore know a secret of it.
    var formerOwners: [String] = []

    /// Release 0.7.0 would ignore these members, and so allow too much or break an overlap.
    var version: Int { expires != nil || isDisabled || owner != nil || !replaced.isEmpty ? 2 : 1 }

    /// The identity that has seen the current token or invitation.
    var issuer: String { renewedBy ?? createdBy }

    /// The identities that may know a secret, or may have chosen who does.
    var issuers: [String] {
        [createdBy, issuer, promotedBy ?? createdBy] + replaced.map(\.issuer) + formerOwners
    }

    /// Changes with everything that an edit may have been based on.
    var revision: String {
        let rights = StoredCredential(
            grant: grant, created: created, expires: expires, isDisabled: isDisabled, owner: owner)
        return String(IssuedSecret.digest(rights.members.value.text).prefix(16))
    }

    /// It has `replaced` even if that is empty, which tells it from an earlier release's.
    var stored: String {
        var json = members
        let secrets = replaced.map {
            JSONValue.array([.text($0.hash), .number("\($0.until)"), .text($0.issuer)])
        }
        json.set("replaced", JSONValue.array(secrets))
        return json.value.text
    }

    /// Their order is part of ``revision``, which all nodes must agree on.
    private var members: JSONMembers {
        var json = JSONMembers()
        json.set("hash", .text(hash))
        json.set("grant", grant)
        json.set("invited", .boolean(isInvited))
        json.set("created", created)
        json.set("created_by", .text(createdBy))
        if let renewed { json.set("renewed", renewed) }
        if let renewedBy { json.set("renewed_by", .text(renewedBy)) }
        if let promotedBy { json.set("promoted_by", .text(promotedBy)) }
        if let expires { json.set("expires", expires) }
        if isDisabled { json.set("disabled", .boolean(true)) }
        if let owner { json.set("owner", .text(owner)) }
        if !formerOwners.isEmpty { json.set("former_owners", formerOwners.map(JSONValue.text)) }
        return json
    }

    /// Reads it as an entry of the credentials file, so that both have one validation.
    func credential(_ kind: AccessRecords.Kind, named name: String, tenantsNeeded: Bool)
        throws(ConfigError) -> Credential
    {
        let hashKey = kind == .user ? "password_bcrypt" : "token_sha256"
        let login: Grant.Members = [(kind.rawValue, .text(name)), (hashKey, .text(hash))]
        let entry = JSONValue.members(login + (grant.object ?? []))
        let node = try ConfigNode(parsing: entry.text, file: "", example: "{}", hasSecrets: true)
        var credential = try CredentialsFile.credential(node, tenantsNeeded: tenantsNeeded)
        credential.identity.expires = expires
        credential.identity.owner = owner
        credential.isDisabled = isDisabled
        return credential
    }
}

extension StoredCredential {
    /// Without its hash or grant, an entry fails its validation.
    init(id: String, stored text: String) throws {
        let json = try JSONValue(parsing: text)
        self.init(
            hash: json["hash"]?.string ?? "", grant: json["grant"] ?? .members([]),
            isInvited: json["invited"] == .boolean(true), created: json["created"]?.integer ?? 0,
            createdBy: json["created_by"]?.string ?? "", renewed: json["renewed"]?.integer,
            renewedBy: json["renewed_by"]?.string, promotedBy: json["promoted_by"]?.string)
        replaced = (json["replaced"]?.array ?? []).map {
            Replaced(
                hash: $0[0]?.string ?? "", until: $0[1]?.integer ?? 0, issuer: $0[2]?.string ?? "")
        }
        // An invalid restriction must not read as an absent one.
        expires = json["expires"].map { $0.integer ?? 0 }
        isDisabled = json["disabled"] != nil
        owner = json["owner"].map { $0.string ?? "" }
        formerOwners = (json["former_owners"]?.array ?? []).compactMap(\.string)
    }
}
