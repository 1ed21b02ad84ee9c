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
    private let legacyTokens: [String]

    init(of user: String, among all: [Account]) {
        let tokens = all.filter { $0.kind == .token }
        let personal = tokens.filter { $0.stored.owner == user }.map(\.name)
        // The leaver may also have acted through a token that they created.
        var names: Set<String> = [user]
        var known: [String] = []
        repeat {
            known = tokens.filter { token in
                let creators = [token.stored.createdBy, token.stored.issuer]
                return token.stored.owner == nil && !names.contains(token.name)
                    && !names.isDisjoint(with: creators)
            }.map(\.name)
            names.formUnion(known)
        } while !known.isEmpty
        self.user = user
        personalTokens = personal.sorted()
        serviceTokens = names.subtracting([user]).sorted()
        invitations = all.filter { $0.stored.isInvited && $0.name != user }
            .filter { $0.stored.issuer == user }.map(\.name).sorted()
        legacyTokens = tokens.filter { $0.isLegacyInitToken && !names.contains($0.name) }
            .map(\.name).sorted()
    }

    func ends(_ session: Session) -> Bool {
        session.user == user || session.purpose == .invitation && invitations.contains(session.user)
    }

    var tokenMembers: Grant.Members {
        [
            ("personal_tokens", Grant.texts(personalTokens)),
            ("service_tokens", Grant.texts(serviceTokens)),
        ]
    }

    /// The sentences for the administrator.
    var warnings: [String] {
        let sentences = [
            (personalTokens, "the personal tokens of \(user) are revoked"),
            (invitations, "the invitations that \(user) issued are revoked; issue new links for"),
            (
                serviceTokens,
                "the service tokens that \(user) created or rotated still work; "
                    + "rotate or remove them if \(user) may have kept their secrets"
            ),
            (
                legacyTokens,
                "these administrator's tokens from an earlier `sigyn init` belong to nobody, "
                    + "and still work; remove them if \(user) ran that command"
            ),
        ]
        return sentences.filter { !$0.0.isEmpty }.map { "\($1): \($0.joined(separator: ", "))" }
    }
}
