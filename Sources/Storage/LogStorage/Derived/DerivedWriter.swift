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
        if case .omitted = contents {
            let message = "an error index or a summary is too large, queries read its segments"
            let values = ["object": object.name, "tenant": object.records[0].tenant]
            report(StorageEvent(.warning, message, values))
        }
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
        var failed: [DerivedObject] = []
        defer { backlog.withLock { $0.finish(batch.count, failed: failed) } }
        let errors = try budgets.run(.merge, rawBytes: batch.reduce(0) { $0 + $1.rawBytes }) {
            OwnThread.map(batch, threads: countMax) { object -> (any Error)? in
                do { try self.build(object) } catch { return error }
                return nil
            }
        }
        failed = zip(batch, errors).filter { $1 != nil }.map(\.0)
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
        let (index, missing, cluster, isReady) = catalog.state.withLock {
            (
                $0.segments.index, $0.segments.missing, $0.cluster,
                $0.fault == nil && $0.segments.isReconciled
            )
        }
        let failures = catalog.cache.derived.takeFailures()
        guard isReady else { return false }
        let now = catalog.clock.monotonic()
        let quiet = now.saturatingAdd(options.maintenanceInterval)
        if backlog.withLock({ $0.work }) != cluster.work {
            let prefixes = DerivedObject.prefixes(isLocal: catalog.objects.isLocal)
            let names = try prefixes.flatMap { try catalog.objects.list($0) }
            let new = DerivedBacklog(work: cluster.work, names: names, of: index, quietAt: quiet)
            backlog.withLock { $0 = new }
        }
        func isDue(_ object: DerivedObject) -> Bool {
            isWanted(object) && cluster.work.isOurs("errors/\(object.records[0].id)")
        }
        // Nothing can be built from a segment that the store lacks.
        func isStored(_ record: SegmentRecord) -> Bool { !missing.contains(id: record.id) }
        let days = catalog.state.withLock { exchange(&$0.segments.schedule.unsummarized, with: []) }
        let settled = catalog.clock.now().saturatingSubtract(options.daySettleTime)
        var next: [DerivedObject]? = backlog.withLock {
            $0.follow(index, failures: failures, finished: days, quietAt: quiet)
        }
        while let objects = next {
            let due = objects.filter { isDue($0) && $0.records.allSatisfy(isStored) }
            next = backlog.withLock { backlog in
                backlog.add(due)
                return backlog.sweep(where: isStored)
                    ?? backlog.takeErrorSummary(quietBy: now, endedBy: settled)
            }
        }
        backlog.withLock { $0.retryIfIdle() }
        return true
    }

    /// The objects that are waiting in memory.
    var pendingObjects: Int { backlog.withLock { $0.pending.count } }
}
