import LogCatalog
import LogModel
import LogScan
import LogWAL
import Synchronization

/// Brings what peers have acknowledged into a query: the catalog's changes, and those of their unflushed entries that it needs. All calls block,
/// within the current budget.
///
/// Why nothing is missing: a node begins in the catalog before its first 204. So the catalog, read after a query came, names all nodes that may
/// have entries for it, and each is asked after that moment, too. What has left a WAL meanwhile is in segments, and the catalog is read once more
/// for them. The snapshot then leaves out the entries that its segments have. ``RollbackCheck`` covers a catalog that has lost entries.
final class PeerReader: Sendable {
    private enum Response: Sendable {
        case rows(RowExcerpt)
        case wholeLog([LogPiece])
        /// A part of the WAL has gone from the bucket.
        case moved
        case failed(StorageError)

        /// Nil: it is not known.
        var flushedLog: UInt64? {
            switch self {
            case .rows(let excerpt): excerpt.flushedLog
            // The end of a WAL in the bucket may have gone before it was listed.
            case .wholeLog, .moved: nil
            case .failed: 0
            }
        }
    }

    /// What a refresh works on.
    private struct Fetch {
        var request: RowRequest
        var logs: [UInt64: PeerLog]
        /// Where new entries are counted while it has room; nil: in the current budget.
        var cache: MemoryPool?

        func request(to peer: OtherServer) -> RowRequest {
            var request = request
            request.after = logs[peer.node]?.end ?? LogPlace(after: peer.flushedLog)
            return request
        }
    }

    /// So often a WAL may move on while it is read.
    private static let triesMax = 20

    let readings: CatalogReadings
    private let state: Monitor<StoreState>
    private let rollback: RollbackCheck
    private let ask: @Sendable (OtherServer, RowRequest) -> RowExcerpt?
    private let subscriptions: Subscriptions
    private let wholeLogs: WholeLogs
    private let fullest = Mutex<UInt64?>(nil)

    init(_ following: Following, _ failover: Failover, neighbours: Neighbours, bytesMax: Int) {
        let catalog = failover.flusher.catalog
        (rollback, ask) = (failover.rollback, neighbours.ask)
        readings = CatalogReadings { () throws(StorageError) in try following.follow() }
        (state, subscriptions) = (catalog.state, Subscriptions(bytesMax: bytesMax, clock: catalog.clock))
        wholeLogs = WholeLogs(failover, pool: subscriptions.pool)
    }

    private var peers: [OtherServer] { state.withLock { $0.cluster.peers } }

    var cachedBytes: Int { subscriptions.pool.usedBytes }

    /// Returns, once, the peer that had most of the entries that did not fit into the cache.
    func takeFullest() -> UInt64? { fullest.withLock { $0.take() } }

    func sweep() {
        subscriptions.sweep(peers: peers)
        wholeLogs.sweep(peers: peers)
    }

    func rows(of tenant: String, for demand: RowDemand, isTail: Bool = false) -> PeerRows {
        var rows = PeerRows()
        rows.mark = state.withLock { $0.subscribers.watchArrivals(of: tenant).mark }
        var fetch = Fetch(request: RowRequest(tenant: tenant, demand: demand, after: LogPlace(after: 0), isTail: isTail), logs: [:])
        do throws(StorageError) {
            if !isTail, !peers.isEmpty, let subscription = subscriptions.subscription(of: tenant, for: demand) {
                try refresh(subscription, &fetch)
            } else {
                try refresh(&fetch)
            }
            try rollback.verifyMembership()
        } catch { rows.failure = error }
        rows.logs = fetch.logs
        rows.isLimited = fetch.request.demand.limit != nil && !fetch.logs.isEmpty
        return rows
    }

    /// Queries that come during a refresh share the next one.
    private func refresh(_ subscription: Subscriptions.Subscription, _ fetch: inout Fetch) throws(StorageError) {
        let wanted = subscription.state.withLock { $0.begun + 1 }
        try StorageError.underBudget(subscription.turn.take)
        defer { subscription.turn.release() }
        let (logs, number) = subscription.state.withLock { state -> ([UInt64: PeerLog], Int?) in
            if state.completed >= wanted { return (state.logs, nil) }
            state.begun += 1
            // Not shared while they grow, which would copy them.
            return (exchange(&state.logs, with: [:]), state.begun)
        }
        (fetch.request.demand, fetch.logs, fetch.cache) = (subscription.demand, consume logs, subscriptions.pool)
        guard let number else { return }
        var isComplete = false
        defer {
            fetch.logs = fetch.logs.unflushed(among: peers)
            let (kept, completed) = fetch.cache == nil ? ([:], 0) : (fetch.logs, isComplete ? number : 0)
            subscription.state.withLock { ($0.logs, $0.completed) = (kept, completed) }
            if fetch.cache == nil { fullest.withLock { [logs = fetch.logs] in $0 = logs.max { $0.value.bytes < $1.value.bytes }?.key } }
        }
        try refresh(&fetch)
        isComplete = true
    }

    private func refresh(_ fetch: inout Fetch) throws(StorageError) {
        let reading = readings.request()
        var early = askDirectly(peers, fetch)
        try readings.wait(for: reading)
        var (taken, failure) = (Set<UInt64>(), StorageError?.none)
        for _ in 0..<Self.triesMax {
            // Some the catalog may have named only now.
            let asked = peers.filter { !taken.contains($0.node) }
            if asked.isEmpty {
                if let failure { throw failure }
                return
            }
            early.merge(askDirectly(asked.filter { early[$0.node] == nil }, fetch)) { $1 }
            let responses = try complete(exchange(&early, with: [:]), of: asked)
            // What a WAL has lost is in segments: the catalog knows of them by now.
            if zip(asked, responses).contains(where: { $1.flushedLog ?? .max > $0.flushedLog }) {
                try readings.read()
                try verifyFlushes(Array(zip(asked.map(\.node), responses)))
            }
            for (peer, response) in zip(asked, responses) {
                switch response {
                case .moved: continue
                case .failed(let error): failure = failure ?? error
                case .rows(let excerpt): try take(excerpt, of: peer, into: &fetch)
                case .wholeLog(let pieces): try take(pieces, of: peer, into: &fetch)
                }
                taken.insert(peer.node)
            }
        }
        throw StorageError(.unavailable, "the WALs of peers change faster than they can be read: retry this query")
    }

    /// Has nil for a peer that does not answer.
    private func askDirectly(_ peers: [OtherServer], _ fetch: Fetch) -> [UInt64: RowExcerpt?] {
        let requests = peers.map { (peer: $0, request: fetch.request(to: $0)) }
        let excerpts = OwnThread.map(requests, threads: 32) { [ask] in ask($0.peer, $0.request) }
        return Dictionary(uniqueKeysWithValues: zip(peers.map(\.node), excerpts))
    }

    private func complete(_ direct: [UInt64: RowExcerpt?], of peers: [OtherServer]) throws(StorageError) -> [Response] {
        let told = peers.map { (direct[$0.node] ?? nil).map(Response.rows) }
        if told.allSatisfy({ $0 != nil }) { return told.compactMap(\.self) }
        return try StorageError.underBudget { [wholeLogs] () throws(BudgetError) in
            try Budget.check()
            return try OwnThread.runUnderBudget {
                OwnThread.map(Array(zip(peers, told)), threads: 16) { peer, told -> Response in
                    if let told { return told }
                    do throws(StorageError) { return try wholeLogs.pieces(of: peer).map(Response.wholeLog) ?? .moved } catch {
                        return .failed(error)
                    }
                }
            }
        }
    }

    /// A peer's flush that the catalog still lacks means that the catalog was replaced under the running nodes.
    private func verifyFlushes(_ responses: [(node: UInt64, response: Response)]) throws(StorageError) {
        let known = Dictionary(peers.map { ($0.node, $0.flushedLog) }) { $1 }
        for (node, response) in responses where response.flushedLog ?? 0 > known[node] ?? .max {
            try rollback.reportLostFlush(of: node)
        }
    }

    private func take(_ excerpt: RowExcerpt, of peer: OtherServer, into fetch: inout Fetch) throws(StorageError) {
        var pieces: [PeerLog.Piece] = []
        for piece in excerpt.pieces {
            let memory = try reserve(piece.memoryBytes, &fetch)
            for record in try LogPiece(end: LogPlace(after: piece.log), records: piece.record).records(ofNode: peer.node) {
                pieces.append(PeerLog.Piece(log: piece.log, entries: record.entries, memory: memory))
            }
        }
        append(pieces, through: excerpt.end, of: peer, to: &fetch)
    }

    private func take(_ wal: [LogPiece], of peer: OtherServer, into fetch: inout Fetch) throws(StorageError) {
        let (request, selector) = (fetch.request(to: peer), try RowSelector(fetch.request.demand))
        var pieces: [PeerLog.Piece] = []
        for piece in wal where piece.end > request.after {
            try selector.select(from: piece, ofNode: peer.node, tenant: request.tenant) { entries throws(StorageError) in
                pieces.append(PeerLog.Piece(log: piece.end.number, entries: entries, memory: try reserve(entries.memoryBytes, &fetch)))
            }
        }
        append(pieces, through: wal.last?.end ?? request.after, of: peer, to: &fetch)
    }

    private func reserve(_ entryBytes: Int, _ fetch: inout Fetch) throws(StorageError) -> Reservation {
        let bytes = PeerLog.memoryBytes(ofEntries: entryBytes)
        if let cached = fetch.cache.map(Reservation.init), cached.reserveIfPossible(bytes) { return cached }
        fetch.cache = nil
        let memory = Budget.reservation()
        try StorageError.underBudget { () throws(BudgetError) in try memory.reserve(bytes) }
        return memory
    }

    private func append(_ pieces: [PeerLog.Piece], through end: LogPlace, of peer: OtherServer, to fetch: inout Fetch) {
        let request = fetch.request(to: peer)
        var log = fetch.logs.removeValue(forKey: peer.node) ?? PeerLog(after: request.after, isDigested: request.demand.detail == .lengths)
        for piece in pieces { log.append(piece) }
        log.end = max(log.end, end)
        fetch.logs[peer.node] = log
        // Only what cached results are made of counts as an arrival.
        guard !request.isTail, request.demand.detail > .streams, request.demand.limit == nil else { return }
        state.withLock { state in
            for piece in pieces { state.subscribers.noteArrival(piece.entries, tenant: request.tenant) }
        }
    }
}
