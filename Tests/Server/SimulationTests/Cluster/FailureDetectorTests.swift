import LogCatalog
import LogModel
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import SigynServer

@Suite(.slow) struct FailureDetectorTests {
    /// A prefix whose policy denies DELETE.
    private struct UndeletableBytes: NamedBytes {
        let bytes = MemoryBytes()

        func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? { try bytes.get(name) }
        func put(_ name: String, _ new: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
            try bytes.put(name, new, condition)
        }
        func list(_ prefix: String) throws(CatalogError) -> [String] { try bytes.list(prefix) }
        func delete(_ name: String) throws(CatalogError) { throw CatalogError(.unavailable, "access denied") }
    }

    private func detector(of node: SimulatedStore, in cluster: ManualCluster) throws -> FailureDetector {
        FailureDetector(
            catalog: try #require(node.catalog as? JournalCatalog), store: node.store, address: "node \(node.store.cluster.node)",
            deadAfter: hour, clock: cluster.time.clock
        ) { _ in true }
    }

    @Test func `every piece of work has one owner, among the healthiest nodes`() throws {
        let cluster = ManualCluster()
        let nodes = try (0..<3).map { _ in try cluster.join() }
        let detectors = try nodes.map { try detector(of: $0, in: cluster) }
        let levels = [Health.healthy, .cannotWrite, .cannotRead]
        for combination in 0..<27 {
            let healths = [1, 3, 9].map { levels[combination / $0 % 3] }
            for _ in 0..<2 { for (detector, health) in zip(detectors, healths) { _ = try detector.step(health: health) } }
            var working = Set<Int>()
            for piece in 0..<40 {
                let owners = nodes.indices.filter { nodes[$0].store.cluster.work.isOurs("piece \(piece)") }
                #expect(owners.count == 1, "\(healths)")
                working.formUnion(owners)
            }
            #expect(working == Set(nodes.indices.filter { healths[$0] == healths.min() }), "\(healths)")
            let coordinators = nodes.indices.filter { nodes[$0].store.state.withLock { $0.cluster.isCoordinator } }
            #expect(coordinators == [working.min()], "\(healths)")
        }
    }

    @Test func `a heartbeat that cannot be deleted does not prevent a failover`() async throws {
        let cluster = ManualCluster(bytes: UndeletableBytes())
        let ended = try cluster.openCatalog()
        try ended.begin(about: "ended")
        try ended.beat("1")
        try ended.end()
        let (dead, survivor) = (try cluster.join(), try cluster.join())
        try await dead.push([(1, "line")])
        let detector = FailureDetector(
            catalog: try #require(survivor.catalog as? JournalCatalog), store: survivor.store, address: "survivor", deadAfter: hour,
            clock: cluster.time.clock
        ) { _ in false }
        for _ in 0..<2 {
            #expect(throws: CatalogError.self) { try detector.step() }
            survivor.turn(hour)
        }
        #expect(try survivor.store.cluster.neighbours.isEmpty && survivor.lines() == ["line"])
    }
}
