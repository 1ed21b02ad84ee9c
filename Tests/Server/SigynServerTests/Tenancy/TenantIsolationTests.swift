import HTTPTypes
import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import SigynServer

/// No route shows, changes or counts what belongs to another tenant. Every route of the route table has a row here: a new one without a
/// row fails the first test.
@Suite struct TenantIsolationTests {
    /// A request whose answer holds `shows` for the tenant that has the data, and must not for any other.
    struct Row: Sendable {
        var method = HTTPRequest.Method.get
        /// Of the route table.
        var route: String
        var target: String
        var shows: String
        /// Whether `a|b` is answered, with what both have.
        var isForSeveral = true
    }

    private static let range = "start=0&end=4000000000"

    private static let rows = [
        Row(route: "/loki/api/v1/query_range", target: "/loki/api/v1/query_range?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret line"),
        Row(
            route: "/loki/api/v1/query",
            target: "/loki/api/v1/query?query=sum%20by%20(app)%20(count_over_time(%7Bapp%3D~%22.%2B%22%7D%5B1h%5D))", shows: "secret-app"),
        Row(route: "/prometheus/api/v1/query", target: "/prometheus/api/v1/query?query=load", shows: "secret-host"),
        Row(route: "/api/prom/query", target: "/api/prom/query?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret line"),
        Row(route: "/loki/api/v1/delete", target: "/loki/api/v1/delete", shows: "secret-deletion", isForSeveral: false),
        Row(
            route: "/sigyn/api/v1/delete/count", target: "/sigyn/api/v1/delete/count?query=%7Bapp%3D~%22.%2B%22%7D&\(range)",
            shows: "\"lines\":6", isForSeveral: false),
        Row(route: "/loki/api/v1/labels", target: "/loki/api/v1/labels", shows: "secret_label"),
        Row(route: "/loki/api/v1/label", target: "/loki/api/v1/label", shows: "secret_label"),
        Row(route: "/api/prom/label", target: "/api/prom/label", shows: "secret_label"),
        Row(route: "/loki/api/v1/label/*/values", target: "/loki/api/v1/label/app/values", shows: "secret-app"),
        Row(route: "/api/prom/label/*/values", target: "/api/prom/label/app/values", shows: "secret-app"),
        Row(route: "/loki/api/v1/series", target: "/loki/api/v1/series?match%5B%5D=%7Bapp%3D~%22.%2B%22%7D", shows: "secret-app"),
        Row(route: "/api/prom/series", target: "/api/prom/series?match%5B%5D=%7Bapp%3D~%22.%2B%22%7D", shows: "secret-app"),
        Row(route: "/loki/api/v1/index/stats", target: "/loki/api/v1/index/stats?query=%7Bapp%3D~%22.%2B%22%7D", shows: "\"streams\":2"),
        Row(route: "/loki/api/v1/index/volume", target: "/loki/api/v1/index/volume?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret-app"),
        Row(
            route: "/loki/api/v1/index/volume_range", target: "/loki/api/v1/index/volume_range?query=%7Bapp%3D~%22.%2B%22%7D&step=1h",
            shows: "secret-app"),
        Row(route: "/loki/api/v1/detected_labels", target: "/loki/api/v1/detected_labels", shows: "secret_label"),
        Row(
            route: "/loki/api/v1/detected_fields", target: "/loki/api/v1/detected_fields?query=%7Bapp%3D~%22.%2B%22%7D",
            shows: "secret_field"),
        Row(
            route: "/loki/api/v1/detected_field/*/values",
            target: "/loki/api/v1/detected_field/secret_field/values?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret-value"),
        Row(route: "/loki/api/v1/patterns", target: "/loki/api/v1/patterns?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret"),
        Row(
            route: "/loki/api/v1/compare",
            target: "/loki/api/v1/compare?query=%7Bapp%3D%22plain%22%7D&base_query=%7Bapp%3D~%22.%2B%22%7D",
            shows: "\"baseLines\":3,"),
        Row(
            route: "/sigyn/api/v1/counts",
            target: "/sigyn/api/v1/counts?kind=top&field=app&query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret-app"),
        Row(route: "/sigyn/api/v1/stats", target: "/sigyn/api/v1/stats?query=%7C+stats+count()+by+app", shows: "secret-app"),
        Row(route: "/sigyn/api/v1/patterns", target: "/sigyn/api/v1/patterns?query=%7Bapp%3D~%22.%2B%22%7D", shows: "secret"),
        Row(
            route: "/sigyn/api/v1/backtest",
            target: "/sigyn/api/v1/backtest?since=5s&group="
                + URLEscape.escaped("{name: g, interval: 1s, rules: [{alert: A, expr: 'count_over_time({app=~`.+`}[1h] offset -1m)'}]}"),
            shows: "secret-app", isForSeveral: false),
        Row(
            route: "/sigyn/api/v1/rules/blindness", target: "/sigyn/api/v1/rules/blindness?query=%7Bapp%3D%22secret-app%22%7D%7Cx%3E1",
            shows: "has the field x"),
        // Only where the field is a stream label does no parser follow the selector.
        Row(route: "/sigyn/api/v1/translate", target: "/sigyn/api/v1/translate?diagnose=true&query=app%3Dsekret-app", shows: "secret-app"),
        Row(
            route: "/sigyn/api/v1/ingest_rules/preview",
            target: "/sigyn/api/v1/ingest_rules/preview?action=drop&selector=%7Bapp%3D~%22.%2B%22%7D", shows: "secret line",
            isForSeveral: false),
        Row(route: "/loki/api/v1/drilldown-limits", target: "/loki/api/v1/drilldown-limits", shows: "\"max_query_series\":77"),
        Row(route: "/config/tenant/v1/limits", target: "/config/tenant/v1/limits", shows: "max_query_series: 77", isForSeveral: false),
    ]

    /// Routes that need no tenant: nothing that they show belongs to one.
    private static let withoutTenant: Set<String> = [
        "/sigyn/api/v1/admin/receivers", "/sigyn/api/v1/admin/receivers/*", "/sigyn/api/v1/admin/receivers/*/test",
        "/ready", "/metrics", "/config", "/loki/api/v1/status/buildinfo", "/flush", "/loki/api/v1/format_query", "/services", "/log_level",
        "/ring", "/distributor/ring", "/ingester/ring", "/compactor/ring", "/ruler/ring", "/scheduler/ring", "/indexgateway/ring",
        "/memberlist", "/", "/ui/*", "/ui/*/*", "/explore", "/sigyn/api/v1/session", "/sigyn/api/v1/sign-on",
        "/sigyn/api/v1/users", "/sigyn/api/v1/users/*", "/sigyn/api/v1/users/*/reset",
        "/sigyn/api/v1/users/*/sessions", "/sigyn/api/v1/tokens", "/sigyn/api/v1/tokens/*",
        "/sigyn/api/v1/users/*/disable", "/sigyn/api/v1/users/*/enable", "/sigyn/api/v1/tokens/*/previous",
        "/sigyn/api/v1/tokens/*/rotate", "/sigyn/api/v1/setup", "/sigyn/api/v1/password",
        "/sigyn/api/v1/sign-on/authorize", "/sigyn/api/v1/sign-on/device", "/sigyn/api/v1/sign-on/token", "/sigyn/api/v1/sign-on/sign-out",
        "/elasticsearch", "/elasticsearch/", "/elasticsearch/*", "/elasticsearch/*/*", "/elasticsearch/*/*/*",
    ]

    /// Routes that cover the tenants that a credential has. UsageTests, RunningQueryTests and RejectionTests show that they cover no others.
    private static let ofAnyTenants: Set<String> = [
        "/sigyn/api/v1/usage", "/sigyn/api/v1/usage/patterns", "/sigyn/api/v1/usage/unqueried", "/sigyn/api/v1/queries",
        "/sigyn/api/v1/queries/*", "/sigyn/api/v1/rejections", "/sigyn/api/v1/pending_destruction",
        // scripts/test/health/test_senders.py shows it for these.
        "/sigyn/api/v1/agent_report", "/sigyn/api/v1/agents", "/sigyn/api/v1/agents/*", "/sigyn/api/v1/services",
    ]

    private static let bulk = "{\"index\":{\"_index\":\"planted\"}}\n{\"message\":\"planted\"}\n"

    /// Routes that store, each with a body: tested by what the others then see.
    private static let storing: [(route: String, type: String, body: String)] = [
        ("/loki/api/v1/push", "application/json", #"{"streams":[{"stream":{"app":"planted"},"values":[["NOW","planted"]]}]}"#),
        (
            "/api/prom/push", "application/json",
            #"{"streams":[{"labels":"{app=\"planted\"}","entries":[{"ts":"2026-08-20T10:00:00Z","line":"planted"}]}]}"#
        ),
        (
            "/otlp/v1/logs", "application/json",
            #"{"resourceLogs":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"planted"}}]},"scopeLogs":[{"logRecords":[{"timeUnixNano":"NOW","body":{"stringValue":"planted"}}]}]}]}"#
        ),
        ("/sigyn/api/v1/push", "text/plain", "planted"),
        ("/elasticsearch/_bulk", "application/x-ndjson", bulk),
        ("/elasticsearch/_bulk/", "application/x-ndjson", bulk),
        ("/elasticsearch/*/_bulk", "application/x-ndjson", bulk),
        ("/elasticsearch/*/_bulk/", "application/x-ndjson", bulk),
        ("/elasticsearch/*/*/_bulk", "application/x-ndjson", bulk),
        ("/elasticsearch/*/_doc", "application/json", #"{"service.name":"planted"}"#),
        ("/elasticsearch/*/_doc/", "application/json", #"{"service.name":"planted"}"#),
        ("/elasticsearch/*/_doc/*", "application/json", #"{"service.name":"planted"}"#),
        ("/elasticsearch/*/_create/*", "application/json", #"{"service.name":"planted"}"#),
    ]

    /// Answered alike for everyone, whatever the tenant has.
    private static let withoutData: Set<String> = [
        "/loki/api/v1/tail", "/api/prom/tail", "/loki/api/v1/cache/generation_numbers",
    ]

    /// Of these RuleRoutesTests and SavedSearchTests show that each tenant has its own.
    private static let ofRules: Set<String> = [
        "/sigyn/api/v1/alerts", "/sigyn/api/v1/alerts/count", "/sigyn/api/v1/alerts/rule",
        "/sigyn/api/v1/dashboards", "/sigyn/api/v1/dashboards/*",
        "/loki/api/v1/rules", "/loki/api/v1/rules/*", "/loki/api/v1/rules/*/*", "/api/prom/rules", "/api/prom/rules/*",
        "/api/prom/rules/*/*", "/sigyn/api/v1/recommended_rules", "/sigyn/api/v1/errors/notifications",
        "/prometheus/api/v1/rules", "/prometheus/api/v1/alerts", "/sigyn/api/v1/silences", "/sigyn/api/v1/silences/*",
        "/sigyn/api/v1/receivers/route",
        "/sigyn/api/v1/receivers", "/sigyn/api/v1/receivers/*/test", "/sigyn/api/v1/searches", "/sigyn/api/v1/searches/*",
    ]

    private let folder = TemporaryFolder()

    private func harness(_ more: String = "") throws -> RouteHarness {
        let overrides = folder.write("overrides.yaml", "overrides:\n  b: {max_query_series: 77}\n")
        return try RouteHarness(
            "auth_enabled: true\nlimits: {per_tenant_override_config: '\(overrides)', reject_old_samples: false}\n\(more)")
    }

    /// `b` has a secret stream and another, `a` has one.
    private func fill(_ harness: RouteHarness, hasSeries: Bool = true) async throws {
        #expect(await harness.push([["app": "plain"]], line: "nothing=here", tenant: "a").status == 204)
        for _ in 0..<3 {
            #expect(
                await harness.push(
                    [["app": "secret-app", "secret_label": "x"], ["app": "plain"]], line: "secret line secret_field=secret-value",
                    tenant: "b"
                ).status == 204)
        }
        if hasSeries {
            #expect(await harness.push([["__metric__": "load", "host": "secret-host"]], line: "value=1", tenant: "b").status == 204)
        }
        let deletion = "/loki/api/v1/delete?query=%7Bapp%3D%22secret-deletion%22%7D&start=1000000000"
        #expect(await harness.send(.post, deletion, headers: ["X-Scope-OrgID": "b"]).status == 204)
    }

    @Test func `every route of the table has its row`() {
        let covered = Set(Self.rows.map(\.route)).union(Self.storing.map(\.route)).union(Self.withoutTenant).union(Self.withoutData)
            // The export is streamed, so LogqExportTests checks it over a connection.
            .union(Self.ofRules).union(["/sigyn/api/v1/export"])
            // test_error_tracking.py shows that each tenant has its own errors.
            .union(["/sigyn/api/v1/errors", "/sigyn/api/v1/errors/resolution"])
            // test_error_groups.py shows the same for these.
            .union(["/sigyn/api/v1/errors/group", "/sigyn/api/v1/errors/occurrence", "/sigyn/api/v1/errors/mute"])
            // test_services.py shows that each tenant has its own services, seen errors and settings.
            .union(["/sigyn/api/v1/services/health", "/sigyn/api/v1/services/deployments", "/sigyn/api/v1/errors/seen"])
            .union(["/sigyn/api/v1/volume_settings", "/sigyn/api/v1/retention"])
            .union(["/sigyn/api/v1/ingest_rules", "/sigyn/api/v1/ingest_rules/applied/*"])
            // test_causes.py shows that another tenant has no such rule.
            .union(["/sigyn/api/v1/alerts/cause"])
            // test_shared_incidents.py shows that another tenant has no such incident.
            .union(["/sigyn/api/v1/incidents", "/sigyn/api/v1/incidents/*"])
            // test_rewrites.py shows that previews and redactions reach only the tenant's own entries.
            .union(["/sigyn/api/v1/redact", "/sigyn/api/v1/redact/preview", "/sigyn/api/v1/ingest_rules/by_age"])
            // DeleteRoutesTests shows that tenants delete only their own entries.
            .union(["/sigyn/api/v1/delete"]).union(Self.ofAnyTenants)
        #expect(Set(RouteTable.all.map(\.path)).subtracting(covered) == [])
        #expect(covered.subtracting(RouteTable.all.map(\.path)) == [])
        for route in RouteTable.all {
            #expect(route.access.takesTenants != Self.withoutTenant.contains(route.path), "\(route.path)")
            #expect((route.access == .anyTenants) == Self.ofAnyTenants.contains(route.path), "\(route.path)")
        }
    }

    @Test(arguments: [false, true])
    func `no route shows another tenant's data, from the head or from segments, also when it was just asked for`(isFlushed: Bool)
        async throws
    {
        let harness = try harness()
        try await fill(harness)
        if isFlushed { #expect(await harness.send(.post, "/flush").status == 204) }
        for row in Self.rows {
            // The owner first: what it was answered may lie in a cache.
            let own = await harness.send(row.method, row.target, headers: ["X-Scope-OrgID": "b"])
            #expect(own.status == 200 && own.text.contains(row.shows), "\(row.route) as its owner: \(own.status) \(own.text)")
            for other in ["a", "c", "B", "b.", "b-a"] {
                let answer = await harness.send(row.method, row.target, headers: ["X-Scope-OrgID": other])
                #expect(answer.status == 200 && !answer.text.contains("secret"), "\(row.route) as \(other): \(answer.text)")
                #expect(!answer.text.contains(row.shows), "\(row.route) as \(other): \(answer.text)")
            }
        }
    }

    @Test func `a matcher on the tenant's label opens no door`() async throws {
        for isOn in [false, true] {
            let harness = try harness("query: {multi_tenant_queries_enabled: \(isOn)}")
            try await fill(harness)
            for selector in ["%7B__tenant_id__%3D%22b%22%7D", "%7Bapp%3D~%22.%2B%22%2C__tenant_id__%3D~%22a%7Cb%22%7D"] {
                let answer = await harness.get("/loki/api/v1/query_range?query=\(selector)", tenant: "a")
                #expect(!answer.text.contains("secret"), "\(answer.text)")
            }
            #expect(!(await harness.get("/loki/api/v1/label/__tenant_id__/values", tenant: "a").text.contains("\"b\"")))
        }
    }

    @Test func `several tenants are refused while the feature is off, and for what can have but one`() async throws {
        let off = try harness()
        let on = try harness("query: {multi_tenant_queries_enabled: true}")
        try await fill(off)
        try await fill(on)
        for row in Self.rows {
            let refused = await off.send(row.method, row.target, headers: ["X-Scope-OrgID": "a|b"])
            #expect(refused.status == 400 && refused.text == "multiple org IDs present\n", "\(row.route): \(refused.text)")
            let answer = await on.send(row.method, row.target, headers: ["X-Scope-OrgID": "a|b"])
            if row.isForSeveral {
                #expect(answer.status == 200, "\(row.route): \(answer.text)")
                #expect(!(await on.send(row.method, row.target, headers: ["X-Scope-OrgID": "a|c"]).text.contains("secret")), "\(row.route)")
            } else {
                #expect(answer.status == 400 && answer.text == "multiple org IDs present\n", "\(row.route): \(answer.text)")
            }
        }
        for push in Self.storing {
            let answer = await on.send(.post, push.route, headers: ["X-Scope-OrgID": "a|b", "Content-Type": push.type], body: push.body)
            #expect(answer.status == 400 && answer.text.contains("multiple org IDs present"), "\(push.route)")
        }
    }

    @Test func `no tenant is 401 on every route that needs one`() async throws {
        let harness = try harness()
        for route in RouteTable.all where route.access == .tenant {
            let path = route.path.split(separator: "*", omittingEmptySubsequences: false).joined(separator: "x")
            let answer = await harness.send(route.methods[0], path)
            #expect(answer.status == 401 && answer.text == "no org id\n", "\(path): \(answer.text)")
            #expect(answer.contentType == "text/plain; charset=utf-8", "\(path)")
        }
    }

    @Test func `what is pushed belongs to the one who pushed it`() async throws {
        for push in Self.storing {
            let harness = try harness()
            let body = push.body.split(separator: "NOW", omittingEmptySubsequences: false).joined(separator: "\(WallClock.system.now())")
            let target = push.route + "?app=planted"
            let answer = await harness.send(.post, target, headers: ["X-Scope-OrgID": "a", "Content-Type": push.type], body: body)
            #expect([200, 201, 204].contains(answer.status), "\(push.route): \(answer.text)")
            #expect(await harness.get("/loki/api/v1/series?\(Self.range)", tenant: "a").text.contains("planted"), "\(push.route)")
            for other in ["b", "fake", "A"] {
                #expect(!(await harness.get("/loki/api/v1/series?\(Self.range)", tenant: other).text.contains("planted")), "\(push.route)")
            }
        }
    }

    @Test func `each segment on disk holds one tenant`() async throws {
        let harness = try harness()
        try await fill(harness, hasSeries: false)
        #expect(await harness.send(.post, "/flush").status == 204)
        // Two tenants of one day: two segments, where a shared one would do.
        #expect(await harness.get("/metrics").text.contains("sigyn_segments 2\n"))
    }

    @Test func `what one tenant uses up, another still has`() async throws {
        let harness = try RouteHarness(
            "auth_enabled: true\nlimits: {ingestion_rate_mb: 0.0000001, ingestion_burst_size_mb: 0.0001, max_global_streams_per_user: 1}")
        #expect(await harness.push([["app": "x"]], line: String(repeating: "x", count: 90), tenant: "a").status == 204)
        #expect(await harness.push([["app": "x"]], line: String(repeating: "x", count: 90), tenant: "a").status == 429)
        #expect(await harness.push([["app": "y"]], line: String(repeating: "x", count: 90), tenant: "b").status == 204)
    }
}
