import LogModel

extension LogStore {
    /// One tenant's data as it is now, and a feed of what is committed from now on: every entry is in exactly one of the two.
    ///
    /// End it with ``unfollow(_:)``.
    ///
    /// - Parameters:
    ///   - peers: from ``catchUp(tenant:demand:isTail:)``, for the snapshot.
    ///   - demand: what the feed needs of the entries of peers.
    ///   - bytesMax: the memory of the pushes that wait for the reader; further ones are dropped.
    ///   - pool: shared by all feeds; pushes for which it has no room are dropped, too.
    public func follow(
        tenant: String, peers: PeerRows = PeerRows(), demand: RowDemand = .everything, bytesMax: Int, pool: MemoryPool = MemoryPool()
    ) -> (snapshot: any LogSnapshot, feed: BatchFeed) {
        let feed = BatchFeed(tenant: tenant, demand: demand, bytesMax: bytesMax, pool: pool)
        return (StoreSnapshot(self, tenant: tenant, peers: peers, follower: feed), feed)
    }

    /// Forgets a feed; its reader gets nil.
    public func unfollow(_ feed: BatchFeed) {
        state.withLock { state in
            state.subscribers.followers[feed.tenant]?.removeAll { $0 === feed }
            if state.subscribers.followers[feed.tenant]?.isEmpty == true { state.subscribers.followers[feed.tenant] = nil }
        }
        feed.close()
    }
}
