import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage
@testable import StoreTools

/// Backups of a folder that a store uses, and what comes back.
@Suite struct BackupTests {
    private let folder = TemporaryFolder()
    private var data: String { folder.path + "/data" }
    private var target: String { folder.path + "/backup" }

    private func backup(_ name: String, keeping: Int = 1) throws(StorageError) -> Backup.Outcome {
        try Backup(of: data, into: target, hasSegments: true).run(name: name, keeping: keeping)
    }

    private func restored(_ name: String? = nil) throws -> [Row] {
        let place = TemporaryFolder()
        try Restoring.run(from: target, to: place.path + "/data", name: name)
        let store = try StoreTests.open(place)
        defer { try? store.close() }
        return try store.snapshot(tenant: "t").rows().sorted()
    }

    private static func push(_ store: LogStore, _ numbers: Range<Int>) async throws {
        for number in numbers {
            var entries = EntryColumns()
            entries.append(time: Int64(number), line: "line \(number) of some length, so that heads fill up and are flushed")
            try await store.append([StreamBatch(labels: StoreTests.labels(number % 3), entries: entries)], tenant: "t")
        }
    }

    @Test func `a store that is pushed to, flushes and merges is backed up whole, again and again`() async throws {
        let store = try StoreTests.open(folder)
        try await Self.push(store, 0..<20)
        async let pushes: Void = Self.push(store, 20..<1500)
        for round in 0..<8 {
            let before = try store.snapshot(tenant: "t").rows()
            let outcome = try backup("b\(round)")
            let after = Set(try store.snapshot(tenant: "t").rows())
            let rows = try restored()
            #expect(Set(rows).isSuperset(of: before), "round \(round): what was there when the backup began is in it")
            #expect(Set(rows).isSubset(of: after) && Set(rows).count == rows.count, "round \(round)")
            #expect(try SystemDisk().list(target + "/states") == ["b\(round)"])
            #expect(outcome.copied == 0, "links on one file system")
        }
        try await pushes
        try store.close()
        let rows = try StoreTests.open(folder).snapshot(tenant: "t").rows().sorted()
        _ = try backup("last")
        #expect(try restored() == rows)
    }

    @Test func `a second backup adds what is new, and only segments that a backup names stay`() async throws {
        let store = try StoreTests.open(folder, quiet)
        try await Self.push(store, 0..<10)
        try await store.flush()
        #expect(try backup("1", keeping: 2) == Backup.Outcome(segments: 1, added: 1, copied: 0, logFiles: 0))
        let first = try restored()
        try await Self.push(store, 10..<20)
        try await store.flush()
        try await Self.push(store, 20..<25)
        #expect(try backup("2", keeping: 2) == Backup.Outcome(segments: 2, added: 1, copied: 0, logFiles: 1))
        #expect(try restored("1") == first && restored().count == 25)
        try await Self.push(store, 25..<30)
        try await store.flush()
        #expect(try store.merger.mergeSome())
        #expect(try backup("3", keeping: 2).segments == 1)
        #expect(try SystemDisk().list(target + "/segments").count == 3, "two of the second backup, one of the third")
        #expect(try restored("2").count == 25 && restored("3").count == 30)
        let error = #expect(throws: StorageError.self) { try restored("1") }
        #expect(error?.message.contains("2, 3") == true)
    }

    private var quiet: StorageOptions {
        var options = StoreTests.options()
        options.headBytesMax = 1 << 20
        options.maintenanceInterval = .max / 4
        return options
    }

    @Test func `folders that are something else are refused and stay as they are`() async throws {
        let store = try StoreTests.open(folder)
        try await Self.push(store, 0..<5)
        folder.write("letter", "dear")
        #expect(throws: StorageError.self) { try Backup(of: data, into: folder.path, hasSegments: true).run(name: "1", keeping: 1) }
        #expect(throws: StorageError.self) { try Restoring.run(from: folder.path, to: target) }
        _ = try backup("1")
        let used = #expect(throws: StorageError.self) { try Restoring.run(from: target, to: data) }
        #expect(used?.message.contains("in use") == true)
        try store.close()
        let taken = #expect(throws: StorageError.self) { try Restoring.run(from: target, to: data) }
        #expect(taken?.message.contains("empty directory") == true)
        #expect(try StoreTests.open(folder).snapshot(tenant: "t").rows().count == 5)
    }

    @Test func `a backup that was cut off leaves the former one, and a restore too`() async throws {
        let store = try StoreTests.open(folder)
        try await Self.push(store, 0..<5)
        _ = try backup("1")
        let disk = SystemDisk()
        // What a process that was killed leaves behind.
        try disk.makeDirectory(target + "/states/2.part/wal")
        #expect(try restored().count == 5)
        let place = TemporaryFolder()
        try disk.makeDirectory(place.path + "/data/restore.part/segments")
        try Restoring.run(from: target, to: place.path + "/data")
        #expect(try StoreTests.open(place).snapshot(tenant: "t").rows().count == 5)
        _ = try backup("2")
        #expect(try disk.list(target + "/states") == ["2"])
    }

    @Test func `a restored server leaves the segments of newer backups alone`() async throws {
        let store = try StoreTests.open(folder, quiet)
        try await Self.push(store, 0..<10)
        try await store.flush()
        _ = try backup("1", keeping: 9)
        try await Self.push(store, 10..<20)
        try await store.flush()
        _ = try backup("2", keeping: 9)
        let place = TemporaryFolder()
        try Restoring.run(from: target, to: place.path + "/data", name: "1")
        let again = try StoreTests.open(place, quiet)
        try await Self.push(again, 50..<53)
        try await again.flush()
        let ofCopy = Backup(of: place.path + "/data", into: target, hasSegments: true)
        let refusal = #expect(throws: StorageError.self) { try ofCopy.run(name: "3", keeping: 9) }
        #expect(refusal?.message.contains("another server") == true)
        try store.close()
        _ = try ofCopy.run(name: "3", keeping: 9)
        #expect(try restored("2").count == 20 && restored("3").count == 13)
    }

    @Test func `a restore that was cut off at its end is not taken for a store, and can be repeated`() async throws {
        let store = try StoreTests.open(folder, quiet)
        try await Self.push(store, 0..<10)
        try await store.flush()
        try await Self.push(store, 10..<15)
        _ = try backup("1")
        let (place, disk) = (TemporaryFolder(), SystemDisk())
        let data = place.path + "/data"
        try Restoring.run(from: target, to: data)
        // As after its first step.
        try disk.makeDirectory(data + "/restore.part")
        for name in ["wal", "catalog.sqlite"] { try disk.rename(data + "/" + name, to: data + "/restore.part/" + name) }
        let refusal = #expect(throws: StorageError.self) { try StoreTests.open(place) }
        #expect(refusal?.message.contains("run it again") == true)
        try Restoring.run(from: target, to: data)
        #expect(try StoreTests.open(place).snapshot(tenant: "t").rows().count == 15)
    }

    @Test func `a backup says what it cannot have`() async throws {
        let store = try StoreTests.open(folder, quiet)
        try await Self.push(store, 0..<10)
        try await store.flush()
        _ = try backup("2026")
        let earlier = #expect(throws: StorageError.self) { try backup("2025") }
        #expect(earlier?.message.contains("clock") == true)
        try await Self.push(store, 10..<20)
        try await store.flush()
        let lost = try SystemDisk().list(data + "/segments").sorted()[1]
        try SystemDisk().remove(data + "/segments/" + lost)
        #expect(try backup("2027").problems.first?.contains(lost) == true)
        #expect(try restored("2026").count == 10, "an incomplete backup replaces none")
        #expect(#expect(throws: StorageError.self) { try restored() }?.message.contains("--skip-damaged") == true)
        let place = TemporaryFolder()
        var restoring = try Restoring(from: BackupRepository(directory: target))
        restoring.skipsDamaged = true
        #expect(try restoring.restoreNode(to: place.path + "/data", now: 0).count == 1)
        let partial = try StoreTests.open(place, quiet)
        #expect(#expect(throws: StorageError.self) { try partial.snapshot(tenant: "t").rows() }?.message.contains(lost) == true)
    }

    @Test(arguments: SeededRandom.seeds(30)) func `a flipped bit in a bucket's backup is never restored`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let (store, bucket) = (try StoreTests.open(folder, quiet), MemoryStore())
        defer { try? store.close() }
        try await Self.push(store, 0..<10)
        try await store.flush()
        try await Self.push(store, 10..<15)
        let repository = BackupRepository(bucket: bucket, location: "s3://backups")
        let backup = Backup(of: BackupSource(directory: data), into: repository)
        _ = try backup.run(name: "1", keeping: 1)
        let names = try (bucket.list("segments/") + bucket.list("states/")).filter { !$0.hasSuffix("started") }.sorted()
        let name = try #require(names.randomElement(using: &random))
        var bytes = try bucket.open(name).readAll()
        bytes[Int.random(in: bytes.indices, using: &random)] ^= 1 << UInt8.random(in: 0..<8, using: &random)
        try bucket.replace(name, with: bytes)
        let place = TemporaryFolder()
        #expect(throws: StorageError.self, "\(name)") { try Restoring(from: repository).restoreNode(to: place.path + "/data", now: 0) }
        guard name.hasPrefix("segments/") else { return }
        #expect(try backup.run(name: "2", keeping: 1).repaired == [name])
        #expect(try Restoring(from: repository).restoreNode(to: place.path + "/data", now: 0).isEmpty)
        #expect(try StoreTests.open(place, quiet).snapshot(tenant: "t").rows().count == 15)
    }

    @Test func `a backup that another process is writing to the bucket keeps its segments`() async throws {
        let (store, bucket) = (try StoreTests.open(folder, quiet), MemoryStore())
        try await Self.push(store, 0..<5)
        var backup = Backup(of: BackupSource(directory: data), into: BackupRepository(bucket: bucket, location: "s3://backups"))
        _ = try backup.run(name: "1", keeping: 1)
        let foreign = SegmentRecord.objectName(99)
        for name in ["states/2/started", foreign] { try bucket.replace(name, with: []) }
        _ = try backup.run(name: "3", keeping: 1)
        #expect(try bucket.contains(foreign))
        backup.runningSince = "3"
        _ = try backup.run(name: "4", keeping: 1)
        #expect(try !bucket.contains(foreign) && bucket.list("states/").allSatisfy { $0.hasPrefix("states/4/") })
    }

    @Test func `files are copied where they cannot be linked, byte by byte`() throws {
        let disk = SystemDisk()
        let bytes = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 31) }
        let file = try disk.create(folder.path + "/from")
        try file.append(bytes)
        let store = DiskStore(disk: disk, root: folder.path)
        #expect(try store.open("from").copy(to: store.write("to")) == store.open("to").checksum())
        #expect(try disk.open(folder.path + "/to").readAll() == bytes)
    }
}
