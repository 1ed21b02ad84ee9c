import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogRetention
@testable import LogStorage
@testable import StoreTools
@testable import TenantData

/// A rule keeps the stream `audit` of tenant `t` forever, and an override all of tenant `v` but its stream `debug`.
@Suite struct SizeLimitTests {
    private static let limit = 8192

    private static func policy(bytesMax: Int = limit) throws -> RetentionPolicy {
        func rule(_ stream: String, period: Int64) throws -> RetentionRules.Rule {
            RetentionRules.Rule(matching: try LabelMatching([Matcher("s", .equal, stream)]), priority: 1, period: period)
        }
        let tenants = [
            "t": RetentionRules(period: 900 * day, rules: [try rule("audit", period: 0)]),
            "v": try RetentionRules(rules: [rule("debug", period: 900 * day)]).keepingOthersForever(),
        ]
        return RetentionPolicy(tenants: tenants, bytesMax: bytesMax)
    }

    private func noise(_ bytes: Int, _ random: inout SeededRandom) -> String {
        (0..<bytes / 8).map { _ in String(UInt64.random(in: 0 ... .max, using: &random), radix: 36) }.joined()
    }

    private func apply(_ policy: RetentionPolicy, to nodes: [SimulatedStore]) {
        for node in nodes {
            node.store.retention.setPolicy(policy)
            node.store.retention.publish()
        }
    }

    private func maintain(_ nodes: [SimulatedStore]) throws {
        for store in (nodes + nodes).map(\.store) {
            try store.cluster.readCatalog()
            store.retention.dropExpired()
            while try store.merger.moveSome() {}
            store.collector.collect()
        }
    }

    private func status(_ node: SimulatedStore, _ policy: RetentionPolicy) throws -> RetentionStatus {
        RetentionStatus(try node.catalog.load(), objects: node.objects, policy: policy, grace: day, clock: node.time.clock)
    }

    /// A store whose kept lines exceed the limit, in segments that they share with other lines.
    private func overfull() async throws -> SimulatedStore {
        let node = try SimulatedStore(time: TestClock(1000 * day))
        apply(try Self.policy(), to: [node])
        var random = SeededRandom(seed: 1)
        for age in 1...3 as ClosedRange<Int64> {
            try await node.push([(node.time.now - age * day, "audit\(age)_" + noise(1600, &random))], stream: "audit")
            try await node.push([(node.time.now - age * day, "debug")], stream: "debug")
            try await node.flush()
        }
        return node
    }

    @Test(arguments: SeededRandom.seeds(16), [false, true])
    func `the oldest lines are evicted, but none that is kept forever`(seed: UInt64, isCluster: Bool) async throws {
        var random = SeededRandom(seed: seed)
        let cluster = ManualCluster()
        let nodes = try isCluster ? [cluster.join(), cluster.join()] : [SimulatedStore(time: cluster.time)]
        for node in nodes where isCluster { node.store.cluster.share(among: nodes.map(\.store.cluster.node)) }
        apply(try Self.policy(), to: nodes)
        var kept: [String: [String]] = ["t": [], "v": []]
        var others: [(time: Timestamp, tenant: String, line: String)] = []
        for step in 0..<12 {
            let (node, time) = (nodes[step % nodes.count], cluster.time.now - Int64(20 - step) * day)
            for tenant in ["t", "u", "v"] {
                if tenant != "u" && random.chance(0.3) {
                    try await node.push([(time, "kept \(step)")], stream: "audit", tenant: tenant)
                    kept[tenant]?.append("kept \(step)")
                }
                others.append((time, tenant, noise(400, &random)))
                try await node.push([(time, others[others.count - 1].line)], stream: "debug", tenant: tenant)
            }
            try await node.flush()
            if random.chance(0.5) { try maintain(nodes) }
        }
        for _ in 0..<4 { try maintain(nodes) }
        cluster.time.turn(hour)
        try maintain(nodes)

        let node = nodes[0]
        let lines = try Dictionary(uniqueKeysWithValues: ["t", "u", "v"].map { ($0, try node.lines(tenant: $0)) })
        for (tenant, kept) in kept { #expect(lines[tenant]?.filter { $0.hasPrefix("kept ") } == kept.sorted()) }
        let evicted = others.filter { lines[$0.tenant]?.contains($0.line) != true }.map(\.time)
        let remaining = others.filter { lines[$0.tenant]?.contains($0.line) == true }.map(\.time)
        #expect(try #require(evicted.max()) <= #require(remaining.min()))
        #expect((Self.limit - 1500...Self.limit).contains(node.store.metrics.segmentBytes))
        #expect(nodes.reduce(0) { $0 + $1.store.metrics.evictedSegments } == evicted.count)
        let messages = nodes.flatMap(\.events).map(\.message)
        #expect(messages.contains { $0.contains("evicted") } && !messages.contains("segments expired"))
        #expect(try node.storedObjects.reduce(0) { try $0 + node.objects.open($1).size() } == node.store.metrics.segmentBytes)
    }

    enum Remedy: CaseIterable { case raisedLimit, deleteRequest, removedRule }

    @Test(arguments: Remedy.allCases) func `pushes are rejected while the kept lines exceed the limit`(remedy: Remedy) async throws {
        let node = try await overfull()
        try maintain([node])
        let error = await #expect(throws: StorageError.self) { try await node.push([(node.time.now, "new")], tenant: "u") }
        #expect(error?.kind == .unavailable && error?.message.contains("retention.size_max") == true)
        #expect(try node.lines().count == 3 && node.store.metrics.isSizeLimitExceeded)
        #expect(try status(node, Self.policy()).excess?.description == error?.message)
        try node.crash()
        apply(try Self.policy(), to: [node])
        node.store.retention.checkSizeLimit()
        #expect(node.store.metrics.isSizeLimitExceeded)

        switch remedy {
        case .raisedLimit: apply(try Self.policy(bytesMax: 2 * Self.limit), to: [node])
        case .removedRule: apply(RetentionPolicy(bytesMax: Self.limit), to: [node])
        case .deleteRequest:
            try node.requestDelete("audit3_")
            try node.deletePass().run()
        }
        try maintain([node])
        try await node.flush("new", at: node.time.now, tenant: "u")
        try maintain([node])
        #expect(try node.lines(tenant: "u") == ["new"] && !node.store.metrics.isSizeLimitExceeded)
        #expect(try node.lines().count == (remedy == .deleteRequest ? 2 : 3))
    }

    @Test(arguments: [false, true]) func `a removed rule protects its lines for the grace period`(isDiskFull: Bool) async throws {
        let node = try await overfull()
        let policy = RetentionPolicy(others: RetentionRules(period: isDiskFull ? hour : 0), bytesMax: Self.limit)
        try maintain([node])
        apply(policy, to: [node])
        if isDiskFull { node.disk.setFree(100_000) }
        try maintain([node])
        #expect(try node.store.metrics.segmentRows == 3 && status(node, policy).pending.contains { $0.needsAttention })
        try node.catalog.commit(status(node, policy).confirmation).get()
        try maintain([node])
        #expect(node.store.metrics.segmentRows == (isDiskFull ? 0 : 2))
    }

    @Test func `a full disk evicts early, but nothing that is kept forever`() async throws {
        let node = try await overfull()
        apply(try Self.policy(bytesMax: 1 << 30), to: [node])
        apply(try Self.policy(), to: [node])
        try maintain([node])
        #expect(try node.lines().count == 6)
        node.disk.setFree(100_000)
        try maintain([node])
        #expect(try node.lines().map { $0.prefix(6) } == ["audit1", "audit2", "audit3"])
    }

    @Test(arguments: [Damage.flippedFooter, .flippedFirstBlock])
    func `a segment that cannot be read is not evicted`(damage: Damage) async throws {
        let node = try await overfull()
        let name = node.namedObjects[2]
        try damage.apply(to: name, in: node.objects)
        apply(try Self.policy(bytesMax: Self.limit / 2), to: [node])
        try node.catalog.commit(status(node, Self.policy(bytesMax: Self.limit / 2)).confirmation).get()
        try maintain([node])
        #expect(node.namedObjects.contains(name) && node.store.metrics.segmentRows == 4 && node.store.metrics.damagedObjects == 1)
    }

    @Test func `the stored history preserves what is kept forever`() throws {
        let history = RetentionHistory(time: 0, entries: [RetentionHistory.Entry(policy: try Self.policy())])
        #expect(RetentionHistory(text: history.text) == history)
    }
}
