import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport
import Testing

@testable import LogStorage
@testable import StoreTools

/// In a versioned bucket, the cost of a recurring listing does not depend on how much was deleted before.
@Suite struct DeleteMarkerTests {
    private struct VersionedBytes: NamedBytes {
        let bytes = MemoryBytes()
        let markers = DeleteMarkers()

        func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? { try bytes.get(name) }
        func put(_ name: String, _ new: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
            try bytes.put(name, new, condition)
        }
        func list(_ prefix: String) throws(CatalogError) -> [String] { try list(prefix, after: "") }
        func list(_ prefix: String, after name: String) throws(CatalogError) -> [String] {
            markers.list(prefix, after: name)
            return try bytes.list(prefix).filter { $0 > name }
        }
        func delete(_ name: String) throws(CatalogError) {
            try bytes.delete(name)
            markers.add(name)
        }
    }

    private func write(to node: SimulatedStore, flushes: Int, unflushed: Int = 0) async throws {
        for number in 0..<10 * flushes + unflushed {
            try await node.push([(Int64(number), "line \(number)")])
            if number % 10 == 9 && number < 10 * flushes { try await node.flush() }
        }
    }

    @Test(arguments: [0, 5, 40]) func `flushes, starts and failovers list only the end of a WAL`(unflushed: Int) async throws {
        let cluster = ManualCluster()
        let dead = try cluster.join()
        try await write(to: dead, flushes: 10, unflushed: unflushed)
        let catalog = try cluster.openCatalog().load()
        #expect(try ClusterSurvey(cluster.bucket, after: catalog, skipsFlushedWALs: true).rollback(of: catalog) == nil)
        let survivor = try cluster.join()
        try survivor.catchUp()
        #expect(cluster.bucket.markers.takeWalked() == 0)

        try survivor.store.cluster.takeOver(dead.store.cluster.node)
        try survivor.store.cluster.readCatalog()
        survivor.store.collector.collect()
        #expect(cluster.bucket.markers.takeWalked() <= unflushed + 2 * NumberedObjects.gap)
        #expect(try cluster.bucket.list("wal/").count == 1, "only the seal stays")
        #expect(try survivor.lines().count == 100 + unflushed)
    }

    @Test(arguments: [false, true]) func `a late upload far from the end of a WAL is deleted`(hasEnded: Bool) async throws {
        let cluster = ManualCluster()
        let (writer, other) = (try cluster.join(), try cluster.join())
        try await writer.push([(0, "late")])
        let name = try cluster.bucket.list("wal/")[0]
        let bytes = try cluster.bucket.open(name).readAll()
        try await write(to: writer, flushes: 4)
        try cluster.bucket.replace(name, with: bytes)
        if hasEnded { try other.store.cluster.takeOver(writer.store.cluster.node) }
        let node = hasEnded ? other : writer
        for _ in 0..<2 {
            try node.store.cluster.readCatalog()
            node.store.collector.collect()
            node.turn(hour)
        }
        #expect(try !cluster.bucket.contains(name))
    }

    @Test func `checkpoints, starts and heartbeats do not list what the journal has deleted`() throws {
        let bytes = VersionedBytes()
        let journal = BucketJournal(bytes, requestsMax: 1)
        let catalog = try JournalCatalog.open(journal, bytes, clock: TestClock().clock, checkpointsEvery: 32)
        for _ in 0..<100 {
            try catalog.begin(about: "test")
            try catalog.beat("1")
            try catalog.end()
        }
        #expect(bytes.markers.takeWalked() <= 32)
        try catalog.begin(about: "test")
        try catalog.beat("2")
        #expect(try catalog.beats() == [catalog.node: "2"] && catalog.highestNumber() == 201)
        #expect(bytes.markers.takeWalked() == 0)
        #expect(try journal.numbers() == Array(161...201))
    }
}
