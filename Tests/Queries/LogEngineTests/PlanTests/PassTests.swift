import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogSegments

/// Any subset of the passes, over any layout of the same rows, gives the result of plain mode.
struct PassTests {
    private static let selector = [Matcher("app", .matches, ".+")]
    private static let names = ["status", "level", "took", "a_b", "a_status", "trace", "m1", "z"]
    #if DEBUG
        private static let rounds = 10
    #else
        private static let rounds = 150
    #endif
    private static let all = Set(PlanPass.allCases)

    private static func stages(_ random: inout SeededRandom, isJSON: Bool) -> [Stage] {
        var stages = [StoredColumnsTests.parser(&random, isJSON: isJSON)]
        if random.oneIn(5) { stages.append(stages[0]) }
        if random.oneIn(5) { stages += (0..<2).map { _ in .json(StoredColumnsTests.expressions(&random)) } }
        if isJSON && random.oneIn(8) { stages = names.prefix(3).map { .json([LabelExtraction(name: $0, path: $0)]) } }
        if random.oneIn(3) { stages.append(.logfmt(LogfmtStage(strict: false, keepEmpty: false))) }
        if random.oneIn(3) { stages.append(.drop([LabelSelection(name: "__error__"), LabelSelection(name: "__error_details__")])) }
        if random.oneIn(2) { stages.append(.labelFilter(StoredColumnsTests.filter(&random))) }
        for _ in 0..<Int.random(in: 0...3, using: &random) {
            let name = names.randomElement(using: &random)!
            let stage: Stage =
                switch Int.random(in: 0..<8, using: &random) {
                case 0: .labelFormat([LabelFormat(name: names.randomElement(using: &random)!, source: .template("{{.\(name) | upper}}"))])
                case 1: StoredColumnsTests.copy(names, &random)
                case 2: .labelFilter(.string(Matcher(name, .matches, [".*", ".+", "1", ".*rr.*"].randomElement(using: &random)!)))
                case 3: random.oneIn(2) ? .drop([LabelSelection(name: name)]) : .keep([LabelSelection(name: name)])
                case 4:
                    .lineFilter(
                        LineFilter(operation: .contains, alternatives: [.text(Array(#"":500,"k"#.utf8.dropLast(Int(random.next() % 4))))]))
                case 5: .labelFilter(StoredColumnsTests.filter(&random))
                default: RandomFilters.stage(&random)
                }
            stages.insert(stage, at: Int.random(in: 0...stages.count, using: &random))
        }
        if random.oneIn(5) { stages += RandomFilters.formattedLineFilter(names, &random) }
        return stages
    }

    private static func query(_ random: inout SeededRandom, isJSON: Bool) -> Query {
        var log = LogQuery(matchers: selector, stages: stages(&random, isJSON: isJSON))
        if random.oneIn(3) { return .log(log) }
        let noError = LabelFilter.string(Matcher("__error__", .equal, ""))
        if random.oneIn(2) { log.stages.append(.labelFilter(noError)) }
        let operation = [RangeAggregation.Operation.countOverTime, .countOverTime, .bytesOverTime, .sumOverTime, .maxOverTime]
            .randomElement(using: &random)!
        let unwrap = operation.needsUnwrap ? Unwrap(label: "status", conversion: .none, filters: [noError]) : nil
        let grouping = Grouping(
            without: random.oneIn(10), labels: (0..<random.next() % 3).map { _ in names.randomElement(using: &random)! })
        var inner = MetricQuery.range(RangeAggregation(operation: operation, log: log, unwrap: unwrap, range: 50_000_000))
        if random.oneIn(3) { inner = RandomOperators.around(inner, names: names, &random) }
        let outer = [VectorAggregation.Operation.sum, .sum, .sum, .sum, .max, .count].randomElement(using: &random)!
        let sum = MetricQuery.vector(VectorAggregation(operation: outer, grouping: grouping, inner: inner))
        return .metric(random.oneIn(5) ? .vector(VectorAggregation(operation: .topk, parameter: 2, grouping: nil, inner: sum)) : sum)
    }

    private static func outcome(_ query: Query, _ passes: Set<PlanPass>, _ snapshot: any LogSnapshot) async throws -> MetricOutcome {
        let plan =
            switch query {
            case .log(let log): try QueryPlan(LogQueryRequest(query: log, time: .all, limit: 90), passes: passes)
            case .metric(let metric):
                try QueryPlan(MetricQueryRequest(query: metric, start: 0, end: 400_000_000, step: 60_000_000), passes: passes)
            }
        return await EngineHarness.outcome(plan, over: snapshot).outcome
    }

    private static func batches(_ random: inout SeededRandom) -> (batches: [StreamBatch], isJSON: Bool) {
        if random.oneIn(2) { return (IrregularLines.batches(&random), true) }
        let isJSON = random.oneIn(2)
        return (StoredColumnsTests.batches(&random, isJSON: isJSON), isJSON)
    }

    @Test(arguments: SeededRandom.rounds(Self.rounds)) func `each pass alone, any subset and all agree with plain mode`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        let (batches, isJSON) = Self.batches(&random)
        try await store.append(batches, tenant: "t")
        // The head is the reference: it has the lines as they were sent.
        let head = store.snapshot(tenant: "t")
        try await store.flush()
        let stored = store.snapshot(tenant: "t")
        for number in 0..<PlanPass.allCases.count {
            let query = Self.query(&random, isJSON: isJSON)
            let plain = try await Self.outcome(query, [], head)
            let alone: Set = [PlanPass.allCases[number % PlanPass.allCases.count]]
            for passes in [Self.all, alone, Set(PlanPass.allCases.filter { _ in !random.oneIn(4) })] {
                #expect(try await Self.outcome(query, passes, stored) == plain, "\(query), without \(Self.all.subtracting(passes))")
            }
            #expect(try await Self.outcome(query, Self.all, head) == plain, "\(query), unflushed")
        }
        try store.close()
    }

    @Test(arguments: SeededRandom.rounds(Self.rounds / 5)) func `unflushed rows give the same results as flushed ones`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        var options = StorageOptions()
        (options.diskReserveBytes, options.segments.blockBytes) = (0, 8000)
        options.flushThreads = 1 + Int(seed % 4)
        let store = try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
        let (batches, isJSON) = Self.batches(&random)
        let queries = (0..<8).map { _ in Self.query(&random, isJSON: isJSON) }
        // The second copy of a stream is a retried push.
        for batch in batches + [batches[0]] {
            try await store.append([batch], tenant: "t")
            for query in queries {
                let snapshot = store.snapshot(tenant: "t")
                #expect(try await Self.outcome(query, Self.all, snapshot) == Self.outcome(query, [], snapshot), "\(query)")
            }
        }
        let everything = LogQueryRequest(query: LogQuery(matchers: Self.selector), time: .all, limit: 5000)
        let statistics = try await EngineHarness.engine().runLog(everything, over: store.snapshot(tenant: "t")).1
        #expect(store.metrics.segments == 0)
        #expect(statistics.entriesReturned == batches.reduce(0) { $0 + $1.entries.count })
        let unflushed = store.snapshot(tenant: "t")
        try await store.flush()
        for query in queries + [.log(everything.query)] {
            #expect(try await Self.outcome(query, Self.all, unflushed) == Self.outcome(query, [], store.snapshot(tenant: "t")), "\(query)")
        }
        try store.close()
    }

    @Test(arguments: SeededRandom.rounds(4)) func `time slices merge into the result of one scan`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        let hour = 3600 * Timestamp.nanosecondsPerSecond
        let start = 20_000 * 24 * hour
        for day in Int64(0)..<4 {
            var entries = EntryColumns()
            // With rows exactly on the border of two slices.
            for step in Int64(0)..<24 where step == 0 || !random.oneIn(4) {
                entries.append(time: start + (day * 24 + step) * hour, line: "user=u\(random.next() % 5) n=\(random.next() % 100)")
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
            if day < 3 { try await store.flush() }
        }
        let functions =
            ["sum", "avg", "min", "stddev", "first", "last"].map { "\($0)_over_time(" } + ["quantile_over_time(0.7, ", "rate_counter("]
        let texts =
            functions.map { $0 + #"{app="a"} | logfmt | unwrap n [30h])"# } + [
                #"{app="a"} |= "u1""#, #"sum(count_over_time({app="a"} [7h]))"#,
                #"topk(2, sum by (user) (count_over_time({app="a"} | logfmt [50h] offset 1h)))"#,
            ]
        for text in texts {
            let plan =
                switch try Query(parsing: text) {
                case .log(let log):
                    try QueryPlan(LogQueryRequest(query: log, time: TimeRange(start: start, end: start + 99 * hour), limit: 60))
                case .metric(let metric):
                    try QueryPlan(MetricQueryRequest(query: metric, start: start, end: start + 99 * hour, step: 3 * hour))
                }
            var limits = QueryLimits()
            limits.sliceBytes = 1
            let sliced = await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"), limits: limits)
            #expect(await sliced.outcome == EngineHarness.outcome(plan, over: store.snapshot(tenant: "t")).outcome, "\(text)")
            #expect(sliced.statistics.explanation.contains { $0.contains(/in [2-9] time slices/) }, "\(sliced.statistics.explanation)")
        }
        try store.close()
    }
}
