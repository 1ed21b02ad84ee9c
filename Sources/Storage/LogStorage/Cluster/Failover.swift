import LogCatalog
import LogHead
import LogModel
import LogSegments
import LogWAL
import ObjectStores

/// Fences a node, flushes its WAL from the bucket and ends it. Several nodes may try at once: one commit succeeds.
struct Failover: Sendable {
    let walObjects: SegmentStore
    let flusher: Flusher
    let following: Following
    let rollback: RollbackCheck
    let report: @Sendable (StorageEvent) -> Void
    /// One failover at a time, so that their memory does not add up.
    private let turn = Monitor(())
    /// The flushed WAL objects that were recovered again. Their deletion may keep failing.
    private let recoveredAgain = Monitor(Set<String>())

    /// A WAL that is written to segments head by head. One commit adds all of them, so an interrupted recovery changes nothing.
    private struct Recovery {
        var head = Head(generation: 0, lastLog: 0)
        var segments: [SegmentRecord] = []
        var rows = 0
        /// The object in which the first head ended, if there were several.
        var firstHeadEnd: UInt64?
    }

    func takeOver(_ node: UInt64) throws(StorageError) { try turn.withLock { (_) throws(StorageError) in try recover(node) } }

    private func recover(_ node: UInt64) throws(StorageError) {
        guard let peer = try following.refreshed(peer: node) else { return }
        if peer.keepsLog { throw StorageError(.unavailable, "the WAL of node \(node) is on its own disk") }
        // The seal would be below the node's real position, where it fences nothing.
        try rollback.verifyFlushes(ofSilent: peer)
        let (catalog, cluster) = (flusher.catalog, flusher.state.withLock { $0.cluster })
        let wal = BucketLog(objects: walObjects, node: node)
        try wal.seal(behind: peer.flushedLog, by: cluster.node)
        let now = catalog.now
        var recovery = Recovery()
        // The commit takes over the segments, and abandons them itself if it is rejected.
        defer { catalog.objects.abandon(recovery.segments.map(\.objectID)) }
        let contents = try wal.replay(after: peer.flushedLog, readBytes: readBytes) { (record, _, end) throws(StorageError) in
            try insert(record, of: end.number, into: &recovery)
        }
        // The node may have flushed meanwhile, which explains missing objects.
        if !contents.isIntact, try following.refreshed(peer: node) != peer { return }
        var damage = contents.missing.map { WALDamage(name: wal.name($0), extent: nil, at: now) }
        for (number, bytes) in contents.corrupt {
            try wal.quarantine(bytes, of: number)
            damage.append(WALDamage(name: wal.name(number), extent: WALReplay.estimatedExtent(of: bytes), at: now))
        }
        recovery.head.lastLog = contents.last
        try writeHead(of: &recovery)
        // The node may have died while it flushed its oldest head. The reconciler recognizes those segments by their entries.
        if let last = recovery.firstHeadEnd {
            recovery.head = Head(generation: 0, lastLog: last)
            _ = try wal.replay(after: peer.flushedLog, through: last, readBytes: readBytes) { record, _, _ in
                guard recovery.head.memoryBytes < flusher.options.replayedHeadBytesMax else { return }
                recovery.head.insert(record.entries, tenant: record.tenant, now: now)
            }
        }
        var change = CatalogChange(adding: exchange(&recovery.segments, with: []))
        change.takenLog = CatalogChange.TakenLog(of: node, from: peer.flushedLog, to: contents.last)
        change.lifecycle.damagedWAL = damage
        try catalog.commit(change, isWrittenHere: true) { [count = damage.count] state in
            state.metrics.logsTakenOver += 1
            flusher.failures.record(.failover, error: "a peer has died")
            state.metrics.walDamagedRanges += count
        }
        report(
            StorageEvent(
                .warning, "failover: recovered the WAL of a dead node", ["node": "\(node)", "entries": "\(recovery.rows)"])
        )
        for lost in damage { report(StorageEvent(.error, "acknowledged entries are lost", ["error": lost.message])) }
        try flusher.repair.run(recovered: [recovery.head])
    }

    /// Flushes those records of an ended node once more that may be the only copy of a missing segment, as after a rollback of the bucket.
    ///
    /// - Parameter numbers: its flushed WAL objects, ascending.
    /// - Returns: the objects that are left to the operator, because such a record may also hold erased lines.
    func recoverMissingSegments(from numbers: [UInt64], of node: UInt64) throws(StorageError) -> Set<UInt64> {
        let (catalog, wal) = (flusher.catalog, BucketLog(objects: walObjects, node: node))
        let missing = flusher.state.withLock { $0.segments.missing }
        guard !missing.isEmpty, let first = numbers.first, let last = numbers.last else { return [] }
        return try turn.withLock { (_) throws(StorageError) in
            let (erased, done) = (try following.load().erasedExtents, recoveredAgain.withLock { $0 })
            var (recovery, undecided, names) = (Recovery(), Set<UInt64>(), Set<String>())
            defer { catalog.objects.abandon(recovery.segments.map(\.objectID)) }
            _ = try wal.replay(after: first - 1, through: last, readBytes: readBytes) { (record, _, end) throws(StorageError) in
                guard let extent = record.extent, missing.overlaps(extent) else { return }
                if erased.contains(where: extent.overlaps) {
                    undecided.insert(end.number)
                } else if !done.contains(wal.name(end.number)) {
                    try insert(record, of: end.number, into: &recovery)
                    names.insert(wal.name(end.number))
                }
            }
            try writeHead(of: &recovery)
            if recovery.segments.isEmpty { return undecided }
            let known = try following.load()
            var change = CatalogChange(adding: exchange(&recovery.segments, with: []))
            change.restartErasures(of: known)
            change.basedOn = known.number
            try catalog.commit(change, isWrittenHere: true)
            recoveredAgain.withLock { $0.formUnion(names) }
            let message = "recovered lines of missing segments from the WAL of an ended node"
            report(StorageEvent(.warning, message, ["node": "\(node)", "entries": "\(recovery.rows)"]))
            return undecided
        }
    }

    private func insert(_ record: WALRecord, of object: UInt64, into recovery: inout Recovery) throws(StorageError) {
        if recovery.head.memoryBytes >= flusher.options.replayedHeadBytesMax {
            recovery.firstHeadEnd = recovery.firstHeadEnd ?? recovery.head.lastLog
            try writeHead(of: &recovery)
            recovery.head = Head(generation: 0, lastLog: 0)
        }
        recovery.head.insert(record.entries, tenant: record.tenant, now: flusher.catalog.now)
        recovery.head.lastLog = object
    }

    private var readBytes: Int { flusher.options.headBytesMax / 2 }

    private func writeHead(of recovery: inout Recovery) throws(StorageError) {
        if recovery.head.isEmpty { return }
        let written = try flusher.write(recovery.head, after: recovery.segments.last)
        recovery.segments += written
        recovery.rows += recovery.head.rows
    }
}

extension WALDamage {
    public var message: String {
        let (state, remedy) =
            isQuarantined
            ? ("quarantined in wal-damaged/", "import it (docs/how-to/recovery.md), then end this warning")
            : ("corrupt or missing", "acknowledge the loss")
        return "WAL object \(name) is \(state), so lines are missing; \(remedy) with `sigyn catalog drop \(name)`"
    }
}
