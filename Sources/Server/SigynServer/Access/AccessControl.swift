import HTTPServer
import HTTPTypes
import LogModel
import Logging
import LokiAPI
import ServerConfig
import ServerSupport
import StoreAdmin
import Synchronization
import TenantData

/// Decides who may do what. A server is open only if it has no credentials, and requires none.
final class AccessControl: Sendable {
    let signOn: SignOn
    private let hasFile: Bool
    private let config: Config.Auth
    private let tenantsNeeded: Bool
    private let log: Logger
    let clock: WallClock
    let passwords: PasswordChecks
    private let file: ReloadedFile<(credentials: Credentials, warnings: [String])>
    private let refused = Mutex<[AccessRefusal.Reason: Int]>([:])
    private let attached = Mutex<Accounts?>(nil)
    /// The data directory shows that the store has had managed credentials.
    private let isMarked: Bool
    private let requiresAccounts: Bool
    private let isClustered: Bool

    /// - Throws: ``ConfigError`` when the file cannot be read or is wrong.
    init(_ config: Config, clock: WallClock = .system, log: Logger) throws(ConfigError) {
        self.clock = clock
        passwords = PasswordChecks(clock: clock)
        self.config = config.auth
        self.log = log
        signOn = try SignOn(config, log: log)
        isMarked = AccessRecords.isDirectoryMarked(config)
        requiresAccounts = config.requiresAccounts
        isClustered = !config.catalog.store.isEmpty
        hasFile = !config.auth.credentialsFile.isEmpty
        tenantsNeeded = config.authEnabled
        file = ReloadedFile("credentials", log: log) { (Credentials(), []) }
        if hasFile { try file.load(read) }
    }

    /// Whether credentials are asked for. It turns true with the first managed credential, and never back.
    var isOn: Bool { requiresAccounts || isSetUp }

    /// Whether there is a source of credentials. Unlike ``requiresAccounts``, a managed one closes the store for good.
    var isSetUp: Bool { hasFile || hasAccounts || signOn.isOn }

    /// The server is closed, and nobody can have a credential yet.
    var awaitsSetup: Bool { requiresAccounts && !isSetUp && accounts != nil }

    /// The default has closed a server that was open, and its agents cannot get a token yet.
    var acceptsFormerAgents: Bool {
        awaitsSetup && config.required == "auto"
            && accounts.map(TokenlessAgents.init)?.haveEverPushed == true
    }

    var hasPasswords: Bool { hasFile || hasAccounts || requiresAccounts }

    var hasAccounts: Bool { isMarked || accounts?.isClosed == true }

    /// A node with a new disk cannot tell before it has read the shared catalog.
    var mayHaveAccounts: Bool { isClustered && accounts == nil }

    /// Nil until the store is open.
    var accounts: Accounts? { attached.withLock { $0 } }

    var fileCredentials: Credentials { file.value.credentials }

    /// Called once the accounts have read the catalog. Blocks.
    ///
    /// - Parameter hasLogs: whether the store has ever accepted a push.
    func attach(_ accounts: Accounts, hasLogs: Bool) {
        if isMarked { accounts.keepClosed() }
        // The tokens of single sign-on leave no trace in the store.
        if hasLogs && !signOn.isOn { TokenlessAgents(accounts).noteEarlierPushes() }
        attached.withLock { $0 = accounts }
        reconcileAccounts(replacing: Credentials())
    }

    /// Reads the file again when it is another; keeps what was when the new one is wrong. Blocks on the disk.
    func reload(isForced: Bool) {
        signOn.reload(isForced: isForced)
        let previous = fileCredentials
        guard hasFile, file.reload(isForced: isForced, read) == .loaded else { return }
        log.info(
            "credentials loaded",
            metadata: [
                "file": "\(config.credentialsFile)", "credentials": "\(fileCredentials.count)",
            ])
        reconcileAccounts(replacing: previous)
    }

    /// Reports names that the file hides, and removes the sessions of its former users, which would work again if their entries returned.
    private func reconcileAccounts(replacing previous: Credentials) {
        guard let accounts else { return }
        let current = fileCredentials
        accounts.uses.register(current.tokens)
        for name in current.names.intersection(accounts.snapshot.accounts.keys).sorted() {
            log.warning(
                "the credentials file hides a managed credential of the same name",
                metadata: ["name": "\(name)"])
        }
        let former = previous.users.filter { current.users[$0.key]?.secret != $0.value.secret }
        if former.isEmpty { return }
        Task { [log] in
            do { try await accounts.endSessions { former[$0.user].map($0.belongs) ?? false } } catch
            {
                log.warning(
                    "cannot remove the sessions of former users", metadata: ["error": "\(error)"])
            }
        }
    }

    var count: Int { fileCredentials.count + (accounts?.snapshot.credentials.count ?? 0) }

    /// Sentences about entries of the credentials file that are likely mistakes.
    var warnings: [String] { file.value.warnings }

    /// The credentials and roles of the files.
    var grants: [AccessGrant] { file.value.credentials.all.map { AccessGrant($0) } + signOn.grants }

    /// Changes whenever the credentials do.
    var version: Int {
        file.health.loads + file.health.failures + (accounts?.snapshot.version ?? 0)
    }

    private func read() throws(ConfigError) -> (credentials: Credentials, warnings: [String]) {
        let file = try CredentialsFile(
            yaml: try TextFile.read(config.credentialsFile), name: config.credentialsFile,
            tenantsNeeded: tenantsNeeded)
        if let shared = file.sharedTokens.first {
            // The previous credentials stay, but nothing tells any longer who holds these tokens.
            let refused = Set(file.sharedTokens.map(\.secret))
            self.file.restrict {
                $0.credentials = Credentials(
                    $0.credentials.all.filter { !refused.contains($0.secret) })
            }
            throw shared.error
        }
        let warnings = file.sharedPasswords.map(\.error.description)
        for warning in warnings { log.warning("\(warning)") }
        return (Credentials(file.credentials), warnings)
    }

    /// Returns who sends a request, if they have the permission that it needs.
    ///
    /// - Parameter refreshes: false for a request that has been admitted before, which never waits for the catalog.
    /// - Throws: ``AccessRefusal``, counted.
    func identity(
        of request: RouteRequest, from client: () -> PasswordClient, for requirement: Requirement,
        refreshes: Bool
    ) async throws(AccessRefusal) -> Identity {
        if isOpen(requirement) { return isOn ? .anonymous : .trusted }
        do throws(AccessRefusal) {
            let identity = try await identify(
                request, from: client, for: requirement, refreshes: refreshes)
            guard identity.permissions.isSuperset(of: requirement.rights ?? []) else {
                throw .right(
                    identity.name, needs: "\(requirement == .management ? .admin : requirement)")
            }
            return identity
        } catch { throw counted(requirement == .push ? refusalOfPush(request, error) : error) }
    }

    /// Agents drop their lines after 401, so those that may only lack a credential so far get 503.
    private func refusalOfPush(_ request: RouteRequest, _ refusal: AccessRefusal) -> AccessRefusal {
        guard refusal.error.status == 401 else { return refusal }
        guard let agents = accounts.map(TokenlessAgents.init) else { return .starting }
        if awaitsSetup { return refusal.retryable }
        // An open server has accepted any password or token, and agents often have one left over.
        var isTokenless = refusal.reason == .missing
        if let header = request.headers[.authorization].flatMap(AuthorizationHeader.init) {
            isTokenless = refusal == .wrong && IssuedSecret(of: header.secret) == nil
        }
        return isTokenless && agents.areExpected ? refusal.retryable : refusal
    }

    /// Returns the user of a request's Basic authentication. An unknown name may be a mistyped password, so it is not returned.
    func existingUser(namedBy request: RouteRequest) -> String? {
        guard
            case .basic(let user, _)? = request.headers[.authorization].flatMap(
                AuthorizationHeader.init)
        else { return nil }
        return self.user(typedAs: user)?.name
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
    private func identify(
        _ request: RouteRequest, from client: () -> PasswordClient, for requirement: Requirement,
        refreshes: Bool
    ) async throws(AccessRefusal) -> Identity {
        let authorization = request.headers[.authorization]
        let header = authorization.flatMap(AuthorizationHeader.init)
        if requirement == .management || requirement == .link {
            if let holder = try await linkHolder(header, refreshes: refreshes) { return holder }
            if requirement == .link { throw .invalidLink }
        }
        if !isOn, try await trusts(header, for: requirement) { return .trusted }
        if let header, let identity = try await identity(header, from: client, refreshes: refreshes)
        {
            return identity
        }
        if let identity = try await signOn.identity(of: request, needing: requirement.rights) {
            return identity
        }
        if requirement == .push && acceptsFormerAgents {
            accounts.map(TokenlessAgents.init)?.notePush()
            return TokenlessAgents.identity
        }
        if awaitsSetup { throw .awaitsSetup }
        guard let header else { throw authorization == nil ? .missing : .malformed }
        throw IssuedSecret(of: header.secret) == .session ? .endedSession : .wrong
    }

    /// Decides for a node that knows of no authentication. Returns false if another node has just turned it on.
    private func trusts(_ header: AuthorizationHeader?, for requirement: Requirement)
        async throws(AccessRefusal) -> Bool
    {
        if mayHaveAccounts && requirement == .admin { throw .starting }
        let isIssued = header.flatMap { IssuedSecret(of: $0.secret) } != nil
        if isClustered && (requirement == .management || requirement == .credential && isIssued) {
            try await refresh()
        }
        if isOn { return false }
        if requirement == .management { throw .needsSetup }
        if requirement == .push { accounts.map(TokenlessAgents.init)?.notePush() }
        return true
    }

    func write(to page: inout MetricsPage) {
        let refused = refused.withLock { $0 }
        page.family(
            "sigyn_auth_refused_total", .counter,
            "Requests rejected by authentication or authorization, by reason.")
        for reason in AccessRefusal.Reason.allCases {
            page.sample(
                "sigyn_auth_refused_total", Double(refused[reason] ?? 0),
                ["reason": reason.rawValue])
        }
        page.gauge(
            "sigyn_auth_credentials", "Credentials loaded; 0 if authentication is disabled.",
            Double(count))
        page.gauge(
            "sigyn_auth_file_current", "1 if the last load of the credentials file succeeded.",
            isCurrent ? 1 : 0)
        page.counter(
            "sigyn_auth_file_failures_total", "Failed reloads of the credentials file.",
            file.health.failures)
        let warnings = accounts.map { CredentialWarnings($0, at: clock.now()) }
        page.gauge(
            "sigyn_auth_credentials_expiring",
            "Users, tokens and overlaps that end soon or have just ended.",
            Double(warnings?.expiring.count ?? 0))
        page.gauge(
            "sigyn_auth_credentials_rejected",
            "Expired or revoked credentials with a rejected push in the last 10 minutes.",
            Double(warnings?.rejected.count ?? 0))
        signOn.write(to: &page)
    }
}
