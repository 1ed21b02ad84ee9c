import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogScan
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage
@testable import StoreTools

/// Small segments of many tenants in one object.
@Suite struct SharedObjectTests {
    private let folder = TemporaryFolder()
    private let disk = SystemDisk()
    private var data: String { folder.path + "/data" }
    private let tenants = (1...40).map { "t\($0)" }

    private func open() throws -> LogStore {
        var options = StoreTests.options()
        options.headBytesMax = 64 << 20
        options.maintenanceInterval = .max / 4
        return try StoreTests.open(folder, options)
    }

    private func push(_ store: LogStore, _ number: Int, of some: [String]? = nil) async throws {
        for tenant in some ?? tenants {
            var entries = EntryColumns()
            entries.append(time: Int64(number), line: "line \(number) of \(tenant)")
            try await store.append([StreamBatch(labels: StoreTests.labels(1), entries: entries)], tenant: tenant)
        }
        try await store.flush()
    }

    private func files() throws -> [String] { try disk.list(data + "/segments").sorted() }

    private static func lines(_ snapshot: any LogSnapshot) throws -> [String] {
        try snapshot.rows().map { String(decoding: $0.line, as: UTF8.self) }.sorted()
    }

    /// Of each tenant so many lines, its own.
    private func expectLines(_ count: Int, _ store: LogStore, _ sourceLocation: SourceLocation = #_sourceLocation) throws {
        for tenant in tenants {
            let lines = try Self.lines(store.snapshot(tenant: tenant))
            #expect(lines == (0..<count).map { "line \($0) of \(tenant)" }, sourceLocation: sourceLocation)
        }
    }

    @Test func `a flush writes one object for all, merges make one of many, and the last segment takes its object along`() async throws {
        let store = try open()
        var snapshots: [any LogSnapshot] = []
        for number in 0..<4 {
            try await push(store, number)
            #expect(try files().count == number + 1)
        }
        snapshots.append(store.snapshot(tenant: "t7"))
        try expectLines(4, store)
        #expect(try store.merger.mergeSome())
        store.collector.collect()
        #expect(try files().count == 5, "merged ones, and what a snapshot still reads")
        #expect(try Self.lines(snapshots[0]) == (0..<4).map { "line \($0) of t7" })
        snapshots = []
        store.collector.collect()
        #expect(try files().count == 1)
        try expectLines(4, store)
        try store.close()
        let again = try open()
        try expectLines(4, again)
        #expect(try files().count == 1)
        try again.close()
    }

    @Test func `when some are merged, their neighbours stay where they are`() async throws {
        let store = try open()
        try await push(store, 0)
        for number in 1..<4 { try await push(store, number, of: ["t1", "t2"]) }
        #expect(try store.merger.mergeSome())
        #expect(try !store.merger.moveSome())
        #expect(try Self.lines(store.snapshot(tenant: "t1")).count == 4 && Self.lines(store.snapshot(tenant: "t3")).count == 1)
        try store.close()
    }

    @Test(arguments: [false, true]) func `what is deleted in one segment leaves the disk, the others move`(restarts: Bool) async throws {
        var store = try open()
        try await push(store, 0)
        let before = try files()
        do {
            let rewriting = try #require(
                try store.erasure.rewriting(segment: store.erasure.segments(tenant: "t7", in: .all)[0], tenant: "t7"))
            var batch = LogBatch()
            while try rewriting.next(&batch) { try rewriting.drop((0..<UInt32(batch.count)).map { $0 }) }
            #expect(try rewriting.commit() == .rewritten(nil))
        }
        if restarts {
            try store.close()
            store = try open()
        }
        while try store.merger.moveSome() {}
        store.collector.collect()
        #expect(try files().count == 1 && files() != before)
        #expect(try Self.lines(store.snapshot(tenant: "t7")) == [] && Self.lines(store.snapshot(tenant: "t8")) == ["line 0 of t8"])
        #expect(try !store.merger.moveSome())
        try store.close()
    }

    @Test(arguments: [false, true]) func `a lost catalog is made anew from them`(merges: Bool) async throws {
        var store = try open()
        for number in 0..<4 { try await push(store, number) }
        if merges { while try store.merger.mergeSome() {} }
        try store.close()
        for name in try disk.list(data) where name.hasPrefix("catalog") { try disk.remove(data + "/" + name) }
        store = try open()
        try expectLines(4, store)
        // New numbers lie behind those of all segments.
        try await push(store, 4)
        try expectLines(5, store)
        while try store.merger.mergeSome() {}
        try expectLines(5, store)
        try store.close()
    }

    @Test func `a backup has each object once`() async throws {
        let store = try open()
        for number in 0..<2 { try await push(store, number) }
        let target = folder.path + "/backup"
        let outcome = try Backup(of: data, into: target, hasSegments: true).run(name: "1", keeping: 1)
        #expect(outcome == Backup.Outcome(segments: 80, added: 2, copied: 0, logFiles: 0))
        try store.close()
        let place = SharedObjectTests()
        try Restoring.run(from: target, to: place.data)
        let restored = try place.open()
        try expectLines(2, restored)
        try restored.close()
    }

    @Test func `a damaged object is no trap`() async throws {
        let store = try open()
        try await push(store, 0)
        try store.close()
        let name = try data + "/segments/" + files()[0]
        let bytes = try disk.open(name).readAll()
        for at in stride(from: 0, to: bytes.count, by: 97) {
            for damaged in [Array(bytes[..<at]), bytes.enumerated().map { $0 == at ? $1 ^ 0x55 : $1 }] {
                let reader = MemoryReader(bytes: damaged, name: "x")
                guard let ranges = try? reader.segmentRanges() else { continue }
                for range in ranges { _ = try? SegmentReader(name: "x", scratch: Scratch()) { ObjectPart(reader, range) } }
            }
        }
        #expect(try MemoryReader(bytes: bytes, name: "x").segmentRanges().count == tenants.count)
    }
}
