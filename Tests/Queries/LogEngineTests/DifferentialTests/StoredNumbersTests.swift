import LogEngine
import LogModel
import LogQL
import LogSnapshots
import TestSupport
import Testing

@testable import LogStorage

/// Columns of numbers that do not repeat, many of them just beside the limit of a filter, between texts with escapes.
struct StoredNumbersTests {
    private static let limits = ["0", "1", "0.3", "1.5", "250", "1000", "0.000000001"]
    private static let units = ["ns", "us", "ms", "s", "h"]
    private static let shapes = [
        #"msg="%" took=#"#, #"took=# msg="%" level=a"#, #"msg="%"took=#"#, #"a="%" took="%" took=#"#, #"took=# took="%""#,
    ]
    private static let texts = ["ok", #"a \"b\""#, #"\q took=7"#, #"1\"#, #"1\\"#, #"\" took=7 \""#, "", "a\tb", #"\u12"#]

    private static func number(scales: ClosedRange<Int>, _ random: inout SeededRandom) -> String {
        let scale = Int.random(in: scales, using: &random)
        let limit = (0..<scale).reduce(Double(limits.randomElement(using: &random)!)!) { limit, _ in limit * 10 }
        let near = Int64(limit) + .random(in: -2...2, using: &random)
        let digits = random.oneIn(2) ? near : Int64(random.next() >> UInt64.random(in: 8...60, using: &random))
        var text = String(repeating: "0", count: max(0, scale + 1 - "\(digits.magnitude)".count)) + "\(digits.magnitude)"
        if scale > 0 { text.insert(".", at: text.index(text.endIndex, offsetBy: -scale)) }
        return text
    }

    @Test(arguments: SeededRandom.rounds(120)) func `numbers are compared and scaled as their texts are`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let units = random.oneIn(2) ? [""] : Array(Self.units.shuffled(using: &random).prefix(2))
        let scales = [0...0, 3...3, 9...9, 0...11].randomElement(using: &random)!
        let (shape, texts) = (Self.shapes.randomElement(using: &random)!, Array(Self.texts.shuffled(using: &random).prefix(2)))
        var entries = EntryColumns()
        for row in 0..<Int64(150) {
            var number = Self.number(scales: scales, &random)
            if units == [""] && Double(number) != 0 && random.oneIn(9) { number = "-" + number }
            entries.append(time: row * 1_000_000, line: StoredColumnsTests.line(&random, shape, texts, units.map { number + $0 }))
        }
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        for _ in 0..<30 {
            let comparison = ["==", "!=", "<", "<=", ">", ">="].randomElement(using: &random)!
            let limit = (random.oneIn(9) ? "-" : "") + Self.limits.randomElement(using: &random)! + units.randomElement(using: &random)!
            let parser = random.oneIn(4) ? "logfmt took" : "logfmt"
            let factor = ["1000", "1024", "1e9", "60", "1048576", "0.001", "1024 3", "-8"].randomElement(using: &random)!
            let format = "label_format s=`{{ \(random.oneIn(3) ? "mulf" : "divf") .took \(factor) }}`"
            let text =
                random.oneIn(4)
                ? "max_over_time({app=`a`} | \(parser) | \(format) | unwrap s | __error__=`` [2ms]) by (app)"
                : "sum(count_over_time({app=`a`} | \(parser) | took \(comparison) \(limit) | __error__=`` [50ms]))"
            guard case .metric(let query) = try Query(parsing: text) else { throw QueryError(.badRequest, text) }
            var request = MetricQueryRequest(query: query, start: 0, end: 150_000_000, step: 50_000_000)
            let quick = await EngineHarness.answer(request, over: store.snapshot(tenant: "t"))
            request.plain = true
            #expect(await EngineHarness.answer(request, over: store.snapshot(tenant: "t")) == quick, "seed \(seed), \(text)")
        }
        try store.close()
    }
}
