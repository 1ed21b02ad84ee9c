import CShims
import LogCatalog
import LogModel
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
    let orphans: OrphanCollector
    let logs: LogFolder
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void
    private let lock: DirectoryLock?
    private let threads = Monitor(0)
    /// Nil: it is alone over its catalog.
    let others: OthersParts?
    /// The log lies on this disk.
    let keepsLog: Bool
    /// Files of a log elsewhere before this one are gone.
    let removedLog: Atomic<UInt64>

    /// Opens the store in a folder, replaying the log; blocks until that is done.
    ///
    /// - Parameters:
    ///   - objects: where segments lie; nil: in the folder too.
    ///   - catalog: opened once the folder is ours; nil: a file in it.
    ///   - neighbours: for a catalog that other servers change, too.
    /// - Throws: ``StorageError`` `.cannotOpen` when the folder cannot be used or another process has it.
    public static func open(
        directory: String, objects: (any ObjectStore)? = nil, catalog opened: (() throws(CatalogError) -> any Catalog)? = nil,
        neighbours: Neighbours? = nil, options: StorageOptions, clock: WallClock, report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) -> LogStore {
        let disk = SystemDisk(removed: .paced())
        let lock = try DirectoryLock(directory, disk: disk)
        do {
            // Before there is a catalog, which a restore would take for somebody's.
            if try Restoring.isCutOff(disk, directory) {
                throw StorageError(.cannotOpen, "data directory \(directory): `sigyn restore` was cut off there, run it again")
            }
        } catch {
            lock.unlock()
            throw error as? StorageError ?? StorageError(.cannotOpen, "data directory \(directory) cannot be used: \(error)")
        }
        let catalog: any Catalog
        do throws(CatalogError) {
            if let opened { catalog = try opened() } else { catalog = try SQLiteCatalog(path: directory + "/catalog.sqlite") }
        } catch {
            lock.unlock()
            throw StorageError(.cannotOpen, error.message)
        }
        do throws(StorageError) {
            return try LogStore(
                disk: disk, directory: directory, objects: objects ?? DiskStore(disk: disk, root: directory), catalog: catalog,
                neighbours: neighbours, options: options, clock: clock, lock: lock, report: report)
        } catch {
            catalog.close()
            lock.unlock()
            throw error
        }
    }

    /// Opens the store on the given disk, objects and catalog: what tests break.
    init(
        disk: any Disk, directory: String, objects: any ObjectStore, catalog: any Catalog, neighbours: Neighbours? = nil,
        options: StorageOptions, clock: WallClock, lock: DirectoryLock? = nil, report: @escaping @Sendable (StorageEvent) -> Void
    ) throws(StorageError) {
        self.options = options
        self.clock = clock
        self.report = report
        self.lock = lock
        logs = LogFolder(disk: disk, folder: directory + "/wal", report: report)
        cache = SegmentCache(bytesMax: options.directoryCacheBytes, blockBytesMax: options.blockCacheBytes)
        var opened = try StoreOpening(
            disk: disk, directory: directory, catalog: catalog, options: options, clock: clock, report: report)
        opened.recordRun(logs)
        let keepsLog = neighbours?.keepsLog != false
        self.keepsLog = keepsLog
        var tail: LogPlace
        if keepsLog { tail = try opened.replay(logs, headBytesMax: options.headBytesMax) } else { tail = try opened.beginElsewhere(logs) }
        let objects = try opened.takeSegments(from: objects, &tail)
        removedLog = Atomic(opened.known.flushedLog + 1)
        orphans = objects
        state = Monitor(opened.state)
        let catalog = CatalogWriter(catalog: catalog, objects: objects, beforeFirst: opened.comparingLater(with: objects, state))
        if let neighbours {
            let following = Following(
                state: state, catalog: catalog, objects: objects, cache: cache, bytesMax: options.othersBytesMax, clock: clock,
                onTakenOver: neighbours.onTakenOver)
            let copies = LogCopies(flushedLog: opened.known.flushedLog, pieces: opened.pieces, clock: clock)
            others = OthersParts(logs: neighbours.logs, copies: copies, following: following, catchUp: CatchUp(following, neighbours))
        } else {
            others = nil
        }
        committer = LogCommitter(
            state: state, options: options, clock: clock, others: others, report: report, onTakenOver: neighbours?.onTakenOver)
        flusher = Flusher(state: state, catalog: catalog, objects: objects, options: options)
        merger = Merger(state: state, catalog: catalog, objects: objects, cache: cache, options: options, clock: clock)
        let end = tail
        if let neighbours, !keepsLog {
            let log = BucketLog(objects: neighbours.logs, node: opened.known.node)
            committer.start { BucketLogWriter(log, end: end, options: options, clock: clock) }
        } else {
            committer.start { [logs, state] in
                DiskLogWriter(disk: disk, folder: logs.folder, end: end, options: options, clock: clock, state: state, report: report)
            }
        }
        if options.background {
            runLoop(givesWay: true) { $0.flushPass() }
            runLoop(givesWay: true) { $0.mergePass() }
            runLoop { $0.orphanPass() }
            if others != nil { runLoop { $0.tailPass() } }
        }
    }

    /// Makes one push durable and queryable, wholly or not at all.
    ///
    /// - Throws: ``StorageError`` `.unavailable`: nothing was acknowledged, the same push may be sent again later.
    public func append(_ entries: PushedEntries, tenant: String) async throws(StorageError) {
        if entries.isEmpty { return }
        let record = framing.with { WALRecord(tenant: tenant, entries: entries).encoded($0) }
        let entries = PushedEntries(streams: entries.streams, columns: entries.columns)
        let failure: StorageError? = await withUnsafeContinuation { continuation in
            let refusal = committer.enqueue(
                LogCommitter.Append(record: record, tenant: tenant, entries: entries) { continuation.resume(returning: $0) })
            if let refusal { continuation.resume(returning: refusal) }
        }
        if let failure { throw failure }
    }

    public func append(_ batches: [StreamBatch], tenant: String) async throws(StorageError) {
        try await append(PushedEntries(batches), tenant: tenant)
    }

    /// All that was acknowledged before is in segments when this returns.
    public func flush() async throws(StorageError) {
        let failure: StorageError? = await withUnsafeContinuation { continuation in flush { continuation.resume(returning: $0) } }
        if let failure { throw failure }
    }

    /// The same, for a thread that may wait.
    public func flushBlocking() throws(StorageError) {
        let answer = Monitor<StorageError??>(nil)
        flush { failure in answer.change { $0 = .some(failure) } }
        let failure: StorageError? = answer.wait { $0 }!
        if let failure { throw failure }
    }

    private func flush(_ done: @escaping @Sendable (StorageError?) -> Void) {
        enum Answer { case done, waits, stopping }
        let answer = state.withLock { state -> Answer in
            let wanted = state.active.isEmpty ? state.active.generation - 1 : state.active.generation
            if state.flushedGeneration >= wanted { return .done }
            // Nobody would answer.
            if state.stopping { return .stopping }
            state.flushWaiters.append((wanted, done))
            return .waits
        }
        switch answer {
        case .done: done(nil)
        case .waits: committer.seal {}
        case .stopping: done(StorageError(.unavailable, "the server is stopping"))
        }
    }

    /// One tenant's data as it is now.
    ///
    /// - Parameter lacking: a sentence for whoever reads the answer, when lines may be missing.
    public func snapshot(tenant: String, lacking: String? = nil) -> any LogSnapshot {
        StoreSnapshot(self, tenant: tenant, lacking: lacking)
    }

    /// Tenants with data, sorted.
    public func tenants() -> [String] {
        state.withLock { state in
            var names = Set(state.segments.keys)
            for head in state.sealed + [state.active] + state.others.values.map(\.head) { names.formUnion(head.tenants.keys) }
            return names.sorted()
        }
    }

    /// Replaces the retention policy; nothing expires before the first call. Later snapshots hide expired entries, and the next maintenance
    /// pass deletes them.
    public func setRetention(_ policy: RetentionPolicy) {
        state.change { state in
            state.retention = policy
            state.retentionSeen = [:]
        }
    }

    /// Streams of the tenant that are in memory: what `max_global_streams_per_user` counts.
    public func activeStreams(tenant: String) -> Int {
        state.withLock { state in
            (state.sealed + [state.active]).reduce(0) { max($0, $1.tenants[tenant]?.streams.count ?? 0) }
        }
    }

    public func hasActiveStream(_ labels: Labels, tenant: String) -> Bool {
        state.withLock { state in
            state.active.tenants[tenant]?.has(labels) == true || state.sealed.contains { $0.tenants[tenant]?.has(labels) == true }
        }
    }

    public var metrics: StorageMetrics {
        let queued = committer.queuedBytes
        return state.withLock { state in
            var metrics = state.metrics
            let heads = state.sealed + [state.active]
            metrics.headBytes = heads.reduce(0) { $0 + $1.bytes }
            metrics.headEntries = heads.reduce(0) { $0 + $1.rows }
            metrics.headStreams = heads.reduce(0) { $0 + $1.tenants.values.reduce(0) { $0 + $1.streams.count } }
            metrics.sealedHeads = state.sealed.count
            metrics.queuedBytes = queued
            let segments = state.allSegments
            metrics.segments = segments.count
            metrics.segmentBytes = segments.reduce(0) { $0 + $1.record.storedBytes }
            metrics.segmentRawBytes = segments.reduce(0) { $0 + $1.record.rawBytes }
            metrics.segmentRows = segments.reduce(0) { $0 + $1.record.rows }
            return metrics
        }
    }

    /// Writes what waits, flushes the head, ends the threads and lets the folder go. Blocks; the store is of no use afterwards.
    ///
    /// - Throws: ``StorageError`` when the flush failed: the entries are in the log, and the next start reads them from there.
    public func close() throws(StorageError) {
        committer.stop()
        state.change { $0.stopping = true }
        _ = threads.wait { $0 == 0 ? true : nil }
        defer {
            flusher.catalog.close()
            lock?.unlock()
            let waiters = state.withLock { state in
                defer { state.flushWaiters = [] }
                return state.flushWaiters
            }
            for waiter in waiters { waiter.done(StorageError(.unavailable, "the server is stopping")) }
        }
        state.withLock { state in
            if !state.active.isEmpty {
                state.sealed.append(state.active)
                state.active = Head(generation: state.active.generation + 1, lastLog: state.active.lastLog)
            }
        }
        while let flushed = try flusher.flushOldest() { removeLog(through: flushed.lastLog) }
    }

    // MARK: background

    /// Calls `pass` on a thread of its own until it answers false.
    ///
    /// - Parameter givesWay: it computes for long, and lets pushes and queries that wake have the core first (decision 0030).
    private func runLoop(givesWay: Bool = false, _ pass: @escaping @Sendable (LogStore) -> Bool) {
        threads.change { $0 += 1 }
        OwnThread.start { [self] in
            if givesWay { shim_set_time_slice(20_000_000) }
            while pass(self) {}
            threads.change { $0 -= 1 }
        }
    }
}
