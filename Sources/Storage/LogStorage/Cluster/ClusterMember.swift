import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogScan
import LogWAL
import Synchronization

/// A store's part in a cluster: its peers, their unflushed entries, failover, and the division of work.
public struct ClusterMember: Sendable {
    let state: Monitor<StoreState>
    let committer: LogCommitter
    let peers: PeerReader
    let failover: Failover
    let clock: WallClock

    /// Follows the catalog, and fetches what peers have acknowledged before the call and a query needs; a snapshot
    /// takes the result. Blocks within the current budget, except on a single node.
    ///
    /// - Parameter isTail: a tail takes the result.
    public func catchUp(tenant: String, demand: RowDemand, isTail: Bool = false) -> PeerRows {
        var (rows, demand) = (PeerRows(), demand)
        rows.failure = state.withLock { $0.fault }
        guard rows.failure == nil && node > 0 else { return rows }
        // The first entries may be ones that have expired.
        let keptSince = state.withLock { $0.retention.visible($0.cluster, now: clock.now().saturatingAdd(3600 * .nanosecondsPerSecond)) }
            .horizon(of: tenant).lastStart
        if demand.time.start < keptSince { demand.limit = nil }
        return peers.rows(of: tenant, for: demand, isTail: isTail)
    }

    /// Whether a WAL write has succeeded in the last `nanoseconds`.
    public func hasWrittenWAL(within nanoseconds: Int64) -> Bool { committer.lastWrite > clock.monotonic() - nanoseconds }

    /// The catalog's segments, as of its last reading.
    public var segments: SegmentIndex { state.withLock { $0.segments.index } }

    /// Rejects the pushes that have waited too long for a WAL write that hangs. To be called several times a second.
    public func rejectStalledPushes() { committer.rejectStalled() }

    /// Takes what others have changed in the catalog, and leaves their newest lines to who asks for them. Blocks within the current budget.
    public func readCatalog() throws(StorageError) { try peers.readings.read() }

    /// The other servers, as of the last reading of the catalog.
    public var neighbours: [OtherServer] { state.withLock { $0.cluster.peers } }

    /// Returns, once, the peer with the most unflushed entries of a query that needed more than the cache holds.
    public func takeFullestNeighbour() -> OtherServer? { peers.takeFullest().flatMap { node in neighbours.first { $0.node == node } } }

    /// Which of them this one is; 0: it is alone.
    public var node: UInt64 { state.withLock { $0.cluster.node } }

    /// Brings the log of a server that is dead into segments, and ends it. Should it live after all, it acknowledges nothing more.
    public func takeOver(_ node: UInt64) throws(StorageError) { try failover.takeOver(node) }

    /// Sets the nodes that share the work which any of them could do. An unhealthy node is not among them.
    public func share(among living: [UInt64]) {
        state.change { state in
            if state.cluster.work.living == living { return }
            state.cluster.work = SharedWork(node: state.cluster.node, living: living)
            state.segments.schedule.examineAll(state.segments.index)
        }
    }

    public var work: SharedWork { state.withLock { $0.cluster.work } }

    /// Answers a peer. The response is counted in the current budget.
    public func rows(for request: RowRequest) throws(StorageError) -> RowExcerpt {
        let (heads, flushedLog, forgottenLog, hasEnded) = state.withLock { state in
            if request.isTail { state.wal.flushed.lastTailPoll = clock.monotonic() }
            let heads = (request.isTail ? state.wal.flushed.heads : []) + state.wal.heads
            let hasEnded = state.stopping && state.wal.heads.allSatisfy(\.isEmpty)
            // Only one tenant's entries are taken: pushes copy what is shared.
            let own = heads.map { (end: $0.end, entries: $0.tenants[request.tenant]) }
            return (own, state.wal.flushedLog, state.wal.flushed.forgottenLog, hasEnded)
        }
        var excerpt = RowExcerpt(flushedLog: flushedLog, end: heads.reduce(request.after) { max($0, $1.end) })
        if request.isTail { (excerpt.forgottenLog, excerpt.end) = (forgottenLog, hasEnded ? .endOfWAL : excerpt.end) }
        let (selector, scratch) = (try RowSelector(request.demand), Scratch())
        var meter = Meter()
        for case (let end, let entries?) in heads {
            guard let mark = entries.mark(after: request.after) else { continue }
            try selector.select(from: entries, after: mark) { selected throws(StorageError) in
                let record = WALRecord(tenant: request.tenant, entries: selected).encoded(scratch)
                try StorageError.underBudget { () throws(BudgetError) in try meter.reserve(2 * record.count) }
                excerpt.pieces.append(RowExcerpt.Piece(log: end.number, memoryBytes: selected.memoryBytes, record: record))
            }
        }
        return excerpt
    }
}
