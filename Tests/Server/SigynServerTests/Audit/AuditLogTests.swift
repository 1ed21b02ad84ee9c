import HTTPTypes
import LogModel
import LogStorage
import TenantData
import Testing

@testable import SigynServer

/// scripts/test/sharing has the tests that need a whole server.
@Suite struct AuditLogTests {
    @Test func `a change that cannot be recorded is not made`() async throws {
        let harness = try RouteHarness("audit: {enabled: true}")
        // Rules are stored in the catalog, which a closed store of the audit log does not affect.
        let other = try RouteHarness()
        try other.services.store.close()
        harness.context.audit.attach(other.services.store)
        let group = "{name: g, rules: [{alert: A, expr: vector(1)}]}"
        let response = await harness.send(.post, "/loki/api/v1/rules/space", headers: ["Content-Type": "application/yaml"], body: group)
        #expect(response.status == 503 && response.text.contains("audit log"))
        #expect(await harness.send(.post, "/sigyn/api/v1/delete?query=%7Ba%3D%22b%22%7D&start=0&end=1").status == 503)
        #expect(await harness.get("/loki/api/v1/rules").status == 404)
        #expect(await harness.get("/loki/api/v1/delete").text.hasPrefix("[]"))
        #expect(await harness.get("/loki/api/v1/labels").status == 200)
    }

    @Test(arguments: [
        (#"{app="a}"} |= "x\"y" != `z`"#, #"{app="a}"} |= "…" != "…""#),
        (#"{app="a"} | line_format "{{.x}}" |= "y""#, #"{app="a"} | line_format "…" |= "…""#),
        (#"{app="a"} | uid=4711 | took >= 1.5s # kim"#, #"{app="a"} | uid==… | took>=…"#), (#"{app!="a"}"#, #"{app!="a"}"#),
        ("alice", "…"), (#"{app="a"} |= "open"#, "…"), (#"{app="a" |= "kim""#, "…"), (#"{app="a"} |= kim"#, "…"),
    ])
    func `redaction keeps only the strings of selectors`(query: String, redacted: String) {
        #expect(QueryRedaction.redacted(query) == redacted)
    }

    @Test func `no typo leaves a search term in the audit log`() {
        let query = Array(#"sum(rate({app="shop"} |= "kim" | json | user=`kim` /* kim */ | id in ({app="db"} |= "kim") [1m])) # kim"#)
        for place in query.indices {
            for replacement in ["", "\"", "`", "{", "}", "\\", "#", "\n"] {
                let typed = String(query[..<place]) + replacement + String(query[(place + 1)...])
                #expect(!QueryRedaction.redacted(typed).contains("kim"), "\(typed)")
            }
        }
    }

    @Test(
        arguments: [
            ("192.0.2.1", "198.51.100.7", "192.0.2.1"), ("10.0.0.1", nil, "10.0.0.1"), ("10.0.0.1", "198.51.100.7", "198.51.100.7"),
            ("10.0.0.1", "203.0.113.9, 198.51.100.7, 10.0.0.2", "198.51.100.7"), ("::ffff:10.0.0.1", "198.51.100.7:4711", "198.51.100.7"),
            ("fd00::1", "[2001:db8::1]:4711", "2001:db8::1"), ("10.0.0.1", "198.51.100.7, unknown", "10.0.0.1"),
            ("10.0.0.1", "", "10.0.0.1"),
            ("::ffff:192.0.2.1", nil, "192.0.2.1"), ("10.0.0.1", "10.0.0.3, 10.0.0.2", "10.0.0.3"),
        ] as [(String, String?, String)])
    func `only trusted proxies can forward an address`(peer: String, header: String?, client: String) {
        #expect(TrustedProxies(["10.0.0.0/8", "fd00::/8"]).client(peer: peer, forwardedFor: header) == client)
    }

    @Test(arguments: [40, 20_000])
    func `merged refusals are true of every request, and bounded`(requests: Int) {
        var floods = RefusalFloods()
        var sent: [AuditRecord] = []
        var written: [AuditRecord] = []
        for number in 0..<requests {
            var record = AuditRecord(.refusal)
            record.status = 401
            record.address = "192.0.2.\(number % 2)"
            record.tenants = ["t\(number % 3)"]
            record.claims.user = requests > 100 ? "user\(number)" : ""
            sent.append(record)
            if let first = floods.add(record, at: 0) { written.append(first) }
        }
        written += floods.takeSummaries(at: 0, includesOpen: true)
        func counts(_ records: [AuditRecord], by key: (AuditRecord) -> String) -> [String: Int] {
            Dictionary(records.map { (key($0), $0.count) }, uniquingKeysWith: +)
        }
        #expect(counts(written) { $0.address } == counts(sent) { $0.address })
        #expect(requests > 100 || counts(written) { "\($0.address)\($0.tenants)" } == counts(sent) { "\($0.address)\($0.tenants)" })
        #expect(written.allSatisfy { $0.count == 1 || $0.claims.user.isEmpty })
        #expect(written.count <= (requests > 100 ? 3000 : 12))
    }
}
