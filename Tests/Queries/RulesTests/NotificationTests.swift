import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

@Suite struct NotificationTests {
    private static let second = Timestamp.nanosecondsPerSecond
    private var routes = AlertRoutes()
    private var run: GroupRun
    private var silences: [Silence] = []
    private var outbox = NotificationOutbox()
    private var others: [Alert] = []
    private var step: Int64 = 0
    private var report = SelfAlertReport()
    private var grouping = SelfAlertGrouping()

    init() throws {
        run = try Self.group("- {alert: A, expr: 'sum by (host) (rate({a=\"b\"}[1m]))'}")
        routes.direct = [DirectReceiver(name: "chat", wantsContext: true)]
    }

    private static func group(_ rules: String, limit: Int = 0) throws -> GroupRun {
        try GroupRun(RuleGroupReader().group(Array("name: g\nlimit: \(limit)\nrules:\n\(rules)".utf8)).group)
    }

    /// Evaluates with these hosts firing, or with an error, and returns what is due. The state passes through its stored form.
    private mutating func next(_ hosts: String?) async throws -> [Notification] {
        step += 1
        let samples = hosts.map { $0.map { RuleSample(Labels([Label("host", String($0))]), 1) } }
        _ = await run.evaluate(
            at: step * Self.second, RuleEvaluation(clock: WallClock { 0 }) { _, _ in samples.map(RuleAnswer.samples) ?? .failed("bad") })
        run.watchRules(namespace: "n", at: step * Self.second, interval: Self.second)
        let restored = try GroupSnapshot(restoring: try #require(GroupSnapshot(run, outbox: outbox).text), into: run)
        #expect(restored.run.json(namespace: "n", interval: 1) == run.json(namespace: "n", interval: 1))
        #expect(restored.outbox.pending.count == outbox.pending.count)
        run = restored.run
        let time = grouping.update(&report, conditions: reported, clock: WallClock { [step] in step * Self.second })
        var planner = NotificationPlanner(routes, at: time, interval: Self.second)
        planner.silences = silences
        planner.outbox = outbox
        planner.otherAlerts = { [others] in others }
        return planner.plan(&run) + planner.plan(&report)
    }

    private var reported: [SelfAlertCondition] { run.ruleFailures.filter { $0.isReported(to: routes) } }

    private mutating func told(_ steps: String?...) async throws -> [String] {
        var texts: [String] = []
        for hosts in steps {
            texts.append(
                try await next(hosts).flatMap(\.notices).map { ($0.isResolved ? "-" : "+") + ($0.labels["host"] ?? $0.name) }.joined())
        }
        return texts
    }

    private mutating func route(_ selectors: [String: String]) throws {
        routes.direct = selectors.keys.sorted().map { DirectReceiver(name: $0) }
        routes.byName = try selectors.filter { $0.value != "all" }.mapValues { text in
            text == "default" ? AlertRoute(isDefault: true) : AlertRoute(matching: try LabelMatching(try Query.parseMatchers(text)))
        }
    }

    /// By receiver, what it is told after one evaluation.
    private mutating func routed(_ hosts: String) async throws -> [String: String] {
        var texts: [String: String] = [:]
        for notification in try await next(hosts) {
            let text = notification.notices.map { ($0.isResolved ? "-" : "+") + ($0.labels["host"] ?? "") }.joined()
            for name in notification.receivers { texts[name, default: ""] += text }
        }
        return texts
    }

    @Test mutating func `an alert goes to the receivers that match it, or else to the default`() async throws {
        routes.externalLabels = Labels([Label("region", "eu")])
        try route(["x": #"{host=~"a|b"}"#, "y": #"{host="b", region="eu"}"#, "rest": "default", "archive": "all"])
        routes.alertmanagers = ["manager"]
        routes.byName["manager"] = routes.byName["y"]
        #expect(try await routed("abc") == ["x": "+a+b", "y": "+b", "manager": "+b", "rest": "+c", "archive": "+a+b+c"])
        #expect(!NotificationPlanner(routes, at: step * Self.second, interval: Self.second).hasNews(in: run))
        #expect(try await routed("b") == ["x": "-a", "rest": "-c", "archive": "-a-c"])
    }

    @Test mutating func `after a route has changed, the new receiver is told, and both get the resolution`() async throws {
        try route(["x": #"{host="a"}"#, "y": #"{host="z"}"#])
        #expect(try await routed("ab") == ["x": "+a"])
        #expect(routes.unrouted(run.allAlerts, at: 0, silences: []).map { $0["host"] } == ["b"])
        try route(["x": #"{host="z"}"#, "y": "default"])
        #expect(try await routed("ab") == ["y": "+a+b"])
        #expect(routes.unrouted(run.allAlerts, at: 0, silences: []).isEmpty)
        #expect(try await routed("") == ["x": "-a", "y": "-a-b"])
    }

    @Test mutating func `the failure of the only receiver of self-alerts is sent to the others`() throws {
        try route(["pager": #"{severity="page"}"#, "chat": "default"])
        func failure(of name: String) -> Labels { Labels([Label("alertname", "SigynReceiverFailing"), Label("receiver", name)]) }
        #expect(routes.receivers(of: failure(of: "pager")) == ["chat"] && routes.receivers(of: failure(of: "chat")) == ["pager"])
        #expect(routes.receivers(of: Labels([Label("alertname", "SigynRuleFailing")])) == ["chat"])
    }

    @Test mutating func `a silenced alert is sent when its silence ends, and a known one is resolved during it`() async throws {
        #expect(try await told("a") == ["+a"])
        silences = [
            try Silence(id: "1", json: Array(#"{"matchers":"{host=~\"a|b|c\"}","duration":"4s","comment":"x"}"#.utf8), now: Self.second)
        ]
        #expect(try await told("abcd", "bcd", "bd", "bd", "") == ["+d", "-a", "", "+b", "-b-d"])
    }

    @Test(arguments: [
        #"{"matchers":"{a=~\".*\"}","duration":"1h","comment":"x"}"#, #"{"matchers":[],"duration":"1h","comment":"x"}"#,
        #"{"matchers":"{a=\"b\"}","comment":"x"}"#, #"{"matchers":"{a=\"b\"}","duration":"1h"}"#,
        #"{"matchers":"{a=~\"(\"}","duration":"1h","comment":"x"}"#,
        #"{"matchers":"{a=\"b\"}","endsAt":"tomorrow","comment":"x"}"#, "[",
    ])
    func `a silence needs matchers, an expiry and a comment`(json: String) {
        #expect(throws: Silence.Invalid.self) { try Silence(id: "1", json: Array(json.utf8), now: 0) }
    }

    @Test mutating func `the third failure of a rule in a row is notified, and so is its recovery`() async throws {
        #expect(
            try await told("a", nil, "a", nil, nil, nil, nil, "a") == ["+a", "", "", "", "", "+SigynRuleFailing", "", "-SigynRuleFailing"])
    }

    @Test mutating func `rules share a cause if the server fails, whatever its words`() async throws {
        run = try Self.group("- {alert: A, expr: 'vector(1)'}\n- {alert: B, expr: 'vector(2)'}\n- {alert: C, expr: 'vector(3)'}")
        let evaluation = RuleEvaluation(clock: WallClock { 0 }) { query, _ in
            "\(query)".contains("1") ? .unavailable("timeout") : "\(query)".contains("2") ? .unavailable("refused") : .failed("bad")
        }
        _ = await run.evaluate(at: 0, evaluation)
        run.watchRules(namespace: "n", at: 0, interval: Self.second)
        #expect(reported.map(\.cause) == ["unavailable", "unavailable", "rule evaluation failed: bad"])
    }

    @Test(arguments: [
        "- {alert: B, expr: 'vector(0) > 1', for: 1h}", "- {alert: A, expr: 'sum by (host) (rate({a=\"b\"}[1m]))', for: 1h}", "  []",
    ])
    mutating func `a chat is told when a changed rule ends an alert`(rules: String) async throws {
        #expect(try await told("a") == ["+a"])
        var changed = try Self.group(rules)
        changed.inherit(run, at: Self.second + 1)
        run = changed
        #expect(try await told("a", "a") == ["-a", ""])
    }

    @Test mutating func `a chat is told when a limit clears an alert`() async throws {
        run = try Self.group("- {alert: A, expr: 'vector(1)'}", limit: 1)
        #expect(try await told("a", "ab") == ["+a", "-a"])
    }

    @Test mutating func `repeats do not pile up for a receiver with a backlog`() async throws {
        (routes.alertmanagers, routes.direct, routes.resendDelay) = (["up", "down"], [], 0)
        let first = try await next("a")
        outbox.add(first)
        #expect(first.map(\.receivers) == [["up", "down"]] && outbox.remove(1, for: "up", at: 0))
        let second = try await next("ab")
        #expect(second.map(\.receivers) == [["up"], ["down"]] && second.map(\.notices.count) == [2, 1])
    }

    @Test mutating func `a webhook is firing while any alert of its rule is`() async throws {
        _ = try await next("ab")
        let body = try JSONValue(parsing: WebhookBody.json(try #require(try await next("b").first), tenant: "t", externalURL: "http://x"))
        #expect(body["status"]?.string == "firing" && body["alerts"]?.array?.map { $0["status"]?.string } == ["resolved", "firing"])
        #expect(body["commonLabels"]?.text == #"{"alertname":"A"}"# && body["groupKey"]?.string == #"{}:{alertname="A"}"#)
        #expect(Set(body["alerts"]?.array?.compactMap { $0["fingerprint"]?.string } ?? []).map(\.count) == [16, 16])
    }

    @Test(arguments: [
        (#"sum by (host, zone) (rate({a="b"}[1m])) > 1"#, #"{a="b"} | host="x" | zone="""#, true),
        (#"topk(1, sum by (host) (rate({a="b"}[1m])))"#, #"{a="b"} | host="x""#, true),
        (#"rate({a="b"}[1m]) or rate({a="c"}[1m])"#, #"{a="b"} | host="x""#, true),
        (#"label_replace(rate({a="b"}[1m]), "host", "$1", "node", "(.*)")"#, #"{a="b"}"#, false),
        (#"sum by (host) (rate({a="b"}[1m]) and on (pod) rate({a="c"}[1m]))"#, #"{a="b"} | host="x""#, false),
    ])
    func `a line is quoted only if it belongs to the alert`(query: String, lines: String, isExact: Bool) throws {
        let found = try #require(AlertLines(CompiledRule(Rule(.alert, "A", query)), series: Labels([Label("host", "x")])))
        #expect(found.query.description == lines && found.isExact == isExact)
    }

    @Test(arguments: [
        (#"rate({a="b"}[1m])"#, false), (#"sum without (host) (rate({a="b"}[1m]))"#, true), (#"sum by (a) (rate({a="b"}[1m]))"#, true),
    ])
    func `a line with a further label is of another series, unless the rule removes that label`(query: String, isIncluded: Bool) throws {
        let lines = try #require(AlertLines(CompiledRule(Rule(.alert, "A", query)), series: Labels([Label("a", "b")])))
        #expect(lines.includes(Labels([Label("a", "b")])) && lines.includes(Labels([Label("a", "b"), Label("host", "c")])) == isIncluded)
    }

    @Test mutating func `an alert that has moved to another group is not resolved`() async throws {
        #expect(try await told("ab") == ["+a+b"])
        var empty = GroupRun(removed: "g")
        empty.inherit(run, at: Self.second + 1)
        others = run.allAlerts.filter { $0.labels["host"] == "a" }
        run = empty
        #expect(try await told("") == ["-b"])
    }

    @Test(arguments: SeededRandom.seeds(60)) func `messages fit their service, and users' text is no mention or markup`(seed: UInt64) throws
    {
        var random = SeededRandom(seed: seed)
        let pieces = [
            "<!channel>", "\u{600}<", ">\u{301}", "@here", "x@everyone", " @all", "*", "`", "[a](b)", "&", "\n", "\u{1F525}", "word ", "\\",
            "\u{301}",
        ]
        func text() -> String {
            (0..<[1, 4, 40, 900][Int.random(in: 0...3, using: &random)]).map { _ in pieces[.random(in: pieces.indices, using: &random)] }
                .joined()
        }
        let name = text()
        let notices = (0..<Int.random(in: 1...30, using: &random)).map { _ in
            var notice = AlertNotice(
                labels: Labels([Label("alertname", name), Label("k", text())]), annotations: [Label("summary", text())], value: 1,
                startsAt: 0, endsAt: 0,
                isResolved: random.oneIn(4))
            (notice.quote, notice.link) = (Quote(text()), "http://x/" + String(repeating: "q", count: random.oneIn(5) ? 5000 : 50))
            return notice
        }
        let message = ChatMessage(Notification(notices))
        for (body, member, limit) in [
            (message.slack, "text", 2000), (message.discord, "content", 2000), (message.mattermost, "text", 4000),
        ] {
            let text = try #require(try JSONValue(parsing: body)[member]?.string)
            #expect(text.utf8.count <= limit)
            for mention in ["<!", "@here", "@everyone", " @all"] { #expect(!Array(text.utf8).contains(Array(mention.utf8)), "\(text)") }
            for line in text.utf8.split(separator: 0x0A).dropFirst() {
                let parts = line.split(separator: UInt8(ascii: "`"), omittingEmptySubsequences: false)
                let outside = stride(from: 0, to: parts.count, by: 2).flatMap { parts[$0] }
                #expect(parts.count % 2 == 1 && !outside.contains(UInt8(ascii: "*")) && !outside.contains(Array("[a]".utf8)), "\(text)")
            }
        }
        #expect(
            try JSONValue(parsing: message.teams)["attachments"]?[0]?["content"]?["body"]?.array?.count ?? 0 > 1
                && message.teams.count < 28_000)
        #expect(message.sns[0].value.count < 100 && message.sns[0].value.utf8.allSatisfy { (0x20...0x7E).contains($0) })
    }

    @Test func `a message names as many alerts as fit, and counts the others`() throws {
        let notices = (0..<13).map { number in
            var notice = AlertNotice(
                labels: Labels([Label("alertname", "A"), Label("n", "\(number)")]), annotations: [], value: 1, startsAt: 0, endsAt: 0,
                isResolved: false)
            (notice.quote, notice.link) = (Quote("line " + String(repeating: "x", count: 200)), "http://x/#q=1&to=2")
            notice.reading = AlertReading(labelNames: ["n"], value: "1")
            return notice
        }
        let text = try #require(try JSONValue(parsing: ChatMessage(Notification(notices)).slack)["text"]?.string)
        let rest = ": value 1 since 00:00 UTC \u{B7} <http://x/#q=1&amp;to=2|open>\n"
        #expect(text.hasPrefix("\u{1F525} *A* is firing (13)\n\u{2022} n=0" + rest))
        #expect(text.contains("\u{2022} n=9" + rest + "\u{2026} and 3 more\n`line x"))
    }

    @Test(arguments: SeededRandom.seeds(200)) func `a group reads back as it was written`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let pieces = [
            "'", "\u{301}", "\"", "\n", " ", "#", ":", "-", "---", "\u{600}", "a", "\r", "\u{85}", "a\u{FEFF}", "\t", "1", "|", "\\",
        ]
        func text() -> String {
            (0..<Int.random(in: 1...6, using: &random)).map { _ in pieces[.random(in: pieces.indices, using: &random)] }.joined()
        }
        var group = RuleGroup(name: "g")
        group.rules = (0..<10).map { _ in
            var rule = Rule(.alert, "A", "vector(1)")
            rule.annotations = [Label("summary", text())]
            return rule
        }
        #expect(try RuleGroupReader().group(Array(group.yaml.utf8)).group == group)
    }
}
