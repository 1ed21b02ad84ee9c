import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogScan
import LogSegments

/// The in-memory state of a store. Each part maintains its own invariants; they share one lock because a query needs one consistent view of
/// heads, segments and peers.
struct StoreState {
    var wal: WALState
    var segments: SegmentSet
    var cluster = Membership()
    var retention = RetentionState()
    /// Maintenance has not applied the retention policy since it changed.
    var isPolicyNew = false
    var sizeLimitExcess: SizeLimitExcess?
    var subscribers = Subscribers()
    var metrics = StorageMetrics()
    var earlyEviction: EarlyEviction?
    /// Set while the store belongs to another process or the catalog has been replaced: nothing is read, written or deleted.
    var fault: StorageError?
    var stopping = false

    /// Applies a change that this node has committed.
    mutating func apply(_ change: CatalogChange, clock: WallClock) {
        let removed = segments.replace(change.removing, with: change.adding, now: clock.monotonic())
        note(added: change.adding, removed: removed, isFlush: change.flushedLog != nil, isRewrite: !removed.isEmpty)
        if let node = change.takenLog?.of { cluster.remove(node) }
        var lifecycle = segments.lifecycle
        lifecycle.apply(change.lifecycle)
        follow(lifecycle, clock: clock)
    }

    /// Replaces what is known of the catalog.
    ///
    /// - Returns: the ids of the segments that it no longer names.
    mutating func follow(_ catalog: CatalogState, clock: WallClock) -> [UInt64] {
        let work = cluster.work
        cluster.follow(catalog)
        if cluster.work != work { segments.schedule.examineAll(segments.index) }
        let (added, removed) = segments.follow(catalog.segments, now: clock.monotonic())
        note(added: added, removed: removed, isFlush: false, isRewrite: false)
        follow(catalog.lifecycle, clock: clock)
        return removed.map(\.id)
    }

    private mutating func follow(_ lifecycle: Lifecycle, clock: WallClock) {
        segments.follow(lifecycle)
        retention.follow(lifecycle.retention, clock: clock)
    }

    /// - Parameter isRewrite: the added segments are known to have only entries of the removed ones.
    private mutating func note(added: [SegmentRecord], removed: [SegmentRecord], isFlush: Bool, isRewrite: Bool) {
        retention.forget(removed.map(\.id))
        if isFlush { return }
        let (before, after) = (Dictionary(grouping: removed, by: \.tenant), Dictionary(grouping: added, by: \.tenant))
        for tenant in Set(before.keys).union(after.keys) {
            let (old, new) = (before[tenant] ?? [], after[tenant] ?? [])
            // Cached query results stay valid where the tenant has exactly the same entries, as after a merge.
            let isMerge = new.count == 1 && old.allSatisfy { $0.level < new[0].level } && new[0].rows == old.reduce(0) { $0 + $1.rows }
            // A peer may have masked entries before it merged them.
            if isMerge && new[0].rawBytes == old.reduce(0, { $0 + $1.rawBytes }) { continue }
            // Among the commits of peers, only a mask is certain to add nothing. It keeps the rows and times of its segment.
            let oldRows = Dictionary(old.map { ($0.time, $0.rows) }) { $1 }
            for record in new where !isRewrite && (record.isFlushed || oldRows[record.time] != record.rows) {
                subscribers.noteAddition(in: record.time, tenant: tenant)
            }
            let unchanged = TimeRange.all.gaps(between: (old + new).map(\.time))
            for time in TimeRange.all.gaps(between: unchanged) { subscribers.noteChange(in: time, tenant: tenant) }
        }
    }
}
