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
    /// Whether credentials are asked for.
    let isOn: Bool
    let signOn: SignOn
    private let hasFile: Bool
    private let config: Config.Auth
    private let tenantsNeeded: Bool
    private let log: Logger
    private let passwords = PasswordChecks()
    private let file: ReloadedFile<(credentials: Credentials, warnings: [String])>
    private let refused = Mutex<[AccessRefusal.Reason: Int]>([:])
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
        file = ReloadedFile("credentials", log: log) { (Credentials(), []) }
        nobody = isOn ? SecretHash.bcrypt("nobody") ?? "" : ""
        if hasFile { try file.load(read) }
    }

    /// Reads the file again when it is another; keeps what was when the new one is wrong. Blocks on the disk.
    func reload(isForced: Bool) {
        signOn.reload(isForced: isForced)
        guard hasFile, file.reload(isForced: isForced, read) == .loaded else { return }
        log.info("credentials loaded", metadata: ["file": "\(config.credentialsFile)", "credentials": "\(count)"])
    }

    var count: Int { file.value.credentials.count }

    /// Sentences about entries of the credentials file that are likely mistakes.
    var warnings: [String] { file.value.warnings }

    /// The credentials and roles that are in effect.
    var grants: [AccessGrant] { file.value.credentials.all.map { AccessGrant($0) } + signOn.grants }

    /// Changes whenever the credentials do.
    var version: Int { file.health.loads + file.health.failures }

    private func read() throws(ConfigError) -> (credentials: Credentials, warnings: [String]) {
        let file = try CredentialsFile(
            yaml: try TextFile.read(config.credentialsFile), name: config.credentialsFile, tenantsNeeded: tenantsNeeded)
        if let shared = file.sharedTokens.first {
            // The previous credentials stay, but nothing tells any longer who holds these tokens.
            let refused = Set(file.sharedTokens.map(\.secret))
            self.file.restrict { $0.credentials = Credentials($0.credentials.all.filter { !refused.contains($0.secret) }) }
            throw shared.error
        }
        let warnings = file.sharedPasswords.map(\.error.description)
        for warning in warnings { log.warning("\(warning)") }
        return (Credentials(file.credentials), warnings)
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
        return file.value.credentials.users[user] == nil ? nil : user
    }

    /// False while the credentials file cannot be reloaded.
    var isCurrent: Bool { file.health.isCurrent }

    /// Counts a refusal, and returns it.
    func counted(_ refusal: AccessRefusal) -> AccessRefusal {
        refused.withLock { $0[refusal.reason, default: 0] += 1 }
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
        case .bearer(let token): return file.value.credentials.token(token)
        case .basic(let user, let password):
            let credentials = file.value.credentials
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
        let refused = refused.withLock { $0 }
        page.family("sigyn_auth_refused_total", .counter, "Requests rejected by authentication or authorization, by reason.")
        for reason in AccessRefusal.Reason.allCases {
            page.sample("sigyn_auth_refused_total", Double(refused[reason] ?? 0), ["reason": reason.rawValue])
        }
        page.gauge("sigyn_auth_credentials", "Credentials loaded; 0 if authentication is disabled.", Double(count))
        page.gauge("sigyn_auth_file_current", "1 if the last load of the credentials file succeeded.", isCurrent ? 1 : 0)
        page.counter("sigyn_auth_file_failures_total", "Failed reloads of the credentials file.", file.health.failures)
        signOn.write(to: &page)
    }
}
