import LogModel
import TestSupport
import Testing

@testable import Rules

@Suite struct UndecidedTests {
    private typealias Service = UndecidedWorld.Service

    private static let lines = #"sum by (service_name) (count_over_time({job="app"} [3m]))"#
    private static let errors =
        #"sum by (service_name) (count_over_time({job="app"} |= "502" [3m]))"#
    private static let known =
        #"sum by (service_name) (count_over_time({job="app"} [3h] offset 10m))"#
    private static let count = "- {alert: Count, expr: '\(errors) > 4', keep_firing_for: 2m}\n"
    private static let ratio = "- {alert: Ratio, expr: '\(errors) / \(lines) > 0.5', for: 2m}\n"
    private static let few = "- {alert: Few, expr: '(\(lines) or 0 * \(known)) < 4'}\n"
    private static let unusual = """
        - {alert: Unusual, search: '{job="app"}', measure: 'count("502") / count()', by: service, above: 5%, window: 4m, unusual: true, keep_firing_for: 3m}

        """
    private static let record = "- {record: lines, expr: '\(lines)'}\n"
    private static let plain = "rules:\n"
    private static let asInLoki = "max_lateness: 0s\nrules:\n"

    private static func during(_ minutes: Range<Int>, _ mood: UndecidedWorld.Mood = .failing)
        -> @Sendable (Int) -> UndecidedWorld.Mood
    {
        { minutes.contains($0) ? mood : .healthy }
    }

    @Test(.slow, arguments: SeededRandom.seeds(32, byDefault: [2, 3]))
    func `outages and delays give the incidents and samples of an undisturbed run`(seed: UInt64)
        async throws
    {
        var random = SeededRandom(seed: seed)
        func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }
        // Seed 3 is the first with late sources.
        let hasLateSources = number(0...1) == 0
        var services = ["a", "b", "c"].map { name in
            var moods: [Int: UndecidedWorld.Mood] = [:]
            for _ in 0..<3 {
                let first = number(2...50)
                let mood: UndecidedWorld.Mood = number(0...2) == 0 ? .dead : .failing
                for minute in first..<first + number(1...9) { moods[minute] = mood }
            }
            return Service(name: name, mood: { [moods] in moods[$0] ?? .healthy })
        }
        let rules = Self.count + Self.ratio + Self.few + Self.unusual + Self.record
        let undisturbed = try UndecidedWorld(Self.plain + rules, services)
        try await undisturbed.pass(until: 100)

        for index in services.indices {
            services[index].retryTime = number(0...3)
            services[index].lateness = hasLateSources ? max(0, number(-3...9)) : 0
        }
        let world = try UndecidedWorld(Self.plain + rules, services)
        while world.now < 45 {
            try await world.pass(until: world.now + number(2...12))
            try await world.pass(
                until: world.now + number(0...14), [.rejecting, .frozen, .down][number(0...2)])
        }
        try await world.pass(until: 100)
        #expect(world.incidents.map(\.name).sorted() == undisturbed.incidents.map(\.name).sorted())
        #expect(world.incidents.allSatisfy { $0.closedAt != nil })
        let end = UndecidedWorld.time(90)
        #expect(
            world.recorded.mapValues { $0.filter { $0.time <= end } }
                == undisturbed.recorded.mapValues { $0.filter { $0.time <= end } })
    }

    @Test(
        arguments: [asInLoki, plain, "max_lateness: 5m\nrules:\n"],
        [UndecidedWorld.Server.rejecting, .down])
    func `a burst within an outage pages once, with its time, and closes`(
        group: String, server: UndecidedWorld.Server
    ) async throws {
        let world = try UndecidedWorld(
            group + Self.count + Self.few,
            [Service(name: "a", retryTime: 2, mood: Self.during(8..<11))])
        try await world.pass(until: 5)
        try await world.pass(until: 30, server)
        try await world.pass(until: 32)
        #expect(world.run.rules[0].undecided?.since == UndecidedWorld.time(6))
        try await world.pass(until: 45)
        #expect(world.incidents.map(\.name) == ["Count a 10"])
        #expect(
            world.incidents.allSatisfy { $0.pagedAt == 33 && $0.isAboutPast && $0.closedAt != nil })
        #expect(world.run.rules[0].undecided == nil)
    }

    @Test func `a late source does not delay a prompt one, even in the same series`() async throws {
        let total = "- {alert: Total, expr: 'sum(\(Self.errors)) / sum(\(Self.lines)) > 0.2'}\n"
        let services = [
            Service(name: "late", lateness: 8), Service(name: "a", mood: Self.during(10..<16)),
            Service(name: "b", mood: Self.during(10..<99, .dead)),
        ]
        let world = try UndecidedWorld(Self.plain + Self.ratio + Self.few + total, services)
        try await world.pass(until: 35)
        #expect(world.incidents.map(\.name) == ["Few b 12", "Total all 12", "Ratio a 12"])
        #expect(world.incidents.map(\.pagedAt) == [12, 12, 14])
    }

    @Test(arguments: [true, false])
    func `a late source fires, measured or not, unless a setting disables it`(isMeasured: Bool)
        async throws
    {
        let service = Service(
            name: "a", lateness: 8, isMeasured: isMeasured, mood: Self.during(2..<12))
        let cases = [
            (group: Self.plain, waitsByDefault: true, fires: true),
            (group: Self.plain, waitsByDefault: false, fires: false),
            (group: "max_lateness: auto\nrules:\n", waitsByDefault: false, fires: true),
            (group: Self.asInLoki, waitsByDefault: true, fires: false),
        ]
        for (group, waitsByDefault, fires) in cases {
            let world = try UndecidedWorld(group + Self.count, [service])
            world.waitsByDefault = waitsByDefault
            try await world.pass(until: 35)
            #expect(world.incidents.map(\.name) == (fires ? ["Count a 4"] : []))
        }
    }

    @Test func `an open incident outlasts the upgrade that makes its rule wait`() async throws {
        let service = Service(name: "a", lateness: 1, mood: Self.during(2..<20))
        let world = try UndecidedWorld(Self.plain + Self.count, [service])
        world.waitsByDefault = false
        try await world.pass(until: 10)
        try world.restart()
        world.waitsByDefault = true
        try await world.pass(until: 35)
        #expect(world.incidents.map(\.pagedAt) == [5])
        #expect(world.incidents.map(\.closedAt) == [25])
    }

    @Test func `a past step that cannot be recorded is an error of its rule`() async throws {
        let services = ["a", "b"].map { Service(name: $0, mood: Self.during(7..<9)) }
        let rule = "- {record: errors, expr: '\(Self.errors)'}\n"
        let world = try UndecidedWorld("limit: 1\n" + Self.plain + rule, services)
        try await world.pass(until: 5)
        try await world.pass(until: 15, .rejecting)
        world.expectsRuleErrors = true
        var errors: [String] = []
        for minute in 16...25 {
            try await world.pass(until: minute)
            errors.append(world.run.rules[0].lastError)
        }
        #expect(errors.contains { $0.hasPrefix("cannot record a past step") })
        #expect(errors.last == "")
    }

    @Test func `stored and imported lines page nobody`() async throws {
        let world = try UndecidedWorld(
            Self.plain + Self.count, [Service(name: "a", mood: Self.during(-12 ..< -6))])
        try await world.pass(until: 3)
        let time = UndecidedWorld.time
        world.imports = [
            ImportRange(selector: "", first: time(-28), last: time(-22), until: time(4))
        ]
        world.push(-28 ..< -22, of: Service(name: "imported", mood: { _ in .failing }))
        try await world.pass(until: 10)
        #expect(world.incidents.isEmpty)
    }

    @Test func `lines that a sender drops neither blame a service nor repeat an incident`()
        async throws
    {
        let services = [Service(name: "a", retries: false, mood: Self.during(0..<30))]
        let world = try UndecidedWorld(Self.plain + Self.count + Self.few, services)
        try await world.pass(until: 5)
        try await world.pass(until: 20, .rejecting)
        #expect(
            world.run.rules[0].alerts.first?.annotation("sigyn_held")?.hasSuffix("a test") == true)
        try await world.pass(until: 40)
        #expect(world.incidents.map(\.name) == ["Count a 2"])
        #expect(world.incidents.map(\.closedAt) == [34])
    }

    @Test func `after the limit a window is decided on what is there, but downtime does not count`()
        async throws
    {
        for (server, expected) in [(UndecidedWorld.Server.rejecting, ["Few a 7"]), (.down, [])] {
            let world = try UndecidedWorld(
                Self.plain + Self.few, [Service(name: "a", retryTime: 3)], limit: 10)
            try await world.pass(until: 5)
            try await world.pass(until: 40, server)
            try await world.pass(until: 50)
            #expect(world.incidents.map(\.name) == expected)
        }
    }

    @Test(arguments: [asInLoki, plain])
    func `released state neither repeats nor drops an incident`(group: String) async throws {
        let services = [
            Service(name: "a", mood: Self.during(0..<3)),
            Service(name: "b", retryTime: 2, mood: Self.during(5..<30)),
        ]
        let world = try UndecidedWorld(group + Self.count, services)
        try await world.pass(until: 10)
        try world.restart { $0.replacing(#""undecided":"#, with: #""unknown":"#) }
        try await world.pass(until: 20, .down)
        try await world.pass(until: 40)
        #expect(world.incidents.map(\.name) == ["Count a 2", "Count b 7"])
        #expect(world.incidents.map(\.closedAt) == [7, 34])
    }

    @Test func `an incident outlasts failed evaluations beside a late source`() async throws {
        let services = [
            Service(name: "a", mood: Self.during(0..<20)), Service(name: "b", lateness: 8),
        ]
        let world = try UndecidedWorld(Self.plain + Self.count, services)
        world.broken = 6..<12
        try await world.pass(until: 30)
        #expect(world.incidents.map(\.closedAt) == [24])
    }

    @Test func `with prompt sources an evaluation is one query per rule, even beside a late one`()
        async throws
    {
        let rules = (Self.count + Self.record).replacing(#"job="app""#, with: #"service_name="a""#)
        let services = [
            Service(name: "a", mood: Self.during(3..<6)), Service(name: "b", lateness: 8),
        ]
        let world = try UndecidedWorld(Self.plain + rules, services)
        try await world.pass(until: 1)
        let before = world.queries
        try await world.pass(until: 21)
        #expect(world.queries - before == 40)
    }
}
