import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import StoreTools

/// An old catalog is noticed before it causes a wrong result, and damage is not mistaken for one.
@Suite struct RestoredCatalogTests {
    private let cluster = ManualCluster()

    private func rollback() throws -> String? {
        let catalog = try cluster.openCatalog().load()
        return try ClusterSurvey(cluster.bucket, after: catalog).rollback(of: catalog)
    }

    @Test(arguments: [false, true]) func `a query fails if the catalog has lost a flush of a peer`(isRestored: Bool) async throws {
        let writer = try cluster.join()
        let reader = try cluster.join(reaching: writer.store)
        let entry = try cluster.openCatalog().state.number
        try await writer.flush("line", at: 1)
        if isRestored {
            try cluster.restoreCatalog(to: entry)
            let error = #expect(throws: StorageError.self) { try reader.catchUp() }
            #expect(error?.message.contains("sigyn catalog rebuild") == true)
        } else {
            try reader.catchUp()
            #expect(try reader.lines() == ["line"])
        }
    }

    @Test(arguments: [false, true]) func `a lost flush of a silent peer stops queries and its failover`(hasWAL: Bool) async throws {
        let (writer, reader) = (try cluster.join(), try cluster.join())
        try await writer.flush("first", at: 1)
        let entry = try cluster.openCatalog().state.number
        // With its WAL objects, the flush cannot be told from one in progress.
        cluster.bucket.rejectDeletes { _ in hasWAL }
        try await writer.flush("second", at: 2)
        try cluster.restoreCatalog(to: entry)
        let takeOver = { try reader.store.cluster.takeOver(writer.store.cluster.node) }
        if hasWAL {
            try reader.catchUp()
            try takeOver()
            #expect(try reader.lines() == ["first", "second"])
        } else {
            let error = #expect(throws: StorageError.self) { try reader.catchUp() }
            #expect(error?.message.contains("sigyn catalog rebuild") == true)
            #expect(throws: StorageError.self) { try takeOver() }
            #expect(try cluster.bucket.list("wal/").isEmpty, "no seal")
        }
    }

    @Test(arguments: SeededRandom.seeds(40)) func `a node that has missed the lost entries omits no line silently`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        var writers = [try cluster.join(), try cluster.join()]
        let reader = try cluster.join(reaching: random.oneIn(2) ? writers[0].store : nil)
        var acknowledged: [String] = []
        var lastRead = try cluster.openCatalog().state.number
        for step in 0..<12 {
            let writer = writers[Int.random(in: writers.indices, using: &random)]
            switch Int.random(in: 0..<10, using: &random) {
            case 0..<4:
                try await writer.push([(Int64(step), "line \(step)")])
                acknowledged.append("line \(step)")
            case 4..<7: try await writer.flush()
            case 7: _ = try writer.merge()
            case 8 where writers.count > 1:
                let dead = writers.removeLast()
                try writers[0].store.cluster.takeOver(dead.store.cluster.node)
                writers[0].store.collector.collect()
            default:
                try reader.catchUp()
                lastRead = try cluster.openCatalog().state.number
            }
        }
        try cluster.restoreCatalog(to: UInt64.random(in: lastRead...cluster.openCatalog().state.number, using: &random))
        do throws(StorageError) { try reader.catchUp() } catch {
            #expect(error.message.contains("sigyn catalog rebuild"))
            return
        }
        let warns = reader.store.state.withLock { !$0.segments.lifecycle.damagedWAL.isEmpty }
        #expect(try reader.lines() == acknowledged.sorted() || warns)
    }

    @Test func `a failover that the catalog has lost is evidence of a restore`() async throws {
        let (dead, survivor) = (try cluster.join(), try cluster.join())
        for number in 1...2 { try await dead.push([(Int64(number), "line \(number)")]) }
        let entry = try cluster.openCatalog().state.number
        try survivor.store.cluster.takeOver(dead.store.cluster.node)
        survivor.store.collector.collect()
        #expect(try rollback() == nil)
        try cluster.restoreCatalog(to: entry)
        #expect(try rollback()?.contains("whose sources are already deleted") == true)
    }

    @Test func `a lost WAL object during a merge is no evidence of a restore`() async throws {
        let (damaged, merging) = (try cluster.join(), try cluster.join())
        for number in 1...2 { try await damaged.push([(Int64(number), "line \(number)")]) }
        try cluster.bucket.delete(try cluster.bucket.list("wal/")[0])
        for number in 3...4 { try await merging.flush("line \(number)", at: Int64(number)) }
        let entry = try cluster.openCatalog().state.number
        merging.store.cluster.share(among: [merging.store.cluster.node])
        try #require(try merging.merge())
        // The result is uploaded and not yet committed.
        try cluster.restoreCatalog(to: entry)
        #expect(try rollback() == nil)
    }

    @Test func `the page cache does not serve a deleted object that the catalog names`() async throws {
        let bucket = TestBucket()
        let cache = try PageCache(disk: SimulatedDisk(), folder: "c", bytesMax: 4 << 20)
        let simulation = try SimulatedStore(bucket: CachedStore(bucket, cache: cache))
        try await simulation.flush("kept", at: 1)
        let name = try await simulation.flush("erased", at: day)
        #expect(try simulation.lines() == ["erased", "kept"])
        // Another node deletes it, which this node's cache does not see.
        try bucket.delete(name)
        try simulation.kill()
        let error = #expect(throws: StorageError.self) { try simulation.lines() }
        #expect(error?.message.contains("sigyn catalog drop") == true)
    }
}
