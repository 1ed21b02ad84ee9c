import LogModel
import Testing

@testable import Rules

struct TextMaskTests {
    private static func notice(_ labels: [Label], summary: String = "") -> AlertNotice {
        let labels = Labels([Label("alertname", "Seen")] + labels)
        var notice = AlertNotice(
            labels: labels, annotations: [Label("summary", summary)], value: 1, startsAt: 0,
            endsAt: 0, isResolved: false)
        notice.link = AlertLinks().alertPage(labels, since: 0)
        notice.silenceURL = AlertLinks().silenceURL(for: labels)
        return notice
    }

    @Test(arguments: [
        ("redis://shop:Rw4nK8djTq@db.internal:6379", "redis://shop:[REDACTED]@db.internal:6379"),
        ("amqp://shop@mq.internal/jobs", "amqp://[REDACTED]@mq.internal/jobs"),
        ("shop@db.internal:5432 is down", "[REDACTED]@db.internal:5432 is down"),
        ("no mailbox ann@example.com: gone", "no mailbox [REDACTED]: gone"),
    ])
    func `hosts and ports stay`(text: String, expected: String) {
        #expect(TextMask.secrets.masked(text) == expected)
    }

    @Test func `a label that only its name gives away is masked wherever it is repeated`() {
        let key = "kQ7vXw29LmZp4Rt8"
        let notice = Self.notice(
            [Label("api_key", key), Label("zone", "a")], summary: "\(key) fails")
        let masked = notice.masked(by: .secrets)
        #expect(masked.labels["api_key"] == "[REDACTED]" && masked.summary == "[REDACTED] fails")
        #expect(masked.link == "/#/alerts/Seen?l.zone=a&at=0" && masked.silenceURL == masked.link)
        #expect(masked.fingerprint == notice.fingerprint)
    }

    @Test(arguments: ["shop", "shop:shop"])
    func `a service and a database that are named like a user stay`(user: String) {
        let url = Label("url", "postgresql://\(user)@db.internal/shop")
        let notice = Self.notice(
            [url, Label("service_name", "shop")], summary: "shop cannot reach \(url.value)")
        let masked = notice.masked(by: .secrets)
        let shown = "postgresql://\(user == "shop" ? "" : "shop:")[REDACTED]@db.internal/shop"
        #expect(masked.summary == "shop cannot reach " + shown)
        #expect(masked.labels["service_name"] == "shop" && masked.labels["url"] == shown)
    }

    @Test func `a secret label is masked in its copies, also after a relabeling has dropped it`() {
        let key = Label("api_key", "kQ7vXw29LmZp4Rt8")
        let copy = Label("client", "app " + key.value)
        let notice = Self.notice([copy], summary: "\(key.value) fails")
        let masked = notice.masked(by: .secrets, relabeledFrom: Labels([key, copy]))
        #expect(masked.labels["client"] == "app [REDACTED]" && masked.summary == "[REDACTED] fails")
        let sample = RecordedSample(Labels([key, copy]), 0, 1).masked(by: .secrets)
        #expect(sample.labels["client"] == "app [REDACTED]")
    }

    @Test func `what an operator has written stays`() {
        let team = Label("team", "oncall@example.org")
        let mask = TextMask.secrets.sparing([], labels: Labels([team]), texts: [team.value])
        let notice = Self.notice([team], summary: "tell oncall@example.org of ann@example.com")
        let masked = notice.masked(by: mask)
        #expect(masked.labels == notice.labels)
        #expect(masked.summary == "tell oncall@example.org of [REDACTED]")
    }
}
