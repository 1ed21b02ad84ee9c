import LogCatalog
import LogModel
import LogSegments
import ObjectStores
import Synchronization

/// The storage side of delete requests: finding and deleting every other copy of the erased lines. All calls block.
public struct Erasure: Sendable {
    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let following: Following
    let repair: CatalogRepair
    let merger: Merger
    let collector: GarbageCollector
    let objects: SegmentStore
    let eviction: CacheEviction
    let options: StorageOptions
    let report: @Sendable (StorageEvent) -> Void

    /// Whether processed delete requests may be forgotten. They are what keeps unknown objects with erased lines from being adopted.
    public var mayForgetErasures: Bool {
        state.withLock { $0.cluster.isCoordinator && $0.segments.undecided.isEmpty && $0.segments.unidentified?.isEmpty == true }
    }

    /// Work that is due may take this many `storage.maintenance_interval`s before it counts as stuck.
    public static let passesMax: Int64 = 12

    /// Nanoseconds for which the attempts at a request may keep failing.
    public var patience: Int64 { options.maintenanceInterval.saturatingMultiply(by: Self.passesMax) }

    /// Returns the nanoseconds that the deletion of these retired objects may take.
    public func patience(purging retired: Set<UInt64>) -> Int64 {
        let isInUse = objects.isLocal && !state.withLock { $0.segments.objectsInUse }.isDisjoint(with: retired)
        return patience.saturatingAdd(isInUse ? GarbageCollector.readerWaitMax : options.orphanGrace)
    }

    /// Makes sure that every stored copy of a flushed line is in a named or retired segment.
    public func prepare() throws(StorageError) {
        try repair.run()
        collector.collect()
        do { try collector.deleteFlushedWALs() } catch { throw StorageError(wrapping: error) }
    }

    /// Returns the retired objects that may hold entries of the extent.
    ///
    /// - Parameter clean: segments that are known to hold none of the erased ones.
    public func retiredObjects(overlapping extent: Extent, except clean: Set<UInt64> = []) -> Set<UInt64> {
        let retired = state.withLock { $0.segments.lifecycle.retired }.filter { !clean.contains($0.key) }
        return objects.abandonedObjects.union(retired.values.lazy.filter { $0.extent?.overlaps(extent) != false }.map(\.object))
    }

    /// Moves the live segments out of retired objects and deletes what is due.
    ///
    /// - Returns: whether all of these objects are deleted.
    public func purge(_ retired: Set<UInt64>, erasing extent: Extent) throws(StorageError) -> Bool {
        if retired.isEmpty { return true }
        let stored: Set<UInt64>
        do {
            try following.follow()
            stored = try retired.subtracting(skipMissingObjects(among: retired, erasing: extent))
            try reinstateSoleCopies(in: stored)
        } catch { throw StorageError(wrapping: error) }
        state.withLock { $0.segments.retryUnreadable(in: stored) }
        repeat { while try merger.moveSome(of: stored) {} } while try merger.moveCorrupt(outOf: stored)
        collector.collect()
        guard stored.isDisjoint(with: objects.abandonedObjects),
            state.withLock({ !$0.segments.lifecycle.retired.values.contains { stored.contains($0.object) } })
        else { return false }
        // A delayed upload may have brought a WAL object back.
        do {
            try collector.deleteFlushedWALs()
            try collector.deleteStaleDerivedObjects()
        } catch { throw StorageError(wrapping: error) }
        return true
    }

    /// Returns the missing shared objects, which a request need not wait for. Their retirements stay while the catalog names other segments
    /// of them; those that may hold erased lines become `erased`, so that a restored copy is never reinstated.
    private func skipMissingObjects(among retired: Set<UInt64>, erasing extent: Extent) throws -> Set<UInt64> {
        let set = state.withLock { $0.segments }
        let missing = try objects.missingObjects(among: set.partlyDeadObjects.intersection(retired))
        var change = CatalogChange()
        for var old in set.lifecycle.retired.values where missing.contains(old.object) && (old.reason == .replaced || old.rewrite != nil) {
            (old.reason, old.rewrite) = (.erased, nil)
            if old.extent?.overlaps(extent) != false { change.lifecycle.retiring.append(old) }
        }
        if change.isEmpty { return missing }
        try catalog.commit(change)
        let names = missing.sorted().map(SegmentRecord.objectName).joined(separator: " ")
        report(StorageEvent(.warning, "a delete request skips missing objects, copies of them still hold erased lines", ["objects": names]))
        return missing
    }

    /// Makes the segments live again that would keep these objects from being deleted, so that they are moved out like any other.
    private func reinstateSoleCopies(in stored: Set<UInt64>) throws {
        let set = state.withLock { $0.segments }
        let retired = set.lifecycle.retired.values.filter { stored.contains($0.object) }
        let copies = try SoleCopies(among: retired, in: set, objects: objects)
        let needed = try retired.compactMap { retirement in
            try copies.missingSuccessor(of: retirement).map { (source: retirement, missing: $0) }
        }
        if needed.isEmpty { return }
        var change = CatalogChange()
        try StorageError.retryingConflicts { () throws(StorageError) in
            let known = try following.load()
            change = CatalogChange()
            _ = try change.reinstate(needed.map(\.source).filter { known.lifecycle.retired[$0.segment] == $0 }, from: objects)
            change.restartErasures(of: known)
            change.basedOn = known.number
            if !change.adding.isEmpty { try catalog.commit(change) }
        }
        if change.adding.isEmpty {
            throw StorageError.corruptSegment(
                needed[0].missing.displayName, " is missing, and its sources share an object with erased lines")
        }
        let missing = Set(needed.map(\.missing.objectName)).sorted().joined(separator: " ")
        report(
            StorageEvent(
                .warning, "sources of a missing segment were reinstated, so that a delete request keeps them", ["missing": missing]))
    }

    /// Marks a request as processed.
    ///
    /// - Parameter query: replaces the request's own.
    /// - Returns: false if the request has changed in the catalog: it was cancelled, or an adopted segment has restarted it.
    public func markProcessed(_ request: DeleteRecord, query: String? = nil) throws(StorageError) -> Bool {
        try eviction.removeRetiredPages()
        var isCurrent = false
        try StorageError.retryingConflicts { () throws(StorageError) in
            let known = try following.load()
            isCurrent = known.deletes.contains(request)
            guard isCurrent else {
                // On a single node nothing else announces a change by the reconciler.
                following.onDeletes.withLock { $0 }?(known.deletes)
                return
            }
            var change = CatalogChange()
            (change.puttingDeletes, change.basedOn) = ([request], known.number)
            change.puttingDeletes[0].state = .processed
            change.puttingDeletes[0].query = query ?? request.query
            try catalog.commit(change)
        }
        return isCurrent
    }

    /// Drops the erased lines that this node's memory caches may still hold.
    public func clearMemoryCaches() { eviction.clearMemory() }

    /// Tells of the requests to delete lines whenever the catalog has changed.
    public func followDeletes(_ body: @escaping @Sendable ([DeleteRecord]) -> Void) { following.onDeletes.withLock { $0 = body } }

    /// Lets deduplication compare entries with the tags of masked ones. The keys that were added before remain.
    public func addTagKeys(_ keys: @escaping @Sendable (_ tenant: String) -> [UInt8]?) {
        catalog.cache.tagKeys.withLock { known in
            let earlier = known
            known = { keys($0) ?? earlier($0) }
        }
    }

    /// Numbers of a tenant's segments that have entries in `time`, in the order they arrived. Not in it: what is in memory, so a flush
    /// comes first.
    public func segments(tenant: String, in time: TimeRange) -> [UInt64] {
        state.withLock { $0.segments.days(of: tenant) }.records(in: time).map(\.id)
    }

    /// Nil: there is no such segment any more.
    public func rewriting(segment id: UInt64, tenant: String) throws(StorageError) -> SegmentRewriting? {
        let live = state.withLock { state in
            state.segments.index[id: id].map { state.segments.pinned(tenant, in: catalog.segmentObjects).live($0) }
        }
        guard let live, live.record.tenant == tenant else { return nil }
        return try SegmentRewriting(self, live)
    }

    /// Requests to delete entries, in the order they came: kept for whoever carries them out.
    public func deletes() throws(StorageError) -> [DeleteRecord] {
        try catalog.load().deletes
    }

    /// Durable when it returns.
    public func put(_ delete: DeleteRecord) throws(StorageError) { try put(all: [delete]) }

    public func put(all deletes: [DeleteRecord]) throws(StorageError) {
        var change = CatalogChange()
        change.puttingDeletes = deletes
        try catalog.commit(change)
    }

    /// Removes a request, and records that in the store too. The catalog suffices for the cancellation, also while the store is unavailable.
    public func cancel(_ request: DeleteRecord) throws(StorageError) {
        try removeDelete(request.id)
        do throws(ObjectStoreError) { try objects.writeEmpty(request.cancellationName) } catch {
            let message = "cannot record a cancellation in the store, an older catalog would bring the delete request back"
            report(StorageEvent(.warning, message, ["request": request.id, "error": error.message]))
        }
    }

    public func removeDelete(_ id: String) throws(StorageError) {
        var change = CatalogChange()
        change.removingDeletes = [id]
        try catalog.commit(change)
    }
}
