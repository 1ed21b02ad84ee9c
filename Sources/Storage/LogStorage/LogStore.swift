import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogSegments
import LogWAL
import ObjectStores
import Synchronization

/// The store of one server: makes lines durable, packs them into segments, finds them again.
///
///     let store = try LogStore.open(directory: "data", options: options, clock: .system) { print($0) }
///     try await store.append(batches, tenant: "fake")          // durable and queryable when it returns
///     let scan = try store.snapshot(tenant: "fake").scan(request)
///     try await store.close()
public final class LogStore: Sendable {
    let state: Monitor<StoreState>
    let committer: LogCommitter
    let flusher: Flusher
    let merger: Merger
    let cache: SegmentCache
    /// For records of the log.
    private let framing = ScratchPool()
    let catalog: CatalogWriter
    let objects: SegmentStore
    let collector: GarbageCollector
    let repair: CatalogRepair
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void
    private let lock: DirectoryLock?
    let background: BackgroundWork
    public let retention: RetentionEnforcer
    public let erasure: Erasure
    public let cluster: ClusterMember
    public let tails: Tails
    public let diskPlan: DiskPlan
    public let damage: DamageWatch
    public let failures: FailureRecord

    /// Opens the store in a folder, replaying the log; blocks until that is done.
    ///
    /// - Parameters:
    ///   - isLocked: the caller holds the directory's lock, and keeps it.
    ///   - isUndoing: the caller is the restore that ``RestoreMarker`` shows to be unfinished.
    ///   - objects: where segments lie; nil: in the folder too.
    ///   - catalog: opened once the folder is ours; nil: a file in it.
    ///   - neighbours: for a catalog that other servers change, too.
    /// - Throws: ``StorageError`` `.cannotOpen` when the folder cannot be used or another process has it.
    public static func open(
        directory: String, isLocked: Bool = false, isUndoing: Bool = false, objects: (any DeletableStore)? = nil,
        catalog opened: (() throws(CatalogError) -> any Catalog)? = nil,
        neighbours: Neighbours = .singleNode, checkOwner: @escaping OwnerCheck = {}, options: StorageOptions, clock: WallClock,
        report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) -> LogStore {
        let disk = SystemDisk(removed: .paced())
        let lock: DirectoryLock? = if isLocked { nil } else { try DirectoryLock(directory, disk: disk) }
        // Before there is a catalog, which a restore would take for somebody's.
        do throws(StorageError) { if !isUndoing { try RestoreMarker.verifyFinished(in: directory) } } catch {
            lock?.unlock()
            throw error
        }
        let plan = DiskPlan(directory: directory, reserveBytes: options.diskReserveBytes, cache: (objects as? CachedStore)?.cache)
        let catalog: any Catalog
        do throws(CatalogError) {
            if let opened { catalog = try opened() } else { catalog = try SQLiteCatalog(directory: directory) }
        } catch {
            lock?.unlock()
            throw StorageError(.cannotOpen, error.message)
        }
        // Creates the reserve file where no local catalog has done so.
        if neighbours.keepsLog { plan.makeRoom(for: .remedy) }
        do throws(StorageError) {
            return try LogStore(
                disk: disk, directory: directory, plan: plan,
                objects: objects ?? DiskStore(disk: disk, root: directory, openFilesMax: options.openSegmentsMax), catalog: catalog,
                neighbours: neighbours, checkOwner: checkOwner, options: options, clock: clock, lock: lock, report: report)
        } catch {
            catalog.close()
            lock?.unlock()
            throw error
        }
    }

    /// Opens the store on the given disk, objects and catalog: what tests break.
    init(
        disk: any Disk, directory: String, plan: DiskPlan? = nil, objects stored: any DeletableStore, catalog source: any Catalog,
        neighbours: Neighbours = .singleNode, checkOwner: @escaping OwnerCheck = {},
        options: StorageOptions, clock: WallClock, lock: DirectoryLock? = nil, report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) {
        self.options = options
        self.clock = clock
        self.report = report
        self.lock = lock
        failures = FailureRecord(clock: clock)
        diskPlan = plan ?? DiskPlan(directory: directory, reserveBytes: options.diskReserveBytes, on: disk)
        let logs = LogFolder(disk: disk, folder: directory + "/wal", report: report)
        cache = SegmentCache(bytesMax: options.directoryCacheBytes, blockBytesMax: options.blockCacheBytes, memory: options.readMemory)
        objects = SegmentStore(stored, local: options.orphanGrace == 0 ? diskPlan : nil)
        var opened = try StoreOpening(disk: disk, directory: directory, catalog: source, clock: clock, report: report)
        opened.recordRun(logs)
        let (known, keepsLog) = (opened.known, neighbours.keepsLog)
        opened.state.retention.grace = options.retentionGrace
        opened.state.retention.isNewStore = known.segments.isEmpty && !known.others.contains(where: \.isFenced)
        _ = opened.state.follow(known, clock: clock)
        state = Monitor(opened.state)
        let scheduler =
            objects.isLocal
            ? nil : ReadScheduler(requestsMax: options.readRequestsMax, bytesMax: options.readMemory.share(1.0 / 16, atMost: 256 << 20))
        catalog = CatalogWriter(
            catalog: source, state: state, objects: objects, scheduler: scheduler, cache: cache, clock: clock, checkOwner: checkOwner)
        let eviction = CacheEviction(
            state: state, memory: cache, pages: (stored as? CachedStore)?.cache, incarnation: neighbours.incarnation())
        let following = Following(catalog: catalog, onTakenOver: neighbours.onTakenOver)
        repair = CatalogRepair(catalog: catalog, following: following, report: report)
        let budgets = MaintenanceBudgets(pool: options.maintenanceMemory)
        let derived = DerivedWriter(catalog: catalog, stored: stored, budgets: budgets, options: options, report: report)
        let segmentIndexer = SegmentIndexer(catalog: catalog, derived: derived, options: options)
        flusher = Flusher(
            state: state, catalog: catalog, repair: repair, budgets: budgets, failures: failures, options: options,
            indexer: segmentIndexer, report: report)
        merger = Merger(
            state: state, catalog: catalog, repair: repair, cache: cache, indexer: segmentIndexer, budgets: budgets, options: options,
            clock: clock, report: report)
        let failover = Failover(
            walObjects: SegmentStore(neighbours.logs), flusher: flusher, following: following,
            rollback: RollbackCheck(catalog: catalog, following: following, neighbours: neighbours), report: report)
        collector = GarbageCollector(
            segments: stored, walObjects: neighbours.logs, walFiles: keepsLog ? logs : nil, catalog: catalog, repair: repair,
            failover: failover, options: options, report: report)
        let peers = PeerReader(following, failover, neighbours: neighbours, bytesMax: options.othersBytesMax)
        committer = LogCommitter(
            state: state, options: options, clock: clock, failures: failures, report: report,
            onTakenOver: neighbours.onTakenOver)
        retention = RetentionEnforcer(
            state: state, catalog: catalog, following: following, merger: merger, collector: collector,
            shares: KeptShares(readingWith: merger), objects: objects, options: options, clock: clock, report: report)
        erasure = Erasure(
            state: state, catalog: catalog, following: following, repair: repair, merger: merger, collector: collector, objects: objects,
            eviction: eviction, options: options, report: report)
        cluster = ClusterMember(state: state, committer: committer, peers: peers, failover: failover, clock: clock)
        let tailReader = TailReader(
            neighbours: neighbours, walObjects: failover.walObjects, walBytesMax: options.peerWALBytesMax, clock: clock)
        tails = Tails(state: state, reader: tailReader, readings: peers.readings, clock: clock)
        damage = DamageWatch(catalog: catalog)
        background = BackgroundWork(
            state: state, committer: committer, flusher: flusher, merger: merger, derived: derived,
            catalog: catalog, eviction: eviction, diskPlan: diskPlan, damage: damage, failures: failures,
            following: following, repair: repair, collector: collector, retention: retention, cluster: cluster, options: options,
            clock: clock, report: report)

        if let read = options.readTagKeys, let rules = source as? any RuleCatalog { erasure.addTagKeys(try read(rules)) }
        var recovery = WALRecovery(self, logs: logs, known: known, listing: neighbours.listing())
        let tail = if keepsLog { try recovery.replay() } else { try opened.beginElsewhere(logs) }
        try recovery.reconcile()
        if objects.isLocal { collector.collect() }
        let end = max(tail, LogPlace(number: state.withLock { $0.wal.flushedLog }, length: 0))
        if keepsLog {
            committer.start { [state, diskPlan] in
                DiskLogWriter(
                    disk: disk, plan: diskPlan, folder: logs.folder, end: end, options: options, clock: clock, state: state, report: report)
            }
        } else {
            let log = BucketLog(objects: failover.walObjects, node: known.node)
            committer.start { BucketLogWriter(log, end: end, options: options, clock: clock) }
        }
        if options.background { background.start(tails) }
    }

    /// Makes one push durable and queryable, wholly or not at all.
    ///
    /// - Throws: ``StorageError`` `.unavailable`: nothing was acknowledged, the same push may be sent again later.
    public func append(_ entries: PushedEntries, tenant: String, use: DiskPlan.Use = .push) async throws(StorageError) {
        if entries.isEmpty { return }
        // Not in the committer, whose failures make a node unready: queries and delete requests must go on.
        if let excess = retention.sizeLimitExcess, RetentionPolicy.isWithinSizeLimit(tenant) {
            state.withLock { $0.metrics.refusedAppends += 1 }
            throw StorageError(.unavailable, excess.description)
        }
        let record = framing.with { WALRecord(tenant: tenant, entries: entries).encoded($0) }
        let entries = PushedEntries(streams: entries.streams, columns: entries.columns)
        let failure: StorageError? = await withUnsafeContinuation { continuation in
            let refusal = committer.enqueue(
                LogCommitter.Append(record: record, tenant: tenant, entries: entries, use: use) { continuation.resume(returning: $0) })
            if let refusal { continuation.resume(returning: refusal) }
        }
        if let failure { throw failure }
    }

    /// The same for entries that the server has made, which outrank pushes on a full disk.
    public func appendRecords(_ entries: PushedEntries, tenant: String) async throws(StorageError) {
        try await append(entries, tenant: tenant, use: .record)
    }

    public func append(_ batches: [StreamBatch], tenant: String, use: DiskPlan.Use = .push) async throws(StorageError) {
        try await append(PushedEntries(batches), tenant: tenant, use: use)
    }

    /// All that was acknowledged before is in segments when this returns.
    public func flush() async throws(StorageError) {
        let failure: StorageError? = await withUnsafeContinuation { continuation in flush { continuation.resume(returning: $0) } }
        if let failure { throw failure }
    }

    /// Starts a flush of the head unless it is nearly empty: for a server that is short of memory.
    public func flushEarly() {
        if state.withLock({ $0.wal.active.memoryBytes > options.headBytesMax / 8 }) { committer.seal {} }
    }

    /// ``flush()`` for a thread that may wait.
    public func flushBlocking() throws(StorageError) {
        let answer = Monitor<StorageError??>(nil)
        flush { failure in answer.change { $0 = .some(failure) } }
        let failure: StorageError? = answer.wait { $0 }!
        if let failure { throw failure }
    }

    private func flush(_ done: @escaping @Sendable (StorageError?) -> Void) {
        enum Answer { case done, waits, stopping }
        let answer = state.withLock { state -> Answer in
            let wanted = state.wal.active.isEmpty ? state.wal.active.generation - 1 : state.wal.active.generation
            if state.wal.flushedGeneration >= wanted { return .done }
            // Nobody would answer.
            if state.stopping { return .stopping }
            state.wal.flushWaiters.append((wanted, done))
            return .waits
        }
        switch answer {
        case .done: done(nil)
        case .waits: committer.seal {}
        case .stopping: done(StorageError(.unavailable, "the server is stopping"))
        }
    }

    /// Runs the merges that are due, on the calling thread.
    public func mergeNow() throws(StorageError) { while try merger.mergeSome() {} }

    /// Set while the store belongs to another process or its catalog has been replaced.
    public var fault: StorageError? { state.withLock { $0.fault } }

    /// Tenants with segments or with unflushed entries on this node, sorted.
    public func tenants() -> [String] {
        state.withLock { state in
            var names = Set(state.segments.index.tenants.keys)
            for head in state.wal.heads { names.formUnion(head.tenants.keys) }
            return names.sorted()
        }
    }

    /// Streams of the tenant with recent entries in memory: what `max_global_streams_per_user` counts.
    public func activeStreams(tenant: String) -> Int {
        state.withLock { state in
            state.wal.heads.reduce(0) { max($0, $1.tenants[tenant]?.activeStreams ?? 0) }
        }
    }

    /// The oldest timestamp that makes a stream active.
    public static func activeSince(now: Timestamp) -> Timestamp { Head.activeSince(now: now) }

    public func hasActiveStream(_ labels: Labels, tenant: String) -> Bool {
        state.withLock { state in
            state.wal.heads.contains { $0.tenants[tenant]?.isActive(labels) == true }
        }
    }

    /// Starts a flush, without waiting for it.
    public func requestFlush() { committer.seal {} }

    public var metrics: StorageMetrics {
        let (queued, reads) = (committer.queuedBytes, catalog.segmentObjects.scheduler?.counts ?? (running: 0, waiting: 0))
        let damagedSegments = damage.damagedSegments().count
        let errorIndexBacklog = background.derived.pendingSegments
        let fallbacks = catalog.cache.derived.fallbacks
        return state.withLock { state in
            var metrics = state.metrics
            for reason in DerivedCache.Fallback.allCases { metrics.indexFallbacks[reason.rawValue] = fallbacks[reason] ?? 0 }
            let heads = state.wal.heads
            metrics.headBytes = heads.reduce(0) { $0 + $1.memoryBytes }
            metrics.headEntries = heads.reduce(0) { $0 + $1.rows }
            metrics.headStreams = heads.reduce(0) { $0 + $1.tenants.values.reduce(0) { $0 + $1.streams.count } }
            metrics.sealedHeads = state.wal.sealed.count
            metrics.queuedBytes = queued
            metrics.failingTasks = MaintenanceTask.allCases.filter { failures[.maintenance($0)].isFailing }
            metrics.errorIndexBacklog = errorIndexBacklog
            metrics.isSizeLimitExceeded = state.sizeLimitExcess != nil
            let segments = state.segments.index
            metrics.retiredSegments = state.segments.lifecycle.retired.count
            metrics.damagedObjects = damagedSegments + (state.segments.unidentified?.count ?? 0) + state.segments.lifecycle.damagedWAL.count
            metrics.segments = segments.count
            metrics.segmentBytes = segments.totals.storedBytes
            metrics.segmentRawBytes = segments.totals.rawBytes
            metrics.segmentRows = segments.totals.rows
            (metrics.readsRunning, metrics.readsWaiting, metrics.peerCacheBytes) = (reads.running, reads.waiting, cluster.peers.cachedBytes)
            return metrics
        }
    }

    /// Writes what waits, flushes the head, ends the threads and lets the folder go. Blocks; the store is of no use afterwards.
    ///
    /// - Throws: ``StorageError`` when the flush failed: the entries are in the log, and the next start reads them from there.
    public func close() throws(StorageError) {
        committer.stop()
        background.stop()
        defer {
            catalog.close()
            lock?.unlock()
            let waiters = state.withLock { state in
                defer { state.wal.flushWaiters = [] }
                return state.wal.flushWaiters
            }
            for waiter in waiters { waiter.done(StorageError(.unavailable, "the server is stopping")) }
        }
        if let fault { throw fault }
        try flushHeads()
        if objects.isLocal || !objects.abandonedObjects.isEmpty { collector.collect() }
        background.removeRetiredPages()
    }

    /// Flushes on the calling thread. No push may follow, because the WAL file is not ended.
    func flushHeads() throws(StorageError) {
        state.withLock { if !$0.wal.active.isEmpty { $0.wal.seal(lastLog: $0.wal.active.lastLog) } }
        while try flusher.flushOldest() != nil { collector.collectOwnWAL() }
    }
}
