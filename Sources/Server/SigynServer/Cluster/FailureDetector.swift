import LogCatalog
import LogModel
import LogStorage
import SharedCatalog
import Synchronization

/// Sends this node's heartbeat, decides which nodes take work, and recovers the WAL of dead ones. All calls block.
///
/// A wrong verdict loses nothing: the peer is fenced and restarts.
final class FailureDetector: Sendable {
    /// A peer's last heartbeat, and the monotonic time at which it was first seen. Liveness depends on no wall clock.
    private struct Sighting {
        var text: String
        var since: Int64
    }

    private let catalog: JournalCatalog
    private let store: LogStore
    private let address: String
    private let deadAfter: Int64
    private let clock: WallClock
    private let isAlive: @Sendable (OtherServer) -> Bool
    private let seen = Mutex<[UInt64: Sighting]>([:])
    private let count = Atomic(0)
    private let comparison = Mutex(ClockComparison())
    private let unconfirmedSince = Mutex<Int64?>(nil)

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

    /// The monotonic start of the first exchange of heartbeats after the last successful one; it may still be running.
    var failingSince: Int64? { unconfirmedSince.withLock { $0 } }

    var clocks: ClockComparison { comparison.withLock { $0 } }

    /// - Parameter health: this node's.
    /// - Returns: the dead peers whose WAL cannot be recovered yet.
    /// - Throws: when the catalog is unavailable. If it cannot be read, no peer is declared dead, and their silence so far is forgotten.
    func step(health: Health = .healthy) throws -> [(peer: OtherServer, error: StorageError)] {
        unconfirmedSince.withLock { $0 = $0 ?? clock.monotonic() }
        let beating: [UInt64: Heartbeat]
        let silent: [OtherServer]
        let ended: [UInt64]
        do {
            (beating, silent, ended) = try readHeartbeats()
            // After the reading, so that a node that can only write the catalog falls silent.
            try beat(health)
        } catch {
            seen.withLock { $0 = [:] }
            throw error
        }
        unconfirmedSince.withLock { $0 = nil }
        let candidates = [(store.cluster.node, health)] + beating.sorted { $0.key < $1.key }.map { ($0.key, $0.value.health) }
        let best = candidates.map(\.1).min()
        store.cluster.share(among: candidates.filter { $0.1 == best }.map(\.0))
        var failures: [(peer: OtherServer, error: StorageError)] = []
        // One that is silent but responds keeps its WAL.
        for peer in silent where peer.isFenced || !isAlive(peer) {
            do throws(StorageError) { try store.cluster.takeOver(peer.node) } catch { failures.append((peer, error)) }
        }
        // Last, so that a denied deletion does not prevent a failover.
        if failures.isEmpty { for node in ended { try catalog.forgetBeat(of: node) } }
        return failures
    }

    private func beat(_ health: Health) throws {
        let number = count.add(1, ordering: .relaxed).newValue
        try catalog.beat(Heartbeat(count: number, health: health, milliseconds: clock.now() / 1_000_000).text)
    }

    /// Returns the heartbeats that have changed recently, the other peers, and the ended nodes that have left a heartbeat behind.
    private func readHeartbeats() throws -> (beating: [UInt64: Heartbeat], silent: [OtherServer], ended: [UInt64]) {
        let start = clock.monotonic()
        let texts = try catalog.beats()
        try store.cluster.readCatalog()
        let peers = store.cluster.neighbours
        let numbers = Set(peers.map(\.node))
        // They were read before the catalog, so a node that it lacks has ended.
        let ended = texts.keys.sorted().filter { $0 != store.cluster.node && !numbers.contains($0) }
        let now = clock.monotonic()
        let silence = seen.withLock { seen in
            seen = seen.filter { numbers.contains($0.key) }
            for peer in numbers where seen[peer]?.text != texts[peer] ?? "" { seen[peer] = Sighting(text: texts[peer] ?? "", since: now) }
            return seen.mapValues { now - $0.since }
        }
        var beating: [UInt64: Heartbeat] = [:]
        for peer in peers where !peer.isFenced {
            // A peer at this node's own address is its previous run.
            let timeout = peer.address == address ? min(deadAfter, 10 * .nanosecondsPerSecond) : deadAfter
            guard silence[peer.node] ?? 0 < timeout else { continue }
            // One that has just joined has written none yet.
            beating[peer.node] = texts[peer.node].flatMap(Heartbeat.init) ?? Heartbeat(count: 0, health: .healthy)
        }
        let times = beating.compactMapValues { $0.milliseconds?.saturatingMultiply(by: 1_000_000) }
        comparison.withLock { $0.record(times, start: start, clock: clock) }
        return (beating, peers.filter { beating[$0.node] == nil }, ended)
    }
}
