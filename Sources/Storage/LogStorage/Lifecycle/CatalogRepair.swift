import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogSegments
import ObjectStores
import Synchronization

/// Runs the ``Reconciler`` for an open store and commits its result: at startup, after a failover, before erasing, and hourly.
final class CatalogRepair: Sendable {
    private struct Progress {
        /// The first segment id of this process; nil before the first run.
        var firstID: UInt64?
        var lastRun: Int64 = 0
    }

    /// Ids that a single node reserves in a bucket, where uploads of a killed process may still arrive.
    private static let idsReserved: UInt64 = 1 << 20
    private static let interval: Int64 = 3600 * .nanosecondsPerSecond

    private let catalog: CatalogWriter
    let following: Following
    private let report: @Sendable (StorageEvent) -> Void
    private let progress = Monitor(Progress())

    init(catalog: CatalogWriter, following: Following, report: @escaping @Sendable (StorageEvent) -> Void) {
        (self.catalog, self.following, self.report) = (catalog, following, report)
    }

    /// Completes the startup run if the bucket was unavailable then. No segment may be written before.
    func ensureStarted() throws(StorageError) { if catalog.state.withLock({ $0.segments.unidentified == nil }) { try run() } }

    func runIfDue() throws(StorageError) {
        try ensureStarted()
        let (cluster, last) = (catalog.state.withLock { $0.cluster }, progress.withLock { $0 })
        if cluster.isCoordinator && catalog.clock.monotonic() - last.lastRun >= Self.interval { try run() }
    }

    /// - Parameters:
    ///   - recovered: the entries of a dead node's WAL, already committed.
    ///   - walLimit: the highest position that the flushed WAL position may be advanced to.
    ///   - listing: made when the node has joined, which saves listing the store again.
    ///   - disputed: retired objects that the garbage collector has refused to delete.
    func run(recovered: [Head] = [], walLimit: UInt64 = 0, listing: SegmentListing? = nil, disputed: Set<UInt64> = [])
        throws(StorageError)
    {
        try progress.withLock { (progress) throws(StorageError) in
            try catalog.verifyOwnership()
            try reserveNodeNumber()
            let reconciler =
                if let listing { Reconciler(catalog.objects, listing: listing) } else {
                    try Reconciler(catalog.objects, after: catalog.load())
                }
            try StorageError.retryingConflicts { () throws(StorageError) in
                let known = try loadWithoutCancelledRequests(reconciler.listing)
                let heads = recovered + (progress.firstID == nil ? catalog.state.withLock { $0.wal.heads } : [])
                let scope = Reconciler.Scope.settled(below: progress.firstID ?? .max)
                var result = try reconciler.reconcile(known, scope, heads: heads, disputed: disputed, now: catalog.now)
                var firstID = progress.firstID ?? known.nextSegment
                if progress.firstID == nil && known.nextNode == 0 { firstID = try planStart(&result, known, walLimit: walLimit) }
                // Nobody could cancel a request between a restore or rebuild and this start.
                if progress.firstID == nil && known.lifecycle.retention == RetentionHistory.unknownText {
                    result.change.restartGracePeriods(of: known, now: catalog.now)
                }
                if !result.change.isEmpty || result.change.reservingSegments != nil { try catalog.commit(result.change) }
                if progress.firstID == nil && !result.change.puttingDeletes.isEmpty {
                    let requests = try following.load().deletes
                    following.onDeletes.withLock { $0 }?(requests)
                }
                catalog.ids.skip(below: firstID)
                catalog.state.withLock { state in
                    state.segments.missing = result.missing
                    state.segments.unexamined = result.unexamined
                    state.segments.unidentified = Set(result.unidentified.keys)
                    state.segments.undecided = result.undecidedSegments
                    state.wal.skip(to: result.change.flushedLog ?? 0)
                    if !result.change.adding.isEmpty { state.retention.isNewStore = false }
                }
                progress = Progress(firstID: firstID, lastRun: catalog.clock.monotonic())
                try discardCachedPages(of: result.missing)
                log(result, isNewCatalog: known.segments.isEmpty && known.flushedLog == 0)
            }
        }
    }

    /// An old catalog may have a delete request that was cancelled later, and whose cancel period is over now.
    private func loadWithoutCancelledRequests(_ listing: SegmentListing) throws(StorageError) -> CatalogState {
        let known = try following.load()
        var change = CatalogChange()
        change.removingDeletes = known.deletes.filter(listing.isCancelled).map(\.id)
        if change.isEmpty { return known }
        try catalog.commit(change)
        let requests = change.removingDeletes.joined(separator: " ")
        report(
            StorageEvent(.warning, "the catalog had delete requests that were cancelled later, they are removed", ["requests": requests]))
        let corrected = try following.load()
        following.onDeletes.withLock { $0 }?(corrected.deletes)
        return corrected
    }

    /// Reserves all ids of a cluster node. That shows a restored catalog to be old, so that it does not give the number to another node.
    private func reserveNodeNumber() throws(StorageError) {
        let node = catalog.state.withLock { $0.cluster.node }
        guard node > 0 else { return }
        do throws(ObjectStoreError) {
            try catalog.ids.reserve(through: (node + 1) * OtherServer.segmentsMax - 1)
        } catch { throw StorageError(wrapping: error) }
    }

    /// An old catalog may name an object that was deleted for its erased lines, and that the page cache still holds.
    private func discardCachedPages(of missing: SegmentIndex) throws(StorageError) {
        for record in missing {
            do throws(ObjectStoreError) { try catalog.objects.open(record.objectName, size: record.objectBytes).invalidate() } catch {
                if error.kind != .notFound { throw StorageError(wrapping: error) }
            }
        }
    }

    /// Adds what a single node needs at startup, so that it reuses no segment id or WAL number.
    ///
    /// - Returns: its first segment id.
    private func planStart(_ result: inout Reconciliation, _ known: CatalogState, walLimit: UInt64) throws(StorageError) -> UInt64 {
        let adopted = result.change.adding.count
        if adopted > 0 && !known.segments.isEmpty && result.missing.count == known.segments.count {
            let problem =
                "none of the \(known.segments.count) segments that the catalog names is in the store, but \(adopted) others are: "
                + "unless it is the store of another server, the catalog is old"
            throw StorageError(wrapping: CatalogError.needsRebuild(problem))
        }
        let firstID = max(known.nextSegment, result.highestID + 1)
        if !catalog.objects.isLocal {
            result.change.reservingSegments = firstID + Self.idsReserved
        } else if !result.change.isEmpty {
            result.change.reservingSegments = firstID
        }
        if result.skipFlushedWAL(of: known, limit: walLimit) { result.change.restartGracePeriods(of: known, now: catalog.now) }
        return firstID
    }

    private func log(_ result: Reconciliation, isNewCatalog: Bool) {
        func event(_ level: StorageEvent.Level, _ message: String, _ objects: some Collection<UInt64>) {
            if objects.isEmpty { return }
            let names = Set(objects).sorted().prefix(10).map(SegmentRecord.objectName).joined(separator: " ")
            report(StorageEvent(level, message, ["segments": "\(objects.count)", "objects": names]))
        }
        let adoption =
            isNewCatalog
            ? "there was no catalog, it was rebuilt from the segments; rule groups set over HTTP, alert state and delete requests are lost"
            : "segments were added that the catalog lacked; if it was restored, repeat later rule changes and delete requests"
        event(.warning, "pending deletions were cancelled, because their objects have changed or may be needed", result.spared)
        event(.warning, adoption, result.change.adding.map(\.objectID))
        event(
            .error, "segments are missing, queries that need them fail: restore them or run `sigyn catalog drop --damaged`",
            result.missing.map(\.objectID))
        event(.error, "unknown objects are corrupt: restore them or run `sigyn catalog drop --damaged`", result.unidentified.keys)
        event(.warning, "unknown objects may hold erased lines and are left alone: see docs/how-to/recovery.md", result.undecided)
    }
}
