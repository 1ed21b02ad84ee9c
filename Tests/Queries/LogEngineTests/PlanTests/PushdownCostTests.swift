import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Pushdowns that survive awkward streams and spellings: the result is that of plain mode, and the counters stay low.
struct PushdownCostTests {
    private static let rows = 300

    /// One block with a stream for each label set.
    private static func store(_ streams: [[Label]], _ folder: TemporaryFolder) async throws -> LogStore {
        var random = SeededRandom(seed: 1)
        let batches = streams.enumerated().map { number, labels in
            var entries = EntryColumns()
            for row in 0..<(number == 0 ? rows : 5) {
                let level = row % 100 == 1 ? "error" : "info"
                let line = #"{"level":"\#(level)","status":\#(200 + row % 4 * 100),"id":"\#(String(random.next(), radix: 16))"}"#
                entries.append(time: Int64(row * 16 + number + 1) * 100_000, line: line, metadata: [Label("zone", "z\(row % 100)")])
            }
            return StreamBatch(labels: Labels([Label("app", "a")] + labels), entries: entries)
        }
        let store = try StoredColumnsTests.open(folder)
        try await store.append(batches, tenant: "t")
        try await store.flush()
        return store
    }

    /// Compares the result with that of plain mode.
    static func run(_ text: String, _ store: LogStore) async throws -> QueryStatistics {
        var runs: [(outcome: MetricOutcome, statistics: QueryStatistics)] = []
        for plain in [false, true] {
            let passes = plain ? [] : Set(PlanPass.allCases)
            let plan =
                switch try Query(parsing: text) {
                case .log(let log): try QueryPlan(LogQueryRequest(query: log, time: .all, limit: 5000), passes: passes)
                case .metric(let metric):
                    try QueryPlan(MetricQueryRequest(query: metric, start: 0, end: 1_000_000_000, step: 1_000_000_000), passes: passes)
                }
            runs.append(await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t")))
        }
        #expect(runs[0].outcome == runs[1].outcome && runs[0].statistics.linesAfterFilters > 0, "\(text)")
        return runs[0].statistics
    }

    @Test(arguments: [
        #"{app="a"} | json | level="error""#, #"{app="a"} | zone="z1""#, #"{app="a"} | json | app="a" | level="error" | status >= 300"#,
        #"sum by (status) (count_over_time({app="a"} | json | level="error" [1s]))"#,
        #"sum(sum_over_time({app="a"} | json | unwrap status [1s]))"#,
    ])
    func `a stream label with the name of a field costs only its own stream the pushdown`(text: String) async throws {
        let folder = TemporaryFolder()
        let awkward = [
            [Label("level", "error")], [Label("level", "info")], [Label("zone", "z1")], [Label("status", "7")],
            [Label("level", "error"), Label("status", "500")],
        ]
        let store = try await Self.store([[]] + awkward, folder)
        let statistics = try await Self.run(text, store)
        #expect(statistics.evaluations < 40 && statistics.bytesRendered < 3000, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [
        #"sum by (status) (rate({app="a"} | json [1s]) * 60)"#, #"sum(2 * count_over_time({app="a"} | json [1s]) / -4)"#,
        #"sum by (class) (label_replace(count_over_time({app="a"} | json [1s]), "class", "${1}xx", "status", "(.).."))"#,
        #"max by (level) (max_over_time({app="a"} | json | unwrap status [1s]) / 1000)"#,
        #"sum(count_over_time({app="a"} | json | line_format "{{.level}} {{.status}}" |= "error" != "500" [1s]))"#,
        #"sum by (level) (sum by (level, id) (count_over_time({app="a"} | json [1s]) > 0))"#,
        #"sum by (level) (sum_over_time({app="a"} | json | label_format n=`{{ len .id }}` | unwrap n [1s]))"#,
        #"sum by (status) (count_over_time({app="a"} | json [1s]) or vector(0))"#,
        #"max(max_over_time({app="a"} | json | unwrap status [1s]) or on () vector(999))"#,
        #"count(count by (status) (count_over_time({app="a"} | json [1s])))"#,
        #"max by (level) (1 + max_over_time({app="a"} | json | unwrap status [1s]) > 300)"#,
        #"sum(count_over_time({app="a"} | line_format "{{.app}}" |~ "^a$" [1s]))"#,
    ])
    func `operators inside an aggregation and filters on a formatted line run once per distinct value`(text: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store([[]], folder)
        let statistics = try await Self.run(text, store)
        #expect(statistics.evaluations < 20, "\(statistics.explanation)")
        try store.close()
    }
}
