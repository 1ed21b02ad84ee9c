import LogCatalog
import LogModel

/// The in-memory state of a store. Each part maintains its own invariants; they share one lock because a query needs one consistent view of
/// heads, segments and peers.
struct StoreState {
    var wal: WALState
    var segments = SegmentSet()
    var cluster = Membership()
    var retention = RetentionState()
    var subscribers = Subscribers()
    var metrics = StorageMetrics()
    /// Set while the store belongs to another process or the catalog has been replaced: nothing is read, written or deleted.
    var fault: StorageError?
    var stopping = false

    /// Returns all entries of a tenant, each kind oldest first: stored segments, then those of head indexes, then the unflushed entries of all
    /// nodes that are in neither.
    func sources(of tenant: String) -> (segments: [LiveSegment], heads: [HeadColumns]) {
        var (segments, own) = (segments[tenant], [HeadColumns]())
        for head in wal.heads {
            // Entries of one timestamp keep their order only if no segment overtakes an older head.
            if own.isEmpty, let index = head.indexes[tenant] {
                (segments, own) = (segments + index.segments, index.heads)
            } else if let entries = head.tenants[tenant] {
                own.append(entries)
            }
        }
        return (segments, cluster.heads.compactMap { $0.tenants[tenant] } + own)
    }

    /// Applies a change that this node has committed.
    mutating func apply(_ change: CatalogChange, added: [LiveSegment], clock: WallClock) {
        replace(change.removing, with: added, isFlush: change.flushedLog != nil)
        if let node = change.takenLog?.of { cluster.remove(node) }
        guard cluster.format >= .lifecycle else { return }
        var lifecycle = segments.lifecycle
        lifecycle.apply(change.lifecycle)
        follow(lifecycle, clock: clock)
    }

    /// Replaces what is known of the catalog.
    ///
    /// - Returns: the ids of the segments that it no longer names.
    mutating func follow(_ catalog: CatalogState, peerWALs: [UInt64: OtherLog], objects: SegmentStore, clock: WallClock) -> [UInt64] {
        cluster.follow(catalog, peerWALs: peerWALs)
        let held = Set(segments.all.map(\.record.id))
        let removed = held.subtracting(catalog.segments.lazy.map(\.id)).sorted()
        replace(removed, with: LiveSegment.make(catalog.segments.filter { !held.contains($0.id) }, store: objects), isFlush: false)
        follow(catalog.lifecycle, clock: clock)
        return removed
    }

    private mutating func follow(_ lifecycle: Lifecycle, clock: WallClock) {
        segments.follow(lifecycle)
        retention.follow(lifecycle.retention, clock: clock)
    }

    private mutating func replace(_ ids: [UInt64], with added: [LiveSegment], isFlush: Bool) {
        let removed = segments.remove(ids)
        segments.add(added)
        retention.forget(ids)
        if isFlush { return }
        // Cached query results stay valid only if the tenant has exactly the same entries, as after a local merge.
        let (before, after) = (Dictionary(grouping: removed, by: \.tenant), Dictionary(grouping: added.map(\.record), by: \.tenant))
        let rows = { (records: [SegmentRecord]?) in (records ?? []).reduce(0) { $0 + $1.rows } }
        for tenant in Set(before.keys).union(after.keys) {
            let new = after[tenant] ?? []
            let isMerge = before[tenant].map { old in new.contains { $0.level > old[0].level } }
            if isMerge == false { subscribers.forgetArrivals(of: [tenant]) }
            if isMerge == true && new.count == 1 && rows(new) == rows(before[tenant]) { continue }
            for record in new { subscribers.noteArrival(oldest: record.firstTime, tenant: tenant) }
        }
    }
}
