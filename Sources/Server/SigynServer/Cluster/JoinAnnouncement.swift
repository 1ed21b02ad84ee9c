import LogCatalog
import LogModel
import LogStorage
import Logging
import PeerClient
import SharedCatalog

/// Tells the peers of this node before it acknowledges anything, so that a rollback of the catalog cannot hide it from them (``RollbackWatch``).
struct JoinAnnouncement: Sendable {
    private static let retryInterval: Int64 = 100_000_000

    let catalog: JournalCatalog
    let client: ClusterClient
    /// The period of the peers' ``RollbackWatch``.
    let period: Int64
    let heartbeatInterval: Int64
    let clock: WallClock
    let log: Logger

    /// Blocks until each peer has responded or is gone, for at most one period.
    ///
    /// - Throws: if a peer was not told, and the catalog has lost the join meanwhile.
    func send(to peers: [OtherServer]) throws(CatalogError) {
        let deadline = clock.monotonic() + period
        let untold = Monitor(Set(peers.map(\.node)))
        for peer in peers { OwnThread.start { tell(peer, until: deadline, untold) } }
        var count = 0
        while case let left = deadline - clock.monotonic(), left > 0 {
            if untold.wait(nanoseconds: min(left, heartbeatInterval), { $0.isEmpty ? true : nil })
                == true
            {
                return
            }
            count += 1
            beat(count)
        }
        let nodes = untold.withLock { $0.sorted().map { "\($0)" }.joined(separator: " ") }
        log.warning(
            "the start was delayed by peers that do not respond", metadata: ["nodes": "\(nodes)"])
        try catalog.verifyHistory()
    }

    private func tell(_ peer: OtherServer, until deadline: Int64, _ untold: Monitor<Set<UInt64>>) {
        while case let left = deadline - clock.monotonic(), left > 0 {
            if client.announceJoin(of: catalog.node, to: peer, timeout: left) {
                return untold.change { _ = $0.remove(peer.node) }
            }
            _ = untold.wait(nanoseconds: Self.retryInterval) { _ in Bool?.none }
        }
    }

    /// Keeps the other peers from declaring this node dead, and from assigning work to it.
    private func beat(_ count: Int) {
        let heartbeat = Heartbeat(
            count: count, health: .cannotRead, milliseconds: clock.now() / 1_000_000)
        do throws(CatalogError) { try catalog.beat(heartbeat.text) } catch {
            log.warning("cannot write a heartbeat, retrying", metadata: ["error": "\(error)"])
        }
    }
}
