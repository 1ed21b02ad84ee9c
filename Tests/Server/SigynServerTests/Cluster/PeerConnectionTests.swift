import LogCatalog
import LogModel
import LogScan
import LogWAL
import Logging
import TestSupport
import Testing

@testable import HTTPTransport
@testable import LogStorage
@testable import PeerClient

@Suite struct PeerConnectionTests {
    private let time = Monitor<Int64>(0)

    private var clock: WallClock { WallClock { [time] in time.withLock { $0 } } }

    private func client() throws -> ClusterClient {
        let key = try ClusterKey(bytes: Array(repeating: 1, count: 32))
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let timeout = Int64(Loopback.patienceSeconds) * .nanosecondsPerSecond
        return ClusterClient(key: { key }, clock: clock, timeout: timeout, log: log, scheme: "http")
    }

    private static func peer(_ node: UInt64, at server: CannedServer) -> OtherServer {
        OtherServer(node: node, address: "127.0.0.1:\(server.port)", flushedLog: 0, keepsLog: false)
    }

    @Test func `the connections to former peers are released`() throws {
        let client = try client()
        let peers = (1...3).map { Self.peer($0, at: CannedServer([(204, "")])) }
        for peer in peers { #expect(client.isAlive(peer)) }
        #expect(client.origins.count == 3)
        client.keepConnections(to: [peers[1]])
        #expect(client.origins == ["http://" + peers[1].address])
    }

    @Test func `a silent peer is asked again as soon as it passes a probe`() async throws {
        let client = try client()
        let peer = Self.peer(1, at: CannedServer([(503, "request"), (503, "probe"), (204, "")]))
        let request = RowRequest(tenant: "t", demand: RowDemand([], in: .all, .lengths), after: LogPlace(number: 0, length: 0))
        #expect(client.rows(of: peer, request) == nil)
        try await eventuallyAsync { client.isSilent(1) }
        time.change { $0 += .nanosecondsPerSecond }
        try await eventuallyAsync { !client.isSilent(1) || client.rows(of: peer, request) != nil }
        #expect(!client.isSilent(1))
    }

    @Test func `the connections of a burst are closed when they stay idle`() throws {
        let client = HTTPClient(connectionsMax: 8, clock: clock)
        func request() -> HTTPRequest { HTTPRequest(.get, "http://127.0.0.1:\(CannedServer([(204, "")]).port)/") }
        try client.receive(request()) { _ in
            (try? client.send(request()))?.status == 204
        } onBody: { _ in
            true
        }
        _ = try client.send(request())
        #expect(client.idleCount == 2)
        time.change { $0 += HTTPClient.idleMax }
        _ = try client.send(request())
        #expect(client.idleCount == 1)
    }
}
