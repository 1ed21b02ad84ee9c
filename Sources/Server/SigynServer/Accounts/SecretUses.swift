import Documents
import LogCatalog
import LogModel
import Logging
import ServerSupport
import Synchronization

/// When a password or a token's secret was last used (docs/format/credentials.md). The record
/// outlives the secret, so that a revoked token can be named.
struct SecretUse: JSONDocument, Equatable {
    var name: String
    /// When a node first knew the secret.
    var known: Timestamp
    var used: Timestamp = 0
    /// The last push that was rejected because the secret had ended.
    var rejected: Timestamp = 0

    var latest: Timestamp { max(known, used, rejected) }

    /// The result is the same in both directions, so nodes do not overwrite each other for ever.
    func merging(_ other: SecretUse) -> SecretUse {
        SecretUse(
            name: (latest, name) > (other.latest, other.name) ? name : other.name,
            known: min(known, other.known), used: max(used, other.used),
            rejected: max(rejected, other.rejected))
    }
}

/// Notes the uses of secrets in memory, and shares them through the catalog about once a minute.
final class SecretUses: Sendable {
    private static let interval: Int64 = 5 * .nanosecondsPerSecond
    private static let roundsPerSave = 12
    /// A record that lags by more is saved in the next round.
    private static let lagMax = 2 * interval * Int64(roundsPerSave)
    private static let endedMax = 1000
    /// Keeps a commit small.
    private static let batchMax = 500

    private let documents: DocumentStore
    private let table: DocumentTable<SecretUse>
    private let clock: WallClock
    private let log: Logger
    /// What this node has seen, by the secret's ID.
    private let own = Mutex<[String: SecretUse]>([:])
    private let isFailing = Atomic(false)

    init(documents: DocumentStore, clock: WallClock, log: Logger) {
        self.documents = documents
        self.clock = clock
        self.log = log
        table = DocumentTable(kind: .secretUse, store: documents, log: log)
    }

    subscript(id: String) -> SecretUse? {
        let stored = table[DocumentKey("", id)]
        guard let own = own.withLock({ $0[id] }) else { return stored }
        return stored?.merging(own) ?? own
    }

    /// By the secret's ID.
    var all: [String: SecretUse] {
        let stored = table.rows(of: "").compactMapValues(\.self)
        return stored.merging(own.withLock { $0 }) { $0.merging($1) }
    }

    /// Remembers tokens before their first use, which may come after their revocation.
    func register(_ tokens: [Credential]) {
        let now = clock.now()
        own.withLock { own in
            for token in tokens where own[token.secretID] == nil {
                own[token.secretID] = SecretUse(name: token.name, known: now)
            }
        }
    }

    func noteUse(of credential: Credential, at now: Timestamp) {
        noteUse(ofSecret: credential.secretID, named: credential.name, at: now)
    }

    func noteUse(ofSecret id: String, named name: String, at now: Timestamp) {
        own.withLock { $0[id, default: SecretUse(name: name, known: now)].used = now }
    }

    func noteRejectedPush(_ refusal: AccessRefusal) {
        guard let id = refusal.endedSecretID else { return }
        let now = clock.now()
        own.withLock { $0[id, default: SecretUse(name: refusal.name, known: now)].rejected = now }
    }

    /// - Parameter current: returns the credentials that exist, or nil while nothing can be stored.
    func start(current: @escaping @Sendable () -> [Credential]?) -> PeriodicTask {
        var rounds = 0
        return PeriodicTask(stopTimeout: Self.interval).start(every: Self.interval) { [self] in
            rounds += 1
            let isDue = rounds.isMultiple(of: Self.roundsPerSave)
            if let current = current() { save(lagging: isDue ? 0 : Self.lagMax, current: current) }
        } finish: { [self] in
            if let current = current() { save(lagging: 0, current: current) }
        }
    }

    /// Stores the records that lag by more than that time, and forgets the oldest ended secrets.
    private func save(lagging lag: Int64, current: [Credential]) {
        let ids = Set(current.map(\.secretID))
        var uses = all
        let ended = uses.filter { !ids.contains($0.key) }
            .sorted { ($0.value.latest, $0.key) < ($1.value.latest, $1.key) }
        let forgotten = ended.dropLast(Self.endedMax).prefix(Self.batchMax).map(\.key)
        for id in forgotten {
            uses[id] = nil
            own.withLock { $0[id] = nil }
        }
        let changed = uses.map { (DocumentKey("", $0), $1) }.filter { key, use in
            guard let stored = table[key] else { return true }
            return use.used.saturatingSubtract(stored.used) > lag
                || use.rejected.saturatingSubtract(stored.rejected) > lag
        }
        if changed.isEmpty && forgotten.isEmpty { return }
        do throws(CatalogError) {
            try documents.exclusively { () throws(CatalogError) in
                try table.commit(
                    Dictionary(uniqueKeysWithValues: changed.prefix(Self.batchMax)),
                    removing: forgotten.map { DocumentKey("", $0) })
            }
            isFailing.store(false, ordering: .relaxed)
        } catch {
            if isFailing.exchange(true, ordering: .relaxed) { return }
            log.warning(
                "cannot store the last use of credentials, retrying",
                metadata: ["error": "\(error)"])
        }
    }
}
