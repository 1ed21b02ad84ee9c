import LogModel
import Logging
import ServerConfig
import ServerSupport
import Synchronization

/// The configured OpenID Connect provider: finds its endpoints and keys, and verifies its tokens.
final class Issuer: Sendable {
    /// A fresh token of a provider whose clock is ahead must work.
    private static let notBeforeLeeway: Int64 = 60 * .nanosecondsPerSecond
    private static let retryInterval: Int64 = 10 * .nanosecondsPerSecond
    private static let fetchBurst = 3

    let url: String
    let keys: KeyCache
    private let config: Config.OIDC
    private let clock: WallClock
    private let connection: ProviderConnection
    private let discovered = Mutex<ProviderMetadata?>(nil)

    init(_ config: Config.OIDC, directory: String, clock: WallClock, log: Logger) {
        self.config = config
        self.clock = clock
        url = ProviderMetadata.normalized(config.issuer)
        connection = ProviderConnection(caFile: config.caFile, connectionsMax: 1)
        let file = KeyFile(path: directory + "/oidc-keys.json", source: url)
        keys = KeyCache(file: file, update: .replace, burst: Self.fetchBurst, clock: clock, log: log)
    }

    /// Fetches the keys now and at intervals, for as long as the issuer exists.
    func start() {
        keys.allowSaving()
        PeriodicTask().start(after: 0) { [weak self] in
            self.map { Blocking.wait(for: $0.refreshKeys) }
        }
    }

    /// Returns the time until the next refresh.
    private func refreshKeys() async -> Int64 {
        await keys.refresh(isScheduled: true, by: fetchKeys)
        return keys.isFailing ? min(config.keysRefreshInterval, Self.retryInterval) : config.keysRefreshInterval
    }

    /// Blocks if the discovery document has not been fetched yet.
    func metadata(over connection: ProviderConnection) throws(ProviderError) -> ProviderMetadata {
        if let known = discovered.withLock({ $0 }) { return known }
        return try discover(over: connection)
    }

    private func discover(over connection: ProviderConnection) throws(ProviderError) -> ProviderMetadata {
        let metadata = try ProviderMetadata(issuer: url, over: connection)
        discovered.withLock { $0 = metadata }
        return metadata
    }

    @Sendable
    func fetchKeys() throws(ProviderError) -> [SigningKey] {
        let endpoint = try discover(over: connection).url(of: .keys)
        let keys = (try connection.getJSON(endpoint)["keys"]?.array ?? []).compactMap { SigningKey(jwk: $0) }
        if keys.isEmpty { throw ProviderError(description: "\(Secret(url: endpoint)) has no ECDSA key or RSA key of 2048 bits or more") }
        return keys
    }

    /// - Parameter clients: a token that one of them has obtained may have any audience, because it accompanies their ID token.
    func verify(_ token: SignedToken, orIssuedTo clients: Set<String> = []) async throws(AccessRefusal) -> VerifiedClaims {
        // The claims come first, so that a token for another service causes no request to the provider.
        let claims = token.claims
        try token.checkHeader(algorithms: SigningKey.allAlgorithms)
        try config.check(issuer: claims["iss"]?.string)
        var isAddressed = true
        do throws(AccessRefusal) { try checkAudience(claims) } catch {
            guard let client = claims.client, clients.contains(client) else { throw error }
            isAddressed = false
        }
        let expires = try check(claims)
        do { try keys.checkSignature(of: token) } catch {
            // Okta does not publish the key of its own access tokens.
            guard isAddressed else { throw error }
            // Also for a known key ID: some providers reuse it after a rotation.
            await keys.refresh(by: fetchKeys)
            try keys.checkSignature(of: token)
        }
        return VerifiedClaims(claims: claims, expires: expires, application: application(of: claims), token: isAddressed ? token.text : nil)
    }

    private func checkAudience(_ claims: Claims) throws(AccessRefusal) {
        try config.check(audiences: claims.audiences)
        // An ID token is for the client that has obtained it (OpenID Connect Core, section 3.1.3.7); an access token is for its audience.
        guard let party = claims["azp"]?.string, !claims.isAccessToken, !config.allAudiences.contains(party) else { return }
        throw .invalidToken("its authorized party (azp) \(quoted: party) is neither oidc.client_id nor in oidc.audiences")
    }

    private func application(of claims: Claims) -> Application {
        var ids = Set(claims.audiences).intersection(config.allAudiences)
        // Entra's access tokens have the roles of their audience, and those of other providers the claims of their client.
        if let client = claims.client, !claims.isEntraAccessToken { ids = [client] }
        let isSigyn = config.clientIDs.isEmpty ? config.audiences.count == 1 : !ids.isEmpty && ids.isSubset(of: config.clientIDs)
        return Application(ids: ids, isSigyn: isSigyn)
    }

    /// Returns the expiry.
    private func check(_ claims: Claims) throws(AccessRefusal) -> Timestamp {
        // A back-channel logout token has the same issuer, audience and key.
        guard claims["events"] == nil else { throw .invalidToken("it is neither an ID token nor an access token") }
        guard !claims.subject.isEmpty else { throw .invalidToken("it has no subject") }
        let now = clock.now()
        if let notBefore = claims["nbf"], VerifiedClaims.time(notBefore) ?? .max > now + Self.notBeforeLeeway {
            throw .invalidToken("it is not valid yet")
        }
        return try VerifiedClaims.expiry(claims["exp"], now: now)
    }
}

extension Config.OIDC {
    private static let google = "https://accounts.google.com"
    /// The second has Microsoft's personal accounts.
    private static let publicIssuers: Set = [
        google, "https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0", "https://gitlab.com",
        "https://token.actions.githubusercontent.com", "https://appleid.apple.com",
    ]

    /// Whether anyone can get an account there.
    static func isPublic(issuer: String) -> Bool { publicIssuers.contains(canonical(issuer)) }

    /// Google's tokens may name it without the scheme.
    private static func canonical(_ issuer: String) -> String {
        "https://" + issuer == google ? google : ProviderMetadata.normalized(issuer)
    }

    func check(issuer named: String?) throws(AccessRefusal) {
        if issuer.isEmpty || Self.canonical(named ?? "") == Self.canonical(issuer) { return }
        throw .invalidToken("its issuer \(quoted: named ?? "") differs from oidc.issuer")
    }

    func check(audiences named: [String]) throws(AccessRefusal) {
        let accepted = allAudiences
        if accepted.isEmpty || named.contains(where: accepted.contains) { return }
        throw .invalidToken("its audience \(quoted: named.joined(separator: ", ")) is neither oidc.client_id nor in oidc.audiences")
    }
}
