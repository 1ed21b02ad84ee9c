import LogCatalog
import LogModel
import ObjectStores
import Synchronization

extension LogStore {
    /// Flushes what is sealed, or seals a head that has grown old. Answers false when the store stops.
    func flushPass() -> Bool {
        enum Work { case stop, flush }
        let work = state.wait(nanoseconds: min(options.maintenanceInterval, Timestamp.nanosecondsPerSecond)) { state -> Work? in
            // A flush whose outcome was not known may have come through meanwhile: somebody may wait for it.
            let isDone = state.flushWaiters.contains { $0.generation <= state.flushedGeneration }
            return state.stopping ? .stop : state.sealed.isEmpty && !isDone ? nil : .flush
        }
        switch work {
        case .stop: return false
        case .flush: flushSealed()
        case nil: sealIfOld()
        }
        return true
    }

    /// One flush; whoever waits for it is told. After a failure it rests, from a second up to 15: the disk may come back.
    func flushSealed() {
        do throws(StorageError) {
            if let flushed = try flusher.flushOldest() { removeLog(through: flushed.lastLog) }
            answerFlushWaiters(nil)
        } catch {
            report(StorageEvent(.error, "flush failed", ["error": error.message]))
            answerFlushWaiters(error)
            let rest = state.withLock { state in
                let second = Timestamp.nanosecondsPerSecond
                state.flushRest = min(max(second, 2 * state.flushRest), 15 * second)
                return state.flushRest
            }
            _ = state.wait(nanoseconds: rest) { $0.stopping ? true : nil }
        }
    }

    /// Segments have what stood in it.
    func removeLog(through last: UInt64) {
        others?.copies.flushed(through: last)
        guard let others, !keepsLog else { return logs.remove(through: last) }
        let first = removedLog.exchange(last + 1, ordering: .relaxed)
        if first <= last { removeLog(BucketLog(objects: others.logs, node: node), Array(first...last)) }
    }

    /// Deletes objects that nothing has named for long enough. Answers false when the store stops.
    func orphanPass() -> Bool {
        let deleted = orphans.collect { self.state.withLock { $0.stopping } }
        state.withLock { $0.metrics.orphansDeleted += deleted }
        do throws(StorageError) { try searchLeftovers() } catch {
            report(StorageEvent(.warning, "leftovers cannot be looked for, it is tried again", ["error": error.message]))
        }
        return state.wait(nanoseconds: options.maintenanceInterval) { $0.stopping ? true : nil } == nil
    }

    private func answerFlushWaiters(_ failure: StorageError?) {
        let (answered, left) = state.withLock { state in
            let done = state.flushWaiters.filter { failure != nil || $0.generation <= state.flushedGeneration }
            state.flushWaiters.removeAll { waiter in failure != nil || waiter.generation <= state.flushedGeneration }
            return (done, state.flushWaiters.count)
        }
        for waiter in answered { waiter.done(failure) }
        // Somebody waits for the active head, which could not be sealed while the others stood before it.
        if left > 0 { committer.seal {} }
    }

    private func sealIfOld() {
        let now = clock.now()
        let isOld = state.withLock { state in state.active.since.map { now - $0 >= options.headAgeMax } ?? false }
        if isOld { committer.seal {} }
    }

    /// Drops what has expired, merges what is due. Answers false when the store stops.
    func mergePass() -> Bool {
        dropExpired()
        do throws(StorageError) {
            while try merger.rewriteOne() {
                if state.withLock({ $0.stopping }) { return false }
            }
            while try merger.mergeSome() {
                if state.withLock({ $0.stopping }) { return false }
            }
            while try merger.moveSome() {
                if state.withLock({ $0.stopping }) { return false }
            }
        } catch {
            report(StorageEvent(.error, "merge failed", ["error": error.message]))
        }
        return state.wait(nanoseconds: options.maintenanceInterval) { $0.stopping ? true : nil } == nil
    }

    func dropExpired() {
        do throws(StorageError) { try merger.maintain(dropWhatExpired) } catch {
            report(StorageEvent(.error, "retention failed", ["error": error.message]))
        }
    }

    private func dropWhatExpired() throws(StorageError) {
        let now = clock.now()
        let expired = state.withLock { state in
            Retention.expired(state.allSegments.map(\.record), bytesMax: state.retention.bytesMax) { tenant in
                RetentionHorizon(state.retention.rules(of: tenant), now: now)
            }.filter { state.work.isOurs($0.tenant) }
        }
        if expired.isEmpty { return }
        try flusher.catalog.commit(CatalogChange(removing: expired.map(\.id))) { [state, cache, report] in
            state.withLock { state in
                state.remove(expired.map(\.id))
                state.metrics.expiredSegments += expired.count
            }
            for record in expired { cache.forget(record.id) }
            report(StorageEvent(.info, "segments expired", ["segments": "\(expired.count)"]))
        }
    }
}
