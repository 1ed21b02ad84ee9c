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
    let report: @Sendable (StorageEvent) -> Void

    func takeOver(_ node: UInt64) throws(StorageError) {
        guard let peer = try following.refreshed(peer: node) else { return }
        if peer.keepsLog { throw StorageError(.unavailable, "the WAL of node \(node) is on its own disk") }
        let (catalog, cluster) = (flusher.catalog, flusher.state.withLock { $0.cluster })
        let wal = BucketLog(objects: walObjects, node: node)
        try wal.seal(behind: peer.flushedLog, by: cluster.node)
        let contents = try wal.contents(after: peer.flushedLog)
        // The node may have flushed meanwhile, which explains missing objects.
        if !contents.isIntact, try following.refreshed(peer: node) != peer { return }
        let now = catalog.now
        var damage = contents.missing.map { WALDamage(name: wal.name($0), extent: nil, at: now) }
        for (number, bytes) in contents.corrupt {
            try wal.quarantine(bytes, of: number)
            damage.append(WALDamage(name: wal.name(number), extent: WALReplay.estimatedExtent(of: bytes), at: now))
        }
        var head = Head(generation: 0, lastLog: contents.last)
        for piece in contents.pieces {
            for record in try piece.records(ofNode: node) { head.insert(record.entries, tenant: record.tenant, now: now) }
        }
        var change = CatalogChange(adding: head.isEmpty ? [] : try flusher.write(head))
        change.takenLog = CatalogChange.TakenLog(of: node, from: peer.flushedLog, to: contents.last)
        change.lifecycle.damagedWAL = damage
        try catalog.commit(change, isWrittenHere: true) { [count = damage.count] state in
            state.metrics.logsTakenOver += 1
            state.metrics.walDamagedRanges += count
        }
        report(
            StorageEvent(
                .warning, "failover: recovered the WAL of a dead node", ["node": "\(node)", "entries": "\(head.rows)"])
        )
        for lost in damage { report(StorageEvent(.error, "acknowledged entries are lost", ["error": lost.message])) }
        try flusher.repair.run(recovered: [head])
    }
}

extension WALDamage {
    public var message: String {
        "WAL object \(name) is corrupt or missing, so lines are missing; acknowledge the loss with `sigyn catalog drop \(name)`"
    }
}
