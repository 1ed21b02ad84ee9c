import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import StoreAdmin
import TenantData
import WorkScheduling

/// The administrator's routes that users and tokens have in common. A name is always in the path,
/// so the audit record that precedes a change has it.
struct AccountRoutes {
    static let all =
        (Self(kind: .user).routes + Self(kind: .token).routes + UserRoutes.all + TokenRoutes.all)
        .needing(.management).auditingChanges(as: .credential)

    let kind: AccessRecords.Kind

    private var keys: [String] {
        ["role"] + CredentialsFile.grantKeys + ["expires"] + (kind == .token ? ["owner"] : [])
    }

    private var routes: [Route] {
        let path = "/sigyn/api/v1/\(kind)s"
        return [
            Route(path, [.get], .admin, .open) { try await list($0) },
            Route("\(path)/*", [.post, .put, .delete], .admin, .open) { call in
                if call.request.method == .post { return try await create(call) }
                if call.request.method == .put { return try await replaceGrant(call) }
                return try await remove(call)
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
        let request = try call.accountRequest(keys: keys + (kind == .user ? ["password"] : []))
        let grant = try grant(request, call)
        let terms = try AccountTerms(request, access: call.server.access)
        let editor = try AccountEditor(call, kind, named: call.name)
        var warnings = call.closingWarnings + Grant.warnings(of: grant)
        if kind == .user, let other = call.server.access.user(typedAs: call.name) {
            warnings.append("the name differs only in case from that of the user \(other.name)")
        }
        let token = kind == .token ? IssuedSecret.token.generate() : nil
        let hash =
            if let token { IssuedSecret.digest(token.revealed) } else {
                try await editor.hash(password: request["password"])
            }
        let (account, _) = try await editor.store { existing throws(APIError) in
            if existing != nil {
                throw APIError(409, "a \(kind) \(quoted: call.name) already exists\n")
            }
            var stored = editor.blank
            stored.hash = hash
            stored.grant = grant
            stored.isInvited = kind == .user && request["password"] == nil
            try terms.apply(to: &stored)
            return stored
        }
        let invitation = try await PasswordRoutes.invitation(of: account, call)
        let secret = token.map { [("token", JSONValue.text($0.revealed))] } ?? invitation
        return try call.reply(about: account, adding: secret, warnings: warnings)
    }

    private func replaceGrant(_ call: Call) async throws -> Reply {
        let request = try call.accountRequest(keys: keys + ["revision"])
        let grant = try grant(request, call)
        let terms = try AccountTerms(request, access: call.server.access)
        let editor = try AccountEditor(call, kind, named: call.name)
        let (account, _) = try await editor.update { stored throws(APIError) in
            try terms.apply(to: &stored)
            let before = Account(kind, call.name, stored, in: editor.accounts.config)
            stored.grant = grant
            let after = Account(kind, call.name, stored, in: editor.accounts.config)
            if kind == .user && after.isAdministrator && !before.isAdministrator {
                stored.promotedBy = call.scope.identity.author
            }
        }
        return try call.reply(about: account, warnings: Grant.warnings(of: grant))
    }

    private func remove(_ call: Call) async throws -> Reply {
        let wantsReport = try call.wantsReport
        let outcome = try await AccountEditor(call, kind, named: call.name).apply { _ in nil }
        if wantsReport, let departure = outcome.departure {
            return UserRoutes.report(departure, call)
        }
        return call.removalReply(reporting: wantsReport)
    }

    private func grant(_ request: JSONValue, _ call: Call) throws(APIError) -> JSONValue {
        let tenantsNeeded = call.server.loaded.config.authEnabled
        return .members(try Grant.members(of: request, tenantsNeeded: tenantsNeeded))
    }
}
