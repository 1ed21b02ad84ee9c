import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSnapshots
@testable import LogStorage
@testable import LogWAL
@testable import StoreTools

/// Accidents between two backups: the second must not destroy the first.
@Suite struct BackupLineageTests {
    private static let segment = SegmentRecord.objectName(1)
    private let folder = TemporaryFolder()
    private let disk = SystemDisk()
    private var data: String { folder.path + "/data" }
    private var target: String { folder.path + "/backup" }

    /// Runs a store on the data directory and flushes one segment per line.
    private func write(_ lines: [String], merging: Bool = false) async throws {
        var options = StoreTests.options()
        (options.background, options.mergeSegmentsMin) = (false, 2)
        let store = try StoreTests.open(folder, options)
        for line in lines {
            var entries = EntryColumns()
            entries.append(time: 1_700_000_000_000_000_000, line: line)
            try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: "fake")
            await withCheckedContinuation { done in store.committer.seal { done.resume() } }
            store.background.flushSealed()
        }
        if merging { #expect(try store.merger.mergeSome()) }
        try store.close()
    }

    @discardableResult private func backup(_ name: String, hasSegments: Bool = true) throws -> Backup.Outcome {
        try Backup(of: data, into: target, hasSegments: hasSegments).run(name: name, keeping: 1)
    }

    private func restored(_ name: String? = nil) throws -> [String] {
        let place = TemporaryFolder()
        try Restoring.run(from: target, to: place.path + "/data", name: name)
        let store = try StoreTests.open(place)
        let lines = try store.snapshot(tenant: "fake").rows().map { String(decoding: $0.line, as: UTF8.self) }
        try store.close()
        return lines.sorted()
    }

    private func copy(_ from: String, to: String) throws {
        let child = try ChildProcess("/bin/cp", ["-r", from, to], output: "/dev/null", error: "/dev/null")
        try #require(child.wait() == .status(0))
    }

    private func expectRejection(_ reason: String, hasSegments: Bool = true) {
        let error = #expect(throws: StorageError.self) { try backup("9", hasSegments: hasSegments) }
        #expect(error?.message.contains(reason) == true, "\(String(describing: error))")
    }

    /// Replaces the file, so that a hard link to it stays intact.
    private func truncate(_ path: String) throws {
        let bytes = try disk.open(path).readAll()
        try disk.remove(path)
        try disk.create(path).append(Array(bytes.dropLast(9)))
    }

    /// Installs the backup that 0.2.0 made of one flushed and one unflushed line, and returns its name.
    private func useReleasedBackup() throws -> String {
        try copy(Checkout.root + "/Tests/Storage/LogStorageTests/Fixtures/backup-0.2.0", to: target)
        return try #require(try disk.list(target + "/states").first)
    }

    @Test(arguments: [0, 1, 5], [false, true])
    func `a new store is rejected, however much it holds`(segments: Int, isReleasedBackup: Bool) async throws {
        if isReleasedBackup {
            _ = try useReleasedBackup()
        } else {
            try await write(["flushed", "unflushed"])
            try backup("1")
        }
        TemporaryFolder.remove(data)
        try await write((0..<segments).map { "new line \($0)" }, merging: segments > 1)
        expectRejection("different store")
        #expect(try restored() == ["flushed", "unflushed"])
    }

    @Test(arguments: [([], "is older"), (["another line"], "diverged"), (["six"], "different segments/")])
    func `an older copy of the store is rejected`(linesSince: [String], reason: String) async throws {
        try await write(["one"])
        try copy(data, to: folder.path + "/snapshot")
        try await write(["two"])
        try backup("1")
        TemporaryFolder.remove(data)
        try disk.rename(folder.path + "/snapshot", to: data)
        try await write(linesSince)
        expectRejection(reason)
        #expect(try restored() == ["one", "two"])
    }

    @Test func `an older copy that has caught up does not replace the backup`() async throws {
        try await write(["one"])
        try copy(data, to: folder.path + "/snapshot")
        try await write(["two"])
        try backup("1")
        TemporaryFolder.remove(data)
        try disk.rename(folder.path + "/snapshot", to: data)
        try await write(["three", "four"], merging: true)
        #expect(try backup("2").retained == ["1"])
        #expect(try restored("1") == ["one", "two"])
    }

    @Test(arguments: ["intact", "lost", "truncated"], [false, true])
    func `a backup is replaced only if the store kept all of its WAL`(wal: String, isRestarted: Bool) async throws {
        let store = try StoreTests.open(folder)
        var entries = EntryColumns()
        entries.append(time: 1, line: "unflushed")
        try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: "fake")
        try backup("1")
        try store.close()
        // The directory as a kill would have left it.
        TemporaryFolder.remove(data)
        try Restoring.run(from: target, to: data)
        let file = data + "/wal/" + WALFormat.fileName(1)
        if wal == "lost" { try disk.remove(file) }
        if wal == "truncated" { try truncate(file) }
        if isRestarted { try await write(["one", "two"]) }
        #expect(try backup("2").retained == (wal == "intact" ? [] : ["1"]))
        #expect(try restored(wal == "intact" ? "2" : "1").contains("unflushed"))
    }

    @Test func `a backup without segments does not replace one that has them`() async throws {
        try await write(["one"])
        try backup("1")
        try await write(["two"], merging: true)
        expectRejection("includes segments", hasSegments: false)
        #expect(try restored() == ["one"])
    }

    @Test func `the last backup of a lost catalog stays while later ones rotate`() async throws {
        try await write(["one"])
        try backup("1")
        for suffix in ["", "-wal", "-shm"] { TemporaryFolder.remove(data + "/catalog.sqlite" + suffix) }
        try await write([])
        #expect(try backup("2").retained == ["1"])
        try await write(["two"], merging: true)
        #expect(try backup("3").retained == ["1"])
        #expect(try disk.list(target + "/states").sorted() == ["1", "3"])
        #expect(try restored("1") == ["one"] && restored() == ["one", "two"])
    }

    @Test func `a restored store rotates its backups, also when all segments were merged`() async throws {
        try await write(["one"])
        try backup("1")
        TemporaryFolder.remove(data)
        try Restoring.run(from: target, to: data)
        try await write(["two"], merging: true)
        try backup("2")
        #expect(try disk.list(target + "/states") == ["2"] && restored() == ["one", "two"])
    }

    @Test(arguments: [false, true]) func `a backup of 0.2.0 is replaced only if a segment proves its store`(merging: Bool) async throws {
        let name = try useReleasedBackup()
        try Restoring.run(from: target, to: data)
        try await write(["new"], merging: merging)
        #expect(try backup("9").retained == (merging ? [name] : []))
        #expect(try disk.list(target + "/states").sorted() == (merging ? [name, "9"] : ["9"]))
        #expect(try restored() == ["flushed", "new", "unflushed"])
    }

    @Test(arguments: [false, true]) func `of a segment and its copy the intact one is kept`(isSourceCorrupt: Bool) async throws {
        try await write(["one"])
        try backup("1")
        try truncate((isSourceCorrupt ? data : target) + "/" + Self.segment)
        #expect(try backup("2").corruptInSource == (isSourceCorrupt ? [Self.segment] : []))
        #expect(try restored() == ["one"])
        for directory in [data, target] { try truncate(directory + "/" + Self.segment) }
        #expect(try backup("3").problems.first?.contains(Self.segment) == true)
        #expect(try disk.list(target + "/states").sorted() == ["2", "3"])
    }

    @Test func `a backup from before a drop is kept`() async throws {
        try await write(["one"])
        try backup("1")
        try disk.remove(data + "/" + Self.segment)
        let (catalog, objects) = (try SQLiteCatalog(path: data + "/catalog.sqlite"), DiskStore(disk: disk, root: data))
        let state = try catalog.load()
        var drop = ObjectDrop(
            state, objects: objects, found: try Reconciler(objects, after: state).reconcile(state, .settled(below: .max), now: 0), now: 0)
        try drop.add(Self.segment)
        try catalog.commit(drop.change).get()
        catalog.close()
        #expect(try backup("2").retained == ["1"])
        #expect(try restored("1") == ["one"])
    }

    @Test func `segments whose backup has lost its catalog are not pruned by another store`() async throws {
        try await write(["one"])
        for id in [1, 2] as [Int64] {
            let catalog = try SQLiteCatalog(path: data + "/catalog.sqlite")
            var change = CatalogChange()
            change.lifecycle.storeID = id
            try catalog.commit(change).get()
            catalog.close()
            if id == 2 { break }
            try backup("1")
            try disk.remove(target + "/states/1/catalog.sqlite")
            TemporaryFolder.remove(data)
            try await write([])
        }
        expectRejection("segments of a different store")
        #expect(try disk.list(target + "/segments").count == 1)
    }

    @Test func `a backup whose catalog is unreadable keeps its segments`() async throws {
        try await write(["one"])
        try backup("1")
        folder.write("backup/states/1/catalog.sqlite", String(repeating: "x", count: 4096))
        TemporaryFolder.remove(data)
        try await write([])
        expectRejection("cannot read backup 1")
        #expect(try disk.list(target + "/segments").count == 1)
    }
}
