import LogModel
import StoreAdmin

/// What ends, and what stays, when a user is removed or disabled.
struct Departure: Sendable {
    let user: String
    /// These end. All lists are sorted names.
    let personalTokens: [String]
    /// The users whose open invitation ends, because the leaver has seen its link.
    let invitations: [String]
    /// These stay, although the leaver may know their secrets.
    let serviceTokens: [String]
    /// The personal tokens of other users, which stay as well.
    let otherTokens: [String]
    /// The administrators whom the leaver has added or promoted, or whose password they have reset.
    let administrators: [String]

    init(of user: String, among all: [Account]) {
        let tokens = all.filter { $0.kind == .token }
        let others = all.filter { $0.kind == .user && $0.name != user }
        // The leaver may also have acted through a service token that they created.
        var names: Set<String> = [user]
        func isIssued(_ account: Account) -> Bool {
            !names.isDisjoint(with: account.stored.issuers)
        }
        var count = 0
        while exchange(&count, with: names.count) != names.count {
            let found = tokens.filter { $0.stored.owner == nil && isIssued($0) }
            names.formUnion(found.map(\.name))
        }
        func list(_ accounts: [Account], where matches: (Account) -> Bool) -> [String] {
            accounts.filter(matches).map(\.name).sorted()
        }
        self.user = user
        serviceTokens = names.subtracting([user]).sorted()
        personalTokens = list(tokens) { $0.stored.owner == user }
        otherTokens = list(tokens) { $0.stored.owner ?? user != user && isIssued($0) }
        let ended = list(others) { $0.stored.isInvited && $0.stored.issuer == user }
        invitations = ended
        administrators = list(others) {
            $0.isAdministrator && !$0.stored.isDisabled && isIssued($0) && !ended.contains($0.name)
        }
    }

    func ends(_ session: Session) -> Bool {
        session.user == user || session.purpose == .invitation && invitations.contains(session.user)
    }

    var members: Grant.Members {
        [
            ("personal_tokens", Grant.texts(personalTokens)),
            ("service_tokens", Grant.texts(serviceTokens)),
            ("other_tokens", Grant.texts(otherTokens)),
            ("invitations", Grant.texts(invitations)),
            ("administrators", Grant.texts(administrators)),
        ]
    }

    /// The sentences for the administrator.
    var warnings: [String] {
        let sentences = [
            (personalTokens, "the personal tokens of \(user) are revoked"),
            (invitations, "the invitations that \(user) issued are revoked; issue new links for"),
            (
                serviceTokens,
                "the service tokens that \(user) created, rotated or owned still work; "
                    + "if \(user) may have kept their secrets, revoke them, "
                    + "or rotate them without an overlap"
            ),
            (
                otherTokens,
                "\(user) also created, rotated or owned personal tokens of other users, "
                    + "which still work; revoke or rotate them too"
            ),
            (
                administrators,
                "\(user) added, promoted or reset these administrators, who keep their access; "
                    + "check that you know each of them"
            ),
        ]
        return sentences.filter { !$0.0.isEmpty }.map { "\($1): \($0.joined(separator: ", "))" }
    }
}
