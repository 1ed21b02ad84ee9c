import IngestRules
import LogCatalog
import LogModel
import LogStorage
import Synchronization

/// Decides which entries the ingest rules with `after` apply to.
public final class AgeRules: Sendable {
    /// What this process knows of the rules of one age.
    struct Progress {
        let examined = ExaminedSegments()
        var isAnnounced = false
        /// The monotonic time of the next attempt after a failure.
        var retryAt = Int64.min
    }

    let ledger: RewriteLedger
    let configured: @Sendable (_ tenant: String) -> [Rewrite]
    private let store: LogStore
    /// By tenant and fingerprint.
    private let progress = Mutex<[String: [String: Progress]]>([:])

    public init(store: LogStore, ledger: RewriteLedger, rules: @escaping @Sendable (String) -> [Rewrite]) {
        self.store = store
        self.ledger = ledger
        configured = rules
    }

    /// Returns a tenant's rules, each limited to the entries that have its age.
    public func status(of tenant: String) -> [(rewrite: Rewrite, isInForce: Bool)] {
        let rewrites = configured(tenant)
        if rewrites.isEmpty { return [] }
        let inForce = store.retention.ageRulesInForce(of: tenant)
        return rewrites.map { rewrite in
            var limited = rewrite
            limited.time.end = store.retention.trustedTime.saturatingSubtract(rewrite.age)
            return (limited, inForce.contains(rewrite.fingerprint))
        }
    }

    /// Returns the rules in force. The time of each ends where no segment spans it, so that a segment
    /// is rewritten once, and together with those that may have duplicates of its entries.
    func due(_ tenant: String) -> [Rewrite] {
        status(of: tenant).filter(\.isInForce).map { status in
            let days = store.cluster.segments.tenants[tenant] ?? []
            var rewrite = status.rewrite
            while case let end = rewrite.time.end,
                let first = days.records(from: end, through: end).map(\.firstTime).min(), first < end
            {
                rewrite.time.end = first
            }
            return rewrite
        }
    }

    /// Blocks if the rules mask, and the tenant has no key yet.
    func keyed(_ rewrite: Rewrite, of tenant: String) throws(StorageError) -> KeyedRewrite {
        let key = rewrite.masks ? try ledger.key(of: tenant) : ""
        return KeyedRewrite(rewrite: rewrite, tag: RedactionTag(key: Array(key.utf8)))
    }

    func withProgress<T: Sendable>(of name: String, _ tenant: String, _ body: (inout Progress) -> T) -> T {
        let names = Set(configured(tenant).map(\.fingerprint))
        return progress.withLock { progress in
            progress[tenant] = progress[tenant]?.filter { names.contains($0.key) }
            return body(&progress[tenant, default: [:]][name, default: Progress()])
        }
    }
}
