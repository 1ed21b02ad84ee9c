import LogCatalog
import LogModel
import LogRetention
import LogSegments

/// Publishes this node's retention policy, and retires the segments that have expired.
public struct RetentionEnforcer: Sendable {
    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let following: Following
    let merger: Merger
    let collector: GarbageCollector
    let objects: SegmentStore
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void

    /// Replaces this node's retention policy; nothing expires before the first call. Later snapshots hide expired entries.
    public func setPolicy(_ policy: RetentionPolicy) { state.change { $0.retention.policy = policy } }

    /// The current time, not counting a recent forward jump of the clock.
    public var trustedTime: Timestamp {
        let (wall, trusted) = state.withLock { $0.retention.times(clock) }
        return min(wall, trusted)
    }

    /// The current time, not counting a recent backward jump of the clock.
    public var latestTime: Timestamp {
        let (wall, trusted) = state.withLock { $0.retention.times(clock) }
        return max(wall, trusted)
    }

    /// Commits this node's policy and the trusted time if they have changed; blocks. A failure is logged, and postpones deletion.
    ///
    /// - Parameter isCatalogCurrent: it has just been read.
    public func publish(isCatalogCurrent: Bool = false) {
        var isStale = !isCatalogCurrent
        do throws(StorageError) {
            try StorageError.retryingConflicts { () throws(StorageError) in
                guard historyChange() != nil else { return }
                if exchange(&isStale, with: true) { try following.follow() }
                if let change = historyChange() { try catalog.commit(change) }
            }
        } catch { report(StorageEvent(.warning, "cannot record the retention policy, retrying", ["error": error.message])) }
    }

    private func historyChange() -> CatalogChange? {
        let (retention, cluster, isReconciled) = state.withLock { ($0.retention, $0.cluster, $0.segments.unidentified != nil) }
        guard isReconciled, cluster.format >= .lifecycle, let history = retention.updatedHistory(cluster, clock: clock),
            history != retention.history
        else { return nil }
        var change = CatalogChange()
        (change.lifecycle.retention, change.basedOn) = (history.text, cluster.catalogNumber)
        return change
    }

    /// Retires the segments that have expired as a whole.
    func dropExpired() {
        publish()
        do throws(StorageError) { try merger.maintain(retireExpired) } catch {
            report(StorageEvent(.error, "retention failed", ["error": error.message]))
        }
    }

    private func retireExpired() throws(StorageError) {
        if try selectExpired().segments.isEmpty { return }
        // A node with a longer period may just have joined.
        try following.follow()
        let (expired, isEarly) = try selectExpired()
        if isEarly && !expired.isEmpty {
            let message = "disk space is low, expired segments are deleted before retention.grace_period ends"
            report(StorageEvent(.warning, message, ["segments": "\(expired.count)"]))
        }
        // On a full disk only a small transaction fits, and each one makes room for the next.
        let batchSize = try objects.freeBytes() < 16 << 20 ? 8 : 1000
        for start in stride(from: 0, to: expired.count, by: batchSize) {
            let batch = Array(expired[start...].prefix(batchSize))
            var change = CatalogChange()
            change.retire(batch, .expired, at: catalog.now)
            try catalog.commit(change) { $0.metrics.expiredSegments += batch.count }
            report(StorageEvent(.info, "segments expired", ["segments": "\(batch.count)"]))
            if objects.isLocal { collector.collect() }
        }
    }

    private func selectExpired() throws(StorageError) -> (segments: [SegmentRecord], isEarly: Bool) {
        let (segments, retention, cluster) = state.withLock { ($0.segments.index, $0.retention, $0.cluster) }
        reportHeld(retention.held(segments, cluster, clock: clock))
        let expired = retention.deletable(cluster, clock: clock).expired(segments).filter { cluster.work.isOurs($0.tenant) }
        guard expired.isEmpty else { return (expired, false) }
        return (try selectForSpace(retention.visible(cluster, now: clock.now()), among: segments), true)
    }

    /// When disk space is short, the grace period ends for the oldest segments, but only for as many as necessary.
    private func selectForSpace(_ view: RetentionView, among segments: SegmentIndex) throws(StorageError) -> [SegmentRecord] {
        // A mistyped reserve must not make a half-empty disk count as full.
        let (free, reserve) = (try objects.freeBytes(), min(max(options.diskReserveBytes, 1 << 20), 1 << 30))
        guard free < reserve else { return [] }
        var needed = 4 * reserve - free
        return view.expired(segments).prefix { segment in
            defer { needed -= segment.storedBytes }
            return needed > 0
        }
    }

    private func reportHeld(_ held: [SegmentRecord]) {
        let bytes = held.reduce(0) { $0 + $1.storedBytes }
        let isNew = state.withLock { state in
            defer { state.metrics.retentionHeldBytes = bytes }
            return bytes > 2 * state.metrics.retentionHeldBytes
        }
        guard isNew else { return }
        report(
            StorageEvent(
                .warning, "retention would delete more than usual after a changed setting or clock jump, deletion is postponed",
                [
                    "segments": "\(held.count)", "bytes": "\(bytes)",
                    "remedy": "correct it within retention.grace_period, or run `sigyn retention confirm`",
                ]))
    }
}
