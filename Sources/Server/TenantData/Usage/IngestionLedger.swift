import Documents
import LogModel
import Synchronization

/// Counts the bytes that each tenant has pushed on the current UTC day, for `limits.daily_ingestion_quota`.
public final class IngestionLedger: Sendable {
    /// A push that does not fit into what is left of the quota.
    public struct QuotaExceeded: Error, Equatable {
        public var tenant: String
        public var usedBytes: Int
        public var quota: Int
        public var resets: Timestamp
    }

    private struct Count {
        var own = 0
        /// Of other nodes, running or not, as the catalog has it.
        var others = 0
        /// The raw bytes of the day's segments. They cover what a crash, or the time without a quota, has left uncounted.
        var flushed = 0
        /// What the catalog has of `own`.
        var saved = 0
        /// The quota that has rejected the last push.
        var rejectingQuota: Int?

        var used: Int { max(own + others, flushed) }
    }

    private struct State {
        var day: Int64 = 0
        var counts: [String: Count] = [:]
    }

    private let clock: WallClock
    private let state = Mutex(State())

    public init(clock: WallClock) { self.clock = clock }

    /// The clock is read under the lock, so that no caller turns the day back at midnight.
    private func today<T, E: Error>(_ body: (inout State) throws(E) -> T) throws(E) -> T {
        try state.withLock { (state) throws(E) in
            let day = UTCDay.number(clock.now())
            if day != state.day { state = State(day: day) }
            return try body(&state)
        }
    }

    /// Counts a push, unless it would exceed the quota; 0 is none.
    public func charge(_ bytes: Int, to tenant: String, quota: Int) throws(QuotaExceeded) {
        if bytes == 0 { return }
        try today { (state) throws(QuotaExceeded) in
            let used = state.counts[tenant]?.used ?? 0
            let fits = quota == 0 || bytes <= quota - used
            state.counts[tenant, default: Count()].rejectingQuota = fits ? nil : quota
            guard fits else { throw QuotaExceeded(tenant: tenant, usedBytes: used, quota: quota, resets: UTCDay.end(state.day)) }
            state.counts[tenant, default: Count()].own += bytes
        }
    }

    /// Takes back what was charged but not stored.
    public func refund(_ bytes: Int, to tenant: String) {
        if bytes == 0 { return }
        today { state in
            guard let own = state.counts[tenant]?.own else { return }
            state.counts[tenant]?.own = max(0, own - bytes)
        }
    }

    public func usedBytes(of tenant: String) -> Int { today { $0.counts[tenant]?.used ?? 0 } }

    /// By tenant, the bytes of today, and the quota that has rejected its last push.
    var usage: [String: (bytes: Int, rejectingQuota: Int?)] { today { $0.counts.mapValues { ($0.used, $0.rejectingQuota) } } }

    /// - Parameter isOwn: this node has pushed all of it, as a single node has at its start.
    func observe(storedBytes: [String: Int], on day: Int64, isOwn: Bool = false) {
        today { state in
            guard state.day == day else { return }
            for (tenant, bytes) in storedBytes {
                var count = state.counts[tenant] ?? Count()
                if isOwn { count.own = max(count.own, bytes) } else { count.flushed = bytes }
                state.counts[tenant] = count
            }
        }
    }

    /// Returns the rows of the tenants with a quota whose unsaved bytes are at least a part of it.
    func unsavedRows(of node: UInt64, part: Double, quota: (String) -> Int) -> [DocumentKey: IngestedBytes] {
        let state = today { $0 }
        var rows: [DocumentKey: IngestedBytes] = [:]
        for (tenant, count) in state.counts where count.own != count.saved {
            let quota = quota(tenant)
            guard quota > 0, Double(abs(count.own - count.saved)) >= part * Double(quota) else { continue }
            rows[DocumentKey(tenant, "\(node)")] = IngestedBytes(day: state.day, bytes: count.own)
        }
        return rows
    }

    /// Takes the counts that the catalog has, and returns the rows to remove.
    ///
    /// - Parameter isStart: the node's own row is that of its previous run.
    func merge(_ rows: [DocumentKey: IngestedBytes?], node: UInt64, isStart: Bool) -> [DocumentKey] {
        let stored = rows.compactMap { key, row in row.map { (key: key, day: $0.day, bytes: $0.bytes) } }
        let obsolete = rows.filter { $0.value == nil }.map(\.key)
        return today { state in
            var others: [String: Int] = [:]
            for row in stored where row.day == state.day {
                if row.key.id == "\(node)" {
                    state.counts[row.key.tenant, default: Count()].saved = row.bytes
                    if isStart { state.counts[row.key.tenant]?.own = row.bytes }
                } else {
                    others[row.key.tenant, default: 0] += row.bytes
                }
            }
            for (tenant, bytes) in others { state.counts[tenant, default: Count()].others = bytes }
            // Another node's clock may still be on the day before.
            return obsolete + stored.filter { $0.day < state.day - 1 }.map(\.key)
        }
    }
}
