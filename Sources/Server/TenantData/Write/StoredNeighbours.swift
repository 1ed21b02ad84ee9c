import LogModel
import LogScan
import LogSnapshots
import LogStorage
import Logging
import ServerSupport
import Synchronization

/// Reads the stored rows around a push, also those that only a peer has. No sender sees them.
public final class StoredNeighbours: Sendable {
    public struct Request: Sendable {
        public var labels: Labels
        public var time: TimeRange
        public var limit: RowDemand.Limit

        public init(labels: Labels, time: TimeRange, limit: RowDemand.Limit) {
            self.labels = labels
            self.time = time
            self.limit = limit
        }
    }

    /// A push waits no longer for a peer or a bucket.
    private static let timeout = 2 * Timestamp.nanosecondsPerSecond
    /// After a timeout, pushes do not wait at all for this long.
    private static let pause = 10 * Timestamp.nanosecondsPerSecond

    private let store: LogStore
    private let memory: MemoryPool
    private let clock: WallClock
    private let log: Logger
    private let pausedUntil = Atomic(Int64.min)

    public init(store: LogStore, memory: MemoryPool, clock: WallClock, log: Logger) {
        self.store = store
        self.memory = memory
        self.clock = clock
        self.log = log
    }

    /// Returns the value by which an entry names a stored row that it replaces.
    public static func reference(ofRow row: Int, in columns: EntryColumns) -> UInt64 {
        StoreSnapshot.reference(ofRow: row, in: columns)
    }

    /// Returns the rows for each request, or nil after a warning if they cannot be read.
    public func rows(for requests: [Request], tenant: String) async -> [EntryColumns]? {
        if clock.monotonic() < pausedUntil.load(ordering: .relaxed) { return nil }
        let budget = Budget(pool: memory, timeout: Self.timeout, tenant: tenant)
        let result = await Budget.$current.withValue(budget) {
            await Blocking.runUnderBudget { [self] () throws(StorageError) in
                try read(requests, tenant: tenant)
            }
        }
        do { return try result.get() } catch {
            pausedUntil.store(clock.monotonic() + Self.pause, ordering: .relaxed)
            log.warning(
                "cannot compare pushes with stored lines; for ten seconds, a divided or resent stack trace may be stored in parts or twice",
                metadata: ["tenant": "\(tenant)", "error": "\(error.message)"])
            return nil
        }
    }

    /// As ``rows(for:tenant:)``, but repeats a request from earlier times while its rows do not suffice.
    ///
    /// - Parameters:
    ///   - lookBacks: how much earlier each repetition begins than the request.
    ///   - suffices: gets the position of a request, and its rows.
    public func rows(
        for requests: [Request], tenant: String, lookBacks: [Int64],
        until suffices: (Int, EntryColumns) -> Bool
    ) async -> [EntryColumns]? {
        guard var found = await rows(for: requests, tenant: tenant) else { return nil }
        for lookBack in lookBacks {
            let open = requests.indices.filter {
                found[$0].count < requests[$0].limit.rows && !suffices($0, found[$0])
            }
            if open.isEmpty { break }
            let longer = open.map { position in
                var request = requests[position]
                request.time.start = request.time.start.saturatingSubtract(lookBack)
                return request
            }
            guard let more = await rows(for: longer, tenant: tenant) else { break }
            for (position, rows) in zip(open, more) { found[position] = rows }
        }
        return found
    }

    private func read(_ requests: [Request], tenant: String) throws(StorageError) -> [EntryColumns]
    {
        var peers = PeerRows()
        if store.cluster.node > 0, let start = requests.map(\.time.start).min(),
            let end = requests.map(\.time.end).max()
        {
            let selections = Set(requests.map(\.labels)).sorted().map { labels in
                RowDemand.Selection(labels.pairs.map { Matcher($0.name, .equal, $0.value) })
            }
            let demand = RowDemand(
                selections: selections, in: TimeRange(start: start, end: end), .lines)
            peers = store.cluster.catchUp(tenant: tenant, demand: demand)
            if let failure = peers.failure { throw failure }
        }
        let snapshot = store.snapshot(tenant: tenant, peers: peers)
        return try requests.map { (request) throws(StorageError) in
            try snapshot.storedRows(of: request.labels, in: request.time, limit: request.limit)
        }
    }
}
