import LogCatalog
import LogModel

/// Supplies the feeds of running tails with the entries of peers, and ends them.
public struct Tails: Sendable {
    let state: Monitor<StoreState>
    let peers: PeerReader
    let clock: WallClock

    /// Whether tails on peers are polling this node for new entries.
    public var isTailedByPeers: Bool { state.withLock { $0.wal.flushed.hasTails(at: clock.monotonic()) } }

    /// Forgets a feed; its reader gets nil.
    public func unfollow(_ feed: BatchFeed) {
        state.withLock { state in
            state.subscribers.followers[feed.tenant]?.removeAll { $0 === feed }
            if state.subscribers.followers[feed.tenant]?.isEmpty == true { state.subscribers.followers[feed.tenant] = nil }
        }
        feed.close()
    }

    /// While somebody reads along, what others take is asked for several times a second. Answers false when the store stops.
    func pollPeers() -> Bool {
        if state.wait(nanoseconds: 200_000_000, { $0.stopping ? true : nil }) == true { return false }
        let feeds = state.withLock { $0.cluster.peers.isEmpty ? [] : $0.subscribers.followers.values.flatMap(\.self) }
        // What a failed poll has not brought, the next one does.
        _ = OwnThread.map(feeds, threads: 16) { [self] feed in
            let rows = peers.rows(of: feed.tenant, for: feed.demand, after: feed.peerPlaces)
            feed.publish(rows, among: state.withLock { $0.cluster.peers })
        }
        return true
    }
}
