import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogSegments

/// Queries that parse lines, over a store of columns and line by line. Storage takes rows out by a value, and writes only what is read of the others:
/// the answers are the same.
struct StoredColumnsTests {
    /// Values as they stand in lines: some change how a parser reads what is around them.
    static let texts = [
        "500", "200", "-1", "0.5", "1e3", "", "null", "true", "error", "ERROR", "a b", "a=b", "x\\\"y", "\\u0041", "bad \\q", "\\\\", "é",
        "3.5s",
        "12KB", "1_000", "1e400", "a,b", "{", "}", "[1", "k\":\"v", "status=500 ", "\"", "a:b/c_d-e.f", "007",
    ]
    static let scalars = [
        "500", "404", "200", "-1", "0.5", "1e3", "1e400", "null", "true", "false", "nul", "\"500\"", "{}", "[500]", "5{0", "12",
    ]

    /// How the program writes; `%` is one of the texts, `#` one of the scalars.
    private static let shapes = [
        #"{"level":"%","status":#,"took":"%"}"#, #"{"status":"%","a":{"status":#,"b":"%"},"status":#}"#, #"{"msg":"%","ok":#,"status":#}"#,
        #"{"a":{"b":#},"list":[#,"%"],"status":#} tail # "%""#, #"{"a-b":"%","a_b":#,"level":"%"}"#, #"{"status":#,"x":#"#,
        #"level=% status=# took=%"#, #"level="%" status=# msg="%""#, #"% status=#, took=#ms level=%"#, #"msg=%"%" status=#"#,
        #"12=# status=# status=%"#,
        #"GET /%/# status=# "% x""#, #"level=%ms took=#s"#, ##"{"level":"%","_entry":"status=# %","status":"#"}"##,
        ##"{"_entry":#,"took":"#s","status":#,"status":"%"}"##,
    ]

    static func line(_ random: inout SeededRandom, _ shape: String, _ texts: [String], _ scalars: [String]) -> String {
        var line = ""
        for character in shape {
            switch character {
            case "%": line += texts.randomElement(using: &random)!
            case "#": line += scalars.randomElement(using: &random)!
            default: line.append(character)
            }
        }
        return line
    }

    /// One stream with a label that lines have as well, now and then; runs of lines of one shape, so that they get columns.
    static func batches(_ random: inout SeededRandom, isJSON: Bool) -> [StreamBatch] {
        // Templates share columns: one odd value is felt by all.
        let isTame = random.oneIn(2)
        return (0..<2).map { number in
            var entries = EntryColumns()
            let hasMetadata = random.oneIn(10)
            for _ in 0..<Int.random(in: 2...5, using: &random) {
                let shape = (random.oneIn(8) ? shapes : shapes.filter { $0.hasPrefix("{") == isJSON }).randomElement(using: &random)!
                // Often only values that leave the structure alone.
                let (some, few) = !isTame && random.oneIn(3) ? (texts, scalars) : (["500", "error", "ok"], ["500", "404", "200", "12"])
                for _ in 0..<Int.random(in: 8...60, using: &random) {
                    entries.append(
                        time: Int64(entries.count * 2 + number) * 1_000_000, line: line(&random, shape, some, few),
                        metadata: hasMetadata && random.oneIn(9) ? [Label("status", "meta")] : [])
                }
            }
            return StreamBatch(
                labels: Labels([Label("app", "\(number)")] + (random.oneIn(8) ? [Label("level", "error")] : [])), entries: entries)
        }
    }

    static func filter(_ random: inout SeededRandom, depth: Int = 2) -> LabelFilter {
        let name = [
            "status", "status", "status", "status", "level", "level", "level", "took", "a_b", "a_status", "ok", "nosuch",
            "status_extracted", "_12",
        ].randomElement(
            using: &random)!
        let comparisons: [LabelFilter.Comparison] = [.equal, .notEqual, .greater, .greaterOrEqual, .less, .lessOrEqual]
        let comparison = comparisons.randomElement(using: &random)!
        switch Int.random(in: 0..<9, using: &random) {
        case 0 where depth > 0: return .and(filter(&random, depth: depth - 1), filter(&random, depth: depth - 1))
        case 1 where depth > 0: return .or(filter(&random, depth: depth - 1), filter(&random, depth: depth - 1))
        case 2: return .duration(name: name, comparison, 1_000_000_000)
        case 3: return .bytes(name: name, comparison, 1000)
        case 4, 5:
            let operation: Matcher.Operation = [.equal, .notEqual, .matches, .notMatches].randomElement(using: &random)!
            return .string(Matcher(name, operation, ["500", "error", "", "[45]..", "x\"y", "null", "true"].randomElement(using: &random)!))
        default: return .number(name: name, comparison, [500, 404, 0, 12].randomElement(using: &random)!)
        }
    }

    /// Mostly one for such lines.
    static func parser(_ random: inout SeededRandom, isJSON: Bool) -> Stage {
        if random.oneIn(6) { return .autoparse }
        if isJSON != random.oneIn(9) { return random.oneIn(5) ? .unpack : .json(expressions(&random)) }
        var stage = LogfmtStage(strict: random.oneIn(8), keepEmpty: random.oneIn(8))
        stage.extractions = expressions(&random).filter { !$0.path.contains(".") }
        return .logfmt(stage)
    }

    /// A label under another name.
    static func copy(_ names: [String], _ random: inout SeededRandom) -> Stage {
        let (from, to) = (names.randomElement(using: &random)!, names.randomElement(using: &random)!)
        let sources: [LabelFormat.Source] = [
            .label(from), .template("{{.\(from)}}"), .template("1{{.\(from)}}"), .template("{{len __line__}}"),
        ]
        return .labelFormat([LabelFormat(name: to, source: sources.randomElement(using: &random)!)])
    }

    /// Mostly none.
    static func expressions(_ random: inout SeededRandom) -> [LabelExtraction] {
        if !random.oneIn(3) { return [] }
        let keys = ["status", "level", "took", "ok", "a", "a.b", "nosuch", "msg"]
        return (0..<Int.random(in: 1...3, using: &random)).map { _ in
            let key = keys.randomElement(using: &random)!
            return LabelExtraction(name: random.oneIn(4) ? "status" : key.replacing(".", with: "_"), path: key)
        }
    }

    @Test(arguments: SeededRandom.rounds(60)) func `rows that storage takes out fail anyway`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let isJSON = random.oneIn(2)
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        let batches = Self.batches(&random, isJSON: isJSON)
        try await store.append(batches, tenant: "t")
        try await store.flush()
        if random.oneIn(3) {
            // Copies of all, in another segment or in memory.
            try await store.append(batches, tenant: "t")
            if random.oneIn(2) { try await store.flush() }
        }
        let snapshot = store.snapshot(tenant: "t")
        let engine = EngineHarness.engine()
        for _ in 0..<60 {
            let parser = Self.parser(&random, isJSON: isJSON)
            var stages = [parser] + (0..<Int.random(in: 1...2, using: &random)).map { _ in Stage.labelFilter(Self.filter(&random)) }
            if random.oneIn(4) {
                stages.insert(.lineFilter(LineFilter(operation: .contains, alternatives: [.text(Array("0".utf8))])), at: 0)
            }
            if random.oneIn(5) { stages = random.oneIn(2) ? [] : [parser] }
            if random.oneIn(4) { stages += RandomFilters.secondParser(["status", "level", "took", "status_extracted"], &random) }
            var request = LogQueryRequest(
                query: LogQuery(matchers: [Matcher("app", .matches, ".+")], stages: stages),
                time: random.oneIn(2) ? .all : TimeRange(start: 40_000_000, end: 160_000_000),
                limit: random.oneIn(3) ? Int.random(in: 1...90, using: &random) : 100_000, direction: random.oneIn(2) ? .forward : .backward
            )
            guard case .streams(let quick) = try await engine.runLog(request, over: snapshot).0 else { throw UnexpectedCase() }
            request.plain = true
            guard case .streams(let plain) = try await engine.runLog(request, over: snapshot).0 else { throw UnexpectedCase() }
            #expect(quick == plain, "seed \(seed), \(Query.log(request.query))")
        }
        try store.close()
    }

    /// An aggregation of what a parser finds, by some of it.
    static func metric(_ random: inout SeededRandom, isJSON: Bool) -> MetricQuery { metric(parser(&random, isJSON: isJSON), &random) }

    static func metric(_ parser: Stage, _ random: inout SeededRandom) -> MetricQuery {
        var stages = [parser]
        if random.oneIn(2) { stages.append(.labelFilter(Self.filter(&random))) }
        if random.oneIn(4) { stages.insert(copy(["status", "level", "took", "ok"], &random), at: random.oneIn(2) ? 1 : stages.count) }
        if random.oneIn(5) { stages += RandomFilters.secondParser(["status", "level", "took", "status_extracted"], &random) }
        if random.oneIn(5) {
            stages.insert(.lineFilter(LineFilter(operation: .contains, alternatives: [.text(Array("0".utf8))])), at: 0)
        }
        if !random.oneIn(4) { stages.append(.labelFilter(.string(Matcher("__error__", .equal, "")))) }
        let names = ["status", "level", "took", "a_b", "a_status", "ok", "msg", "nosuch", "level_extracted", "app"]
        let grouping = Grouping(
            without: random.oneIn(8),
            labels: (0..<Int.random(in: 0...2, using: &random)).map { _ in names.randomElement(using: &random)! })
        let unwrap = Unwrap(
            label: ["status", "status", "took", "took", "ok", "level_extracted"].randomElement(using: &random)!,
            conversion: [.none, .none, .duration, .duration, .bytes].randomElement(using: &random)!,
            filters: [.string(Matcher("__error__", .equal, ""))])
        let operation: RangeAggregation.Operation = [
            .countOverTime, .countOverTime, .bytesOverTime, .sumOverTime, .maxOverTime, .minOverTime, .avgOverTime, .quantileOverTime,
        ].randomElement(using: &random)!
        let own = Grouping(without: random.oneIn(3), labels: ["status", "level"])
        return .vector(
            VectorAggregation(
                operation: [.sum, .sum, .max, .min].randomElement(using: &random)!, grouping: grouping,
                inner: .range(
                    RangeAggregation(
                        operation: operation,
                        parameter: operation == .quantileOverTime ? [0.5, 0.9, 0.99, 1].randomElement(using: &random) : nil,
                        log: LogQuery(matchers: [Matcher("app", .matches, ".+")], stages: stages),
                        unwrap: operation.needsUnwrap ? unwrap : nil, range: 50_000_000, offset: 0,
                        grouping: operation.allowsGrouping && random.oneIn(3) ? own : nil))))
    }

    @Test(arguments: SeededRandom.rounds(60)) func `what is not written is not missed`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let isJSON = random.oneIn(2)
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        try await store.append(Self.batches(&random, isJSON: isJSON), tenant: "t")
        try await store.flush()
        let snapshot = store.snapshot(tenant: "t")
        for _ in 0..<60 {
            let query = Self.metric(&random, isJSON: isJSON)
            var answers: [MetricOutcome] = []
            for plain in [false, true] {
                let request = MetricQueryRequest(query: query, start: 10_000_000, end: 400_000_000, step: 60_000_000, plain: plain)
                answers.append(await EngineHarness.answer(request, over: snapshot))
            }
            #expect(answers[0] == answers[1], "seed \(seed), \(Query.metric(query))")
        }
        try store.close()
    }

    @Test(arguments: SeededRandom.rounds(60)) func `captures between separators are told from templates`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        var entries = EntryColumns()
        let shapes = ["# # [%] \"GET /% x\" %", "# # [%] \"%\"", "- # [%", "% # % # %"]
        for _ in 0..<Int.random(in: 1...4, using: &random) {
            let shape = shapes.randomElement(using: &random)!
            let (some, few) = random.oneIn(3) ? (Self.texts, Self.scalars) : (["500", "error", "a.b:8"], ["500", "404", "200", "12"])
            for _ in 0..<Int.random(in: 8...80, using: &random) {
                entries.append(time: Int64(entries.count) * 1_000_000, line: Self.line(&random, shape, some, few))
            }
        }
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let patterns = [
            "<took> <status> [<level>] \"<_>\" <msg>", "<_> <status> <_>", "<took> <status>", "<_> [<level>] <_>",
            "<_> <status> [<level>] <a> <b> <c>",
            "[<level>]", "<status> <_> <took>",
        ]
        for _ in 0..<40 {
            var stages: [Stage] = [.pattern(patterns.randomElement(using: &random)!)]
            if random.oneIn(2) { stages.append(.labelFilter(Self.filter(&random))) }
            stages.append(.labelFilter(.string(Matcher("__error__", .equal, ""))))
            let names = ["status", "level", "took", "msg", "a", "b", "c"]
            let grouping = Grouping(without: false, labels: (0..<random.next() % 3).map { _ in names.randomElement(using: &random)! })
            let inner = RangeAggregation(
                operation: .countOverTime, log: LogQuery(matchers: [Matcher("app", .equal, "a")], stages: stages), range: 50_000_000)
            let query = MetricQuery.vector(VectorAggregation(operation: .sum, grouping: grouping, inner: .range(inner)))
            var answers: [MetricOutcome] = []
            for plain in [false, true] {
                let request = MetricQueryRequest(query: query, start: 0, end: 400_000_000, step: 60_000_000, plain: plain)
                answers.append(await EngineHarness.answer(request, over: store.snapshot(tenant: "t")))
            }
            #expect(answers[0] == answers[1], "\(Query.metric(query))")
        }
        try store.close()
    }

    @Test(arguments: [
        (#"{"status":#,"msg":"x\"y"}"#, #"| json | status >= 500"#, 90), ("msg=\"a b\" status=#", "| logfmt | status >= 500", 90),
        ("status=#ms took=1", "| logfmt | status > 450ms", 90), (#"{"status":#,"msg":"x"}"#, #"| json | status="500""#, 90),
        (#"{"status":#,"msg":"x"}"#, #"| json | status >= 500 or msg="y""#, 90),
        // What the value is to the filter is not known from the line alone, or nothing fails.
        (#"{"status":#,"msg":"x"}"#, "| json | app >= 500", 0),
        (#"{"status":#,"msg":"x"}"#, "| json | status >= 1", 0), ("msg=\"a\"b\" status=#", "| logfmt | status >= 500", 0),
    ])
    func `rows whose value fails are not put together`(shape: String, stages: String, taken: Int) async throws {
        var entries = EntryColumns()
        for row in 0..<100 {
            entries.append(time: Int64(row), line: shape.replacing("#", with: row % 10 == 0 ? "500" : "\(200 + row)"))
        }
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .log(let query) = try Query(parsing: #"{app="a"} "# + stages) else { throw UnexpectedCase() }
        let request = LogQueryRequest(query: query, time: .all, limit: 1000, direction: .forward)
        let (_, statistics) = try await EngineHarness.engine().runLog(request, over: store.snapshot(tenant: "t"))
        #expect(statistics.rowsDecided == taken)
        try store.close()
    }

    @Test(arguments: [
        (#"{"msg":"a long text","status":#,"ok":true}"#, "sum by (status) (count_over_time({app=\"a\"} | json [1m]))", #"{"status":200}"#),
        (
            #"{"msg":"a long text","status":#,"ok":true}"#, "sum by (s) (count_over_time({app=\"a\"} | json s=\"status\" [1m]))",
            #"{"status":200}"#
        ),
        ("msg=\"a long text\" status=# took=#ms", "sum by (status) (count_over_time({app=\"a\"} |= `text` | logfmt [1m]))", "status=200"),
        (
            "msg=\"a long text\" status=# took=#ms",
            "avg_over_time({app=\"a\"} | logfmt | status > 1 | unwrap duration(took) [1m]) by (status)",
            "status=200 took=0ms"
        ),
        ("msg=\"a long text\" status=#", #"sum by (s) (count_over_time({app="a"} | logfmt s="status" [1m]))"#, "status=200"),
        ("msg=\"a long text\" status=#", #"sum by (s) (count_over_time({app="a"} | logfmt | label_format s=status [1m]))"#, "status=200"),
        (
            ##"{"_entry":"a long text","pod":"#"}"##, #"sum by (pod) (count_over_time({app="a"} | unpack [1m]))"#,
            #"{"pod":"200","_entry":""}"#
        ),
        (
            "id=### status=# took=#ms", #"sum by (s) (count_over_time({app="a"} | regexp `status=(?P<s>\d+)` [1m]))"#,
            "status=200"
        ),
        (
            "10.0.0.# GET /a/# # #", #"sum by (s) (count_over_time({app="a"} | regexp `^(?P<ip>\S+) (GET|PUT) \S+ (?P<s>\d{3})` [1m]))"#,
            "0 GET /0 200 0"
        ),
        // Every label counts, or the line does.
        ("msg=\"a long text\" status=#", "count_over_time({app=\"a\"} | logfmt [1m])", "msg=\"a long text\" status=200"),
        ("msg=\"a long text\" status=#", "bytes_over_time({app=\"a\"} | logfmt [1m])", "msg=\"a long text\" status=200"),
        // Escapes matter only where they may reach the next pair.
        (#"msg="a \" \q text" status=#"#, #"sum by (status) (count_over_time({app="a"} | logfmt [1m]))"#, "status=200"),
        (#"msg="1\" status=#"#, #"sum by (status) (count_over_time({app="a"} | logfmt [1m]))"#, #"msg="1\" status=200"#),
        (#"msg="\q"status=#"#, #"sum by (status) (count_over_time({app="a"} | logfmt [1m]))"#, #"msg="\q"status=200"#),
    ])
    func `of lines only what is read is written`(shape: String, query: String, written: String) async throws {
        var entries = EntryColumns()
        for row in 0..<100 { entries.append(time: Int64(row), line: shape.replacing("#", with: "\(200 + row)")) }
        let folder = TemporaryFolder()
        let store = try Self.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .metric(let metric) = try Query(parsing: query) else { throw UnexpectedCase() }
        let request = MetricQueryRequest(query: metric, start: 0, end: 60_000_000_000, step: 60_000_000_000)
        let (_, statistics) = try await EngineHarness.engine().run(QueryPlan(request), over: store.snapshot(tenant: "t"))
        // One line stands for all rows where the grouping label is a key column.
        #expect([1, 100].contains(statistics.evaluations) && statistics.bytesRendered == statistics.evaluations * written.utf8.count)
        try store.close()
    }

    static func open(_ folder: TemporaryFolder) throws -> LogStore {
        var options = StorageOptions()
        options.segments.blockEncoding = .columns
        options.diskReserveBytes = 0
        return try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
    }
}
