import LogAnalysis
import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

@Suite struct PatternTests {
    private static let second = Timestamp.nanosecondsPerSecond

    private func mine(_ entries: [MemorySnapshot.Entry], step: Int64 = 10, end: Int64 = 1_000_000) async throws -> [LinePatternSeries] {
        let snapshot = MemorySnapshot([(["app": "a"], entries)], rowsPerUnit: 3)
        let request = PatternRequest(
            query: LogQuery(matchers: [Matcher("app", .equal, "a")]), time: TimeRange(start: 0, end: end * Self.second),
            step: step * Self.second)
        return try await EngineHarness.engine().minePatterns(request, over: snapshot).0.series
    }

    private func entries(_ lines: [String], every seconds: Int64 = 1) -> [MemorySnapshot.Entry] {
        lines.enumerated().map { MemorySnapshot.Entry(Int64($0) * seconds * Self.second, $1) }
    }

    @Test func `words that differ become variables, counted on the grid`() async throws {
        let lines = (0..<25).map { "GET /orders/\($0) took \($0)ms by \(["red", "green", "blue", "cyan", "pink"][$0 % 5]) from eu" }
        let found = try await mine(entries(lines))
        #expect(found.map(\.pattern) == ["GET <_> took <_> by <_> from eu"])
        #expect(found.first?.times == [0, 10 * Self.second, 20 * Self.second])
        #expect(found.first?.counts == [10, 10, 5])
        #expect(found.first?.level == "")
    }

    @Test func `lines of another level are another pattern, the more frequent first`() async throws {
        let found = try await mine(
            (0..<9).map { MemorySnapshot.Entry($0 * Self.second, "lost peer \($0)", ["detected_level": $0 < 3 ? "error" : "info"]) })
        #expect(found.map { "\($0.level) \($0.pattern) \($0.total)" } == ["info lost peer <_> 6", "error lost peer <_> 3"])
    }

    @Test(arguments: [
        ("a <b> c", "a <_> c"), ("user=7 name=\"x y\" z", "user=<_> name=\"x y\" z"),
        ("{\"status\":200,\"ok\":true}", "{\"status\":<_>,\"ok\":true}"),
        ("1 2 3", "<_>"), ("用户12登录失败", "用户<_>登录失败"), ("x 1 2 y", "x <_> y"), ("end 7 ", "end <_> "), ("first\nsecond", "first<_>"),
        ("\"open", "\"open"), ("==", "=="),
    ])
    func `the pattern of a single line`(line: String, pattern: String) async throws {
        #expect(try await mine(entries([line])).map(\.pattern) == [pattern])
    }

    @Test(arguments: [
        #"{"t":N,"id":"xN","msg":"TEXT"}"#, #"t=N id=xN msg="TEXT""#, #"{"t":N,"fields":{"message":"TEXT"}}"#,
        #"{"log":"{\"t\":N,\"msg\":\"TEXT\"}\n"}"#,
    ])
    func `structured lines with the same keys are told apart by their message`(form: String) async throws {
        let lines = (0..<30).map {
            form.replacing("TEXT", with: $0 % 3 == 0 ? "disk N is full" : "user N signed in").replacing("N", with: "\($0)")
        }
        let found = try await mine(entries(lines))
        #expect(found.map(\.total) == [20, 10])
        #expect(found[0].pattern.contains("user <_> signed in") && found[1].pattern.contains("disk <_> is full"), "\(found)")
    }

    @Test func `the filters of the query apply`() async throws {
        let snapshot = MemorySnapshot(
            [(["app": "a"], entries((0..<9).map { $0 < 4 ? "disk \($0) is full" : "user \($0) left" }))], rowsPerUnit: 3)
        guard case .log(let query) = try Query(parsing: #"{app="a"} != "user""#) else { throw UnexpectedCase() }
        let request = PatternRequest(query: query, time: TimeRange(start: 0, end: 100 * Self.second), step: 100 * Self.second)
        let found = try await EngineHarness.engine().minePatterns(request, over: snapshot).0
        #expect(found.series.map { "\($0.pattern) \($0.total)" } == ["disk <_> is full 4"] && found.sampledLines == nil)
    }

    @Test func `lines nothing alike stay apart`() async throws {
        #expect(try await mine(entries(["start of worker", "cannot open file"])).count == 2)
    }

    @Test(arguments: SeededRandom.seeds(8))
    func `every line counts for one pattern, and the filter of a pattern selects exactly its lines`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let words = [
            "open", "close", "GET", "peer=7", "\"a b\"", "\"q \\\" q\"", "<x>", "é", "\u{FFFD}", "12", "[x]", "{\"a\":1}", "a=b", "  ",
            "\t", "\n", "user",
        ]
        for round in 0..<20 {
            let lines = (0..<40).map { _ in
                (0..<Int.random(in: 1...6, using: &random)).map { _ in words[Int.random(in: 0..<words.count, using: &random)] }
                    .joined(separator: Bool.random(using: &random) ? " " : ",")
            }
            let rows = lines.enumerated().map { number, line in
                MemorySnapshot.Entry(Int64(number) * Self.second, line, ["detected_level": number % 3 == 0 ? "error" : "info"])
            }
            let found = try await mine(rows)
            #expect(found.reduce(0) { $0 + $1.total } == lines.count)
            let snapshot = MemorySnapshot([(["app": "a"], rows)], rowsPerUnit: 3)
            for pattern in found {
                let exclusions = try #require(pattern.exclusions).map {
                    Stage.lineFilter(LineFilter(operation: .notPattern, alternatives: [.text(Array($0.utf8))]))
                }
                let query = LogQuery(
                    matchers: [Matcher("app", .equal, "a")],
                    stages: exclusions + [
                        .lineFilter(LineFilter(operation: .pattern, alternatives: [.text(Array(pattern.pattern.utf8))])),
                        .labelFilter(.string(Matcher("detected_level", .equal, pattern.level))),
                    ])
                let request = LogQueryRequest(query: query, time: .all, limit: 1000)
                guard case .streams(let streams) = try await EngineHarness.engine().runLog(request, over: snapshot).0 else {
                    throw UnexpectedCase()
                }
                var steps: [Int64: Int] = [:]
                for entry in streams.flatMap(\.entries) { steps[entry.time / (10 * Self.second) * 10 * Self.second, default: 0] += 1 }
                #expect(
                    steps == Dictionary(uniqueKeysWithValues: zip(pattern.times, pattern.counts)),
                    "seed \(seed), round \(round): \(pattern.level) \(pattern.pattern)")
            }
        }
    }

    @Test func `a short route excludes all longer ones with one pattern`() async throws {
        let paths = (0..<10).map { "/\($0)" } + "abcdef".map { "/docs/\($0)" }
        let found = try await mine(entries(paths.map { "[03/Feb/2026] \"GET \($0) HTTP/1.1\" 200 5" }))
        #expect(found.map(\.exclusions) == [[#"<_> "GET /<_>/<_> HTTP/<_>" 200 <_>"#]] + Array(repeating: [], count: 6))
    }

    @Test func `of too many lines evenly spread ones are looked at, and counts are scaled up`() async throws {
        let lines = (0..<1000).map { "request \($0) done" }
        let snapshot = MemorySnapshot([(["app": "a"], entries(lines))], rowsPerUnit: 10)
        var request = PatternRequest(
            query: LogQuery(matchers: [Matcher("app", .equal, "a")]), time: TimeRange(start: 0, end: 1_000_000 * Self.second),
            step: 1000 * Self.second)
        request.blocksMax = 20
        request.rowsMax = 100
        let found = try await EngineHarness.engine().minePatterns(request, over: snapshot).0.series
        #expect(found.map(\.pattern) == ["request <_> done"] && (700...1300).contains(found[0].total))
    }

    @Test func `a long line and one of bytes that are no text have patterns too`() async throws {
        let long = String(repeating: "word ", count: 5000)
        let found = try await mine([.init(0, long), .init(Self.second, [0x78, 0x20, 0xFF, 0x20, 0x79])])
        #expect(Set(found.map(\.total)) == [1] && found.count == 2)
        #expect(found.contains { $0.pattern == "x <_> y" })
    }

    @Test func `a query with little memory mines a smaller sample`() async throws {
        let text = String(repeating: "word ", count: 400)
        let lines = (0..<3000).map { "request \($0) \(text)" }
        let snapshot = MemorySnapshot([(["app": "a"], entries(lines))], rowsPerUnit: 50)
        let request = PatternRequest(
            query: LogQuery(matchers: [Matcher("app", .equal, "a")]), time: TimeRange(start: 0, end: 3000 * Self.second),
            step: 100 * Self.second)
        var limits = QueryLimits()
        limits.memoryBytes = 16 << 20
        let found = try await EngineHarness.engine(limits).minePatterns(request, over: snapshot).0.series
        #expect(found.count == 1)
        #expect((2000...4000).contains(try #require(found.first).total))
    }
}
