import LogModel
import Synchronization
import Testing

@testable import LogRetention
@testable import TenantData

/// What scripts/test/sharing cannot reach through a server: midnight, and the bounds and forms of stored state.
@Suite struct UsageStateTests {
    @Test func `a quota resets at midnight, and counts what other nodes have stored of the day`() throws {
        let now = Mutex(UTCDay.end(20_000) - 1)
        let ledger = IngestionLedger(clock: WallClock { now.withLock { $0 } })
        try ledger.charge(60, to: "a", quota: 100)
        let rows = ledger.unsavedRows(of: 1, part: 0) { _ in 100 }.mapValues(Optional.some)
        let peer = IngestionLedger(clock: WallClock { now.withLock { $0 } })
        #expect(peer.merge(rows, node: 2, isStart: false).isEmpty)
        let exceeded = IngestionLedger.QuotaExceeded(tenant: "a", usedBytes: 60, quota: 100, resets: UTCDay.start(20_001))
        #expect(throws: exceeded) { try peer.charge(41, to: "a", quota: 100) }
        try peer.charge(40, to: "a", quota: 100)
        now.withLock { $0 += 1 }
        _ = peer.merge(rows, node: 2, isStart: false)
        try peer.charge(100, to: "a", quota: 100)
        now.withLock { $0 += UTCDay.nanoseconds }
        #expect(peer.merge(rows, node: 2, isStart: false) == Array(rows.keys))
    }

    @Test func `a flood of selectors stays bounded, and no queried stream looks unqueried`() throws {
        var selectors = QueriedSelectors()
        let count = 3000
        for index in 0..<count {
            selectors.note([Matcher("app", .equal, "app\(index % 7)"), Matcher("pod", .equal, "pod\(index)")], at: Int64(index))
        }
        #expect(selectors.times.count <= 1000)
        let stored = try QueriedSelectors(text: selectors.text)
        #expect(stored.times == selectors.times)
        let queried = try LastQueried(stored)
        for index in stride(from: 0, to: count, by: 41) {
            let stream = Labels([Label("app", "app\(index % 7)"), Label("pod", "pod\(index)")])
            #expect(queried.time(of: stream, after: nil) ?? -1 >= index)
        }
        #expect(queried.time(of: Labels([Label("app", "other")]), after: nil) == nil)
    }

    @Test func `the size limits of tenants are part of the retention history`() throws {
        let sizes = TenantSizeLimits(tenants: ["a": 1 << 40, "unlimited": 0], others: 5000)
        let policy = RetentionPolicy(tenants: [:], others: .init(period: 0, rules: []), bytesMax: 0, tenantSizes: sizes)
        var history = RetentionHistory(time: 1)
        history.record(policy, of: 0, among: [0], at: 1, grace: 0)
        #expect(RetentionHistory(text: history.text)?.entries.map(\.policy) == [policy])
    }
}
