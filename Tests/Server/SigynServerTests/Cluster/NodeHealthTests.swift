import LogModel
import Logging
import Testing

@testable import SigynServer

@Suite struct NodeHealthTests {
    private let time = Monitor<Int64>(0)
    private let health: NodeHealth

    init() {
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        health = NodeHealth(patience: 10, clock: WallClock { [time] in time.withLock { $0 } }, log: log)
    }

    private func record(_ check: NodeHealth.Check, _ error: String?, at now: Int64) {
        time.withLock { $0 = now }
        health.record(check, error: error)
    }

    @Test func `only a failure that lasts counts, and one success ends it`() {
        record(.bucketWrite, "denied", at: 0)
        record(.bucketWrite, nil, at: 5)
        record(.bucketWrite, "denied", at: 10)
        record(.bucketWrite, "denied", at: 19)
        #expect(health.health == .healthy)
        record(.bucketWrite, "denied", at: 20)
        #expect(health.health == .cannotWrite)
        health.record(.bucketRead, error: "timed out", since: 10)
        #expect(health.health == .cannotRead)
        record(.bucketRead, nil, at: 21)
        record(.bucketWrite, nil, at: 21)
        #expect(health.health == .healthy)
    }

    @Test(arguments: NodeHealth.Check.allCases.map(\.rawValue), [false, true])
    func `a node that still accepts pushes stays ready unless a peer is better off`(name: String, keepsLog: Bool) throws {
        let check = try #require(NodeHealth.Check(rawValue: name))
        health.record(check, error: "denied", since: -10)
        let acceptsPushes = [.catalog, .flush, .clock].contains(check) || keepsLog && check != .wal
        #expect((health.notReadyReason(hasHandedOver: false, keepsLog: keepsLog) == nil) == acceptsPushes)
        #expect(health.notReadyReason(hasHandedOver: true, keepsLog: keepsLog)?.contains(name) == true)
    }
}
