import LogEngine
import LogModel
import LogQL
import Synchronization
import Testing

@testable import Rules

/// Rules with `unusual` among more groups than the result of a query may have.
@Suite struct UnusualScaleTests {
    private static let minute = 60 * Int64.nanosecondsPerSecond
    private static let now = 1000 * minute
    private static let seriesMax = 40

    private final class Logs: Sendable {
        let queryCount = Atomic(0)
        private let snapshot: TestSnapshot
        private let engine: QueryEngine

        /// - Parameter line: what a group logs so many half minutes ago, if anything.
        init(groups: Int, halfMinutes: [Int], line: (_ group: Int, _ age: Int) -> String?) {
            var streams: [Labels: [TestSnapshot.Entry]] = [:]
            for group in 0..<groups {
                var labels = Labels([Label("job", "shop"), Label("service_name", "s|\(group)")])
                labels["route"] = group == 0 ? nil : "/r(\(group)"
                labels["zone"] = "z\(group % 7)"
                for age in halfMinutes.sorted(by: >) {
                    guard let text = line(group, age) else { continue }
                    let time = now - Int64(age) * minute / 2 - 10
                    streams[labels, default: []] += (0..<2).map {
                        TestSnapshot.Entry(time: time + $0, line: text, metadata: [])
                    }
                }
            }
            snapshot = TestSnapshot(streams)
            var limits = QueryLimits()
            limits.series = seriesMax
            engine = QueryEngine(threads: 1, limits: limits)
        }

        /// Takes the query through its text, as `logq rules backtest` does.
        func range(_ metric: MetricQuery, _ start: Timestamp, _ step: Int64, _ count: Int) async
            -> Backtest.RangeResult
        {
            queryCount.add(1, ordering: .relaxed)
            do {
                guard case .metric(let query) = try Query(parsing: metric.description) else {
                    return .failed("expected a metric query")
                }
                let end = start + step * Int64(count - 1)
                let plan =
                    try count == 1
                    ? QueryPlan(InstantQueryRequest(query: query, time: start))
                    : QueryPlan(
                        MetricQueryRequest(query: query, start: start, end: end, step: step))
                let result = try await engine.run(plan, over: snapshot).0
                return Backtest.RangeResult(result, start: start, step: step, count: count)
            } catch { return .failed((error as? QueryError)?.message ?? "\(error)") }
        }

        /// Returns the groups that fire now.
        func firing(_ group: RuleGroup) async throws -> Int {
            let backtest = Backtest(group, tenant: "t", namespace: "n", interval: 1) {
                await self.range($0, $1, $2, $3)
            }
            let episodes = try await backtest.run(
                over: TimeRange(start: now - minute / 4, end: now))
            #expect(episodes.compactMap(\.error) == [])
            return episodes.count { $0.end == nil }
        }
    }

    private func group(_ keys: String) throws -> RuleGroup {
        let yaml = "name: g\ninterval: 5s\nrules:\n- {alert: A, \(keys)}"
        return try RuleGroupReader().group(Array(yaml.utf8)).group
    }

    private func share(_ search: String, by: String) throws -> RuleGroup {
        try group(
            """
            search: '\(search)', measure: 'count("502") / count()', by: [\(by)], above: 5%, \
            window: 4m, min_count: 5, unusual: true
            """)
    }

    /// The first groups have begun to fail, and three more have always failed at times.
    private func outage(of failing: Int) -> Logs {
        Logs(groups: 100, halfMinutes: Array(0..<24) + [70]) { group, age in
            let isChronic = (failing..<failing + 3).contains(group) && age.isMultiple(of: 2)
            return group < failing && age < 8 || isChronic ? "502" : "200"
        }
    }

    @Test(
        arguments: [
            (#"{job="shop"}"#, "route"), (#"{job="shop"}"#, "route, zone"),
            (#"{service_name=~".+"}"#, "service"), (#"{service_name=~".+"}"#, "service, route"),
        ], [1, 30])
    func `only the failing groups fire, with few queries`(rule: (String, String), failing: Int)
        async throws
    {
        let logs = outage(of: failing)
        #expect(try await logs.firing(share(rule.0, by: rule.1)) == failing)
        #expect(logs.queryCount.load(ordering: .relaxed) < 300)
    }

    @Test(arguments: [(#"{job="shop"}"#, "route"), (#"{service_name=~".+"}"#, "service")])
    func `only the groups that have stopped fire`(search: String, by: String) async throws {
        let logs = Logs(groups: 60, halfMinutes: Array(0..<44)) { group, age in
            group < 20 && age < 12 ? nil : "200"
        }
        let keys = "below: 1, window: 5m, filter: count() offset 10m >= 10, unusual: true"
        #expect(try await logs.firing(group("search: '\(search)', by: \(by), \(keys)")) == 20)
    }

    @Test func `a preview draws the highest values of too many groups`() async throws {
        let logs = outage(of: 1)
        var preview = try AlertPreview(share(#"{job="shop"}"#, by: "route"), hasServiceNames: true)
        let range = TimeRange(start: Self.now - 5 * Self.minute, end: Self.now)
        try await preview.load(range, interval: Self.minute) { await logs.range($0, $1, $2, $3) }
        #expect(
            preview.warnings == ["there are too many groups to draw: these are the highest values"])
        #expect(JSONValue.members(preview.members)["curve"]?["series"]?.array?.isEmpty == false)
    }
}
