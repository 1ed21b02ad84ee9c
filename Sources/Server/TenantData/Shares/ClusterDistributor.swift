import IngestRules
import LogEngine
import LogModel
import LogQL
import LogSnapshots
import Synchronization

/// Divides the data of one query among this node and its peers.
public final class ClusterDistributor: QueryDistributor {
    /// Sends the bytes of a ``ShareRequest``; see ``DataShare/Send``.
    public typealias Send = @Sendable (_ request: [UInt8], _ node: UInt64) async -> [UInt8]?

    private static let pieceBytesMax = 256 << 20

    public let patience: Int64
    private let data: QueryData
    private let home: UInt64
    private let bytesMin: Int
    private let send: Send
    private let finished: @Sendable (_ onPeer: Bool) -> Void
    /// One that has failed gets no further share of this query.
    private let peers: Mutex<[UInt64]>

    /// - Parameter bytesMin: `cluster.distribute_above`.
    public init(
        _ data: QueryData, home: UInt64, peers: [UInt64], bytesMin: Int, patience: Int64, send: @escaping Send,
        finished: @escaping @Sendable (_ onPeer: Bool) -> Void = { _ in }
    ) {
        (self.data, self.home, self.bytesMin, self.patience, self.send, self.finished) = (data, home, bytesMin, patience, send, finished)
        self.peers = Mutex(peers)
    }

    public var nodeCount: Int { peers.withLock { $0.count } + 1 }

    public func shares(of time: TimeRange, matching: LabelMatching, weight: Int) -> [DataShare]? {
        let nodes = [home] + peers.withLock { $0 }
        guard nodes.count > 1,
            bytesMin == 0 || weight > 0 && data.tenants.reduce(0, { $0 &+ $1.stored.storedBytes(in: time) }) > bytesMin / weight
        else {
            return nil
        }
        let deletions = data.tenants.map { $0.tombstones.map { ShareRequest.Deletion($0) } }
        // With several tenants the selector may name the tenant label, which their streams lack.
        let byTenant = data.tenants.map {
            $0.stored.shares(
                of: time, matching: data.tenants.count == 1 ? matching : nil, among: nodes, home: home,
                pieceBytes: min(Self.pieceBytesMax, max(4 << 10, bytesMin)))
        }
        return nodes.filter { node in byTenant.contains { $0[node] != nil } }.map { node in
            var (part, tenants) = (data, [ShareRequest.Tenant]())
            for (place, shares) in byTenant.enumerated() {
                guard let share = shares[node] ?? shares[home]?.emptied() else { preconditionFailure("this node always has a share") }
                part.tenants[place].stored = data.tenants[place].stored.restricted(to: share)
                let tenant = data.tenants[place]
                tenants.append(
                    ShareRequest.Tenant(
                        name: tenant.name, share: share, deletions: deletions[place], restriction: tenant.restriction,
                        masks: tenant.masks.map(\.rewrite.fingerprint)))
            }
            let rawBytes = tenants.reduce(0) { $0 &+ $1.share.rawBytes(in: time) }
            if node == home { return DataShare(part.snapshot, rawBytes: rawBytes) }
            return DataShare(part.snapshot, rawBytes: rawBytes) { [self, tenants] task in
                await send(ShareRequest(tenants: tenants, isLabelled: data.isLabelled, task: task).bytes, node)
            } finished: { [self] onPeer in
                if !onPeer { peers.withLock { $0.removeAll { $0 == node } } }
                finished(onPeer)
            }
        }
    }
}
