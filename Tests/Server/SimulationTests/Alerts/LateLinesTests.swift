import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import TestSupport
import Testing

@testable import Rules

private let second = Timestamp.nanosecondsPerSecond
private let minute = 60 * second

/// A group with `max_lateness` over lines that arrive in files. Its node restarts and fails over with only the stored state.
private final class LateWorld: @unchecked Sendable {
    // Sendable: the test and the queries that it awaits run one at a time.
    typealias File = (stream: Labels, entries: [TestSnapshot.Entry])

    /// A period that a notification has named, and when that was sent.
    struct Notified {
        var rule: String
        var lb: String
        var start: Timestamp
        var end: Timestamp
        var at: Timestamp
    }

    private static let engine = QueryEngine(threads: 1, limits: QueryLimits())
    private static let rules = """
        - alert: Ratio
          expr: 'sum by (lb) (count_over_time({job="alb"} |= "502" [5m])) / sum by (lb) (count_over_time({job="alb"} [5m])) > 0.3'
          for: 3m
        - {alert: Count, expr: 'sum by (lb) (count_over_time({job="alb"} |= "502" [5m])) > 4', keep_firing_for: 2m}
        """

    let slots = EvaluationSlots(interval: minute, tenant: "t", namespace: "n", group: "g")
    let start: Timestamp
    private let group: RuleGroup
    private(set) var now: Timestamp
    private(set) var run: GroupRun
    private(set) var notified: [Notified] = []
    private(set) var evaluatedSteps = 0
    var imports: [ImportRange] = []
    private var streams: [Labels: [TestSnapshot.Entry]] = [:]
    private var snapshot = TestSnapshot([:])
    private var arrivals = Arrivals(since: 0)
    private var evaluation = RuleEvaluation(clock: WallClock { 0 }) { _, _ in .failed("not started") }

    init(lateness: String, rules: String = LateWorld.rules) throws {
        group = try RuleGroupReader().group(Array("name: g\nmax_lateness: \(lateness)\nrules:\n\(rules)".utf8)).group
        run = try GroupRun(group)
        start = slots.next(after: 1_800_000_000 * second)
        now = start
        try boot(from: nil)
    }

    /// Three requests a minute.
    func file(_ lb: String, _ minutes: Range<Int>, fails: (Int) -> Bool) -> File {
        let entries = minutes.flatMap { at in
            (0..<3).map { TestSnapshot.Entry(time: time(at) + (5 + 20 * $0) * second, line: fails(at) ? "502" : "200", metadata: []) }
        }
        return (Labels([Label("job", "alb"), Label("lb", lb)]), entries)
    }

    func time(_ minutes: Int) -> Timestamp { start + Int64(minutes) * minute }

    func push(_ file: File) {
        streams[file.stream, default: []] += file.entries
        snapshot = TestSnapshot(streams)
        arrivals.add(times: file.entries.map(\.time), mark: arrivals.mark + 1)
    }

    /// A new process, which does not know what has arrived before.
    func boot(from memory: String?) throws {
        run = try GroupRun(group)
        if let memory { run = try GroupSnapshot(restoring: memory, into: run).run }
        arrivals = Arrivals(since: 0)
        evaluation = RuleEvaluation(clock: WallClock { 0 }) { [unowned self] metric, time in
            guard case .samples(let steps)? = try? await range(metric, time, minute, 1) else { return .failed("bad line") }
            return .samples(steps[0])
        }
        let data = RuleData(
            arrivalMark: { 0 },
            history: { [unowned self] _ in SnapshotHistory(tenant: "t", arrivals: arrivals, mark: arrivals.mark, now: now) },
            range: { [unowned self] in try await range($0, $1, $2, $3) },
            probe: LineProbe(newest: { _, _, _ in [] }, streams: { _, _ in [] }))
        evaluation.late = LateSource(data, interval: minute) { [unowned self] in imports }
    }

    private func range(_ metric: MetricQuery, _ start: Timestamp, _ step: Int64, _ count: Int) async throws -> Backtest.RangeResult {
        evaluatedSteps += count
        let request = MetricQueryRequest(query: metric, start: start, end: start + step * Int64(count - 1), step: step)
        let plan = try count == 1 ? QueryPlan(InstantQueryRequest(query: metric, time: start)) : QueryPlan(request)
        guard let result = try? await Self.engine.run(plan, over: snapshot).0 else { return .failed("bad line") }
        return Backtest.RangeResult(result, start: start, step: step, count: count)
    }

    func tick(_ count: Int = 1, isDown: Bool = false) async {
        for _ in 0..<count {
            now += minute
            if isDown { continue }
            _ = await run.evaluate(at: now, evaluation)
            var routes = AlertRoutes()
            routes.direct = [DirectReceiver(name: "chat")]
            let planned = NotificationPlanner(routes, at: now, interval: minute).plan(&run)
            for notice in planned.flatMap(\.notices) where !notice.isResolved {
                let whole = [notice.annotation("sigyn_period_start"), notice.annotation("sigyn_period_end")].compactMap(\.self)
                for period in (notice.annotation("sigyn_periods") ?? whole.joined(separator: " to ")).split(separator: ", ") {
                    let times = period.split(separator: " to ").compactMap { TimeText.rfc3339(String($0)) }
                    notified.append(Notified(rule: notice.name, lb: notice.labels["lb"] ?? "", start: times[0], end: times[1], at: now))
                }
            }
        }
    }

    func backtest() async throws -> [Backtest.Episode] {
        let backtest = Backtest(group, tenant: "t", namespace: "n", interval: minute) { try await self.range($0, $1, $2, $3) }
        return try await backtest.run(over: TimeRange(start: start, end: now))
    }

}

@Suite(.slow) struct LateLinesTests {
    @Test(arguments: SeededRandom.seeds(32, byDefault: [2, 3]))
    func `each period of a backtest over the final data is notified, and none twice without a crash`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let world = try LateWorld(lateness: "40m")
        let (crashes, isShuffled) = (seed % 3 == 0, seed % 2 == 0)
        var deliveries: [Int: [LateWorld.File]] = [:]
        for lb in ["a", "b"] {
            let incidents = [5, 50].map { earliest in
                let first = earliest + Int.random(in: 0...15, using: &random)
                return first...first + Int.random(in: 1...12, using: &random)
            }
            var arrival = 0
            for first in stride(from: 0, to: 90, by: 5) {
                arrival = max(isShuffled ? 0 : arrival, first + 5 + Int.random(in: 0...30, using: &random))
                deliveries[arrival, default: []].append(world.file(lb, first..<first + 5) { at in incidents.contains { $0.contains(at) } })
            }
        }
        var (stored, downUntil) = ([String?](), 0)
        for at in 0..<140 {
            for file in deliveries[at] ?? [] { world.push(file) }
            if at > 3, at >= downUntil, at == 45 || random.oneIn(30) {
                // After a crash, the node that takes over finds an older state.
                try world.boot(from: stored[stored.count - (crashes ? Int.random(in: 1...3, using: &random) : 1)])
                downUntil = at + Int.random(in: 0...6, using: &random)
            }
            await world.tick(isDown: at < downUntil)
            stored.append(GroupSnapshot(world.run).text)
        }
        let episodes = try await world.backtest()
        #expect(episodes.count >= 4)
        for episode in episodes {
            let named = world.notified.filter { period in
                period.rule == episode.rule && period.lb == episode.labels["lb"] && period.start + 5 * minute < episode.end ?? .max
                    && period.end + second > episode.start - 3 * minute
            }
            #expect(!named.isEmpty, "seed \(seed): \(episode)")
            if !crashes { #expect(Set(named.map(\.at)).count == 1, "seed \(seed): \(episode) was notified as \(named)") }
        }
        #expect(world.run.rules.allSatisfy { $0.health == .ok })
    }

    @Test func `lines that are hours late fire at the next evaluation, and only they are evaluated again`() async throws {
        let world = try LateWorld(lateness: "4h")
        await world.tick()
        let before = world.evaluatedSteps
        await world.tick()
        #expect(world.evaluatedSteps - before == 2, "one step for each rule")
        world.push(world.file("a", -180 ..< -150) { (-175 ..< -165).contains($0) })
        await world.tick()
        #expect(world.notified.map(\.rule) == ["Ratio", "Count"])
        for period in world.notified {
            #expect((world.time(-180)...world.time(-175)).contains(period.start))
            #expect((world.time(-165)...world.time(-160)).contains(period.end))
        }
        // An earlier period is news although the alerts still fire.
        world.push(world.file("a", -230 ..< -200) { (-225 ..< -215).contains($0) })
        await world.tick(7)
        #expect(world.notified.count == 4 && world.run.firingLabels.isEmpty)
    }

    @Test func `past periods share one alert, and delay no later one`() async throws {
        let count = #"- {alert: A, expr: 'sum by (lb) (count_over_time({job="alb"} |= "502" [2m])) > 0'}"#
        let world = try LateWorld(lateness: "4h", rules: count)
        await world.tick()
        // A stream with only failures never shows that a period has ended.
        for first in [-120, -90, -60] { world.push(world.file("a", first..<first + 2) { _ in true }) }
        await world.tick()
        world.push(world.file("a", -180 ..< -178) { _ in true })
        await world.tick()
        world.push(world.file("a", 2..<5) { _ in true })
        await world.tick(2)
        let told = world.notified.map { [($0.start - world.start + second) / minute, ($0.at - world.start) / minute] }
        #expect(told.map { $0[1] } == [2, 2, 2, 3, 3, 5], "\(told)")
    }

    @Test func `a condition that holds for less than for does not fire`() async throws {
        let world = try LateWorld(lateness: "1h", rules: #"- {alert: A, expr: 'count_over_time({job="alb"} |= "502" [1m]) > 0', for: 3m}"#)
        world.push(world.file("short", -30 ..< -10) { (-25 ..< -22).contains($0) })
        world.push(world.file("long", -30 ..< -10) { (-25 ..< -21).contains($0) })
        await world.tick(2)
        #expect(world.notified.map(\.lb) == ["long"])
    }

    @Test(arguments: [-30, -6]) func `a ratio waits for a window that has barely begun to fill`(failure: Int) async throws {
        let ratio = #"sum(count_over_time({job="alb"} |= "502" [5m])) / sum(count_over_time({job="alb"} [5m])) > 0.3"#
        let world = try LateWorld(lateness: "1h", rules: "- {alert: Ratio, expr: '\(ratio)'}")
        world.push(world.file("a", -55 ..< -36) { _ in false })
        world.push(world.file("a", -24 ..< -12) { _ in false })
        await world.tick()
        var first = world.file("a", failure..<failure + 1) { _ in true }
        first.entries.removeLast()
        world.push(first)
        await world.tick(5)
        world.push(world.file("b", -36..<5) { _ in false })
        await world.tick(5)
        #expect(world.notified.isEmpty)
    }

    @Test func `a ratio fires at once in an outage with little traffic, and waits for the files of other senders`() async throws {
        let ratio = #"sum by (lb) (count_over_time({job="alb"} |= "502" [5m])) / sum by (lb) (count_over_time({job="alb"} [5m])) > 0.1"#
        let world = try LateWorld(lateness: "1h", rules: "- {alert: Ratio, expr: '\(ratio)', for: 5m}")
        func push(_ lb: String, node: Int, _ minutes: Range<Int>, fails: (Int) -> Bool = { _ in false }) {
            var file = world.file(lb, minutes, fails: fails)
            file.stream["node"] = "\(node)"
            world.push(file)
        }
        for node in 0..<6 {
            push("outage", node: node, -55 ..< -20)
            push("partial", node: node, -55 ..< -20)
        }
        await world.tick()
        push("outage", node: 0, -20 ..< -5) { _ in true }
        for node in 0..<2 { push("partial", node: node, -20 ..< -5) { $0 % 5 == 0 } }
        await world.tick()
        #expect(world.notified.map(\.lb) == ["outage"])
        for node in 2..<6 { push("partial", node: node, -20 ..< -5) }
        await world.tick(3)
        #expect(world.notified.map(\.lb) == ["outage"])
    }

    @Test func `an alert keeps firing between the deliveries of an incident`() async throws {
        let world = try LateWorld(lateness: "2h")
        for first in stride(from: -20, to: 40, by: 10) {
            world.push(world.file("a", first..<first + 10) { $0 < 20 })
            await world.tick(10)
            if first < 20 { #expect(world.run.firingLabels.count == 2) }
        }
        #expect(world.notified.count == 2 && world.run.firingLabels.isEmpty)
    }

    @Test func `history, imports and lines beyond max_lateness notify nobody, but a problem that goes on does`() async throws {
        let world = try LateWorld(lateness: "1h")
        world.push(world.file("history", -50 ..< -10) { $0 < -30 })
        try world.boot(from: nil)
        await world.tick()
        world.push(world.file("old", -120 ..< -90) { _ in true })
        await world.tick()
        let selector = ImportRange.key(of: [Matcher("job", .equal, "alb")])
        world.imports = [ImportRange(selector: selector, first: world.time(-40), last: world.now, until: world.now + 20 * second)]
        world.push(world.file("imported", -40..<2) { _ in true })
        await world.tick(8)
        #expect(world.notified.isEmpty)
        world.push(world.file("imported", 2..<10) { _ in true })
        await world.tick(2)
        #expect(world.notified.map(\.lb) == ["imported", "imported"])
    }

    @Test func `a late line that fails the query is reported, and does not stop the rule`() async throws {
        let world = try LateWorld(lateness: "1h", rules: #"- {alert: A, expr: 'sum_over_time({job="alb"} | unwrap job [1m])'}"#)
        await world.tick()
        world.push(world.file("a", -20 ..< -19) { _ in true })
        await world.tick(3)
        #expect(world.run.rules[0].lastError.contains("bad line (at "))
        await world.tick()
        #expect(world.run.rules[0].health == .ok)
    }

    @Test func `state of 0.7.0 repeats no period, and drops none that arrived before the upgrade`() async throws {
        let count = #"- {alert: A, expr: 'sum by (lb) (count_over_time({job="alb"} |= "502" [5m])) > 4'}"#
        let world = try LateWorld(lateness: "1h", rules: count)
        world.push(world.file("told", -50..<0) { (-45 ..< -40).contains($0) || $0 >= -10 })
        world.push(world.file("untold", -50..<0) { (-30 ..< -25).contains($0) })
        func period(_ first: Int, _ last: Int, isNamed: Bool) -> String {
            #"{"first":\#(world.time(first)),"last":\#(world.time(last)),"named":\#(isNamed)}"#
        }
        let late = """
            {"definition":2408369272,"checked":\(world.now),"series":[{"of":{"lb":"told"},"changed":\(world.now),"value":"15.0",\
            "step":\(world.now),"periods":[\(period(-43, -37, isNamed: false)),\(period(-8, 0, isNamed: true))]}]}
            """
        let alert = """
            {"labels":{"alertname":"A","lb":"told"},"annotations":{},"of":{"lb":"told"},"value":"15.0","state":"firing",\
            "active":\(world.time(-8)),"fired":\(world.time(-8)),"chat:chat":\(world.time(-8))}
            """
        let rule = #"{"kind":"alert","name":"A","labels":{},"alerts":[\#(alert)],"late":\#(late)}"#
        try world.boot(from: #"{"v":1,"time":\#(world.now),"timings":[[0,0],[0,0]],"rules":[\#(rule)]}"#)
        await world.tick(10)
        #expect(world.notified.map(\.lb) == ["untold"] && world.run.firingLabels.map { $0["lb"] } == ["told"])
        world.push(world.file("told", 0..<10) { _ in false })
        await world.tick()
        #expect(world.notified.count == 1 && world.run.firingLabels.isEmpty)
    }

    @Test func `state of 0.4.0 opens, and its firing alert goes on without a second notification`() async throws {
        let world = try LateWorld(lateness: "1h", rules: #"- {alert: A, expr: 'sum by (lb) (count_over_time({job="alb"} [5m])) > 0'}"#)
        world.push(world.file("a", -20..<0) { _ in true })
        let alert = """
            {"labels":{"alertname":"A","lb":"a"},"annotations":{},"of":{"lb":"a"},"value":"4.0","state":"firing",\
            "active":\(world.time(-9)),"fired":\(world.time(-9)),"chat:chat":\(world.time(-9))}
            """
        try world.boot(from: #"{"v":1,"time":\#(world.now),"rules":[{"kind":"alert","name":"A","labels":{},"alerts":[\#(alert)]}]}"#)
        await world.tick(2)
        #expect(world.notified.isEmpty && world.run.firingLabels.count == 1)
    }
}
