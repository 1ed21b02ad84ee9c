import LogModel
import LogStorage
import LokiAPI
import Testing

@testable import SigynServer

extension HealthStatus {
    fileprivate var fires: Bool { if case .failing = self { true } else { false } }
}

@Suite struct FailureRecordTests {
    private let seconds = Monitor<Int64>(0)
    private let failures: FailureRecord
    private let pushes: PushAttempts

    init() {
        let clock = WallClock { [seconds] in seconds.withLock { $0 } * .nanosecondsPerSecond }
        failures = FailureRecord(clock: clock)
        pushes = PushAttempts(failures)
    }

    /// Calls `step` once a second, and returns the seconds at which its result changes.
    private func changes(within end: Int64, _ step: (Int64) -> Bool) -> [Int64] {
        var last = false
        return (0...end).filter { second in
            seconds.withLock { $0 = second }
            let current = step(second)
            return exchange(&last, with: current) != current
        }
    }

    private var wal: HealthStatus {
        failures.status(of: .wal, attemptsMin: 0, recurringSeconds: 120) { $0 }
    }

    private var problems: [NodeProblem] {
        let patience: Int64 = 10 * .nanosecondsPerSecond
        return NodeProblem.allCases.filter { $0.error(in: failures, patience: patience) != nil }
    }

    @Test func `a single failure never becomes lasting, even while it is retried`() {
        failures.record(.wal, error: "full")
        let seen = changes(within: 100) { second in
            if second == 99 { failures.begin(.wal) }
            return wal.fires || !problems.isEmpty
        }
        #expect(seen == [])
    }

    @Test func `a write that hangs fails until it succeeds`() {
        failures.begin(.wal)
        let seen = changes(within: 500) { second in
            if second == 400 { failures.record(.wal, error: nil) }
            return wal.fires
        }
        #expect(seen == [20, 400])
    }

    @Test func `failures between successes count only if they go on`() {
        let seen = changes(within: 200) { second in
            failures.record(.wal, error: second % 20 == 0 && second <= 140 ? "slow" : nil)
            return wal.fires
        }
        #expect(seen == [120, 170])
    }

    @Test func `after a restart, only a success resolves an alert`() {
        #expect(wal == .unknown && failures.stoppage(of: "a") == .unknown)
        push("line", isStored: true)
        failures.record(.wal, error: nil)
        #expect(wal == .passing && failures.stoppage(of: "a") == .passing)
    }

    @Test func `a node whose WAL fails becomes ready again, so that pushes can try`() {
        let seen = changes(within: 60) { second in
            if second <= 15 { failures.record(.wal, error: "denied") }
            return problems.health == .cannotWrite
        }
        #expect(seen == [10, 25])
    }

    @Test func `only a probe that keeps failing moves work`() {
        let seen = changes(within: 40) { second in
            failures.record(.bucketRead, error: second == 9 || second >= 30 ? nil : "denied")
            return problems.health == .cannotRead
        }
        #expect(seen == [20, 30])
    }

    @Test(arguments: [false, true])
    func `a node that still accepts pushes stays ready unless a peer is better off`(keepsLog: Bool)
    {
        for problem in NodeProblem.allCases {
            let accepts =
                [.catalog, .flush, .clock].contains(problem) || keepsLog && problem != .wal
            let reason = [problem].notReadyReason(hasHandedOver: false, keepsLog: keepsLog)
            #expect((reason == nil) == accepts)
            #expect([problem].notReadyReason(hasHandedOver: true, keepsLog: keepsLog) != nil)
        }
    }

    private func push(_ line: String, isStored: Bool) {
        var batch = StreamBatch(labels: Labels([Label("job", "export")]))
        batch.entries.append(time: failures.clock.now(), line: line)
        let entries = PushedEntries([batch])
        if isStored { return pushes.stored(entries, tenant: "a") }
        pushes.record(RejectedPush(.rateLimited, tenant: "a"))
        pushes.awaitRetry(of: entries.streams, in: entries.columns, .rateLimited, tenant: "a")
    }

    private func reportsRejections(seesRetries: Bool = true) -> Bool {
        pushes.reportOverdue(seesRetries: seesRetries)
        return !pushes.losses.sweep().isEmpty
    }

    @Test(arguments: [false, true])
    func `a throttled job is reported once, and only if it loses entries`(retries: Bool) {
        let seen = changes(within: 1600) { second in
            if second < 900 && second % 120 < 40 {
                push("row \(retries ? second / 2 : second)", isStored: second % 2 == 1)
            }
            return reportsRejections() || failures.stoppage(of: "a").fires
        }
        #expect(seen == (retries ? [] : [46, 1524]))
    }

    @Test(arguments: [false, true])
    func `a batch that is never accepted is reported`(seesRetries: Bool) {
        let seen = changes(within: 200) { second in
            push("stuck", isStored: false)
            push("row \(second)", isStored: true)
            return reportsRejections(seesRetries: seesRetries)
        }
        #expect(seen == [seesRetries ? 121 : 120])
    }

    @Test func `tenants are bounded and forgotten`() {
        for tenant in 0..<5000 { pushes.record(RejectedPush(.quota, tenant: "\(tenant)")) }
        #expect(failures.sweepTenants().count == 3000)
        #expect(pushes.losses.sweep().count == 2 * LostEntries.keysMax + 1)
        seconds.withLock { $0 = 601 }
        #expect(failures.sweepTenants().isEmpty && pushes.losses.sweep().isEmpty)
    }
}
