import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import TestSupport
import Testing

/// Keys and samples that storage returns by row, and slots that it splits into their parts: the result is that of plain mode.
struct LabelColumnsTests {
    /// In a line, `U` is a user, `N` a number, `A` an address and `R` a request.
    private struct Format {
        let lines: [String]
        let parsers: [String]
    }

    private static let formats = [
        Format(
            lines: [#"{"user":"U","peer":"A","size":N,"took":N}"#, #"{"size":N,"user":"U","user":"U"}"#, #"{"peer":"U","took":"Nms"}"#],
            parsers: ["json", "json user, peer, size, took", "json | logfmt | drop __error__", "autoparse"]),
        Format(
            lines: ["user=U peer=A size=N took=N", #"took=Nms user="U" size=N"#, "peer=U user=x user=U took=N"],
            parsers: ["logfmt", "logfmt user, size", "logfmt --keep-empty", "autoparse"]),
        Format(
            lines: [#"h2 A:N N N "R" U"#, #"https A:N N N "R" "U (x)""#],
            parsers: [
                #"pattern `<_> <peer>:<_> <size> <took> "<_>`"#, #"pattern `<_> <_>:<size> <took> <_> "<peer> <user> <_>`"#,
                #"pattern `<_> <_>.<peer>:<took> <size> <_>" <user>`"#, #"regexp ` (?P<peer>[\d.]+):\d+ (?P<size>\S+) (?P<took>\S+)`"#,
                #"regexp `:443/(?P<peer>[a-z]+)/(?P<user>\S+)`"#, #"regexp `(?P<peer>GET|PUT) .*/(?P<size>\d+) `"#,
                #"regexp `(?P<user>(?P<size>\d+)\.\d+):(?P<took>\d*)`"#, #"regexp `\b(?P<user>u\d+)$`"#,
            ]),
    ]
    private static let oddUsers = ["", "null", "a=b", "a b", #"a\"b"#, #"\u0041"#, "Zoë", "-", "u1"]
    private static let oddNumbers = ["0", "-3", "010", "1.50", "1e3", "null", "-", "9007199254740993"]

    private static func line(_ shape: String, isOdd: Bool, _ random: inout SeededRandom) -> String {
        func number(_ limit: Int) -> String { "\(Int.random(in: 1...limit, using: &random))" }
        func usually(_ value: String, or odd: [String]) -> String {
            isOdd && random.oneIn(12) ? odd.randomElement(using: &random) ?? "" : value
        }
        return shape.map { character in
            switch character {
            case "U": usually("u" + number(90), or: oddUsers)
            case "N": usually(number(4000), or: oddNumbers)
            case "A": "10.\(number(3)).\(number(4)).\(number(9))"
            case "R": "\(random.oneIn(3) ? "PUT" : "GET") https://a.example:443/\(random.oneIn(2) ? "cart" : "p")/\(number(200)) HTTP/1.1"
            default: String(character)
            }
        }.joined()
    }

    private static func store(_ format: Format, rows: Int, isOdd: Bool, in folder: TemporaryFolder, _ random: inout SeededRandom)
        async throws -> LogStore
    {
        let store = try StoredColumnsTests.open(folder)
        for stream in 0..<2 {
            var entries = EntryColumns()
            let hasMetadata = isOdd && random.oneIn(6)
            for row in 0..<rows {
                let shape = random.oneIn(2) || !isOdd ? format.lines[0] : format.lines.randomElement(using: &random) ?? ""
                let metadata = hasMetadata && random.oneIn(4) ? [Label(random.oneIn(2) ? "user" : "size", "7")] : []
                entries.append(time: Int64(row) * 1_000_000, line: line(shape, isOdd: isOdd, &random), metadata: metadata)
            }
            let hiding = isOdd && random.oneIn(6) ? [Label(random.oneIn(2) ? "user" : "took", "5")] : []
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(stream)")] + hiding), entries: entries)], tenant: "t")
        }
        try await store.flush()
        return store
    }

    private static func query(_ parser: String, _ random: inout SeededRandom) -> String {
        let stages = [
            "", "", "", #"| user != """#, "| size > 900", #"| user =~ "u1.*" or took < 500"#, "| drop peer", "| label_format peer=user",
            #"| line_format "{{.user}}" |= "1""#, #"|= "2""#,
        ]
        let formats = ["divf .size .took", "div .size .took", "sub .size .took | mulf 0.5", "mod .size 7", "len .user", "add .size .size"]
        let groupings = ["user", "user", "peer", "user, peer", "app, user", "size", "user, user_extracted", "user, __error__"]
        let log = #"{app=~".+"} | \#(parser) \#(stages.randomElement(using: &random) ?? "")"#
        let labels = groupings.randomElement(using: &random) ?? ""
        let format = "label_format \(random.oneIn(4) ? "size" : "value")=`{{ \(formats.randomElement(using: &random) ?? "") }}`"
        let queries = [
            "sum by (\(labels)) (count_over_time(\(log) [50ms]))", "sum by (\(labels)) (bytes_over_time(\(log) | __error__=`` [50ms]))",
            "max_over_time(\(log) | unwrap size | __error__=`` [50ms]) by (\(labels))",
            "min_over_time(\(log) | unwrap duration(took) | __error__=`` [50ms]) by (\(labels))",
            "quantile_over_time(0.9, \(log) | unwrap bytes(size) | __error__=`` [50ms]) by (\(labels))",
            "max_over_time(\(log) | \(format) | unwrap value | __error__=`` [50ms]) by (\(labels))",
            "min_over_time(\(log) | \(format) | unwrap size | __error__=`` [50ms]) by (\(labels))",
            "approx_count_distinct(peer, \(log) | __error__=`` [50ms]) by (\(random.oneIn(2) ? "user" : "app"))",
        ]
        return queries.randomElement(using: &random) ?? ""
    }

    private static func run(_ text: String, plain: Bool, _ store: LogStore) async throws -> (
        outcome: MetricOutcome, statistics: QueryStatistics
    ) {
        guard case .metric(let query) = try Query(parsing: text) else { throw QueryError(.badRequest, text) }
        let plan = try QueryPlan(MetricQueryRequest(query: query, start: 0, end: 2_000_000_000, step: 50_000_000, plain: plain))
        var limits = QueryLimits()
        limits.series = 0
        return await EngineHarness.outcome(plan, over: store.snapshot(tenant: "t"), limits: limits)
    }

    @Test(arguments: SeededRandom.rounds(96)) func `keys and samples from columns are those of the stages`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let format = Self.formats[Int(seed % 3)]
        let folder = TemporaryFolder()
        let store = try await Self.store(format, rows: 90, isOdd: !random.oneIn(4), in: folder, &random)
        for _ in 0..<20 {
            let text = Self.query(try #require(format.parsers.randomElement(using: &random)), &random)
            let expected = try await Self.run(text, plain: true, store).outcome
            #expect(try await Self.run(text, plain: false, store).outcome == expected, "seed \(seed), \(text)")
        }
        try store.close()
    }

    @Test(arguments: [
        (0, "sum by (user, size) (count_over_time({app=`0`} | json [50ms]))"),
        (1, "avg_over_time({app=`0`} | logfmt | label_format speed=`{{ divf .size .took }}` | unwrap speed [50ms]) by (size)"),
        (2, "sum by (peer) (count_over_time({app=`0`} | pattern `<_> <peer>:<_> <_>` [50ms]))"),
        (2, "sum by (method) (count_over_time({app=`0`} | regexp `(?P<method>GET|PUT) ` [50ms]))"),
    ])
    func `stages run a few times, however many values differ`(format: Int, text: String) async throws {
        var random = SeededRandom(seed: 1)
        let folder = TemporaryFolder()
        let store = try await Self.store(Self.formats[format], rows: 300, isOdd: false, in: folder, &random)
        let statistics = try await Self.run(text, plain: false, store).statistics
        #expect(statistics.linesAfterFilters == 300 && statistics.evaluations <= 40, "\(statistics.explanation)")
        try store.close()
    }
}
