import LogModel
import LogQL
import Testing

@testable import Rules

@Suite struct AlertTextTests {
    private static let minute = 60 * Int64.nanosecondsPerSecond
    /// 03:12 UTC.
    private static let start = 192 * minute
    private static let headline = "OperationalError: too many clients"

    private func notice(_ service: String, runbook: String = "https://wiki/db") -> AlertNotice {
        var notice = AlertNotice(
            labels: Labels([Label("alertname", "Outage"), Label("service_name", service)]),
            annotations: [Label("runbook_url", runbook)], value: 0.31, startsAt: Self.start,
            endsAt: Self.start + 20 * Self.minute, isResolved: false)
        notice.reading = AlertReading(
            value: "31 %", statement: "31 % of requests fail", limit: "limit 2 %")
        notice.link = AlertLinks().alertPage(notice.labels, since: notice.since)
        notice.quote = Quote(Self.headline)
        var cause = Cause()
        cause.errors = [
            Cause.CountedError(
                quote: Quote(Self.headline), service: service, term: "", count: 412, change: .new)
        ]
        cause.deployment = Cause.Deployment(
            service: "shop", version: "41", time: Self.start - 2 * Self.minute)
        notice.cause = cause
        return notice
    }

    private func text(_ notices: [AlertNotice], lengthMax: Int = 2000) -> String {
        ChatMessage(Notification(notices)).text(.plain, lengthMax: lengthMax)
    }

    @Test func `a message begins with the finding and its cause`() {
        let expected = """
            🔥 Outage · shop: 31 % of requests fail (limit 2 %) since 03:12 UTC
            OperationalError: too many clients (412 times, new)
            Version 41 began at 03:10 UTC
            open: /#/alerts/Outage?l.service_name=shop&at=11520 · runbook: https://wiki/db
            """
        #expect(text([notice("shop")]) == expected)
    }

    @Test(arguments: [600, 2000, 32_000])
    func `what services share is said once, even in an SMS`(lengthMax: Int) {
        let text = text((0..<30).map { notice("api-\($0)") }, lengthMax: lengthMax)
        for shared in [Self.headline, "12360 times", "Version 41 of shop", "https://wiki/db"] {
            #expect(text.ranges(of: shared).count == 1, "\(text)")
        }
    }

    @Test func `a resolution has the duration without keep_firing_for, and a date if needed`() {
        var resolved = notice("shop")
        resolved.isResolved = true
        resolved.clearedAt = Self.start + 6 * Self.minute
        resolved.link = ""
        let expected = "✅ Outage is resolved · shop: over after 6 min, from 03:12 to 03:18 UTC"
        #expect(text([resolved]) == expected)
        resolved.clearedAt = Self.start + 1565 * Self.minute
        let later = resolved.message(at: 2 * UTCDay.nanoseconds)
        #expect(later == "shop: over after 1 d 2 h, from Jan 1 03:12 to Jan 2 05:17 UTC")
    }

    /// Without the last line, as for an Alertmanager, only an empty window dates a silence.
    @Test(arguments: [
        (#"expr: 'absent_over_time({a="b"}[10m])'"#, "03:01"),
        (#"expr: 'sum(count_over_time({a="b"}[10m] offset 1m)) or vector(0) == 0'"#, "03:12"),
        (#"expr: '(sum(rate({a="b"}[10m] offset 1m)) or vector(0)) == 0'"#, "03:00"),
        (#"expr: 'count_over_time({a="b"}[1h]) unless count_over_time({a="b"}[10m])'"#, "03:01"),
        (#"expr: 'sum(rate({a="b"}[10m])) < 1'"#, "03:12"),
        ("search: a=b, by: service, below: 1, window: 10m, filter: count() offset 1h > 9", "03:01"),
        ("search: a=b, below: 1000, window: 10m", "03:12"),
    ])
    func `a silence begins with its last line, or else with its window`(keys: String, since: String)
        throws
    {
        let yaml = "name: g\nrules: [{alert: A, \(keys)}]"
        let rule = try CompiledRule(RuleGroupReader().group(Array(yaml.utf8)).group.rules[0])
        var notice = notice("shop")
        let alert = Alert(labels: notice.labels, annotations: [], value: 0, activeAt: Self.start)
        notice.reading = AlertReading(of: alert, rule, offset: Self.minute)
        #expect(notice.message(at: 0).contains("since \(since) UTC"))
        notice.cause?.lastLine = Self.start - 30 * Self.minute
        #expect(notice.message(at: 0).contains("since 02:42 UTC"))
        notice.isResolved = true
        #expect(notice.message(at: 0).contains("from 02:42 to 03:32 UTC"))
    }

    @Test func `a label cannot end the link to a runbook`() {
        let url = notice("shop", runbook: "https://wiki/a%20b?c=>) <!here>|@all").runbookURL
        #expect(url == "https://wiki/a%20b?c=%3E%29%20%3C%21here%3E%7C%40all")
        #expect(notice("shop", runbook: "javascript:x").runbookURL == nil)
    }

    @Test(arguments: [
        (#"{service="a"}"#, #"{service_name="a"}"#, true),
        (#"{service!="a"}"#, #"{service_name="a"}"#, false),
        (#"{service!~"a|b"}"#, #"{service_name="c"}"#, true),
        (#"{service="a"}"#, #"{service="b", service_name="a"}"#, false),
        (#"{service="a"}"#, #"{service_name="b", job="a"}"#, false),
        (#"{service="a"}"#, #"{app="a"}"#, true),
        (#"{service_name="a"}"#, #"{service="a"}"#, false),
        (#"{level="error"}"#, #"{detected_level="fatal"}"#, true),
        (#"{level!="warning"}"#, #"{detected_level="warn"}"#, false),
        (#"{level="error"}"#, #"{level="fatal"}"#, false),
    ])
    func `a name means what it does in a search, unless the alert has that label`(
        selector: String, alert: String, isMatch: Bool
    ) throws {
        let matching = try LabelMatching(LogQuery(parsingFilter: selector).matchers)
        let labels = Labels(try Query.parseMatchers(alert).map { Label($0.name, $0.value) })
        #expect(matching.matches(alert: labels) == isMatch)
    }
}
