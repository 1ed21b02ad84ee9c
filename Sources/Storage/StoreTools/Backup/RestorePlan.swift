import LogCatalog
import LogModel
import LogRetention
import LogStorage
import LogWAL

/// What a restore will do, decided before anything is written (decision 0073).
public struct RestorePlan {
    /// The catalog of the restored store.
    public private(set) var catalog: CatalogState
    /// The backup's segments that the target lacks, and that nothing there has replaced.
    public private(set) var lacking: [SegmentRecord]
    /// The backup's WAL files that the server will replay.
    public private(set) var walFiles: [String]
    /// The backup's segments that the target has merged or rewritten. They may hold lines that it lacks.
    public private(set) var replaced: [SegmentRecord] = []
    /// The number of the backup's WAL files that the target has flushed. The same applies to them.
    public private(set) var flushedWALFiles = 0
    /// The target's segments that the backup lacks.
    public private(set) var later: [SegmentRecord] = []
    /// The requests that were made and processed after the backup, and that an undo forgets.
    public private(set) var undone: [DeleteRecord] = []
    /// The requests that were cancelled after the backup, or are by the restore.
    public private(set) var cancelled: [DeleteRecord] = []
    /// Whether it was compared with the bucket.
    public private(set) var knowsBucket = false

    /// Whether the backup may have lines that a recovery does not bring back.
    public var omitsLines: Bool { !replaced.isEmpty || flushedWALFiles > 0 }

    /// Plans the recovery into an empty place.
    public init(_ backup: CatalogState, walFiles: [String]) {
        catalog = backup
        lacking = backup.segments.inArrivalOrder
        self.walFiles = walFiles
    }

    /// Plans an undo in a store that still has its catalog.
    public init(_ backup: CatalogState, undoing current: CatalogState) {
        catalog = current
        lacking = []
        walFiles = []
        replaced = backup.segments.filter { !current.segments.holds($0) }
        later = current.segments.filter { !backup.segments.holds($0) }
        let earlier = Dictionary(backup.deletes.map { ($0.id, $0) }) { $1 }
        let currentIDs = Set(current.deletes.map(\.id))
        cancelled = backup.deletes.filter { $0.state == .received && !currentIDs.contains($0.id) }
        undone = current.deletes.filter { $0.state == .processed && earlier[$0.id] == nil }
        remove(undone)
        catalog.deletes = catalog.deletes.map { $0.state == .processed ? earlier[$0.id] ?? $0 : $0 }
    }

    /// Continues from what the store has written to its bucket since the backup. Blocks.
    public mutating func adopt(from reconciler: Reconciler, now: Timestamp) throws(StorageError) {
        cancelled = catalog.deletes.filter(reconciler.listing.isCancelled)
        remove(cancelled)
        var found = try reconciler.reconcile(catalog, .settled(below: .max), now: now)
        lacking = found.missing.inArrivalOrder
        replaced = found.change.removing.compactMap { catalog.segments[id: $0] }
        later = found.change.adding
        // A replay would put the originals next to their masked copies, and bring erased lines back.
        let numbers = walFiles.map { WALFormat.fileNumber(String($0.dropFirst("wal/".count))) ?? 0 }
        flushedWALFiles = numbers.count { $0 <= found.committedWAL }
        walFiles.removeFirst(flushedWALFiles)
        found.planRestart(of: catalog, firstWALFile: numbers.dropFirst(flushedWALFiles).first)
        // Restarted erasures are left out: `restartGracePeriods` restarts all of them.
        found.change.puttingDeletes = []
        apply(found.change)
        knowsBucket = true
    }

    /// Removes pending requests by ID; `all` stands for every one.
    public mutating func cancel(_ ids: [String]) throws(StorageError) {
        let pending = catalog.deletes.filter { $0.state == .received }
        let known = Set((pending + cancelled).map(\.id) + ["all"])
        if let id = ids.first(where: { !known.contains($0) }) {
            let listed = pending.filter { !RetentionPolicy.isInternal($0.tenant) }.map(\.id)
            let choices = listed.isEmpty ? "none" : listed.joined(separator: ", ")
            throw StorageError(
                .cannotOpen, "cannot cancel request \(id): it is not pending (pending: \(choices))")
        }
        let chosen = pending.filter { ids.contains($0.id) || ids.contains("all") }
        cancelled += chosen
        remove(chosen)
    }

    public mutating func restartGracePeriods(now: Timestamp) {
        var change = CatalogChange()
        change.restartGracePeriods(of: catalog, now: now)
        // The server's first start restarts them again if it finds this.
        if !change.isEmpty { change.lifecycle.retention = RetentionHistory.unknownText }
        apply(change)
    }

    /// Also removes their copies for series and alert history.
    private mutating func remove(_ requests: [DeleteRecord]) {
        catalog.deletes.removeAll { record in
            requests.contains {
                record.id == $0.id || record.origin == $0.id || record.isCopy(of: $0)
            }
        }
    }

    private mutating func apply(_ change: CatalogChange) {
        _ = catalog.segments.remove(change.removing)
        for record in change.adding { catalog.segments.insert(record) }
        catalog.sought = catalog.sought.union(change.seeking).subtracting(change.adding.map(\.id))
        catalog.lifecycle.apply(change.lifecycle)
        catalog.flushedLog = change.flushedLog ?? catalog.flushedLog
        catalog.nextSegment = max(catalog.nextSegment, change.nextSegment ?? 0)
        let changed = Dictionary(change.puttingDeletes.map { ($0.id, $0) }) { $1 }
        catalog.deletes = catalog.deletes.map { changed[$0.id] ?? $0 }
    }
}

extension DeleteRecord {
    fileprivate func isCopy(of request: DeleteRecord) -> Bool {
        if kind == .redaction { return parent == request.id }
        return RetentionPolicy.isInternal(tenant) && tenant.hasSuffix("/" + request.tenant)
            && (created, query, start, end)
                == (request.created, request.query, request.start, request.end)
    }
}
