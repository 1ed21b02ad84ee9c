import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import StoreAdmin
import TenantData
import WorkScheduling

/// The administrator's routes for users and tokens. A name is always in the path, so the audit
/// record that precedes a change has it.
struct AccountRoutes {
    static let all = (Self(kind: .user).routes + Self(kind: .token).routes + [sessions])
        .needing(.management).auditingChanges(as: .credential)

    private static let grantKeys = ["role"] + CredentialsFile.grantKeys
    private static let sessions = Route("/sigyn/api/v1/users/*/sessions", [.delete], .admin, .open)
    {
        try await signOut($0)
    }

    let kind: AccessRecords.Kind

    private var routes: [Route] {
        let path = "/sigyn/api/v1/\(kind)s"
        let renewal = kind == .user ? "reset" : "rotate"
        return [
            Route(path, [.get], .admin, .open) { try await list($0) },
            Route("\(path)/*/\(renewal)", [.post], .admin, .open) { try await renew($0) },
            Route("\(path)/*", [.post, .put, .delete], .admin, .open) { call in
                if call.request.method == .post { return try await create(call) }
                if call.request.method == .put { return try await replaceGrant(call) }
                try await AccountEditor(call, kind, named: call.name).remove()
                return Reply(.noContent)
            },
        ]
    }

    private func list(_ call: Call) async throws -> Reply {
        let isCurrent = try await call.ready().documents.follow()
        let stale = "the catalog is unavailable, so recent changes may be missing"
        let entries = try AccountListing(call).entries(of: kind)
        return .uncached([
            ("\(kind)s", .array(entries)), ("warnings", Grant.texts(isCurrent ? [] : [stale])),
        ])
    }

    private func create(_ call: Call) async throws -> Reply {
        let keys = Self.grantKeys + (kind == .user ? ["password"] : [])
        let request = try call.accountRequest(keys: keys)
        let grant = try grant(request, call)
        let editor = try AccountEditor(call, kind, named: call.name)
        let warnings = call.closingWarnings + Grant.warnings(of: grant)
        let (hash, token) = try await newSecret(password: request["password"])
        let (account, _) = try await editor.store { existing throws(APIError) in
            if existing != nil {
                throw APIError(409, "a \(kind) \(quoted: call.name) already exists\n")
            }
            var stored = editor.blank
            stored.hash = hash
            stored.grant = grant
            stored.isInvited = kind == .user && request["password"] == nil
            return stored
        }
        return try await reveal(account, token: token, warnings: warnings, call)
    }

    private func replaceGrant(_ call: Call) async throws -> Reply {
        let grant = try grant(call.accountRequest(keys: Self.grantKeys), call)
        let editor = try AccountEditor(call, kind, named: call.name)
        let (account, _) = try await editor.update { $0.grant = grant }
        let members = try AccountListing(call).members(of: account)
        return .uncached(members + [("warnings", Grant.texts(Grant.warnings(of: grant)))])
    }

    /// Replaces a token, or a user's password with an invitation.
    private func renew(_ call: Call) async throws -> Reply {
        let (hash, token) = try await newSecret(password: nil)
        let (account, _) = try await AccountEditor(call, kind, named: call.name).update { stored in
            stored.hash = hash
            stored.isInvited = kind == .user
        }
        return try await reveal(account, token: token, warnings: [], call)
    }

    private static func signOut(_ call: Call) async throws -> Reply {
        let name = call.name
        let editor = try AccountEditor(call, .user, named: name)
        try await editor.accounts.endSessions { $0.user == name && $0.purpose == .login }
        if call.server.access.user(named: name) == nil { throw editor.notFound }
        return Reply(.noContent)
    }

    private func grant(_ request: JSONValue, _ call: Call) throws(APIError) -> JSONValue {
        let tenantsNeeded = call.server.loaded.config.authEnabled
        return .members(try Grant.members(of: request, tenantsNeeded: tenantsNeeded))
    }

    private func newSecret(password: JSONValue?) async throws -> (hash: String, token: Secret?) {
        if kind == .user { return (try await AccountEditor.hash(password: password), nil) }
        let token = IssuedSecret.token.generate()
        return (IssuedSecret.digest(token.revealed), token)
    }

    /// Returns the only response that has the token or the invitation.
    private func reveal(_ account: Account, token: Secret?, warnings: [String], _ call: Call)
        async throws -> Reply
    {
        var members = try AccountListing(call).members(of: account)
        if let token { members.append(("token", .text(token.revealed))) }
        members += try await PasswordRoutes.invitation(of: account, call)
        return .uncached(members + [("warnings", Grant.texts(warnings))])
    }
}
