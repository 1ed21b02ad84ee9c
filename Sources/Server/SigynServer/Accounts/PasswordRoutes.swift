import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import StoreAdmin
import TenantData
import WorkScheduling

/// The routes by which people choose a password, and sign in and out with it.
enum PasswordRoutes {
    static let all = [
        Route("/sigyn/api/v1/setup", [.get, .post], .admin, .open, needs: .link) { call in
            call.request.method == .get ? describeLink(call) : try await redeemLink(call)
        },
        Route("/sigyn/api/v1/password", [.post], .admin, .open, needs: .credential) { call in
            try await changePassword(call)
        },
    ].auditingChanges(as: .credential)

    // MARK: Steps of SignOnRoutes

    /// Returns nil unless the form has a user name.
    static func signIn(_ call: Call, _ form: FormValues) async throws -> Reply? {
        guard let name = form["username"] else { return nil }
        guard call.request.query.isEmpty else {
            throw APIError(400, "cannot sign in: send the form as the body, not in the URL\n")
        }
        let access = call.server.access
        _ = try call.ready()
        guard access.isOn else {
            throw APIError(404, "cannot sign in: the server has no authentication\n")
        }
        let user: Credential
        do { user = try await access.signIn(name, password: form["password"] ?? "") } catch {
            var record = AuditRecord(.refusal, at: call.gate)
            record.claimedIdentity = access.user(named: name)?.name ?? ""
            record.status = error.failedSignIn.status
            record.reason = error.reason.rawValue
            call.server.audit.add(record)
            throw error.failedSignIn
        }
        let reply = Reply.uncached(try await login(of: user, call))
        audit(user.identity, call)
        return reply
    }

    /// Returns nil unless the form has the secret of a session or a link.
    static func signOut(_ call: Call, _ form: FormValues) async throws -> Reply? {
        guard let secret = form["token"], let kind = IssuedSecret(of: secret), kind != .token else {
            return nil
        }
        let accounts = try call.ready().accounts
        if accounts.session(secret) == nil, await !accounts.refresh() {
            throw APIError(503, "cannot revoke the session: the catalog is unavailable\n")
        }
        if let session = accounts.session(secret) {
            try await accounts.endSessions { $0.digest == session.digest }
            audit(call.server.access.user(named: session.user)?.identity, call)
        }
        return .uncached([("url", .null), ("warnings", .array([]))])
    }

    private static func audit(_ identity: Identity?, _ call: Call) {
        var record = AuditRecord(.session, at: call.gate)
        record.identity = identity
        record.status = 200
        call.server.audit.add(record)
    }

    // MARK: Passwords

    private static func describeLink(_ call: Call) -> Reply {
        let identity = call.scope.identity
        return .uncached([
            ("user", identity == .setupLink ? .null : .text(identity.name)),
            ("open", .boolean(!call.server.access.isOn)),
            ("warnings", Grant.texts(call.closingWarnings)),
        ])
    }

    private static func redeemLink(_ call: Call) async throws -> Reply {
        let request = try call.accountRequest(keys: ["user", "password"])
        guard call.scope.identity == .setupLink else {
            return try await setOwnPassword(request, call)
        }
        let editor = try AccountEditor(call, .user, named: request["user"]?.string ?? "")
        let warnings = call.closingWarnings
        let hash = try await AccountEditor.hash(password: request["password"])
        let (account, user) = try await editor.store { existing in
            var stored = existing ?? editor.blank
            stored.hash = hash
            stored.grant = .members(Grant.administrator)
            stored.isInvited = request["password"] == nil
            return stored
        }
        let members = try await login(of: user, call) + invitation(of: account, call)
        // Last, so that the link can be used again after a failure.
        try await editor.accounts.endSessions { $0.purpose == .setup }
        return .uncached(members + [("warnings", Grant.texts(warnings))])
    }

    private static func changePassword(_ call: Call) async throws -> Reply {
        let request = try call.accountRequest(keys: ["current_password", "password"])
        let identity = call.scope.identity
        guard call.server.access.isManagedUser(identity) else {
            let remedy =
                "sign in as a user that is not from auth.credentials_file or single sign-on"
            throw APIError(409, "cannot change the password of this credential: \(remedy)\n")
        }
        let current = request["current_password"]?.string ?? ""
        do { _ = try await call.server.access.signIn(identity.name, password: current) } catch {
            throw error == .wrong ? APIError(400, "the current password is wrong\n") : error.error
        }
        return try await setOwnPassword(request, call)
    }

    /// The new hash ends the user's sessions and invitations.
    private static func setOwnPassword(_ request: JSONValue, _ call: Call) async throws -> Reply {
        let hash = try await AccountEditor.hash(password: request["password"] ?? .null)
        let editor = try AccountEditor(call, .user, named: call.scope.identity.name)
        let (_, user) = try await editor.update { stored in
            stored.hash = hash
            stored.isInvited = false
        }
        do { return .uncached(try await login(of: user, call) + [("warnings", .array([]))]) } catch
        {
            throw APIError(error.status, "the password is changed, but " + error.message)
        }
    }

    /// Returns the members of a link for a user without a password.
    static func invitation(of account: Account, _ call: Call) async throws -> Grant.Members {
        guard account.stored.isInvited, let user = account.credential else { return [] }
        do {
            let secret = try await call.ready().accounts.startSession(.invitation, of: user)
            let url = HostAccess(call.server.loaded.config).publicURL.map(JSONValue.text)
            return [("link", .text(IssuedSecret.fragment(secret))), ("server_url", url ?? .null)]
        } catch {
            throw APIError(error.status, "the user is stored, but needs a reset: " + error.message)
        }
    }

    /// Returns the members with which single sign-on responds.
    private static func login(of user: Credential, _ call: Call) async throws(APIError)
        -> Grant.Members
    {
        let secret = try await call.ready().accounts.startSession(.login, of: user)
        let seconds = Session.Purpose.login.lifetime / .nanosecondsPerSecond
        return [
            ("token", .text(secret.revealed)), ("expiresSeconds", .number("\(seconds)")),
            ("refreshToken", .text("")), ("name", .text(user.name)),
        ]
    }
}
