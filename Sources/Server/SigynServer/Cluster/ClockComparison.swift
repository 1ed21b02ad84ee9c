import LogModel

/// Compares this node's wall clock with the times in its peers' heartbeats (decision 0044).
struct ClockComparison {
    /// A rule with a window of one minute still sees three quarters of its lines.
    static let tolerance: Int64 = 15 * .nanosecondsPerSecond

    private struct Peer {
        var time: Timestamp
        /// The last two estimates, because a slow write makes a single heartbeat look late.
        var offset: Int64 = 0
        var previousOffset: Int64 = 0
    }

    private var peers: [UInt64: Peer] = [:]
    /// The monotonic start of the previous reading.
    private var previousStart: Int64?

    /// By node, how far its clock is ahead of this node's, if that exceeds the tolerance.
    var differences: [UInt64: Int64] {
        peers.compactMapValues { peer in
            let isConfirmed = Self.exceedsTolerance(peer.offset) && Self.exceedsTolerance(peer.previousOffset)
            return isConfirmed ? peer.offset : nil
        }
    }

    /// Takes one reading of the heartbeats, which began at the monotonic time `start` and has just ended.
    mutating func record(_ times: [UInt64: Timestamp], start: Int64, clock: WallClock) {
        let latest = clock.now()
        // A heartbeat that has changed was written after the previous reading began.
        let earliest = latest.saturatingSubtract(clock.monotonic() - (previousStart ?? start))
        previousStart = start
        peers = peers.filter { times[$0.key] != nil }
        for (node, time) in times {
            guard var peer = peers[node] else {
                // The age of a first heartbeat is unknown.
                peers[node] = Peer(time: time)
                continue
            }
            if time == peer.time { continue }
            peer.time = time
            peer.previousOffset = peer.offset
            peer.offset = time.saturatingSubtract(min(max(time, earliest), latest))
            peers[node] = peer
        }
    }

    /// Returns whether most clocks differ from this node's.
    ///
    /// - Parameter bucketOffset: how far the bucket's clock is ahead, or nil if that is unknown. It is called only to break a tie.
    func isOutvoted(bucketOffset: () -> Int64?) -> Bool {
        let differing = differences.count
        let agreeing = peers.count - differing + 1
        if differing != agreeing { return differing > agreeing }
        return bucketOffset().map(Self.exceedsTolerance) ?? false
    }

    /// Names the differing clocks; nil if there are none.
    func summary(from node: UInt64) -> String? {
        let parts = differences.sorted { $0.key < $1.key }.map { peer, offset in
            "node \(peer) is \(offset.magnitude / UInt64(Int64.nanosecondsPerSecond)) s \(offset > 0 ? "ahead" : "behind")"
        }
        return parts.isEmpty ? nil : "compared with node \(node), " + parts.joined(separator: ", ")
    }

    private static func exceedsTolerance(_ offset: Int64) -> Bool { offset.magnitude > tolerance.magnitude }
}
