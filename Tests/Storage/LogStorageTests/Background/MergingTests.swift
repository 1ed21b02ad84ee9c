import LogCatalog
import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage

@Suite struct MergingTests {
    /// Segments whose streams, times and lines overlap: what a merge leaves is what a reader of all of them sees.
    @Test(arguments: SeededRandom.seeds(20)) func `a merge keeps what was there, in its order, copies once`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        var options = StoreTests.options()
        options.background = false
        // Only the test seals heads.
        (options.mergeSegmentsMin, options.headBytesMax) = (2, 1 << 20)
        options.segments.blockEncoding = random.oneIn(2) ? .columns : .smaller
        options.segments.blockBytes = [200, 3000, 1 << 20].randomElement(using: &random)!
        let store = try StoreTests.open(folder, options)
        let isWide = random.chance(0.5)
        var pushed = [EntryColumns](repeating: EntryColumns(), count: 3)
        for _ in 0..<Int.random(in: 2...5, using: &random) {
            for stream in 0..<3 where random.chance(0.8) {
                let entries = EntrySamples.random(
                    &random, rows: Int.random(in: 1...120, using: &random), ascending: random.chance(0.5),
                    times: 0...(isWide ? 1_000_000 : 20))
                pushed[stream].append(contentsOf: entries)
                try await store.append([StreamBatch(labels: StoreTests.labels(stream), entries: entries)], tenant: "t")
            }
            await withCheckedContinuation { done in store.committer.seal { done.resume() } }
            while try store.flusher.flushOldest() != nil {}
        }
        let before = try store.snapshot(tenant: "t").rows()
        while try store.merger.mergeSome() {}
        #expect(try store.snapshot(tenant: "t").rows().sorted() == before.sorted(), "seed \(seed)")
        let segments = store.liveSegments
        #expect(segments.count <= 1, "seed \(seed)")
        var merged: [Labels: EntryColumns] = [:]
        for segment in segments {
            let cursor = try SegmentCursor(store.cache.reader(segment))
            while !cursor.atEnd {
                var entries = cursor.entries
                entries.lines = try (0..<entries.count).flatMap { try cursor.line($0) }
                merged[cursor.labels, default: EntryColumns()].append(entries, rows: cursor.rows)
                try cursor.pass(cursor.rows)
            }
        }
        for stream in 0..<3 {
            let labels = StoreTests.labels(stream)
            let (found, expected) = (try merged[labels]?.rows(labels) ?? [], try pushed[stream].sortedUnique().rows(labels))
            #expect(found == expected, "seed \(seed), stream \(stream)")
        }
        try store.close()
    }
}
