import LogEngine
import LogModel
import LogQL
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// Patterns that are made to nearly fit their lines: whichever values storage leaves out, labels are those that RE2 finds in the whole line.
struct StoredRegexpTests {
    private static let shapes = [
        "# # [%] \"GET /%/#\" #ms", "level=% status=# took=#ms", "a=% b=% c=#", #"{"level":"%","status":#,"msg":"%"}"#, "% # % #",
        "é=% n=#",
    ]
    private static let values = [
        ["5", "404", "20", "123456"], ["1.5", "0.25", "7"], ["ok", "error", "Kk"], ["", "12", "x"], ["a1", "1a", "b=2", "s 3"],
        ["é1", "\u{212A}2", "3"], ["aab 12 x/77", "=5 =5ms", "status=7 level=a", "000 b=1 c=22"],
    ]
    private static let takers = [
        #"\S+"#, #"\S+"#, #"\S*"#, #"\d+"#, #"\w+"#, #"[\d.]+"#, #"[^" ]*"#, ".*", ".+", ".*?", #"\S+?"#, #"\d{3}"#, #"\w{2,}"#,
        #"\w{1,3}"#, #"\d"#,
        #"\d+|\w+"#, #"(?:\d+)?"#, #"\d*\w*"#, #"\d+(?:\.\d+)?"#, #"\pL+"#, #"k+"#, #"(?:\w\w)+"#, #"\w+\b"#,
        #"(?:\d+\.)*\d+"#, #"(?:\w+?)+"#, #"(?:[a-z]+|\d)+"#, #"(?:\S+ ){1,}"#, #"\b\S+"#, #"\b.*\b"#, #".+?\b"#, #"\b\w\b|\d+"#,
        #"(?:\b\w+\W?)+"#, #"\B?\w*"#, #"\b\pL*"#,
    ]

    /// A part of the shape, with something that may take a value in the place of each.
    private static func pattern(_ shape: String, _ random: inout SeededRandom) -> String {
        let part = shape.dropFirst(random.oneIn(2) ? 0 : .random(in: 0..<shape.count, using: &random))
        var names = ["status", "level", "took"].shuffled(using: &random)
        var pattern = ""
        for character in part.prefix(.random(in: 1...2 * part.count, using: &random)) {
            guard "#%".contains(character) else {
                pattern +=
                    random.oneIn(20)
                    ? [".?", #"\b."#, #".\b"#].randomElement(using: &random)!
                    : "[]{}".contains(character) ? "\\\(character)" : "\(character)"
                continue
            }
            let taker = takers.prefix(random.oneIn(2) ? 7 : takers.count).randomElement(using: &random)!
            pattern += !names.isEmpty && random.oneIn(2) ? "(?P<\(names.removeLast())>\(taker))" : "(?:\(taker))"
        }
        if names.count == 3 || !names.isEmpty && random.oneIn(8) { pattern = "(?P<\(names[0])>\(pattern))" }
        if random.oneIn(4) { pattern = [".*", ".*?", #"\S*"#, "[^=]*"].randomElement(using: &random)! + pattern }
        let flags = random.oneIn(5) ? ["(?i)", "(?U)", "(?s)", "(?m)"].randomElement(using: &random)! : ""
        let start = ["", "", "", "^", #"\b"#, #"\b"#].randomElement(using: &random)!
        let end = ["", "", "", "$", #"\b"#, #"\b"#].randomElement(using: &random)!
        return flags + start + pattern + end
    }

    @Test(arguments: SeededRandom.rounds(60)) func `values that are left out change no match`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let shape = Self.shapes.randomElement(using: &random)!
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        for stream in 0..<2 {
            let (some, few) = (Self.values.randomElement(using: &random)!, Self.values.prefix(2).randomElement(using: &random)!)
            var entries = EntryColumns()
            for row in 0..<Int64(120) { entries.append(time: row * 1_000_000, line: StoredColumnsTests.line(&random, shape, some, few)) }
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(stream)")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        for _ in 0..<60 {
            let pattern = Self.pattern(shape, &random)
            let filter = ["|~", "!~", "| search"].randomElement(using: &random)!
            let stages = random.oneIn(3) ? "\(filter) `\(pattern)` | logfmt" : "| regexp `\(pattern)`"
            let text = "sum by (status, level) (count_over_time({app=~`.+`} \(stages) [50ms]))"
            guard case .metric(let counted) = try Query(parsing: text) else { throw UnexpectedCase() }
            let query = random.oneIn(2) ? counted : StoredColumnsTests.metric(.regexp(pattern), &random)
            var request = MetricQueryRequest(query: query, start: 0, end: 150_000_000, step: 50_000_000)
            let quick = await EngineHarness.answer(request, over: store.snapshot(tenant: "t"))
            request.plain = true
            #expect(await EngineHarness.answer(request, over: store.snapshot(tenant: "t")) == quick, "seed \(seed), \(Query.metric(query))")
        }
        try store.close()
    }
}
