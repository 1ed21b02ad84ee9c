import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Equivalent spellings of a query cost the same, by counters.
struct SpellingTests {
    private enum Format: CaseIterable { case logfmt, json, irregularJSON }

    private static func store(_ format: Format, _ folder: TemporaryFolder, _ random: inout SeededRandom) async throws -> LogStore {
        var entries = EntryColumns()
        for row in 0..<1500 {
            var pairs = [
                ("method", ["get", "put", "post"].randomElement(using: &random)!), ("status", random.oneIn(20) ? "500" : "200"),
                ("id", String(random.next(), radix: 16)), ("user", "u\(random.next() % 300)"), ("msg", "step-\(row % 40)-done"),
            ]
            if format == .irregularJSON {
                pairs = (pairs + (0..<9).filter { _ in random.oneIn(2) }.map { ("k\($0)", "v") }).shuffled(using: &random)
            }
            let line =
                format == .logfmt
                ? pairs.map { "\($0)=\($1)" }.joined(separator: " ")
                : "{" + pairs.map { #""\#($0)":"\#($1)""# }.joined(separator: ",") + "}"
            entries.append(
                time: Int64(row + 1) * 1_000_000, line: line, metadata: [Label("detected_level", random.oneIn(4) ? "warn" : "info")])
        }
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        return store
    }

    /// - Parameter unread: stages that do not change the result of this query.
    private static func respelled(_ parser: String, _ filters: [String], unread: [String], _ random: inout SeededRandom) -> String {
        var stages = [parser]
        for filter in filters.shuffled(using: &random) {
            stages.insert(
                filter,
                at: Int.random(in: (filter.contains("status") ? stages.firstIndex(of: parser)! + 1 : 0)...stages.count, using: &random))
        }
        let noOps = [#"|= """#, #"|~ ".*""#, #"|~ "(?i)""#, #"|~ "(?i).*""#, #"| user=~".*""#, #"| detected_level=~".*""#]
        for _ in 0..<Int.random(in: 1...3, using: &random) {
            stages.insert(noOps.randomElement(using: &random)!, at: Int.random(in: 0...stages.count, using: &random))
        }
        for stage in unread where random.oneIn(2) {
            let first = stage.hasPrefix("| line_format") ? stages.count : stages.firstIndex(of: parser)! + 1
            stages.insert(stage, at: Int.random(in: first...stages.count, using: &random))
        }
        return stages.joined(separator: " ")
    }

    @Test(arguments: SeededRandom.rounds(9)) func `no-ops, order and unread stages change neither result nor cost`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let (format, folder) = (Format.allCases[Int(seed % 3)], TemporaryFolder())
        let store = try await Self.store(format, folder, &random)
        let parser = format == .logfmt ? "| logfmt" : "| json"
        let dropsErrors = "| drop __error__, __error_details__"
        for _ in 0..<20 {
            let filters = [#"| status="500""#, #"| detected_level="warn""#, #"|= "step-1""#].filter { _ in random.oneIn(2) }
            let isMetric = !random.oneIn(4)
            let wrapper = ["sum by (method) (count_over_time(# [1m]))", "sum(rate(# [1m]))"].randomElement(using: &random)!
            let unread = [
                parser, dropsErrors, "| drop user, id", "| label_format who=user", "| label_format short=`{{ .id | trunc 4 }}`",
                #"| line_format "{{.msg}} {{.id}}""#,
            ]
            let other = Self.respelled(parser, filters, unread: isMetric ? unread : [dropsErrors], &random)
            var runs: [(outcome: MetricOutcome, statistics: QueryStatistics)] = []
            for stages in [([parser] + filters).joined(separator: " "), other] {
                let log = #"{app="a"} "# + stages
                let plan =
                    switch try Query(parsing: isMetric ? wrapper.replacing("#", with: log) : log) {
                    case .log(let log): try QueryPlan(LogQueryRequest(query: log, time: .all, limit: 5000))
                    case .metric(let metric):
                        try QueryPlan(MetricQueryRequest(query: metric, start: 0, end: 2_000_000_000, step: 1_000_000_000))
                    }
                runs.append(await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t")))
            }
            let (base, found) = (runs[0].statistics, runs[1].statistics)
            let comment = Comment(rawValue: ([other] + base.explanation + found.explanation).joined(separator: "\n"))
            #expect(runs[0].outcome == runs[1].outcome && !runs[0].outcome.texts.isEmpty, comment)
            #expect(found.bytesRendered <= base.bytesRendered * 3 / 2 + 500, comment)
            #expect(found.evaluations <= base.evaluations * 3 / 2 + 20, comment)
            if isMetric { #expect(found.evaluations <= 40, comment) }
        }
        try store.close()
    }

    @Test func `explain names the steps and what each has pruned`() async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try await Self.store(.json, folder, &random)
        let text = #"sum by (method) (count_over_time({app="a"} |~ ".*" |= "step-7-" | json | label_format who=user | status="500" [1m]))"#
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let plan = try QueryPlan(InstantQueryRequest(query: query, time: 2_000_000_000))
        let lines = try await EngineHarness.engine().run(plan, over: store.snapshot(tenant: "t"), explains: true).1.explanation
        for expected in [
            #"line filters |= "step-7-": 1462 rows pruned"#, #"field filters status="500""#, #"remove-no-ops: |~ ".*""#,
            "remove-unread: | label_format",
        ] {
            #expect(lines.contains { $0.contains(expected) }, "\(expected) in \(lines)")
        }
        try store.close()
    }
}
