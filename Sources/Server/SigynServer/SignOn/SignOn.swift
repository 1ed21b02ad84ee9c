import HTTPServer
import HTTPTypes
import LogModel
import Logging
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData

/// Single sign-on: turns the tokens of a request into an identity (docs/reference/single-sign-on.md).
final class SignOn: Sendable {
    /// Grafana forwards the user's ID token in this header, next to the access token.
    private static let idTokenHeader = "X-ID-Token"

    let isOn: Bool
    /// Nil without a client ID.
    let client: OAuthClient?
    private let config: Config.OIDC
    private let tenantsNeeded: Bool
    private let issuer: Issuer?
    private let resolver: UserResolver?
    private let loadBalancers: LoadBalancers?
    private let log: Logger
    private let file: ReloadedFile<Roles>

    /// Sends no request and writes nothing, so the server starts while the provider is down.
    init(_ server: Config, clock: WallClock = .system, log: Logger) throws(ConfigError) {
        let (config, directory) = (server.oidc, server.storage.directory)
        try config.check()
        if !config.caFile.isEmpty { _ = try WatchedFiles.read(config.caFile) }
        self.config = config
        self.log = log
        isOn = config.isOn
        tenantsNeeded = server.authEnabled
        issuer = config.issuer.isEmpty ? nil : Issuer(config, directory: directory, clock: clock, log: log)
        resolver = issuer.map { UserResolver(config, issuer: $0, clock: clock, log: log) }
        loadBalancers = config.albSigners.isEmpty ? nil : LoadBalancers(config, directory: directory, clock: clock, log: log)
        if let issuer, !config.clientIDs.isEmpty {
            client = try OAuthClient(config, issuer: issuer, clock: clock)
        } else {
            client = nil
        }
        file = ReloadedFile("roles", log: log) { Roles([]) }
        if isOn { try file.load(readRoles) }
    }

    /// Starts to fetch and store signing keys. Called once the store is open.
    func start() {
        if config.issuer.hasPrefix("http://") {
            log.warning("oidc.issuer does not use HTTPS, so its signing keys can be forged in transit")
        }
        issuer?.start()
        loadBalancers?.keys.allowSaving()
    }

    /// Fetches the provider's discovery document and keys. Blocks.
    func checkProvider() throws(ConfigError) {
        do throws(ProviderError) { _ = try issuer?.fetchKeys() } catch { throw ConfigError("oidc.issuer", error.description) }
    }

    // MARK: Roles

    var grants: [AccessGrant] { file.value.grants }

    /// Keeps the previous roles if the file is invalid. Blocks on the disk.
    func reload(isForced: Bool) {
        guard isOn, file.reload(isForced: isForced, readRoles) == .loaded else { return }
        log.info("roles loaded", metadata: ["file": "\(config.rolesFile)"])
    }

    /// False while the roles file cannot be reloaded.
    var isCurrent: Bool { file.health.isCurrent }

    private func readRoles() throws(ConfigError) -> Roles {
        let yaml = try TextFile.read(config.rolesFile)
        let roles = try RolesFile.roles(yaml: yaml, name: config.rolesFile, tenantsNeeded: tenantsNeeded, issuer: config.issuer)
        return Roles(roles)
    }

    // MARK: Requests

    /// Returns the token that the UI or logq sends after signing in, and its expiry.
    func bearerToken(for tokens: OAuthClient.Tokens) async throws(APIError) -> (text: Secret, expires: Timestamp) {
        guard let resolver else { preconditionFailure("a client needs an issuer") }
        let roles = file.value
        do throws(AccessRefusal) { return try await resolver.bearerToken(for: tokens, roles: roles) } catch { throw error.failedSignIn }
    }

    /// Returns nil if the request has no token of a configured kind.
    ///
    /// - Parameter needed: the permission of the route.
    func identity(of request: RouteRequest, needing needed: Rights?) async throws(AccessRefusal) -> Identity? {
        guard isOn else { return nil }
        let roles = file.value
        var bearer: String?
        if let authorization = request.headers[.authorization] {
            guard case .bearer(let token) = AuthorizationHeader(authorization) else { return nil }
            bearer = token
        } else if let user = try await loadBalancerUser(of: request) {
            return try identity(of: user, roles: roles, method: "alb", needing: needed)
        }
        let user: User?
        if let pair = bearer.flatMap({ TokenPair($0) }) {
            user = try await resolver?.user(pair, roles: roles)
        } else {
            user = try await resolver?.user(idToken: request.header(Self.idTokenHeader), accessToken: bearer, roles: roles)
        }
        guard let user else {
            let longest = [bearer, request.header(Self.idTokenHeader)].compactMap { $0?.utf8.count }.max() ?? 0
            guard longest > SignedToken.bytesMax else { return nil }
            throw .invalidToken("it exceeds \(SignedToken.bytesMax >> 10) KiB; let the provider include fewer groups")
        }
        return try identity(of: user, roles: roles, method: "oidc", needing: needed)
    }

    private func loadBalancerUser(of request: RouteRequest) async throws(AccessRefusal) -> User? {
        guard let loadBalancers, let text = request.header(LoadBalancers.identityHeader) else { return nil }
        guard let token = SignedToken(text) else { throw .invalidToken("\(LoadBalancers.identityHeader) is not a JSON Web Token") }
        var user = try await loadBalancers.verify(token)
        // Cognito's user info has no groups, but its access token does.
        let (application, accessToken) = (user.sources[0].application, request.header(LoadBalancers.accessTokenHeader) ?? "")
        if var access = await resolver?.verified(accessToken, issuedTo: application.ids), access.claims.isAbout(user.subject) {
            if access.application.ids == application.ids || access.application.isSigyn { access.application = application }
            user.sources.append(access)
        }
        return user
    }

    private func identity(of user: User, roles: Roles, method: String, needing needed: Rights?) throws(AccessRefusal) -> Identity {
        let name = user.name(by: config.nameClaim)
        let granted: Identity?
        do throws(APIError) { granted = try roles.identity(for: user, needing: needed) } catch {
            throw AccessRefusal(reason: .right, error: APIError(403, "cannot combine the roles of \(quoted: name): \(error.message)\n"))
        }
        guard var identity = granted else { throw Self.noRole(name, user, roles) }
        identity.name = name
        identity.subject = user.subject
        identity.method = method
        identity.expires = user.expires
        return identity
    }

    private static func noRole(_ name: String, _ user: User, _ roles: Roles) -> AccessRefusal {
        if let failure = user.userInfoFailure { return .noUserInfo(failure) }
        var hint = ""
        // Entra replaces more than 200 groups with a link.
        if user.sources.contains(where: { $0.claims["_claim_names"]?["groups"] != nil }) {
            hint = "; the provider has left the groups out of the token, because there are too many"
        } else if roles.refer(to: "roles"), user.sources.contains(where: { !$0.application.isSigyn && $0.claims["roles"] != nil }) {
            hint = "; the token has the `roles` of another client, which count only for a role that names it in `aud` or `azp`"
        }
        let message = "the user \(quoted: name) is signed in, but matches no role in oidc.roles_file\(hint)\n"
        return AccessRefusal(reason: .right, error: APIError(403, message), name: name)
    }

    func write(to page: inout MetricsPage) {
        let caches = [issuer?.keys, loadBalancers?.keys].compactMap(\.self)
        let keys = caches.reduce(0) { $0 + $1.keys.count }
        page.gauge("sigyn_oidc_keys", "Known signing keys of the identity provider and the load balancers.", Double(keys))
        page.counter("sigyn_oidc_key_failures_total", "Failed fetches of signing keys.", caches.reduce(0) { $0 + $1.failures })
        page.gauge("sigyn_oidc_roles_file_current", "1 if the last load of the roles file succeeded.", isCurrent ? 1 : 0)
        page.counter("sigyn_oidc_userinfo_failures_total", "Failed requests to the UserInfo endpoint.", resolver?.userInfo.failures ?? 0)
        page.counter("sigyn_oidc_roles_file_failures_total", "Failed reloads of the roles file.", file.health.failures)
    }
}
