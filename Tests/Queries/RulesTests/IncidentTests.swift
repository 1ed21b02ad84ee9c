import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

/// Rule groups whose alerts go to one pager. Their state passes through its stored form at every step.
private struct PagerWorld {
    static let second = Timestamp.nanosecondsPerSecond

    var routes = AlertRoutes()
    var silences: [Silence] = []
    var runs: [GroupRun]
    /// Each pod is a service of its own.
    var hasServices = false
    private(set) var open: Set<String> = []
    private(set) var opened = 0
    private(set) var notices: [AlertNotice] = []
    var time: Timestamp = 0

    init(groups: Int = 1, groupBy: [String]? = nil) throws {
        let yaml =
            "name: g\nrules:\n- {alert: A, expr: 'sum by (zone, pod) (count_over_time({app=\"shop\"}[1m]))'}"
        runs = try (0..<groups).map { _ in
            try GroupRun(RuleGroupReader().group(Array(yaml.utf8)).group)
        }
        var pager = DirectReceiver(name: "pager")
        pager.hasIncidents = true
        pager.groupBy = groupBy
        routes.direct = [pager]
    }

    func series(_ pod: Int) -> Labels {
        let name = hasServices ? "service_name" : "pod"
        return Labels([Label(name, "p\(pod)"), Label("zone", "z\(pod % 3)")])
    }

    /// - Parameter isConcurrent: each group sees the others as they were before this step.
    mutating func step(_ pods: [[Int]], after seconds: Int64 = 1, isConcurrent: Bool = false)
        async throws
    {
        time += seconds * Self.second
        notices = []
        let before = runs
        for (number, own) in pods.enumerated() {
            let samples = own.map { RuleSample(series($0), 1) }
            let evaluation = RuleEvaluation(clock: WallClock { 0 }) { _, _ in
                .samples(samples)
            }
            _ = await runs[number].evaluate(at: time, evaluation)
            let others = (isConcurrent ? before : runs).enumerated().filter { $0.offset != number }
            let members = others.flatMap(\.element.incidentMembers)
            var run = runs[number]
            var events: [ErrorEvent] = []
            await IncidentAssignment.assign(
                &run, events: &events, others: { members }, at: time, lookup: { _ in [:] })
            var planner = NotificationPlanner(routes, at: time, interval: Self.second)
            planner.silences = silences
            planner.otherAlerts = { others.flatMap(\.element.allAlerts) }
            planner.otherMembers = { members }
            for notice in planner.plan(&run).flatMap(\.notices) { receive(notice) }
            let text = try #require(GroupSnapshot(run).text)
            runs[number] = try GroupSnapshot(restoring: text, into: run).run
        }
    }

    private mutating func receive(_ notice: AlertNotice) {
        notices.append(notice)
        if notice.isResolved {
            open.remove(notice.incidentKey)
        } else if open.insert(notice.incidentKey).inserted {
            opened += 1
        }
    }

    mutating func silence(_ selector: String, seconds: Int) throws {
        let json =
            #"{"matchers":\#(GoQuote.quoted(selector)),"duration":"\#(seconds)s","comment":"x"}"#
        silences = [try Silence(id: "1", json: Array(json.utf8), now: time)]
    }

    func withdrawal(of notices: [AlertNotice]) -> Withdrawal {
        Withdrawal(
            notices, to: "pager", from: runs[0], routes: routes,
            silences: silences, now: time
        ) { [] }
    }
}

@Suite struct IncidentTests {
    @Test(.slow)
    func `an outage of 5,000 series is one incident, however its series change`()
        async throws
    {
        var world = try PagerWorld()
        try await world.step([Array(0..<4)])
        try await world.step([Array(0..<5000)])
        #expect(world.notices.map { $0.labels["pod"] } == ["p10"])
        #expect(world.notices.first?.notes.first?.hasSuffix("; and 4994 more") == true)
        try await world.step([Array(3000..<8000)])
        #expect(world.opened == 1 && world.open.count == 1)
        try await world.step([[]])
        #expect(world.open.isEmpty)
    }

    @Test(arguments: [nil, [], ["alertname"]] as [[String]?], [[9], Array(0..<14)])
    func `an open incident does not take a later outage`(groupBy: [String]?, left: [Int])
        async throws
    {
        var world = try PagerWorld(groupBy: groupBy)
        try await world.step([Array(0..<14)])
        try await world.step([left], after: 60)
        let opened = world.opened
        let open = world.open
        try await world.step([left + [99]])
        #expect(world.opened == opened + 1 && world.notices.map { $0.labels["pod"] } == ["p99"])
        try await world.step([left])
        #expect(world.open == open)
        try await world.step([[100]], after: 61)
        #expect(world.opened == opened + 2 && world.open.count == 1)
    }

    @Test(arguments: SeededRandom.seeds(30), [nil, []] as [[String]?])
    func `each outage pages and resolves at once, however the clock steps`(
        seed: UInt64, groupBy: [String]?
    ) async throws {
        var random = SeededRandom(seed: seed)
        var world = try PagerWorld(groupBy: groupBy)
        world.time = 20_000 * UTCDay.nanoseconds
        var outages = 0
        var isFiring = false
        for _ in 0..<100 {
            if Bool.random(using: &random) {
                let seconds = [1, 2, 30, 540, 40_000_000][.random(in: 0..<5, using: &random)]
                world.time +=
                    Int64(Bool.random(using: &random) ? seconds : -seconds) * PagerWorld.second
            }
            let fires = Bool.random(using: &random)
            if fires && !isFiring { outages += 1 }
            isFiring = fires
            try await world.step([fires ? [1, 2] : []])
            try #require(world.open.count == (fires ? 1 : 0))
            try #require(world.opened == outages)
        }
    }

    @Test(arguments: [1, 2])
    func `an incident from before the clock was set back takes no later outage`(groups: Int)
        async throws
    {
        var world = try PagerWorld(groups: groups, groupBy: [])
        let idle = Array(repeating: [Int](), count: groups - 1)
        world.time = 3600 * PagerWorld.second
        for _ in 0..<12 { try await world.step(idle + [[1]]) }
        world.time = 0
        // With two groups, the one that has the incident is not evaluated again.
        try await world.step([groups == 1 ? [1, 2] : [2]])
        #expect(world.opened == 2 && world.open.count == 2)
    }

    @Test func `a flapping alert does not keep its incident open for another service`() async throws
    {
        var world = try PagerWorld(groupBy: [])
        world.hasServices = true
        for step in 0..<30 { try await world.step([step % 2 == 0 ? [1, 2] : [1]], after: 10) }
        #expect(world.opened == 1)
        try await world.step([[1, 3]])
        #expect(world.opened == 2)
    }

    @Test func `an outage that keeps spreading pages ten times, and then once an hour`()
        async throws
    {
        var world = try PagerWorld()
        for pods in 1...80 { try await world.step([Array(0..<pods)], after: 120) }
        #expect(world.opened == 12)
        try await world.step([Array(0...80)], after: 600)
        try await world.step([[]])
        #expect(world.opened == 13 && world.open.isEmpty)
    }

    @Test func `an evaluation that is repeated after a crash finds its key again`() async throws {
        var world = try PagerWorld()
        let stored = world.runs
        try await world.step([[1, 2]])
        world.runs = stored
        try await world.step([[1, 2]], after: 90)
        #expect(world.opened == 1)
    }

    @Test func `group_by divides an incident, and each part ends with its last alert`()
        async throws
    {
        var world = try PagerWorld(groupBy: ["zone"])
        try await world.step([Array(0..<60)])
        #expect(world.notices.compactMap { $0.labels["zone"] }.sorted() == ["z0", "z1", "z2"])
        try await world.step([[3]])
        #expect(world.open.count == 1 && world.opened == 3)
    }

    @Test func `incidents close under the keys that opened them, after group_by has changed`()
        async throws
    {
        var world = try PagerWorld(groupBy: ["zone"])
        try await world.step([Array(0..<9)])
        world.routes.direct[0].groupBy = nil
        try await world.step([Array(0..<9)])
        #expect(world.notices.isEmpty)
        try await world.step([[]])
        #expect(world.opened == 3 && world.open.isEmpty)
    }

    @Test(arguments: SeededRandom.seeds(60))
    func `no incident closes while an alert in it fires, and none stays open`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        let groupBy = [nil, ["zone"], [], ["..."]][Int(seed % 4)]
        var world = try PagerWorld(groups: 3, groupBy: groupBy)
        var pods: [[Int]] = [[], [], []]
        for _ in 0..<40 {
            for group in pods.indices where random.oneIn(3) {
                pods[group] = (0..<[0, 3, 16][Int.random(in: 0...2, using: &random)]).filter { _ in
                    !random.oneIn(3)
                }
            }
            try await world.step(pods, isConcurrent: random.oneIn(2))
            // A group that fires while another resolves has opened the incident again, possibly before that resolution.
            let alerts = world.runs.flatMap(\.allAlerts).filter {
                $0.state == .firing && $0.firedAt != world.time
            }
            let keys = alerts.map { $0.key(at: .direct("pager"), world.routes) }
            #expect(
                world.notices.allSatisfy { !$0.isResolved || !keys.contains($0.incidentKey) },
                "seed \(seed)")
        }
        for _ in 0..<2 { try await world.step([[], [], []], isConcurrent: true) }
        #expect(world.opened > 0 && world.open.isEmpty, "seed \(seed)")
    }

    @Test func `a deferred resolution outlasts the retention of resolved alerts`() async throws {
        var world = try PagerWorld(groups: 2)
        try await world.step([[1], [2]])
        for _ in 0..<20 { try await world.step([[], [2]], after: 60) }
        #expect(world.runs[0].allAlerts.map(\.isResolutionDeferred) == [true])
        #expect(world.open.count == 1)
        for _ in 0..<2 { try await world.step([[], []]) }
        #expect(world.open.isEmpty)
    }

    @Test func `a silence withdraws a waiting notice, which is sent when the silence ends`()
        async throws
    {
        var world = try PagerWorld()
        try await world.step([Array(0..<30)])
        let waiting = world.notices
        try world.silence(#"{zone="z0"}"#, seconds: 2)
        #expect(waiting.count == 1 && world.withdrawal(of: waiting).remaining == waiting)
        try world.silence(#"{alertname="A"}"#, seconds: 2)
        let withdrawal = world.withdrawal(of: waiting)
        #expect(withdrawal.remaining.isEmpty)
        withdrawal.apply(to: &world.runs[0])
        try await world.step([Array(0..<30)])
        #expect(world.notices.isEmpty)
        try await world.step([Array(0..<30)])
        #expect(world.notices.map(\.incidentKey) == waiting.map(\.incidentKey))
    }

    @Test func `the waiting notices of a removed rule are withdrawn`() async throws {
        var world = try PagerWorld()
        try await world.step([Array(0..<30)])
        #expect(world.withdrawal(of: world.notices).remaining.count == 1)
        world.runs[0] = GroupRun(removed: "g")
        #expect(world.withdrawal(of: world.notices).remaining.isEmpty)
    }
}
