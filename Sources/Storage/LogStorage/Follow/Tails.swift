import LogCatalog
import LogModel

/// Supplies the feeds of running tails with the entries of peers, and ends them.
public struct Tails: Sendable {
    private static let pollInterval: Int64 = 200_000_000

    let state: Monitor<StoreState>
    let reader: TailReader
    let readings: CatalogReadings
    let clock: WallClock

    /// Call it after the store is closed and before the node leaves the catalog: it blocks so that the tails of peers can fetch the last
    /// entries, and learn that they are the last.
    public func serveLastPolls() {
        guard state.withLock({ $0.wal.flushed.hasTails(at: clock.monotonic()) }) else { return }
        _ = state.wait(nanoseconds: 5 * Self.pollInterval) { _ in Bool?.none }
    }

    /// Forgets a feed; its reader gets nil.
    public func unfollow(_ feed: BatchFeed) {
        state.withLock { state in
            state.subscribers.followers[feed.tenant]?.removeAll { $0 === feed }
            if state.subscribers.followers[feed.tenant]?.isEmpty == true { state.subscribers.followers[feed.tenant] = nil }
        }
        feed.close()
    }

    /// Polls the peers once for each tail. Returns false when the store stops.
    func pollPeers() -> Bool {
        if state.wait(nanoseconds: Self.pollInterval, { $0.stopping ? true : nil }) == true { return false }
        let (feeds, cluster, endedWALs) = state.withLock { state in
            (state.subscribers.followers.values.flatMap(\.self), state.cluster, state.segments.lifecycle.endedWALs)
        }
        if feeds.isEmpty { return true }
        // For the next poll: known peers are read without waiting for the catalog.
        _ = readings.request()
        _ = OwnThread.map(feeds, threads: 16) { [self] feed in
            do throws(TailGap) { try poll(feed, in: cluster, endedWALs: endedWALs) } catch { feed.close(gap: error) }
        }
        return true
    }

    private func poll(_ feed: BatchFeed, in cluster: Membership, endedWALs: [UInt64: UInt64]) throws(TailGap) {
        guard var position = feed.position else { return }
        if state.withLock({ $0.fault != nil }) { throw TailGap(reason: "the catalog was restored or replaced") }
        try position.checkCatalog(successfulReadings: readings.successes, now: clock.monotonic())
        try position.follow(cluster)
        position.cursors = try OwnThread.map(position.cursors, threads: 32) { [reader] cursor throws(TailGap) in
            try reader.poll(cursor, peer: cluster.peer(cursor.node), lastLog: endedWALs[cursor.node], into: feed)
        }
        feed.position = position
    }
}
