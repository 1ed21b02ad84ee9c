import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// `sort`, `distinct`, `in` and `approx_count_distinct` over segments and heads, against a model that works on the generated values.
struct WholeRangeModelTests {
    private struct Row {
        var time: Timestamp
        var line: String
        var app: Int
        var user: String?
        var zone: String
        var trace: String
        /// Seconds.
        var took: Double?
        var isFailure: Bool
    }

    private static let second = EngineHarness.second
    private static let all = #"{app=~".+"} | logfmt "#
    private static let failures = #"({app="0"} |= "failed" | logfmt)"#

    /// Only rows of one stream share a timestamp, so their order is that of writing.
    private static func fill(_ store: LogStore, _ random: inout SeededRandom) async throws -> [Row] {
        var rows: [Row] = []
        let traces = (0..<40).map { _ in String(random.next() | 1 << 63, radix: 16) }
        for batch in 0..<9 {
            let app = batch % 3
            var entries = EntryColumns()
            for tick in (0..<Int.random(in: 20...60, using: &random)).map({ _ in Int64.random(in: 0..<30, using: &random) }).sorted() {
                let milliseconds = random.oneIn(9) ? nil : Int.random(in: 0..<40, using: &random) * 250
                var row = Row(
                    time: (tick * 3 + Int64(app)) * second, line: "n=\(rows.count)", app: app,
                    user: random.oneIn(9) ? nil : "u\(random.next() % 25)", zone: random.oneIn(2) ? "a" : "b",
                    trace: traces[Int(random.next() % 40)], took: milliseconds.map { Double($0) / 1000 }, isFailure: random.oneIn(8))
                row.line += " zone=\(row.zone)" + (row.user.map { " user=\($0)" } ?? "") + (row.isFailure ? " failed" : "")
                if let milliseconds { row.line += app == 1 ? " took=\(Double(milliseconds) / 1000)s" : " took=\(milliseconds)ms" }
                if app != 2 { row.line += " trace=\(row.trace)" }
                entries.append(time: row.time, line: row.line, metadata: app == 2 ? [Label("trace", row.trace)] : [])
                rows.append(row)
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(app)")]), entries: entries)], tenant: "t")
            if batch < 8 && !random.oneIn(4) { try await store.flush() }
        }
        return rows.sorted { $0.time < $1.time }
    }

    private static func firsts<Key: Hashable>(_ rows: [Row], by key: (Row) -> Key) -> [Row] {
        var seen = Set<Key>()
        return rows.filter { seen.insert(key($0)).inserted }
    }

    private static func slowest(_ rows: [Row]) -> [Row] { rows.sorted { $0.took ?? -1 > $1.took ?? -1 } }

    private static func ofFailures(_ rows: [Row]) -> [Row] {
        let traces = Set(rows.filter { $0.app == 0 && $0.isFailure }.map(\.trace))
        return rows.filter { traces.contains($0.trace) }
    }

    /// The stages, and their result for rows in the direction of the query. Swift's sort is stable.
    private static var cases: [(stages: String, model: ([Row]) -> [Row])] {
        [
            ("| sort took desc", slowest),
            ("| sort zone desc, took", { $0.sorted { ($1.zone, $0.took ?? .infinity) < ($0.zone, $1.took ?? .infinity) } }),
            ("| sort user | drop user |= `failed`", { $0.filter(\.isFailure).sorted { $0.user ?? "z" < $1.user ?? "z" } }),
            ("| distinct user", { firsts($0, by: \.user) }),
            ("| distinct zone, trace |= `failed`", { firsts($0) { $0.zone + $0.trace }.filter(\.isFailure) }),
            ("| distinct trace | distinct user", { firsts(firsts($0, by: \.trace), by: \.user) }),
            ("| distinct user | sort took desc", { slowest(firsts($0, by: \.user)) }),
            ("| sort took desc | distinct user", { firsts(slowest($0), by: \.user) }),
            ("| trace in \(failures)", ofFailures),
            ("| trace in \(failures) | sort took desc", { slowest(ofFailures($0)) }),
            ("| trace in \(failures) | distinct user", { firsts(ofFailures($0), by: \.user) }),
            ("| trace in ({app=`0`} |= `nowhere` | logfmt)", { _ in [] }),
            (
                "| user in (\(all) | trace in \(failures) | distinct zone)",
                { rows in
                    let users = Set(firsts(ofFailures(rows), by: \.zone).compactMap(\.user))
                    return rows.filter { $0.user.map(users.contains) == true }
                }
            ),
        ]
    }

    /// One engine with a result cache for all queries, some of which are cut into time slices.
    private static func engine(_ random: inout SeededRandom) -> QueryEngine {
        var limits = QueryLimits()
        if random.oneIn(2) { limits.sliceBytes = 1 }
        return QueryEngine(pool: EngineHarness.pool, parallelism: 2, limits: limits, parts: KeptParts(bytesMax: 1 << 20, rowsMin: 0))
    }

    private static func passes(_ random: inout SeededRandom) -> Set<PlanPass> {
        random.oneIn(3) ? Set(PlanPass.allCases.filter { _ in random.oneIn(2) }) : Set(PlanPass.allCases)
    }

    private static func text(_ entry: ResultEntry) -> String { String(decoding: entry.line, as: UTF8.self) }

    @Test(arguments: SeededRandom.rounds(8)) func `lines, pages and counts equal the model`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        var rows = try await Self.fill(store, &random)
        var snapshot: any LogSnapshot = store.snapshot(tenant: "t")
        if random.oneIn(3) {
            let deleted = try Tombstone(LogQuery(parsingFilter: #"{app=~".+"} |= "user=u1""#), time: .all)
            snapshot = TombstonedSnapshot(snapshot, without: [deleted])
            rows.removeAll { $0.line.contains("user=u1") }
        }
        let engine = Self.engine(&random)
        for (stages, model) in Self.cases + Self.cases {
            guard case .log(let query) = try Query(parsing: Self.all + stages) else { throw UnexpectedCase() }
            let (first, steps) = (Int64.random(in: 0...3, using: &random), Int64.random(in: 3...9, using: &random))
            let time = TimeRange(start: (first - 1) * 10 * Self.second + 1, end: (first + steps) * 10 * Self.second + 1)
            let direction: LogDirection = random.oneIn(2) ? .forward : .backward
            let ordered = (direction == .forward ? rows : rows.reversed()).filter { time.contains($0.time) }
            let request = LogQueryRequest(query: query, time: time, limit: [1, 7, 1000][Int(random.next() % 3)], direction: direction)
            let comment: Comment = "seed \(seed): \(stages), \(direction), limit \(request.limit)"

            let result = try await engine.run(QueryPlan(request, passes: Self.passes(&random)), over: snapshot).0
            guard case .streams(let streams) = result else { throw UnexpectedCase() }
            let (lines, expected) = (streams.flatMap(\.entries).map(Self.text), model(ordered).prefix(request.limit).map(\.line))
            #expect(query.sortKeys == nil ? lines.sorted() == expected.sorted() : lines == expected, comment)

            if query.sortKeys == nil {
                var paged = request
                paged.limit = 25
                #expect(try await Self.pages(paged, engine, snapshot) == model(ordered).map(\.line), comment)
            } else {
                #expect(try await Self.pages(request, engine, snapshot) == expected, comment)
            }

            // In a metric query, this one is `distinct` alone.
            let counted = stages == "| sort took desc | distinct user" ? Self.firsts(ordered, by: \.user) : model(ordered)
            guard case .metric(let metric) = try Query(parsing: "sum(count_over_time(\(query)[10s]))") else { throw UnexpectedCase() }
            var counting = MetricQueryRequest(query: metric, start: first * 10 * Self.second, end: time.end - 1, step: 10 * Self.second)
            counting.direction = direction
            let histogram = try await engine.run(QueryPlan(counting, passes: Self.passes(&random)), over: snapshot).0
            let byStep = Dictionary(grouping: counted) { $0.time.ceilDivided(by: counting.step) * counting.step }
            #expect(try Self.points(histogram)[Labels()] ?? [:] == byStep.mapValues { Double($0.count) }, comment)
        }
        try store.close()
    }

    private static func pages(_ request: LogQueryRequest, _ engine: QueryEngine, _ snapshot: any LogSnapshot) async throws -> [String] {
        var (lines, cursor) = ([String](), EntryCursor?.none)
        repeat {
            let page = try await engine.runPage(PageRequest(request, after: cursor), over: snapshot).0
            lines += page.lines.map { text($0.entry) }
            cursor = page.next
        } while cursor != nil
        return lines
    }

    private static func points(_ result: QueryResult) throws -> [Labels: [Timestamp: Double]] {
        guard case .matrix(let series) = result else { throw UnexpectedCase() }
        return Dictionary(uniqueKeysWithValues: series.map { ($0.labels, Dictionary(uniqueKeysWithValues: zip($0.times, $0.values))) })
    }

    @Test(arguments: SeededRandom.rounds(8)) func `few distinct values are counted exactly in any window`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        let rows = try await Self.fill(store, &random)
        let engine = Self.engine(&random)
        let (range, step) = (Int64.random(in: 1...60, using: &random), Int64.random(in: 1...12, using: &random))
        let offset = Int64.random(in: 0...5, using: &random)
        for field in ["user", "trace", "user", "trace", "user", "trace"] {
            let text = "approx_count_distinct(\(field), \(Self.all) [\(range)s] offset \(offset)s) by (zone)"
            guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
            let first = Int64.random(in: 0...4, using: &random) * step
            let times = stride(from: first, through: 100, by: Int(step)).map { $0 * Self.second }
            var expected: [Labels: [Timestamp: Double]] = [:]
            for time in times {
                let end = time - offset * Self.second
                let window = rows.filter { $0.time > end - range * Self.second && $0.time <= end }
                for (zone, rows) in Dictionary(grouping: window, by: \.zone) {
                    let count = Set(rows.compactMap { field == "user" ? $0.user : $0.trace }).count
                    if count > 0 { expected[Labels([Label("zone", zone)]), default: [:]][time] = Double(count) }
                }
            }
            let request = MetricQueryRequest(query: query, start: times[0], end: times[times.count - 1], step: step * Self.second)
            let result = try await engine.run(QueryPlan(request, passes: Self.passes(&random)), over: store.snapshot(tenant: "t")).0
            #expect(try Self.points(result) == expected, "seed \(seed): \(text)")
        }
        try store.close()
    }

    /// Values that parsers decode, skip or fail at, and labels that streams or metadata hide.
    @Test(arguments: SeededRandom.rounds(24)) func `irregular lines give the results of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let isJSON = random.oneIn(2)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for _ in 0..<3 {
            try await store.append(StoredColumnsTests.batches(&random, isJSON: isJSON), tenant: "t")
            try await store.flush()
        }
        let selector = [Matcher("app", .matches, ".+")]
        func name() -> String { ["status", "status", "took", "level", "ok", "status_extracted", "__error__"][Int(random.next() % 7)] }
        func parsed() -> [Stage] {
            let parser = StoredColumnsTests.parser(&random, isJSON: isJSON)
            return random.oneIn(3) ? [parser, .labelFilter(StoredColumnsTests.filter(&random))] : [parser]
        }
        for round in 0..<24 {
            var log = LogQuery(matchers: selector, stages: parsed())
            if random.oneIn(6) { log.stages.append(StoredColumnsTests.copy(["status", "level", "took"], &random)) }
            switch round % 4 {
            case 0: log.stages.append(.sort([name(), name()].map { SortKey(name: $0, isDescending: random.oneIn(2)) }))
            case 1: log.stages.append(.distinct(random.oneIn(2) ? [name()] : [name(), name()]))
            case 2:
                log.stages.append(
                    .subquery(Subquery(name: name(), query: LogQuery(matchers: [Matcher("app", .equal, "0")], stages: parsed()))))
            default: break
            }
            let request = LogQueryRequest(query: log, time: .all, limit: Int.random(in: 1...40, using: &random))
            let counted = RangeAggregation(
                operation: .approxCountDistinct, countedLabel: name(), log: log, range: 50_000_000,
                grouping: Grouping(without: false, labels: random.oneIn(2) ? [] : ["app"]))
            let counting = MetricQueryRequest(query: .range(counted), start: 10_000_000, end: 400_000_000, step: 30_000_000)
            var outcomes: [MetricOutcome] = []
            for passes in [Set(PlanPass.allCases), []] {
                let plan = try round % 4 == 3 ? QueryPlan(counting, passes: passes) : QueryPlan(request, passes: passes)
                outcomes.append(await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t")).outcome)
            }
            #expect(
                outcomes[0] == outcomes[1], "seed \(seed): \(round % 4 == 3 ? MetricQuery.range(counted).description : log.description)")
        }
        try store.close()
    }
}
