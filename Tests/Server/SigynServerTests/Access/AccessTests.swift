import HTTPTypes
import LogModel
import TestSupport
import Testing

@testable import ServerSupport
@testable import SigynServer

/// Who may do what, through the route table.
@Suite struct AccessTests {
    private let folder = TemporaryFolder()

    private static func digest(_ token: String) -> String {
        CryptoHash.sha256.hexDigest(Array(token.utf8))
    }

    /// Tokens are named like their credentials.
    private func harness(_ credentials: [(name: String, rights: String, tenants: String)], settings: String = "") throws -> RouteHarness {
        let lines = credentials.map { credential in
            let digest = Self.digest(credential.name)
            return
                "  - {token: \(credential.name), token_sha256: \(digest), rights: [\(credential.rights)], tenants: [\(credential.tenants)]}\n"
        }
        let path = folder.write("credentials.yaml", "credentials:\n" + lines.joined())
        return try RouteHarness("auth_enabled: true\nauth: {credentials_file: \(path)\(settings)}\n")
    }

    private func status(_ harness: RouteHarness, _ method: HTTPRequest.Method, _ path: String, _ token: String?, tenant: String? = nil)
        async -> Int
    {
        var headers: [String: String] = [:]
        headers["Authorization"] = token.map { "Bearer \($0)" }
        headers["X-Scope-OrgID"] = tenant
        return await harness.send(method, path, headers: headers).status
    }

    /// What each route needs; a route that is not here fails the test, so that nobody forgets to think about it.
    private static let needs: [String: Requirement] = [
        "/": .nothing, "/ui/*": .nothing, "/ui/*/*": .nothing,
        "/ready": .ready, "/metrics": .metrics, "/config": .admin, "/flush": .admin, "/loki/api/v1/status/buildinfo": .credential,
        "/loki/api/v1/push": .push, "/api/prom/push": .push, "/otlp/v1/logs": .push, "/config/tenant/v1/limits": .read,
        "/sigyn/api/v1/agent_report": .push, "/sigyn/api/v1/agents": .read, "/sigyn/api/v1/agents/*": .admin,
        "/sigyn/api/v1/services": .read, "/sigyn/api/v1/services/health": .read, "/sigyn/api/v1/services/deployments": .read,
        "/sigyn/api/v1/errors/seen": .read, "/sigyn/api/v1/volume_settings": .admin, "/sigyn/api/v1/retention": .admin,
        "/sigyn/api/v1/ingest_rules": .admin, "/sigyn/api/v1/ingest_rules/applied/*": .admin,
        "/sigyn/api/v1/push": .push, "/sigyn/api/v1/rejections": .read, "/elasticsearch/_bulk": .push, "/elasticsearch/*/_bulk": .push,
        "/elasticsearch": .push, "/elasticsearch/": .push, "/elasticsearch/*": .push, "/elasticsearch/*/*": .push,
        "/elasticsearch/*/*/*": .push, "/elasticsearch/_bulk/": .push, "/elasticsearch/*/_bulk/": .push, "/elasticsearch/*/*/_bulk": .push,
        "/elasticsearch/*/_doc": .push, "/elasticsearch/*/_doc/": .push, "/elasticsearch/*/_doc/*": .push,
        "/elasticsearch/*/_create/*": .push,
        "/loki/api/v1/query_range": .read, "/loki/api/v1/query": .read, "/loki/api/v1/format_query": .read, "/loki/api/v1/tail": .read,
        "/loki/api/v1/labels": .read, "/loki/api/v1/label": .read, "/api/prom/label": .read, "/loki/api/v1/label/*/values": .read,
        "/api/prom/label/*/values": .read, "/loki/api/v1/series": .read, "/api/prom/series": .read, "/loki/api/v1/index/stats": .read,
        "/loki/api/v1/index/volume": .read, "/loki/api/v1/index/volume_range": .read, "/loki/api/v1/detected_labels": .read,
        "/loki/api/v1/detected_fields": .read, "/loki/api/v1/detected_field/*/values": .read, "/loki/api/v1/patterns": .read,
        "/loki/api/v1/drilldown-limits": .read, "/loki/api/v1/compare": .read,
        "/loki/api/v1/delete": .admin, "/api/prom/query": .read, "/api/prom/tail": .read, "/services": .admin,
        "/log_level": .admin, "/memberlist": .admin, "/loki/api/v1/cache/generation_numbers": .admin, "/ring": .admin,
        "/distributor/ring": .admin, "/ingester/ring": .admin, "/compactor/ring": .admin, "/ruler/ring": .admin,
        "/scheduler/ring": .admin, "/indexgateway/ring": .admin, "/loki/api/v1/rules": .read, "/loki/api/v1/rules/*": .read,
        "/loki/api/v1/rules/*/*": .read, "/api/prom/rules": .read, "/api/prom/rules/*": .read, "/api/prom/rules/*/*": .read,
        "/prometheus/api/v1/rules": .read, "/prometheus/api/v1/alerts": .read, "/explore": .nothing, "/sigyn/api/v1/silences": .read,
        "/sigyn/api/v1/silences/*": .read, "/sigyn/api/v1/receivers": .read, "/sigyn/api/v1/receivers/*/test": .read,
        "/sigyn/api/v1/receivers/route": .read, "/sigyn/api/v1/admin/receivers": .management,
        "/sigyn/api/v1/admin/receivers/*": .management, "/sigyn/api/v1/admin/receivers/*/test": .management,
        "/sigyn/api/v1/counts": .read,
        "/sigyn/api/v1/translate": .read, "/sigyn/api/v1/searches": .read, "/sigyn/api/v1/searches/*": .read,
        "/sigyn/api/v1/ingest_rules/preview": .read, "/sigyn/api/v1/errors": .read, "/sigyn/api/v1/errors/resolution": .read,
        "/sigyn/api/v1/errors/group": .read, "/sigyn/api/v1/errors/occurrence": .read, "/sigyn/api/v1/errors/mute": .read,
        "/sigyn/api/v1/rules/blindness": .read, "/prometheus/api/v1/query": .read, "/sigyn/api/v1/alerts": .read,
        "/sigyn/api/v1/alerts/cause": .read, "/sigyn/api/v1/incidents": .read, "/sigyn/api/v1/incidents/*": .read,
        "/sigyn/api/v1/alerts/count": .read, "/sigyn/api/v1/alerts/rule": .read, "/sigyn/api/v1/recommended_rules": .read,
        "/sigyn/api/v1/errors/notifications": .read,
        "/sigyn/api/v1/export": .read, "/sigyn/api/v1/patterns": .read, "/sigyn/api/v1/backtest": .read,
        "/sigyn/api/v1/stats": .read, "/sigyn/api/v1/dashboards": .read, "/sigyn/api/v1/dashboards/*": .read,
        "/sigyn/api/v1/session": .credential, "/sigyn/api/v1/delete": .admin, "/sigyn/api/v1/delete/count": .admin,
        "/sigyn/api/v1/pending_destruction": .admin,
        "/sigyn/api/v1/redact": .admin, "/sigyn/api/v1/redact/preview": .admin, "/sigyn/api/v1/ingest_rules/by_age": .admin,
        "/sigyn/api/v1/usage": .read, "/sigyn/api/v1/usage/patterns": .read, "/sigyn/api/v1/usage/unqueried": .read,
        "/sigyn/api/v1/queries": .read, "/sigyn/api/v1/queries/*": .read, "/sigyn/api/v1/sign-on": .nothing,
        "/sigyn/api/v1/sign-on/authorize": .nothing, "/sigyn/api/v1/sign-on/device": .nothing, "/sigyn/api/v1/sign-on/token": .nothing,
        "/sigyn/api/v1/sign-on/sign-out": .nothing,
        "/sigyn/api/v1/users": .management, "/sigyn/api/v1/users/*": .management, "/sigyn/api/v1/users/*/reset": .management,
        "/sigyn/api/v1/users/*/sessions": .management, "/sigyn/api/v1/tokens": .management, "/sigyn/api/v1/tokens/*": .management,
        "/sigyn/api/v1/users/*/disable": .management, "/sigyn/api/v1/users/*/enable": .management,
        "/sigyn/api/v1/tokens/*/previous": .management,
        "/sigyn/api/v1/tokens/*/rotate": .management, "/sigyn/api/v1/setup": .link, "/sigyn/api/v1/password": .credential,
    ]

    @Test func `every route has a right that it needs, and refuses without it`() async throws {
        let harness = try harness([
            ("pusher", "push", "a"), ("reader", "read", "a"), ("scraper", "metrics", "a"), ("writer", "rules", "a"),
            ("boss", "admin", "\"*\""),
        ])
        for route in harness.routes.routes {
            let requirement = try #require(Self.needs[route.path], "\(route.path) is not in the table of this test")
            #expect(route.requirement == requirement, "\(route.path)")
            let path = route.path.split(separator: "*", omittingEmptySubsequences: false).joined(separator: "x")
            for method in route.methods {
                let open = [.nothing, .ready].contains(requirement)
                #expect((await status(harness, method, path, nil, tenant: "a") == 401) == !open, "\(method) \(path)")
                #expect((await status(harness, method, path, "wrong", tenant: "a") == 401) == !open, "\(method) \(path)")
                if requirement == .link {
                    #expect(await status(harness, method, path, "boss") == 401, "\(method) \(path)")
                    continue
                }
                let allowed: [String: [Requirement]] = [
                    "pusher": [.nothing, .ready, .credential, .push], "reader": [.nothing, .ready, .credential, .read],
                    "scraper": [.nothing, .ready, .credential, .metrics], "writer": [.nothing, .ready, .credential, .rules],
                    "boss": [.nothing, .ready, .credential, .push, .read, .rules, .metrics, .admin, .management],
                ]
                for (token, may) in allowed {
                    let refused = await status(harness, method, path, token, tenant: "a") == 403
                    let changed = [
                        "/rules/", "/recommended", "/alerts/rule", "/silences", "v1/receivers", "/searches", "/dashboards", "/errors/",
                    ]
                    let isOfReaders = path.hasSuffix("/blindness") || path.hasSuffix("/errors/seen")
                    let isChange = method != .get && changed.contains { path.contains($0) } && !isOfReaders
                    let needed = isChange ? .rules : requirement
                    #expect(refused == !may.contains(needed), "\(method) \(path) as \(token)")
                }
            }
        }
        #expect(Set(harness.routes.routes.map(\.path)) == Set(Self.needs.keys))
    }

    @Test func `a credential fixes or restricts the tenant`() async throws {
        let harness = try harness([("one", "push, read", "a"), ("two", "push, read", "\"a\", \"b\""), ("all", "push, read", "\"*\"")])
        let labels = "/loki/api/v1/labels"
        #expect(await status(harness, .get, labels, "one") == 200)
        #expect(await status(harness, .get, labels, "one", tenant: "a") == 200)
        #expect(await status(harness, .get, labels, "one", tenant: "b") == 403)
        #expect(await status(harness, .get, labels, "one", tenant: "a|b") != 200)
        #expect(await status(harness, .get, labels, "two") == 401)
        #expect(await status(harness, .get, labels, "two", tenant: "b") == 200)
        #expect(await status(harness, .get, labels, "two", tenant: "c") == 403)
        #expect(await status(harness, .get, labels, "all", tenant: "zzz") == 200)
        // What one pushes without a header is the tenant's.
        let pushed = await harness.send(
            .post, "/loki/api/v1/push", headers: ["Authorization": "Bearer one", "Content-Type": "application/json"],
            body: "{\"streams\":[{\"stream\":{\"app\":\"x\"},\"values\":[[\"\(WallClock.system.now())\",\"l\"]]}]}")
        #expect(pushed.status == 204)
        func found(_ tenant: String) async -> Bool {
            await harness.send(.get, labels, headers: ["Authorization": "Bearer all", "X-Scope-OrgID": tenant]).text.contains("app")
        }
        #expect(await found("a"))
        #expect(await !found("b"))
    }

    @Test func `an administrator of some tenants is not one of the server`() async throws {
        let harness = try harness([("some", "admin", "a"), ("all", "admin", "\"*\"")])
        for path in ["/config", "/flush"] {
            let method = path == "/flush" ? HTTPRequest.Method.post : .get
            #expect(await status(harness, method, path, "some") == 403)
            #expect(await status(harness, method, path, "all") < 300)
        }
    }

    @Test func `ready and metrics are open or closed as set`() async throws {
        let open = try harness([("t", "metrics", "a")], settings: ", ready_open: true, metrics_open: true")
        #expect(await status(open, .get, "/ready", nil) == 200)
        #expect(await status(open, .get, "/metrics", nil) == 200)
        let closed = try harness([("t", "metrics", "a")], settings: ", ready_open: false")
        #expect(await status(closed, .get, "/ready", nil) == 401)
        #expect(await status(closed, .get, "/ready", "t") == 200)
        #expect(await status(closed, .get, "/metrics", nil) == 401)
        #expect(await status(closed, .get, "/metrics", "t") == 200)
    }

    @Test func `passwords, and what a refusal says`() async throws {
        let hash = try #require(SecretHash.bcrypt("pa:ss", cost: 4))
        let path = folder.write("p.yaml", "credentials: [{user: u, password_bcrypt: '\(hash)', rights: [read]}]")
        let harness = try RouteHarness("auth: {credentials_file: \(path)}\n")
        func answer(_ authorization: String?) async -> RouteHarness.Answer {
            await harness.send(.get, "/loki/api/v1/labels", headers: authorization.map { ["Authorization": $0] } ?? [:])
        }
        let right = await answer("Basic dTpwYTpzcw==")
        #expect(right.status == 200)
        for wrong in [nil, "Basic dTp3cm9uZw==", "Basic bm9ib2R5OnBhOnNz", "Bearer pa:ss", "nonsense"] {
            let refused = await answer(wrong)
            #expect(refused.status == 401)
            #expect(refused.headers[values: .wwwAuthenticate] == ["Basic realm=\"sigyn\", charset=\"UTF-8\"", "Bearer realm=\"sigyn\""])
            #expect(!refused.text.isEmpty && refused.text.hasSuffix("\n"))
        }
        // An unknown user and a wrong password sound the same.
        #expect(await answer("Basic dTp3cm9uZw==").text == (await answer("Basic bm9ib2R5OnBhOnNz").text))
        let push = await harness.send(.post, "/loki/api/v1/push", headers: ["Authorization": "Basic dTpwYTpzcw=="])
        #expect(push.status == 403)
        #expect(push.text == "the credential `u` needs the `push` permission\n")
    }

    @Test func `a token is a password with any name but a user's`() async throws {
        let hash = try #require(SecretHash.bcrypt("pass", cost: 4))
        let entries = [
            "{user: u, password_bcrypt: '\(hash)', rights: [read]}",
            "{token: reader, token_sha256: \(Self.digest("reads")), rights: [read]}",
            "{token: pusher, token_sha256: \(Self.digest("pushes")), rights: [push]}",
            "{token: unset, token_sha256: \(Self.digest("")), rights: [read]}",
        ]
        let path = folder.write("p.yaml", "credentials: [\(entries.joined(separator: ", "))]")
        let harness = try RouteHarness("auth: {credentials_file: \(path)}\n")
        let statuses = [
            "reader:reads": 200, "any:reads": 200, ":reads": 200, "u:pass": 200, "reader:pushes": 403,
            "u:reads": 401, "reader:wrong": 401, "any:pass": 401, "any:": 401,
        ]
        for (pair, status) in statuses {
            let headers = ["Authorization": "Basic " + Base64.encoded(Array(pair.utf8))]
            #expect(await harness.send(.get, "/loki/api/v1/labels", headers: headers).status == status, "\(pair)")
        }
    }

    @Test func `a changed file counts, a wrong one does not`() async throws {
        let harness = try harness([("t", "read", "a")])
        let access = harness.context.access
        #expect(await status(harness, .get, "/loki/api/v1/labels", "t") == 200)
        _ = folder.write("credentials.yaml", "credentials: [nonsense]")
        access.reload(isForced: false)
        #expect(await status(harness, .get, "/loki/api/v1/labels", "t") == 200)
        let digest = CryptoHash.sha256.hexDigest(Array("u".utf8))
        _ = folder.write("credentials.yaml", "credentials: [{token: u, token_sha256: \(digest), rights: [read], tenants: ['*']}]")
        access.reload(isForced: false)
        #expect(await status(harness, .get, "/loki/api/v1/labels", "t", tenant: "a") == 401)
        #expect(await status(harness, .get, "/loki/api/v1/labels", "u", tenant: "a") == 200)
    }

    @Test func `nobody is asked where no file is named`() async throws {
        let harness = try RouteHarness()
        #expect(await harness.send(.get, "/config", headers: ["Authorization": "Basic nonsense"]).status == 200)
    }

    @Test(arguments: [
        ("127.0.0.1:1", true), ("[::1]:1", true), ("localhost:1", true), (":1", false), ("0.0.0.0:1", false), ("10.0.0.1:1", false),
    ])
    func `loopback or not`(address: String, isLoopback: Bool) { #expect(ListenAddress(address)?.isLoopback == isLoopback) }
}
