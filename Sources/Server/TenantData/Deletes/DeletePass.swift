import IngestRules
import LogCatalog
import LogModel
import LogStorage
import Logging
import Rules
import ServerConfig
import ServerSupport

/// Carries out due delete and redaction requests and the ingest rules with `after`, one segment after the other. All calls block.
///
/// A request is processed once every object that held its entries is deleted, and a last flush of all nodes has brought no more of them.
/// After a crash the pass resumes from its stored progress, and the catalog still lists those objects.
public struct DeletePass: Sendable {
    let requests: DeleteRequests
    let store: LogStore
    /// Has the other servers put into segments what they have in memory, and answers those that did not.
    let flushOthers: @Sendable () -> [OtherServer]
    let isStopping: @Sendable () -> Bool
    let log: Logger
    /// Empties the result cache, whose series may have labels that were extracted from erased lines.
    var clearResults: @Sendable () -> Void = {}
    /// Removes the ended redaction requests from a cluster's journal.
    var purgeJournal: @Sendable () throws -> Void = {}
    var failureMessage = "cannot process delete requests, retrying"

    /// Carries out what is due; a failure is tried again with the next pass, and does not delay other tenants.
    func run() {
        clearMemoryCachesIfDue()
        let pending = requests.tenantsWithPending()
        if !pending.isEmpty { requests.ruleState?.applyErasures() }
        for tenant in pending where store.cluster.work.isOurs(tenant) {
            logging(tenant) {
                try requests.cancelOrphans(of: tenant)
                if !InternalTenant.isInternal(tenant) { try requests.extendPending(of: tenant, isStopping: isStopping) }
            }
        }
        let tenants = requests.tenantsWithWork().filter(store.cluster.work.isOurs)
        let due = tenants.map { (tenant: $0, ids: Set(requests.due($0).map(\.record.id))) }
        // All rewrites come first, so that the other segments of a shared object are moved once for all of its tenants.
        for (tenant, ids) in due where store.cluster.work.isOurs(tenant) {
            logging(tenant) { try rewrite(ids, tenant) }
        }
        for (tenant, ids) in due where store.cluster.work.isOurs(tenant) {
            let waiting = complete(ids, tenant)
            for known in requests.due(tenant, among: ids) { requests.endAttempt(at: known, isWaiting: waiting.contains(known.record.id)) }
            clearMemoryCachesIfDue()
        }
        if store.cluster.work.isOurs("@journal") { logging(nil, purgeJournal) }
        logging(nil) { try requests.forgetOld() }
        guard let rules = requests.ageRules else { return }
        var aging = self
        aging.failureMessage = "cannot apply ingest rules to stored lines, retrying"
        aging.applyAgeRules(rules)
        logging(nil) {
            try rules.ledger.removeProgress { tenant, job in
                let current = rules.configured(tenant).map(\.fingerprint) + requests.all(tenant).filter(\.hasWork).map(\.job.name)
                let keepsTags = job == RewriteLedger.maskedID && !requests.redactions(tenant).isEmpty
                return store.cluster.work.isOurs(tenant) && !current.contains(job) && !keepsTags
            }
        }
    }

    /// Every node does this after a request is processed, whichever node has processed it.
    private func clearMemoryCachesIfDue() {
        guard requests.takeNewlyProcessed() else { return }
        store.erasure.clearMemoryCaches()
        clearResults()
    }

    func logging(_ tenant: String?, _ body: () throws -> Void) {
        do { try body() } catch let conflict as Rewrite.Conflict {
            log.info("\(conflict)", metadata: ["tenant": "\(tenant ?? "")"])
        } catch {
            var metadata: Logger.Metadata = ["error": "\(error)"]
            metadata["tenant"] = tenant.map { "\($0)" }
            log.error("\(failureMessage)", metadata: metadata)
        }
    }

    private func rewrite(_ ids: Set<String>, _ tenant: String) throws {
        let unprepared = requests.due(tenant, among: ids).filter { $0.phase == .waiting }
        if !unprepared.isEmpty {
            try flushAllNodes()
            try store.erasure.prepare()
            for known in unprepared {
                logging(tenant) {
                    try requests.extend(known, findsTexts: true, isStopping: isStopping)
                    requests.advance(known.record.id, tenant, to: .erasing)
                }
            }
        }
        try erase(Set(requests.due(tenant, among: ids).filter { $0.phase == .erasing }.map(\.record.id)), tenant)
    }

    /// Marks the requests whose objects are deleted as processed, unless late entries turn up: a node that did not yet take a request for
    /// due, or runs an earlier release, has stored them.
    ///
    /// - Returns: the requests that wait for the deletion of objects.
    private func complete(_ ids: Set<String>, _ tenant: String) -> Set<String> {
        var purged = Set<String>()
        var waiting = Set<String>()
        for known in requests.due(tenant, among: ids) where !isStopping() {
            logging(tenant) { if try isPurged(known) { purged.insert(known.record.id) } else { waiting.insert(known.record.id) } }
        }
        if purged.isEmpty { return waiting }
        logging(tenant) {
            try flushAllNodes()
            try erase(purged, tenant)
        }
        return waiting
    }

    /// Returns whether every object that held entries of the request is deleted, and no rule keeps its text.
    private func isPurged(_ known: DeleteRequests.Known) throws -> Bool {
        guard case .purging(let objects, let isFinal) = known.phase else { return false }
        // Afterwards no rule would know what to erase.
        if requests.isHeldByRules(known) { return false }
        guard Safeguard.erasureBeforeProcessed.isEnabled else { return true }
        guard try store.erasure.purge(objects, erasing: known.record.extent) else { return false }
        // A peer's merge that lost the race against the erasure is retired only afterwards.
        let late = isFinal ? [] : store.erasure.retiredObjects(overlapping: known.record.extent, except: known.examined.all)
        if late.isEmpty { return true }
        requests.advance(known.record.id, known.record.tenant, to: .purging(late, isFinal: true))
        return try store.erasure.purge(late, erasing: known.record.extent)
    }

    func flushAllNodes() throws {
        try requests.flush()
        // A peer may have joined since the catalog was last read.
        try store.cluster.readCatalog()
        if let other = flushOthers().first {
            throw StorageError(.unavailable, "\(other.address) does not respond, and may have unflushed entries to delete")
        }
        if let fault = store.fault { throw fault }
        try store.cluster.readCatalog()
    }

    /// Rewrites the segments that these requests have not examined. Deletes come first, because a mask may hide an entry from them.
    private func erase(_ ids: Set<String>, _ tenant: String) throws {
        for isRedaction in [false, true] {
            let due = { requests.due(tenant, among: ids).filter { $0.phase != .waiting && $0.isRedaction == isRedaction } }
            if due().isEmpty { continue }
            // The object that held late entries has to be deleted too.
            let restart = {
                for known in due() where known.phase != .erasing { requests.advance(known.record.id, tenant, to: .erasing) }
            }
            let finished = try sweep(tenant, jobs: { due().map(\.job) }, changed: restart)
            for known in due() where finished.contains(known.job.name) { try endErasure(of: known) }
        }
    }

    /// Advances a request of which no live segment holds entries.
    private func endErasure(of known: DeleteRequests.Known) throws {
        let record = known.record
        if known.phase == .erasing {
            let objects = store.erasure.retiredObjects(overlapping: record.extent)
            return requests.advance(record.id, record.tenant, to: .purging(objects, isFinal: false))
        }
        try requests.extend(known, findsTexts: false, isStopping: isStopping)
        try requests.finish(record.id, record.tenant)
        let message: Logger.Message = known.isRedaction ? "entries masked" : "entries deleted"
        log.info(message, metadata: ["tenant": "\(record.tenant)", "request": "\(record.id)"])
    }
}

extension DeletePass {
    public init(
        _ requests: DeleteRequests, store: LogStore, queries: QueryService, log: Logger,
        flushOthers: @escaping @Sendable () -> [OtherServer], purgeJournal: @escaping @Sendable () throws -> Void
    ) {
        self.init(
            requests: requests, store: store, flushOthers: flushOthers, isStopping: { requests.passes.isStopping }, log: log,
            clearResults: { queries.clearResultCache() }, purgeJournal: purgeJournal)
    }

    /// Runs it whenever something may be due. A stop waits for the running pass, so the store may be closed after it.
    public func start(interval: Int64) -> PeriodicTask { requests.passes.start(every: interval, run) }
}
