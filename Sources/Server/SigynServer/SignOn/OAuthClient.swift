import LogModel
import LokiAPI
import ServerConfig
import ServerSupport

/// Runs the OAuth flows of the web UI and logq against the provider, so that neither needs the client's secret or access to its API.
///
/// It keeps nothing between the steps of a flow: the caller holds the verifier and the tokens, and any node can serve the next step.
final class OAuthClient: Sendable {
    enum Caller: String {
        case web, cli
    }

    struct Tokens: Sendable {
        let idToken: VerifiedClaims?
        /// Empty only if there is an ID token.
        let accessToken: Secret
        /// When the first of them expires.
        let expires: Timestamp
        let refreshToken: Secret
    }

    private static let offlineScope = "offline_access"
    /// For a response with neither `expires_in` nor an ID token.
    private static let lifetimeDefault: Int64 = 300 * .nanosecondsPerSecond
    private static let lifetimeSecondsMax: Int64 = 86_400

    let clock: WallClock
    private let config: Config.OIDC
    private let issuer: Issuer
    private let requests: ProviderRequests

    init(_ config: Config.OIDC, issuer: Issuer, clock: WallClock) throws(ConfigError) {
        self.config = config
        self.issuer = issuer
        self.clock = clock
        requests = ProviderRequests(config, issuer: issuer)
        _ = try secret(of: .web)
        _ = try secret(of: .cli)
    }

    func serves(_ caller: Caller) -> Bool { !id(of: caller).isEmpty }

    // MARK: Flows

    /// Returns the URL at which a user signs in, for the authorization code flow.
    func authorizationURL(_ caller: Caller, redirect: String, state: String, proof: ProofKey) async throws -> String {
        let metadata = try await requests.run { $0 }
        var parameters = [
            ("response_type", "code"), ("client_id", id(of: caller)), ("redirect_uri", redirect), ("state", state), ("nonce", proof.nonce),
        ]
        // Google issues a refresh token only with the user's consent, for which it asks only once by itself.
        if metadata.isGoogle && config.scopes.contains(Self.offlineScope) {
            parameters += [("access_type", "offline"), ("prompt", "consent")]
        }
        return Self.url(try metadata.url(of: .authorization), parameters + scopeAndChallenge(proof, for: metadata))
    }

    /// Starts the device flow (RFC 8628). Keycloak wants a challenge here too if its client enforces PKCE.
    func authorizeDevice(_ caller: Caller, proof: ProofKey) async throws -> JSONValue {
        let metadata = try await requests.run { $0 }
        return try await post(.deviceAuthorization, scopeAndChallenge(proof, for: metadata), as: caller)
    }

    /// Redeems a code or a refresh token, and verifies the ID token that the provider returns.
    ///
    /// - Parameter nonce: the value that the ID token must have.
    func redeem(_ grant: [(String, String)], nonce: String?, as caller: Caller) async throws -> Tokens {
        let response = try await post(.token, grant, as: caller)
        let idToken = response["id_token"]?.string.flatMap(SignedToken.init)
        if let nonce, idToken?.claims["nonce"]?.string != nonce {
            throw APIError(400, "cannot sign in: the identity provider returned no ID token, or that of another sign-in\n")
        }
        var verified: VerifiedClaims?
        if let idToken { verified = try await verify(idToken) }
        // It becomes part of headers.
        var accessToken = response["access_token"]?.string ?? ""
        if accessToken.utf8.contains(where: { $0 <= UInt8(ascii: " ") || $0 > UInt8(ascii: "~") }) { accessToken = "" }
        if verified == nil && accessToken.isEmpty { throw APIError(400, "cannot sign in: the identity provider returned no token\n") }
        var expires = verified?.expires
        if let seconds = response["expires_in"]?.integer, seconds > 0 {
            expires = min(expires ?? .max, clock.now() + min(seconds, Self.lifetimeSecondsMax) * .nanosecondsPerSecond)
        }
        return Tokens(
            idToken: verified, accessToken: Secret(accessToken), expires: expires ?? clock.now() + Self.lifetimeDefault,
            refreshToken: Secret(response["refresh_token"]?.string ?? ""))
    }

    /// Revokes a refresh token (RFC 7009), if the provider can.
    func revoke(_ refreshToken: String, as caller: Caller) async throws {
        guard try await requests.run({ $0.endpoints[.revocation] != nil }) else { return }
        _ = try await post(.revocation, [("token", refreshToken), ("token_type_hint", "refresh_token")], as: caller)
    }

    /// Returns the URL that ends the user's session at the provider, if it has one.
    func endSessionURL(_ caller: Caller, redirect: String, token: String?) async throws -> String? {
        guard let endpoint = try await requests.run({ $0.endpoints[.endSession] }) else { return nil }
        // `logout_uri` is Cognito's name.
        var parameters = [("client_id", id(of: caller)), ("post_logout_redirect_uri", redirect), ("logout_uri", redirect)]
        // Providers reject an access token as the hint.
        if let token, let hint = SignedToken(TokenPair(token)?.proof.revealed ?? token), !hint.claims.isAccessToken {
            parameters.append(("id_token_hint", hint.text.revealed))
        }
        return Self.url(endpoint, parameters)
    }

    // MARK: Requests to the provider

    private func verify(_ token: SignedToken) async throws(APIError) -> VerifiedClaims {
        do throws(AccessRefusal) { return try await issuer.verify(token) } catch { throw error.failedSignIn }
    }

    private func scopeAndChallenge(_ proof: ProofKey, for metadata: ProviderMetadata) -> [(String, String)] {
        // Google rejects this scope.
        let scopes = config.scopes.filter { !(metadata.isGoogle && $0 == Self.offlineScope) }
        return [("scope", scopes.joined(separator: " ")), ("code_challenge", proof.challenge), ("code_challenge_method", "S256")]
    }

    private func id(of caller: Caller) -> String { caller == .cli && !config.cliClientID.isEmpty ? config.cliClientID : config.clientID }

    /// Reads the file each time, so that a new secret needs no restart.
    private func secret(of caller: Caller) throws(ConfigError) -> Secret? {
        let file = caller == .cli && !config.cliClientID.isEmpty ? config.cliClientSecretFile : config.clientSecretFile
        return file.isEmpty ? nil : try Self.secret(in: file)
    }

    /// Blocks on the disk.
    static func secret(in file: String) throws(ConfigError) -> Secret {
        let words = try TextFile.read(file).split(whereSeparator: \.isWhitespace)
        guard words.count == 1 else { throw ConfigError(file, "expected only the client's secret") }
        return Secret(String(words[0]))
    }

    /// Names the client either in the header or in the form, because Okta rejects a request with both.
    private func post(_ endpoint: ProviderMetadata.Endpoint, _ pairs: [(String, String)], as caller: Caller) async throws -> JSONValue {
        try await requests.run { [self] metadata in
            let (url, id, connection) = (try metadata.url(of: endpoint), self.id(of: caller), requests.connection)
            guard let secret = try secret(of: caller)?.revealed else {
                return try connection.post(url, Self.form(pairs + [("client_id", id)]), authorization: nil)
            }
            func send(_ method: ProviderMetadata.ClientAuthentication) throws(ProviderError) -> JSONValue {
                if method == .form {
                    return try connection.post(url, Self.form(pairs + [("client_id", id), ("client_secret", secret)]), authorization: nil)
                }
                let basic = Base64.encoded(Array((URLEscape.escaped(id) + ":" + URLEscape.escaped(secret)).utf8))
                return try connection.post(url, Self.form(pairs), authorization: Secret("Basic " + basic))
            }
            let methods = metadata.authentication(at: endpoint)
            do throws(ProviderError) { return try send(methods[0]) } catch let first {
                guard first.mayConcernClient, methods.count > 1 else { throw first }
                do throws(ProviderError) { return try send(methods[1]) } catch { throw error.mayConcernClient ? first : error }
            }
        }
    }

    private static func form(_ pairs: [(String, String)]) -> FormValues {
        var form = FormValues()
        for (name, value) in pairs { form.append(name, value) }
        return form
    }

    private static func url(_ endpoint: String, _ pairs: [(String, String)]) -> String {
        endpoint + (endpoint.contains("?") ? "&" : "?") + form(pairs).encoded
    }
}
