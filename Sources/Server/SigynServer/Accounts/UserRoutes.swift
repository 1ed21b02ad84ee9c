import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import StoreAdmin
import TenantData
import WorkScheduling

/// The administrator's routes that only users have.
enum UserRoutes {
    private static let path = "/sigyn/api/v1/users/*/"

    static let all = [
        Route(path + "reset", [.post], .admin, .open) { try await reset($0) },
        Route(path + "disable", [.post], .admin, .open) { try await disable($0) },
        Route(path + "enable", [.post], .admin, .open) { try await enable($0) },
        Route(path + "sessions", [.delete], .admin, .open) { try await signOut($0) },
    ]

    static func report(_ departure: Departure, _ call: Call) -> Reply {
        let warnings = departure.warnings + call.backupWarnings
        return .uncached(departure.members + [("warnings", Grant.texts(warnings))])
    }

    /// Replaces the password with an invitation.
    private static func reset(_ call: Call) async throws -> Reply {
        let editor = try AccountEditor(call, .user, named: call.name)
        let isOnlyForInvited = try call.form()["if_invited"] == "true"
        let hash = try await editor.hash(password: nil)
        let now = editor.accounts.clock.now()
        let (account, _) = try await editor.update { stored throws(APIError) in
            try requireActive(stored, named: call.name, at: now)
            if isOnlyForInvited && !stored.isInvited {
                throw APIError(409, "the user \(quoted: call.name) has already chosen a password\n")
            }
            stored.hash = hash
            stored.isInvited = true
            stored.renewed = now
            stored.renewedBy = call.scope.identity.author
        }
        let link = try await PasswordRoutes.invitation(of: account, call)
        return try call.reply(about: account, adding: link)
    }

    /// A new password would not let the user in.
    static func requireActive(_ user: StoredCredential, named name: String, at now: Timestamp)
        throws(APIError)
    {
        guard user.isDisabled || user.expires ?? .max <= now else { return }
        let state = user.isDisabled ? "is disabled" : "has expired"
        throw APIError(409, "cannot reset the password: the user \(quoted: name) \(state)\n")
    }

    private static func disable(_ call: Call) async throws -> Reply {
        let editor = try AccountEditor(call, .user, named: call.name)
        let outcome = try await editor.apply { existing throws(APIError) in
            guard var stored = existing else { throw editor.notFound }
            stored.isDisabled = true
            return stored
        }
        guard let departure = outcome.departure else {
            preconditionFailure("disabling a user is a departure")
        }
        return report(departure, call)
    }

    private static func enable(_ call: Call) async throws -> Reply {
        let editor = try AccountEditor(call, .user, named: call.name)
        let (account, user) = try await editor.update { $0.isDisabled = false }
        var warnings: [String] = []
        if user.hasExpired(at: editor.accounts.clock.now()) {
            warnings.append("\(user.name) cannot sign in until their end date is extended")
        }
        if account.stored.isInvited {
            warnings.append("\(user.name) has no password: reset it to get a new link")
        }
        return try call.reply(about: account, warnings: warnings)
    }

    private static func signOut(_ call: Call) async throws -> Reply {
        let name = call.name
        let editor = try AccountEditor(call, .user, named: name)
        try await editor.accounts.endSessions { $0.user == name && $0.purpose == .login }
        if call.server.access.user(named: name) == nil { throw editor.notFound }
        return Reply(.noContent)
    }
}
