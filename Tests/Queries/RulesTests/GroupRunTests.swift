import LogModel
import LogQL
import Synchronization
import Testing

@testable import Rules

/// The life of alerts and series, on a clock that the test turns.
@Suite struct GroupRunTests {
    /// What queries answer, by their text.
    private final class World: Sendable {
        private let answers = Mutex<[String: RuleAnswer]>([:])

        func answer(_ query: String, _ samples: [(String, Double)]) {
            answers.withLock { $0[query] = .samples(samples.map { RuleSample(Labels([Label("shop", $0.0)]), $0.1) }) }
        }

        func fail(_ query: String, _ reason: String) { answers.withLock { $0[query] = .failed(reason) } }

        var evaluation: RuleEvaluation {
            RuleEvaluation(clock: WallClock { 0 }, externalLabels: Labels([Label("site", "lab"), Label("shop", "none")])) {
                [self] query, _ in
                answers.withLock { $0[query.description] ?? .samples([]) }
            }
        }
    }

    private static let second = Timestamp.nanosecondsPerSecond

    private func run(_ yaml: String) throws -> GroupRun { try GroupRun(try RuleGroupReader().group(Array(yaml.utf8)).group) }

    /// `shop=state` of the alerts that there are.
    private func states(_ run: GroupRun) -> [String] {
        run.rules.flatMap(\.alerts).map { "\($0.labels["shop"] ?? "")=\($0.state.rawValue)" }
    }

    private static let query = "count_over_time({a=\"b\"}[5m])"

    @Test func `a rule whose alerts outgrow their memory fails, keeps those it had, and recovers`() async throws {
        let (world, pool) = (World(), MemoryPool(limit: 1 << 20))
        var evaluation = world.evaluation
        evaluation.stateMemory = pool
        do {
            var run = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)'}")
            for (count, health, alerts) in [(10, RuleRun.Health.ok, 10), (2000, .err, 10), (20, .ok, 20)] {
                world.answer(Self.query, (0..<count).map { ("shop\($0)", 1) })
                _ = await run.evaluate(at: Int64(count) * Self.second, evaluation)
                #expect(run.rules[0].health == health && run.rules[0].alerts.count == alerts && pool.usedBytes > 0)
                #expect(run.rules[0].lastError.contains("memory.max") == (health == .err))
            }
        }
        #expect(pool.usedBytes == 0)
    }

    @Test func `an alert waits, fires, is resolved, and begins anew`() async throws {
        let world = World()
        var run = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', for: 5s}")
        var seen: [[String]] = []
        for (time, isThere) in [(0, true), (2, true), (4, true), (6, true), (8, false), (10, true)] {
            world.answer(Self.query, isThere ? [("north", 1)] : [])
            _ = await run.evaluate(at: Int64(time) * Self.second, world.evaluation)
            seen.append(states(run))
        }
        #expect(seen == [["north=pending"], ["north=pending"], ["north=pending"], ["north=firing"], [], ["north=pending"]])
        #expect(run.rules[0].alerts[0].activeAt == 10 * Self.second)
    }

    @Test func `it goes on firing for a while when its reason is gone`() async throws {
        let world = World()
        var run = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', keep_firing_for: 5s}")
        var seen: [Int] = []
        for time in 0..<6 {
            world.answer(Self.query, time == 0 || time == 2 ? [("north", 1)] : [])
            _ = await run.evaluate(at: Int64(time) * 2 * Self.second, world.evaluation)
            seen.append(states(run).count)
        }
        // There at 0 s and 4 s, missing from 6 s on: over at 11 s, which the evaluation at 12 s would see first.
        #expect(seen == [1, 1, 1, 1, 1, 1])
        _ = await run.evaluate(at: 12 * Self.second, world.evaluation)
        #expect(states(run) == [])
    }

    @Test func `queries look back by the offset, and samples have its time`() async throws {
        let asked = Mutex<[Timestamp]>([])
        let evaluation = RuleEvaluation(clock: WallClock { 0 }) { _, time in
            asked.withLock { $0.append(time) }
            return .samples([RuleSample(Labels(), 1)])
        }
        var run = try run(
            "name: g\nquery_offset: 10s\nlabels: {team: x, a: '1'}\nrules:\n- {record: r, expr: '\(Self.query)', labels: {a: '2'}}\n- {alert: A, expr: '\(Self.query)'}"
        )
        let samples = await run.evaluate(at: 100 * Self.second, evaluation).samples
        #expect(asked.withLock { $0 } == [90 * Self.second], "rules with one query share its answer")
        #expect(samples.allSatisfy { $0.time == 90 * Self.second })
        #expect(samples[0].labels == Labels([Label("__name__", "r"), Label("a", "2"), Label("team", "x")]))
        #expect(run.rules[1].alerts[0].activeAt == 100 * Self.second)
    }

    @Test func `rules that differ in their bound only run one query`() async throws {
        let asked = Mutex<[String]>([])
        let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, _ in
            asked.withLock { $0.append(query.description) }
            let values = [1.0, 5, .nan].enumerated().map { RuleSample(Labels([Label("n", "\($0)")]), $1) }
            return query.description.contains("fails") ? .failed("too many") : .samples(values)
        }
        let bounds = ["> 1", ">= 1", "< 5", "<= 5", "== 5", "!= 5", ""]
        let rules = bounds.enumerated().map { "- {record: 'r\($0)', expr: '\(Self.query) \($1)'}" }
        var run = try run("name: g\nrules:\n" + rules.joined(separator: "\n") + "\n- {record: f, expr: 'rate({a=\"fails\"}[1m]) > 1'}")
        let samples = await run.evaluate(at: 0, evaluation).samples
        let counts = bounds.indices.map { index in samples.count { $0.labels["__name__"] == "r\(index)" } }
        #expect(counts == [1, 2, 1, 2, 1, 2, 3])
        #expect(asked.withLock { $0 } == [Self.query, "rate({a=\"fails\"}[1m])", "(rate({a=\"fails\"}[1m]) > 1)"])
    }

    @Test func `receivers hear of the beginning, again and again, and of the end`() async throws {
        let world = World()
        var run = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', annotations: {n: '{{ $value }}'}}")
        var told: [(Int, Bool, String)] = []
        for time in stride(from: 0, through: 20, by: 2) {
            world.answer(Self.query, time < 9 ? [("north", Double(time))] : [])
            _ = await run.evaluate(at: Int64(time) * Self.second, world.evaluation)
            let notices = run.notices(
                for: .alertmanager, at: Int64(time) * Self.second, resendDelay: 3 * Self.second, interval: 2 * Self.second,
                externalLabels: world.evaluation.externalLabels)
            for notice in notices {
                told.append((time, notice.isResolved, notice.annotations[0].value))
                #expect(notice.labels == Labels([Label("alertname", "A"), Label("shop", "north"), Label("site", "lab")]))
                #expect(notice.startsAt == 0 && notice.endsAt == (notice.isResolved ? 10 : Int64(time) + 12) * Self.second)
            }
        }
        #expect(told.map(\.0) == [0, 4, 8, 10, 14, 18])
        #expect(told.map(\.1) == [false, false, false, true, true, true])
        #expect(told.map(\.2) == ["0", "4", "8", "8", "8", "8"])
        let late = run.notices(for: .alertmanager, at: 2000 * Self.second, resendDelay: 3 * Self.second, interval: 2 * Self.second)
        #expect(late.count == 1)
        _ = await run.evaluate(at: 2001 * Self.second, world.evaluation)
        #expect(
            run.notices(for: .alertmanager, at: 2001 * Self.second, resendDelay: 0, interval: 1).isEmpty, "it is forgotten after 15 minutes"
        )
    }

    @Test func `chats hear of the end only of what they heard the beginning of, and once`() async throws {
        let world = World()
        var run = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)'}")
        var told: [Int] = []
        for time in 0..<10 {
            world.answer(Self.query, time == 2 || time == 3 ? [("north", 1)] : [])
            _ = await run.evaluate(at: Int64(time) * Self.second, world.evaluation)
            told.append(
                run.notices(for: .direct("x"), at: Int64(time) * Self.second, resendDelay: 3600 * Self.second, interval: Self.second).count)
        }
        #expect(told == [0, 0, 1, 0, 1, 0, 0, 0, 0, 0])
    }

    @Test func `series are written, end, and stay open while a rule fails`() async throws {
        let world = World()
        var run = try run(
            "name: g\nrules:\n- {record: r, expr: '\(Self.query)', labels: {source: logs, shop: ''}}\n- {alert: A, expr: '\(Self.query)'}")
        world.answer(Self.query, [("north", 4)])
        var samples = await run.evaluate(at: Self.second, world.evaluation).samples
        #expect(
            samples.map { "\($0.labels) \($0.value)" } == [
                "{__name__=\"r\", source=\"logs\"} 4.0",
                "{__name__=\"ALERTS\", alertname=\"A\", alertstate=\"firing\", shop=\"north\"} 1.0",
                "{__name__=\"ALERTS_FOR_STATE\", alertname=\"A\", shop=\"north\"} 1.0",
            ])
        world.fail(Self.query, "broken")
        #expect(await run.evaluate(at: 2 * Self.second, world.evaluation).samples.isEmpty)
        #expect(run.rules[0].health == .err && run.rules[0].lastError == "rule evaluation failed: broken")
        #expect(states(run) == ["north=firing"])
        world.answer(Self.query, [])
        samples = await run.evaluate(at: 3 * Self.second, world.evaluation).samples
        #expect(samples.count == 3 && samples.allSatisfy { $0.isEnd && $0.time == 3 * Self.second })
        #expect(await run.evaluate(at: 4 * Self.second, world.evaluation).samples.isEmpty)
    }

    @Test func `too much, doubles and log queries fail with Loki's words, and leave the others alone`() async throws {
        let world = World()
        world.answer(Self.query, [("north", 1), ("south", 2)])
        var run = try run(
            """
            name: g
            limit: 1
            rules:
            - {alert: Many, expr: '\(Self.query)'}
            - {record: many, expr: '\(Self.query)'}
            - {alert: Log, expr: '{a="b"}'}
            - {record: one, expr: 'vector(7)'}
            """)
        _ = await run.evaluate(at: 0, world.evaluation)
        #expect(
            run.rules.map(\.lastError) == [
                "exceeded limit of 1 with 2 alerts", "exceeded limit of 1 with 2 series", "rule result is not a vector or scalar", "",
            ])
        run = try self.run(
            "name: g\nrules:\n- {alert: A, expr: '\(Self.query)', labels: {shop: x}}\n- {record: r, expr: '\(Self.query)', labels: {shop: x}}"
        )
        _ = await run.evaluate(at: 0, world.evaluation)
        #expect(
            run.rules.map(\.lastError) == [
                "vector contains metrics with the same labelset after applying alert labels",
                "vector contains metrics with the same labelset after applying rule labels",
            ])
    }

    @Test func `a changed group keeps alerts whose rule has the same name and labels`() async throws {
        let world = World()
        world.answer(Self.query, [("north", 1)])
        var old = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', labels: {v: 1}}\n- {record: r, expr: '\(Self.query)'}")
        _ = await old.evaluate(at: Self.second, world.evaluation)
        var same = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', labels: {v: 1}, annotations: {a: b}}")
        same.inherit(old, at: 2 * Self.second)
        #expect(states(same) == ["north=firing"])
        let samples = await same.evaluate(at: 3 * Self.second, world.evaluation).samples
        #expect(samples.filter(\.isEnd).map { $0.labels["__name__"] } == ["r"])
        #expect(same.rules[0].alerts[0].activeAt == Self.second && same.rules[0].alerts[0].annotations == [Label("a", "b")])
        var longer = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', labels: {v: 1}, for: 10s}")
        longer.inherit(same, at: 4 * Self.second)
        #expect(states(longer) == ["north=pending"])
        var other = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)', labels: {v: 2}}")
        other.inherit(same, at: 4 * Self.second)
        #expect(states(other) == [])
        #expect(await other.evaluate(at: 5 * Self.second, world.evaluation).samples.count { $0.isEnd } == 2)
    }

    @Test(arguments: [false, true]) func `a rule that changes its kind resolves its alerts`(isRestarted: Bool) async throws {
        let world = World()
        world.answer(Self.query, [("north", 1)])
        var old = try run("name: g\nrules:\n- {alert: A, expr: '\(Self.query)'}")
        _ = await old.evaluate(at: Self.second, world.evaluation)
        #expect(old.notices(for: .direct("x"), at: Self.second, resendDelay: .max, interval: Self.second).count == 1)
        var events = try run("name: g\nrules:\n- {alert: A, expr: 'new_errors({a=\"b\"} [1h])'}")
        if isRestarted {
            events = try GroupSnapshot(restoring: try #require(GroupSnapshot(old).text), into: events).run
        } else {
            events.inherit(old, at: 2 * Self.second)
        }
        let notices = events.notices(for: .direct("x"), at: 2 * Self.second, resendDelay: .max, interval: Self.second)
        #expect(states(events) == [] && notices.map(\.isResolved) == [true])
    }

    @Test func `an alert of 0.6.0 about a new error is neither repeated nor resolved`() throws {
        let alert = #"{"labels":{"alertname":"A","shop":"north"},"state":"firing","active":1,"fired":1,"chat:x":1}"#
        let text = #"{"v":1,"time":1,"rules":[{"kind":"alert","name":"A","labels":{},"alerts":[\#(alert)]}]}"#
        let rules = try run("name: g\nrules:\n- {alert: A, expr: 'new_errors({a=\"b\"} [1h])'}")
        var events = try GroupSnapshot(restoring: text, into: rules).run
        #expect(states(events) == ["north=firing"] && events.allAlerts.map(\.isEvent) == [true])
        #expect(events.notices(for: .direct("x"), at: Self.second, resendDelay: 0, interval: Self.second).isEmpty)
    }

    @Test func `a corrected clock keeps the start of an alert that began before it was wrong`() throws {
        var alert = Alert(labels: Labels(), annotations: [], value: 1, activeAt: 100)
        alert.state = .firing
        alert.firedAt = 110
        alert.missingSince = 220
        alert.valueAt = 210
        alert.rewind(by: try #require(ClockStep(from: 500, to: 201)))
        #expect([alert.activeAt, alert.firedAt, alert.missingSince, alert.valueAt] == [100, 110, nil, 200])
    }

    @Test func `what a group knows survives as text`() async throws {
        let world = World()
        let yaml =
            "name: g\nrules:\n- {alert: A, expr: '\(Self.query)', for: 5s, annotations: {a: \"x \\\"y\\\" \\u2028\"}}\n- {record: r, expr: '\(Self.query)'}"
        world.answer(Self.query, [("north", .nan), ("a\"b\\c\nü", 2)])
        var run = try run(yaml)
        #expect(GroupSnapshot(run).text == nil)
        for time in 0..<4 { _ = await run.evaluate(at: Int64(time) * 2 * Self.second, world.evaluation) }
        _ = run.notices(for: .alertmanager, at: 6 * Self.second, resendDelay: 60 * Self.second, interval: Self.second)
        let memory = try #require(GroupSnapshot(run).text)
        var again = try self.run(yaml)
        again = try GroupSnapshot(restoring: memory, into: again).run
        #expect(GroupSnapshot(again).text == memory && again.lastTime == 6 * Self.second && states(again) == states(run))
        #expect(again.notices(for: .alertmanager, at: 7 * Self.second, resendDelay: 60 * Self.second, interval: Self.second).isEmpty)
        for end in stride(from: 0, to: memory.count, by: 7) {
            let other = try self.run(yaml)
            #expect(throws: FormatError.self) { try GroupSnapshot(restoring: String(memory.prefix(end)), into: other) }
        }
        var changed = try self.run("name: g\nrules:\n- {record: r, expr: '\(Self.query)'}")
        changed = try GroupSnapshot(restoring: memory, into: changed).run
        #expect(await changed.evaluate(at: 8 * Self.second, world.evaluation).samples.count { $0.isEnd } == 4)
    }

    @Test func `times that are longer than there are times do no harm`() async throws {
        let world = World()
        let query = "count_over_time({a=\"b\"}[290y] offset 290y)"
        let yaml =
            "name: g\ninterval: 290y\nquery_offset: 290y\nrules:\n- {alert: A, expr: '\(query)', keep_firing_for: 290y}\n- {alert: B, expr: 'vector(1)', for: 290y}"
        var run = try run(yaml)
        world.answer(run.rules[0].compiled.shownQuery, [("north", 1)])
        let now: Timestamp = 1_797_562_800_000_000_000
        _ = await run.evaluate(at: now, world.evaluation)
        _ = run.notices(for: .alertmanager, at: now, resendDelay: .max, interval: run.group.interval)
        #expect(run.notices(for: .alertmanager, at: now + 1, resendDelay: .max, interval: run.group.interval).isEmpty)
        let lines = try #require(AlertLines(run.rules[0].compiled, series: Labels()))
        #expect(lines.times(at: now).start == .min)
        let slots = EvaluationSlots(interval: .max, tenant: "a", namespace: "b", group: "c")
        #expect(slots.next(after: now) > now && slots.next(after: -now) > -now)
    }

    @Test func `times of evaluation are fixed, inside the interval, and none is left out`() {
        let slots = EvaluationSlots(interval: 60 * Self.second, tenant: "a", namespace: "b", group: "c")
        #expect(slots == EvaluationSlots(interval: 60 * Self.second, tenant: "a", namespace: "b", group: "c"))
        #expect(slots.offset >= 0 && slots.offset < slots.interval)
        let first = slots.next(after: 1_000_000 * Self.second)
        #expect(first > 1_000_000 * Self.second && first <= 1_000_060 * Self.second)
        #expect(slots.next(after: first) == first + slots.interval && slots.next(after: first - 1) == first)
        #expect(slots.next(after: -5) > -5 && slots.next(after: -5) <= 60 * Self.second)
        let offsets = Set((0..<100).map { EvaluationSlots(interval: 60 * Self.second, tenant: "a", namespace: "b", group: "\($0)").offset })
        #expect(offsets.count > 90)
    }

    @Test func `rules that count the same lines by different labels share one count`() async throws {
        let asked = Mutex<[String]>([])
        let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, _ in
            asked.withLock { $0.append(query.description) }
            return .samples(
                [("a", "x", 30), ("a", "y", 60), ("b", "", 300)].map { app, host, value in
                    RuleSample(Labels([Label("app", app)] + (host.isEmpty ? [] : [Label("host", host)])), value)
                })
        }
        let lines = #"{env="p"} |= "e" [1m]"#
        var run = try run(
            """
            name: g
            rules:
            - {record: apps, expr: 'sum by (app) (rate(\(lines)))'}
            - {record: hosts, expr: 'sum by (host) (count_over_time(\(lines))) > 50'}
            - {record: all, expr: 'sum(count_over_time(\(lines)))'}
            """)
        let samples = await run.evaluate(at: 0, evaluation).samples
        #expect(asked.withLock { $0.count } == 2, "\(asked.withLock { $0 })")
        let found = samples.map { "\($0.labels["__name__"] ?? "") \($0.labels["app"] ?? "")\($0.labels["host"] ?? "") \($0.value)" }
        #expect(found.prefix(4) == ["apps a 1.5", "apps b 5.0", "hosts  300.0", "hosts y 60.0"])
    }
}

extension GroupRun {
    /// What one receiver is told.
    fileprivate mutating func notices(
        for receiver: AlertReceiver, at time: Timestamp, resendDelay: Int64, interval: Int64, externalLabels: Labels = Labels()
    ) -> [AlertNotice] {
        var routes = AlertRoutes()
        (routes.resendDelay, routes.directResendDelay, routes.externalLabels) = (resendDelay, resendDelay, externalLabels)
        if receiver.isDirect { routes.direct = [DirectReceiver(name: "x")] } else { routes.alertmanagers = ["a"] }
        return NotificationPlanner(routes, at: time, interval: interval).plan(&self).flatMap(\.notices)
    }
}
