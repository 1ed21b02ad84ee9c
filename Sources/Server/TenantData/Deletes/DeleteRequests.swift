import APIParameters
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import Logging
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import Synchronization
import WorkScheduling

/// Requests to delete entries: what they cover is hidden from every answer at once, and taken out of the segments later by
/// ``DeletePass``. Redaction requests are kept and processed alike. Known again after a restart.
public final class DeleteRequests: Sendable {
    /// One request as it stands.
    struct Known: Sendable {
        var record: DeleteRecord
        /// Of a delete request that is not processed.
        var tombstone: Tombstone?
        var redaction: StoredRedaction?
        let examined = ExaminedSegments()
        var phase = Phase.waiting
        /// The latest attempts, which have all ended in the same phase.
        var stall = (phase: Phase.waiting, attempts: Attempts())
        var isOverdue = false
        /// The monotonic time at which this process learned of it.
        var seen: Int64
        /// For the compiled filters of `tombstone`.
        var memory: Reservation?
        /// What it erases of the results of rules, until it is processed.
        var erased: ErasedText?
        /// The progress of this process with the search for those results.
        var hasQuotedTexts = false
        var isSearchedAgain = false

        var isRedaction: Bool { record.kind == .redaction }
        /// False if it is processed or invalid.
        var hasWork: Bool { tombstone != nil || redaction?.pending != nil }

        /// An adopted segment changes the time of creation, and so discards the progress.
        var job: RewriteJob {
            RewriteJob(
                name: "\(record.id)-\(record.created)", examined: examined,
                time: TimeRange(start: record.start, end: record.end.saturatingAdd(1)),
                tombstone: tombstone, rewrite: redaction?.rewrite)
        }

        var shownQuery: String {
            isRedaction ? StoredRedaction.summary(redaction?.shownMatchers ?? []) : record.query
        }

        mutating func compile(at now: Timestamp) throws(APIError) {
            if isRedaction {
                redaction = try StoredRedaction(record)
            } else if record.state == .received {
                tombstone = try DeleteRequests.tombstone(record.query, record.start, record.end)
            }
            do {
                if let tombstone { erased = try ErasedText.deleting(tombstone.query, record, at: now) }
                if let pending = redaction?.pending { erased = try ErasedText.masking(pending, record, at: now) }
            } catch { throw APIError(400, "\(error)") }
        }
    }

    /// The progress of this process with a request.
    enum Phase: Equatable, Sendable {
        case waiting
        /// All of its entries are in segments, which are being rewritten.
        case erasing
        /// These retired objects may still hold its entries. Unless `isFinal`, those retired meanwhile follow.
        case purging(Set<UInt64>, isFinal: Bool)
    }

    /// Every query pays for each request that waits.
    static let waitingMax = 100
    /// Processed requests are listed for so long.
    static let listedAge: Int64 = 30 * 24 * 3600 * .nanosecondsPerSecond

    let store: LogStore
    let pushes = PushesInFlight()
    /// Drops what this node keeps of a tenant's pushes outside the store.
    let removeQuotations: @Sendable (_ tenant: String) -> Void
    let ageRules: AgeRules?
    var ledger: RewriteLedger? { ageRules?.ledger }
    let clock: WallClock
    let cancelPeriod: Int64
    private let newID: @Sendable () -> UInt32
    /// False for a tenant whose requests only hide entries.
    let mayErase: @Sendable (_ tenant: String) -> Bool
    /// By tenant, in the order they came.
    private let known: Mutex<[String: [Known]]>
    private let hasNewlyProcessed = Atomic(false)
    let findRuleState = Mutex<@Sendable () -> (any ErasableRuleState)?>({ nil })
    let log: Logger
    let pool: MemoryPool
    /// Runs the passes of the ``DeletePass``. It is woken when there may be something to do.
    let passes = PeriodicTask(stopTimeout: nil)

    public init(
        _ config: Config.Deletes, store: LogStore, clock: WallClock, log: Logger, pool: MemoryPool = MemoryPool(),
        ageRules: AgeRules? = nil,
        mayErase: @escaping @Sendable (_ tenant: String) -> Bool = { _ in true },
        removeQuotations: @escaping @Sendable (_ tenant: String) -> Void = { _ in },
        newID: @escaping @Sendable () -> UInt32 = { .random(in: 0...(.max)) }
    ) throws(StorageError) {
        self.store = store
        self.clock = clock
        cancelPeriod = config.cancelPeriod
        self.ageRules = ageRules
        self.newID = newID
        self.mayErase = mayErase
        self.removeQuotations = removeQuotations
        self.log = log
        self.pool = pool
        known = Mutex(Dictionary(grouping: try store.erasure.deletes().map { Self.read($0, log, clock) }, by: \.record.tenant))
    }

    private static func read(_ record: DeleteRecord, _ log: Logger, _ clock: WallClock) -> Known {
        var known = Known(record: record, seen: clock.monotonic())
        // It must take effect whatever becomes of the work during which it is read.
        do { try Budget.$current.withValue(nil) { try known.compile(at: clock.now()) } } catch {
            log.error("a stored delete request is invalid, and has no effect", metadata: ["id": "\(record.id)", "error": "\(error)"])
        }
        return known
    }

    /// Takes what other servers have changed.
    public func follow(_ records: [DeleteRecord]) {
        known.withLock { known in
            let old = Dictionary(known.values.joined().map { ($0.record, $0) }) { $1 }
            if old.count == records.count && records.allSatisfy({ old[$0] != nil }) { return }
            if records.contains(where: { $0.state == .processed && old[$0] == nil }) { hasNewlyProcessed.store(true, ordering: .relaxed) }
            known = Dictionary(grouping: records.map { old[$0] ?? Self.read($0, log, clock) }, by: \.record.tenant)
        }
    }

    /// What has to be hidden from answers to this tenant. To be asked before a snapshot is taken: segments from which a request has
    /// taken its entries may be missing from the snapshot, but not the other way round.
    func tombstones(_ tenant: String) -> [Tombstone] {
        all(tenant).compactMap { $0.tombstone ?? $0.redaction?.pending.flatMap { $0.removesEntries ? $0.hiding : nil } }
    }

    /// The redactions that queries have to apply. Like ``tombstones(_:)``, they are taken before the snapshot.
    func masks(_ tenant: String) -> [Redaction] {
        redactions(tenant).compactMap(\.pending).filter { !$0.removesEntries }
    }

    var records: [DeleteRecord] { known.withLock { $0 }.values.joined().map(\.record) }

    func all(_ tenant: String) -> [Known] { known.withLock { $0[tenant] ?? [] } }

    func pending(_ tenant: String) -> PendingRequests {
        let all = all(tenant)
        return PendingRequests(
            deletes: all.compactMap(\.tombstone), redactions: all.compactMap { $0.redaction?.pending?.rewrite },
            replacements: Set(all.compactMap { $0.redaction?.replacement }))
    }

    /// The valid delete requests of users, also the processed ones.
    func deleteRecords(_ tenant: String) -> [DeleteRecord] {
        all(tenant).filter { !$0.isRedaction && !$0.record.isOfResults && ($0.hasWork || $0.record.state == .processed) }.map(\.record)
    }

    func redactions(_ tenant: String) -> [StoredRedaction] { all(tenant).compactMap(\.redaction) }

    static func tombstone(_ query: String, _ start: Timestamp, _ end: Timestamp) throws(APIError) -> Tombstone {
        let parsed: Query
        do throws(SyntaxError) { parsed = try Query(parsing: query) } catch { throw APIError(400, error.description) }
        guard case .log(let log) = parsed else { throw APIError(400, "only log queries are supported: a selector and its filters") }
        let time = TimeRange(start: start, end: end == .max ? .max : end + 1)
        do throws(QueryError) { return try Tombstone(log, time: time) } catch { throw APIError(400, error.message) }
    }

    /// Compiles a new request under a budget of its own, whose size is then moved to the pool of long-lived state.
    private func admit(_ record: DeleteRecord) throws(APIError) -> Known {
        var new = Known(record: record, seen: clock.monotonic())
        let budget = Budget(pool: MemoryPool(limit: pool.limit))
        let compiled = Budget.$current.withValue(budget) {
            Result { () throws(APIError) in try new.compile(at: clock.now()) }
        }
        let memory = Reservation(in: pool)
        guard budget.failure == nil, memory.reserveIfPossible(budget.overhead.usedBytes) else {
            throw APIError(
                400,
                "the filters of the pending delete requests need more than the \(pool.limit) bytes of memory that memory.max leaves for them: "
                    + "\(remedy(for: record.tenant)), or raise memory.max")
        }
        try compiled.get()
        new.memory = memory
        return new
    }

    private func remedy(for tenant: String) -> String {
        if mayErase(InternalTenant.owner(of: tenant)) { return "wait until some are processed" }
        return "with limits.deletion_mode filter-only none is ever processed, so set it to filter-and-delete, "
            + "or cancel some and join their filters with `or` in one request"
    }

    /// The id of the new request. Its entries are hidden when this returns, and its record is durable.
    public func create(_ parameters: DeleteParameters, tenant: String) async throws(APIError) -> String {
        let tombstone = try Self.tombstone(parameters.query, parameters.start, parameters.end)
        try checkSelectsStoredText(tombstone.query, in: tombstone.time, tenant: tenant)
        let kinds = InternalStream.selected(by: tombstone.query.matchers)
        let created = store.retention.latestTime
        // The request that is listed comes first, so that after a failure nothing is hidden without it.
        let id = try await create(parameters, tenant: tenant, at: created)
        for part in InternalTenant.allCases where kinds.contains(part.kind) {
            _ = try await create(parameters, tenant: part.name(of: tenant), at: created)
        }
        await extendNew(id, of: tenant)
        return id
    }

    /// Returns the copies of a request that apply to the internal streams of its tenant.
    func copies(of record: DeleteRecord) -> [Known] {
        let all = known.withLock { known in InternalTenant.allCases.flatMap { known[$0.name(of: record.tenant)] ?? [] } }
        return all.filter { copy in
            if let origin = copy.record.origin { return origin == record.id }
            // A processed request no longer has its query.
            return (copy.record.created, copy.record.start, copy.record.end) == (record.created, record.start, record.end)
                && (copy.record.query == record.query || record.state == .processed)
        }
    }

    private func create(_ parameters: DeleteParameters, tenant: String, at created: Timestamp) async throws(APIError) -> String {
        try QueryChecks.checkStages(try QueryService.parse(parameters.query))
        let record = DeleteRecord(
            id: makeID(), tenant: tenant, query: parameters.query, start: parameters.start, end: parameters.end, created: created)
        try await add(record)
        return record.id
    }

    func makeID() -> String {
        let digits = String(newID(), radix: 16)
        return String(repeating: "0", count: 8 - digits.count) + digits
    }

    func add(_ record: DeleteRecord) async throws(APIError) {
        let new = try admit(record)
        let tenant = record.tenant
        let waiting = all(tenant).map(\.record).count {
            $0.state == .received && $0.origin == nil
        }
        guard waiting < Self.waitingMax else {
            throw APIError(400, "too many delete requests: \(Self.waitingMax) are pending; \(remedy(for: tenant))")
        }
        try await blocking { [store] () throws(StorageError) in try store.erasure.put(record) }
        insert(new)
    }

    /// Adds all or none, whatever the limits. Blocks.
    func add(copies: [DeleteRecord]) throws(StorageError) {
        if copies.isEmpty { return }
        try store.erasure.put(all: copies)
        for record in copies { insert(Self.read(record, log, clock)) }
    }

    private func insert(_ new: Known) {
        known.withLock { known in
            // Another server may have brought it back to us already.
            if known[new.record.tenant]?.contains(where: { $0.record.id == new.record.id }) != true {
                known[new.record.tenant, default: []].append(new)
            }
        }
        passes.wake()
    }

    /// Returns the requests that concern only streams which the policy allows.
    public func list(_ tenant: String, within policy: StreamPolicy) -> [DeleteResponses.Request] {
        visible(tenant, policy).sorted { ($0.record.created, $0.record.id) < ($1.record.created, $1.record.id) }.map { known in
            DeleteResponses.Request(
                id: known.record.id, start: known.record.start, end: known.record.end, query: known.shownQuery, status: status(known),
                created: known.record.created)
        }
    }

    private func visible(_ tenant: String, _ policy: StreamPolicy) -> [Known] {
        known.withLock { $0[tenant] ?? [] }.filter { known in
            if policy.allowsAll { return true }
            if let redaction = known.redaction { return policy.covers(redaction.pending?.matchers ?? redaction.shownMatchers) }
            // A request that cannot be parsed is listed only for those who see all streams.
            let matchers: [Matcher]
            do throws(SyntaxError) { matchers = try LogQuery(parsingFilter: known.record.query).matchers } catch { return false }
            return policy.covers(matchers) || known.record.state == .processed && ProcessedQuery.mayBeCovered(matchers, by: policy)
        }
    }

    private func status(_ known: Known) -> String {
        if known.record.state == .processed {
            return copies(of: known.record).first { $0.record.state != .processed }.map(status) ?? "processed"
        }
        if case .purging = known.phase { return "99% Complete" }
        guard !known.examined.all.isEmpty else { return "received" }
        let segments = store.erasure.segments(tenant: known.record.tenant, in: known.job.time)
        let done = segments.count { known.examined.contains($0) }
        // All of them, and still not processed: the last step is under way.
        let percent = segments.isEmpty ? 99 : min(99, done * 100 / segments.count)
        return "\(percent)% Complete"
    }

    /// Forgets a request, so that what it has hidden is there again.
    public func cancel(_ parameters: DeleteCancelParameters, tenant: String, within policy: StreamPolicy) async throws(APIError) {
        guard let found = visible(tenant, policy).first(where: { $0.record.id == parameters.id }) else {
            throw APIError(404, "could not find delete request with given id")
        }
        let pending = (copies(of: found.record) + [found]).map(\.record).filter { $0.state != .processed }
        if pending.isEmpty {
            throw APIError(400, "cannot cancel the delete request: it is already processed")
        }
        guard parameters.isForced || !isDue(found) else {
            throw APIError(
                400,
                "the delete request is being processed: it can be cancelled for \(DurationText.prometheus(cancelPeriod)) after its "
                    + "creation (deletes.cancel_period); force=true keeps its remaining entries")
        }
        for record in pending { try await blocking { [self] () throws(StorageError) in try remove(record) } }
    }

    private func remove(_ record: DeleteRecord) throws(StorageError) {
        try store.erasure.cancel(record)
        known.withLock { $0[record.tenant]?.removeAll { $0.record.id == record.id } }
    }

    /// Cancels the copies that were added while their request was cancelled, or that an earlier release has left. Blocks.
    func cancelOrphans(of tenant: String) throws(StorageError) {
        let copies = all(tenant).map(\.record).filter { $0.state == .received && $0.origin != nil }
        let ids = Set(all(InternalTenant.owner(of: tenant)).map(\.record.id))
        for copy in copies where !ids.contains(copy.origin ?? "") { try remove(copy) }
    }

    /// A clock that jumps forward does not end the cancel period, and one that lags after downtime does not extend it.
    private func isDue(_ known: Known) -> Bool {
        let age = max(
            store.retention.trustedTime.saturatingSubtract(known.record.created), clock.monotonic().saturatingSubtract(known.seen))
        return age >= cancelPeriod && mayErase(InternalTenant.owner(of: known.record.tenant))
    }

    func blocking<T: Sendable>(_ body: @escaping @Sendable () throws(StorageError) -> T) async throws(APIError) -> T {
        switch await Blocking.run(body) {
        case .success(let value): return value
        case .failure(let error): throw APIError(error)
        }
    }

    /// The stuck requests among those that this node has to process. One whose stored query is invalid is never processed.
    public var overdue: [DeleteRecord] {
        let work = store.cluster.work
        return known.withLock { $0 }.filter { work.isOurs($0.key) }.values.joined().filter { known in
            known.record.state == .received && (!known.hasWork || known.isOverdue) && isDue(known)
        }.map(\.record)
    }

    public func write(to page: inout MetricsPage) {
        page.gauge(
            "sigyn_delete_requests_overdue", "Delete requests that this node has to process, and that are stuck.", Double(overdue.count))
    }

    // MARK: for the worker

    /// Returns whether a request has been processed, on any node, since the last call.
    func takeNewlyProcessed() -> Bool { hasNewlyProcessed.exchange(false, ordering: .relaxed) }

    /// Tenants with requests whose time to be cancelled is over.
    func tenantsWithWork() -> [String] {
        known.withLock { $0 }.filter { $0.value.contains { $0.hasWork && isDue($0) } }.keys.sorted()
    }

    func tenantsWithPending() -> [String] { known.withLock { $0 }.filter { $0.value.contains(where: \.hasWork) }.keys.sorted() }

    /// Requests of the tenant that are due; of those in `ids`, if given.
    func due(_ tenant: String, among ids: Set<String>? = nil) -> [Known] {
        known.withLock { $0[tenant] ?? [] }.filter { known in
            known.hasWork && isDue(known) && ids?.contains(known.record.id) != false
        }
    }

    func advance(_ id: String, _ tenant: String, to phase: Phase) { update(id, tenant) { $0.phase = phase } }

    /// Records an attempt that has left a request unprocessed. A request is judged only here, so a long attempt is not overdue.
    ///
    /// - Parameter isWaiting: it had no error, and waits for objects to be deleted.
    func endAttempt(at known: Known, isWaiting: Bool) {
        let now = clock.monotonic()
        var patience = store.erasure.patience
        if case .purging(let objects, _) = known.phase { patience = store.erasure.patience(purging: objects) }
        update(known.record.id, known.record.tenant) { [patience] known in
            if known.stall.phase != known.phase { known.stall = (known.phase, Attempts()) }
            known.stall.attempts.fail("not processed", at: now)
            known.isOverdue = known.stall.attempts.streak(at: now) > patience || known.isOverdue && !isWaiting
        }
    }

    func update(_ id: String, _ tenant: String, _ change: @Sendable (inout Known) -> Void) {
        known.withLock { known in
            if let index = known[tenant]?.firstIndex(where: { $0.record.id == id }) { change(&known[tenant]![index]) }
        }
    }

    /// The entries of a request are gone.
    func finish(_ id: String, _ tenant: String) throws {
        guard let found = all(tenant).first(where: { $0.record.id == id && $0.phase != .waiting }) else { return }
        var record = found.record
        record.state = .processed
        record.query = found.redaction?.processedQuery ?? record.query
        if let query = found.tombstone?.query {
            record.query = try ProcessedQuery.text(of: record, query, in: store.snapshot(tenant: tenant))
        }
        guard try store.erasure.markProcessed(found.record, query: record.query) else { return }
        let processed = Self.read(record, log, clock)
        hasNewlyProcessed.store(true, ordering: .relaxed)
        known.withLock { known in
            guard let index = known[tenant]?.firstIndex(where: { $0.record.id == id }) else { return }
            known[tenant]![index] = processed
        }
    }

    /// Processed requests do not stay for ever. A redaction stays while its range has segments, to recognize retries.
    func forgetOld() throws(StorageError) {
        guard store.erasure.mayForgetErasures else { return }
        let limit = store.retention.trustedTime.saturatingSubtract(Self.listedAge)
        let old = known.withLock { known in
            known.values.flatMap { $0 }.map(\.record).filter { $0.state == .processed && $0.created < limit }
        }
        for record in old {
            if record.kind == .redaction && store.cluster.segments.overlaps(record.extent) { continue }
            if copies(of: record).contains(where: \.hasWork) { continue }
            try store.erasure.removeDelete(record.id)
            known.withLock { $0[record.tenant]?.removeAll { $0.record.id == record.id } }
        }
    }
}
