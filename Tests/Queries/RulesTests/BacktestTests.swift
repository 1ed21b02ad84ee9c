import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

@Suite struct BacktestTests {
    private static let second = Timestamp.nanosecondsPerSecond
    private static let engine = QueryEngine(threads: 1)
    private static let yaml = """
        name: g
        interval: 7s
        query_offset: 3s
        rules:
        - {alert: Many, expr: 'sum by (s) (count_over_time({s=~".+"}[20s])) > 3', for: 10s, keep_firing_for: 8s}
        - {alert: Growth, expr: 'sum(count_over_time({s=~".+"}[9s])) > sum(count_over_time({s=~".+"}[9s] offset 9s))'}
        - {alert: Absent, expr: 'absent_over_time({s="0"}[15s])'}
        - {alert: Blind, expr: 'sum by (level) (count_over_time({s=~".+"} | json [5s])) > 2'}
        """

    private static func samples(_ metric: MetricQuery, at time: Timestamp, _ snapshot: TestSnapshot) async -> RuleAnswer {
        guard case .vector(let samples)? = try? await engine.runInstant(InstantQueryRequest(query: metric, time: time), over: snapshot).0
        else {
            return .failed("bad line")
        }
        return .samples(samples.map { RuleSample($0.labels, $0.value) })
    }

    /// Blocks, as a client does.
    private static func range(_ request: MetricQueryRequest, count: Int, _ snapshot: TestSnapshot) -> Backtest.RangeResult {
        let result = Monitor<QueryResult??>(nil)
        Task.detached(executorPreference: WorkerPool(threads: 1)) {
            let instant = InstantQueryRequest(query: request.query, time: request.start)
            let found = try? await engine.run(count == 1 ? QueryPlan(instant) : QueryPlan(request), over: snapshot).0
            result.change { $0 = .some(found) }
        }
        let found = result.wait { $0 }
        if case .vector(let samples)?? = found { return .samples([samples.map { RuleSample($0.labels, $0.value) }]) }
        guard case .matrix(let all)?? = found else { return .failed("bad line") }
        var steps = [[RuleSample]](repeating: [], count: count)
        for series in all {
            for (time, value) in zip(series.times, series.values) {
                steps[Int((time - request.start) / request.step)].append(RuleSample(series.labels, value))
            }
        }
        return .samples(steps)
    }

    @Test(arguments: SeededRandom.seeds(4)) func `range queries give what an evaluation at each time gives`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        var streams: [Labels: [TestSnapshot.Entry]] = [:]
        for time in (0..<300).map({ _ in Int64.random(in: 0...600 * Self.second, using: &random) }).sorted() {
            let line = random.oneIn(100) ? "panic" : #"{"level":"error"}"#
            streams[Labels([Label("s", "\(Int.random(in: 0...2, using: &random))")]), default: []].append(
                TestSnapshot.Entry(time: time, line: line, metadata: []))
        }
        let (snapshot, group) = (TestSnapshot(streams), try RuleGroupReader().group(Array(Self.yaml.utf8)).group)
        let backtest = Backtest(group, tenant: "t", namespace: "n", interval: 1) { metric, start, step, count in
            #expect(count == 1 || start % step == 0)
            return Self.range(
                MetricQueryRequest(query: metric, start: start, end: start + step * Int64(count - 1), step: step), count: count, snapshot)
        }
        let episodes = try await Task(executorPreference: WorkerPool(threads: 1)) {
            try await backtest.run(over: TimeRange(start: 0, end: 600 * Self.second))
        }.value
        var run = try GroupRun(group)
        let first = EvaluationSlots(interval: group.interval, tenant: "t", namespace: "n", group: "g").next(after: 0)
        for time in stride(from: first, through: 600 * Self.second, by: Int(group.interval)) {
            _ = await run.evaluate(at: time, RuleEvaluation(clock: WallClock { 0 }) { await Self.samples($0, at: $1, snapshot) })
            let live = run.rules.flatMap { rule in
                rule.alerts.filter { $0.state == .firing }.map { "\($0.labels)" } + (rule.health == .err ? [rule.rule.name] : [])
            }
            let shown = episodes.filter { $0.start <= time && time < $0.end ?? .max }.map { $0.error == nil ? "\($0.labels)" : $0.rule }
            #expect(shown.sorted() == live.sorted(), "at \(time)")
        }
        #expect(Set(episodes.map(\.rule)).count == 4)
    }
}
