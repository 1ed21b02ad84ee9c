import LogEngine
import LogModel
import LogQL
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// Queries on structured metadata, over a store that reads columns of it and row by row: the answers are the same.
struct StoredMetadataTests {
    private static let names = ["trace", "pod", "severity", "size", "took", "app", "pod_extracted"]
    private static let asked = ["trace", "pod", "pod", "severity", "severity", "size", "took", "app", "env", "pod_extracted", "nosuch"]

    private static func value(_ name: String, _ random: inout SeededRandom) -> String {
        switch name {
        case "trace": return random.oneIn(4) ? "0123456789abcdef" : String(UInt64.random(in: 0...999, using: &random), radix: 16)
        case "severity": return ["info", "info", "info", "warn", "error", ""].randomElement(using: &random)!
        case "size": return random.oneIn(9) ? "4KB" : "\(Int.random(in: 0...2000, using: &random))"
        case "took": return random.oneIn(9) ? "oops" : "\(Int.random(in: 1...900, using: &random))ms"
        default:
            return random.oneIn(9)
                ? ["é\u{1}", "a b", "p=1", "\u{2}"].randomElement(using: &random)! : "p\(Int.random(in: 0...5, using: &random))"
        }
    }

    /// Mostly rows as one client sends them; some streams have a label that metadata has as well.
    private static func batches(_ random: inout SeededRandom) -> [StreamBatch] {
        (0..<Int.random(in: 1...3, using: &random)).map { number in
            var entries = EntryColumns()
            let used = names.filter { _ in random.oneIn(2) }
            let isOdd = random.oneIn(3)
            for row in 0..<Int.random(in: 10...300, using: &random) {
                let some = isOdd && random.oneIn(5) ? names.filter { _ in random.oneIn(3) } : used
                let pod = Int.random(in: 0...5, using: &random)
                entries.append(
                    time: Int64(row * 4 + number) * 1_000_000, line: random.oneIn(3) ? "pod=q\(pod) size=\(row)" : "a line \(row)",
                    metadata: some.sorted().map { Label($0, value($0, &random)) })
            }
            return StreamBatch(
                labels: Labels([Label("app", "\(number)")] + (random.oneIn(5) ? [Label("pod", "p1")] : [])), entries: entries)
        }
    }

    private static func filter(_ random: inout SeededRandom, depth: Int = 2) -> LabelFilter {
        let name = asked.randomElement(using: &random)!
        let comparison = [LabelFilter.Comparison.equal, .notEqual, .greater, .lessOrEqual].randomElement(using: &random)!
        switch Int.random(in: 0..<10, using: &random) {
        case 0 where depth > 0: return .and(filter(&random, depth: depth - 1), filter(&random, depth: depth - 1))
        case 1 where depth > 0: return .or(filter(&random, depth: depth - 1), filter(&random, depth: depth - 1))
        case 2: return .duration(name: "took", comparison, 300_000_000)
        case 3: return .bytes(name: "size", comparison, 1000)
        case 4: return .number(name: random.oneIn(3) ? name : "size", comparison, 500)
        default:
            let operation = [Matcher.Operation.equal, .equal, .notEqual, .matches, .notMatches].randomElement(using: &random)!
            return .string(
                Matcher(name, operation, random.oneIn(5) ? ["", "p[12]", ".+"].randomElement(using: &random)! : value(name, &random)))
        }
    }

    private static func stages(_ random: inout SeededRandom) -> [Stage] {
        var stages: [Stage] = []
        if random.oneIn(4) { stages.append(.lineFilter(LineFilter(operation: .contains, alternatives: [.text(Array("1".utf8))]))) }
        if random.oneIn(4) { stages.append(.logfmt(LogfmtStage(strict: false, keepEmpty: random.oneIn(2)))) }
        if random.oneIn(6) { stages.append(.drop([LabelSelection(name: asked.randomElement(using: &random)!)])) }
        if random.oneIn(6) { stages.append(StoredColumnsTests.copy(asked, &random)) }
        for _ in 0..<Int.random(in: 0...2, using: &random) { stages.append(.labelFilter(filter(&random))) }
        if random.oneIn(6) {
            stages.append(.keep([LabelSelection(name: "app"), LabelSelection(name: asked.randomElement(using: &random)!)]))
        }
        if random.oneIn(6) { stages.append(.logfmt(LogfmtStage(strict: false, keepEmpty: false))) }
        if random.oneIn(3) { stages.append(.labelFilter(filter(&random))) }
        return stages
    }

    private static func metric(_ random: inout SeededRandom) -> MetricQuery {
        let operation = [RangeAggregation.Operation.countOverTime, .countOverTime, .rate, .bytesOverTime, .sumOverTime, .maxOverTime]
            .randomElement(using: &random)!
        let grouping = Grouping(
            without: random.oneIn(5), labels: (0..<Int.random(in: 0...2, using: &random)).map { _ in asked.randomElement(using: &random)! })
        var stages = stages(&random)
        if random.oneIn(2) { stages.append(.labelFilter(.string(Matcher("__error__", .equal, "")))) }
        let inner = MetricQuery.range(
            RangeAggregation(
                operation: operation, parameter: nil, log: LogQuery(matchers: [Matcher("app", .matches, ".+")], stages: stages),
                unwrap: operation.needsUnwrap
                    ? Unwrap(
                        label: "size", conversion: random.oneIn(3) ? .bytes : .none, filters: [.string(Matcher("__error__", .equal, ""))])
                    : nil,
                range: Int64.random(in: 1...200, using: &random) * 1_000_000, offset: random.oneIn(5) ? 30_000_000 : 0, grouping: nil))
        if random.oneIn(5) { return inner }
        return .vector(VectorAggregation(operation: random.oneIn(4) ? .max : .sum, grouping: grouping, inner: inner))
    }

    @Test(arguments: SeededRandom.rounds(60)) func `columns of metadata answer as rows do`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for _ in 0..<Int.random(in: 1...2, using: &random) {
            try await store.append(Self.batches(&random), tenant: "t")
            if !random.oneIn(4) { try await store.flush() }
        }
        let snapshot = store.snapshot(tenant: "t")
        let engine = EngineHarness.engine()
        for _ in 0..<40 {
            var request = LogQueryRequest(
                query: LogQuery(matchers: [Matcher("app", .matches, ".+")], stages: Self.stages(&random)),
                time: random.oneIn(2) ? .all : TimeRange(start: 40_000_000, end: 500_000_000),
                limit: random.oneIn(3) ? Int.random(in: 1...90, using: &random) : 100_000,
                direction: random.oneIn(2) ? .forward : .backward,
                categorizeLabels: random.oneIn(2))
            var answers: [QueryResult] = []
            for plain in [false, true] {
                request.plain = plain
                answers.append(try await engine.runLog(request, over: snapshot).0)
            }
            guard case .streams(let quick) = answers[0], case .streams(let rows) = answers[1] else { throw UnexpectedCase() }
            #expect(quick == rows, "\(Query.log(request.query))")

            let metric = Self.metric(&random)
            let step = Int64.random(in: 1...100, using: &random) * 1_000_000
            var numbers: [MetricOutcome] = []
            for plain in [false, true] {
                let request = MetricQueryRequest(query: metric, start: 0, end: 1_200_000_000, step: step, plain: plain)
                numbers.append(await EngineHarness.answer(request, over: snapshot))
            }
            #expect(numbers[0] == numbers[1], "\(Query.metric(metric))")
        }
        try store.close()
    }

    @Test(arguments: [(#"| trace!="""#, 300), (#"| trace=~"t.+" | logfmt"#, 300), (#"| trace!="t1" | trace!~"t2.*""#, 316)])
    func `a filter on unique metadata is not evaluated for each value`(stages: String, rows: Int) async throws {
        var entries = EntryColumns()
        for row in 0..<Int64(400) { entries.append(time: row + 1, line: "a=b", metadata: row % 4 == 0 ? [] : [Label("trace", "t\(row)")]) }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .metric(let query) = try Query(parsing: "sum(count_over_time({app=`a`} \(stages) [1s]))") else { throw UnexpectedCase() }
        let plan = try QueryPlan(InstantQueryRequest(query: query, time: 1000))
        let (outcome, statistics) = await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"))
        #expect(outcome.values == [Double(rows)])
        #expect(statistics.evaluations <= 4, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [
        (Matcher("pod", .equal, "p\u{FFFD}"), 50), (Matcher("pod", .notEqual, "p\u{FFFD}"), 50), (Matcher("pod", .matches, "p."), 100),
        (Matcher("pod", .notMatches, "p."), 0),
    ])
    func `bytes that are no text are filtered as they are shown`(matcher: Matcher, rows: Int) async throws {
        var entries = EntryColumns()
        for row in 0..<100 {
            let value: [UInt8] = row % 2 == 0 ? [0x70, 0x31] : [0x70, 0xFF]
            let metadata = [3] + Array("pod".utf8) + [2] + value
            Array("line".utf8).withUnsafeBytes { line in
                metadata.withUnsafeBytes { entries.append(time: Int64(row), line: line, metadata: $0) }
            }
        }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let query = LogQuery(matchers: [Matcher("app", .equal, "a")], stages: [.labelFilter(.string(matcher))])
        for plain in [false, true] {
            let request = LogQueryRequest(query: query, time: .all, limit: 1000, plain: plain)
            guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: store.snapshot(tenant: "t")).0 else {
                throw UnexpectedCase()
            }
            #expect(streams.reduce(0) { $0 + $1.entries.count } == rows, "plain: \(plain)")
        }
        try store.close()
    }
}
