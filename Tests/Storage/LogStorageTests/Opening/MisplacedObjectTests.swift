import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage
@testable import LogWAL

/// Damage that passes every checksum: intact bytes under the wrong name, and objects that end early.
@Suite struct MisplacedObjectTests {
    private let folder = TemporaryFolder()
    private var files: DiskStore { DiskStore(disk: SystemDisk(), root: folder.path + "/data") }

    private static func entries(_ line: String) -> PushedEntries {
        var entries = EntryColumns()
        entries.append(time: 1, line: line)
        return PushedEntries([StreamBatch(labels: StoreTests.labels(1), entries: entries)])
    }

    private func open() throws -> LogStore {
        var options = StoreTests.options()
        (options.background, options.mergeSegmentsMin) = (false, 2)
        return try StoreTests.open(folder, options)
    }

    @Test(arguments: ["a", "b"]) func `a segment under another's name is neither returned nor merged`(firstTenant: String) async throws {
        for (tenant, line) in [(firstTenant, "one"), ("a", "two"), ("a", "six")] {
            let store = try open()
            try await store.append(Self.entries(line), tenant: tenant)
            try store.close()
        }
        let names = try files.list("segments/").sorted()
        try files.replace(names[1], with: files.open(names[0]).readAll())
        let store = try open()
        while try store.merger.mergeSome() {}
        let error = #expect(throws: StorageError.self) { try store.snapshot(tenant: "a").rows() }
        #expect(error?.message.contains("catalog drop " + names[1]) == true)
        try store.close()
    }

    @Test func `a shared object under another's name does not block a rebuild`() async throws {
        for tenants in [["a", "b", "c"], ["a"], ["b"]] {
            let store = try open()
            for tenant in tenants { try await store.append(Self.entries("of \(tenants.count)"), tenant: tenant) }
            try store.close()
            // Without a reservation the ids are consecutive, as those of one run are.
            TemporaryFolder.remove(folder.path + "/data/ids")
        }
        let names = try files.list("segments/").sorted()
        try files.replace(names[1], with: files.open(names[0]).readAll())
        for suffix in ["", "-wal", "-shm"] { TemporaryFolder.remove(folder.path + "/data/catalog.sqlite" + suffix) }
        let store = try open()
        #expect(try store.snapshot(tenant: "b").rows().count == 2)
        #expect(store.warnings(tenant: "a", in: .all, lacking: nil).first?.contains(names[1]) == true)
        try store.close()
    }

    @Test(arguments: ["empty", "one record", "another object"]) func `a WAL object in the middle is missed`(content: String) throws {
        let bucket = MemoryStore()
        let wal = BucketLog(objects: bucket, node: 1)
        let writer = BucketLogWriter(wal, end: LogPlace(number: 0, length: 0), options: StorageOptions(), clock: .system)
        let record = WALRecord(tenant: "a", entries: Self.entries("line")).encoded()
        for _ in 1...3 { try writer.write([record, record]) }
        #expect(try wal.contents(after: 0).isIntact)
        let bytes = try bucket.open(wal.name(content == "another object" ? 3 : 2)).readAll()
        try bucket.replace(wal.name(2), with: content == "empty" ? [] : content == "one record" ? bytes.dropLast(record.count) : bytes)
        #expect(try wal.contents(after: 0).missing == [2])
    }

    @Test func `a zeroed WAL file is not taken for a torn end`() async throws {
        let name = "wal/" + WALFormat.fileName(1)
        try files.replace(name, with: [UInt8](repeating: 0, count: 400))
        let store = try open()
        #expect(store.warnings(tenant: "a", in: .all, lacking: nil).first?.contains(name) == true)
        try store.close()
    }
}
