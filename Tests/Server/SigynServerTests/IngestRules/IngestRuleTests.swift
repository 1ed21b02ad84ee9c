import HTTPTypes
import LogModel
import LokiAPI
import TestSupport
import Testing

@testable import ServerConfig
@testable import SigynServer

@Suite struct IngestRuleTests {
    private static let card = "4111111111111111"
    private static let cards = "{name: cards, action: redact, presets: card_number}"

    private static func rules(_ rules: String..., limits: String = "") -> String {
        "overrides:\n  a: {\(limits)ingest_rules: [\(rules.joined(separator: ", "))]}\n"
    }

    @Test(arguments: [
        #"{app="shop"}"#, #"{app="other"}"#, #"{service_name="shop"} |= "GET" != "pay""#, #"{app="shop"} |> "GET <_> 200""#,
        #"{app="shop"} | detected_level="error""#, #"{app="shop"} | pod="p" |~ "(?i)get""#, #"{app="shop"} | json | status >= 500"#,
        #"{app="shop"} | logfmt | took > 1s"#, #"{app="shop"} | json | level != "error""#,
        #"{service_name=~".+"} | search "(?i)get" | search not "(?i)pay""#, #"{app="shop"} | search "^p$""#,
        #"{app="shop"} | autoparse | search status>=500 or took>1s"#, #"{app="shop"} | autoparse | search pod="p" | search not status=200"#,
        #"{app="shop"} | search detected_level="error" or "healthz""#,
    ])
    func `a drop rule removes what its selector returns as a query`(selector: String) async throws {
        let server = try RuleServer(Self.rules("{name: r, action: drop, selector: '\(selector)'}"))
        let lines = ["GET /healthz 200", "GET /pay 500", #"{"status":502,"level":"error"}"#, #"{"status":200}"#, "took=2s", "took=never"]
        for tenant in ["a", "b"] { #expect(await server.push(lines, metadata: #""pod":"p""#, tenant: tenant).status == 204) }
        let selected = try await server.lines(selector + #" | __error__="""#, tenant: "b")
        #expect(try await server.lines() == lines.sorted().filter { !selected.contains($0) })
        #expect(await server.counter("lines", rule: "r") ?? 0 == selected.count)
    }

    @Test func `a sample keeps traces whole and stores its rate, and a retry counts once`() async throws {
        let server = try RuleServer(
            Self.rules(
                #"{name: errors, action: sample, selector: '{app="shop"} |= "error"', rate: 1}"#,
                #"{name: r, action: sample, selector: '{app="shop"}', rate: 0.25, by: trace}"#, Self.cards))
        let lines = (0..<200).map { "trace=t\($0 / 2) n=\($0) \(Self.card)" }
        for _ in 0..<2 { #expect(await server.push(lines + ["error"]).status == 204) }
        let kept = try await server.lines(#"{app="shop"} | ingest_sample_rate="0.25""#)
        let traces = Dictionary(grouping: kept) { $0.prefix { $0 != " " } }
        #expect((12...38).contains(traces.count) && traces.values.allSatisfy { $0.count == 2 })
        #expect(kept.allSatisfy { $0.hasSuffix("[REDACTED]") })
        #expect(try await server.lines() == ["error"] + kept)
    }

    @Test func `dropped lines use no quota, and a rejected push is not counted`() async throws {
        let rule = #"{name: r, action: drop, selector: '{app="shop"} |= "noise"'}"#
        let limits = "daily_ingestion_quota: 1KiB, ingestion_rate_mb: 0.001, ingestion_burst_size_mb: 0.001, "
        let server = try RuleServer(Self.rules(rule, limits: limits))
        let noise = (100..<400).map { "noise \($0)" }
        #expect(await server.push(noise + ["kept"]).status == 204)
        #expect(await server.push(noise + [String(repeating: "x", count: 2000)]).status == 429)
        #expect(await server.counter("lines", rule: "r") == 300)
        #expect(await server.counter("bytes", rule: "r") == 2700)
    }

    @Test func `entries that redaction makes equal all stay, and duplicates still count once`() async throws {
        let server = try RuleServer(Self.rules(Self.cards, limits: "keep_duplicate_entries: false, "))
        for _ in 0..<2 { #expect(await server.push([Self.card, "5500000000000004", Self.card, "x", "x"], step: 0).status == 204) }
        #expect(try await server.lines().sorted() == ["[REDACTED]", "[REDACTED]", "x"])
    }

    @Test func `repeated lines all stay among lines that redaction makes equal`() async throws {
        let server = try RuleServer(Self.rules(Self.cards, limits: "keep_duplicate_entries: true, "))
        let sent = ["x", Self.card, "5500000000000004", "x", "y", "x", "z"]
        for _ in 0..<2 { #expect(await server.push(sent, step: 0).status == 204) }
        let query = URLEscape.escaped(#"{app="shop"}"#)
        let response = await server.harness.get("/loki/api/v1/query_range?direction=forward&query=" + query, tenant: "a")
        let values = try #require(try JSONValue(parsing: response.text)["data"]?["result"]?[0]?["values"]?.array)
        #expect(values.compactMap { $0[1]?.string } == ["x", "[REDACTED]", "y", "z", "[REDACTED]", "x", "x"])
    }

    @Test func `a tenant's rules add to the default ones, and a failing parser does not exempt a line`() async throws {
        let rule = #"{name: mail, action: redact, presets: email, replacement: MAIL, selector: '{service_name="shop"} | json'}"#
        let server = try RuleServer("defaults: {ingest_rules: [\(Self.cards)]}\n" + Self.rules(rule))
        for tenant in ["a", "b"] { #expect(await server.push(["\(Self.card) a@example.com"], tenant: tenant).status == 204) }
        #expect(try await server.lines() == ["[REDACTED] MAIL"])
        #expect(try await server.lines(tenant: "b") == ["[REDACTED] a@example.com"])
    }

    @Test func `a line is redacted before it is truncated`() async throws {
        let server = try RuleServer(Self.rules(Self.cards, limits: "max_line_size: 16, max_line_size_truncate: true, "))
        #expect(await server.push(["paid \(Self.card)"]).status == 204)
        #expect(try await server.lines() == ["paid [REDACTED]"])
    }

    @Test func `the error about an undecodable push gives the reason and quotes nothing`() async throws {
        let server = try RuleServer(Self.rules(Self.cards))
        let card = Self.card
        let pushes = [
            ("/loki/api/v1/push", #"{"streams":[{"stream":{"a":"b"},"lines":["\#(card)"]}]}"#, "unknown keys instead of `values`"),
            ("/loki/api/v1/push", #"{"streams":[{"labels":"{\#(card)}","entries":[{}]}]}"#, "couldn't parse labels"),
            ("/otlp/v1/logs", #"{"resourceLogs":"\#(card)"}"#, "invalid OTLP JSON"),
            ("/elasticsearch/_bulk", #"{"\#(card)":{}}"#, "invalid action on line 1"),
            ("/sigyn/api/v1/push?app=shop", "\n", "has no lines"), ("/sigyn/api/v1/push?_\(card)=x", "x", "invalid parameter"),
        ]
        for (path, body, reason) in pushes {
            let response = await server.harness.send(
                .post, path, headers: ["Content-Type": "application/json", "X-Scope-OrgID": "a"], body: body)
            #expect(response.status == 400 && response.text.contains(reason) && !response.text.contains("1111"), "\(response.text)")
        }
        #expect(!UnquotedError.text("a new error: \(card)").contains(card))
    }

    private static let invalidRules = [
        ("{name: r, action: redact, expression: '('}", "expression is invalid"), ("{name: r, action: redact}", "needs presets"),
        ("{name: r, action: redact, presets: [cards]}", "card_number"), ("{name: r, action: redcat, presets: all}", "redcat"),
        ("{name: r, action: redact, preset: all}", "did you mean `presets`"), ("{action: redact, presets: all}", "name is missing"),
        ("{name: r, action: redact, presets: all, selector: '{app'}", "selector is invalid"),
        ("{name: r, action: redact, presets: all, selector: '{a=\"b\"} | decolorize'}", "only filters"),
        ("{name: r, action: redact, presets: all, replacement: '\"'}", "without quotes"),
        ("{name: r, action: redact, presets: all, hash_key_file: /missing/key}", "cannot be read"), ("\(cards), \(cards)", "duplicate"),
    ]

    @Test func `an invalid redaction rule stops the start, and after a reload the tenant's pushes`() async throws {
        let server = try RuleServer("overrides: {}")
        for (rule, problem) in Self.invalidRules {
            let error = #expect(throws: ConfigError.self) { try OverridesFile.parse(Self.rules(rule), name: "f", over: Config()) }
            #expect(error?.description.contains(problem) == true, "\(rule): \(String(describing: error))")
            server.reload(Self.rules(rule))
            #expect(await server.push([Self.card]).status == 503, "\(rule)")
            #expect(await server.push(["other"], tenant: "b").status == 204)
        }
        server.reload(Self.rules(Self.cards))
        #expect(await server.push([Self.card]).status == 204)
        #expect(try await server.lines() == ["[REDACTED]"])
        #expect(throws: ConfigError.self) { try RuleServer(Self.rules(Self.invalidRules[0].0)) }
    }

    @Test func `only a redaction rule that is not in effect stops pushes`() async throws {
        let server = try RuleServer(Self.rules(Self.cards))
        let mail = "{name: mail, action: redact, presets: email}"
        let files = [
            (Self.rules(Self.cards, "{name: r, action: drop}"), [204, 204]), ("", [204, 204]),
            (Self.rules(Self.cards, limits: "max_line_size: x, "), [204, 204]),
            (Self.rules(Self.cards, mail, limits: "max_line_size: x, "), [503, 204]),
            ("overrides: {b: {ingestion_rules: [\(mail)]}}", [204, 503]), ("overrides: {b: {filters: [\(mail)]}}", [204, 503]),
            ("default: {ingest_rules: [\(mail)]}", [503, 503]), ("overrides: {ingest_rules: [\(mail)]}", [503, 503]),
            (Self.rules(Self.cards) + "]", [503, 503]), ("]", [204, 204]),
        ]
        for (file, statuses) in files {
            server.reload(file)
            #expect(await [server.push([Self.card]).status, server.push(["x"], tenant: "b").status] == statuses, "\(file)")
        }
        #expect(try await server.lines() == ["[REDACTED]"])
    }

    @Test func `pushes resume when a missing key file appears`() async throws {
        let server = try RuleServer("overrides: {}")
        server.reload(Self.rules("{name: r, action: redact, presets: all, hash_key_file: '\(server.folder.path)/key'}"))
        #expect(await server.push([Self.card]).status == 503)
        _ = server.folder.write("key", "0123456789abcdef\n")
        server.harness.tenants.poll()
        #expect(await server.push(["ann@example.com"]).status == 204)
        #expect(try await server.lines() == ["[hash:9f70eb4f1d9f0194]"])
    }
}
