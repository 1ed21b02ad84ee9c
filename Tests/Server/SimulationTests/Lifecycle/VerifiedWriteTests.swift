import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogRetention
@testable import LogStorage
@testable import TenantData

/// The bucket acknowledges an upload, but stores something else.
@Suite struct VerifiedWriteTests {
    enum Work: CaseIterable { case flush, merge, expiry, eviction, erasure, repacking }

    private func prepare(_ work: Work, _ simulation: SimulatedStore) async throws {
        let rule = RetentionRules.Rule(matching: try LabelMatching([Matcher("s", .equal, "a")]), priority: 1, period: 0)
        let policy: RetentionPolicy =
            switch work {
            case .expiry: RetentionPolicy(others: RetentionRules(period: day, rules: [rule]))
            case .eviction: RetentionPolicy(others: RetentionRules(rules: [rule]), bytesMax: 1)
            case .repacking: RetentionPolicy(tenants: ["u": RetentionRules(period: day)])
            default: RetentionPolicy()
            }
        try await simulation.push([(1, "kept")])
        try await simulation.push([(2, "other")], stream: "b", tenant: work == .repacking ? "u" : "t")
        if work != .flush { try await simulation.flush() }
        if work == .merge { try await simulation.flush("more", at: 3) }
        if work == .erasure { try simulation.requestDelete("other") }
        simulation.store.retention.setPolicy(policy)
    }

    /// Runs all maintenance, of which some fails.
    private func run(_ simulation: SimulatedStore) async throws {
        try? await simulation.flush()
        _ = simulation.store.background.mergePass()
        try simulation.deletePass().run()
        for _ in 0..<2 {
            simulation.turn(hour)
            simulation.store.collector.collect()
        }
    }

    @Test(arguments: Work.allCases, Damage.allCases)
    func `the sources stay until the result is stored intact`(work: Work, damage: Damage) async throws {
        let bucket = TestBucket()
        var options = SimulatedStore.options
        (options.retentionGrace, options.maintenanceInterval) = (0, 1)
        let cached = CachedStore(bucket, cache: try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20))
        let simulation = try SimulatedStore(options: options, bucket: cached, time: TestClock(1000 * day))
        try await prepare(work, simulation)
        let sources = simulation.namedObjects

        bucket.damageUploads { _ in damage }
        try await run(simulation)
        #expect(try simulation.namedObjects == sources && simulation.storedObjects == sources)
        try simulation.crash()
        #expect(try simulation.lines().contains("kept") && simulation.warnings() == [])

        bucket.damageUploads { _ in nil }
        let repeated = try simulation.catalog.load().lifecycle.retention.flatMap(RetentionHistory.init(text:))?.entries.last?.policy
        simulation.store.retention.setPolicy(try #require(repeated))
        try await run(simulation)
        #expect(simulation.namedObjects.count == 1 && Set(simulation.namedObjects).isDisjoint(with: sources))
        #expect(try simulation.lines().contains("kept"))
    }

    @Test(arguments: Damage.allCases) func `a crash right after a failed merge leaves no damage behind`(damage: Damage) async throws {
        let bucket = TestBucket()
        var options = SimulatedStore.options
        options.maintenanceInterval = 1
        let simulation = try SimulatedStore(options: options, bucket: bucket)
        try await prepare(.merge, simulation)
        bucket.damageUploads { _ in damage }
        _ = simulation.store.background.mergePass()
        try simulation.crash()
        #expect(try simulation.lines() == ["kept", "more", "other"] && simulation.warnings() == [])
    }

    @Test func `a failover keeps the WAL until its segments are stored intact`() async throws {
        let cluster = ManualCluster()
        let (dead, survivor) = (try cluster.join(), try cluster.join())
        try await dead.push([(1, "line")])
        cluster.bucket.damageUploads { $0.hasPrefix("segments/") ? .flippedFirstBlock : nil }
        #expect(throws: StorageError.self) { try survivor.store.cluster.takeOver(dead.store.cluster.node) }
        survivor.store.collector.collect()
        cluster.bucket.damageUploads { _ in nil }
        try survivor.store.cluster.takeOver(dead.store.cluster.node)
        #expect(try survivor.lines() == ["line"])
    }
}
