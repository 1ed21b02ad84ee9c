import Documents
import LogCatalog
import LogModel
import LogSnapshots
import LogStorage
import Logging
import ServerConfig
import ServerSupport

/// Keeps the ``IngestionLedger`` and the ``QueryHistory`` in the catalog, so that they survive a restart and all nodes share them
/// (decision 0054). Without queries and quotas it makes no request.
public final class UsageKeeper: Sendable {
    /// A tenant that has used most of a quota or size limit.
    public struct Warning: Sendable {
        public var tenant: String
        public var summary: String
    }

    private struct State {
        /// Of the tenants with a size limit.
        var storedBytes: [String: Int] = [:]
        var exemptBytes: [String: Int] = [:]
    }

    /// Bounds how long nodes can together exceed a quota.
    private static let interval: Int64 = 5 * .nanosecondsPerSecond
    /// Every so many rounds all changes are stored; in between only those of at least `urgentPart` of a quota.
    private static let roundsPerSave = 12
    private static let urgentPart = 0.01
    private static let warningPart = 0.8
    /// The final flush matters more than the last minute of usage.
    private static let stopPatience: Int64 = .nanosecondsPerSecond

    public let ledger: IngestionLedger
    public let history: QueryHistory
    private let store: LogStore
    private let documents: DocumentStore
    private let ingested: DocumentTable<IngestedBytes>
    private let queried: DocumentTable<QueriedDocument>
    private let tenants: TenantTable
    private let clock: WallClock
    private let log: Logger
    private let state = Monitor(State())

    /// Reads what earlier runs have stored; blocks.
    public init(store: LogStore, documents: DocumentStore, tenants: TenantTable, clock: WallClock, log: Logger) throws(StorageError) {
        self.store = store
        self.documents = documents
        ingested = DocumentTable(kind: .ingestedUsage, store: documents, log: log)
        queried = DocumentTable(kind: .queriedUsage, store: documents, log: log)
        self.tenants = tenants
        self.clock = clock
        self.log = log
        ledger = IngestionLedger(clock: clock)
        history = QueryHistory(now: clock.now())
        do throws(CatalogError) { try documents.reload() } catch { throw StorageError(.cannotOpen, error.message) }
        _ = ledger.merge(ingested.all, node: store.cluster.node, isStart: true)
        _ = history.merge(queried.all, now: clock.now())
        observeSegments()
        if store.cluster.node == 0 { countStoredToday() }
    }

    public func start() -> PeriodicTask {
        var rounds = 0
        return PeriodicTask(stopTimeout: Self.stopPatience).start(every: Self.interval) { [self] in
            rounds += 1
            synchronize(savesAll: rounds.isMultiple(of: Self.roundsPerSave))
        } finish: { [self] in
            synchronize(savesAll: true)
        }
    }

    /// Takes what other nodes have stored; blocks.
    public func refresh() throws(StorageError) {
        do throws(CatalogError) { try documents.reload() } catch { throw StorageError(wrapping: error) }
        _ = ledger.merge(ingested.all, node: store.cluster.node, isStart: false)
        _ = history.merge(queried.all, now: clock.now())
    }

    /// One round; blocks. A failure is logged, and the next round tries again.
    func synchronize(savesAll: Bool) {
        observeSegments()
        let node = store.cluster.node
        let unsaved = ledger.unsavedRows(of: node, part: savesAll ? 0 : Self.urgentPart, quota: quota)
        let savesHistory = savesAll && history.needsSaving(hasData: !store.tenants().isEmpty)
        // Also for tenants that this node has not seen yet, whose first push it must check against the counts of its peers.
        let followsPeers = node > 0 && tenants.hasQuotas
        guard store.fault == nil, savesHistory || followsPeers || !unsaved.isEmpty else { return }
        do throws(CatalogError) {
            if documents.isShared { try documents.reload() }
            try documents.exclusively { () throws(CatalogError) in
                try ingested.commit(unsaved, removing: ledger.merge(ingested.all, node: node, isStart: false))
                _ = ledger.merge(ingested.all, node: node, isStart: false)
                guard savesHistory else { return }
                let (updates, removed) = history.merge(queried.all, now: clock.now())
                try queried.commit(updates, removing: removed)
            }
        } catch { log.warning("cannot store usage in the catalog, retrying", metadata: ["error": "\(error)"]) }
    }

    /// The size of each tenant's segments.
    public var storedBytes: [String: Int] {
        store.cluster.segments.tenants.filter { !InternalTenant.isInternal($0.key) }.mapValues(Self.size)
    }

    /// The tenants that have used some of a quota today, on any node.
    public var tenantsUsingQuota: [String] { ledger.usage.keys.filter { quota(of: $0) > 0 } }

    /// The stored bytes that do not count towards a tenant's size limit, as of some seconds ago.
    public func exemptBytes(of tenant: String) -> Int { state.withLock { $0.exemptBytes[tenant] ?? 0 } }

    public var quotaWarnings: [Warning] {
        ledger.usage.compactMap { tenant, usage in
            let quota = quota(of: tenant)
            let hasRejected = usage.rejectingQuota == quota
            guard quota > 0, hasRejected || Double(usage.bytes) >= Self.warningPart * Double(quota) else { return nil }
            let summary = "Tenant \(tenant) has pushed \(usage.bytes) of the \(quota) bytes of limits.daily_ingestion_quota today"
            return Warning(tenant: tenant, summary: summary + (hasRejected ? "; a push was rejected" : ""))
        }
    }

    public var sizeWarnings: [Warning] {
        state.withLock { $0.storedBytes }.compactMap { tenant, stored in
            let bytes = stored - exemptBytes(of: tenant)
            let limit = tenants.limits(of: tenant).limits.maxStoredBytes
            guard limit > 0, Double(bytes) >= Self.warningPart * Double(limit) else { return nil }
            let setting = tenant == Config.Audit.tenant ? "audit.size_max" : "limits.max_stored_bytes"
            return Warning(
                tenant: tenant,
                summary: "Tenant \(tenant) stores \(bytes) of the \(limit) bytes of \(setting), beyond which its oldest lines are deleted")
        }
    }

    private func quota(of tenant: String) -> Int { tenants.limits(of: tenant).limits.dailyIngestionQuota }

    private static func size(of days: [SegmentIndex.Day]) -> Int { days.reduce(0) { $1.records.reduce($0) { $0 + $1.storedBytes } } }

    private func flushedBytes(on day: Int64) -> [String: Int] {
        let logs = store.cluster.segments.tenants.filter { !InternalTenant.isInternal($0.key) }
        return logs.compactMapValues { $0.day(day)?.records.reduce(0) { $0 + $1.rawBytes } }
    }

    private func observeSegments() {
        let day = UTCDay.number(clock.now())
        ledger.observe(storedBytes: flushedBytes(on: day), on: day)
        let limited = store.cluster.segments.tenants.filter { tenants.limits(of: $0.key).limits.maxStoredBytes > 0 }.mapValues(Self.size)
        let exempt = Dictionary(uniqueKeysWithValues: limited.keys.map { ($0, store.retention.exemptBytes(of: $0)) })
        state.withLock { state in
            state.storedBytes = limited
            state.exemptBytes = exempt
        }
    }

    /// After a crash, the stored count lacks the last pushes, which the replayed WAL has.
    private func countStoredToday() {
        let day = UTCDay.number(clock.now())
        var bytes = flushedBytes(on: day)
        for tenant in store.tenants() where quota(of: tenant) > 0 {
            var sum = 0
            do throws(StorageError) {
                let today = TimeRange(start: UTCDay.start(day), end: UTCDay.end(day))
                try store.snapshot(tenant: tenant).forEachUsage(in: today, needsLabels: false) { sum += $0.rawBytes }
            } catch { log.warning("cannot count today's unflushed entries", metadata: ["tenant": "\(tenant)", "error": "\(error)"]) }
            bytes[tenant] = max(sum, bytes[tenant] ?? 0)
        }
        ledger.observe(storedBytes: bytes, on: day, isOwn: true)
    }
}
