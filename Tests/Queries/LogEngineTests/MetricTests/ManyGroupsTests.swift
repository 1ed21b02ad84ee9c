import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

/// Groups that do not fit the memory of a query are evaluated in several passes, and give the same result.
struct ManyGroupsTests {
    private static let users = 12_000
    private static let second = EngineHarness.second
    private static let log = #"{app="a"} | logfmt"#

    /// Each user has a row or two; the first hundred have many.
    private static let snapshot: MemorySnapshot = {
        var random = SeededRandom(seed: 1)
        let entries = (0..<users * 3 / 2).map { row in
            let user = row < users ? row : Int(random.next() % UInt64(row % 2 == 0 ? 100 : users))
            let time = Int64.random(in: 1...1000 * second, using: &random)
            return MemorySnapshot.Entry(time, "user=u\(user) n=\(row % 7) user_number=\(user)")
        }
        return MemorySnapshot([(["app": "a"], entries)], rowsPerUnit: 300)
    }()

    private static func run(_ text: String, isInstant: Bool, memoryBytes: Int, plain: Bool = false) async throws -> (
        outcome: MetricOutcome, explanation: [String]
    ) {
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        let plan =
            isInstant
            ? try QueryPlan(InstantQueryRequest(query: query, time: 1000 * second, plain: plain))
            : try QueryPlan(MetricQueryRequest(query: query, start: 0, end: 1000 * second, step: 50 * second, plain: plain))
        var limits = QueryLimits()
        (limits.memoryBytes, limits.timeout) = (memoryBytes, 0)
        let (result, statistics) = try await EngineHarness.engine(limits).run(plan, over: snapshot, explains: true)
        return (MetricOutcome(result), statistics.explanation)
    }

    @Test(
        .slow,
        arguments: [
            ("count(sum by (user) (count_over_time(\(log) [1h])))", true),
            ("count(count by (user) (count_over_time(\(log) [50s])))", false),
            ("topk(3, sum by (user) (bytes_over_time(\(log) [200s])))", false), ("avg(sum by (user) (rate(\(log) [1h])) * 3600 > 1)", true),
            ("sum(max_over_time(\(log) | unwrap n [100s]) by (user))", false),
            ("sum(quantile_over_time(0.5, \(log) | unwrap n [1h]) by (user))", true),
            ("sum by (user) (count_over_time(\(log) [1h])) > 30", true), ("1 < sum by (user) (count_over_time(\(log) [50s])) / 3", false),
        ])
    func `groups beyond the memory take more passes`(text: String, isInstant: Bool) async throws {
        let tight = try await Self.run(text, isInstant: isInstant, memoryBytes: 1 << 20)
        let plain = try await Self.run(text, isInstant: isInstant, memoryBytes: 0, plain: true)
        #expect(tight.outcome == plain.outcome && !plain.outcome.values.isEmpty)
        #expect(tight.explanation.contains { $0.contains(/groups in \d+ passes/) }, "\(tight.explanation)")
    }

    @Test func `samples of few groups beyond the memory are read in parts of the range`() async throws {
        let text = "quantile_over_time(0.9, \(Self.log) | unwrap user_number [100s]) by (n)"
        let tight = try await Self.run(text, isInstant: false, memoryBytes: 300 << 10)
        let plain = try await Self.run(text, isInstant: false, memoryBytes: 0, plain: true)
        #expect(tight.outcome.texts == plain.outcome.texts && tight.outcome.values.count == plain.outcome.values.count)
        for (found, exact) in zip(tight.outcome.values, plain.outcome.values) { #expect(abs(found - exact) <= 0.0101 * exact) }
        #expect(tight.explanation.contains { $0.contains(/groups in \d+ passes/) }, "\(tight.explanation)")
    }

    @Test(arguments: ["avg", "stddev", "stdvar", "first", "last", "max"], [true, false])
    func `only quantiles need memory for each sample`(name: String, isInstant: Bool) async throws {
        let text = "\(name)_over_time(\(Self.log) | unwrap user_number [\(isInstant ? "1h" : "100s")]) by (app)"
        let tight = try await Self.run(text, isInstant: isInstant, memoryBytes: 32 << 10)
        let plain = try await Self.run(text, isInstant: isInstant, memoryBytes: 0, plain: true)
        #expect(tight.outcome == plain.outcome && !plain.outcome.values.isEmpty)
        #expect(!tight.explanation.contains { $0.contains("groups in") }, "\(tight.explanation)")
    }

    @Test func `a counter whose samples exceed the memory is read in spans of time`() async throws {
        // Two interleaved streams form one series, which a reset ends every 1000 samples.
        let streams = (0..<2).map { stream in
            let entries = stride(from: stream, to: 6000, by: 2).map { MemorySnapshot.Entry(Int64($0 + 1) * Self.second, "v=\($0 % 1000)") }
            return (["app": "a", "pod": "\(stream)"], entries)
        }
        let text = "rate_counter(\(Self.log) | drop pod | unwrap v [6000s])"
        guard case .metric(let query) = try Query(parsing: text) else { throw UnexpectedCase() }
        var limits = QueryLimits()
        limits.memoryBytes = 128 << 10
        let plan = try QueryPlan(InstantQueryRequest(query: query, time: 6000 * Self.second))
        let (outcome, _) = await EngineHarness.outcome(plan, over: MemorySnapshot(streams, rowsPerUnit: 500), limits: limits)
        #expect(outcome == MetricOutcome(texts: [#"{app="a"}"#], values: [6 * 999 / 6000]))
    }

    @Test(arguments: ["topk(4, ", "bottomk(3, "], [true, false])
    func `the best groups are chosen before they get labels`(function: String, isInstant: Bool) async throws {
        for inner in ["sum by (user) (count_over_time(\(Self.log) [200s]))", "max_over_time(\(Self.log) | unwrap n [200s]) by (user)"] {
            let quick = try await Self.run(function + inner + ")", isInstant: isInstant, memoryBytes: 0)
            let plain = try await Self.run(function + inner + ")", isInstant: isInstant, memoryBytes: 0, plain: true)
            #expect(quick.outcome == plain.outcome && !plain.outcome.values.isEmpty)
        }
    }

    /// The server's default of 256 MiB then holds a million in one pass.
    @Test func `a group needs less than 256 bytes of the query's memory`() async throws {
        let text = "count(sum by (user) (count_over_time(\(Self.log) [1h])))"
        let (outcome, explanation) = try await Self.run(text, isInstant: true, memoryBytes: 256 * Self.users)
        #expect(outcome.values == [Double(Self.users)] && !explanation.contains { $0.contains("groups in") }, "\(explanation)")
    }
}
