import LogModel
import LogRetention
import LogScan
import LogStorage

extension LogStore {
    /// One tenant's data as it is now.
    ///
    /// - Parameters:
    ///   - peers: from ``ClusterMember/catchUp(tenant:demand:isTail:)``.
    ///   - lacking: a sentence for whoever reads the answer, when lines may be missing.
    public func snapshot(tenant: String, peers: PeerRows = PeerRows(), lacking: String? = nil) -> StoreSnapshot {
        StoreSnapshot(TenantView(self, tenant: tenant, peers: peers, lacking: lacking))
    }

    /// Returns the rows of a share that a peer has sent.
    ///
    /// - Throws: if this node has other retention rules, as for a moment after a change.
    public func snapshot(tenant: String, share: SnapshotShare) throws(StorageError) -> StoreSnapshot {
        let view = TenantView(self, tenant: tenant, shareAt: share.now)
        guard view.horizon.checksum == share.retention else { throw StorageError(.unavailable, "this node has other retention rules") }
        return StoreSnapshot(view, share: share)
    }

    /// One tenant's data as it is now, and a feed of what is committed from now on: every entry is in exactly one of the two.
    ///
    /// End it with ``Tails/unfollow(_:)``.
    ///
    /// - Parameters:
    ///   - peers: from ``ClusterMember/catchUp(tenant:demand:isTail:)``, for the snapshot.
    ///   - demand: what the feed needs of the entries of peers.
    ///   - bytesMax: the memory of the pushes that wait for the reader; further ones are dropped.
    ///   - pool: shared by all feeds; pushes for which it has no room are dropped, too.
    public func follow(
        tenant: String, peers: PeerRows = PeerRows(), demand: RowDemand = .everything, bytesMax: Int, pool: MemoryPool = MemoryPool()
    ) -> (snapshot: any LogSnapshot, feed: BatchFeed) {
        let feed = BatchFeed(tenant: tenant, demand: demand, bytesMax: bytesMax, pool: pool)
        return (StoreSnapshot(TenantView(self, tenant: tenant, peers: peers, follower: feed)), feed)
    }
}
