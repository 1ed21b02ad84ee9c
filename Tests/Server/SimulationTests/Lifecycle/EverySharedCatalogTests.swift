import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import StoreTools

/// ``EveryCatalogTests`` for a cluster, whose catalog is restored to each earlier point in time.
@Suite(.slow) struct EverySharedCatalogTests {
    /// Starts a node after a restore, with a rebuild if the catalog is found to be old.
    private func recover(_ cluster: ManualCluster) throws -> SimulatedStore {
        let known = try cluster.openCatalog().load()
        let survey = try ClusterSurvey(cluster.bucket, after: known)
        if try survey.rollback(of: known) != nil {
            let found = try survey.reconciler.reconcile(
                known, .rebuild(adoptsErased: false), now: cluster.time.now)
            try JournalRebuild(BucketJournal(cluster.bytes), cluster.bytes).install(
                found.change, unflushedWALs: survey.unflushedWALs(known),
                highestNode: survey.highestNode,
                onlyIfAbsent: false, now: cluster.time.now)
        }
        let node = try cluster.join()
        for dead in node.store.cluster.neighbours { try node.store.cluster.takeOver(dead.node) }
        try node.store.repair.run()
        try node.dropDamaged()
        return node
    }

    private func collectAll(_ node: SimulatedStore) throws {
        try node.store.cluster.readCatalog()
        for _ in 0..<2 {
            node.turn(hour)
            node.store.collector.collect()
        }
    }

    @Test(arguments: SeededRandom.seeds(32, byDefault: [1, 2]))
    func `no earlier catalog costs an acknowledged line`(
        seed: UInt64
    ) async throws {
        var random = SeededRandom(seed: seed)
        var bytes = MemoryBytes()
        var cluster = ManualCluster(bytes: bytes)
        var node = try cluster.join()
        var catalogs: [MemoryBytes] = []
        var acknowledged: [String] = []
        for step in 0..<20 {
            switch Int.random(in: 0..<10, using: &random) {
            case 0..<5:
                try await node.push([(Int64(step), "line \(step)")])
                acknowledged.append("line \(step)")
                if random.oneIn(4) {
                    cluster.bucket.damageUploads {
                        $0.hasPrefix("segments/") ? .flippedFirstBlock : nil
                    }
                }
                if !random.oneIn(4) { try? await node.flush() }
                cluster.bucket.damageUploads { _ in nil }
                node.store.collector.recordAbandoned()
            case 5, 6: _ = try node.merge()
            case 7: try collectAll(node)
            case 8: node = try recover(cluster)
            default:
                bytes = catalogs.suffix(6).randomElement(using: &random)?.copy() ?? bytes
                cluster.bytes = bytes
                node = try recover(cluster)
            }
            catalogs.append(bytes.copy())
            for (index, catalog) in catalogs.enumerated() {
                let copy = ManualCluster(
                    bucket: try cluster.bucket.copy(), time: TestClock(cluster.time.now),
                    bytes: catalog.copy())
                let restored = try recover(copy)
                try collectAll(restored)
                try #require(
                    try restored.lines() == acknowledged.sorted(), "step \(step), catalog \(index)")
            }
        }
    }

    @Test func `a restored catalog does not give out the number of a node that has stored nothing`()
        throws
    {
        let bytes = MemoryBytes()
        var cluster = ManualCluster(bytes: bytes)
        _ = try cluster.join()
        let older = bytes.copy()
        let number = try cluster.join().store.cluster.node
        cluster.bytes = older
        #expect(try recover(cluster).store.cluster.node > number)
    }

    @Test(arguments: [false, true])
    func
        `the flushed WAL of an ended node replaces its missing segment, unless it may hold erased lines`(
            isErased: Bool
        ) async throws
    {
        let cluster = ManualCluster()
        let (dead, survivor) = (try cluster.join(), try cluster.join())
        try await dead.push([(1, "line")])
        let name = try cluster.bucket.list("wal/")[0]
        try survivor.store.cluster.takeOver(dead.store.cluster.node)
        try cluster.bucket.delete(survivor.namedObjects[0])
        try survivor.store.repair.run()
        let state: DeleteRecord.State = isErased ? .processed : .received
        try survivor.store.erasure.put(
            DeleteRecord(
                id: "1", tenant: "t", query: "", start: 0, end: 9, created: 0, state: state))
        cluster.bucket.rejectDeletes { $0 == name }
        try collectAll(survivor)
        cluster.bucket.rejectDeletes { _ in false }
        try collectAll(survivor)
        try survivor.drop()
        #expect(try !cluster.bucket.contains(name))
        #expect(try cluster.bucket.list("wal-damaged/").count == (isErased ? 1 : 0))
        #expect(try survivor.lines() == (isErased ? [] : ["line"]))
        #expect(
            survivor.store.metrics.segmentRows == (isErased ? 0 : 1),
            "recovered once, although its deletion has failed")
    }
}
