import LogModel
import Logging
import ServerConfig

/// Turns the provider's tokens into a user. Claims come from the ID token, the access token and the UserInfo endpoint.
struct UserResolver: Sendable {
    let issuer: Issuer
    let userInfo: UserInfo
    private let receipts: Receipts
    private let config: Config.OIDC
    private let clock: WallClock

    init(_ config: Config.OIDC, issuer: Issuer, clock: WallClock, log: Logger) {
        self.config = config
        self.issuer = issuer
        self.clock = clock
        userInfo = UserInfo(config, issuer: issuer, clock: clock, log: log)
        receipts = Receipts(config)
    }

    // MARK: Requests

    /// One valid token is enough: an access token may be opaque, or meant for another service. Returns nil if neither is a JSON Web Token.
    func user(idToken: String?, accessToken: String?, roles: Roles) async throws(AccessRefusal) -> User? {
        let (id, access) = (idToken.flatMap(SignedToken.init), accessToken.flatMap(SignedToken.init))
        var valid: [VerifiedClaims] = []
        var refusal: AccessRefusal?
        for token in [id, access].compactMap(\.self) {
            let clients = valid.first.flatMap { token.claims.isAbout($0.claims.subject) ? $0.application.ids : nil } ?? []
            do throws(AccessRefusal) { valid.append(try await issuer.verify(token, orIssuedTo: clients)) } catch {
                refusal = refusal ?? error
            }
        }
        guard let first = valid.first else {
            if let refusal { throw refusal }
            return nil
        }
        var user = User(sources: valid.filter { $0.claims.isAbout(first.claims.subject) })
        if user.sources.count < valid.count {
            // Entra has a subject for each audience.
            return roles.matching(user).isEmpty ? User(sources: [valid[1]]) : user
        }
        guard let accessToken else { return user }
        let isOwn =
            if let id, first.token == id.text { Self.belongs(accessToken, to: id, first.application) } else { first.claims.isAccessToken }
        if isOwn { await addUserInfo(of: Secret(accessToken), to: &user, roles: roles) }
        return user
    }

    func user(_ pair: TokenPair, roles: Roles) async throws(AccessRefusal) -> User? {
        guard pair.hasReceipt else {
            return try await user(idToken: pair.proof.revealed, accessToken: pair.accessToken.revealed, roles: roles)
        }
        let expires = try await receipts.check(pair, now: clock.now())
        if let verified = await verified(pair.accessToken.revealed, issuedTo: config.clientIDs) {
            var user = User(sources: [verified])
            await addUserInfo(of: pair.accessToken, to: &user, roles: roles)
            return user
        }
        switch await userInfo.claims(of: pair.accessToken, expires: expires) {
        case .success(let claims?) where !claims.subject.isEmpty:
            let application = Application(ids: config.clientIDs, isSigyn: true)
            return User(sources: [VerifiedClaims(claims: claims, expires: expires, application: application)])
        case .success: throw .invalidToken("the identity provider returned neither an ID token nor UserInfo")
        case .failure(let error): throw .noUserInfo(error)
        }
    }

    /// Returns the claims of an access token that accompanies another proof; nil if it is opaque or invalid.
    func verified(_ accessToken: String, issuedTo clients: Set<String>) async -> VerifiedClaims? {
        guard let token = SignedToken(accessToken) else { return nil }
        do throws(AccessRefusal) { return try await issuer.verify(token, orIssuedTo: clients) } catch { return nil }
    }

    /// UserInfo has the claims that the access token's client is given, so another client's token must not be used.
    private static func belongs(_ accessToken: String, to idToken: SignedToken, _ application: Application) -> Bool {
        if let client = SignedToken(accessToken)?.claims.client { return application.ids.contains(client) }
        // OpenID Connect Core, section 3.1.3.8.
        guard let expected = idToken.claims["at_hash"]?.string, let hash = CryptoHash(rawValue: "SHA" + idToken.algorithm.suffix(3)) else {
            return true
        }
        let digest = hash.digest(Array(accessToken.utf8))
        return Base64.decoded(expected.utf8) == Array(digest.prefix(digest.count / 2))
    }

    /// Does nothing if the tokens have all claims that matter.
    private func addUserInfo(of accessToken: Secret, to user: inout User, roles: Roles) async {
        let lacksName = !config.nameClaim.isEmpty && user.lacks(config.nameClaim)
        guard lacksName || roles.needMoreClaims(of: user) else { return }
        let first = user.sources[0]
        switch await userInfo.claims(of: accessToken, expires: first.expires) {
        case .success(let claims?) where first.claims.isAbout(claims.subject):
            user.sources.append(VerifiedClaims(claims: claims, expires: first.expires, application: first.application))
        case .success: break
        case .failure(let error): user.userInfoFailure = error
        }
    }

    // MARK: Signing in

    /// Returns the bearer token for the UI or logq: a single token if that yields the same user and roles, and otherwise a pair.
    func bearerToken(for tokens: OAuthClient.Tokens, roles: Roles) async throws(AccessRefusal) -> (text: Secret, expires: Timestamp) {
        let expires = tokens.expires
        let proof: Secret
        if let idToken = tokens.idToken?.token {
            if tokens.accessToken.isEmpty { return (idToken, expires) }
            proof = idToken
        } else {
            proof = try await receipts.receipt(for: tokens.accessToken, expires: expires)
        }
        let pair = TokenPair(proof: proof, accessToken: tokens.accessToken)
        let whole: User?
        do throws(AccessRefusal) { whole = try await user(pair, roles: roles) } catch {
            // The code or the previous refresh token is used up, so an outage must not discard the new tokens.
            guard error.reason == .busy else { throw error }
            whole = nil
        }
        guard let whole, whole.userInfoFailure == nil else { return (pair.text, expires) }
        for source in whole.sources {
            let alone = User(sources: [source])
            let isSameUser = alone.subject == whole.subject && alone.name(by: config.nameClaim) == whole.name(by: config.nameClaim)
            if let token = source.token, isSameUser, roles.matching(alone) == roles.matching(whole) { return (token, source.expires) }
        }
        return (pair.text, min(expires, whole.expires))
    }
}
