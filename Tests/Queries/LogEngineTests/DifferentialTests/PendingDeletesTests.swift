import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Random queries over a store some of whose lines are deleted, and over one that never had them: the answers are the same, wherever the lines lie.
struct PendingDeletesTests {
    private enum Place: CaseIterable { case memory, segments, both }

    private static let selector = [Matcher("app", .matches, ".+")]

    /// A query for lines of one stream or all; one without filters takes them for all time, as streams have them.
    private static func deletion(_ random: inout SeededRandom, isJSON: Bool) -> (query: LogQuery, time: TimeRange) {
        var stages: [Stage] = []
        switch Int.random(in: 0..<5, using: &random) {
        case 0: break
        case 1, 2:
            let words = ["500", "error", "ok", "a b", "x", "\""]
            stages = [
                .lineFilter(LineFilter(operation: .contains, alternatives: [.text(Array(words.randomElement(using: &random)!.utf8))]))
            ]
        default:
            stages = [isJSON ? .json([]) : .logfmt(LogfmtStage()), .labelFilter(StoredColumnsTests.filter(&random))]
            stages.append(.labelFilter(.string(Matcher("__error__", .equal, ""))))
        }
        let start = Int64.random(in: 0...100, using: &random) * 1_000_000
        let time = TimeRange(start: start, end: start + Int64.random(in: 1...200, using: &random) * 1_000_000)
        let matcher = Matcher("app", .matches, ["0", "1", "0|1"].randomElement(using: &random)!)
        return (LogQuery(matchers: [matcher], stages: stages), stages.isEmpty || random.oneIn(2) ? .all : time)
    }

    private static func store(_ folder: TemporaryFolder, _ batches: [StreamBatch], _ place: Place) async throws -> LogStore {
        let store = try StoredColumnsTests.open(folder)
        for (number, batch) in batches.enumerated() {
            if !batch.entries.isEmpty { try await store.append([batch], tenant: "t") }
            if place == .segments || place == .both && number == 0 { try await store.flush() }
        }
        return store
    }

    private static func batch(_ batch: StreamBatch, without covered: Set<Timestamp>) -> StreamBatch {
        var left = StreamBatch(labels: batch.labels)
        let entries = batch.entries
        entries.lines.withUnsafeBytes { lines in
            entries.metadata.withUnsafeBytes { metadata in
                for (row, time) in entries.timestamps.enumerated() where !covered.contains(time) {
                    left.entries.append(
                        time: time, line: UnsafeRawBufferPointer(rebasing: lines[entries.lineRange(row)]),
                        metadata: UnsafeRawBufferPointer(rebasing: metadata[entries.metadataRange(row)]))
                }
            }
        }
        return left
    }

    private static func text(_ request: LogQueryRequest, _ snapshot: any LogSnapshot) async -> String {
        do { return "\(try await EngineHarness.engine().runLog(request, over: snapshot).0)" } catch { return error.message }
    }

    @Test(arguments: SeededRandom.rounds(60)) func `deleted lines are in no answer`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let isJSON = random.oneIn(2)
        let place = Place.allCases.randomElement(using: &random)!
        // The time of an entry tells which it is.
        let batches = StoredColumnsTests.batches(&random, isJSON: isJSON)
        let folders = [TemporaryFolder(), TemporaryFolder()]
        let full = try await Self.store(folders[0], batches, place)
        let deletions = (0..<Int.random(in: 1...3, using: &random)).map { _ in Self.deletion(&random, isJSON: isJSON) }
        var covered = Set<Timestamp>()
        for deletion in deletions {
            let request = LogQueryRequest(query: deletion.query, time: deletion.time, limit: 100_000, plain: true)
            guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: full.snapshot(tenant: "t")).0 else {
                throw UnexpectedCase()
            }
            for stream in streams { covered.formUnion(stream.entries.map(\.time)) }
        }
        let clean = try await Self.store(folders[1], batches.map { Self.batch($0, without: covered) }, place)
        let hidden = TombstonedSnapshot(full.snapshot(tenant: "t"), without: try deletions.map { try Tombstone($0.query, time: $0.time) })
        let expected = clean.snapshot(tenant: "t")
        let context = "seed \(seed), \(place), without \(deletions.map { "\(Query.log($0.query)) \($0.time)" })"

        for _ in 0..<25 {
            let query = StoredColumnsTests.metric(&random, isJSON: isJSON)
            let request = MetricQueryRequest(
                query: query, start: 10_000_000, end: 400_000_000, step: 60_000_000, plain: random.oneIn(4))
            let answers = await (EngineHarness.answer(request, over: hidden), EngineHarness.answer(request, over: expected))
            #expect(answers.0 == answers.1, "\(Query.metric(query)), \(context)")
        }
        for limit in [3, 100_000] {
            for stages in [[], [isJSON ? Stage.json([]) : .logfmt(LogfmtStage())]] {
                let request = LogQueryRequest(query: LogQuery(matchers: Self.selector, stages: stages), time: .all, limit: limit)
                #expect(await Self.text(request, hidden) == Self.text(request, expected), "limit \(limit), \(context)")
            }
        }
        let matching = try LabelMatching(Self.selector)
        let (totals, left) = (try hidden.totals(matching: matching, in: .all), try expected.totals(matching: matching, in: .all))
        #expect(totals.entries == left.entries && totals.bytes == left.bytes, "\(context)")
        for step in [nil, 50_000_000] as [Int64?] {
            let request = VolumeRequest(matchers: Self.selector, time: TimeRange(start: 0, end: 600_000_000), step: step)
            let volumes = try await (
                EngineHarness.engine().runVolume(request, over: hidden).0, EngineHarness.engine().runVolume(request, over: expected).0
            )
            #expect("\(volumes.0)" == "\(volumes.1)", "\(context)")
        }
        try full.close()
        try clean.close()
        // They go with the last that holds them.
        withExtendedLifetime(folders) {}
    }
}
