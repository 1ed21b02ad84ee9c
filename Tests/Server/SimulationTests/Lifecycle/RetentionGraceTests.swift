import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogRetention
@testable import LogStorage
@testable import StoreTools

/// The store has ten segments, 0.5 to 9.5 days old, with one line each in the streams `a` and `b`.
@Suite struct RetentionGraceTests {
    private static func keeping(days: Int64) -> RetentionPolicy { RetentionPolicy(others: RetentionRules(period: days * day)) }
    private static let usual = RetentionPolicy(tenants: ["t": RetentionRules(period: 30 * day)], others: RetentionRules(period: 3 * day))

    enum Mistake: CaseIterable {
        case shorterPeriod, lostOverride, streamRule, sizeLimit, clockAhead

        var hidesLines: Bool { self != .sizeLimit }

        func make(_ simulation: SimulatedStore) throws -> RetentionPolicy {
            switch self {
            case .shorterPeriod: return RetentionPolicy(tenants: ["t": RetentionRules(period: 4 * day)], others: usual.others)
            case .lostOverride: return keeping(days: 3)
            case .streamRule:
                let rule = RetentionRules.Rule(matching: try LabelMatching([Matcher("s", .equal, "b")]), priority: 1, period: 3 * day)
                return RetentionPolicy(tenants: ["t": RetentionRules(period: 30 * day, rules: [rule])], others: usual.others)
            case .sizeLimit:
                return RetentionPolicy(tenants: usual.tenants, others: usual.others, bytesMax: simulation.store.metrics.segmentBytes / 2)
            case .clockAhead:
                simulation.time.jump(26 * day)
                return usual
            }
        }
    }

    private func filled(_ given: SimulatedStore? = nil, _ policy: RetentionPolicy = usual) async throws -> SimulatedStore {
        let simulation = try given ?? SimulatedStore(time: TestClock(1000 * day))
        apply(policy, to: simulation)
        for age in 0..<10 as Range<Int64> {
            for stream in ["a", "b"] { try await simulation.push([(simulation.time.now - age * day - day / 2, "\(age)")], stream: stream) }
            try await simulation.flush()
        }
        return simulation
    }

    private func apply(_ policy: RetentionPolicy, to simulation: SimulatedStore) {
        simulation.store.retention.setPolicy(policy)
        simulation.store.retention.publish()
    }

    /// Runs maintenance now and after each hour.
    private func run(_ nodes: SimulatedStore..., hours: Int) throws {
        for passed in 0...hours {
            if passed > 0 { nodes[0].turn(hour) }
            for store in nodes.map(\.store) {
                try store.cluster.readCatalog()
                store.retention.dropExpired()
                while try store.merger.rewriteOne() || store.merger.mergeSome() {}
                store.collector.collect()
            }
        }
    }

    private func status(_ simulation: SimulatedStore, _ policy: RetentionPolicy) throws -> RetentionStatus {
        RetentionStatus(
            try simulation.catalog.load(), objects: simulation.objects, policy: policy, grace: day, clock: simulation.time.clock)
    }

    private func postponements(_ simulation: SimulatedStore) -> Int { simulation.events.count { $0.message.contains("postponed") } }

    @Test(arguments: Mistake.allCases, [false, true])
    func `a mistake is reported, and correcting it brings the lines back`(mistake: Mistake, restarts: Bool) async throws {
        let simulation = try await filled()
        let all = try simulation.rows()
        let wrong = try mistake.make(simulation)
        if restarts { try simulation.crash() }
        apply(wrong, to: simulation)
        try run(simulation, hours: 23)
        #expect(try (simulation.rows() != all) == mistake.hidesLines && simulation.warnings().isEmpty != mistake.hidesLines)
        #expect(simulation.store.metrics.retentionHeldBytes > 0 && postponements(simulation) == 1)
        let listed = try status(simulation, wrong)
        let time = try #require(listed.pending.first { $0.lines.count ?? 0 > 0 }?.takesEffect)
        #expect((time - listed.now).isWithin(hour))
        if mistake == .clockAhead { simulation.time.jump(-26 * day) }
        apply(Self.usual, to: simulation)
        try run(simulation, hours: 30)
        #expect(try simulation.rows() == all && simulation.warnings() == [])
        #expect(simulation.store.metrics.retentionHeldBytes == 0)
    }

    @Test(arguments: Mistake.allCases, [false, true])
    func `an intended change deletes after the grace period or a confirmation`(change: Mistake, confirms: Bool) async throws {
        let simulation = try await filled()
        let policy = try change.make(simulation)
        apply(policy, to: simulation)
        try run(simulation, hours: confirms ? 1 : 23)
        #expect(simulation.store.metrics.segmentRows == 20)
        if confirms { try simulation.catalog.commit(status(simulation, policy).confirmation).get() }
        try run(simulation, hours: confirms ? 0 : 1)
        let rows = try simulation.rows()
        #expect((2..<20).contains(rows.count) && simulation.store.metrics.segmentRows == rows.count)
        #expect(try simulation.warnings() == [] && simulation.storedObjects == simulation.namedObjects)
        #expect(simulation.store.metrics.retentionHeldBytes == 0)
    }

    @Test(arguments: [false, true]) func `routine expiry is neither delayed nor reported`(isBySize: Bool) async throws {
        let policy = isBySize ? RetentionPolicy(bytesMax: 4096) : Self.keeping(days: 10)
        let simulation = try await filled(nil, policy)
        for passed in 1...12 {
            if isBySize { for offset in 0..<3 { try await simulation.flush("new", at: Int64(2000 + 3 * passed + offset) * day) } }
            try run(simulation, hours: 24)
            let metrics = simulation.store.metrics
            #expect(isBySize ? metrics.segmentBytes <= 4096 : metrics.segments == max(0, 10 - passed))
            #expect(metrics.retentionHeldBytes == 0 && simulation.warnings() == [])
            if passed == 5 {
                try simulation.crash()
                apply(policy, to: simulation)
            }
        }
        #expect(simulation.store.metrics.expiredSegments > 0 && postponements(simulation) == 0)
    }

    @Test func `nothing expires before the policy is loaded, and a lost catalog starts a grace period`() async throws {
        let simulation = try await filled()
        simulation.turn(25 * day)
        try simulation.crash(with: MemoryCatalog())
        try run(simulation, hours: 30)
        apply(Self.usual, to: simulation)
        try run(simulation, hours: 23)
        #expect(simulation.store.metrics.segments == 10)
        try run(simulation, hours: 1)
        #expect(simulation.store.metrics.segments == 3)
    }

    @Test(arguments: [2, 30]) func `a clock that is set back and corrected deletes nothing early`(hours: Int) async throws {
        let simulation = try await filled()
        let all = try simulation.rows()
        simulation.time.jump(-400 * day)
        try run(simulation, hours: hours)
        simulation.time.jump(400 * day)
        try run(simulation, hours: 30)
        #expect(try simulation.rows() == all && simulation.warnings() == [])
        try run(simulation, hours: 21 * 24 - hours - 30)
        #expect(simulation.store.metrics.segments == 9, "routine expiry resumes")
    }

    @Test func `two reductions are listed with the time of the first loss`() async throws {
        let simulation = try await filled()
        let first = simulation.time.now
        apply(Self.keeping(days: 5), to: simulation)
        try run(simulation, hours: 10)
        apply(Self.keeping(days: 3), to: simulation)
        let pending = simulation.store.retention.pending(including: [])
        #expect(pending.map(\.kind) == [.retention] && pending.map(\.lines) == [.atMost(16)])
        #expect(pending.map(\.takesEffect) == [first + day])
    }

    @Test func `a second jump gets a grace period of its own`() async throws {
        let simulation = try await filled()
        simulation.time.jump(hour)
        try run(simulation, hours: 23)
        simulation.time.jump(400 * day)
        try run(simulation, hours: 20)
        #expect(simulation.store.metrics.segments == 10)
    }

    @Test func `while nodes disagree the longest period applies`() async throws {
        let cluster = ManualCluster()
        let long = try await filled(cluster.join())
        let short = try cluster.join()
        apply(Self.keeping(days: 1), to: short)
        long.store.cluster.share(among: [])
        try run(short, long, hours: 50)
        #expect(try short.rows().count == 20 && long.rows().count == 20 && status(short, Self.keeping(days: 1)).nodesDisagree)
        try short.store.cluster.takeOver(long.store.cluster.node)
        try run(short, hours: 23)
        #expect(short.store.metrics.segments == 10 && !short.warnings().isEmpty)
        try run(short, hours: 1)
        #expect(short.store.metrics.segments == 0)
    }

    @Test func `a node that has not published its policy stops expiry`() async throws {
        let cluster = ManualCluster()
        let first = try await filled(cluster.join(), Self.keeping(days: 10))
        let starting = try cluster.join()
        try run(first, hours: 24)
        #expect(first.store.metrics.segments == 10)
        apply(Self.keeping(days: 10), to: starting)
        try run(first, hours: 0)
        #expect(first.store.metrics.segments == 9)
    }

    @Test func `a full disk ends the grace period, but only for expired segments`() async throws {
        let simulation = try await filled()
        simulation.disk.setFree(1000)
        try run(simulation, hours: 1)
        #expect(simulation.store.metrics.segments == 10)
        apply(Self.keeping(days: 3), to: simulation)
        try run(simulation, hours: 0)
        #expect(try simulation.storedObjects.count == 3 && simulation.lines() == ["0", "0", "1", "1", "2", "2"])
    }
}

extension Int64 {
    /// Positive, and at most the limit plus the interval at which the trusted time is saved.
    fileprivate func isWithin(_ limit: Int64) -> Bool { (1...limit + RetentionHistory.clockTolerance).contains(self) }
}
