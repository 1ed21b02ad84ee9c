import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// A store with pending requests, compared with one that has none.
struct PendingMasksTests {
    private static func search(_ word: String, isMask: Bool) throws -> Tombstone {
        try Tombstone(
            LogQuery(parsingFilter: #"{app=~".+"} |= "\#(word)""#), time: .all, isMask: isMask)
    }

    static func masking(_ word: String, in entries: EntryColumns) -> EntryColumns {
        var masked = EntryColumns()
        for (row, time) in entries.timestamps.enumerated() {
            let line = Array(entries.lines[entries.lineRange(row)]).replacing(
                word.utf8, with: "404".utf8)
            line.withUnsafeBytes { line in
                entries.metadata[entries.metadataRange(row)].withUnsafeBytes {
                    masked.append(time: time, line: line, metadata: $0)
                }
            }
        }
        return masked
    }

    @Test(arguments: SeededRandom.rounds(30))
    func `results are those of the masked lines`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let isJSON = random.oneIn(2)
        let word = ["500", "error", "ok"].randomElement(using: &random)!
        let folders = [TemporaryFolder(), TemporaryFolder()]
        defer { withExtendedLifetime(folders) {} }
        let stores = try folders.map { try StoredColumnsTests.open($0) }
        for var batch in StoredColumnsTests.batches(&random, isJSON: isJSON)
        where !batch.entries.isEmpty {
            try await stores[0].append([batch], tenant: "t")
            batch.entries = Self.masking(word, in: batch.entries)
            try await stores[1].append([batch], tenant: "t")
            if random.oneIn(4) { continue }
            for store in stores { try await store.flush() }
        }
        let masks = PendingMasks([try Self.search(word, isMask: true)]) {
            $0 = PushedEntries(streams: $0.streams, columns: Self.masking(word, in: $0.columns))
        }
        let pending = TombstonedSnapshot(stores[0].snapshot(tenant: "t"), without: [], masks: masks)
        for _ in 0..<25 {
            let query = StoredColumnsTests.metric(&random, isJSON: isJSON)
            let request = MetricQueryRequest(
                query: query, start: 10_000_000, end: 400_000_000, step: 60_000_000,
                plain: random.oneIn(4))
            let expected = await EngineHarness.answer(
                request, over: stores[1].snapshot(tenant: "t"))
            #expect(
                await EngineHarness.answer(request, over: pending) == expected,
                "\(Query.metric(query))")
        }
        for store in stores { try store.close() }
    }

    @Test func `only the block with a covered line is read whole`() async throws {
        let folder = TemporaryFolder()
        defer { withExtendedLifetime(folder) {} }
        let store = try StoredColumnsTests.open(folder)
        var batch = StreamBatch(labels: Labels([Label("app", "a")]))
        for day in 0..<4 as Range<Int64> {
            batch.entries.append(
                time: day * UTCDay.nanoseconds + 1, line: day == 2 ? "secret" : "public")
        }
        try await store.append([batch], tenant: "t")
        try await store.flush()
        let snapshot = TombstonedSnapshot(
            store.snapshot(tenant: "t"), without: [try Self.search("secret", isMask: false)])
        let scan = try snapshot.scan(
            ScanRequest(matching: LabelMatching([]), time: .all), ScanHints(columns: []))
        var statistics = QueryStatistics()
        let hasLines = try scan.units.indices.map { unit in
            var rows = LogBatch()
            try scan.read(unit, into: &rows, statistics: &statistics)
            return !rows.lineEnds.isEmpty
        }
        #expect(hasLines == [false, false, true, false])
        try store.close()
    }
}
