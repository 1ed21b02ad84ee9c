import Glibc
import HTTPTransport
import LogModel
import ObjectStores
import ServerConfig
import ServerSupport
import SigynAPI
import SigynServer
import StoreAdmin

/// The work of `sigyn init`. Each step keeps what is already right, so a second run completes an
/// interrupted one.
struct Setup {
    let options: InitCommand
    let installation: Installation
    let console: Console
    /// The user who runs the server.
    let user: SystemUser
    private let original: ConfigDraft

    init(_ options: InitCommand, _ installation: Installation, _ console: Console) throws {
        let file = installation.config
        guard access(SystemDisk().nearestExisting(file.parent.path), W_OK) == 0 else {
            throw CommandFailure(sentence: "cannot write \(file.path): use sudo, or pass --config")
        }
        var draft = try ConfigDraft(file)
        try Self.locateData(options.data.map(HostFile.init), of: installation, in: &draft)
        self.options = options
        self.installation = installation
        self.console = console
        user = .ofServer(directory: draft.config.storage.directory, configFile: file.path)
        original = draft
    }

    /// A wrong guess would take an existing store for a new one, and shorten its retention.
    private static func locateData(
        _ given: HostFile?, of installation: Installation, in draft: inout ConfigDraft
    ) throws {
        let file = installation.config.path
        let configured = draft.config.storage.directory
        if configured.hasPrefix("/") {
            guard let given, given.path != HostFile(configured).path else { return }
            throw CommandFailure(sentence: "--data differs from storage.directory in \(file)")
        }
        let existing = HostFile(configured + "/wal").exists ? HostFile(configured) : nil
        let isEdited = draft.loaded.origins.values.contains { $0.hasPrefix(file) }
        guard let data = given ?? existing ?? (isEdited ? nil : installation.defaultData) else {
            throw CommandFailure(
                sentence: "cannot tell the data directory from \(file): pass --data")
        }
        try draft.set(["storage.directory": data.path])
    }

    func run() throws {
        let password = try options.passwordFile.map { path in
            // A cluster's catalog may not exist yet.
            let isNew = try original.config.catalog.store.isEmpty && !isSetUp()
            return try Accounts.readPassword(from: path, of: options.admin ?? "admin", isNew: isNew)
        }
        var running = original.config
        // A server that is started by hand may have its address from a flag.
        if !installation.hasServices, !original.isSet("server.listen"), let listen = options.listen
        {
            running.server.listen = listen
        }
        let isFlushed = try LocalServer.settle(running, of: installation).map(flush) ?? false
        let (first, final) = try plan(isFlushed: isFlushed)
        try BackupStep(setup: self).prepare(final.config)
        try final.check(for: user)

        try first.save(for: user)
        let server = try LocalServer.reach(running, of: installation)
        let accounts = try populate(server, for: final.config, password: password)
        try extendSandbox(for: final.config)
        try final.save(for: user)

        if installation.hasServices {
            try installation.systemctl("restart", "sigyn")
            var restarted = LocalServer(final.config)
            restarted.token = accounts.server.token
            try restarted.awaitReady()
            try BackupStep(setup: self).awaitFirst(final.config, from: restarted)
            try accounts.finish(on: restarted)
        }
        try summarize(final, wasRunning: server.child == nil)
    }

    private func isSetUp() throws -> Bool {
        try user.acting { try HostAccess(original.config).isSetUp() }
    }

    /// Makes the catalog show the age of the lines of a server that is not set up yet.
    ///
    /// - Returns: whether the server has flushed.
    private func flush(_ server: LocalServer) throws -> Bool {
        if try server.flush() { return true }
        if try isSetUp() { return false }
        let session = try user.acting { try HostAccess(original.config).newHostSession() }.revealed
        var admitted = server
        admitted.token = session
        let isFlushed = try admitted.flush()
        try server.signOut(session)
        return isFlushed
    }

    /// Returns the configuration for the time before and after the accounts exist. Until then the
    /// server must not listen on further addresses, and a backup would restore an open server.
    private func plan(isFlushed: Bool) throws -> (first: ConfigDraft, final: ConfigDraft) {
        let location = try BackupStep(setup: self).chooseLocation(original)
        var withBackups = original.config
        withBackups.backup.location = location ?? withBackups.backup.location
        var first = original
        let retention = RetentionStep(setup: self, isFlushed: isFlushed)
        let fittingBytes = try withBackups.sizeThatFitsDisk()
        let store = try user.acting {
            try retention.storeState(original, fittingBytes: fittingBytes)
        }
        try retention.plan(&first, fittingBytes: fittingBytes, store: store)
        var final = first
        try final.set(["auth.required": "true"])
        if let location { try final.set(["backup.location": location]) }
        try NetworkStep(setup: self).plan(&final)
        return (first, final)
    }

    /// Creates the accounts and rules, and stops a temporary server.
    private func populate(_ server: LocalServer, for config: Config, password: String?) throws
        -> Accounts
    {
        defer { _ = server.child?.finish() }
        let urls = (LocalServer(original.config).url, LocalServer(config).url)
        let isFirst = try !isSetUp()
        var accounts = try Accounts(self, config: config, server: server)
        try accounts.ensureAdministrator(password: password)
        // First, so that a later failure leaves the administrator signed in.
        try LogqStep(setup: self).run(accounts, urls: urls)
        try AgentStep(setup: self).run(accounts, urls: urls)
        if isFirst { console.report("other clients", "now need a token: `logq tokens add NAME`") }
        if !options.noRules { try installRules(on: accounts.server) }
        if !installation.hasServices { try accounts.finish(on: server) }
        return accounts
    }

    private func installRules(on server: LocalServer) throws {
        guard original.config.ruler.enableAPI, !original.config.authEnabled else {
            return console.report("rules", "not installed: load config/rules for each tenant")
        }
        func installedAlerts(_ method: HTTPRequest.Method) throws -> [String] {
            let list: RecommendedList = try server.call(method, "recommended_rules")
            let names = list.groups.filter(\.installed).flatMap(\.alerts)
            return names.reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
        }
        // After a complete run, a missing group was deleted on purpose.
        if original.isSet("backup.location"), try !installedAlerts(.get).isEmpty {
            return console.report("rules", "unchanged")
        }
        console.report("rules", try installedAlerts(.post).joined(separator: ", "))
    }

    /// Lets the service write its backups and bind its port.
    private func extendSandbox(for config: Config) throws {
        guard installation.hasServices else { return }
        var lines: [String] = []
        if let path = config.backup.directory, path != installation.defaultBackups.path {
            let quoted = JSONValue.text("-" + path.replacing("%", with: "%%")).text
            lines.append("ReadWritePaths=" + quoted)
        }
        if let address = ListenAddress(config.server.listen), address.port < 1024 {
            lines += ["AmbientCapabilities", "CapabilityBoundingSet"].map {
                $0 + "=CAP_NET_BIND_SERVICE"
            }
        }
        let file = installation.file("/etc/systemd/system/sigyn.service.d/init.conf")
        if lines.isEmpty && !file.exists { return }
        try file.write((["[Service]"] + lines).joined(separator: "\n") + "\n", mode: 0o644)
        try installation.systemctl("daemon-reload")
    }

    private func summarize(_ draft: ConfigDraft, wasRunning: Bool) throws {
        let config = draft.config
        let isKept = config.retention == original.config.retention
        console.report(
            "retention", RetentionStep.text(config.retention) + (isKept ? ", unchanged" : ""))
        let backup = config.backup
        let schedule = "every \(DurationText.prometheus(backup.interval)) to \(backup.location)"
        console.report("backups", backup.location.isEmpty ? "none" : schedule)
        // With services, the list of what is missing has it.
        if !installation.hasServices,
            let obstacle = try BackupStep(setup: self).obstacleToUndo(config)
        {
            console.report("undo", obstacle)
        }
        let earlier = original.config.backup.location
        if !earlier.isEmpty && earlier != backup.location {
            console.report("earlier backups", "stay in \(earlier) until you remove them")
        }
        console.report("configuration", installation.config.path)
        console.report("web UI", config.pageURL)
        guard installation.hasServices else {
            let verb = wasRunning ? "restart" : "start"
            let path = installation.config.path
            return console.report("next", "\(verb) the server with `sigyn serve --config \(path)`")
        }
        var doctor = Doctor(draft.loaded)
        try user.acting { doctor.run() }
        let findings = doctor.findings.filter { $0.grade == .missing }
        if !findings.isEmpty { print("\nStill missing for production:") }
        for finding in findings { print("- " + finding.text) }
    }
}

/// The part of the response of `recommended_rules` that the setup reads.
private struct RecommendedList: APIResponse {
    struct Group: Codable {
        let installed: Bool
        let alerts: [String]
    }

    let groups: [Group]
}
