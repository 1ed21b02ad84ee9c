import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Boolean filters over several labels are pushed down whole, and give the result of plain mode wherever each label comes from.
struct PredicateTreeTests {
    private static let names = ["a", "b", "c"]
    private static let values = ["1", "5", "500", "999999", "x", "x", "4bf92f3577b34da6", "10.0.0.1", "7ms", "null", ""]
    private static let tests = [
        ">1", ">=500", "<5", "!=5", ">5ms", "=`x`", "!=`x`", "=``", "!=``", "=~`x|5`", "=`4bf92f3577b34da6`", "=ip(`10.0.0.0/8`)",
    ]
    private static let parsers = [
        "| json", "| json", "| logfmt", "| json | logfmt | drop __error__", "", "| json a, b", "| regexp `b=(?P<b>\\w+)` | json",
        "| json | label_format c=a", "| json | line_format `{{.log}}` | logfmt",
    ]

    private static func filter(depth: Int, _ random: inout SeededRandom) -> String {
        if depth == 0 { return names.randomElement(using: &random)! + tests.randomElement(using: &random)! }
        let parts = [filter(depth: depth - 1, &random), filter(depth: Int.random(in: 0..<depth, using: &random), &random)]
        return "(" + parts.joined(separator: random.oneIn(3) ? " and " : " or ") + ")"
    }

    /// Most streams keep each field numeric, so that whole columns are decided.
    private static func stream(_ number: Int, _ random: inout SeededRandom) -> StreamBatch {
        let pools = names.map { _ in random.oneIn(2) ? Array(values.prefix(4)) : Array(values.shuffled(using: &random).prefix(3)) }
        let shape = Int.random(in: 0..<4, using: &random)
        let metadataName = random.oneIn(4) ? (names + ["log"]).randomElement(using: &random) : nil
        var entries = EntryColumns()
        for row in 0..<70 {
            let fields = zip(names, pools).map { ($0, $1.randomElement(using: &random)!) }.dropLast(row % 3 == 0 ? 1 : 0)
            let pairs = fields.map { "\($0)=\($1)" }.joined(separator: " ")
            let members = fields.map { shape == 0 && Int($1) != nil ? #""\#($0)":\#($1)"# : #""\#($0)":"\#($1)""# }
            let line = shape < 2 ? "{\(members.joined(separator: ","))}" : shape == 2 ? pairs : #"{"log":"\#(pairs)"}"#
            var metadata: [Label] = []
            if let metadataName, !random.oneIn(3) { metadata = [Label(metadataName, values.prefix(7).randomElement(using: &random)!)] }
            entries.append(time: Int64(4 * row + number + 1), line: line, metadata: metadata)
        }
        let label = random.oneIn(5) ? [Label(names.randomElement(using: &random)!, "5")] : []
        return StreamBatch(labels: Labels([Label("app", "\(number)")] + label), entries: entries)
    }

    private static func outcome(_ text: String, passes: Set<PlanPass>, _ store: LogStore) async throws -> MetricOutcome {
        let plan =
            switch try Query(parsing: text) {
            case .log(let log):
                try QueryPlan(LogQueryRequest(query: log, time: .all, limit: log.sortKeys == nil ? 5000 : 5), passes: passes)
            case .metric(let metric): try QueryPlan(InstantQueryRequest(query: metric, time: 1_000_000_000), passes: passes)
            }
        return await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t")).0
    }

    @Test(arguments: SeededRandom.rounds(48)) func `any tree of filters gives the result of plain mode`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for number in 0..<3 {
            try await store.append([Self.stream(number, &random)], tenant: "t")
            if number == 2 || !random.oneIn(3) { try await store.flush() }
        }
        for _ in 0..<60 {
            let filter = Self.filter(depth: Int.random(in: 1...3, using: &random), &random)
            let logs = "{app=~`.+`} \(Self.parsers.randomElement(using: &random)!) | \(filter)"
            let queries = [
                logs, "\(logs) | sort a desc",
                "sum(count_over_time(\(logs) | __error__=`` [1s]))", "sum by (b) (count_over_time(\(logs) | __error__=`` [1s]))",
                "sum(count_over_time(\(logs) | __error__!=`` | drop __error__ [1s]))",
                "sum(sum_over_time(\(logs) | unwrap a | __error__=`` [1s]))",
            ]
            let query = queries.randomElement(using: &random)!
            let optimized = try await Self.outcome(query, passes: Set(PlanPass.allCases), store)
            #expect(try await Self.outcome(query, passes: [], store) == optimized, "seed \(seed), \(query)")
        }
        try store.close()
    }

    private static let rows = 600

    private static func store(_ folder: TemporaryFolder, line: (Int) -> String) async throws -> LogStore {
        var entries = EntryColumns()
        for row in 0..<rows { entries.append(time: Int64(row + 1), line: line(row), metadata: [Label("zone", "z\(row % 200)")]) }
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        return store
    }

    @Test(arguments: [
        "status>=500 or bytes>9900000", "status<500 or bytes>9900000", "status>=500 or zone=`z7`", "absent=`x` or status>=500",
        "(status>=500 and bytes>0) or (status<500 and bytes>9900000)", "status=500 or status=503 or bytes>9900000",
    ])
    func `alternatives on several labels prune rows as a conjunction does`(filter: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(folder) { #"{"status":\#($0 % 100 == 1 ? 500 : 200),"bytes":\#($0 * 16_600),"path":"/a/\#($0)"}"# }
        let statistics = try await PushdownCostTests.run("sum(count_over_time({app=`a`} | json | \(filter) [1s]))", store)
        #expect(statistics.pruned.byFields + statistics.linesAfterFilters == Self.rows, "\(statistics.explanation)")
        #expect(statistics.evaluations < 12 && statistics.bytesRendered < 400, "\(statistics.explanation)")
        try store.close()
    }

    @Test(arguments: [#""level":"error""#, #""level":"info""#, #""level":"error","detail_0":"1""#, #""detail_59":"3""#])
    func `a line filter for a pair in a wide JSON line renders no line`(pair: String) async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(folder) { row in
            let details = (0..<60).map { #""detail_\#($0)":"\#((row + $0) % 7)""# }
            return #"{"level":"\#(row % 50 == 1 ? "error" : "info")",\#(details.joined(separator: ","))}"#
        }
        let statistics = try await PushdownCostTests.run("sum(count_over_time({app=`a`} |= `\(pair)` [1s]))", store)
        #expect(statistics.bytesRendered == 0, "\(statistics.explanation)")
        try store.close()
    }
}
