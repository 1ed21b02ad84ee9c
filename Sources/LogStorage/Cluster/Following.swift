import LogCatalog
import LogModel
import ObjectStores
import Synchronization

/// What changes in a store when other servers change the catalog, or their logs.
final class Following: Sendable {
    private let state: Monitor<StoreState>
    /// The catalog and the logs of others are taken one at a time.
    private let turn = Monitor(())
    private let catalog: CatalogWriter
    private let bytesMax: Int
    private let clock: WallClock
    private let onTakenOver: @Sendable () -> Void
    /// Told of the requests to delete lines, whenever the catalog has changed.
    let onDeletes = Mutex<(@Sendable ([DeleteRecord]) -> Void)?>(nil)

    init(catalog: CatalogWriter, bytesMax: Int, onTakenOver: @escaping @Sendable () -> Void) {
        (state, clock) = (catalog.state, catalog.clock)
        self.catalog = catalog
        self.bytesMax = bytesMax
        self.onTakenOver = onTakenOver
    }

    /// Applies what other processes have changed in the catalog.
    func follow() throws(StorageError) { try follow(always: false) { _ in } }

    /// Follows the catalog and returns all of it.
    func load() throws(StorageError) -> CatalogState {
        var result = CatalogState()
        try follow(always: true) { result = $0 }
        return result
    }

    /// Follows the catalog and returns a peer, or nil if it has ended.
    func refreshed(peer: UInt64) throws(StorageError) -> OtherServer? {
        try follow()
        return state.withLock { $0.cluster.peer(peer) }
    }

    private func follow(always: Bool, _ receive: (CatalogState) -> Void) throws(StorageError) {
        var isOver = false
        try turn.withLock { (_) throws(StorageError) in
            let (node, number) = state.withLock { ($0.cluster.node, $0.cluster.catalogNumber) }
            try catalog.follow(after: always ? nil : number) { known in
                isOver = known.node != node
                if !isOver && known.number != number { take(known) }
                receive(known)
            }
        }
        if isOver {
            onTakenOver()
            throw StorageError(.unavailable, "this server was taken for dead: it begins anew")
        }
    }

    private func take(_ known: CatalogState) {
        let (now, held) = (clock.now(), state.withLock { $0.cluster.peerWALs })
        // Lines that segments have do not count any more: some may have been deleted there.
        var left: [UInt64: OtherLog] = [:]
        for server in known.others { left[server.node] = held[server.node]?.left(behind: server.flushedLog, now: now) }
        let others = left
        let gone = state.change { $0.follow(known, peerWALs: others, objects: catalog.objects, clock: clock) }
        for id in gone { catalog.cache.forget(id) }
        // Behind the segments: what a request has taken out must not show when the request is done.
        onDeletes.withLock { $0 }?(known.deletes)
    }

    /// The others, and behind which place of their logs there may be something new.
    func others() -> [(server: OtherServer, end: LogPlace)] {
        state.withLock { state in
            state.cluster.peers.map { ($0, state.cluster.peerWALs[$0.node]?.end ?? LogPlace(number: $0.flushedLog, length: .max)) }
        }
    }

    /// Takes what another server has in its log behind a place.
    func take(_ excerpt: LogExcerpt, behind place: LogPlace, of node: UInt64) throws(StorageError) {
        var new: [(piece: LogPiece, records: [OtherLog.Record])] = []
        for piece in excerpt.pieces where piece.end > place { new.append((piece, try OtherLog.records(of: piece, node: node))) }
        let now = clock.now()
        let readers = turn.withLock { _ in
            state.change { state -> [CheckedContinuation<Void, Never>]? in
                // Over meanwhile: all of it is in segments.
                guard let server = state.cluster.peer(node) else { return [] }
                let unflushed = new.filter { $0.piece.end.number > server.flushedLog }
                let added = unflushed.reduce(0) { $1.records.reduce($0 + $1.piece.records.count) { $0 + $1.entries.byteCount } }
                if added > 0 && added + state.cluster.peerBytes > bytesMax { return nil }
                var log = state.cluster.peerWALs.removeValue(forKey: node) ?? OtherLog()
                for (piece, records) in unflushed { log.append(piece, records, now: now) }
                log.pass(max(place, new.last?.piece.end ?? place))
                state.cluster.peerWALs[node] = log
                return new.flatMap(\.records).flatMap { state.subscribers.tell($0.entries, tenant: $0.tenant) }
            }
        }
        guard let readers else {
            throw StorageError(
                .overloaded,
                "other servers have more than \(bytesMax >> 20) MiB that is in no segment yet: send this query again later, or raise "
                    + "cluster.heads_max, or lower storage.head_max")
        }
        for reader in readers { reader.resume() }
    }
}
