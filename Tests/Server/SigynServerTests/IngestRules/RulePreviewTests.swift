import LogModel
import TestSupport
import Testing

@testable import LogStorage
@testable import SigynServer

@Suite struct RulePreviewTests {
    private static let lines = (100..<200).map { $0 % 2 == 0 ? "it's ${x} é trace=t\($0)" : "mail to user\($0)@example.com" }

    @Test(arguments: [
        ["action": "drop", "selector": #"{app="shop"} |= "it's ${x} é""#],
        ["action": "sample", "selector": #"{app="shop"} | logfmt | trace != """#, "rate": "0.5", "by": "other, trace"],
        ["action": "redact", "presets": "email,jwt", "expression": #"'s \$"#],
        ["action": "redact", "selector": #"{app="shop"} | json"#, "presets": "email"],
    ])
    func `a preview predicts what its rule then does`(parameters: [String: String]) async throws {
        let server = try RuleServer("overrides: {}")
        #expect(await server.push(Self.lines).status == 204)
        let response = await server.preview(parameters)
        try #require(response.status == 200, "\(response.text)")
        let preview = try JSONValue(parsing: response.text)
        #expect(try await server.lines() == Self.lines.sorted())

        let rule = try #require(preview["rule"]?.string)
        server.reload("defaults:\n  ingest_rules:\n    " + rule.replacing("\n", with: "\n    "))
        #expect(await server.push(Self.lines, tenant: "b").status == 204)
        let stored = try await server.lines(tenant: "b")
        let affected = try #require(await server.counter("lines", rule: "preview"))
        #expect(affected > 10 && preview["affectedLines"]?.integer == Int64(affected))
        #expect(preview["saved"]?["lines"]?.integer == Int64(Self.lines.count - stored.count))
        #expect(preview["saved"]?["bytes"]?.integer == Int64(Self.lines.joined().utf8.count - stored.joined().utf8.count))
        let examples = try #require(preview["examples"]?.array)
        #expect(examples.count == 10 && examples.compactMap { $0["after"]?["line"]?.string }.allSatisfy(stored.contains))
    }

    @Test func `a preview counts all lines, however few it tries`() async throws {
        let server = try RuleServer("overrides: {}")
        #expect(await server.push(Self.lines).status == 204)
        let preview = try JSONValue(parsing: await server.preview(["action": "drop", "selector": #"{app="shop"}"#, "limit": "3"]).text)
        #expect(["selected", "tried", "saved"].map { preview[$0]?["lines"]?.integer } == [100, 3, 100])
    }

    @Test(arguments: ["3", "1000"]) func `a preview has the levels of the lines that would go`(limit: String) async throws {
        let server = try RuleServer("overrides: {}")
        #expect(await server.push((0..<50).map { "level=\($0 == 7 ? "error" : "info") n=\($0)" }).status == 204)
        let preview = try JSONValue(parsing: await server.preview(["action": "drop", "selector": #"{app="shop"}"#, "limit": limit]).text)
        #expect(preview["levels"]?.text == #"{"error":1,"info":49}"#)
    }

    @Test func `a preview sees only what the caller may query, and reads no file`() async throws {
        let folder = TemporaryFolder()
        let digest = CryptoHash.sha256.hexDigest(Array("token".utf8))
        let credentials = folder.write(
            "credentials.yaml",
            "credentials: [{token: t, token_sha256: \(digest), rights: [read, push], tenants: [a], selectors: ['{app=\"shop\"}']}]")
        let server = try RuleServer(
            "overrides: {a: {blocked_queries: [{pattern: '{app=\"blocked\"}'}]}}", more: "auth: {credentials_file: '\(credentials)'}")
        for app in ["shop", "hidden"] {
            var columns = EntryColumns()
            columns.append(time: WallClock.system.now() - .nanosecondsPerSecond, line: "\(app) a@example.com")
            let entries = PushedEntries([StreamBatch(labels: Labels([Label("app", app), Label("service_name", app)]), entries: columns)])
            try await server.harness.services.store.append(entries, tenant: "a")
        }
        let rule = ["action": "redact", "presets": "email", "hash_key_file": "/missing/key"]
        let signedIn = ["Authorization": "Bearer token"]
        #expect(await server.preview(rule).status == 401)
        let response = await server.preview(rule, headers: signedIn).text
        #expect(response.contains("shop [hash:") && response.contains(#""selected":{"lines":1,"#) && !response.contains("hidden"))
        #expect(
            await server.preview(["action": "drop", "selector": #"{app="blocked"}"#], headers: signedIn).text.contains("blocked by policy"))
        #expect(await server.preview(["action": "sample", "selector": #"{app="shop"}"#], headers: signedIn).status == 400)
    }
}
