import LogHead
import LogModel
import LogRetention

extension RetentionEnforcer {
    /// Makes even the first policy of an empty store wait for the grace period.
    public func requireGracePeriod() { state.withLock { $0.retention.isNewStore = false } }

    /// Returns what this node's policy will destroy when the grace period ends. Blocks.
    ///
    /// - Parameter tenants: to include even if this node knows no lines of them.
    public func pending(including tenants: Set<String>) -> [PendingDestruction] {
        let (segments, retention, cluster) = state.withLock {
            ($0.segments.index, $0.retention, $0.cluster)
        }
        let unflushed = state.withLock { $0.wal.heads.flatMap(\.tenants.keys) }
        return retention.pending(
            segments, shares, cluster, including: tenants.union(unflushed), clock: clock)
    }

    /// See ``RetentionState/horizons(of:after:clock:)``.
    public func horizons(of tenant: String, after delay: Int64) -> (
        old: RetentionHorizon, new: RetentionHorizon
    ) {
        state.withLock { $0.retention }.horizons(of: tenant, after: delay, clock: clock)
    }
}
