import LogModel
import LogQL
import LogScan
import LogSegments
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// What `sort`, `in` and `approx_count_distinct` read and hold.
struct WholeRangeCostTests {
    private static let rowCount = 4000

    /// One segment of about twenty blocks. The newest requests are the slowest, and each failure shares its trace with the next line.
    private static func store(in folder: TemporaryFolder) async throws -> LogStore {
        var random = SeededRandom(seed: 1)
        var options = StorageOptions()
        (options.segments.blockEncoding, options.segments.blockBytes, options.diskReserveBytes) = (.columns, 16 << 10, 0)
        let store = try LogStore.open(directory: folder.path + "/data", options: options, clock: .system) { _ in }
        var entries = EntryColumns()
        var trace = ""
        for row in 0..<rowCount {
            if row % 2 == 0 { trace = (0..<2).map { _ in String(random.next() | 1 << 63, radix: 16) }.joined() }
            let took = random.next() % (row < rowCount - 100 ? 900 : 90_000)
            let message = (2000..<2040).contains(row) && row % 10 == 0 ? "deadlock" : "completed"
            let line = #"{"n":\#(row),"msg":"\#(message)","took":\#(took),"user":"u\#(random.next() % 900)","trace":"\#(trace)"}"#
            entries.append(time: Int64(row + 1) * EngineHarness.second, line: line)
        }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
        try await store.flush()
        return store
    }

    private static func plan(_ text: String) throws -> QueryPlan {
        switch try Query(parsing: text) {
        case .log(let query): try QueryPlan(LogQueryRequest(query: query, time: .all, limit: 10))
        case .metric(let query): try QueryPlan(InstantQueryRequest(query: query, time: 10_000 * EngineHarness.second))
        }
    }

    @Test func `they skip blocks, and neither render nor parse every line`() async throws {
        let folder = TemporaryFolder()
        let store = try await Self.store(in: folder)
        let engine = QueryEngine(pool: EngineHarness.pool, parallelism: 1)
        func run(_ text: String) async throws -> QueryStatistics {
            try await engine.run(Self.plan(text), over: store.snapshot(tenant: "t"), explains: true).1
        }

        let sort = try await run(#"{app="a"} | json | sort took desc"#)
        #expect(sort.entriesReturned == 10 && sort.blocksRead <= 2 && sort.skips[.column] > 10, "\(sort.explanation)")
        #expect(sort.bytesRendered < 2 * Self.rowCount)
        #expect(sort.explanation.contains { $0.contains("whole lines of 10 rows") })

        let ascending = try await run(#"{app="a"} | json | sort n"#)
        #expect(ascending.entriesReturned == 10 && ascending.blocksRead <= 2, "\(ascending.explanation)")

        let subquery = try await run(#"{app="a"} | json | trace in ({app="a"} |= "deadlock" | json)"#)
        #expect(subquery.entriesReturned == 8 && subquery.blocksRead <= 6 && subquery.evaluations < 20, "\(subquery.explanation)")
        #expect(subquery.explanation.contains { $0.contains("subquery: 4 values of trace") })

        let distinct = try await run(#"approx_count_distinct(user, {app="a"} | json [1d]) by ()"#)
        #expect(distinct.evaluations < Self.rowCount / 50 && distinct.linesAfterFilters == Self.rowCount, "\(distinct.explanation)")
        try store.close()
    }

    private static func users(_ count: Int) -> LineSnapshot {
        var snapshot = LineSnapshot(labels: Labels([Label("app", "a")]), start: 1)
        snapshot.append(lines: Array((0..<count).map { "user=\($0)\n" }.joined().utf8))
        return snapshot
    }

    @Test func `too many values of a subquery are an error`() async throws {
        var limits = QueryLimits()
        limits.subqueryValues = 50
        let plan = try Self.plan(#"{app="a"} | logfmt | user in ({app="a"} | logfmt)"#)
        #expect(try await EngineHarness.engine(limits).run(plan, over: Self.users(50)).1.entriesReturned == 10)
        let error = await #expect(throws: QueryError.self) { try await EngineHarness.engine(limits).run(plan, over: Self.users(51)) }
        #expect(error?.kind == .limit && error?.message.contains("more than 50 distinct values of `user`") == true)
    }

    @Test func `a sort and a distinct count fit a memory that the values do not`() async throws {
        var limits = QueryLimits()
        limits.memoryBytes = 200 << 10
        let (engine, snapshot) = (QueryEngine(pool: EngineHarness.pool, parallelism: 1, limits: limits), Self.users(24_000))
        // In this direction, every row ranks before all earlier ones.
        guard case .streams(let runs) = try await engine.run(Self.plan(#"{app="a"} | logfmt | sort user"#), over: snapshot).0 else {
            throw UnexpectedCase()
        }
        #expect(runs.map { $0.labels["user"] } == (0..<10).map { "\($0)" })
        let error = await #expect(throws: QueryError.self) {
            try await engine.run(Self.plan(#"sum(count_over_time({app="a"} | logfmt | distinct user [1d]))"#), over: snapshot)
        }
        #expect(error?.kind == .limit)

        // The sketches of all steps need more than half of that memory.
        guard case .metric(.range(var range)) = try Query(parsing: #"approx_count_distinct(user, {app="a"} | logfmt [1s]) by ()"#) else {
            throw UnexpectedCase()
        }
        range.range = 3000
        let plan = try QueryPlan(MetricQueryRequest(query: .range(range), start: 3000, end: 24_000, step: 3000))
        let (result, statistics) = try await engine.run(plan, over: snapshot, explains: true)
        #expect(MetricOutcome(result).values == Array(repeating: 3000, count: 8))
        #expect(statistics.explanation[0].contains("passes"))
    }

    @Test(arguments: ["", "u", "0af7651916cd43dd8448eb21"]) func `an estimate is within two percent`(prefix: String) {
        var (whole, third, rest) = (DistinctSketch(), DistinctSketch(), DistinctSketch())
        let checked: Set = [1, 50, DistinctSketch.exactMax, DistinctSketch.exactMax + 9, 20_000, 70_000, 200_000]
        for count in 1...200_000 {
            var text = prefix + String(count)
            let hash = text.withUTF8 { ValueHash.of(UnsafeRawBufferPointer($0)) }
            whole.insert(hash)
            if count % 3 == 0 { third.insert(hash) } else { rest.insert(hash) }
            guard checked.contains(count) else { continue }
            var union = third
            union.merge(rest)
            #expect(abs(whole.estimate / Double(count) - 1) < 0.02 && union.estimate == whole.estimate, "\(count): \(whole.estimate)")
            #expect(whole.heapBytes <= 65 << 10)
        }
    }

    @Test func `quantities rank by value, then text by bytes, then missing fields`() {
        let quantities = ["-2s", "-1", "0", "900us", "1e-3", "250ms", "1.5", "2s", "1m30s", "999B", "1KB", "1KiB", "1d", "2 MB"]
        let long = ["1700000000000000001", "1700000000000000002"]
        let texts = ["-", "10.0.0.1", "10.0.0.1\0", "10.0.0.10", "2026-03-01", "NaN", "a"]
        for isDescending in [false, true] {
            let groups = [quantities + long, texts, [""]].map { isDescending ? $0.reversed() : $0 }
            let ranks = groups.joined().map { value in
                var rank: [UInt8] = []
                Array(value.utf8).withUnsafeBytes { SortRank.append($0, isDescending: isDescending, to: &rank) }
                return (value, rank)
            }
            for (a, b) in zip(ranks, ranks.dropFirst()) { #expect(SortRank.compare(a.1, b.1) < 0, "\(a.0) before \(b.0)") }
        }
    }
}
