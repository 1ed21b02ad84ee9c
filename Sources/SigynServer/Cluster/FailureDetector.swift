import LogCatalog
import LogModel
import LogStorage
import SharedCatalog
import Synchronization

/// Sends this node's heartbeat, decides which peers are alive, and recovers the WAL of the others. All calls block.
///
/// A wrong verdict loses nothing: the peer is fenced and restarts.
final class FailureDetector: Sendable {
    /// A peer's last heartbeat, and the monotonic time at which it was first seen. Clocks of different nodes are never compared.
    private struct Heartbeat {
        var text: String
        var since: Int64
    }

    private let catalog: JournalCatalog
    private let store: LogStore
    private let address: String
    private let deadAfter: Int64
    private let clock: WallClock
    private let isAlive: @Sendable (OtherServer) -> Bool
    private let seen = Mutex<[UInt64: Heartbeat]>([:])
    private let count = Atomic(0)

    /// - Parameters:
    ///   - address: this node's.
    ///   - isAlive: asks a peer directly; only for one whose heartbeat has stopped.
    init(
        catalog: JournalCatalog, store: LogStore, address: String, deadAfter: Int64, clock: WallClock,
        isAlive: @escaping @Sendable (OtherServer) -> Bool
    ) {
        (self.catalog, self.store, self.address) = (catalog, store, address)
        (self.deadAfter, self.clock, self.isAlive) = (deadAfter, clock, isAlive)
    }

    /// - Returns: the dead peers whose WAL cannot be recovered yet.
    /// - Throws: when the catalog is unavailable. If it cannot be read, no peer is declared dead, and their silence so far is forgotten.
    func step() throws -> [(peer: OtherServer, error: StorageError)] {
        let silence: [UInt64: Int64]
        let ended: [UInt64]
        do { (silence, ended) = try exchangeHeartbeats() } catch {
            seen.withLock { $0 = [:] }
            throw error
        }
        var living = [store.cluster.node]
        var failures: [(peer: OtherServer, error: StorageError)] = []
        for peer in store.cluster.neighbours {
            // A peer at this node's own address is its previous run.
            let timeout = peer.address == address ? min(deadAfter, 10 * .nanosecondsPerSecond) : deadAfter
            let hasHeartbeat = silence[peer.node] ?? 0 < timeout
            if !peer.isFenced && (hasHeartbeat || isAlive(peer)) {
                // One that is cut off from the catalog keeps its WAL, but can neither merge nor evaluate rules.
                if hasHeartbeat { living.append(peer.node) }
                continue
            }
            do throws(StorageError) { try store.cluster.takeOver(peer.node) } catch { failures.append((peer, error)) }
        }
        store.cluster.share(among: living)
        // Last, so that a denied deletion does not prevent a failover.
        if failures.isEmpty { for node in ended { try catalog.forgetBeat(of: node) } }
        return failures
    }

    /// Returns for how long each peer's heartbeat has not changed, and the ended nodes that have left one behind.
    private func exchangeHeartbeats() throws -> (silence: [UInt64: Int64], ended: [UInt64]) {
        try catalog.beat("\(count.add(1, ordering: .relaxed).newValue)")
        let heartbeats = try catalog.beats()
        try store.cluster.readCatalog()
        let peers = Set(store.cluster.neighbours.map(\.node))
        // They were read before the catalog, so a node that it lacks has ended.
        let ended = heartbeats.keys.sorted().filter { $0 != store.cluster.node && !peers.contains($0) }
        let now = clock.monotonic()
        return seen.withLock { seen in
            seen = seen.filter { peers.contains($0.key) }
            for peer in peers where seen[peer]?.text != heartbeats[peer] ?? "" {
                seen[peer] = Heartbeat(text: heartbeats[peer] ?? "", since: now)
            }
            return (seen.mapValues { now - $0.since }, ended)
        }
    }
}
