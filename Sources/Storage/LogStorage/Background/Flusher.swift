import LogCatalog
import LogHead
import LogModel
import LogSegments

/// Turns sealed heads into segments: writes them, commits them to the catalog together with the log's position, and only then lets
/// the head and its log files go.
struct Flusher: Sendable {
    /// A flush makes at most so many segments of a tenant: entries of a year in one push must not make 365.
    static let segmentsPerTenantMax = 32

    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let repair: CatalogRepair
    let budgets: MaintenanceBudgets
    let failures: FailureRecord
    let options: StorageOptions
    let indexer: SegmentIndexer
    let report: @Sendable (StorageEvent) -> Void

    /// Flushes the oldest sealed head and answers it: log files up to its last one may go. Nil: there was none.
    func flushOldest() throws(StorageError) -> Head? {
        guard let head = state.withLock({ $0.wal.sealed.first }) else { return nil }
        // A first attempt may just be large, but a slow retry prolongs the failure.
        if failures[.flush].isFailing { failures.begin(.flush) }
        do throws(StorageError) {
            try catalog.settle()
            // The commit of the attempt before may have come through after all.
            if state.withLock({ $0.wal.flushedGeneration }) >= head.generation {
                failures.record(.flush, error: nil)
                return head
            }
            var change = CatalogChange(adding: try write(head), flushedLog: head.flushedLog)
            do { try indexer.index(change.adding, flushedFrom: head) } catch {
                report(StorageEvent(.debug, "cannot index a segment during its flush, it is indexed later", ["error": "\(error)"]))
            }
            let storedBytes = change.adding.reduce(0) { $0 + $1.storedBytes }
            change.node = state.withLock { $0.cluster.node }
            try catalog.commit(change, isWrittenHere: true) { [rawBytes = head.bytes, clock = catalog.clock, failures] state in
                let flushed = state.wal.completeFlush()
                if state.cluster.node > 0 { state.wal.flushed.add(flushed, headBytesMax: options.headBytesMax, now: clock.monotonic()) }
                state.metrics.flushes += 1
                failures.record(.flush, error: nil)
                state.metrics.flushedRawBytes += rawBytes
                state.metrics.flushedStoredBytes += storedBytes
            }
        } catch {
            state.change { state in
                state.metrics.flushFailures += 1
                failures.record(.flush, error: error.message)
                state.wal.flushFailure = error.message
            }
            throw StorageError(.unavailable, "flush failed: \(error.message)")
        }
        return head
    }

    /// What becomes a segment: a tenant's entries of some days.
    private struct Part {
        var tenant: String
        var time: TimeRange
        /// Of all entries of the tenant.
        var bytes: Int
    }

    /// Entries of a head as segments that no catalog names yet.
    ///
    /// - Parameter earlier: an uncommitted segment whose entries arrived before the head's.
    func write(_ head: Head, after earlier: SegmentRecord? = nil) throws(StorageError) -> [SegmentRecord] {
        try repair.ensureStarted()
        let (cluster, highest) = state.withLock { ($0.cluster, max($0.segments.index.highestOrder, earlier?.order ?? 0)) }
        let order = ArrivalOrder.ofFlush(after: highest, node: cluster.node, isCluster: cluster.node > 0)
        var parts = head.tenants.keys.sorted().flatMap { tenant in
            let entries = head.tenants[tenant]!
            let bytes = entries.streams.reduce(0) { $0 + $1.bytes }
            return entries.dayGroups(countMax: Self.segmentsPerTenantMax).map { Part(tenant: tenant, time: $0, bytes: bytes) }
        }
        // Small ones share objects, and stand together for it.
        let large = parts.partition { $0.bytes >= SegmentBatch.smallBytes }
        parts = parts[..<large].sorted { $0.tenant < $1.tenant } + parts[large...].sorted { $0.tenant < $1.tenant }
        let ids: Range<UInt64>
        do { ids = try catalog.ids.take(parts.count) } catch { throw StorageError(.unavailable, "\(error)") }
        let batch = SegmentBatch(catalog.objects, ids: ids, threads: options.flushThreads)
        // Most queries read the newest lines.
        batch.isCached = true
        do {
            return try budgets.run(.flush, memoryBytes: head.memoryBytes, rawBytes: head.bytes) {
                for part in parts {
                    let origin = { (id: UInt64) in SegmentOrigin.flushed(id, log: head.lastLog, logBytes: head.lastLogBytes, order: order) }
                    _ = try batch.write(
                        tenant: part.tenant, bytes: part.bytes, options: options.writing, origin: origin
                    ) {
                        var entries = head.tenants[part.tenant]!
                        entries.tagKey = catalog.cache.tagKey(of: part.tenant)
                        try entries.write(time: part.time, to: $0)
                    }
                }
                return try batch.finish()
            }
        } catch {
            batch.abandon()
            throw StorageError(.unavailable, "\(error)")
        }
    }
}
