import HTTPTypes
import LogCatalog
import LogModel
import LokiAPI
import Testing

@testable import ServerConfig
@testable import SigynServer

/// scripts/test/sharing/test_searches.py has credentials, the audit log, clusters, backups and moves.
@Suite struct SavedSearchTests {
    private struct User {
        let harness: RouteHarness
        var tenant = "a"
        var policy: String?
        var route = "/sigyn/api/v1/searches"

        func send(_ method: HTTPRequest.Method, _ path: String = "", body: String = "") async -> RouteHarness.Answer {
            var headers = ["X-Scope-OrgID": tenant, "Content-Type": "application/json"]
            headers["X-Prom-Label-Policy"] = policy.map { "\(tenant):" + URLEscape.escaped($0) }
            return await harness.send(method, route + path, headers: headers, body: body)
        }

        /// Returns the ID.
        @discardableResult
        func save(_ name: String, _ query: String) async throws -> String {
            let response = await send(.post, body: JSONValue.members([("name", .text(name)), ("query", .text(query))]).text)
            try #require(response.status == 200, "\(response.text)")
            return try #require(try JSONValue(parsing: response.text)["id"]?.string)
        }

        func list(_ member: String) async throws -> [String] {
            try #require(try JSONValue(parsing: await send(.get).text).object?.first?.value.array).compactMap { $0[member]?.string }
        }
    }

    @Test func `a tenant's searches are replaced by name, and survive a restart`() async throws {
        let harness = try RouteHarness("auth_enabled: true\nruler: {enable_api: false}")
        let user = User(harness: harness)
        let other = User(harness: harness, tenant: "b")
        let id = try await user.save("slow", "took>1s")
        let gone = try await user.save("gone", "x")
        #expect(try await user.save("slow", "took>2s \u{0}é") == id)
        #expect(await user.send(.post, body: #"{"name":"All","query":"","view":{"columns":"a,b"}}"#).status == 200)
        #expect(await other.send(.delete, "/" + id).status == 404)
        #expect(await user.send(.delete, "/" + gone).status == 204)
        #expect(await user.send(.delete, "/" + gone).status == 404)
        try harness.reopen()
        #expect(try await user.list("query") == ["", "took>2s \u{0}é"])
        #expect(await user.send(.get).text.contains(#""view":{"columns":"a,b"}"#))
        #expect(try await other.list("name") == [])
        #expect(await User(harness: harness, tenant: "a|b").send(.get).status == 400)
    }

    @Test func `a restricted caller neither sees nor replaces what may quote other streams`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        let admin = User(harness: harness)
        let shop = User(harness: harness, policy: #"{app="shop"}"#)
        let auth = User(harness: harness, policy: #"{app="auth"}"#)
        let hidden = try await admin.save("errors", "password=hunter2")
        let shared = try await admin.save("of shop", #"sum(rate({app="shop"} |= "x" [1m]))"#)
        try await admin.save("joined", #"{app="shop"} | id in ({app="auth"} | json)"#)
        try await auth.save("errors", "of auth")
        let own = try await shop.save("errors", "of shop")
        #expect(try await shop.list("id") == [own, shared])
        #expect(await shop.send(.delete, "/" + hidden).status == 404)
        #expect(await shop.send(.delete, "/" + shared).status == 403)
        #expect(try await admin.list("name") == ["errors", "errors", "errors", "joined", "of shop"])
        #expect(await shop.send(.delete, "/" + own).status == 204)
    }

    @Test func `invalid and excess searches are rejected`() async throws {
        let user = User(harness: try RouteHarness("auth_enabled: true"), policy: #"{app="shop"}"#)
        let long = String(repeating: "x", count: 201)
        let invalid = [
            "", "[]", #"{"name":"a"}"#, #"{"name":" ","query":""}"#, #"{"name":"a\n","query":""}"#, #"{"name":"\#(long)","query":""}"#,
            #"{"name":"a","query":"","view":{"a":1}}"#, #"{"name":"a","query":"\#(String(repeating: long, count: 41))"}"#,
            String(repeating: "[", count: 8000),
        ]
        for body in invalid { #expect(await user.send(.post, body: body).status == 400, "\(body.prefix(50))") }
        for number in 0..<100 { try await user.save("\(number)", "") }
        #expect(await user.send(.post, body: #"{"name":"100","query":""}"#).text.contains("at most 100"))
        try await user.save("99", "can still be replaced")
    }

    @Test func `dashboards are stored apart from searches, under the same rules, and lose no concurrent change`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        let admin = User(harness: harness, route: "/sigyn/api/v1/dashboards")
        let shop = User(harness: harness, policy: #"{app="shop"}"#, route: admin.route)
        func body(_ name: String, _ queries: [String], replaces: String = "") -> String {
            let panels = queries.map { JSONValue.members([("title", .text("t")), ("query", .text($0))]) }
            return JSONValue.members([("name", .text(name)), ("panels", .array(panels)), ("replaces", .text(replaces))]).text
        }
        try await User(harness: harness).save("ours", "a search of the same name")
        let first = try JSONValue(parsing: await admin.send(.post, body: body("ours", ["x"])).text)
        let updated = try #require(first["updated"]?.string)
        #expect(await admin.send(.post, body: body("ours", [])).status == 409)
        #expect(await admin.send(.post, body: body("ours", [#"{app="shop"}"#, "secret"], replaces: updated)).status == 200)
        #expect(await admin.send(.post, body: body("ours", ["late"], replaces: updated)).status == 409)
        #expect(await admin.send(.post, body: body("of shop", [#"{app="shop"}"#])).status == 200)
        let invalid = [
            #"{"name":"a"}"#, #"{"name":"a","panels":[{"title":"t"}]}"#, #"{"name":"a","panels":[{"title":"t","query":1}]}"#,
            #"{"name":"a","panels":[{"title":"t","query":"a","query":"b"}]}"#, body("a", Array(repeating: "", count: 31)),
        ]
        for body in invalid { #expect(await admin.send(.post, body: body).status == 400, "\(body)") }
        try harness.reopen()
        #expect(try await admin.list("name") == ["of shop", "ours"])
        #expect(await admin.send(.get).text.contains(#"{"title":"t","query":"secret"}"#))
        #expect(try await shop.list("name") == ["of shop"])
        #expect(try await User(harness: harness, tenant: "b", route: admin.route).list("name") == [])
        #expect(await admin.send(.delete, "/" + (try #require(first["id"]?.string))).status == 204)
        #expect(try await User(harness: harness).list("name") == ["ours"])
    }

    @Test func `a corrupt search is reported, and can be deleted`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        let user = User(harness: harness)
        let id = try await user.save("slow", "took>1s")
        do {
            let catalog = try SQLiteCatalog(path: harness.context.loaded.config.storage.directory + "/catalog.sqlite")
            var change = RuleChange()
            for (key, body) in try catalog.rules().bodies(of: .savedSearch) {
                change.records.set(key, to: body.replacing("1s", with: "2s"))
            }
            guard case .done = catalog.commit(change) else { throw CancellationError() }
        }
        try harness.reopen()
        #expect(try await user.list("query") == [])
        #expect(await user.send(.get).text.contains("cannot read the saved search \(id)"))
        #expect(await user.send(.delete, "/" + id).status == 204)
        #expect(await user.send(.get).text == #"{"searches":[],"warnings":[]}"#)
    }
}
