import LogCatalog
import LogModel

/// The data of one tenant at one moment: its segments, and what the heads held.
public struct StoreSnapshot: LogSnapshot {
    let tenant: String
    let stored: TenantSegments
    /// Unflushed entries that are encoded as segments in memory; they arrived after all stored ones.
    private(set) var indexed: [LiveSegment] = []
    /// Oldest first; their chunks are shared with the store.
    private(set) var heads: [HeadColumns] = []
    /// The number of `heads` that precede `indexed`.
    private(set) var earlierHeads = 0
    /// Nil: all of it.
    private(set) var share: SnapshotShare?
    let cache: SegmentCache
    let clock: WallClock
    /// The time by which entries have expired.
    let now: Timestamp
    /// What has expired is not there, wherever it still lies.
    let horizon: RetentionHorizon
    public private(set) var history: SnapshotHistory?
    private(set) var gaps = KnownGaps()
    /// Holds the reservations of `heads`.
    private var peerLogs: [PeerLog] = []
    private var lastPlan = LastPlan()

    /// - Parameter follower: gets what is committed behind this snapshot.
    init(_ store: LogStore, tenant: String, peers: PeerRows = PeerRows(), lacking: String? = nil, follower: BatchFeed? = nil) {
        let now = store.clock.now()
        (self.tenant, self.now, cache, clock) = (tenant, now, store.cache, store.clock)
        var (nodes, needsIndexing, arrivals) = ([OtherServer](), false, Arrivals(since: 0))
        (stored, (indexed, heads), horizon, gaps) = store.state.withLock { state in
            if let follower {
                follower.follow(peers, among: state.cluster.peers)
                state.subscribers.followers[tenant, default: []].append(follower)
            }
            (nodes, arrivals) = (state.cluster.peers, state.subscribers.watchArrivals(of: tenant))
            needsIndexing = state.wal.active.needsIndexing(tenant, bytesMin: store.options.headIndexBytesMin)
            return (
                state.segments.pinned(tenant, in: store.catalog.segmentObjects), state.unflushed(of: tenant),
                state.retention.visible(state.cluster, now: now).horizon(of: tenant),
                KnownGaps(state, tenant: tenant, peers: peers, lacking: lacking, clock: store.clock)
            )
        }
        // What these segments have of a peer's WAL no longer counts there: some of it may have been erased.
        peerLogs = nodes.compactMap { peers.logs[$0.node]?.after(flushed: $0.flushedLog) }
        // By node, so that all nodes order the entries of one timestamp alike.
        let earlier = nodes.count { [own = store.node] in $0.node < own && peers.logs[$0.node] != nil }
        let (before, after) = (peerLogs[..<earlier].map(\.head).filter { !$0.streams.isEmpty }, peerLogs[earlier...].map(\.head))
        (heads, earlierHeads) = (before + heads + after.filter { !$0.streams.isEmpty }, before.count)
        if gaps.isCacheable {
            history = SnapshotHistory(tenant: tenant, arrivals: arrivals, mark: peers.mark ?? arrivals.mark, keptSince: horizon.lastStart)
        }
        if needsIndexing { store.state.change { _ = $0.wal.queriedTenants.insert(tenant) } }
    }

    /// A peer's share of a query; it names its segments itself.
    init(_ store: LogStore, tenant: String, share: SnapshotShare) {
        (self.tenant, self.share, now, cache, clock) = (tenant, share, share.now, store.cache, store.clock)
        stored = TenantSegments(days: [], objects: store.catalog.segmentObjects)
        horizon = store.state.withLock { $0.retention.visible($0.cluster, now: share.now).horizon(of: tenant) }
    }

    /// What stands in segments, without a store: for looking at a folder.
    init(tenant: String, segments: TenantSegments, cache: SegmentCache) {
        (self.tenant, stored, self.cache, clock, now) = (tenant, segments, cache, .system, 0)
        horizon = RetentionHorizon(RetentionRules(), now: 0)
    }

    /// Returns the part of this snapshot that a share names.
    public func restricted(to share: SnapshotShare) -> StoreSnapshot {
        var part = self
        (part.share, part.history, part.lastPlan) = (share, nil, LastPlan())
        if !share.hasUnflushed { (part.indexed, part.heads) = ([], []) }
        return part
    }

    /// The segments with entries in `time`, in arrival order.
    func sources(in time: TimeRange) -> [ScanSource] {
        let overlaps = { (record: SegmentRecord) in time.overlaps(first: record.firstTime, last: record.lastTime) }
        let ofCatalog =
            share?.parts.filter { overlaps($0.record) }.map { ScanSource(segment: stored.live($0.record), part: $0) }
            ?? stored.days.records(in: time).map { ScanSource(segment: stored.live($0)) }
        return ofCatalog + indexed.filter { overlaps($0.record) }.map { ScanSource(segment: $0, isUnflushed: true) }
    }

    /// Slices are whole days, so that no segment is counted twice.
    public func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        let days = stored.days.records(in: time).map { record in
            var extent = extent(of: record)
            (extent.first, extent.last) = (UTCDay.start(UTCDay.number(extent.first)), UTCDay.end(UTCDay.number(extent.last)) - 1)
            return extent
        }
        let slices = TimeSlicing(memoryBytes: TimeSlicing.memoryBytesDefault).slices(of: time, days)
        var (totals, streams, meter) = (IndexTotals(), Set<Int>(), Meter())
        for slice in slices {
            let scan = try StoreScan(self, ScanRequest(matching: matching, time: slice), .none)
            let (part, seen) = try scan.totals()
            if slices.count == 1 { return part }
            (totals.chunks, totals.bytes) = (totals.chunks + part.chunks, totals.bytes + part.bytes)
            totals.entries += part.entries
            for stream in seen.indices where seen[stream] && streams.insert(scan.streams[stream].hashValue).inserted {
                try StorageError.underBudget { () throws(BudgetError) in try meter.reserve(24) }
            }
        }
        totals.streams = streams.count
        return totals
    }

    func plan(_ request: ScanRequest) throws(StorageError) -> ScanPlan {
        try lastPlan.plan(self, request)
    }

    public func extents(in time: TimeRange) -> [StoredExtent] {
        (share?.parts.map(\.record).filter { time.overlaps(first: $0.firstTime, last: $0.lastTime) } ?? stored.days.records(in: time))
            .map(extent)
    }

    private func extent(of record: SegmentRecord) -> StoredExtent {
        let directory = 100 * record.streams + 10 * (record.storedBytes - record.tailOffset) + record.storedBytes / 32
        return StoredExtent(
            first: record.firstTime, last: record.lastTime, rawBytes: record.rawBytes, memoryBytes: 16 << 10 + directory,
            isAtHand: stored.objects.scheduler == nil || cache.isOpen(record.id))
    }

    public func scan(_ request: ScanRequest, _ leeway: ScanLeeway) throws(StorageError) -> any LogScan {
        try StoreScan(self, request, leeway)
    }
}

/// A segment that a scan opens.
struct ScanSource {
    var segment: LiveSegment
    /// Nil: all of its rows count.
    var part: SnapshotShare.Part?
    var isUnflushed = false
}
