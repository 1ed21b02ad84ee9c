import LogModel
import LogQL
import Testing

@testable import Rules

struct StateErasureTests {
    private static let yaml = """
        name: g
        rules:
        - {alert: Route, search: '{job="route"}', by: 'service, operation', above: 5%, \
        measure: 'count("x") / count() as error_rate'}
        """

    @Test func `an erased alert that has fired again is resolved at every receiver`() async throws {
        let matchers = try Query.parseMatchers(#"{operation=~"ivan.*"}"#, allowEmpty: true)
        var text = ErasedText(
            id: "", time: .all, knownSince: 0, selector: try LabelMatching(matchers), names: [])
        text.foundLabel = (rule: "Route", name: "operation")
        let erasure = StateErasure([text], externalLabels: Labels())
        var routes = AlertRoutes()
        routes.direct = [
            DirectReceiver(name: "chat"), DirectReceiver(name: "hook", wantsContext: true),
        ]
        var run = try GroupRun(RuleGroupReader().group(Array(Self.yaml.utf8)).group)
        // There are many, because the order of a dictionary must not decide which alert stays.
        let all: [String] = (0..<30).map { "ivan\($0)" } + ["other"]
        let steps: [[String]] = [all, ["other"], all, [], []]
        var notices: [String: [AlertNotice]] = [:]

        for (number, operations) in steps.enumerated() {
            let time = Timestamp(1000 + number) * Timestamp.nanosecondsPerSecond
            let samples = operations.map { operation -> RuleSample in
                let series = Labels([Label("operation", operation), Label("service_name", "shop")])
                return RuleSample(series, 1)
            }
            let evaluation = RuleEvaluation(clock: WallClock { 0 }) { _, _ in .samples(samples) }
            _ = await run.evaluate(at: time, evaluation)
            _ = run.erase(erasure, .ended)
            var events: [ErrorEvent] = []
            await IncidentAssignment.assign(
                &run, events: &events, others: { [] }, at: time, lookup: { _ in [:] })
            let planner = NotificationPlanner(routes, at: time, interval: .nanosecondsPerSecond)
            for notification in planner.plan(&run) {
                for name in notification.receivers {
                    notices[name, default: []] += notification.notices
                }
            }
        }

        let chat: [Bool] = notices["chat", default: []].map(\.isResolved)
        #expect(chat == [false, true])
        let byAlert = Dictionary(grouping: notices["hook", default: []], by: \.webhookFingerprint)
        let histories: [[Bool]] = byAlert.values.map { $0.map(\.isResolved) }
        let twice: [Bool] = [false, true, false, true]
        let others = histories.filter { $0 != twice }
        #expect(histories.count == all.count)
        #expect(others == [[false, true]])
        let texts: [String] = run.allAlerts.flatMap(\.quotedTexts)
        let quotesName = texts.contains { $0.contains("ivan") }
        #expect(!quotesName)
    }

    @Test func `an erased series that waits for lines gets no end marker`() async throws {
        let yaml = """
            name: g
            rules:
            - record: declined
              expr: 'sum by (customer) (count_over_time({app="pay"} | logfmt [10m]))'
            """
        let time: Timestamp = 1000 * Timestamp.nanosecondsPerSecond
        let matchers = try Query.parseMatchers(#"{customer=~"ivan"}"#, allowEmpty: true)
        var text = ErasedText(
            id: "", time: .all, knownSince: time + 1, selector: try LabelMatching(matchers),
            names: [])
        text.foundLabel = (rule: "declined", name: "customer")
        let erasure = StateErasure([text], externalLabels: Labels())
        var run = try GroupRun(RuleGroupReader().group(Array(yaml.utf8)).group)
        let found = ["ivan", "petra"].map { RuleSample(Labels([Label("customer", $0)]), 1) }
        let before = RuleEvaluation(clock: WallClock { 0 }) { _, _ in .samples(found) }
        let written = await run.evaluate(at: time, before).samples
        let waiting = try JSONValue(parsing: #"{"undecided":{"unwritten":[{"of":{},"first":1}]}}"#)
        let stored = StoredRule(json: waiting, type: "recording", alerts: [], time: time)
        try run.rules[0].kind.restore(stored)

        var samples = written
        let isChanged = run.erase(erasure, samples: &samples, previous: time)
        let after = RuleEvaluation(clock: WallClock { 0 }) { _, _ in .samples([]) }
        let ends = await run.evaluate(at: time + Timestamp.nanosecondsPerSecond, after).samples

        let ended: [String?] = ends.map { $0.labels["customer"] }
        #expect(isChanged)
        #expect(samples == written)
        #expect(ended == ["petra"])
    }

    @Test func `a merged alert returns only to the labels that receivers know`() {
        func alert(_ key: String) -> Alert {
            let labels = Labels([Label("key", key)])
            var result = Alert(labels: labels, annotations: [], value: 1, activeAt: 0)
            result.series = labels
            return result
        }
        let originals: [Alert] = [alert("a"), alert("b"), alert("c")]
        let succession = AlertSuccession([], externalLabels: Labels())
        for original in originals {
            var sent = original
            sent.lastSentAt[.direct("hook")] = 1
            let merged = succession.continuing(sent, as: alert("[REDACTED]"))
            let heirs = succession.withoutRivals(originals.map { (new: $0, old: merged) })
            let labels: [Labels] = heirs.map { $0.new.labels }
            #expect(labels == [original.labels])
        }
    }
}
