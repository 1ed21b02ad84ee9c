import LogEngine
import LogModel
import LogQL
import LogSegments
import LogSnapshots
import TestSupport
import Testing

@testable import LogColumns
@testable import LogStorage

/// `| search`, which storage prunes for by lines and metadata together.
struct TextSearchTests {
    private static let ids = ["4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7a3ce929d0e0e4736", "ffffffffffffffffa3ce929d0e0e4736"]
    private static let words = ["alice", "Bob", "checkout-7f", "größe", "error", "pod", "a\u{1}b", "10.0.0.1", "4711"] + escapedWords
    private static let escapedWords =
        [#"gr\u00F6\u00dfe"#, #"a\/b"#, #"\\u041eшибка"#, "ОШИБКА", "a/b", "ᲂшибка", #"b\u006fb"#]
        + [#"a\nerror"#, "nerror", #"\u003error"#, "ALİCE", #"al\u0130ce"#, "Straße", "a\u{1B}[0m/b", #"a\u001b[1m/b"#, "al\u{1B}[0mice"]
        + ["Ошибка", "ошиБка", #"a\nошибка"#]
    private static let conditions =
        ["user=`alice`", "pod=`alice`", "not pod=~`a.*`", "n>=2 and n<5", "user>100", "user=``", "app=`1`"]
        + ["not user=`alice`", "not app=`1`", "app=`1` or pod=`Bob` or user=`Bob`", "not app>0", "user=`Bob`"]
        + ["is(`failed`)", "not is(`outcome`) or user=`Bob`"]
    private static let patterns =
        ["(?i)ALICE", "bob", "(?i)bob|carol", "check.*7f", "^alice$", "(?i)GRÖßE", "error", "pod", "level", "0\\.0", "71", ".", "absent"]
        + ["(?i)ошибка", "a/b", "(?i)Ж|a/", "gr.*e", "(?i)nerror", "(?i)strasse", #"\\n"#, "request", "(?i)user=alice"] + ids
        + ["(?i)größe|ОШИБКА", "(?i)nошибка", "(?i)ошибка n"]

    private static func open(_ folder: TemporaryFolder, _ encoding: BlockEncoding) throws -> LogStore {
        var options = StorageOptions()
        options.segments.blockEncoding = encoding
        options.diskReserveBytes = 0
        return try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
    }

    private static func batch(_ number: Int, _ random: inout SeededRandom) -> StreamBatch {
        let names = ["detected_level", "pod", "trace", "user", "user_extracted"].filter { _ in random.oneIn(2) }
        let words = words.filter { _ in random.oneIn(3) } + ["other"]
        func value(of name: String) -> String {
            guard name == "trace" else { return words.randomElement(using: &random)! }
            if random.oneIn(40) { return ids[Int.random(in: 0...1, using: &random)] }
            return String((0..<32).map { _ in "0123456789abcdef".randomElement(using: &random)! })
        }
        let twin = ["", "", "user_extracted=alice ", "app_extracted=1 ", "app=1 "].randomElement(using: &random)!
        var entries = EntryColumns()
        for row in 0..<Int.random(in: 5...120, using: &random) {
            let fields = "\(twin)user=\(value(of: "user")) n=\(row % 7)"
            let json = #"{"user":"\#(value(of: "user"))","n":\#(row % 7)}"#
            let line = [fields, json, "request \(value(of: "trace")) done", "method=GET path=/a status=\(200 + 100 * (row % 4)) " + fields]
                .randomElement(using: &random)!
            entries.append(time: Int64(row * 8 + number) * 1_000_000, line: line, metadata: names.map { Label($0, value(of: $0)) })
        }
        let labels =
            [Label("app", "\(number)")] + ["detected_level", "pod", "user"].filter { _ in random.oneIn(4) }.map { Label($0, "alice") }
        return StreamBatch(labels: Labels(labels), entries: entries)
    }

    private static func stages(_ random: inout SeededRandom) -> String {
        let pattern = GoQuote.quoted(patterns.randomElement(using: &random)!)
        let condition = conditions.randomElement(using: &random)!
        let tests = [pattern, pattern, "not " + pattern, condition, "\(condition) or \(pattern)", "not \(pattern) or \(condition)"]
        let before = [
            "", "", "", "!~ \(pattern)", "|~ \(pattern)", "|= `1`", "| logfmt", "| drop pod", "| line_format `{{.user}}`",
            "| label_format x=user",
            "| autoparse", "| autoparse", "| logfmt | drop user", "| logfmt | label_format pod=user", "| json", "| outcomes",
        ]
        let after = [
            "", "", "| logfmt | n > 2", "| user=`alice`", "| search `(?i)bob`", "!= `done`", "| autoparse | search n>2", "| outcomes",
        ]
        let parts = [before.randomElement(using: &random)!, "| search", tests.randomElement(using: &random)!]
        return (parts + [after.randomElement(using: &random)!]).joined(separator: " ")
    }

    private static func run(_ stages: String, over store: LogStore, plain: Bool = false) async throws -> ([ResultStream], QueryStatistics) {
        let query = try LogQuery(parsingFilter: #"{app=~".+"} "# + stages)
        let request = LogQueryRequest(query: query, time: .all, limit: 100_000, plain: plain)
        let (result, statistics) = try await EngineHarness.engine().runLog(request, over: store.snapshot(tenant: "t"))
        guard case .streams(let streams) = result else { throw UnexpectedCase() }
        return (streams, statistics)
    }

    private static func lines(_ streams: [ResultStream]) -> [String] {
        streams.flatMap(\.entries).map { String(decoding: $0.line, as: UTF8.self) }.sorted()
    }

    @Test(arguments: SeededRandom.rounds(16)) func `pruning does not change the result`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try Self.open(folder, random.oneIn(2) ? .columns : .smaller)
        for number in 0..<5 {
            try await store.append([Self.batch(number, &random)], tenant: "t")
            if !random.oneIn(4) { try await store.flush() }
        }
        for _ in 0..<20 {
            let stages = Self.stages(&random)
            #expect(try await Self.run(stages, over: store).0 == Self.run(stages, over: store, plain: true).0, "\(stages)")
            let labels = random.oneIn(2) ? "app" : "user, n"
            let query = "sum by (\(labels)) (count_over_time({app=~`.+`} \(stages) [300ms]))"
            guard case .metric(let metric) = try Query(parsing: query) else { throw UnexpectedCase() }
            var counts: [MetricOutcome] = []
            for plain in [false, true] {
                let request = MetricQueryRequest(query: metric, start: 0, end: 1_800_000_000, step: 300_000_000, plain: plain)
                counts.append(await EngineHarness.answer(request, over: store.snapshot(tenant: "t")))
            }
            #expect(counts[0] == counts[1], "\(stages)")
        }
        try store.close()
    }

    @Test func `storage prunes by a field, also where metadata hides it`() async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder, .columns)
        var entries = EntryColumns()
        for row in 0..<200 { entries.append(time: Int64(row), line: "msg=served status=\(200 + row)", metadata: [Label("status", "1")]) }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        let (streams, statistics) = try await Self.run("| autoparse | search status>=399 or `nowhere`", over: store)
        #expect(Self.lines(streams) == ["msg=served status=399"])
        #expect(statistics.bytesRendered < 200)
        try store.close()
    }

    @Test(arguments: ["", "| autoparse | search status>=500"]) func `counting a word does not render its lines`(more: String) async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder, .columns)
        var entries = EntryColumns()
        for row in 0..<600 { entries.append(time: Int64(row + 1), line: "request \(row) took=\(row * 7) status=\(200 + row % 2 * 300)") }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        guard case .metric(let metric) = try Query(parsing: "sum(count_over_time({app=`a`} | search `(?i)request` \(more) [1s]))") else {
            throw UnexpectedCase()
        }
        let request = InstantQueryRequest(query: metric, time: 1000)
        let (_, statistics) = try await EngineHarness.engine().runInstant(request, over: store.snapshot(tenant: "t"))
        #expect(statistics.bytesRendered < 200 && statistics.linesAfterFilters >= 300)
        try store.close()
    }

    @Test func `a stream label decides its streams, unless a field or metadata matches`() async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder, .columns)
        for (app, field, metadata) in [("shop", "n", "pod"), ("cart", "n", "pod"), ("field", "app", "pod"), ("metadata", "n", "app")] {
            var entries = EntryColumns()
            for row in 0..<200 {
                let value = row == 7 && app != "cart" ? "shop" : "v\(row)"
                entries.append(time: Int64(row), line: "from=\(app) \(field)=\(value)", metadata: [Label(metadata, value)])
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", app)]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        let (streams, statistics) = try await Self.run("| autoparse | search app=`shop`", over: store)
        #expect(Self.lines(streams).count == 202)
        #expect(try await Self.run("| logfmt | search app=`shop`", over: store).1.blocksRead == 3)
        #expect(statistics.bytesRendered < 202 * 20)
        #expect(try await Self.run("| autoparse | search app=`nowhere`", over: store).1.bytesRendered == 0)
        #expect(try await Self.run("| autoparse | search not app=~`.+`", over: store).1.blocksRead == 0)
        try store.close()
    }

    @Test(arguments: [false, true]) func `a label, metadata and a field of one name are all tested`(plain: Bool) async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder, .columns)
        var entries = EntryColumns()
        for line in ["app=field", "app_extracted=twin app=field", "app=field app_extracted=twin"] {
            entries.append(time: Int64(entries.count), line: line, metadata: [Label("app", "metadata")])
        }
        try await store.append([StreamBatch(labels: Labels([Label("app", "label")]), entries: entries)], tenant: "t")
        try await store.flush()
        for (test, count) in [("app=`label`", 3), ("app=`metadata`", 3), ("app=`field`", 3), ("`metadata`", 3), ("app=`twin`", 0)] {
            #expect(try await Self.lines(Self.run("| autoparse | search \(test)", over: store, plain: plain).0).count == count, "\(test)")
            let others = try await Self.run("| autoparse | search not \(test)", over: store, plain: plain).0
            #expect(Self.lines(others).count == 3 - count, "\(test)")
        }
        try store.close()
    }

    @Test func `a search is printed as it is parsed`() throws {
        for stage in [#"search "a" or not b>=1 and b<2"#, #"search field("Offset")=~"a" or not field("not")="b""#, "search took>1s"] {
            #expect(try LogQuery(parsingFilter: #"{a="b"} | "# + stage).stages.map(\.description) == ["| " + stage])
        }
    }

    /// A name that the summary of a segment cannot tell from `detected_level` by its hash.
    private static let collidingName = (0...).lazy.map { "name\($0)" }.first { name in
        Array(name.utf8).withUnsafeBytes(SegmentSummary.hash(ofName:)) == SegmentSummary.excludedNameHash
    }!

    @Test func `values match, but neither names nor the detected level`() async throws {
        let folder = TemporaryFolder()
        let store = try Self.open(folder, .columns)
        for (number, name) in ["detected_level", "user", Self.collidingName].enumerated() {
            var entries = EntryColumns()
            for row in 0..<2 { entries.append(time: Int64(row), line: "\(name) \(row)", metadata: [Label(name, ["alice", "bob"][row])]) }
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(number)")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        #expect(try await Self.lines(Self.run("| search `alice`", over: store).0) == ["\(Self.collidingName) 0", "user 0"])
        #expect(try await Self.lines(Self.run("| search not `alice|level`", over: store).0) == ["\(Self.collidingName) 1", "user 1"])
        #expect(try await Self.lines(Self.run("!~ `user` | search `user`", over: store).0) == [])
        let (_, statistics) = try await Self.run("| search `nowhere`", over: store)
        #expect(statistics.blocksRead == 0)
        for stages in ["| search `(?i)ошибка`", "| search `(?i)/api/orders`"] {
            #expect(try await Self.run(stages, over: store).1.blocksRead == 0, "\(stages)")
        }
        try store.close()
    }
}
