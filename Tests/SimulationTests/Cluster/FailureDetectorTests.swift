import LogCatalog
import LogModel
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import SigynServer

@Suite struct FailureDetectorTests {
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
