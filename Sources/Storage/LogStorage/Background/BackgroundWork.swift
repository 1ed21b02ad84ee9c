import CShims
import LogCatalog
import LogHead
import LogModel
import LogSegments
import LogWAL
import ObjectStores
import Synchronization

/// The store's background threads: flush, merge, derived objects, catalog checks, garbage collection and the polling of peers for tails.
struct BackgroundWork: Sendable {
    let state: Monitor<StoreState>
    let committer: LogCommitter
    let flusher: Flusher
    let merger: Merger
    let derived: DerivedWriter
    let catalog: CatalogWriter
    let eviction: CacheEviction
    let diskPlan: DiskPlan
    let damage: DamageWatch
    let failures: FailureRecord
    let following: Following
    let repair: CatalogRepair
    let collector: GarbageCollector
    let retention: RetentionEnforcer
    let cluster: ClusterMember
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void
    private let threads = Monitor(0)

    func start(_ tails: Tails) {
        runLoop(givesWay: true, flushPass)
        runLoop(givesWay: true, counted(.compaction, mergePass))
        if options.indexErrors != nil || !catalog.objects.isLocal { runLoop(givesWay: true, derivedPass) }
        runLoop(counted(.catalog, catalogPass))
        runLoop(counted(.collection, collectionPass))
        if cluster.node > 0 { runLoop(tails.pollPeers) }
    }

    /// Returns when all threads have ended.
    func stop() {
        state.change { $0.stopping = true }
        merger.budgets.cancelMerges()
        _ = threads.wait { $0 == 0 ? true : nil }
    }

    /// Calls `pass` on a thread of its own until it answers false.
    ///
    /// - Parameter givesWay: it computes for long, and lets pushes and queries that wake have the core first (decision 0030).
    private func runLoop(givesWay: Bool = false, _ pass: @escaping @Sendable () -> Bool) {
        threads.change { $0 += 1 }
        OwnThread.start {
            if givesWay { shim_set_time_slice(20_000_000) }
            while pass() {}
            threads.change { $0 -= 1 }
        }
    }

    private func counted(_ task: MaintenanceTask, _ pass: @escaping @Sendable () -> Bool) -> @Sendable () -> Bool {
        {
            let continues = pass()
            state.withLock { $0.metrics.maintenancePasses[task, default: 0] += 1 }
            return continues
        }
    }

    /// Flushes what is sealed, or seals a head that has grown old. Answers false when the store stops.
    func flushPass() -> Bool {
        enum Work { case stop, flush }
        let work = state.wait(nanoseconds: min(options.maintenanceInterval, Timestamp.nanosecondsPerSecond)) { state -> Work? in
            // A flush whose outcome was not known may have come through meanwhile: somebody may wait for it.
            let isDone = state.wal.flushWaiters.contains { $0.generation <= state.wal.flushedGeneration }
            return state.stopping ? .stop : !state.wal.sealed.isEmpty || isDone ? .flush : nil
        }
        switch work {
        case .stop: return false
        case .flush: flushSealed()
        case nil: sealIfOld()
        }
        state.withLock { $0.wal.flushed.trim(headBytesMax: options.headBytesMax, now: clock.monotonic()) }
        return true
    }

    /// One flush; whoever waits for it is told. After a failure it rests, from a second up to 15: the disk may come back.
    func flushSealed() {
        do throws(StorageError) {
            if try flusher.flushOldest() != nil { collector.collectOwnWAL() }
            answerFlushWaiters(nil)
        } catch {
            report(StorageEvent(.error, "flush failed", ["error": error.message]))
            answerFlushWaiters(error)
            collector.recordAbandoned()
            let rest = state.withLock { state in
                let second = Timestamp.nanosecondsPerSecond
                state.wal.flushRest = min(max(second, 2 * state.wal.flushRest), 15 * second)
                return state.wal.flushRest
            }
            _ = state.wait(nanoseconds: rest) { $0.stopping ? true : nil }
        }
    }

    /// Verifies ownership and follows changes by other processes. Returns false when the store stops.
    func catalogPass() -> Bool {
        guard pause() else { return false }
        // Other programs may have filled the disk.
        diskPlan.makeRoom(for: .cache)
        cluster.peers.sweep()
        do throws(StorageError) {
            try catalog.verifyOwnership()
            try following.follow()
            retention.publish(isCatalogCurrent: true)
            failures.record(.maintenance(.catalog), error: nil)
        } catch {
            report(StorageEvent(error.kind == .unavailable ? .warning : .error, "catalog check failed", ["error": error.message]))
            failures.record(.maintenance(.catalog), error: error.message)
        }
        removeRetiredPages()
        return true
    }

    func removeRetiredPages() {
        do throws(StorageError) { try eviction.removeRetiredPages() } catch {
            report(StorageEvent(.error, "cannot remove deleted lines from the cache, retrying", ["error": error.message]))
        }
    }

    /// Reconciles the store when due and deletes obsolete objects. Returns false when the store stops.
    func collectionPass() -> Bool {
        guard pause() else { return false }
        var failure: String?
        do throws(StorageError) { try repair.runIfDue() } catch {
            report(StorageEvent(.warning, "cannot compare the store with the catalog, retrying", ["error": error.message]))
            failure = error.message
        }
        collector.collect()
        failures.record(.maintenance(.collection), error: collector.takeFailure() ?? failure)
        damage.verify()
        return true
    }

    /// Waits for the maintenance interval. Returns false when the store stops.
    private func pause() -> Bool { state.wait(nanoseconds: options.maintenanceInterval) { $0.stopping ? true : nil } == nil }

    private func answerFlushWaiters(_ failure: StorageError?) {
        let (answered, left) = state.withLock { state in
            let done = state.wal.flushWaiters.filter { failure != nil || $0.generation <= state.wal.flushedGeneration }
            state.wal.flushWaiters.removeAll { waiter in failure != nil || waiter.generation <= state.wal.flushedGeneration }
            return (done, state.wal.flushWaiters.count)
        }
        for waiter in answered { waiter.done(failure) }
        // Somebody waits for the active head, which could not be sealed while the others stood before it.
        if left > 0 { committer.seal {} }
    }

    private func sealIfOld() {
        let now = clock.now()
        let isOld = state.withLock { state in state.wal.active.since.map { now - $0 >= options.headAgeMax } ?? false }
        if isOld { committer.seal {} }
    }

    /// Builds some derived objects, or waits for a new segment. Returns false when the store stops.
    private func derivedPass() -> Bool {
        let totals = state.withLock { $0.segments.index.totals }
        do {
            if try !derived.writeNext() {
                _ = state.wait(nanoseconds: options.maintenanceInterval) { $0.stopping || $0.segments.index.totals != totals ? true : nil }
            }
        } catch {
            if state.withLock({ $0.stopping }) { return false }
            report(StorageEvent(.warning, "cannot write an error index or a summary, retrying", ["error": "\(error)"]))
            for _ in 0..<Erasure.passesMax where pause() {}
        }
        return !state.withLock { $0.stopping }
    }

    /// Drops what has expired, merges what is due. Answers false when the store stops.
    func mergePass() -> Bool {
        var failure = retention.dropExpired()
        for step in [merger.rewriteOne, merger.mergeSome, { try self.merger.moveSome() }] as [() throws -> Bool] {
            do {
                while try step() {
                    if catalog.objects.isLocal { collector.collect() }
                    if state.withLock({ $0.stopping }) { return false }
                }
            } catch {
                if state.withLock({ $0.stopping }) { return false }
                report(StorageEvent(.error, "merge failed", ["error": "\(error)"]))
                failure = "\(error)"
                collector.recordAbandoned()
            }
        }
        // A pass that has skipped an unreadable segment does not show that merges work again.
        let hasSkipped = state.withLock { $0.segments.unreadable.values.contains { !$0.isCorrupt } }
        if failure != nil || !hasSkipped { failures.record(.maintenance(.compaction), error: failure) }
        _ = state.wait(nanoseconds: options.maintenanceInterval) { $0.stopping || $0.isPolicyNew ? true : nil }
        return !state.withLock { $0.stopping }
    }
}
