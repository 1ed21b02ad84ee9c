import LogCatalog
import LogModel
import LogRetention
import LogSegments

/// Publishes this node's retention policy, and removes the segments that have expired or exceed the size limit.
public struct RetentionEnforcer: Sendable {
    let state: Monitor<StoreState>
    let catalog: CatalogWriter
    let following: Following
    let merger: Merger
    let collector: GarbageCollector
    let shares: KeptShares
    let objects: SegmentStore
    let options: StorageOptions
    let clock: WallClock
    let report: @Sendable (StorageEvent) -> Void

    /// Replaces this node's retention policy; nothing expires before the first call. Later snapshots hide expired entries.
    public func setPolicy(_ policy: RetentionPolicy) {
        state.change { state in
            if state.retention.policy != policy { state.isPolicyNew = true }
            state.retention.policy = policy
        }
    }

    /// Takes the waiting age rules out of this node's policy, so that no node applies them. Their grace
    /// period begins again with the next ``setPolicy(_:)``.
    public func suspendWaitingAgeRules() {
        let (policy, view) = state.withLock { ($0.retention.policy, $0.retention.promised(clock: clock)) }
        guard let policy else { return }
        setPolicy(policy.withoutAgeRules(waitingIn: view))
    }

    /// Set while pushes are rejected because the lines that are kept forever exceed the size limit.
    public var sizeLimitExcess: SizeLimitExcess? { state.withLock { $0.sizeLimitExcess } }

    /// Sets ``sizeLimitExcess`` without waiting for maintenance, so that a start accepts no lines that would be evicted at once. Blocks.
    public func checkSizeLimit() {
        let (segments, current) = state.withLock { ($0.segments.index, $0.retention.visible($0.cluster, now: clock.now())) }
        reportExcess(current.removals(segments, shares, keeping: current).excess)
    }

    /// Returns the stored bytes of a tenant that do not count towards its size limit, because they are kept forever. Blocks.
    public func exemptBytes(of tenant: String) -> Int {
        let (days, current) = state.withLock { ($0.segments.days(of: tenant), $0.retention.visible($0.cluster, now: clock.now())) }
        return days.flatMap(\.records).reduce(0) { $0 + $1.storedBytes - shares.evictableBytes(of: $1, in: current) }
    }

    /// Returns the fingerprints of a tenant's age rules that every node has had for the grace period.
    public func ageRulesInForce(of tenant: String) -> Set<String> {
        state.withLock { $0.retention.deletable($0.cluster, clock: clock) }.ageRules(of: tenant)
    }

    /// Whether a recent change of a tenant's retention, or a jump of the clock, hides lines that may still come back.
    public func isHoldingLines(of tenant: String) -> Bool {
        state.withLock { $0.retention.heldBefore(tenant: tenant, $0.cluster, clock: clock) } != nil
    }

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
        guard isReconciled, let history = retention.updatedHistory(cluster, clock: clock),
            history != retention.history
        else { return nil }
        var change = CatalogChange()
        (change.lifecycle.retention, change.basedOn) = (history.text, cluster.catalogNumber)
        return change
    }

    /// Retires the segments that have expired as a whole, and evicts what exceeds the size limit.
    ///
    /// - Returns: the error, which has been logged.
    @discardableResult
    func dropExpired() -> String? {
        state.withLock { $0.isPolicyNew = false }
        publish()
        do throws(StorageError) {
            while try merger.maintain(removeSome), !state.withLock({ $0.stopping }) {}
        } catch {
            if state.withLock({ $0.stopping }) { return nil }
            report(StorageEvent(.error, "retention failed", ["error": error.message]))
            return error.message
        }
        return nil
    }

    /// What one step removes.
    private struct Selection {
        var expired: [SegmentRecord] = []
        var evicted: [SegmentRecord] = []
        /// These have streams that are kept forever, and others.
        var mixed: [SegmentRecord] = []
        let promised: RetentionView
        /// The grace period has not ended for them.
        var isEarly = false

        var count: Int { expired.count + evicted.count + mixed.count }
    }

    /// Returns whether segments were rewritten, after which more may have to go.
    private func removeSome() throws(StorageError) -> Bool {
        if try select().count == 0 { return false }
        // A node with a longer period may just have joined.
        try following.follow()
        let selection = try select()
        if selection.isEarly && selection.count > 0 {
            let message = "disk space is low, expired segments are deleted before retention.grace_period ends"
            report(StorageEvent(.warning, message, ["segments": "\(selection.count)"]))
        }
        try retire(selection.expired) { report(StorageEvent(.info, "segments expired", ["segments": "\($0.count)"])) }
        try retire(selection.evicted) { noteEviction(from: $0, leaving: []) }
        if selection.mixed.isEmpty { return false }
        guard let kept = try merger.evict(from: selection.mixed, keeping: selection.promised) else { return false }
        noteEviction(from: selection.mixed, leaving: kept)
        if objects.isLocal { collector.collect() }
        return true
    }

    private func retire(_ segments: [SegmentRecord], done: ([SegmentRecord]) -> Void) throws(StorageError) {
        // On a full disk only a small transaction fits, and each one makes room for the next.
        let batchSize = try objects.freeBytes() < 16 << 20 ? 8 : 1000
        for start in stride(from: 0, to: segments.count, by: batchSize) {
            let batch = Array(segments[start...].prefix(batchSize))
            var change = CatalogChange()
            change.retire(batch, .expired, at: catalog.now)
            try catalog.commit(change) { $0.metrics.expiredSegments += batch.count }
            done(batch)
            if objects.isLocal { collector.collect() }
        }
    }

    private func noteEviction(from segments: [SegmentRecord], leaving kept: [SegmentRecord]) {
        let entries = segments.reduce(0) { $0 + $1.rows } - kept.reduce(0) { $0 + $1.rows }
        let bytes = max(0, segments.reduce(0) { $0 + $1.storedBytes } - kept.reduce(0) { $0 + $1.storedBytes })
        state.withLock { state in
            state.metrics.evictedSegments += segments.count
            state.metrics.evictedBytes += bytes
            // Without a period, the size limit is the retention that the operator has chosen.
            let policies = state.retention.visible(state.cluster, now: clock.now())
            let early = segments.filter { policies.horizon(of: $0.tenant).promisesToKeep($0.lastTime) }
            guard let through = early.map(\.lastTime).max() else { return }
            state.metrics.earlyEvictedSegments += early.count
            state.earlyEviction = EarlyEviction(through: through, time: clock.monotonic())
        }
        let values = [
            "segments": "\(segments.count)", "entries": "\(entries)", "bytes": "\(bytes)",
            "through": RFC3339.text(segments.map(\.lastTime).max() ?? 0),
        ]
        report(StorageEvent(.info, "oldest lines evicted to stay within a size limit", values))
    }

    private func select() throws(StorageError) -> Selection {
        let (segments, retention, cluster) = state.withLock { ($0.segments.index, $0.retention, $0.cluster) }
        let (current, promised) = (retention.visible(cluster, now: clock.now()), retention.promised(clock: clock))
        shares.forgetSegments(missingFrom: segments)
        let wanted = current.removals(segments, shares, keeping: current)
        reportExcess(wanted.excess)
        reportHeld(retention.held(segments, shares, cluster, clock: clock))
        var due = retention.deletable(cluster, clock: clock).removals(segments, shares, keeping: current)
        due.expired.removeAll { !cluster.work.isOurs($0.tenant) }
        due.evicted.removeAll { !cluster.work.isOurs($0.tenant) }
        let routine = try selection(of: due, keeping: promised)
        guard routine.count == 0, let needed = try missingDiskBytes() else { return routine }
        var early = try selection(of: wanted, keeping: promised, bytes: needed)
        early.isEarly = true
        return early
    }

    /// When disk space is short, the grace period ends for the oldest segments, but only for as many as necessary.
    private func missingDiskBytes() throws(StorageError) -> Int? {
        // A mistyped reserve must not make a half-empty disk count as full.
        let (free, reserve) = (try objects.freeBytes(), min(max(options.diskReserveBytes, 1 << 20), 1 << 30))
        return free < reserve ? 4 * reserve - free : nil
    }

    /// Spares what `promised` keeps forever, and what cannot be shown to hold none of it.
    ///
    /// - Parameter bytes: no more is selected once so much is.
    private func selection(of removals: Removals, keeping promised: RetentionView, bytes: Int = .max) throws(StorageError) -> Selection {
        var selection = Selection(promised: promised)
        var (needed, room, rawBytes) = (bytes, try merger.roomForRemoval(), 0)
        for (index, segment) in removals.all.enumerated() where needed > 0 {
            switch shares.share(of: segment, in: promised) {
            case .everything, .unknown: continue
            case .nothing:
                if index < removals.expired.count { selection.expired.append(segment) } else { selection.evicted.append(segment) }
            case .part:
                let isReadable = state.withLock { $0.segments.unreadable[segment.id] == nil }
                guard isReadable, segment.storedBytes <= room, rawBytes < MergePlan.batchBytes else { break }
                selection.mixed.append(segment)
                room -= segment.storedBytes
                rawBytes += segment.rawBytes
            }
            needed -= segment.storedBytes
        }
        return selection
    }

    private func reportExcess(_ excess: SizeLimitExcess?) {
        let before = state.withLock { exchange(&$0.sizeLimitExcess, with: excess) }
        if let excess, before == nil {
            report(StorageEvent(.error, "the size limit is exceeded, pushes are rejected", ["error": excess.description]))
        } else if excess == nil && before != nil {
            report(StorageEvent(.info, "the size limit is no longer exceeded, pushes are accepted"))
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

extension KeptShares {
    /// Reads the streams of an open store's segments. One that cannot be read is reported, and left alone for a while.
    convenience init(readingWith merger: Merger) {
        let directories = DirectoryReadAhead(merger.cache)
        self.init { record in
            guard merger.state.withLock({ $0.segments.unreadable[record.id] == nil }) else { return nil }
            let segment = merger.live(record)
            let days = merger.state.withLock { $0.segments.days(of: record.tenant) }
            do throws(StorageError) { return try directories.reader(segment, among: days).directory.streams.labelsAndRawBytes } catch {
                // A merge may have replaced it meanwhile.
                guard merger.state.withLock({ $0.segments.index.contains(id: record.id) }) else { return nil }
                do throws(StorageError) { try merger.skip(segment, after: error) } catch {
                    merger.report(StorageEvent(.warning, "cannot read a segment for the size limit, retrying", ["error": error.message]))
                }
                return nil
            }
        }
    }
}
