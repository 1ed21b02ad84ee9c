import LogCatalog
import LogModel
import LogScan
import Synchronization

/// The entries of peers that recent queries have needed, so that a refreshed dashboard or a rule fetches only what is new.
///
/// It is a cache: when it is full, the least recently used are dropped, and what still does not fit is counted for its query alone.
final class Subscriptions: Sendable {
    final class Subscription: Sendable {
        struct State {
            var logs: [UInt64: PeerLog] = [:]
            /// The number of refreshes that have begun, and that of the last complete one.
            var begun = 0
            var completed = 0
            var lastUse: Int64
        }

        let demand: RowDemand
        /// Held during a refresh.
        let turn = Turn()
        let state: Mutex<State>

        init(_ demand: RowDemand, now: Int64) {
            self.demand = demand
            state = Mutex(State(lastUse: now))
        }
    }

    private struct Key: Hashable {
        var tenant: String
        var selections: [RowDemand.Selection]
        var detail: RowDemand.Detail
    }

    private static let countMax = 4096
    /// Longer than the usual interval of a rule or dashboard.
    private static let idleMax: Int64 = 150 * .nanosecondsPerSecond
    /// A query that ends earlier is about the past, where peers hardly have anything.
    private static let present: Int64 = 300 * .nanosecondsPerSecond

    let pool: MemoryPool
    private let all = Mutex(RecentlyUsed<Key, Subscription>(bytesMax: countMax))
    private let clock: WallClock

    init(bytesMax: Int, clock: WallClock) {
        (pool, self.clock) = (MemoryPool("cluster.heads_max", limit: bytesMax), clock)
        pool.onPressure { [weak self] in self?.all.withLock { $0.removeOldest() } != nil }
    }

    /// Returns one that covers the demand; nil if it is not worth keeping.
    func subscription(of tenant: String, for demand: RowDemand) -> Subscription? {
        guard demand.detail > .streams, demand.limit == nil, demand.time.end >= clock.now().saturatingSubtract(Self.present) else {
            return nil
        }
        let now = clock.monotonic()
        return all.withLock { all in
            // A count shares the lines that another panel needs, but does not keep them coming.
            for detail in [RowDemand.Detail.lines, demand.detail] {
                let key = Key(tenant: tenant, selections: demand.selections, detail: detail)
                guard let known = all.value(key), known.demand.time.start <= demand.time.start else { continue }
                if detail == demand.detail { known.state.withLock { $0.lastUse = now } }
                return known
            }
            var open = demand
            open.time.end = .max
            let made = Subscription(open, now: now)
            all.keep(made, for: Key(tenant: tenant, selections: demand.selections, detail: demand.detail), bytes: 1)
            return made
        }
    }

    /// Drops the idle ones, and of the others what is in segments.
    func sweep(peers: [OtherServer]) {
        let now = clock.monotonic()
        for (key, subscription) in all.withLock({ $0.items }) where subscription.turn.takeIfFree() {
            defer { subscription.turn.release() }
            let (logs, lastUse) = subscription.state.withLock { ($0.logs, $0.lastUse) }
            if now - lastUse >= Self.idleMax { all.withLock { $0.remove(key) } }
            let left = logs.unflushed(among: peers)
            subscription.state.withLock { $0.logs = left }
        }
    }
}

extension [UInt64: PeerLog] {
    /// Without what is in segments, which includes all entries of a node that has ended.
    func unflushed(among peers: [OtherServer]) -> Self {
        var left: Self = [:]
        for peer in peers { left[peer.node] = self[peer.node]?.after(flushed: peer.flushedLog) }
        return left
    }
}
