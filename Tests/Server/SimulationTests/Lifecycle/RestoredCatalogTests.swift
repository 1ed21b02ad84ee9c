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
