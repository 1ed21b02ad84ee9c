import LogCatalog
import LogModel
import LogRetention
import LogScan
import LogSegments
import ObjectStores
import Synchronization

/// Builds and stores the derived objects that are missing or corrupt (decision 0091).
final class DerivedWriter: Sendable {
    /// Small objects wait mostly for the bucket, so several are built at a time.
    private static let batchCountMax = 16
    private static let batchBytesMax = 16 << 20

    private let catalog: CatalogWriter
    private let budgets: MaintenanceBudgets
    private let options: StorageOptions
    private let overwrite: @Sendable (_ name: String) throws(ObjectStoreError) -> any ObjectWriter
    private let report: @Sendable (StorageEvent) -> Void
    private let backlog = Mutex(DerivedBacklog())

    init(
        catalog: CatalogWriter, stored: any DeletableStore, budgets: MaintenanceBudgets,
        options: StorageOptions, report: @escaping @Sendable (StorageEvent) -> Void
    ) {
        self.catalog = catalog
        self.budgets = budgets
        self.options = options
        self.report = report
        overwrite = { (name) throws(ObjectStoreError) in try stored.overwrite(name) }
    }

    /// All segments count until the stored indexes have been listed.
    var pendingSegments: Int {
        guard options.indexErrors != nil else { return 0 }
        return backlog.withLock { $0.work == nil ? nil : $0.pendingSegments }
            ?? catalog.state.withLock { $0.segments.index.count }
    }

    func isWanted(_ object: DerivedObject) -> Bool {
        // An older release would not delete it together with the erased lines.
        guard catalog.state.withLock({ $0.cluster.format >= .lifecycle }) else { return false }
        let record = object.records[0]
        let isLocal = catalog.objects.isLocal
        if case .labelSummary = object.kind { return !isLocal }
        let isEnabled =
            object.kind == .outcomeSummary
            ? options.summarizeOutcomes != nil : options.indexErrors != nil
        return isEnabled && !RetentionPolicy.isInternal(record.tenant)
            && (!object.kind.isPerSegment
                || ErrorIndexObject.isWorthwhile(record, isLocal: isLocal))
    }

    func write(_ contents: DerivedObject.Contents, as object: DerivedObject)
        throws(ObjectStoreError)
    {
        let writer = try overwrite(object.name)
        do {
            try writer.append(object.encode(contents))
            try writer.finish()
        } catch {
            writer.abandon()
            throw error
        }
        catalog.cache.derived.remove(object.name)
        backlog.withLock { _ = $0.stored.insert(object.name) }
    }

    /// Returns nil if the object is missing or corrupt. It bypasses the caches.
    private func read(_ object: DerivedObject) throws -> DerivedObject.Contents? {
        do {
            let bytes = try catalog.objects.readAll(object.name)
            return try object.decode(bytes, memory: Budget.reservation())
        } catch {
            if (error as? ObjectStoreError)?.kind == .unavailable { throw error }
            return nil
        }
    }

    /// Examines the next objects, and returns whether there were any.
    func writeNext() throws -> Bool {
        if let warning = catalog.cache.derived.takeWarning() { report(warning) }
        guard try updateBacklog() else { return false }
        let countMax = catalog.objects.isLocal ? 1 : Self.batchCountMax
        let batch = backlog.withLock { $0.next(countMax: countMax, bytesMax: Self.batchBytesMax) }
        guard !batch.isEmpty, try catalog.objects.freeBytes() >= options.diskReserveBytes else {
            return false
        }
        defer { backlog.withLock { $0.pending.removeLast(batch.count) } }
        let errors = try budgets.run(.merge, rawBytes: batch.reduce(0) { $0 + $1.rawBytes }) {
            OwnThread.map(batch, threads: countMax) { object -> (any Error)? in
                do { try self.build(object) } catch { return error }
                return nil
            }
        }
        let failed = zip(batch, errors).filter { $1 != nil }.map(\.0)
        backlog.withLock { $0.pending.insert(contentsOf: failed, at: 0) }
        if let error = errors.compactMap(\.self).first { throw error }
        return true
    }

    private func build(_ object: DerivedObject) throws {
        // An erasure waits for the pin, and then deletes the object.
        let (index, segments) = catalog.state.withLock { state in
            let tenant = object.records[0].tenant
            return (state.segments.index, state.segments.pinned(tenant, in: catalog.segmentObjects))
        }
        defer { withExtendedLifetime(segments) {} }
        guard DerivedObject.named(object.name, in: index) != nil, try read(object) == nil else {
            return
        }
        do {
            let builder = DerivedBuilder(segments: segments, options: options)
            try write(try builder.contents(of: object), as: object)
        } catch let error as StorageError where error.kind == .corrupt {
            // Queries and merges report the segment, and a query brings the object back here.
        }
    }

    /// Returns false if nothing may be written now.
    private func updateBacklog() throws -> Bool {
        let (index, cluster, isReady) = catalog.state.withLock {
            ($0.segments.index, $0.cluster, $0.fault == nil && $0.segments.isReconciled)
        }
        let failures = catalog.cache.derived.takeFailures()
        guard isReady, cluster.format >= .lifecycle else { return false }
        if backlog.withLock({ $0.work }) != cluster.work {
            let prefixes = DerivedObject.prefixes(isLocal: catalog.objects.isLocal)
            let names = Set(try prefixes.flatMap { try catalog.objects.list($0) })
            backlog.withLock { $0 = DerivedBacklog(work: cluster.work, stored: names) }
        }
        let days = catalog.state.withLock { exchange(&$0.segments.schedule.unsummarized, with: []) }
        let now = catalog.clock.monotonic()
        let settled = catalog.clock.now().saturatingSubtract(options.daySettleTime)
        let due = backlog.withLock { backlog in
            let quiet = now.saturatingAdd(options.maintenanceInterval)
            return backlog.follow(index, failures: failures, finished: days, quietAt: quiet)
                + backlog.takeErrorSummaries(quietBy: now, endedBy: settled)
        }
        let ours = due.filter { isWanted($0) && cluster.work.isOurs("errors/\($0.records[0].id)") }
        backlog.withLock { $0.add(ours) }
        return true
    }
}
