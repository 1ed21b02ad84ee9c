import LogCatalog
import LogModel
import ObjectStores
import Synchronization

/// What a store does as one of several over a catalog.
extension LogStore {
    /// Follows the catalog, and fetches what peers have acknowledged before the call and a query needs; ``snapshot(tenant:peers:lacking:)``
    /// takes the result. Blocks within the current budget, except on a single node.
    ///
    /// - Parameter isTail: ``follow(tenant:peers:demand:bytesMax:pool:)`` takes the result.
    public func catchUp(tenant: String, demand: RowDemand, isTail: Bool = false) -> PeerRows {
        var (rows, demand) = (PeerRows(), demand)
        rows.failure = fault
        guard rows.failure == nil && node > 0 else { return rows }
        // The first entries may be ones that have expired.
        let keptSince = state.withLock { $0.retention.visible($0.cluster, now: clock.now().saturatingAdd(3600 * .nanosecondsPerSecond)) }
            .horizon(of: tenant).lastStart
        if demand.time.start < keptSince { demand.limit = nil }
        return peers.rows(of: tenant, for: demand, isTail: isTail)
    }

    /// Whether pushes have been failing for so long that a load balancer should send them to other nodes.
    public var cannotWrite: Bool { node > 0 && committer.isFailing }

    /// Set while the store belongs to another process or its catalog has been replaced.
    public var fault: StorageError? { state.withLock { $0.fault } }

    /// Takes what others have changed in the catalog, and leaves their newest lines to who asks for them. Blocks within the current budget.
    public func readCatalog() throws(StorageError) { try peers.readings.read() }

    /// What this server's log has behind a place, for peers of an older release.
    ///
    /// - Parameter node: whose log is meant. Nil: it is not this server's.
    public func excerpt(behind place: LogPlace, of node: UInt64) -> LogExcerpt? {
        state.withLock { $0.cluster.node } == node ? copies.excerpt(behind: place) : nil
    }

    /// Whether tails on peers are polling this node for new entries.
    public var isTailedByPeers: Bool { state.withLock { $0.wal.flushed.hasTails(at: clock.monotonic()) } }

    public var mayHaveOlderPeers: Bool { state.withLock { $0.cluster.format < .lifecycle } }

    /// The other servers, as of the last reading of the catalog.
    public var neighbours: [OtherServer] { state.withLock { $0.cluster.peers } }

    /// Returns, once, the peer with the most unflushed entries of a query that needed more than the cache holds.
    public func takeFullestNeighbour() -> OtherServer? { peers.takeFullest().flatMap { node in neighbours.first { $0.node == node } } }

    /// Which of them this one is; 0: it is alone.
    public var node: UInt64 { state.withLock { $0.cluster.node } }

    /// Tells of the requests to delete lines whenever the catalog has changed.
    public func followDeletes(_ body: @escaping @Sendable ([DeleteRecord]) -> Void) { following.onDeletes.withLock { $0 = body } }

    /// Brings the log of a server that is dead into segments, and ends it. Should it live after all, it acknowledges nothing more.
    public func takeOver(_ node: UInt64) throws(StorageError) { try failover.takeOver(node) }

    /// Which servers live, this one among them: they share the work that any of them could do.
    public func share(among living: [UInt64]) {
        state.change { state in
            if state.cluster.work.living == living { return }
            state.cluster.work = SharedWork(node: state.cluster.node, living: living)
            state.segments.schedule.examineAll(state.segments.index)
        }
    }

    public var work: SharedWork { state.withLock { $0.cluster.work } }

    /// While somebody reads along, what others take is asked for several times a second. Answers false when the store stops.
    func tailPass() -> Bool {
        if state.wait(nanoseconds: 200_000_000, { $0.stopping ? true : nil }) == true { return false }
        let feeds = state.withLock { $0.cluster.peers.isEmpty ? [] : $0.subscribers.followers.values.flatMap(\.self) }
        // What a failed poll has not brought, the next one does.
        _ = OwnThread.map(feeds, threads: 16) { [self] feed in
            let rows = peers.rows(of: feed.tenant, for: feed.demand, after: feed.peerPlaces)
            feed.publish(rows, among: neighbours)
        }
        return true
    }
}
