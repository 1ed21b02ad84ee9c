import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage

/// Starts that find a store and a catalog which do not belong together as they are.
@Suite struct CompletedCatalogTests {
    private let folder = TemporaryFolder()
    private let disk = SystemDisk()
    private var data: String { folder.path + "/data" }

    private func open() throws -> LogStore {
        var options = StoreTests.options()
        options.headBytesMax = 1 << 20
        options.maintenanceInterval = .max / 4
        return try StoreTests.open(folder, options)
    }

    /// So many segments with a line each.
    private func fill(_ segments: Int) async throws {
        let store = try open()
        for number in 1...segments {
            var entries = EntryColumns()
            entries.append(time: Int64(number), line: "line \(number)")
            try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: "t")
            try await store.flush()
        }
        try store.close()
    }

    private func rows() throws -> Int {
        let store = try open()
        defer { try? store.close() }
        return try store.snapshot(tenant: "t").rows().count
    }

    @Test func `a segment that cannot be read when the catalog is made anew is taken in once it can`() async throws {
        try await fill(3)
        let name = data + "/segments/" + (try disk.list(data + "/segments").sorted()[1])
        let bytes = try disk.open(name).readAll()
        try disk.remove(name)
        try disk.create(name).append(Array(bytes.dropLast(9)))
        try disk.remove(data + "/catalog.sqlite")
        #expect(try rows() == 2)
        #expect(try disk.open(name).readAll().count == bytes.count - 9, "it stays")
        try disk.remove(name)
        try disk.create(name).append(bytes)
        for _ in 0..<2 { #expect(try rows() == 3) }
    }

    @Test func `the segments of another server do not take the place of our own`() async throws {
        try await fill(2)
        let other = CompletedCatalogTests()
        try await other.fill(4)
        let mine = try disk.list(data + "/segments")
        try disk.rename(data + "/segments", to: folder.path + "/mine")
        try disk.makeDirectory(data + "/segments")
        for name in try disk.list(other.data + "/segments").sorted().suffix(2) {
            try disk.copy(other.data + "/segments/" + name, to: data + "/segments/" + name)
        }
        let refusal = #expect(throws: StorageError.self) { try open() }
        #expect(refusal?.message.contains("another server") == true)
        for name in try disk.list(data + "/segments") { try disk.remove(data + "/segments/" + name) }
        for name in mine { try disk.rename(folder.path + "/mine/" + name, to: data + "/segments/" + name) }
        #expect(try rows() == 2)
    }
}
