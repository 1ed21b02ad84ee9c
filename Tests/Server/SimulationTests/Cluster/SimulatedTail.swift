import LogModel
import LogScan
import TestSupport

@testable import LogSnapshots
@testable import LogStorage

/// A tail on a simulated server, and what it has received.
struct SimulatedTail {
    let server: SimulatedServer
    /// The history, then the feed.
    private(set) var lines: [String]
    private let feed: BatchFeed

    init(on server: SimulatedServer) throws {
        self.server = server
        (lines, feed) = try server.wire.simulation.within(server.group) {
            let peers = server.store.cluster.catchUp(tenant: SimulatedServer.tenant, demand: .everything, isTail: true)
            if let failure = peers.failure { throw failure }
            let feed = BatchFeed(tenant: SimulatedServer.tenant, bytesMax: .max)
            let snapshot = StoreSnapshot(TenantView(server.store, tenant: SimulatedServer.tenant, peers: peers, follower: feed))
            do { return (try SimulatedServer.lines(of: snapshot, LabelMatching([]), without: []), feed) } catch {
                server.store.tails.unfollow(feed)
                throw error
            }
        }
    }

    var gapReason: String? { feed.gapReason }

    mutating func read() {
        for entries in (feed.take()?.pushes ?? []).map(\.columns) {
            lines += (0..<entries.count).map { String(decoding: entries.lines[entries.lineRange($0)], as: UTF8.self) }
        }
    }

    func end() { server.store.tails.unfollow(feed) }
}
