import LogModel
import Testing

@testable import Rules

/// Failures, and what the receivers are told of them.
///
/// Times are minutes. `2+api` is a first message at 2 that leads with the service `api`, `5~api` an
/// update under an open key, `9-api` a resolution, `9?api` a repeated one, and `3!db` a message
/// about a new error.
@Suite struct IncidentMemberTests {
    typealias Failure = IncidentWorld.Failure

    struct Row: CustomTestStringConvertible {
        let testDescription: String
        let failures: [Failure]
        let steps: [IncidentWorld.Step]
        /// By receiver.
        let expected: [String: String]

        init(
            _ name: String, _ failures: [Failure], _ steps: [IncidentWorld.Step] = [],
            _ expected: [String: String]
        ) {
            testDescription = name
            self.failures = failures
            self.steps = steps
            self.expected = expected
        }
    }

    private static let api = Failure(.outage, "api", 2..<10, onset: 1, share: 0.4, cause: "disk")
    private static let proxy = Failure(
        .outage, "proxy", 2..<11, onset: 1, share: 0.2, cause: "disk")
    private static let slow = Failure(.slow, "api", 4..<14, onset: 1)

    /// Headlines that differ only in digits are of one kind.
    private static func cause(_ number: Int) -> String { String(repeating: "x", count: number + 1) }

    private static func route(
        _ service: String, _ minutes: Range<Int>, onset: Int, cause: String? = nil
    ) -> Failure {
        Failure(.route, service, minutes, onset: onset, share: 1, cause: cause)
    }

    private static let joining = [
        Row(
            "layers and routes", [proxy, api, route("api", 2..<10, onset: 1)], [],
            [
                "pager": "2+api 11-api", "chat": "2+api 11-api",
                "hook": "2+api 2+proxy 2+api 10-api 10-api 11-proxy",
                "grouped": "2+api 2+proxy 10-api 11-proxy",
            ]),
        Row(
            "a quiet route that began with it", [api, route("shop", 8..<12, onset: 1)], [],
            ["pager": "2+api 8~api 12-api", "chat": "2+api 12-api"]),
        Row(
            "a later route with the same cause",
            [api, route("api", 7..<9, onset: 6, cause: "disk")],
            [], ["pager": "2+api 7~api 10-api", "chat": "2+api 10-api"]),
        Row(
            "a later route of a service that fails as a whole",
            [
                Failure(.outage, "api", 2..<10, onset: 1, share: 1, cause: "disk"),
                route("api", 7..<9, onset: 6, cause: "pool"),
            ], [], ["pager": "2+api 7~api 10-api", "chat": "2+api 10-api"]),
        Row(
            "a later, higher share does not become the subject",
            [api, Failure(.outage, "queue", 3..<12, onset: 1, share: 1)], [],
            ["pager": "2+api 3~api 12-api", "chat": "2+api 12-api"]),
        Row(
            "quiet services with vague onsets",
            [
                Failure(.outage, "proxy", 8..<12, onset: 1),
                Failure(.outage, "api", 9..<12, onset: 7, cause: "locked"),
                Failure(.outage, "shop", 11..<12, onset: 5),
            ], [], ["pager": "8+proxy 9~proxy 11~proxy 12-proxy"]),
        Row(
            "the proxy's report of a later route",
            [api, route("api", 7..<9, onset: 6, cause: "disk"), route("proxy", 7..<9, onset: 6)],
            [], ["pager": "2+api 7~api 10-api"]),
        Row(
            "a warning of another group outlasts the page", [api, slow], [],
            ["pager": "2+api 10-api", "chat": "2+api 14-api", "warnings": "4+api 14-api"]),
        Row(
            "a flapping member",
            [api, route("shop", 2..<4, onset: 1), route("shop", 7..<8, onset: 6)], [],
            ["pager": "2+api 7~api 10-api", "chat": "2+api 10-api"]),
        Row(
            "a page raises a warning", [Failure(.slow, "api", 1..<14, onset: 0), api], [],
            [
                "pager": "2+api 10-api", "chat": "1+api 2~api 14-api",
                "everything": "1+api 2+api 10-api 14-api",
            ]),
    ]

    private static let separate = [
        Row(
            "another cause behind the same proxy",
            [api, proxy, route("proxy", 7..<9, onset: 6, cause: "key")], [],
            [
                "pager": "2+api 7+proxy 9-proxy 11-api", "chat": "2+api 7+proxy 9-proxy 11-api",
            ]),
        Row(
            "a second outage for which the first is blamed too",
            [
                api, proxy, route("proxy", 7..<9, onset: 6, cause: "disk key"),
                route("shop", 7..<9, onset: 6),
            ], [], ["pager": "2+api 7+proxy 9-proxy 11-api"]),
        Row(
            "a later route without a cause", [api, route("api", 7..<9, onset: 6)], [],
            ["pager": "2+api 7+api 9-api 10-api"]),
        Row(
            "causes cannot be read", [api, route("api", 7..<9, onset: 6, cause: "disk")],
            [.causesFail], ["pager": "2+api 7+api 9-api 10-api"]),
        Row(
            "a member returns with another cause",
            [api, route("shop", 2..<4, onset: 1), route("shop", 7..<12, onset: 6, cause: "key")],
            [], ["pager": "2+api 7+shop 10-api 12-shop"]),
        Row(
            "the first member returns with another cause",
            [
                Failure(.outage, "api", 2..<4, onset: 1, share: 0.4, cause: "disk"), proxy,
                Failure(.outage, "api", 7..<13, onset: 6, share: 0.4, cause: "key"),
            ], [], ["pager": "2+api 7+api 11-proxy 13-api"]),
        Row(
            "a chain of failures",
            (0..<3).map {
                Failure(.outage, "s\($0)", 2 + $0..<10, onset: 1 + $0, cause: cause($0))
            },
            [], ["pager": "2+s0 3~s0 4+s2 10-s0 10-s2"]),
        Row(
            "the same outage after its end", [api, Failure(.outage, "api", 12..<14, onset: 11)], [],
            ["pager": "2+api 10-api 12+api 14-api"]),
    ]

    private static let routing = [
        Row(
            "two teams", [api, proxy], [],
            ["api": "2+api 10-api", "proxy": "2+proxy 11-proxy", "warnings": ""]),
        Row(
            "a silence of the first member", [api, route("shop", 5..<12, onset: 1)],
            [.silence(#"{service="api"}"#, 0..<30)],
            ["pager": "5+shop 12-shop", "chat": "5+shop 12-shop"]),
        Row(
            "a silence of all that ends", [api, proxy], [.silence(#"{severity="page"}"#, 0..<5)],
            ["pager": "5+api 11-api", "chat": "5+api 11-api"]),
        Row(
            "one reminder for all members", [api, proxy, slow], [.remind(after: 6)],
            ["chat": "2+api 11~api 14-api"]),
        Row(
            "two nodes that end it at once both resolve it",
            [api, Failure(.slow, "api", 4..<10, onset: 1)],
            [.lag], ["chat": "2+api 11-api 11?api"]),
    ]

    private static let errors = [
        Row(
            "an error that began with it", [api], [.error("db", at: 3, first: 1)],
            ["chat": "2+api 10-api", "warnings": "3!db", "hook": "2+api 3!db 10-api"]),
        Row(
            "a later error", [api], [.error("api", at: 7, first: 6)],
            ["chat": "2+api 7!api 10-api"]),
        Row(
            "an error of a silenced incident", [api],
            [.silence(#"{severity="page"}"#, 0..<30), .error("api", at: 3, first: 1)],
            ["chat": "3!api"]),
    ]

    private static let ofUsers = [
        Row(
            "an alert of the failing service", [api, Failure(.own, "api", 3..<12, onset: 2)], [],
            ["pager": "2+api 3~api 12-api", "chat": "2+api 3+api 10-api 12-api"]),
        Row(
            "an alert that fires before its outage",
            [Failure(.own, "api", 1..<10, onset: 1), api, proxy], [],
            ["pager": "1+api 2~api 11-api", "chat": "1+api 2+api 10-api 11-api"]),
        Row(
            "an alert of another service at the same time",
            [api, Failure(.own, "mail", 2..<5, onset: 1, cause: "disk")], [],
            ["pager": "2+api 2+mail 5-mail 10-api"]),
        Row(
            "a later alert without a cause", [api, Failure(.own, "api", 8..<9, onset: 7)], [],
            ["pager": "2+api 8+api 9-api 10-api"]),
        Row(
            "an alert two minutes after an outage without a cause",
            [Failure(.outage, "api", 2..<10, onset: 1), Failure(.own, "api", 4..<12, onset: 3)], [],
            ["pager": "2+api 4+api 10-api 12-api"]),
        Row(
            "an alert whose window has the outage's start",
            [api, Failure(.own, "api", 5..<9, onset: 3)], [], ["pager": "2+api 5~api 10-api"]),
        Row(
            "an alert whose window begins after the outage",
            [api, Failure(.own, "api", 8..<9, onset: 4)], [],
            ["pager": "2+api 8+api 9-api 10-api"]),
        Row(
            "a later alert with the outage's cause",
            [api, Failure(.own, "api", 8..<9, onset: 7, cause: "disk")], [],
            ["pager": "2+api 8~api 10-api"]),
        Row(
            "a lasting alert hides no outage",
            [
                Failure(.own, "api", 1..<19, onset: 0, cause: "disk"),
                Failure(.outage, "api", 6..<10, onset: 5, cause: "disk"),
            ], [], ["pager": "1+api 6+api 10-api 19-api"]),
        Row(
            "an alert hides no error", [Failure(.own, "api", 2..<5, onset: 1)],
            [.error("api", at: 3, first: 1)], ["chat": "2+api 3!api 5-api"]),
    ]

    /// Each step begins with the stored state, as after a restart or a failover.
    @Test(arguments: joining + separate + routing + errors + ofUsers)
    func `the failures give the expected notifications`(row: Row) async throws {
        var world = try IncidentWorld(row.failures, row.steps)
        try await world.pass(until: 20)
        let found = row.expected.keys.map { ($0, world.log(of: $0)) }
        #expect(Dictionary(uniqueKeysWithValues: found) == row.expected)
    }

    @Test func `a message names the members and causes that its receiver may see`() async throws {
        var world = try IncidentWorld([Self.proxy, Self.api, Self.route("api", 2..<9, onset: 1)])
        try await world.pass(until: 2)
        let all = try #require(world.sent["chat"]?.first?.notice)
        let own = try #require(world.sent["api"]?.first?.notice)
        #expect(all.notes == ["Also: Outage proxy (20 %); Route api GET /x (100 %)"])
        #expect(own.notes == ["Also: Route api GET /x (100 %)"])
        #expect(all.causeQuery?.members.count == 2 && own.causeQuery?.members.count == 1)
        #expect(all.link == own.link && all.link.hasPrefix("/#/incidents/"))
    }

    @Test func `a pager gets the text of a user's alert under the key of its incident`()
        async throws
    {
        var world = try IncidentWorld([Self.api, Failure(.own, "api", 3..<9, onset: 2)])
        try await world.pass(until: 3)
        let notices = world.sent["pager", default: []].map(\.notice)
        #expect(notices.map(\.summary) == [nil, "its own text"])
        #expect(Set(notices.map(\.incidentKey)).count == 1 && Set(notices.map(\.link)).count == 1)
    }

    @Test func `a late member shows its newest value until it resolves`() {
        var alert = Alert(labels: Labels(), annotations: [], value: 0.5, activeAt: 1)
        alert.state = .firing
        alert.membership = IncidentMembership(id: "a", onset: nil, noticedAt: 1, value: 1)
        alert.missingSince = 3
        var member = IncidentMember(alert: alert)
        #expect(member.shownValue == 1)
        member.alert.valueAt = 2
        #expect(member.shownValue == 0.5)
        member.alert.state = .resolved
        #expect(member.shownValue == 1)
    }

    @Test func `a first message on which another group relies is not withdrawn`() async throws {
        var world = try IncidentWorld(
            [Self.api, Self.slow], [.silence(#"{severity="page"}"#, 3..<9)])
        try await world.pass(until: 3)
        let first = try #require(world.sent["chat"]?.first?.notice)
        #expect(try world.withdrawal(of: first, to: "chat").remaining.isEmpty)
        try await world.pass(until: 4)
        #expect(try world.withdrawal(of: first, to: "chat").remaining == [first])
    }

    @Test func `an outage that keeps reaching services has ten incidents, and all close`()
        async throws
    {
        let failures = (0..<13).map {
            Failure(.outage, "s\($0)", 3 * $0 + 2..<42, onset: 3 * $0 + 1, cause: Self.cause($0))
        }
        var world = try IncidentWorld(failures)
        try await world.pass(until: 43)
        let ids = Set(world.sent["pager", default: []].map(\.notice.link))
        #expect(ids.count { $0.contains("/incidents/") } == 10)
        let log = world.log(of: "pager")
        #expect(log.count { $0 == "+" } == log.count { $0 == "-" })
    }
}
