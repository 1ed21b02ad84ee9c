import LineRules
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
        ("node rabbit@mq1.prod.internal is down", "node [REDACTED]@mq1.prod.internal is down"),
        ("dial tcp external-secrets:8080: refused", "dial tcp external-secrets:8080: refused"),
        ("connect ECONNREFUSED auth-secret:9000", "connect ECONNREFUSED auth-secret:9000"),
        ("jdbc:oracle:thin:@db.internal:1521/shop", "jdbc:oracle:thin:@db.internal:1521/shop"),
        ("login with password:12345", "login with password:[REDACTED]"),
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

    @Test(arguments: [
        ("Command '['curl', '-s', '-u', 'bob:§', 'https://api']' failed", "Rw4nK8djTq"),
        (#"["curl","--user","bob:§"]"#, "Rw4nK8djTq"),
        (
            "with url: /api/f?code=§ (Caused by",
            "h7Kq2Vx9Lm4Zp8Rt1Bn6Wc3Yd5Fg0Js7Aa2Ee9Uu4Ii1Oo6Qq8w=="
        ),
        ("/weather?q=London&appid=§", "3f9a1c7e5b2d4086a9c3e1f7b5d20468"),
        ("Invalid header value b'Basic §'", "c2hvcDpSdzRuSzhkalRx"),
    ])
    func `credentials are masked as libraries print them`(form: String, secret: String) {
        let masked = TextMask.secrets.masked(form.replacing("§", with: secret))
        #expect(masked == form.replacing("§", with: "[REDACTED]"))
    }

    @Test(arguments: ["status_code=500", "/items?code=DE-4711", "basic validation failed"])
    func `ordinary words and codes stay`(text: String) {
        #expect(TextMask.secrets.masked(text) == text)
    }

    @Test(arguments: [
        (#"sum by (customer_parent_org) (rate({app="a"} | json [1m]))"#, "customer_parent_org"),
        (#"rate({app="a"}[1m])"#, "k8s_pod_net"),
    ])
    func `a name that is no key of a line stays`(expression: String, name: String) {
        let mask = TextMask.secrets.sparing([Rule(.alert, "Seen", expression)])
        let notice = Self.notice([Label(name, "acme")])
        #expect(notice.masked(by: mask).labels == notice.labels)
    }

    @Test(arguments: [
        "to_carla_diaz_example_com", "bo_yarrow_acme_io", "_4111111111111111",
        "keys_ghp_5bizK8djTqRw4nX29LmZp4Rt8Vc7Ye3Hu6ab", "postgres___shop_Hq83kdPw91zz_db_5432",
    ])
    func `a label whose name was a secret key is dropped`(name: String) {
        let group = Label("eks_amazonaws_com_nodegroup", "a")
        let notice = Self.notice([Label(name, "550"), group], summary: "map[\(name):550]")
        let rule = Rule(.alert, "Seen", #"rate({app="a"} | json [1m])"#)
        let masked = notice.masked(by: .secrets.sparing([rule]))
        #expect(!masked.labels.has(name) && masked.labels[group.name] == "a")
        #expect(masked.summary == "map[[REDACTED]:550]" && !masked.link.contains(name))
        #expect(masked.fingerprint == notice.fingerprint)
    }

    @Test(arguments: [
        ("ivana", "saw ivana at /%2Fivana", "saw ivana at /%2F[REDACTED]a"),
        ("/ivana", "saw ivana at /%2Fivana", "saw ivana at /%2Fivana"),
        ("ivana", "saw ivana and ivan", "saw ivana and [REDACTED]"),
        ("bob", "saw ivana", "saw [REDACTED]a"),
    ])
    func `an erasure leaves the words of a label to the search for results`(
        who: String, summary: String, expected: String
    ) throws {
        let erased = ErasedText(
            id: "", time: .all, knownSince: 0, selector: try LabelMatching([]),
            names: [Redactor(presets: [], expression: try Regex2("ivan"))])
        let rule = try CompiledRule(Rule(.alert, "Seen", #"rate({app="a"} | json [1m])"#))
        let alert = Alert(
            labels: Labels([Label("who", who)]), annotations: [Label("summary", summary)], value: 1,
            activeAt: 0)
        let masked = StateErasure([erased], externalLabels: Labels()).erased(alert, of: rule)
        #expect(masked.labels == alert.labels && masked.annotation("summary") == expected)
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
