import LogCatalog
import LogModel
import LogWAL

/// Why a tail cannot deliver every entry.
struct TailGap: Error, Equatable {
    var reason: String

    /// Entries of a node are in segments, where a tail cannot tell them from those that it has delivered.
    static func flushed(_ node: UInt64) -> TailGap { TailGap(reason: "node \(node) flushed them before this tail could read them") }
}

/// How far a tail has read the WAL of each peer (decision 0040). A cursor advances only over entries that were delivered. Times are monotonic.
struct TailPosition {
    struct Cursor: Sendable {
        let node: UInt64
        let keepsLog: Bool
        private(set) var place = LogPlace(after: 0)
        var failingSince: Int64?

        init(_ peer: OtherServer, after place: LogPlace) {
            (node, keepsLog) = (peer.node, peer.keepsLog)
            advance(to: place)
        }

        /// A WAL object is written at once, so a place in it is its end.
        mutating func advance(to end: LogPlace) { place = max(place, keepsLog ? end : LogPlace(after: end.number)) }
    }

    /// How long a peer or the catalog may be unreadable before the tail ends.
    static let outageMax: Int64 = 10 * .nanosecondsPerSecond

    /// Ascending by node.
    var cursors: [Cursor]
    /// The nodes as of the previous poll.
    private var cluster: Membership
    /// The number of successful catalog readings, and since when it is unchanged.
    private var readings: (count: Int, since: Int64)?

    /// Continues after a snapshot that has these rows, and the segments of this state of the cluster.
    init(after rows: PeerRows, in cluster: Membership) {
        self.cluster = cluster
        cursors = cluster.peers.map { peer in
            let flushed = LogPlace(after: peer.flushedLog)
            return Cursor(peer, after: max(rows.logs[peer.node]?.end ?? flushed, flushed))
        }
    }

    /// Adds the nodes that have joined, and removes those that have left and are read to their end.
    mutating func follow(_ current: Membership) throws(TailGap) {
        cursors.removeAll { $0.place == .endOfWAL && current.peer($0.node) == nil }
        // Its next run serves the same WAL under another number, from a position that is not known.
        if let gone = cursors.first(where: { $0.keepsLog && current.peer($0.node) == nil }) {
            throw TailGap(reason: "node \(gone.node) stopped before this tail could read them")
        }
        for node in cluster.nextNode..<max(cluster.nextNode, current.nextNode) {
            guard let peer = current.peer(node) else { throw .flushed(node) }
            // Not its flushed position, which may have advanced since it joined.
            cursors.append(Cursor(peer, after: LogPlace(after: peer.keepsLog ? 0 : cluster.highestFlushedLog)))
        }
        cluster = current
    }

    /// Without the catalog, a node may have joined unnoticed.
    mutating func checkCatalog(successfulReadings count: Int, now: Int64) throws(TailGap) {
        if let readings, readings.count == count {
            if now - readings.since >= Self.outageMax { throw TailGap(reason: "the catalog is unavailable") }
        } else {
            readings = (count, now)
        }
    }
}

extension LogPlace {
    /// After the last entry of a node that accepts no more.
    static let endOfWAL = LogPlace(after: .max)
}
