import LogCatalog
import LogModel

/// The data of one tenant at one moment: its segments, and what the heads held.
struct StoreSnapshot: LogSnapshot {
    let segments: [LiveSegment]
    /// Oldest first; their chunks are shared with the store.
    let heads: [HeadColumns]
    let cache: SegmentCache
    /// What has expired is not there, wherever it still lies.
    let horizon: RetentionHorizon
    let history: SnapshotHistory?
    let gaps: KnownGaps
    private let lastPlan = LastPlan()

    /// - Parameter follower: gets what is committed behind this snapshot.
    init(_ store: LogStore, tenant: String, lacking: String? = nil, follower: BatchFeed? = nil) {
        cache = store.cache
        let now = store.clock.now()
        var needsIndexing = false
        ((segments, heads), horizon, history, gaps) = store.state.withLock { state in
            if let follower { state.subscribers.followers[tenant, default: []].append(follower) }
            let horizon = state.retention.visible(state.cluster, now: now).horizon(of: tenant)
            let gaps = KnownGaps(state, tenant: tenant, lacking: lacking, clock: store.clock)
            let history = SnapshotHistory(
                tenant: tenant, arrivals: state.subscribers.watchArrivals(of: tenant), keptSince: horizon.lastStart)
            needsIndexing = state.wal.active.needsIndexing(tenant, bytesMin: store.options.headIndexBytesMin)
            return (state.sources(of: tenant), horizon, gaps.isCacheable ? history : nil, gaps)
        }
        if needsIndexing { store.state.change { _ = $0.wal.queriedTenants.insert(tenant) } }
    }

    /// What stands in segments, without a store: for looking at a folder.
    init(segments: [LiveSegment], cache: SegmentCache) {
        self.segments = segments
        self.cache = cache
        heads = []
        horizon = RetentionHorizon(RetentionRules(), now: 0)
        history = nil
        gaps = KnownGaps()
    }

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        try StoreScan(self, ScanRequest(matching: matching, time: time), .none).totals()
    }

    func plan(_ request: ScanRequest) throws(StorageError) -> ScanPlan {
        try lastPlan.plan(self, request.matching, request.time, isPlain: request.isPlain)
    }

    func extents(in time: TimeRange) -> [StoredExtent] {
        segments.map(\.record).filter { time.overlaps(first: $0.firstTime, last: $0.lastTime) }.map {
            StoredExtent(start: UTCDay.start(UTCDay.number($0.firstTime)), bytes: $0.rawBytes)
        }
    }

    func scan(_ request: ScanRequest, _ leeway: ScanLeeway) throws(StorageError) -> any LogScan {
        try StoreScan(self, request, leeway)
    }
}
