import LogCatalog
import LogModel
import LogSegments
import ObjectStores
import TestSupport
import Testing

@testable import LogStorage
@testable import TenantData

/// The requests for a shared object do not grow with the number of its tenants.
@Suite struct SharedObjectReadTests {
    private let bucket = TestBucket()
    private let simulation: SimulatedStore
    private let tenants = (0..<30).map { "t\($0)" }

    init() throws { simulation = try SimulatedStore(bucket: bucket) }

    private func flushAll(at time: Int64) async throws -> String {
        for tenant in tenants { try await simulation.push([(time, "secret"), (time + 1, "public")], tenant: tenant) }
        return try await simulation.flush("last", at: time)
    }

    @Test(arguments: [1, 3]) func `erasures read their own segments, and the others once`(count: Int) async throws {
        let shared = try await flushAll(at: 1)
        for tenant in tenants.prefix(count) {
            try simulation.store.erasure.put(
                .init(id: tenant, tenant: tenant, query: #"{s="a"} |= "secret""#, start: .min, end: .max, created: simulation.time.now))
        }
        let pass = try simulation.deletePass()
        _ = bucket.takeReads()
        pass.run()
        #expect(bucket.takeReads()[shared] == count + 1)
        #expect(try simulation.storedObjects.count == count + 2, "the other segments are moved once")
        simulation.turn(hour)
        pass.run()
        #expect(try simulation.processedRequests.count == count)
        #expect(try simulation.lines(tenant: "t0") == ["public"] && simulation.lines(tenant: "t9") == ["public", "secret"])
    }

    @Test func `a merge reads each once`() async throws {
        let objects = [try await flushAll(at: 1), try await flushAll(at: 3)]
        _ = bucket.takeReads()
        try #require(try simulation.merge())
        let reads = bucket.takeReads()
        #expect(objects.map { reads[$0] } == [1, 1])
        #expect(try simulation.catalog.load().segments.count == tenants.count + 1)
    }

    @Test func `a deep check reads it once, and still finds the intact segments of a truncated one`() async throws {
        let shared = try await flushAll(at: 1)
        let catalog = try simulation.catalog.load()
        let check = DeepCheck(objects: bucket) { catalog }
        _ = bucket.takeReads()
        #expect(try check.run { _ in }.segments == tenants.count + 1 && bucket.takeReads() == [shared: 1])
        try Damage.truncated.apply(to: shared, in: bucket)
        let outcome = try check.run { _ in }
        #expect(outcome.segments > 0 && outcome.damaged > 0 && outcome.segments + outcome.damaged == tenants.count + 1)
    }
}
