import LogCatalog
import LogModel
import LogWAL
import Synchronization

/// The WALs of silent peers, read from the bucket. They are cached, so that each query reads only what is new. All calls block.
final class WholeLogs: Sendable {
    private struct Cached {
        var pieces: [(piece: LogPiece, memory: Reservation)] = []
        var end: LogPlace
    }

    private let failover: Failover
    private let pool: MemoryPool
    private let cached = Mutex<[UInt64: Cached]>([:])
    private let turns = Mutex<[UInt64: Turn]>([:])

    init(_ failover: Failover, pool: MemoryPool) { (self.failover, self.pool) = (failover, pool) }

    /// Returns nil if a part of it has gone, since it is in segments.
    func pieces(of peer: OtherServer) throws(StorageError) -> [LogPiece]? {
        let turn = turns.withLock { turns in
            if let known = turns[peer.node] { return known }
            let made = Turn()
            turns[peer.node] = made
            return made
        }
        try StorageError.underBudget(turn.take)
        defer { turn.release() }
        var held = cached.withLock { $0[peer.node] } ?? Cached(end: LogPlace(after: peer.flushedLog))
        guard let read = try readBucket(peer, after: held.end) else { return nil }
        let new = read.filter { $0.end > held.end }
        let pieces = held.pieces.map(\.piece) + new
        for piece in new {
            let memory = Reservation(in: pool)
            guard memory.reserveIfPossible(piece.records.count + 128) else { break }
            held.pieces.append((piece, memory))
            held.end = piece.end
        }
        cached.withLock { [held] in $0[peer.node] = held }
        return pieces
    }

    private func readBucket(_ peer: OtherServer, after place: LogPlace) throws(StorageError) -> [LogPiece]? {
        if peer.keepsLog {
            let name = peer.address.isEmpty ? "node \(peer.node)" : peer.address
            throw StorageError(
                .unavailable,
                "\(name) does not respond, and only it has its unflushed entries: start it, or if its disk is lost, run `sigyn catalog "
                    + "forget \(peer.node)`")
        }
        let wal = BucketLog(objects: failover.walObjects, node: peer.node)
        let contents = try wal.contents(after: max(place.number, peer.flushedLog), bytesMax: failover.flusher.options.peerWALBytesMax)
        guard contents.isIntact else {
            // Unless a flush explains it, the WAL is damaged. Recovering it now confines the damage to the queries that need it.
            if try failover.following.refreshed(peer: peer.node) == peer { try failover.takeOver(peer.node) }
            return nil
        }
        if contents.pieces.isEmpty { try failover.rollback.verifyFlushes(ofSilent: peer) }
        return contents.pieces + [LogPiece(end: LogPlace(after: contents.last), records: [])]
    }

    func sweep(peers: [OtherServer]) {
        let flushed = Dictionary(peers.map { ($0.node, $0.flushedLog) }) { $1 }
        turns.withLock { $0 = $0.filter { flushed[$0.key] != nil } }
        cached.withLock { cached in
            for (node, var held) in cached {
                held.pieces.removeAll { $0.piece.end.number <= flushed[node] ?? 0 }
                cached[node] = flushed[node] == nil ? nil : held
            }
        }
    }
}

extension LogPiece {
    func records(ofNode node: UInt64) throws(StorageError) -> [WALRecord] {
        do throws(FormatError) { return try WALReplay.records(records) } catch {
            throw StorageError(.corrupt, "WAL file \(end.number) of node \(node) is corrupt: \(error)")
        }
    }
}
