import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogColumns
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage
@testable import StoreTools

/// Damage must cost no intact bytes, and keep no erased ones.
@Suite struct DamageRemedyTests {
    private let folder = TemporaryFolder()
    private var data: String { folder.path + "/data" }
    private var files: DiskStore { DiskStore(disk: SystemDisk(), root: data) }

    private func open() throws -> LogStore {
        var options = StoreTests.options()
        (options.background, options.mergeSegmentsMin) = (false, 2)
        return try StoreTests.open(folder, options)
    }

    /// Flushes one object with a segment of each tenant.
    private func flush(_ line: String, tenants: [String]) async throws {
        let store = try open()
        for tenant in tenants {
            var entries = EntryColumns()
            entries.append(time: 1, line: line)
            try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: tenant)
        }
        try store.close()
    }

    @Test func `the sources of a lost merge result are kept, and a drop reinstates them`() async throws {
        for line in ["one", "two"] { try await flush(line, tenants: ["a"]) }
        let store = try open()
        #expect(try store.merger.mergeSome())
        let state = try store.catalog.load()
        let merged = try #require(state.segments.inArrivalOrder.first).objectName
        try files.delete(merged)
        #expect(store.collector.collect() == 0)
        let found = try Reconciler(files, after: state).reconcile(state, .settled(below: .max), now: 0)
        var drop = ObjectDrop(state, objects: files, found: found, now: 0)
        try drop.add(merged)
        #expect(drop.losses.first?.contains("2 entries of this range are recovered") == true)
        try SQLiteCatalog(path: data + "/catalog.sqlite").commit(drop.change).get()
        try store.cluster.readCatalog()
        #expect(store.collector.collect() == 0)
        #expect(try store.snapshot(tenant: "a").rows().count == 2)
        try store.close()
    }

    @Test(arguments: [false, true]) func `an empty object is damage only if the catalog may lack it`(isCatalogLost: Bool) async throws {
        try await flush("line", tenants: ["a"])
        var reservation = CatalogChange()
        reservation.reservingSegments = 100
        try SQLiteCatalog(path: data + "/catalog.sqlite").commit(reservation).get()
        try files.replace(SegmentRecord.objectName(7), with: [])
        if isCatalogLost { for suffix in ["", "-wal", "-shm"] { TemporaryFolder.remove(data + "/catalog.sqlite" + suffix) } }
        for _ in 0..<2 {
            let store = try open()
            #expect(store.warnings(tenant: "a", in: .all, lacking: nil).isEmpty == !isCatalogLost)
            #expect(try files.contains(SegmentRecord.objectName(7)) == isCatalogLost)
            try store.close()
        }
    }

    @Test func `a repair does not overwrite other segments that have taken the name`() async throws {
        try await flush("backed up", tenants: ["a"])
        let repository = BackupRepository(bucket: MemoryStore(), location: "s3://backups")
        _ = try Backup(of: BackupSource(directory: data), into: repository).run(name: "1", keeping: 1)
        let older = try SQLiteCatalog.read(path: data + "/catalog.sqlite")
        TemporaryFolder.remove(data)
        try await flush("the only copy", tenants: ["b"])
        let name = SegmentRecord.objectName(1)
        let bytes = try files.readAll(name)
        let error = #expect(throws: StorageError.self) { try Restoring(from: repository).repair([name], of: older, in: files) }
        #expect(error?.message.contains("holds other intact segments") == true)
        #expect(try files.readAll(name) == bytes)
    }

    @Test func `a neighbour that was retired before the backup does not prevent a repair`() async throws {
        try await flush("line", tenants: ["a", "b"])
        let catalog = try SQLiteCatalog(path: data + "/catalog.sqlite")
        defer { catalog.close() }
        var change = CatalogChange()
        change.retire(try catalog.load().segments.filter { $0.tenant == "b" }, .expired, at: 0)
        try catalog.commit(change).get()
        let repository = BackupRepository(bucket: MemoryStore(), location: "s3://backups")
        _ = try Backup(of: BackupSource(directory: data), into: repository).run(name: "1", keeping: 1)
        let name = SegmentRecord.objectName(1)
        var bytes = try files.readAll(name)
        bytes[20] ^= 1
        try files.replace(name, with: bytes)
        #expect(try Restoring(from: repository).repair([name], of: catalog.load(), in: files).isEmpty)
    }

    @Test func `a corrupt segment does not keep its neighbour's erased lines, and can still be repaired`() async throws {
        try await flush("line", tenants: ["a", "b"])
        let repository = BackupRepository(bucket: MemoryStore(), location: "s3://backups")
        _ = try Backup(of: BackupSource(directory: data), into: repository).run(name: "1", keeping: 1)
        let shared = SegmentRecord.objectName(1)
        var bytes = try files.open(shared).readAll()
        bytes[SegmentFormat.headerBytes] ^= 1
        try files.replace(shared, with: bytes)
        let store = try open()
        try store.merger.commit([], replacing: store.liveSegments.filter { $0.record.tenant == "b" }, .erased)
        #expect(try store.erasure.purge([1], erasing: Extent(tenant: "b", first: 1, last: 1)))
        #expect(try !files.contains(shared))
        #expect(throws: StorageError.self) { try store.snapshot(tenant: "a").rows() }
        let state = try store.catalog.load()
        #expect(try Restoring(from: repository).repair(Set(state.segments.map(\.objectName)), of: state, in: files).isEmpty)
        #expect(try store.snapshot(tenant: "a").rows().count == 1)
        try store.close()
    }
}
