import HTTPServer
import HTTPTypes
import LogModel
import Logging
import ServerConfig
import ServerSupport
import Synchronization
import TenantData

/// Decides who may do what: nothing is asked of anybody without `auth.credentials_file` or single sign-on.
final class AccessControl: Sendable {
    private struct State {
        var credentials = Credentials()
        var watched: WatchedFiles
        var refused: [AccessRefusal.Reason: Int] = [:]
        var isCurrent = true
        var failedReads = 0
        var version = 0
        var warnings: [String] = []
    }

    /// Whether credentials are asked for.
    let isOn: Bool
    let signOn: SignOn
    private let hasFile: Bool
    private let config: Config.Auth
    private let tenantsNeeded: Bool
    private let log: Logger
    private let passwords = PasswordChecks()
    private let state: Mutex<State>
    /// What an unknown user's password is held against, so that the time of the answer does not tell users from others.
    private let nobody: String

    /// - Throws: ``ConfigError`` when the file cannot be read or is wrong.
    init(_ config: Config, log: Logger) throws(ConfigError) {
        self.config = config.auth
        self.log = log
        signOn = try SignOn(config, log: log)
        isOn = config.hasAuthentication
        hasFile = !config.auth.credentialsFile.isEmpty
        tenantsNeeded = config.authEnabled
        state = Mutex(State(watched: WatchedFiles(hasFile ? [config.auth.credentialsFile] : [])))
        nobody = isOn ? SecretHash.bcrypt("nobody") ?? "" : ""
        guard hasFile else { return }
        try load()
    }

    /// Reads the file again when it is another; keeps what was when the new one is wrong. Blocks on the disk.
    func reloadIfChanged() {
        signOn.reloadIfChanged()
        guard hasFile, state.withLock({ $0.watched.haveChanged() }) else { return }
        do throws(ConfigError) {
            try load()
            state.withLock { $0.isCurrent = true }
            log.info("credentials loaded", metadata: ["file": "\(config.credentialsFile)", "credentials": "\(count)"])
        } catch {
            state.withLock { state in
                state.isCurrent = false
                state.failedReads += 1
            }
            log.error("cannot reload credentials, keeping the previous ones", metadata: ["error": "\(error)"])
        }
    }

    var count: Int { state.withLock { $0.credentials.count } }

    /// Sentences about entries of the credentials file that are likely mistakes.
    var warnings: [String] { state.withLock { $0.warnings } }

    /// The credentials and roles that are in effect.
    var grants: [AccessGrant] { state.withLock { $0.credentials }.all.map { AccessGrant($0) } + signOn.grants }

    /// Changes whenever the credentials do.
    var version: Int { state.withLock { $0.version } }

    private func load() throws(ConfigError) {
        _ = state.withLock { $0.watched.haveChanged() }
        let file = try CredentialsFile(
            yaml: try TextFile.read(config.credentialsFile), name: config.credentialsFile, tenantsNeeded: tenantsNeeded)
        if let shared = file.sharedTokens.first {
            // The previous credentials stay, but nothing tells any longer who holds these tokens.
            let refused = Set(file.sharedTokens.map(\.secret))
            use(state.withLock { $0.credentials.all }.filter { !refused.contains($0.secret) })
            throw shared.error
        }
        let warnings = file.sharedPasswords.map(\.error.description)
        for warning in warnings { log.warning("\(warning)") }
        state.withLock { $0.warnings = warnings }
        use(file.credentials)
    }

    private func use(_ credentials: [Credential]) {
        state.withLock { state in
            state.credentials = Credentials(credentials)
            state.version += 1
        }
    }

    /// Returns who sends a request, if they have the permission that it needs.
    ///
    /// - Throws: ``AccessRefusal``, counted.
    func identity(of request: RouteRequest, for requirement: Requirement) async throws(AccessRefusal) -> Identity {
        guard isOn else { return .trusted }
        if isOpen(requirement) { return .anonymous }
        do throws(AccessRefusal) {
            let identity = try await identify(request, needing: requirement.rights)
            guard identity.permissions.isSuperset(of: requirement.rights ?? []) else {
                throw .right(identity.name, needs: "\(requirement)")
            }
            return identity
        } catch { throw counted(error) }
    }

    /// Returns the user of a request's Basic authentication. An unknown name may be a mistyped password, so it is not returned.
    func existingUser(namedBy request: RouteRequest) -> String? {
        guard case .basic(let user, _)? = request.headers[.authorization].flatMap(AuthorizationHeader.init) else { return nil }
        return state.withLock { $0.credentials.users[user] } == nil ? nil : user
    }

    /// False while the credentials file cannot be reloaded.
    var isCurrent: Bool { state.withLock { $0.isCurrent } }

    /// Counts a refusal, and returns it.
    func counted(_ refusal: AccessRefusal) -> AccessRefusal {
        state.withLock { $0.refused[refusal.reason, default: 0] += 1 }
        return refusal
    }

    private func isOpen(_ requirement: Requirement) -> Bool {
        switch requirement {
        case .nothing: true
        case .ready: config.readyOpen
        case .metrics: config.metricsOpen
        default: false
        }
    }

    /// Static credentials come first, so that they never depend on the identity provider.
    private func identify(_ request: RouteRequest, needing rights: Rights?) async throws(AccessRefusal) -> Identity {
        let authorization = request.headers[.authorization]
        let header = authorization.flatMap(AuthorizationHeader.init)
        if let header, let credential = try await credential(header) { return credential.identity }
        if let identity = try await signOn.identity(of: request, needing: rights) { return identity }
        throw authorization == nil ? .missing : header == nil ? .malformed : .wrong
    }

    private func credential(_ header: AuthorizationHeader) async throws(AccessRefusal) -> Credential? {
        switch header {
        case .bearer(let token): return state.withLock { $0.credentials }.token(token)
        case .basic(let user, let password):
            let credentials = state.withLock { $0.credentials }
            let credential = credentials.users[user]
            // Many clients can send only a user name and a password.
            let mayBeToken = credential == nil && !password.isEmpty
            if mayBeToken, let token = credentials.token(password) { return token }
            var hash = nobody
            if let credential, case .bcrypt(let stored) = credential.secret { hash = stored }
            return try await passwords.isPassword(password, ofBcrypt: hash) ? credential : nil
        }
    }

    func write(to page: inout MetricsPage) {
        let (refused, failedReads) = state.withLock { ($0.refused, $0.failedReads) }
        page.family("sigyn_auth_refused_total", .counter, "Requests rejected by authentication or authorization, by reason.")
        for reason in AccessRefusal.Reason.allCases {
            page.sample("sigyn_auth_refused_total", Double(refused[reason] ?? 0), ["reason": reason.rawValue])
        }
        page.gauge("sigyn_auth_credentials", "Credentials loaded; 0 if authentication is disabled.", Double(count))
        page.gauge("sigyn_auth_file_current", "1 if the last load of the credentials file succeeded.", isCurrent ? 1 : 0)
        page.counter("sigyn_auth_file_failures_total", "Failed reloads of the credentials file.", failedReads)
        signOn.write(to: &page)
    }
}
