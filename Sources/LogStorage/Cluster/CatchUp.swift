import LogCatalog
import LogModel

/// Brings what others have acknowledged into this store: the catalog's changes, and the logs of servers that are in no segment yet.
///
/// Why nothing is missing: a server begins in the catalog before its first 204. So the catalog, read after a query came, names all servers that may
/// have lines for it, and each is asked after that moment, too. What has left a log meanwhile is in segments, and the catalog is read once more for
/// them. A line may be seen in a log and in a segment for a moment: copies count once.
final class CatchUp: Sendable {
    private struct Turns {
        var begun = 0
        var done = 0
        var isRunning = false
        var failure: StorageError?
    }

    /// So often a log may move on while it is read.
    private static let triesMax = 20

    private let store: Following
    private let failover: Failover
    private let ask: @Sendable (OtherServer, LogPlace) -> LogExcerpt?
    private let turns = Monitor(Turns())

    /// - Parameter store: of ours, what changes.
    init(_ store: Following, _ failover: Failover, ask: @escaping @Sendable (OtherServer, LogPlace) -> LogExcerpt?) {
        self.store = store
        self.failover = failover
        self.ask = ask
    }

    /// Returns when the store has everything that was acknowledged anywhere before the call. Callers that wait share the next reading.
    ///
    /// - Throws: ``StorageError`` `.unavailable` when lines may be missing.
    func run() throws(StorageError) {
        enum Turn {
            case ours(Int)
            case done(StorageError?)
        }
        let wanted = turns.withLock { $0.begun + 1 }
        let turn = turns.wait { turns -> Turn? in
            if turns.done >= wanted { return .done(turns.failure) }
            if turns.isRunning { return nil }
            turns.isRunning = true
            turns.begun += 1
            return .ours(turns.begun)
        }!
        guard case .ours(let number) = turn else {
            if case .done(let failure?) = turn { throw failure }
            return
        }
        var failure: StorageError?
        do throws(StorageError) { try read() } catch { failure = error }
        turns.change { turns in
            turns.isRunning = false
            turns.done = number
            turns.failure = failure
        }
        if let failure { throw failure }
    }

    private func read() throws(StorageError) {
        var early = try askWhileFollowing()
        var taken = Set<UInt64>()
        for _ in 0..<Self.triesMax {
            // Some the catalog may have named only now.
            let asked = store.others().filter { !taken.contains($0.server.node) }
            if asked.isEmpty { return }
            let answers = try OwnThread.map(asked, threads: 16) { [self, early] other throws(StorageError) -> LogExcerpt? in
                let told = if let told = early[other.server.node] { told } else { ask(other.server, other.end) }
                if let told { return told }
                return try logInBucket(of: other.server, behind: other.end)
            }
            early = [:]
            // What a log has lost is in segments: the catalog knows of them by now.
            let hasMoved = zip(asked, answers).contains { $1 == nil || $1!.flushedLog > $0.server.flushedLog }
            if hasMoved {
                try store.follow()
                try verifyFlushes(zip(asked, answers).map { ($0.server.node, $1) })
            }
            for (other, answer) in zip(asked, answers) {
                guard let answer else { continue }
                try store.take(answer, behind: other.end, of: other.server.node)
                taken.insert(other.server.node)
            }
        }
        throw StorageError(.unavailable, "the logs of other servers change faster than they can be read: send this query again")
    }

    /// A peer's flush that the catalog still lacks means that the catalog was replaced under the running nodes.
    private func verifyFlushes(_ excerpts: [(node: UInt64, excerpt: LogExcerpt?)]) throws(StorageError) {
        let known = Dictionary(store.others().map { ($0.server.node, $0.server.flushedLog) }) { $1 }
        for case (let node, let excerpt?) in excerpts where excerpt.flushedLog != .max && excerpt.flushedLog > known[node] ?? .max {
            try failover.flusher.catalog.verifyOwnership()
            // This node may never have read the entries that are gone.
            throw StorageError(
                wrapping: CatalogError.needsRebuild("the shared catalog lacks a flush of node \(node): it was restored or replaced"))
        }
    }

    /// Reads the catalog, and at the same time asks the servers that are known: nil for one that does not answer.
    private func askWhileFollowing() throws(StorageError) -> [UInt64: LogExcerpt?] {
        let known = store.others()
        let answers = try OwnThread.map([nil] + known.map(Optional.some), threads: 17) { [self] other throws(StorageError) -> LogExcerpt? in
            if let other { return ask(other.server, other.end) }
            try store.follow()
            return nil
        }
        return Dictionary(uniqueKeysWithValues: zip(known.map(\.server.node), answers.dropFirst()))
    }

    /// Nil: some of it has gone, since it is in segments.
    private func logInBucket(of other: OtherServer, behind place: LogPlace) throws(StorageError) -> LogExcerpt? {
        if other.keepsLog {
            throw StorageError(
                .unavailable,
                "\(other.address) does not answer, and only it has the lines that it took last: start it, or, if its disk is lost, `sigyn catalog "
                    + "forget \(other.node)`")
        }
        let number = max(place.number, other.flushedLog)
        let contents = try BucketLog(objects: failover.walObjects, node: other.node).contents(after: number)
        guard contents.isIntact else {
            // Unless a flush explains it, the WAL is damaged. Recovering it now confines the damage to the queries that need it.
            if try store.refreshed(peer: other.node) == other { try failover.takeOver(other.node) }
            return nil
        }
        let (pieces, last) = (contents.pieces, contents.last)
        // Its end may have gone before we looked: the catalog has to be read once more in any case.
        return LogExcerpt(flushedLog: .max, pieces: pieces + [LogPiece(end: LogPlace(number: last, length: .max), records: [])])
    }
}
