import LogCatalog
import LogModel
import LogScan
import LogWAL
import ObjectStores

/// Reads the entries after a tail's cursor from the peer, or else from its WAL in the bucket. All calls block.
struct TailReader: Sendable {
    /// All entries from the cursor up to `end`.
    private struct Entries {
        var pushes: [PushedEntries]
        var end: LogPlace
    }

    private enum Failure: Error {
        case gap(TailGap)
        /// A later poll may succeed.
        case unavailable(String)
    }

    private static let bucketTimeout: Int64 = 4 * .nanosecondsPerSecond

    let neighbours: Neighbours
    let walObjects: any ObjectStore
    let walBytesMax: Int
    let clock: WallClock

    /// Publishes the new entries of one node, and returns the advanced cursor.
    ///
    /// - Parameters:
    ///   - peer: nil if the node has left.
    ///   - lastLog: the last WAL file of a node that has left, once the catalog has told it.
    func poll(_ cursor: TailPosition.Cursor, peer: OtherServer?, lastLog: UInt64?, into feed: BatchFeed) throws(TailGap)
        -> TailPosition.Cursor
    {
        if cursor.place == .endOfWAL { return cursor }
        var cursor = cursor
        let start = clock.monotonic()
        do throws(Failure) {
            let entries: Entries
            if let peer, let answered = try ask(peer, after: cursor, for: feed) {
                entries = answered
            } else if let peer {
                entries = try readSilent(peer, after: cursor, for: feed)
            } else {
                entries = try readEnded(through: lastLog, after: cursor, for: feed)
            }
            for push in entries.pushes { feed.publish(push)?.resume() }
            cursor.advance(to: entries.end)
            cursor.failingSince = nil
        } catch {
            switch error {
            case .gap(let gap): throw gap
            case .unavailable(let reason):
                let since = cursor.failingSince ?? start
                if clock.monotonic() - since >= TailPosition.outageMax { throw TailGap(reason: reason) }
                cursor.failingSince = since
            }
        }
        return cursor
    }

    /// Returns nil if the peer does not answer.
    private func ask(_ peer: OtherServer, after cursor: TailPosition.Cursor, for feed: BatchFeed) throws(Failure) -> Entries? {
        let request = RowRequest(tenant: feed.tenant, demand: feed.demand, after: cursor.place, isTail: true)
        guard let excerpt = neighbours.ask(peer, request) else { return nil }
        if cursor.place < LogPlace(after: excerpt.forgottenLog ?? excerpt.flushedLog) { throw .gap(.flushed(cursor.node)) }
        var entries = Entries(pushes: [], end: max(excerpt.end, LogPlace(after: excerpt.flushedLog)))
        do throws(StorageError) {
            for piece in excerpt.pieces {
                entries.pushes += try LogPiece(end: LogPlace(after: piece.log), records: piece.record).records(ofNode: peer.node).map(
                    \.entries)
            }
        } catch { throw .unavailable(error.message) }
        return entries
    }

    private func readSilent(_ peer: OtherServer, after cursor: TailPosition.Cursor, for feed: BatchFeed) throws(Failure) -> Entries {
        // The peer keeps for a while what it has deleted from the bucket, and may answer again.
        guard !peer.keepsLog, let entries = try readBucket(through: peer.flushedLog, after: cursor, for: feed) else {
            throw .unavailable("node \(peer.node) does not respond")
        }
        return entries
    }

    private func readEnded(through lastLog: UInt64?, after cursor: TailPosition.Cursor, for feed: BatchFeed) throws(Failure) -> Entries {
        guard let lastLog else { throw .unavailable("node \(cursor.node) has left") }
        if cursor.place.number >= lastLog { return Entries(pushes: [], end: .endOfWAL) }
        // After a failover the last object is the seal, which is never deleted.
        guard let entries = try readBucket(through: lastLog, after: cursor, for: feed) else { throw .gap(.flushed(cursor.node)) }
        return Entries(pushes: entries.pushes, end: .endOfWAL)
    }

    /// Returns nil unless the bucket has every object after the cursor, at least up to `log`.
    private func readBucket(through log: UInt64, after cursor: TailPosition.Cursor, for feed: BatchFeed) throws(Failure) -> Entries? {
        let wal = BucketLog(objects: walObjects, node: cursor.node)
        let contents: BucketLog.Contents
        do {
            contents = try Budget.$current.withValue(Budget(timeout: Self.bucketTimeout, tenant: feed.tenant)) {
                try OwnThread.runUnderBudget { Result { try wal.contents(after: cursor.place.number, bytesMax: walBytesMax) } }.get()
            }
        } catch { throw .unavailable("node \(cursor.node) does not respond, and its WAL cannot be read: \(error)") }
        guard contents.isIntact, contents.last >= log else { return nil }
        return Entries(pushes: try select(from: contents.pieces, of: cursor.node, for: feed), end: LogPlace(after: contents.last))
    }

    private func select(from pieces: [LogPiece], of node: UInt64, for feed: BatchFeed) throws(Failure) -> [PushedEntries] {
        var pushes: [PushedEntries] = []
        do throws(StorageError) {
            let selector = try RowSelector(feed.demand)
            for piece in pieces { try selector.select(from: piece, ofNode: node, tenant: feed.tenant) { pushes.append($0) } }
        } catch { throw .unavailable(error.message) }
        return pushes
    }
}
