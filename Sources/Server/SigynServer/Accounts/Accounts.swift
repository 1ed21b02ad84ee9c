import Documents
import LogCatalog
import LogModel
import Logging
import LokiAPI
import ServerConfig
import ServerSupport
import StoreAdmin
import Synchronization

/// The managed users and tokens and all sessions, in memory and in the catalog (decision 0077).
final class Accounts: Sendable {
    struct Snapshot {
        /// By name.
        var accounts: [String: Account] = [:]
        var credentials = Credentials()
        /// By digest.
        var sessions: [String: Session] = [:]
        /// Never goes back to false.
        var isClosed = false
        var version = 0
    }

    private typealias Reading = Task<Bool, Never>

    static let sessionsPerUserMax = 20
    private static let sessionsMax = 5000
    /// Keeps a commit small.
    private static let prunedMax = 100
    private static let readingPause: Duration = .milliseconds(200)
    private static let markerRetryInterval = 10 * Int64.nanosecondsPerSecond
    private static let revision = DocumentKey("", AccessRecords.revisionID)

    let documents: DocumentStore
    let config: Config
    let clock: WallClock
    let uses: SecretUses
    private let log: Logger
    private let credentials: DocumentTable<StoredCredential>
    private let sessions: DocumentTable<Session>
    private let state = Mutex(Snapshot())
    private let readings = Mutex<(waiting: Reading?, pause: Task<Void, any Error>?)>((nil, nil))

    /// It is empty until the store's next reading.
    init(_ config: Config, documents: DocumentStore, clock: WallClock, log: Logger) {
        self.config = config
        self.documents = documents
        self.clock = clock
        self.log = log
        credentials = DocumentTable(kind: .credential, store: documents, log: log)
        sessions = DocumentTable(kind: .session, store: documents, log: log)
        uses = SecretUses(documents: documents, clock: clock, log: log)
        documents.subscribe { [weak self] _ in self?.publish() }
    }

    var snapshot: Snapshot { state.withLock { $0 } }
    var isClosed: Bool { state.withLock { $0.isClosed } }

    /// Returns nil if the secret is unknown or has expired.
    func session(_ secret: String) -> Session? {
        let session = snapshot.sessions[IssuedSecret.digest(secret)]
        return session.flatMap { $0.expires > clock.now() ? $0 : nil }
    }

    /// Reads the catalog for an unauthenticated request. Callers share readings, which are spaced.
    ///
    /// - Returns: false if the catalog is unavailable.
    func refresh() async -> Bool {
        let reading = readings.withLock { readings in
            if let waiting = readings.waiting { return waiting }
            let reading = Task.detached { [self, pause = readings.pause] in
                _ = await pause?.result
                return await read()
            }
            readings.waiting = reading
            readings.pause = Task.detached {
                _ = await reading.value
                try await Task.sleep(for: Self.readingPause)
            }
            return reading
        }
        return await reading.value
    }

    private func read() async -> Bool {
        readings.withLock { $0.waiting = nil }
        if documents.isShared { return await documents.follow() }
        // `sigyn setup-link` writes to a single node's catalog.
        let result = await Blocking.run { [documents] in try documents.reload() }
        return if case .success = result { true } else { false }
    }

    // MARK: Changes

    /// Stores and removes entries, by their IDs, and ends sessions in the same commit. It must run
    /// in ``DocumentStore/exclusively(_:)``.
    ///
    /// - Throws: `changedConcurrently` if another node has changed any entry since the last reading.
    func commit(_ entries: [String: StoredCredential?], ending ended: [Session] = [])
        throws(CatalogError)
    {
        var values = [Self.revision: StoredCredential(hash: IssuedSecret.randomText())]
        for (id, stored) in entries { values[DocumentKey("", id)] = stored }
        var batch = DocumentBatch()
        let keys = entries.keys.map { DocumentKey("", $0) }
        credentials.stage(values, removing: keys, isConditional: true, in: &batch)
        sessions.stage([:], removing: ended.map(\.key), in: &batch)
        try documents.commit(batch)
        publish()
    }

    /// Closes a catalog that has lost its credentials, for the other nodes and for backups. Blocks.
    func keepClosed() {
        if isClosed { return }
        log.error("the catalog has no users or tokens: run `sigyn setup-link`")
        do {
            try documents.exclusively { try commit([Self.revision.id: StoredCredential()]) }
        } catch { reportMarkerFailure(error) }
    }

    /// Returns the secret of a new session. Beyond the limits, it replaces the oldest.
    func startSession(_ purpose: Session.Purpose, of owner: Credential) async throws(APIError)
        -> Secret
    {
        let secret = (purpose == .login ? IssuedSecret.session : .link).generate()
        let now = clock.now()
        let session = Session(purpose, secret: secret, of: owner, now: now)
        try await changeSessions("store the \(purpose)", adding: [session.key: session]) { all in
            let others = all.filter { $0.purpose == purpose }.sorted { $0.expires < $1.expires }
            let own = others.filter { $0.user == session.user }
            var ended = Array(all.filter { $0.expires <= now }.prefix(Self.prunedMax))
            ended += own.dropLast(Self.sessionsPerUserMax - 1)
            ended += others.dropLast(Self.sessionsMax - 1)
            return ended
        }
        return secret
    }

    func endSessions(where matches: @escaping @Sendable (Session) -> Bool) async throws(APIError) {
        try await changeSessions("revoke the session", adding: [:]) { $0.filter(matches) }
    }

    private func changeSessions(
        _ action: String, adding added: [DocumentKey: Session],
        removing ended: @escaping @Sendable ([Session]) -> [Session]
    ) async throws(APIError) {
        guard await documents.follow() else {
            throw APIError(503, "cannot \(action): the catalog is unavailable\n")
        }
        do {
            try await documents.change { [self] () throws(CatalogError) in
                try sessions.commit(added, removing: ended(sessions.values(of: "")).map(\.key))
                publish()
            }
        } catch { throw APIError(503, "cannot \(action): \(error.message)\n") }
    }

    // MARK: The snapshot

    /// Runs under the store's lock, after the tables have changed.
    private func publish() {
        let before = snapshot
        let rows = credentials.rows(of: "")
        var next = Snapshot(isClosed: before.isClosed || !rows.isEmpty, version: before.version + 1)
        for (id, row) in rows {
            for kind in AccessRecords.Kind.allCases {
                guard let name = kind.name(in: id) else { continue }
                let stored = row ?? StoredCredential()
                let known = before.accounts[name]
                next.accounts[name] = known?.stored == stored ? known : load(kind, name, stored)
            }
        }
        let all = next.accounts
        next.credentials = Credentials(all.values.flatMap { $0.credentials(among: all) })
        uses.register(next.credentials.tokens)
        for session in sessions.values(of: "") { next.sessions[session.digest] = session }
        state.withLock { [next] in $0 = next }
        if next.isClosed && !before.isClosed { writeMarkers() }
    }

    private func load(_ kind: AccessRecords.Kind, _ name: String, _ stored: StoredCredential)
        -> Account
    {
        let account = Account(kind, name, stored, in: config)
        if let problem = account.problem {
            log.error(
                "a managed credential is invalid, and has no effect",
                metadata: ["name": "\(name)", "error": "\(problem)"])
        }
        return account
    }

    /// The bucket may be unavailable, so it is marked in the background.
    private func writeMarkers() {
        do { try AccessRecords.markDirectory(config, log: log) } catch {
            reportMarkerFailure(error)
        }
        PeriodicTask().start(after: 0) { [weak self] in
            self?.markStore() == false ? Self.markerRetryInterval : nil
        }
    }

    private func markStore() -> Bool {
        do {
            try AccessRecords.markBucket(config)
            try AccessRecords.markDirectory(config, log: log)
            return true
        } catch {
            reportMarkerFailure(error)
            return false
        }
    }

    private func reportMarkerFailure(_ error: any Error) {
        log.warning(
            "cannot record that the store requires authentication", metadata: ["error": "\(error)"])
    }
}
