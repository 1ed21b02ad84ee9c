import LogCatalog
import LogModel
import ObjectStores
import Synchronization

extension LogStore {
    /// Flushes what is sealed, or seals a head that has grown old. Answers false when the store stops.
    func flushPass() -> Bool {
        enum Work { case stop, flush, index }
        let work = state.wait(nanoseconds: min(options.maintenanceInterval, Timestamp.nanosecondsPerSecond)) { state -> Work? in
            // A flush whose outcome was not known may have come through meanwhile: somebody may wait for it.
            let isDone = state.wal.flushWaiters.contains { $0.generation <= state.wal.flushedGeneration }
            return state.stopping ? .stop : !state.wal.sealed.isEmpty || isDone ? .flush : state.wal.queriedTenants.isEmpty ? nil : .index
        }
        switch work {
        case .stop: return false
        case .flush: flushSealed()
        case .index:
            do { try indexer.indexNext() } catch { report(StorageEvent(.warning, "cannot index unflushed entries", ["error": "\(error)"])) }
            sealIfOld()
        case nil: sealIfOld()
        }
        state.withLock { $0.wal.flushed.trim(headBytesMax: options.headBytesMax, now: clock.monotonic()) }
        return true
    }

    /// One flush; whoever waits for it is told. After a failure it rests, from a second up to 15: the disk may come back.
    func flushSealed() {
        do throws(StorageError) {
            if let flushed = try flusher.flushOldest() { releaseWAL(of: flushed) }
            answerFlushWaiters(nil)
        } catch {
            report(StorageEvent(.error, "flush failed", ["error": error.message]))
            answerFlushWaiters(error)
            let rest = state.withLock { state in
                let second = Timestamp.nanosecondsPerSecond
                state.wal.flushRest = min(max(second, 2 * state.wal.flushRest), 15 * second)
                return state.wal.flushRest
            }
            _ = state.wait(nanoseconds: rest) { $0.stopping ? true : nil }
        }
    }

    func releaseWAL(of flushed: Head) {
        copies.flushed(through: flushed.lastLog)
        collector.collectOwnWAL()
    }

    /// Verifies ownership and follows changes by other processes. Returns false when the store stops.
    func catalogPass() -> Bool {
        guard pause() else { return false }
        peers.sweep()
        if state.withLock({ $0.cluster.format >= .lifecycle }) { copies.disable() }
        do throws(StorageError) {
            try catalog.verifyOwnership()
            try following.follow()
            publishRetention(isCatalogCurrent: true)
        } catch { report(StorageEvent(error.kind == .unavailable ? .warning : .error, "catalog check failed", ["error": error.message])) }
        return true
    }

    /// Reconciles the store when due and deletes obsolete objects. Returns false when the store stops.
    func collectionPass() -> Bool {
        guard pause() else { return false }
        do throws(StorageError) { try repair.runIfDue() } catch {
            report(StorageEvent(.warning, "cannot compare the store with the catalog, retrying", ["error": error.message]))
        }
        collector.collect()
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

    /// Runs the merges that are due, on the calling thread.
    public func mergeNow() throws(StorageError) { while try merger.mergeSome() {} }

    /// Drops what has expired, merges what is due. Answers false when the store stops.
    func mergePass() -> Bool {
        dropExpired()
        for step in [merger.rewriteOne, merger.mergeSome, { try self.merger.moveSome() }, summarizer.summarizeNext] as [() throws -> Bool] {
            do {
                while try step() {
                    if objects.isLocal { collector.collect() }
                    if state.withLock({ $0.stopping }) { return false }
                }
            } catch {
                if state.withLock({ $0.stopping }) { return false }
                report(StorageEvent(.error, "merge failed", ["error": "\(error)"]))
            }
        }
        return pause()
    }
}
