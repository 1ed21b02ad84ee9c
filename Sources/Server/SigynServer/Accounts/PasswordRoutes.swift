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
        do throws(AccessRefusal) {
            let client = call.gate.passwordClient
            user = try await access.signIn(name, password: form["password"] ?? "", from: client)
        } catch {
            var refusal = error
            refusal.error = error.failedSignIn
            var record = AuditRecord(.refusal, at: call.gate)
            record.claimedIdentity = access.user(typedAs: name)?.name ?? ""
            record.status = refusal.error.status
            record.reason = refusal.auditReason
            call.server.audit.add(record)
            return Reply(refusal)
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
            ("first", .boolean(!call.server.access.isSetUp)),
            ("warnings", Grant.texts(call.closingWarnings)),
        ])
    }

    private static func redeemLink(_ call: Call) async throws -> Reply {
        let request = try call.accountRequest(keys: ["user", "password"])
        guard call.scope.identity == .setupLink else {
            return try await setOwnPassword(request, call)
        }
        let typed = request["user"]?.string ?? ""
        let name = call.server.access.user(typedAs: typed)?.name ?? typed
        let editor = try AccountEditor(call, .user, named: name)
        var warnings = call.closingWarnings
        let hash = try await editor.hash(password: request["password"])
        let now = editor.accounts.clock.now()
        let (account, user) = try await editor.store { existing throws(APIError) in
            var stored = existing ?? editor.blank
            if existing == nil {
                stored.grant = .members(Grant.administrator)
            } else {
                try UserRoutes.requireActive(stored, named: name, at: now)
                stored.renewed = now
                stored.renewedBy = call.scope.identity.author
            }
            stored.hash = hash
            stored.isInvited = request["password"] == nil
            return stored
        }
        if !account.isAdministrator {
            warnings.append(
                "the password of \(name) is reset, and their rights are unchanged: \(name) is not "
                    + "an administrator. To create one, give a new name to a new setup link")
        }
        let members = try await loginAfterChange(of: user, call) + invitation(of: account, call)
        return .uncached(members + [("warnings", Grant.texts(warnings + call.backupWarnings))])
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
        // Strangers at the same address must not keep a signed-in user from changing it.
        let client = PasswordClient(address: "a signed-in client")
        do throws(AccessRefusal) {
            _ = try await call.server.access.signIn(identity.name, password: current, from: client)
        } catch {
            if error == .wrong { throw APIError(400, "the current password is wrong\n") }
            return Reply(error)
        }
        return try await setOwnPassword(request, call)
    }

    /// The new hash ends the user's sessions and invitations.
    private static func setOwnPassword(_ request: JSONValue, _ call: Call) async throws -> Reply {
        let editor = try AccountEditor(call, .user, named: call.scope.identity.name)
        let hash = try await editor.hash(password: request["password"] ?? .null)
        let (_, user) = try await editor.update { stored in
            stored.hash = hash
            stored.isInvited = false
        }
        let members = try await loginAfterChange(of: user, call)
        return .uncached(members + [("warnings", Grant.texts(call.backupWarnings))])
    }

    private static func loginAfterChange(of user: Credential, _ call: Call) async throws(APIError)
        -> Grant.Members
    {
        do { return try await login(of: user, call) } catch {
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
        let accounts = try call.ready().accounts
        let secret = try await accounts.startSession(.login, of: user)
        accounts.uses.noteUse(of: user, at: accounts.clock.now())
        let seconds = Session.Purpose.login.lifetime / .nanosecondsPerSecond
        return [
            ("token", .text(secret.revealed)), ("expiresSeconds", .number("\(seconds)")),
            ("refreshToken", .text("")), ("name", .text(user.name)),
        ]
    }
}
