import LogModel
import LogQL
import TestSupport
import Testing

@testable import Rules

extension Notification {
    init(_ notices: [AlertNotice]) { self.init(receivers: [], notices: notices) }
}

@Suite struct ErrorDigestTests {
    private static let trace = """
        Traceback (most recent call last):
          File "/srv/shop/cart/views.py", line 12, in post
            count = form["quantity"]
        KeyError: 'quantity'
        """

    private func event(_ service: String, _ title: String, count: Double = 1) -> ErrorEvent {
        let labels = Labels([
            Label("alertname", "NewError"), Label("service_name", service),
            Label("error_title", title),
        ])
        let annotations = [Label("summary", "new: " + title)]
        let query = LogQuery(matchers: [Matcher("service_name", .equal, service)])
        return ErrorEvent(
            alert: Alert(labels: labels, annotations: annotations, value: count, activeAt: 0),
            facts: ErrorEvent.Facts(kind: .new, term: "term"),
            lines: LineQuery(query: query, times: TimeRange(start: 0, end: 1)))
    }

    private func digest(_ events: [ErrorEvent]) throws -> Notification {
        var routes = AlertRoutes()
        routes.direct = [DirectReceiver(name: "chat")]
        routes.links.pageURL = "http://x"
        let planned = NotificationPlanner(routes, at: 0, interval: 1).plan(events: events)
        try #require(planned.count == 1)
        return planned[0]
    }

    @Test func `an exception comes before the requests that it has failed`() throws {
        var bug = event("shop", "KeyError in post")
        bug.facts.environment = "production"
        bug.facts.version = "41"
        var surge = event("nginx", "HTTP 500", count: 90)
        surge.facts.kind = .surging
        surge.facts.usualCount = 2.4
        surge.alert.labels["error_variant"] = "3fa91cxxxxxxxxxx"
        var notification = try digest([surge, bug])
        notification.notices[1].setQuote(Quote("POST /cart 500"))
        notification.notices[0].setQuote(Quote(Self.trace))
        let expected = """
            🔥 1 new, 1 surging errors in shop, nginx
            • shop (production): KeyError: 'quantity'
            cart/views.py:12 in post · once · version 41 · open: http://x/#/errors/term
            • nginx: HTTP 500 · surging · 90 times, usually 2 · open: http://x/#/errors/term
            """
        #expect(ChatMessage(notification).text(.plain, lengthMax: 2000) == expected)
    }

    @Test func `related errors follow their leader, or stand alone without it`() throws {
        var leader = event("shop", "permission denied")
        leader.facts.term = "leader"
        var followers = (1...4).map { event("db", "denied \($0)", count: 9) }
        for index in followers.indices { followers[index].facts.leader = "leader" }
        let expected = """
            🔥 New error in shop
            permission denied
            once · open: http://x/#/errors/leader
            4 related errors: denied 1 (db), denied 2 (db), denied 3 (db)
            """
        let message = ChatMessage(try digest(followers + [leader]))
        #expect(message.text(.plain, lengthMax: 2000) == expected)
        let alone = ChatMessage(try digest(followers)).text(.plain, lengthMax: 2000)
        #expect(alone.hasPrefix("🔥 4 new errors in db"))
    }

    @Test(arguments: SeededRandom.seeds(20))
    func `a digest fits, mentions nobody, and names or counts every error`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let count = Int.random(in: 2...60, using: &random)
        let events = (0..<count).map { number in
            let length = Int.random(in: 1...40, using: &random)
            return event("@here \(number % 5)", String(repeating: "`<!channel>\n", count: length))
        }
        let message = ChatMessage(try digest(events))
        for limit in [600, 2000, 4000] {
            let text = message.text(.slack, lengthMax: limit)
            let named = text.count { $0 == "•" }
            #expect(text.utf8.count <= limit && named > 0)
            #expect(!text.contains("<!") && !text.contains("@here"))
            #expect(named == count || text.contains("and \(count - named) more · <http://x/#/"))
        }
        #expect(message.teams.count <= 20_000)
    }

    private static let letters = ["a", "&", "\u{1F525}", "\u{4E2D}\"", "`*"]
    private static let sizes: [(String, Int)] =
        letters.flatMap { [($0, 1), ($0, 20)] } + [("\u{1F525}", 300)]

    @Test(.slow, arguments: sizes)
    func `every receiver's limit holds, and the rest is linked`(letter: String, count: Int) throws {
        let long = String(repeating: letter, count: 2000)
        let digest = try digest((0..<count).map { event("\($0)" + long, long) })
        var alerts = digest
        for index in alerts.notices.indices {
            alerts.notices[index].event = nil
            alerts.notices[index].silenceURL = "http://x/" + String(repeating: "q", count: 600_000)
        }
        func member(_ name: String, of body: [UInt8]) throws -> String {
            try #require(try JSONValue(parsing: body)[name]?.string)
        }
        for notification in [digest, alerts] {
            let message = ChatMessage(notification)
            let sns = Dictionary(uniqueKeysWithValues: message.sns.map { ($0.name, $0.value) })
            let texts = try [
                (member("text", of: message.slack), 4000),
                (member("content", of: message.discord), 2000),
                (member("text", of: message.mattermost), 4000),
                (member("sms", of: Array(sns["Message", default: ""].utf8)), 600),
                (String(decoding: message.teams, as: UTF8.self), 28_000),
            ]
            for (text, limit) in texts {
                #expect(text.utf8.count <= limit)
                #expect(count == 1 || text.contains("http://x/#/errors"), "\(text)")
            }
            #expect(sns["Subject", default: ""].utf8.count < 100)
            let event = PagerDutyEvent.json(
                notification, routingKey: "k", tenant: "t", externalURL: "", isBrief: false)
            let summary = try #require(try JSONValue(parsing: event)["payload"]?["summary"]?.string)
            #expect(event.count <= 512_000 && summary.utf8.count <= 1024)
        }
    }

    @Test func `a stored digest has no text of a line, and is whole once that is read`() throws {
        let quote = Quote(Self.trace, labels: Labels([Label("error_title", "KeyError in post")]))
        var notification = try digest([event("shop", "KeyError in post")])
        notification.notices[0].setQuote(quote)
        var outbox = NotificationOutbox()
        outbox.add([notification])
        let stored = String(decoding: try #require(outbox.json), as: UTF8.self)
        #expect(!stored.contains("KeyError") && !stored.contains("quantity"))

        var restored = try NotificationOutbox(try JSONValue(parsing: stored)).pending[0]
        restored.notices[0].setQuote(quote)
        #expect(restored == outbox.pending[0])
    }
}
