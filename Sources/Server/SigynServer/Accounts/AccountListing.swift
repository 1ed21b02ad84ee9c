import LogModel
import LokiAPI
import ServerConfig
import StoreAdmin

/// Describes the users and tokens of the file and the catalog, without their hashes.
struct AccountListing {
    private let file: Credentials
    private let accounts: [String: Account]
    /// By user.
    private let logins: [String: [Session]]
    private let tenantsNeeded: Bool

    init(_ call: Call) throws(APIError) {
        let services = try call.ready()
        let snapshot = services.accounts.snapshot
        let now = services.clock.now()
        let current = snapshot.sessions.values.filter { $0.purpose == .login && $0.expires > now }
        file = call.server.access.fileCredentials
        accounts = snapshot.accounts
        logins = Dictionary(grouping: current, by: \.user)
        tenantsNeeded = services.config.authEnabled
    }

    /// Sorted by name.
    func entries(of kind: AccessRecords.Kind) -> [JSONValue] {
        var entries = (kind == .user ? Array(file.users.values) : file.tokens).map { credential in
            var members = head(credential.name, source: "file")
            members += Grant.members(of: credential.identity, tenantsNeeded: tenantsNeeded)
            if kind == .user { members += state(of: credential, isInvited: false) }
            return (credential.name, members)
        }
        entries += accounts.values.filter { $0.kind == kind }.map { ($0.name, members(of: $0)) }
        return entries.sorted { $0.0 < $1.0 }.map { .members($0.1) }
    }

    func members(of account: Account) -> Grant.Members {
        let stored = account.stored
        var members = head(account.name, source: "catalog")
        if let credential = account.credential {
            members += Grant.members(of: credential.identity, tenantsNeeded: tenantsNeeded)
        } else {
            members += [("role", .null), ("rights", stored.grant["rights"] ?? .array([]))]
            members += (stored.grant.object ?? []).filter { $0.name != "rights" }
        }
        if account.kind == .user {
            members += state(of: account.credential, isInvited: stored.isInvited)
        }
        members.append(("created", .text(RFC3339.shortestText(stored.created))))
        members.append(("created_by", .text(stored.createdBy)))
        let shadowed = "auth.credentials_file has an entry of the same name, which applies instead"
        if let problem = file.names.contains(account.name) ? shadowed : account.problem {
            members.append(("problem", .text(problem)))
        }
        return members
    }

    private func head(_ name: String, source: String) -> Grant.Members {
        [("name", .text(name)), ("source", .text(source))]
    }

    private func state(of user: Credential?, isInvited: Bool) -> Grant.Members {
        let count = user.flatMap { user in logins[user.name]?.count { $0.belongs(to: user) } }
        return [("invited", .boolean(isInvited)), ("sessions", .number("\(count ?? 0)"))]
    }
}
