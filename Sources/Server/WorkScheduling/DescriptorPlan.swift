import ServerConfig
import ServerSupport

/// Divides the limit of open files, so that neither connections nor segments can take the descriptors that the WAL and the catalog need.
public struct DescriptorPlan: Equatable, Sendable {
    public let limit: Int
    /// Segment files that stay open between reads.
    public let segments: Int
    /// Concurrent reads of segments; the other connections to the bucket are for writes and hedged requests.
    public let bucketReads: Int
    public let connections: Int
    /// For the cluster's listener.
    public let peerConnections: Int
    /// Connections over the limit that are kept open to be told so.
    public let rejected: Int
    /// Whether the limit of open files allows fewer connections than `server.connections_max`.
    let limitsConnections: Bool

    public init(_ config: Config, limit: Int, threads: Int) {
        self.limit = limit
        // The WAL, the catalog, segments being written, event loops, each thread's current read, and connections to AWS and receivers.
        let reserved = min(max(40, limit / 3), 128 + 6 * threads + 6 * (config.storage.store.isEmpty ? 10 : config.s3.connectionsMax))
        // A connection takes three descriptors.
        bucketReads = max(1, min(config.s3.connectionsMax - config.s3.connectionsMax / 8, reserved / 6))
        segments = max(4, min(4096, (limit - reserved) / 4))
        let rest = max(0, limit - reserved - segments)
        rejected = min(256, rest / 8)
        peerConnections = config.catalog.store.isEmpty ? 0 : max(1, min(4096, rest / 8))
        let available = max(4, rest - rejected - peerConnections)
        let wanted = config.server.connectionsMax
        limitsConnections = wanted > available
        connections = wanted == 0 ? available : min(wanted, available)
    }

    public var warning: String? {
        guard limitsConnections else { return nil }
        return
            "the limit of \(limit) open files leaves room for \(connections) connections, fewer than server.connections_max: raise the hard limit "
            + "(ulimit -Hn, LimitNOFILE= or --ulimit nofile=)"
    }
}
