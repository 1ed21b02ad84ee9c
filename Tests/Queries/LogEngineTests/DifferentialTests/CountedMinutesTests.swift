import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// Counts over minutes that segments know, and over rows: the answers are the same wherever windows begin and end.
struct CountedMinutesTests {
    private static let minute: Int64 = 60_000_000_000
    private static let hour = 60 * minute

    private static func batches(_ random: inout SeededRandom) -> [StreamBatch] {
        let hasMetadata = random.oneIn(3)
        let isSparse = random.oneIn(2)
        let hasEmptyLines = random.oneIn(3)
        return (0..<Int.random(in: 1...4, using: &random)).map { number in
            var entries = EntryColumns()
            var time = Int64.random(in: 0...20, using: &random) * 30_000_000_000
            // Segments with few rows in a minute have no per-minute counts.
            for row in 0..<Int.random(in: 1...(isSparse ? 6 : 500), using: &random) {
                // Often just on a minute or an hour.
                time += [1, 1_000_000_000, 7_000_000_000].randomElement(using: &random)!
                if random.oneIn(40) { time = (time / minute + 1) * minute }
                if random.oneIn(60) { time = (time / hour + 1) * hour }
                entries.append(
                    time: time, line: hasEmptyLines && random.oneIn(9) ? "" : "line \(row)",
                    metadata: hasMetadata && random.oneIn(2) ? [Label("pod", "p\(row % 3)")] : [])
            }
            return StreamBatch(
                labels: Labels([Label("app", "\(number)")] + (number % 2 == 0 ? [Label("pod", "own")] : [])), entries: entries)
        }
    }

    private static func query(_ random: inout SeededRandom) -> MetricQuery {
        let operation: RangeAggregation.Operation = [.countOverTime, .rate, .bytesOverTime, .bytesRate, .absentOverTime].randomElement(
            using: &random)!
        let unit = random.oneIn(4) ? 1_000_000_000 : minute
        let inner = RangeAggregation(
            operation: operation, log: LogQuery(matchers: [Matcher("app", .matches, ".+")], stages: []),
            range: Int64.random(in: 1...(random.oneIn(3) ? 400 : 7), using: &random) * unit,
            offset: random.oneIn(4) ? Int64.random(in: -3...3, using: &random) * unit : 0)
        if random.oneIn(3) { return .range(inner) }
        let labels = [[], ["app"], ["pod"], ["app", "nosuch"]].randomElement(using: &random)!
        return .vector(
            VectorAggregation(operation: .sum, grouping: Grouping(without: random.oneIn(5), labels: labels), inner: .range(inner)))
    }

    @Test(arguments: SeededRandom.rounds(60)) func `counts by minute answer as rows do`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            let batches = Self.batches(&random)
            try await store.append(batches, tenant: "t")
            if !random.oneIn(3) { try await store.flush() }
            // Copies of all, in another segment.
            if random.oneIn(4) {
                try await store.append(batches, tenant: "t")
                try await store.flush()
            }
        }
        var snapshot: any LogSnapshot = store.snapshot(tenant: "t")
        if random.oneIn(4) {
            let deleted = try Tombstone(
                LogQuery(matchers: [Matcher("app", .equal, "0")], stages: []), time: TimeRange(start: 0, end: Self.hour))
            snapshot = TombstonedSnapshot(snapshot, without: [deleted])
        }
        for _ in 0..<40 {
            let query = Self.query(&random)
            let unit = random.oneIn(4) ? 1_000_000_000 : Self.minute
            let start = Int64.random(in: 0...200, using: &random) * unit
            let isInstant = random.oneIn(3)
            let step = Int64.random(in: 1...9, using: &random) * unit
            var answers: [MetricOutcome] = []
            for plain in [false, true] {
                if isInstant {
                    let request = InstantQueryRequest(query: query, time: start, plain: plain)
                    guard case .vector(let samples) = try await EngineHarness.engine().runInstant(request, over: snapshot).0 else {
                        throw UnexpectedCase()
                    }
                    answers.append(MetricOutcome(texts: samples.map { "\($0.labels)" }, values: samples.map(\.value)))
                } else {
                    let request = MetricQueryRequest(query: query, start: start, end: start + 40 * step, step: step, plain: plain)
                    answers.append(await EngineHarness.answer(request, over: snapshot))
                }
            }
            #expect(answers[0] == answers[1], "seed \(seed), \(Query.metric(query)) from \(start) step \(step), instant: \(isInstant)")
        }
        try store.close()
    }

    @Test func `blocks within one step are counted from the segment index`() async throws {
        var entries = EntryColumns()
        for row in 1...100 { entries.append(time: Int64(row) * 7 * Self.minute, line: "line") }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .metric(let query) = try Query(parsing: #"sum(count_over_time({app="a"}[7d]))"#) else { throw UnexpectedCase() }
        let plan = try QueryPlan(InstantQueryRequest(query: query, time: 30 * Self.hour + 1))
        let (outcome, statistics) = await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"))
        #expect(outcome.values == [100] && statistics.blocksRead == 0)
        try store.close()
    }

    @Test func `whole minutes take no block`() async throws {
        var entries = EntryColumns()
        for row in 0..<3000 { entries.append(time: Int64(row) * 1_000_000_000, line: "line") }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .metric(let query) = try Query(parsing: #"sum(count_over_time({app="a"}[5m]))"#) else { throw UnexpectedCase() }
        let request = MetricQueryRequest(query: query, start: 0, end: Self.hour, step: 5 * Self.minute)
        let (_, statistics) = try await EngineHarness.engine().run(QueryPlan(request), over: store.snapshot(tenant: "t"))
        #expect(statistics.blocksRead == 0 && statistics.linesProcessed == 3000 && statistics.linesAfterFilters == 3000)
        try store.close()
    }
}
