import LogEngine
import LogModel
import LogQL
import LogScan
import LogSegments
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// Blocks within one step are read without their timestamps.
struct StepTimesTests {
    private static let second: Int64 = 1_000_000_000
    private static let start = 1_768_435_200 * second
    private static let aggregations = [
        "count_over_time(@ |= `n` #)", "bytes_over_time(@ #)", "count_over_time(@ |= `:01:` #)", "count_over_time(@ |~ `:0[12]:.5` #)",
        "sum by (at) (count_over_time(@ | json #))", "sum by (at) (count_over_time(@ | logfmt | at =~ `.*5.*` #))",
        "sum by (seen) (count_over_time(@ #))", "sum(count_over_time(@ | search `:01:` #))", "sum(count_over_time(@ |~ `at.*2.*n` #))",
        "max_over_time(@ | json | __error__=`` | unwrap n #) by ()", "last_over_time(@ | json | __error__=`` | unwrap n #) by (app)",
        "first_over_time(@ | json | __error__=`` | unwrap n #) by (app)", "sum(count_over_time(@ | json | drop __error__ | distinct n #))",
        "sum by (t) (count_over_time(@ | label_format t=`{{ __timestamp__ | unixEpoch }}` #))",
    ]

    /// Lines and metadata repeat the timestamp, so their columns are stored relative to it.
    private static func stream(_ name: Int, kind: Int, from first: Int, hasMetadata: Bool) -> StreamBatch {
        var entries = EntryColumns()
        for row in first..<first + 60 {
            let clock = "00:0\(row / 60):\(row % 60 / 10)\(row % 10)"
            let lines = [
                #"{"at":"2026-01-15T\#(clock)Z","n":\#(row * 7 % 50)}"#, "at=\(clock) n=\(row)",
                #"{"at":"2026-01-15T\#(clock)Z","key\#(row % 29)":1,"n":\#(row)}"#,
            ]
            let metadata = hasMetadata ? [Label("seen", "2026-01-15T\(clock)Z")] : []
            entries.append(time: start + Int64(row) * second, line: lines[kind], metadata: metadata)
        }
        return StreamBatch(labels: Labels([Label("app", "\(name)")]), entries: entries)
    }

    private static func open(_ folder: TemporaryFolder) throws -> LogStore {
        var options = StorageOptions()
        (options.segments.blockEncoding, options.segments.blockRowsMax, options.diskReserveBytes) = (.columns, 45, 0)
        return try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
    }

    private static func query(_ aggregation: String, range: String) throws -> MetricQuery {
        let text = aggregation.map { $0 == "@" ? "{app=~`.+`}" : $0 == "#" ? range : String($0) }.joined()
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        return query
    }

    @Test(arguments: SeededRandom.rounds(12)) func `results equal those of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        let hasMetadata = random.oneIn(2)
        for _ in 0..<2 {
            // Streams overlap in time at random, and then have duplicates.
            let batches = (0..<3).map { Self.stream($0, kind: $0, from: Int.random(in: 0...180, using: &random), hasMetadata: hasMetadata) }
            try await store.append(batches, tenant: "t")
            try await store.flush()
        }
        var snapshot: any LogSnapshot = store.snapshot(tenant: "t")
        if random.oneIn(4) {
            let time = TimeRange(start: Self.start + 70 * Self.second, end: Self.start + 140 * Self.second)
            let deleted = try Tombstone(LogQuery(matchers: [Matcher("app", .equal, "0")], stages: []), time: time)
            snapshot = TombstonedSnapshot(snapshot, without: [deleted])
        }
        for aggregation in Self.aggregations {
            let step = Int64.random(in: 40...400, using: &random)
            let range = random.oneIn(2) ? step : Int64.random(in: 40...400, using: &random)
            let query = try Self.query(aggregation, range: "[\(range)s]" + (random.oneIn(3) ? " offset 17s" : ""))
            let first = Self.start + Int64.random(in: 0...300, using: &random) * Self.second
            var outcomes: [MetricOutcome] = []
            for plain in [false, true] {
                let request = MetricQueryRequest(
                    query: query, start: first, end: first + 3 * step * Self.second, step: step * Self.second, plain: plain)
                outcomes.append(await EngineHarness.answer(request, over: snapshot))
            }
            #expect(outcomes[0] == outcomes[1], "seed \(seed), \(Query.metric(query)) from \(first) step \(step)")
        }
        try store.close()
    }

    @Test func `timestamps are read only where a window ends or a column needs them`() async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        try await store.append([Self.stream(0, kind: 0, from: 0, hasMetadata: false)], tenant: "t")
        try await store.flush()
        func bytesRead(_ aggregation: String, range: String, expecting count: Double) async throws -> Int {
            let request = InstantQueryRequest(query: try Self.query(aggregation, range: range), time: Self.start + 60 * Self.second)
            let (outcome, statistics) = await EngineHarness.outcome(try QueryPlan(request), over: store.snapshot(tenant: "t"))
            #expect(outcome.values == [count])
            return statistics.compressedBytesRead
        }
        let filtered = "count_over_time(@ |= `{` #)"
        let whole = try await bytesRead(filtered, range: "[5m]", expecting: 60)
        let cut = try await bytesRead(filtered, range: "[55s]", expecting: 54)
        #expect(whole < cut)
        _ = try await bytesRead("count_over_time(@ |= `00:00:1` #)", range: "[5m]", expecting: 10)
        try store.close()
    }
}
