import LogModel
import LogQL
import LogScan
import LogSnapshots
import LogStorage
import TestSupport
import Testing

@testable import LogEngine

/// The result cache never makes a query fail: what succeeds without it succeeds with it, in any state and under any limit.
struct CacheLimitsTests {
    private static let minute: Int64 = 60_000_000_000
    private static let hour = 60 * minute
    private static let end = 1000 * hour

    private static let queries = [
        #"topk(5, sum by (path) (count_over_time({app="a"} | logfmt [12h])))"#,
        #"count(sum by (user) (count_over_time({app="a"} | logfmt [12h])))"#,
        #"sum by (user) (bytes_over_time({app="a"} | logfmt [7h])) / 2"#,
        #"max by (user) (max_over_time({app="a"} | logfmt | unwrap took [9h]))"#,
        #"sum by (path) (rate({app="a"} |= "1" | logfmt [5h])) / sum by (path) (rate({app="a"} | logfmt [5h] offset 1h))"#,
        #"sum(count_over_time({app="a"} [12h]))"#,
    ]

    private static func append(_ count: Int, to store: LogStore, _ random: inout SeededRandom) async throws {
        var entries = EntryColumns()
        for _ in 0..<count {
            let line = "path=/p\(random.next() % 60) user=u\(random.next() % 25) took=\(random.next() % 900)"
            entries.append(time: end - Int64.random(in: 0..<12 * hour, using: &random), line: line)
        }
        try await store.append([StreamBatch(labels: Labels([Label("app", "a")]), entries: entries)], tenant: "t")
    }

    private static func plan(_ text: String, isInstant: Bool) throws -> QueryPlan {
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        if isInstant { return try QueryPlan(InstantQueryRequest(query: query, time: end)) }
        // The step does not divide the ranges, so that pieces are much shorter than it.
        return try QueryPlan(MetricQueryRequest(query: query, start: end - 3 * hour, end: end, step: 59 * minute))
    }

    /// Nil if the query hits a limit.
    private static func run(_ plan: QueryPlan, _ store: LogStore, _ limits: QueryLimits, _ parts: KeptParts? = nil) async throws
        -> (outcome: MetricOutcome, statistics: QueryStatistics)?
    {
        let engine = QueryEngine(pool: EngineHarness.pool, parallelism: 1, limits: limits, parts: parts)
        let result: QueryResult
        let statistics: QueryStatistics
        do throws(QueryError) {
            (result, statistics) = try await engine.run(plan, over: store.snapshot(tenant: "t"), explains: true)
        } catch {
            if error.kind == .limit { return nil }
            throw error
        }
        return (MetricOutcome(result), statistics)
    }

    /// Limits with which the query only just succeeds without the cache.
    private static func tightLimits(_ plan: QueryPlan, _ store: LogStore, _ base: QueryLimits) async throws -> QueryLimits {
        let free = try #require(try await run(plan, store, base))
        var limits = base
        (limits.series, limits.bytesRead) = (free.outcome.texts.count, free.statistics.bytesProcessed)
        var (low, high) = (0, 128 << 10)
        for _ in 0..<7 {
            limits.memoryBytes = (low + high) / 2
            if try await run(plan, store, limits) == nil { low = limits.memoryBytes } else { high = limits.memoryBytes }
        }
        limits.memoryBytes = high
        return limits
    }

    @Test(arguments: SeededRandom.seeds(48)) func `what succeeds without the cache succeeds with it`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let folder = TemporaryFolder()
        let store = try StoredColumnsTests.open(folder)
        try await Self.append(200, to: store, &random)
        try await store.flush()
        let text = Self.queries[Int(seed % UInt64(Self.queries.count))]
        let plan = try Self.plan(text, isInstant: !random.oneIn(3))
        let parts = KeptParts(
            bytesMax: [2_000, 50_000, 16 << 20, 16 << 20].randomElement(using: &random)!, rowsMin: random.oneIn(2) ? 0 : 5000)
        var base = QueryLimits()
        if random.oneIn(2) { base.sliceBytes = 1 }
        // A client with higher limits may have filled the cache, and late entries may have outdated it.
        for _ in 0..<Int.random(in: 0...2, using: &random) { _ = try await Self.run(plan, store, base, parts) }
        if random.oneIn(2) { try await Self.append(20, to: store, &random) }
        let limits = try await Self.tightLimits(plan, store, base)
        let expected = try #require(try await Self.run(plan, store, limits)).outcome
        for request in 1...3 {
            #expect(try await Self.run(plan, store, limits, parts)?.outcome == expected, "seed \(seed), request \(request): \(text)")
        }
        try store.close()
    }

    @Test func `a query that was too costly to cache is tried again later`() {
        let parts = KeptParts(bytesMax: 1000)
        let question = KeptParts.Question(tenant: "t", view: [], text: [1], width: 1, phase: 0)
        #expect(!parts.expects(question) && parts.expects(question))
        parts.giveUp(question)
        #expect((0..<KeptParts.requestsBetweenAttempts).allSatisfy { _ in !parts.expects(question) })
        #expect(parts.expects(question))
    }

    @Test func `an attempt ends after half of the time, and the query gets back its time and memory`() async throws {
        var limits = QueryLimits()
        limits.timeout = Self.hour
        let context = QueryContext(MemorySnapshot([]), limits: limits, passes: [], parallelism: 1)
        try context.reserve(100)
        let series = try await context.attempt(bytesMax: 1000) { () async throws(QueryError) -> [StepSeries]? in
            try context.reserve(900)
            // As if 40 minutes had passed.
            context.budget.setTimeout(20 * Self.minute)
            try context.check()
            return []
        }
        #expect(series == nil && !context.mayAttempt)
        #expect(context.budget.failure == nil && context.budget.memory.bytes == 100)
        #expect(try #require(context.budget.nanosecondsLeft) > 50 * Self.minute)
    }
}
