import LogModel

/// An eviction by a size limit of entries that a retention period promised to keep.
public struct EarlyEviction: Sendable, Equatable {
    /// The time of the newest evicted entry.
    public var through: Timestamp
    /// The monotonic time of the eviction.
    var time: Int64
}

extension RetentionEnforcer {
    /// Returns this node's last early eviction, unless it is older than `period` nanoseconds.
    public func lastEarlyEviction(within period: Int64) -> EarlyEviction? {
        state.withLock { $0.earlyEviction }.flatMap { clock.monotonic() - $0.time < period ? $0 : nil }
    }
}
