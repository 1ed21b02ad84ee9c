import LogCatalog
import LogModel

extension LogStore {
    /// Replaces this node's retention policy; nothing expires before the first call. Later snapshots hide expired entries.
    public func setRetention(_ policy: RetentionPolicy) { state.change { $0.retention.policy = policy } }

    /// The current time, not counting a recent forward jump of the clock.
    public var trustedTime: Timestamp {
        let (wall, trusted) = state.withLock { $0.retention.times(clock) }
        return min(wall, trusted)
    }

    /// Commits this node's policy and the trusted time if they have changed; blocks. A failure is logged, and postpones deletion.
    public func publishRetention() {
        do throws(StorageError) {
            try StorageError.retryingConflicts { () throws(StorageError) in
                guard historyChange() != nil else { return }
                try following.follow()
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
        publishRetention()
        do throws(StorageError) { try merger.maintain(retireExpired) } catch {
            report(StorageEvent(.error, "retention failed", ["error": error.message]))
        }
    }

    private func retireExpired() throws(StorageError) {
        var expired = try selectExpired()
        if expired.isEmpty { return }
        // A node with a longer period may just have joined.
        try following.follow()
        expired = try selectExpired()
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

    private func selectExpired() throws(StorageError) -> [SegmentRecord] {
        let (segments, retention, cluster) = state.withLock { ($0.segments.all.map(\.record), $0.retention, $0.cluster) }
        reportHeld(retention.held(segments, cluster, clock: clock))
        var expired = retention.deletable(cluster, clock: clock).expired(segments).filter { cluster.work.isOurs($0.tenant) }
        let (free, reserve) = (try objects.freeBytes(), max(options.diskReserveBytes, 1 << 20))
        guard expired.isEmpty, free < reserve else { return expired }
        // The disk is full: the grace period ends for the oldest segments, but only for as many as necessary.
        var needed = Int64(reserve).saturatingMultiply(by: 4) - Int64(free)
        for segment in retention.visible(cluster, now: clock.now()).expired(segments) where needed > 0 {
            expired.append(segment)
            needed -= Int64(segment.storedBytes)
        }
        return expired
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
