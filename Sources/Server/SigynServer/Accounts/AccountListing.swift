import LogModel
import LokiAPI
import ServerConfig
import StoreAdmin
import TenantData

/// Describes the users and tokens of the file and the catalog, without their hashes.
struct AccountListing {
    private let file: Credentials
    private let accounts: [String: Account]
    /// By user.
    private let logins: [String: [Session]]
    /// The users whose invitation has neither expired nor been revoked.
    private let invitees: Set<String>
    /// By the secret's ID.
    private let uses: [String: SecretUse]
    /// The last use and the last rejected push of any secret, by name.
    private let lastUses: [String: Timestamp]
    private let rejections: [String: Timestamp]
    private let tenantsNeeded: Bool
    private let now: Timestamp

    init(_ call: Call) throws(APIError) {
        let services = try call.ready()
        let snapshot = services.accounts.snapshot
        let now = services.clock.now()
        let current = snapshot.sessions.values.filter { $0.expires > now }
        file = call.server.access.fileCredentials
        accounts = snapshot.accounts
        logins = Dictionary(grouping: current.filter { $0.purpose == .login }, by: \.user)
        invitees = Set(current.filter { $0.purpose == .invitation }.map(\.user))
        uses = services.accounts.uses.all
        lastUses = Dictionary(uses.values.map { ($0.name, $0.used) }, uniquingKeysWith: max)
        rejections = Dictionary(uses.values.map { ($0.name, $0.rejected) }, uniquingKeysWith: max)
        tenantsNeeded = services.config.authEnabled
        self.now = now
    }

    /// Sorted by name.
    func entries(of kind: AccessRecords.Kind) -> [JSONValue] {
        var entries = (kind == .user ? Array(file.users.values) : file.tokens).map { credential in
            var members = head(credential.name, source: "file")
            members += Grant.members(of: credential.identity, tenantsNeeded: tenantsNeeded)
            if kind == .user { members += state(of: credential, isInvited: false) }
            members += time("last_used", lastUse(of: [credential]))
            members += time("last_rejected", rejections[credential.name])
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
            let hasLink =
                stored.isInvited && invitees.contains(account.name)
                && !account.hasIssuerLostRights(among: accounts, at: now)
            members.append(("link_works", .boolean(hasLink)))
            members.append(("disabled", .boolean(stored.isDisabled)))
            members += Departure(of: account.name, among: Array(accounts.values)).members
        } else {
            members += ownerAndRotation(of: account)
        }
        members.append(("created", .text(RFC3339.shortestText(stored.created))))
        members.append(("created_by", .text(stored.createdBy)))
        let secrets = account.credentials(among: accounts)
        // A removed credential may have had the same name.
        for (member, times) in [("last_used", lastUses), ("last_rejected", rejections)] {
            members += time(member, times[account.name].flatMap { $0 >= stored.created ? $0 : nil })
        }
        members += time("expires", stored.expires)
        members.append(("expired", .boolean(secrets.first?.hasExpired(at: now) == true)))
        members.append(("revision", .text(stored.revision)))
        let shadowed = "auth.credentials_file has an entry of the same name, which applies instead"
        if let problem = file.names.contains(account.name) ? shadowed : account.problem {
            members.append(("problem", .text(problem)))
        }
        return members
    }

    private func ownerAndRotation(of token: Account) -> Grant.Members {
        var members: Grant.Members = []
        if let owner = token.stored.owner {
            let isLimited = token.isLimitedByOwner(among: accounts)
            members = [("owner", .text(owner)), ("limited_by_owner", .boolean(isLimited))]
        }
        guard let rotated = token.stored.renewed else { return members }
        members += time("rotated", rotated) + [("rotated_by", .text(token.stored.issuer))]
        let working = token.replaced.filter { !$0.hasExpired(at: now) }
        members += time("overlap_until", working.compactMap(\.identity.expires).max())
        let used = lastUse(of: working).flatMap { $0 > rotated ? $0 : nil }
        return members + time("overlap_last_used", used)
    }

    private func lastUse(of secrets: [Credential]) -> Timestamp? {
        secrets.compactMap { uses[$0.secretID]?.used }.max()
    }

    /// Returns no member for nil or 0.
    private func time(_ name: String, _ time: Timestamp?) -> Grant.Members {
        guard let time, time > 0 else { return [] }
        return [(name, .text(RFC3339.text(time)))]
    }

    private func head(_ name: String, source: String) -> Grant.Members {
        [("name", .text(name)), ("source", .text(source))]
    }

    private func state(of user: Credential?, isInvited: Bool) -> Grant.Members {
        let count = user.flatMap { user in logins[user.name]?.count { $0.belongs(to: user) } }
        return [("invited", .boolean(isInvited)), ("sessions", .number("\(count ?? 0)"))]
    }
}
