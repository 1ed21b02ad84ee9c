import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogScan
import LogSegments

/// One tenant's segments and unflushed entries at one moment, pinned for a snapshot to read.
public struct TenantView: Sendable {
    public let tenant: String
    public var stored: TenantSegments
    /// Oldest first; their chunks are shared with the store.
    public var heads: [HeadColumns] = []
    public let cache: SegmentCache
    public let clock: WallClock
    /// The time by which entries have expired.
    public let now: Timestamp
    /// What has expired is not there, wherever it still lies.
    public var horizon: RetentionHorizon
    public var history: SnapshotHistory?
    /// The part of `history` in which entries may have been added, and not only erased or rewritten.
    public private(set) var additions: SnapshotHistory?
    public var gaps = KnownGaps()
    /// Holds the reservations of `heads`.
    private var peerLogs: [PeerLog] = []

    /// The pool in which queries reserve memory.
    public var readMemory: MemoryPool { cache.memory }

    /// - Parameter follower: gets what is committed after this view.
    public init(
        _ store: LogStore, tenant: String, peers: PeerRows = PeerRows(), lacking: String? = nil, follower: BatchFeed? = nil
    ) {
        let now = store.clock.now()
        (self.tenant, self.now, cache, clock) = (tenant, now, store.cache, store.clock)
        var (nodes, arrivals) = ([OtherServer](), Arrivals(since: 0))
        var added: Arrivals?
        (stored, heads, horizon, gaps) = store.state.withLock { state in
            if let follower {
                follower.position = TailPosition(after: peers, in: state.cluster)
                state.subscribers.followers[tenant, default: []].append(follower)
            }
            (nodes, arrivals) = (state.cluster.peers, state.subscribers.watchArrivals(of: tenant))
            added = state.subscribers.additions(of: tenant)
            return (
                state.segments.pinned(tenant, in: store.catalog.segmentObjects), state.wal.heads.compactMap { $0.tenants[tenant] },
                state.retention.visible(state.cluster, now: now).horizon(of: tenant),
                KnownGaps(state, tenant: tenant, peers: peers, lacking: lacking, clock: store.clock)
            )
        }
        // What these segments have of a peer's WAL no longer counts there: some of it may have been erased.
        peerLogs = nodes.compactMap { peers.logs[$0.node]?.after(flushed: $0.flushedLog) }
        // By node, so that all nodes order the entries of one timestamp alike.
        let earlier = nodes.count { [own = store.cluster.node] in $0.node < own && peers.logs[$0.node] != nil }
        let (before, after) = (peerLogs[..<earlier].map(\.head).filter { !$0.streams.isEmpty }, peerLogs[earlier...].map(\.head))
        heads = before + heads + after.filter { !$0.streams.isEmpty }
        for index in heads.indices { heads[index].tagKey = cache.tagKey(of: tenant) }
        if gaps.isCacheable && !peers.isLimited {
            history = SnapshotHistory(
                tenant: tenant, arrivals: arrivals, mark: peers.mark ?? arrivals.mark, now: now,
                retentionStarts: horizon.periodStarts, incomplete: gaps.warnedTimes
            ).variant([Int(horizon.checksum)])
            additions = added.map { SnapshotHistory(tenant: tenant, arrivals: $0, mark: $0.mark, now: now) }
        }
    }

    /// For a peer's share of a query, which names its segments itself.
    public init(_ store: LogStore, tenant: String, shareAt now: Timestamp) {
        self.tenant = tenant
        self.now = now
        cache = store.cache
        clock = store.clock
        stored = TenantSegments(days: [], objects: store.catalog.segmentObjects)
        horizon = store.state.withLock { $0.retention.visible($0.cluster, now: now).horizon(of: tenant) }
    }

    /// For segments without an open store.
    public init(tenant: String, segments: TenantSegments, cache: SegmentCache) {
        self.tenant = tenant
        self.cache = cache
        stored = segments
        clock = .system
        now = 0
        horizon = RetentionHorizon(RetentionRules(), now: 0)
    }
}
