import Foundation
import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogScan
@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

/// What was accepted is flushed, merged, replayed and read within bounds, whatever its labels are.
@Suite struct BoundedMemoryTests {
    private static func options() -> StorageOptions {
        var options = StorageOptions()
        (options.background, options.mergeSegmentsMin, options.diskReserveBytes, options.walSync) = (false, 3, 0, .off)
        return options
    }

    private static func push(_ streams: Range<Int>, at time: Timestamp = 1, to store: LogStore, labels: (Int) -> [Label]) async throws {
        try await store.append(
            streams.map { StreamBatch(labels: Labels(labels($0)), entries: EntrySamples.columns([(time, "line")])) }, tenant: "t")
    }

    private static func flush(_ store: LogStore) async throws {
        await withCheckedContinuation { done in store.committer.seal { done.resume() } }
        while try store.flusher.flushOldest() != nil {}
    }

    @Test func `streams with distinct label names are flushed, merged and found`() async throws {
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder, Self.options())
        for part in 0..<3 {
            try await Self.push(part * 2000..<(part + 1) * 2000, to: store) { [Label("app", "a"), Label("user_\($0)", "1")] }
            try await Self.flush(store)
        }
        #expect(try store.merger.mergeSome())
        try store.close()
        let again = try StoreTests.open(folder, Self.options())
        let directory = try again.cache.reader(try #require(again.liveSegments.first)).directory
        #expect(directory.version == SegmentFormat.version && directory.streams.count == 6000 && directory.memoryBytes < 6000 * 200)
        let snapshot = again.snapshot(tenant: "t")
        #expect(
            try snapshot.rows([Matcher("user_4321", .equal, "1")]).map(\.labels) == [Labels([Label("app", "a"), Label("user_4321", "1")])])
        var names = DistinctLabels(.names)
        try snapshot.collectLabels(into: &names, matching: LabelMatching([Matcher("user_7", .equal, "")]), in: .all)
        #expect(names.texts.count == 6000)
        try again.close()
    }

    @Test func `labels fill the head, and so does their repetition in the WAL`() async throws {
        var options = Self.options()
        options.headBytesMax = 1 << 20
        var random = SeededRandom(seed: 1)
        let values = (0..<600).map { _ in (0..<125).map { _ in String(random.next(), radix: 16) }.joined() }
        for (streams, pushes) in [(600, 1), (100, 12)] {
            let folder = TemporaryFolder()
            let store = try StoreTests.open(folder, options)
            for push in 0..<pushes { try await Self.push(0..<streams, at: Int64(push), to: store) { [Label("url", values[$0])] } }
            // The committer seals the head before it takes the next push.
            try await Self.push(0..<1, to: store) { _ in [Label("app", "a")] }
            #expect(store.metrics.sealedHeads == 1 && store.metrics.headBytes > streams * 1900)
            try store.close()
        }
    }

    @Test func `a merge takes as many segments as fit into its memory`() async throws {
        var options = Self.options()
        options.mergeSegmentsMin = 6
        options.maintenanceMemory = MemoryPool(limit: options.headBytesMax + 1_500_000)
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder, options)
        for part in 0..<6 {
            try await Self.push(part * 1000..<(part + 1) * 1000, to: store) { [Label("pod", "pod-\($0)")] }
            try await Self.flush(store)
        }
        while try store.merger.mergeSome() {}
        #expect((2...5).contains(store.metrics.segments) && store.metrics.merges == 1 && store.metrics.mergeFailures == 0)
        #expect(try store.snapshot(tenant: "t").rows().count == 6000 && options.maintenanceMemory.usedBytes == 0)
        try store.close()
    }

    @Test func `a cancelled merge changes nothing`() async throws {
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder, Self.options())
        for part in 0..<3 {
            try await Self.push(part..<part + 1, to: store) { [Label("pod", "\($0)")] }
            try await Self.flush(store)
        }
        store.merger.budgets.cancelMerges()
        #expect(throws: StorageError.self) { try store.merger.mergeSome() }
        #expect(try store.metrics.segments == 3 && store.snapshot(tenant: "t").rows().count == 3)
        try store.close()
    }

    @Test func `a scan holds only the directories it needs, and its streams are right when they are built on access`() async throws {
        var options = Self.options()
        options.readMemory = MemoryPool(limit: 1 << 20)
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder, options)
        let labels = { (stream: Int) in [Label("part", "\(stream / 2000)"), Label("pod", "pod-\(stream)")] }
        for part in 0..<10 {
            try await Self.push(part * 2000..<(part + 1) * 2000, to: store, labels: labels)
            try await Self.flush(store)
        }
        try await Self.push(6000..<6500, at: 2, to: store, labels: labels)
        let rows = try Budget.$current.withValue(Budget(pool: options.readMemory)) {
            try store.snapshot(tenant: "t").rows([Matcher("part", .equal, "3")])
        }
        #expect(rows.map(\.labels).sorted() == (Array(6000..<8000) + Array(6000..<6500)).map { Labels(labels($0)) }.sorted())
        let budget = Budget(pool: options.readMemory)
        #expect(throws: StorageError.self) { try Budget.$current.withValue(budget) { try store.snapshot(tenant: "t").rows() } }
        #expect(budget.failure == .tooLarge(setting: "memory.max", limit: 1 << 20))
        try store.close()
    }

    @Test func `segments share a bounded number of file descriptors`() async throws {
        var options = Self.options()
        options.openSegmentsMax = 4
        let folder = TemporaryFolder()
        let store = try StoreTests.open(folder, options)
        for part in 0..<20 {
            try await Self.push(part..<part + 1, to: store) { [Label("pod", "\($0)")] }
            try await Self.flush(store)
        }
        #expect(try store.snapshot(tenant: "t").rows().count == 20)
        // Descriptors of other tests come and go.
        let open = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").compactMap {
            try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\($0)")
        }
        #expect(open.count { $0.hasPrefix(folder.path + "/data/segments/") } == 4)
        try store.close()
    }
}
