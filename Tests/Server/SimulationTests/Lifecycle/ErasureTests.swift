import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogRetention
@testable import LogStorage
@testable import SigynServer
@testable import TenantData

/// When a delete request counts as processed.
@Suite struct ErasureTests {
    @Test(arguments: Damage.allCases) func `a damaged segment delays only the requests that need it`(damage: Damage) async throws {
        let simulation = try SimulatedStore()
        let name = try await simulation.flush("blocked", at: 1)
        try await simulation.flush("free", at: day)
        try await simulation.flush("foreign", at: 1, tenant: "u")
        let intact = try damage.apply(to: name, in: simulation.objects)
        try simulation.requestDelete("blocked")
        try simulation.requestDelete("free", from: day)
        try simulation.requestDelete("foreign", tenant: "u")
        let pass = try simulation.deletePass()
        pass.run()
        #expect(try simulation.processedRequests == ["foreign", "free"])
        try simulation.objects.replace(name, with: intact)
        pass.run()
        #expect(try simulation.processedRequests.count == 3 && simulation.storedObjects == [])
    }

    @Test func `a request is overdue while it keeps failing or its objects stay, but not while it waits as planned`() async throws {
        let bucket = TestBucket()
        let simulation = try SimulatedStore(bucket: bucket)
        let name = try await simulation.flush("blocked", at: 1)
        try await simulation.flush("free", at: day)
        let intact = try Damage.flippedFooter.apply(to: name, in: bucket)
        try simulation.requestDelete("blocked")
        try simulation.requestDelete("free", from: day)
        let pass = try simulation.deletePass(cancelPeriod: day)
        func overdue(after nanoseconds: Int64) -> [String] {
            simulation.turn(nanoseconds)
            pass.run()
            return pass.requests.overdue.map(\.id)
        }
        #expect(overdue(after: day - 1) == [] && overdue(after: 1) == [])
        #expect(overdue(after: hour / 2) == ["blocked"])
        try bucket.replace(name, with: intact)
        bucket.rejectDeletes { $0 == name }
        #expect(overdue(after: 1) == [] && overdue(after: hour) == [])
        #expect(overdue(after: hour / 2) == ["blocked"])
        bucket.rejectDeletes { _ in false }
        #expect(try overdue(after: 1) == [] && simulation.processedRequests == ["blocked", "free"])
    }

    /// Runs enough passes for the grace period of retired objects to end.
    private func process(_ simulation: SimulatedStore) throws {
        let pass = try simulation.deletePass()
        for _ in 0..<4 {
            pass.run()
            simulation.turn(hour)
        }
    }

    @Test(arguments: Damage.allCases, [false, true])
    func `a damaged shared object does not delay the request of a tenant that has left it`(damage: Damage, isCached: Bool) async throws {
        let bucket = TestBucket()
        let cache = try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20)
        let simulation = try SimulatedStore(bucket: isCached ? CachedStore(bucket, cache: cache) : bucket)
        for tenant in ["a", "z"] { try await simulation.push([(1, "neighbour")], tenant: tenant) }
        let shared = try await simulation.flush("secret", at: 1)
        try await simulation.flush("public", at: 2)
        try #require(try simulation.merge())
        let intact = try damage.apply(to: shared, in: simulation.objects)
        try simulation.requestDelete("secret")
        try process(simulation)
        #expect(try simulation.processedRequests == ["secret"] && !simulation.storedObjects.contains(shared))
        #expect(throws: StorageError.self) { try simulation.lines(tenant: "a") + simulation.lines(tenant: "z") }

        try simulation.objects.replace(shared, with: intact)
        try simulation.crash()
        #expect(try simulation.lines() == ["public"], "a restored object does not bring the line back")
    }

    @Test(arguments: [false, true])
    func `the source of a lost merge result neither delays another tenant's request nor is deleted`(isRepaired: Bool) async throws {
        let simulation = try SimulatedStore(bucket: TestBucket())
        try await simulation.push([(1, "secret")], tenant: "u")
        let shared = try await simulation.flush("one", at: 1)
        try await simulation.flush("two", at: 2)
        try #require(try simulation.merge())
        let merged = try #require(try simulation.catalog.load().segments.first { $0.tenant == "t" }).objectName
        let intact = try Damage.missing.apply(to: merged, in: simulation.objects)
        try simulation.requestDelete("secret", tenant: "u")
        try process(simulation)
        #expect(try simulation.processedRequests == ["secret"] && !simulation.storedObjects.contains(shared))
        #expect(throws: StorageError.self) { try simulation.lines() }
        #expect(simulation.events.contains { $0.message.contains("reinstated") && $0.values["missing"] == merged })

        if isRepaired { try simulation.objects.replace(merged, with: intact) } else { try simulation.drop([merged]) }
        #expect(try simulation.lines() == ["one", "two"] && simulation.lines(tenant: "u") == [])
    }

    @Test func `an object that was missing during an erasure is no source of recovery for that tenant`() async throws {
        let simulation = try SimulatedStore(bucket: TestBucket())
        try await simulation.push([(1, "neighbour")], tenant: "a")
        let shared = try await simulation.flush("secret", at: 1)
        try await simulation.push([(0, "before")])
        try await simulation.flush("after", at: 2)
        try #require(try simulation.merge())
        let intact = try Damage.missing.apply(to: shared, in: simulation.objects)
        try simulation.requestDelete("secret")
        try process(simulation)
        #expect(simulation.events.count { $0.message.contains("delete request skips") && $0.values["objects"] == shared } == 1)
        try simulation.objects.replace(shared, with: intact)
        let live = try #require(try simulation.catalog.load().segments.first { $0.tenant == "t" }).objectName
        try Damage.missing.apply(to: live, in: simulation.objects)
        try simulation.drop([live])
        #expect(try simulation.processedRequests == ["secret"] && simulation.lines() == [])
        #expect(try simulation.lines(tenant: "a") == ["neighbour"])
    }

    @Test func `dropping a segment does not reinstate a copy from before an erasure`() async throws {
        let simulation = try SimulatedStore(bucket: TestBucket())
        let old = try await simulation.flush("secret", at: 1)
        let bytes = try simulation.objects.open(old).readAll()
        try await simulation.push([(0, "before")])
        try await simulation.flush("after", at: 2)
        try #require(try simulation.merge())
        try simulation.requestDelete("secret")
        try process(simulation)
        try simulation.objects.replace(old, with: bytes)
        try simulation.crash()
        let live = try #require(simulation.namedObjects.first)
        try Damage.missing.apply(to: live, in: simulation.objects)
        try simulation.drop([live])
        #expect(try simulation.processedRequests == ["secret"] && simulation.lines() == [])
    }

    @Test(arguments: [false, true]) func `a request is not processed before every copy of its lines is deleted`(restarts: Bool) async throws
    {
        let bucket = TestBucket()
        let simulation = try SimulatedStore(bucket: bucket)
        // One copy is in a merged segment, the other in its part, which shares an object with a live segment.
        try await simulation.push([(1, "neighbour")], tenant: "u")
        let shared = try await simulation.flush("secret", at: 1)
        try await simulation.flush("public", at: 2)
        #expect(try simulation.merge())
        let copies = try simulation.storedObjects
        try simulation.requestDelete("secret")
        var pass = try simulation.deletePass()
        bucket.rejectDeletes { $0 == shared }
        for _ in 0..<3 {
            pass.run()
            #expect(try simulation.processedRequests == [] && simulation.lines() == ["public"])
            simulation.turn(hour)
            if restarts {
                try simulation.crash()
                pass = try simulation.deletePass()
            }
        }
        bucket.rejectDeletes { _ in false }
        pass.run()
        #expect(try simulation.processedRequests == ["secret"] && Set(simulation.storedObjects).isDisjoint(with: copies))
        try simulation.crash(with: MemoryCatalog())
        #expect(try simulation.lines() == ["public"] && simulation.lines(tenant: "u") == ["neighbour"])
    }

    @Test func `a request is not processed while a flushed WAL object cannot be deleted`() async throws {
        let cluster = ManualCluster()
        let node = try cluster.join()
        cluster.bucket.rejectDeletes { $0.hasPrefix("wal/") }
        try await node.flush("secret", at: 1)
        try node.requestDelete("secret")
        let pass = try node.deletePass()
        for isRejecting in [true, false] {
            for _ in 0..<2 {
                pass.run()
                node.turn(hour)
            }
            #expect(try node.processedRequests.isEmpty == isRejecting)
            cluster.bucket.rejectDeletes { _ in false }
        }
        #expect(try cluster.bucket.list("").filter { !$0.hasPrefix("ids/") } == [])
    }

    @Test func `a segment that a fenced node uploads during an erasure does not bring lines back`() async throws {
        let cluster = ManualCluster()
        let (fenced, node) = (try cluster.join(), try cluster.join())
        try await fenced.push([(1, "secret"), (2, "public")])
        try node.store.cluster.takeOver(fenced.store.cluster.node)
        try node.requestDelete("secret")
        let pass = try node.deletePass()
        pass.run()
        await #expect(throws: StorageError.self) { try await fenced.flush() }
        try node.store.repair.run()
        for _ in 0..<3 {
            node.turn(hour)
            pass.run()
        }
        #expect(try node.processedRequests == ["secret"] && node.lines() == ["public"])
        #expect(try node.storedObjects == node.namedObjects)
    }

    @Test func `a request that another node has cancelled is not marked as processed`() throws {
        let cluster = ManualCluster()
        let (first, second) = (try cluster.join(), try cluster.join())
        try first.requestDelete("secret")
        let request = try #require(try first.store.erasure.deletes().first)
        try second.store.erasure.removeDelete(request.id)
        #expect(try !first.store.erasure.markProcessed(request) && first.store.erasure.deletes() == [])
    }

    @Test(arguments: [2 * day, -2 * day], [false, true])
    func `a clock jump neither ends nor extends the cancel period`(jump: Int64, restarts: Bool) async throws {
        let simulation = try SimulatedStore(time: TestClock(1000 * day))
        simulation.store.retention.setPolicy(RetentionPolicy())
        simulation.store.retention.publish()
        try await simulation.flush("secret", at: 1)
        try simulation.requestDelete("secret")
        simulation.time.jump(jump)
        if restarts { try simulation.crash() }
        let pass = try simulation.deletePass(cancelPeriod: 2 * hour)
        simulation.turn(2 * hour - 1)
        pass.run()
        #expect(try simulation.lines() == ["secret"])
        simulation.turn(1)
        pass.run()
        #expect(try simulation.processedRequests == ["secret"] && simulation.lines() == [])
    }
}
