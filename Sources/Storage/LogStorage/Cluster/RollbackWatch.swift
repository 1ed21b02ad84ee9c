import LogCatalog
import LogModel
import Synchronization

/// Tracks whether a rollback of the catalog may have hidden something from this node, so that queries need no request to the bucket otherwise
/// (decision 0028).
///
/// A node acknowledges nothing until each peer was told of its join, or the join has been in the catalog for one ``period``. So a peer that has
/// read the catalog in every period knows of all nodes that have entries.
public final class RollbackWatch: Sendable {
    private struct State {
        /// The monotonic start of the last successful reading, or the end of the last period without one.
        var renewed: Int64?
        /// The number of reasons for a comparison with the bucket, and of those that a comparison has covered.
        var doubts = 0
        var resolved = 0
        var highestJoined: UInt64 = 0
    }

    /// In nanoseconds.
    public let period: Int64
    private let clock: WallClock
    private let state = Mutex(State())
    /// One comparison at a time.
    private let turn = Monitor(())

    public init(period: Int64, clock: WallClock) { (self.period, self.clock) = (period, clock) }

    /// The highest node that has announced its join, or 0.
    public var highestJoined: UInt64 { state.withLock { $0.highestJoined } }

    public func noteJoin(of node: UInt64) {
        state.withLock { $0.highestJoined = max($0.highestJoined, node) }
    }

    /// Begins the first period. The catalog has just been compared with the bucket.
    public func start() { state.withLock { $0.renewed = clock.monotonic() } }

    /// Begins a new period if `read` succeeds.
    ///
    /// - Parameter read: checks that the catalog still has what this node has read, and reads the new entries.
    public func renew(by read: () throws(CatalogError) -> Void) throws(CatalogError) {
        let start = clock.monotonic()
        try read()
        withCurrentState { state in state.renewed = state.renewed.map { max($0, start) } }
    }

    /// Runs `compare` if a comparison of the catalog with the bucket is due. It stays due until one succeeds.
    public func compareIfDue(_ compare: () throws(CatalogError) -> Void) throws(CatalogError) {
        try turn.withLock { (_) throws(CatalogError) in
            guard let doubts = withCurrentState({ $0.doubts > $0.resolved ? $0.doubts : nil })
            else { return }
            try compare()
            state.withLock { $0.resolved = doubts }
        }
    }

    func requestComparison() { state.withLock { $0.doubts += 1 } }

    /// Returns whether a catalog that has just been read may lack entries.
    func isInDoubt(nextNode: UInt64) -> Bool {
        withCurrentState { $0.doubts > $0.resolved || $0.highestJoined >= nextNode }
    }

    /// Counts a period without a reading before it calls `body`.
    private func withCurrentState<T: Sendable>(_ body: (inout State) -> T) -> T {
        state.withLock { state in
            let now = clock.monotonic()
            if let renewed = state.renewed, now - renewed >= period {
                (state.doubts, state.renewed) = (state.doubts + 1, now)
            }
            return body(&state)
        }
    }
}
