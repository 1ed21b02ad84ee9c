import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Range aggregations without `by`, whose series have all stored labels but only the parsed ones that their stages name.
struct UngroupedRangeTests {
    private static let parsers = [
        "| pattern `<_> ip=<ip> took=<took> <_>`", #"| regexp `ip=(?P<ip>\S+) took=(?P<took>\d+)`"#, "| logfmt ip, took",
        "| logfmt --strict ip, took", #"| json ip="ip", took="took""#,
    ]
    private static let stages = [
        "", "", #"| ip!="a1""#, "| took > 3", #"| pod!="p1""#, "| drop pod", "| label_format app=ip", "| drop __error__",
        #"| __error__="""#,
    ]
    private static let shapes = [
        "count_over_time(X [50ms])", "count by (ip) (bytes_over_time(X [50ms]))", "sum without (ip) (rate(X [50ms]))",
        #"avg_over_time(X | unwrap took | __error__="" [50ms])"#, #"max by (took) (last_over_time(X | unwrap took | __error__="" [50ms]))"#,
        #"stddev_over_time(X | unwrap took | __error__="" [50ms]) without (pod)"#,
    ]

    private static func fill(_ store: LogStore, isPlain: Bool, _ random: inout SeededRandom) async throws {
        for stream in 0..<2 {
            var entries = EntryColumns()
            let metadataName = !isPlain && random.oneIn(2) ? ["pod", "pod", "ip", "took"].randomElement(using: &random) : nil
            for row in 0..<150 {
                let (id, ip, took) = (random.next(), "a\(random.next() % 3)", random.next() % 9)
                var line = "id=\(id) ip=\(ip) took=\(took) end=1"
                if !isPlain && row % 3 == 0 { line = #"{"id":"\#(id)","ip":"\#(ip)","took":\#(took)}"# }
                if !isPlain && random.oneIn(30) { line = #"id=1 ip="a took=x end"# }
                let metadata = metadataName.map { [Label($0, $0 == "took" ? "\(row % 2)" : "p\(row % 3)")] } ?? []
                entries.append(time: Int64(2 * row + stream) * 500_000, line: line, metadata: random.oneIn(4) ? [] : metadata)
            }
            let own = !isPlain && random.oneIn(3) ? [Label(random.oneIn(2) ? "ip" : "took", "7")] : []
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(stream)")] + own), entries: entries)], tenant: "t")
        }
        try await store.flush()
    }

    private static func run(_ text: String, plain: Bool, _ store: LogStore) async throws -> (
        outcome: MetricOutcome, statistics: QueryStatistics
    ) {
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let plan = try QueryPlan(MetricQueryRequest(query: query, start: 0, end: 200_000_000, step: 50_000_000, plain: plain))
        return await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"))
    }

    @Test(arguments: SeededRandom.rounds(48)) func `series equal those of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.fill(store, isPlain: false, &random)
        for _ in 0..<20 {
            let log = #"{app=~".+"} \#(Self.parsers.randomElement(using: &random)!) \#(Self.stages.randomElement(using: &random)!)"#
            let text = Self.shapes.randomElement(using: &random)!.replacing("X", with: log)
            let (quick, plain) = (try await Self.run(text, plain: false, store), try await Self.run(text, plain: true, store))
            #expect(quick.outcome == plain.outcome, "seed \(seed), \(text)")
        }
        try store.close()
    }

    @Test(arguments: parsers.prefix(3)) func `lines are parsed once for each value of their labels`(parser: String) async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.fill(store, isPlain: true, &random)
        let (outcome, statistics) = try await Self.run(#"avg_over_time({app=~".+"} \#(parser) | unwrap took [50ms])"#, plain: false, store)
        #expect(outcome.texts.count == 6 && statistics.evaluations == 6, "\(statistics.explanation)")
        try store.close()
    }
}
