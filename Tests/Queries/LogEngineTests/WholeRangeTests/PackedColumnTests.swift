import LogModel
import LogQL
import LogScan
import LogSegments
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// Queries that work on packed IDs and on the parts of shapes, against plain mode. Blocks are large enough to get those encodings.
struct PackedColumnTests {
    private static let nouns = ["timeout", "Timer", "out", "stock", "basket", "api"]

    private static func id(width: Int, _ random: inout SeededRandom) -> String {
        (0..<width).map { _ in String(random.next() % 16, radix: 16) }.joined()
    }

    private static func path(_ random: inout SeededRandom) -> String {
        let noun = nouns[Int.random(in: nouns.indices, using: &random)]
        return "/api/\(noun)/\(random.next() % 1_000_000)/\(id(width: 6, &random))"
    }

    /// Two segments have the same IDs, and a third has them in uppercase. Some IDs differ from the previous one only at their end.
    private static func store(in folder: TemporaryFolder, width: Int, _ random: inout SeededRandom) async throws -> LogStore {
        var options = StorageOptions()
        options.segments.blockEncoding = .columns
        options.diskReserveBytes = 0
        let store = try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
        var ids = [id(width: width, &random)]
        for row in 1..<500 {
            let similar = String(ids[row - 1].dropLast()) + id(width: 1, &random)
            ids.append(random.oneIn(3) ? similar : id(width: width, &random))
        }
        for app in 0..<3 {
            var entries = EntryColumns()
            for (row, id) in ids.enumerated() {
                let trace = random.oneIn(10) ? "" : #","trace":"\#(app == 2 ? id.uppercased() : id)""#
                let user = (Int(random.next() % (app == 0 ? 40 : 400)) - (app == 1 ? 9 : 0)) * 1_000_003
                let line = #"{"row":\#(row),"user":"u\#(user)","zone":"z\#(random.next() % 3)","path":"\#(path(&random))"\#(trace)}"#
                entries.append(time: Int64(row + 1) * EngineHarness.second, line: line)
            }
            try await store.append([StreamBatch(labels: Labels([Label("app", "\(app)")]), entries: entries)], tenant: "t")
            try await store.flush()
        }
        return store
    }

    private static func needle(_ random: inout SeededRandom) -> String {
        let start = Int.random(in: 0..<9, using: &random)
        return String(path(&random).prefix(10).dropFirst(start).prefix(Int.random(in: 1...7, using: &random)))
    }

    @Test(arguments: [4, 7, 32]) func `results equal those of plain mode`(width: Int) async throws {
        var random = SeededRandom(seed: UInt64(width))
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder, width: width, &random)
        let engine = QueryEngine(pool: EngineHarness.pool, parallelism: 1)

        var stages = ["|= `timeout`", "|~ `(?i)TIME`", "!= `out`", "|= `77`", "|= `t/1`", "|= `ab`", "|= `z1`", "!= `z7`"]
        stages += (0..<6).map { _ in "|= `\(Self.needle(&random))`" }
        stages += ["0", "2"].map { "| json | trace in ({app=`\($0)`} |= `timeout` | json)" }
        var queries = stages.map { "sum(sum_over_time({app=~`.+`} \($0) | json | unwrap row [100s]))" }
        queries += ["()", "(zone)"].map { "approx_count_distinct(trace, {app=~`.+`} | json [150s]) by \($0)" }
        queries.append("approx_count_distinct(user, {app=~`.+`} | json [150s]) by ()")
        queries.append("count(sum by (user) (count_over_time({app=~`.+`} | json | user != `` [100s])))")

        for text in queries {
            guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
            let step = 100 * EngineHarness.second
            let request = MetricQueryRequest(query: query, start: step, end: 5 * step, step: step)
            let optimized = try await engine.run(QueryPlan(request), over: store.snapshot(tenant: "t")).0
            let plain = try await engine.run(QueryPlan(request, passes: []), over: store.snapshot(tenant: "t")).0
            #expect(!MetricOutcome(plain).values.isEmpty, "\(text)")
            #expect(MetricOutcome(optimized).values == MetricOutcome(plain).values, "\(text)")
        }
        try store.close()
    }

    @Test func `a batch of hashes gives the estimate of its single hashes`() {
        var random = SeededRandom(seed: 1)
        var single = DistinctSketch()
        var batched = DistinctSketch()
        for _ in 0..<8 {
            let hashes = (0..<3000).map { _ in UInt32.random(in: 1 ... .max, using: &random) }
            for hash in hashes { single.insert(hash) }
            batched.insert(hashes)
            #expect(batched.estimate == single.estimate)
        }
    }
}
