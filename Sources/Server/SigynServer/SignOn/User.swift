import LogModel

/// The OAuth client that a token was issued for.
struct Application: Hashable, Sendable {
    let ids: Set<String>
    /// False for Grafana and other clients, whose `roles` claim names their own roles.
    let isSigyn: Bool
}

/// What the provider says about one user: the claims of their tokens, and of the UserInfo endpoint.
struct User: Sendable {
    private static let nameClaims = ["preferred_username", "email", "upn", "cognito:username", "username"]

    /// Never empty. The first has the user's subject.
    var sources: [VerifiedClaims]
    /// Set if claims may be missing because the UserInfo endpoint has failed.
    var userInfoFailure: ProviderError?
    /// Whether anyone can get an account at the provider.
    var hasPublicIssuer = false

    var subject: String { sources[0].claims.subject }
    var expires: Timestamp { sources.map(\.expires).reduce(.max, min) }
    var applications: Set<Application> { Set(sources.map(\.application)) }

    /// - Parameter claim: `oidc.name_claim`.
    func name(by claim: String) -> String {
        let names = (claim.isEmpty ? Self.nameClaims : [claim]).flatMap { values($0) }
        return names.first { !$0.isEmpty } ?? subject
    }

    /// - Parameter application: only its tokens count; nil for all.
    func values(_ name: String, for application: Application? = nil) -> [String] {
        let claims = sources.filter { application == nil || $0.application == application }.map(\.claims)
        guard name == "email" || name == "email_verified" else { return claims.flatMap { $0.values(name) } }
        // Users can often enter any address, so one denial outweighs all other sources.
        let flags = sources.flatMap { $0.claims.values("email_verified") }
        if flags.contains(where: { !["true", "1"].contains($0.lowercased()) }) { return name == "email" ? [] : ["false"] }
        // An access token without the flag does not count, or leaving out the ID token would hide the denial.
        return claims.filter { !$0.isAccessToken || !$0.values("email_verified").isEmpty }.flatMap { $0.values(name) }
    }

    func lacks(_ claim: String) -> Bool { sources.allSatisfy { $0.claims.values(claim).isEmpty } }
}
