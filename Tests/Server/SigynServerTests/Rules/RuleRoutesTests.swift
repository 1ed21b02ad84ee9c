import HTTPTypes
import LogModel
import TestSupport
import Testing

@testable import Ruler
@testable import ServerConfig
@testable import SigynServer

@Suite struct RuleRoutesTests {
    private static let yaml = ["Content-Type": "application/yaml"]
    private static let group = "name: g1\nrules:\n- {alert: A1, expr: 'sum(count_over_time({app=\"x\"}[1m])) > 1'}\n"

    @Test(arguments: ["/loki/api/v1/rules", "/api/prom/rules"]) func `a ruler without rules`(prefix: String) async throws {
        let harness = try RouteHarness()
        for (path, text) in [("", "no rule groups found\n"), ("/ns", "no rule groups found\n"), ("/ns/group", "group does not exist\n")] {
            let answer = await harness.get(prefix + path)
            #expect(answer.status == 404 && answer.text == text, "\(path)")
        }
        #expect(await harness.send(.delete, prefix + "/ns").text == "group namespace does not exist\n")
        #expect(await harness.send(.delete, prefix + "/ns/group").status == 202)
        #expect(await harness.send(.post, prefix).status == 405)
        #expect(await harness.get(prefix + "/").text == "404 page not found\n")
    }

    @Test func `a group is set, listed, replaced and deleted, and there after a restart`() async throws {
        let harness = try RouteHarness()
        let set = await harness.send(.post, "/loki/api/v1/rules/n%C3%BC%20s", headers: Self.yaml, body: Self.group)
        #expect(set.status == 202 && set.text == "{\"status\":\"success\",\"data\":null,\"errorType\":\"\",\"error\":\"\"}")
        let answer = await harness.get("/api/prom/rules/n%C3%BC%20s/g1")
        #expect(answer.contentType == "application/yaml")
        #expect(answer.text == "name: g1\nrules:\n    - alert: A1\n      expr: sum(count_over_time({app=\"x\"}[1m])) > 1\n")
        await harness.services.ruler.stop()
        try harness.reopen()
        #expect(await harness.get("/loki/api/v1/rules").text.hasPrefix("nü s:\n    - name: g1\n"))
        #expect(await harness.get("/prometheus/api/v1/rules").text.contains("\"file\":\"nü s\""))
        #expect(await harness.send(.post, "/loki/api/v1/rules/n%C3%BC%20s", headers: Self.yaml, body: "{\"name\":\"g1\"}").status == 202)
        #expect(await harness.get("/loki/api/v1/rules/n%C3%BC%20s/g1").text == "name: g1\nrules: []\n")
        #expect(await harness.send(.delete, "/loki/api/v1/rules/n%C3%BC%20s").status == 202)
        #expect(await harness.get("/loki/api/v1/rules").status == 404)
    }

    @Test func `mistakes, forms and slashes`() async throws {
        let harness = try RouteHarness()
        let wrong = await harness.send(.post, "/loki/api/v1/rules/n", headers: Self.yaml, body: "name: g\nrules:\n- {alert: A, expr: up}\n")
        #expect(wrong.status == 400 && wrong.text.hasPrefix("could not parse expression for alert 'A' in group 'g': parse error"))
        #expect(wrong.text.hasSuffix("(group \"g\", rule 1 \"A\", line 3)\n"))
        let form = await harness.send(
            .post, "/loki/api/v1/rules/n", headers: ["Content-Type": "application/x-www-form-urlencoded"], body: Self.group)
        #expect(form.status == 400 && form.text.hasPrefix("group 0: Groupname must not be empty"))
        #expect(await harness.send(.post, "/loki/api/v1/rules/a%2Fb", headers: Self.yaml, body: Self.group).status == 405)
        #expect(await harness.get("/loki/api/v1/rules/a%2Fb").text == "group does not exist\n")
        #expect(await harness.send(.post, "/loki/api/v1/rules/%2541", headers: Self.yaml, body: Self.group).status == 202)
        #expect(await harness.get("/loki/api/v1/rules/A").status == 200)
    }

    @Test func `limits of rules and groups, and rules switched off`() async throws {
        let harness = try RouteHarness("limits: {ruler_max_rules_per_rule_group: 1, ruler_max_rule_groups_per_tenant: 1}")
        let two = Self.group + "- {alert: A2, expr: 'vector(1)'}\n"
        let many = await harness.send(.post, "/loki/api/v1/rules/n", headers: Self.yaml, body: two)
        #expect(many.text == "per-user rules per rule group limit (limit: 1 actual: 2) exceeded\n")
        #expect(await harness.send(.post, "/loki/api/v1/rules/n", headers: Self.yaml, body: Self.group).status == 202)
        let second = await harness.send(.post, "/loki/api/v1/rules/other", headers: Self.yaml, body: Self.group)
        #expect(second.status == 400 && second.text == "per-user rule groups limit (limit: 1 actual: 2) exceeded\n")
        let off = try RouteHarness("ruler: {enable_api: false}")
        for path in [
            "/loki/api/v1/rules", "/loki/api/v1/rules/a", "/loki/api/v1/rules/a/b", "/prometheus/api/v1/rules", "/prometheus/api/v1/alerts",
        ] {
            #expect(await off.get(path).text == "404 page not found\n", "\(path)")
        }
    }

    @Test func `a tenant above its limit of groups keeps and edits them`() async throws {
        let folder = TemporaryFolder()
        let overrides = folder.write("overrides.yaml", "overrides: {fake: {ruler_max_rule_groups_per_tenant: 3}}")
        let harness = try RouteHarness("limits: {ruler_max_rule_groups_per_tenant: 1, per_tenant_override_config: '\(overrides)'}")
        func set(_ namespace: String) async -> Int {
            await harness.send(.post, "/loki/api/v1/rules/\(namespace)", headers: Self.yaml, body: Self.group).status
        }
        let statuses = await withTaskGroup(of: Int.self) { tasks in
            for number in 0..<6 {
                tasks.addTask { await harness.send(.post, "/loki/api/v1/rules/n\(number)", headers: Self.yaml, body: Self.group).status }
            }
            return await tasks.reduce(into: [Int]()) { $0.append($1) }
        }
        #expect(statuses.sorted() == [202, 202, 202, 400, 400, 400])
        _ = folder.write("overrides.yaml", "overrides: {}")
        harness.tenants.poll()
        await harness.services.ruler.stop()
        try harness.reopen()
        let kept = harness.services.ruler.list(RuleView("fake", restriction: nil)).map(\.name)
        #expect(kept.count == 3)
        for namespace in kept { #expect(await set(namespace) == 202) }
        #expect(await set("new") == 400)
        await harness.services.ruler.stop()
    }

    @Test func `a silence is edited by its ID, within its tenant`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        func post(id: String, shop: String = "north", comment: String, tenant: String = "a") async -> (status: Int, id: String) {
            let answer = await harness.send(
                .post, "/sigyn/api/v1/silences", headers: ["X-Scope-OrgID": tenant, "Content-Type": "application/json"],
                body: #"{"id": "\#(id)", "matchers": "{shop=\"\#(shop)\"}", "duration": "2h", "comment": "\#(comment)"}"#)
            return (answer.status, answer.status == 200 ? String(answer.text.split(separator: "\"")[3]) : "")
        }
        func listed() async throws -> [String] {
            let json = try JSONValue(parsing: await harness.get("/sigyn/api/v1/silences", tenant: "a").text)
            return (json["silences"]?.array ?? []).map { "\($0["comment"]?.string ?? "") \($0["status"]?["state"]?.string ?? "")" }
        }
        let id = await post(id: "", comment: "first").id
        #expect(await post(id: id, comment: "second").id == id)
        #expect(await post(id: id, comment: "foreign", tenant: "b").status == 404)
        #expect(await post(id: "unknown", comment: "unknown").status == 404)
        #expect(try await listed() == ["second active"])
        let replacement = await post(id: id, shop: "south", comment: "third")
        #expect(replacement.status == 200 && replacement.id != id)
        await harness.services.ruler.stop()
        try harness.reopen()
        #expect(try await listed() == ["third active", "second expired"])
    }

    @Test func `no tenant sees, changes or counts another's rules`() async throws {
        let harness = try RouteHarness("auth_enabled: true\nquery: {multi_tenant_queries_enabled: true}")
        let mine = Self.yaml.merging(["X-Scope-OrgID": "a"]) { $1 }
        #expect(await harness.send(.post, "/loki/api/v1/rules/n", headers: mine, body: Self.group).status == 202)
        for path in ["/loki/api/v1/rules", "/loki/api/v1/rules/n", "/loki/api/v1/rules/n/g1", "/prometheus/api/v1/rules"] {
            #expect(await harness.get(path, tenant: "a").text.contains("A1"), "\(path)")
            for other in ["b", "A", "a-b"] { #expect(!(await harness.get(path, tenant: other).text.contains("A1")), "\(path)") }
            #expect(await harness.get(path, tenant: "a|b").status >= 400, "\(path)")
        }
        #expect(await harness.send(.delete, "/loki/api/v1/rules/n", headers: ["X-Scope-OrgID": "b"]).status == 404)
        #expect(await harness.send(.delete, "/loki/api/v1/rules/n/g1", headers: ["X-Scope-OrgID": "b"]).status == 202)
        #expect(await harness.get("/loki/api/v1/rules/n/g1", tenant: "a").status == 200)
    }

    @Test func `no tenant sees or expires another's silences`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        let path = "/sigyn/api/v1/silences"
        let created = await harness.send(
            .post, path, headers: ["X-Scope-OrgID": "a", "Content-Type": "application/json"],
            body: #"{"matchers": "{shop=\"north\"}", "duration": "2h", "comment": "deploying"}"#)
        try #require(created.status == 200)
        let id = created.text.split(separator: "\"")[3]
        #expect(!(await harness.get(path, tenant: "b").text.contains("deploying")))
        #expect(await harness.send(.delete, "\(path)/\(id)", headers: ["X-Scope-OrgID": "b"]).status == 404)
        #expect(await harness.get(path, tenant: "a").text.contains(#""state":"active""#))
        #expect(await harness.send(.delete, "\(path)/\(id)", headers: ["X-Scope-OrgID": "a"]).status == 204)
    }

    @Test func `no tenant sees or tests another's receivers`() async throws {
        let folder = TemporaryFolder()
        let file = folder.write("receivers.yaml", "chats:\n- {name: ops, url: 'http://127.0.0.1:1/hook', tenants: [a]}\n")
        let harness = try RouteHarness("auth_enabled: true\nruler: {receivers_file: '\(file)'}")
        let path = "/sigyn/api/v1/receivers"
        #expect(await harness.get(path, tenant: "a").text.contains("ops"))
        #expect(await harness.get(path, tenant: "b").text == #"{"receivers":[]}"#)
        #expect(await harness.send(.post, path + "/ops/test", headers: ["X-Scope-OrgID": "b"]).status == 404)
    }

    @Test func `what is no tenant is refused in Loki's words`() async throws {
        let harness = try RouteHarness("auth_enabled: true")
        for tenant in ["a|b", "a/b", String(repeating: "a", count: 151)] {
            let management = await harness.get("/loki/api/v1/rules", tenant: tenant)
            #expect(management.status == 500 && management.text.contains("\"errorType\":\"server_error\",\"error\":\"no org id\""))
            #expect(management.contentType == "text/plain; charset=utf-8")
            let state = await harness.get("/prometheus/api/v1/alerts", tenant: tenant)
            #expect(state.status == (tenant == "a|b" ? 400 : 500))
            #expect(state.text.contains(tenant == "a|b" ? "too many org ids found" : "no valid org id found"))
        }
    }

    @Test func `files of rules are read again, and a wrong one stops only itself`() async throws {
        let folder = TemporaryFolder()
        let file = "groups:\n- name: g\n  rules:\n  - {alert: FromFile, expr: 'vector(1)'}\n"
        _ = folder.write("one.yaml", file)
        _ = folder.write("wrong.yaml", "groups:\n- name: g\n  rules:\n  - {alert: X, expr: up}\n")
        _ = folder.write("one.test.yaml", "rules: [one.yaml]")
        let harness = try RouteHarness("ruler: {directory: '\(folder.path)', poll_interval: 100ms}")
        #expect(await harness.get("/loki/api/v1/rules").text.contains("one.yaml:\n"))
        #expect(await harness.get("/metrics").text.contains("sigyn_rule_files_wrong 1\n"))
        let refused = await harness.send(.post, "/loki/api/v1/rules/one.yaml", headers: Self.yaml, body: Self.group)
        #expect(refused.status == 400 && refused.text.contains("ruler.directory"))
        _ = folder.write("wrong.yaml", "groups:\n- name: g\n  rules:\n  - {alert: Mended, expr: 'vector(1)'}\n")
        try await eventuallyAsync { await harness.get("/loki/api/v1/rules").text.contains("Mended") }
        _ = folder.write("one.yaml", "nonsense")
        try await eventuallyAsync { await harness.get("/metrics").text.contains("sigyn_rule_files_wrong 1\n") }
        #expect(await harness.get("/loki/api/v1/rules").text.contains("FromFile"))
        await harness.services.ruler.stop()
    }
}
