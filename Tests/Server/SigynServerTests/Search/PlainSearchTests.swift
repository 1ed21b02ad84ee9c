import HTTPTypes
import LogModel
import LogQL
import LogStorage
import LokiAPI
import ServerConfig
import TestSupport
import Testing

@testable import SigynServer

@Suite struct PlainSearchTests {
    private static let trace = "4bf92f3577b34da6a3ce929d0e0e4736"

    private struct Line {
        let service: String
        let text: String
        var metadata: [(name: String, value: JSONValue)] = []
    }

    private static let lines: KeyValuePairs<String, Line> = [
        "json": Line(
            service: "shop", text: #"{"level":"error","msg":"Read timed out","status":502,"req":{"url":"/items/59"},"took":"2s"}"#),
        "ok": Line(
            service: "shop",
            text: #"{"level":"info","msg":"paid \#(trace)","status":200,"req":{"url":"/pay*"},"took":"90ms","tags":["red"]}"#),
        "logfmt": Line(service: "cart", text: #"level=warn msg="upstream reset" status=503 took=soon size=5kb offset=7"#),
        "fatal": Line(service: "cart", text: "level=fatal at (Handler.java:7) see http://wiki a | b"),
        "access": Line(service: "nginx", text: #"::1 - - "GET /pay HTTP/1.1" 500 12 "-" "curl""#, metadata: [("level", .text("debug"))]),
        "docker": Line(
            service: "box", text: #"{"log":"{\"status\":504,\"user\":{\"id\":\"u1\"}}\n","stream":"stdout"}"#,
            metadata: [("level", .text("debug"))]),
        "dockerLogfmt": Line(service: "box", text: #"{"log":"user_id=u2 n=4\n","stream":"stderr"}"#),
        "metadata": Line(service: "auth", text: "signed in", metadata: [("user", .text("Alice")), ("trace_id", .text(trace))]),
        "alice": Line(service: "auth", text: #"alice said "hi\""#),
    ]

    private static let searches: KeyValuePairs<String, String> = [
        "": "json ok logfmt fatal access docker dockerLogfmt metadata alice", "* AND service=auth": "metadata alice",
        "TIMED": "json", #""read timed out" -paid"#: "json", "“timed out”": "json", "*imed*": "json", #""status":502"#: "json",
        "(Handler.java:7)": "fatal", "http://wiki": "fatal", "a | b": "fatal", #""said \"hi\\\"""#: "alice",
        "reset OR timed": "json logfmt", "(reset OR timed) service:cart": "logfmt", "service=cart -(reset OR timed)": "fatal",
        "alice": "metadata alice", "service=auth NOT alice": "", "unknown": "", trace: "ok metadata", trace.uppercased(): "ok metadata",
        "00-\(trace)-00f067aa0ba902b7-01": "ok metadata",
        "status>=500": "json logfmt access docker", "status = 5xx -status=502": "logfmt access docker", "took>1s": "json",
        "service=shop -status>=500": "ok", "status=200 OR status=503": "ok logfmt", "service=shop NOT (status=200 OR status=503)": "json",
        "req.url=/items/*": "json", #"req.url=="/pay*""#: "ok", #"req.url=="/p*""#: "", "path=/pay": "access", "user=*": "metadata",
        "user.id=u1": "docker", "service=box user_id=u2 stream=stderr": "dockerLogfmt", "service=~a.*": "metadata alice",
        "level=error": "json fatal", #"level=="error""#: "json", "level>=warn": "json logfmt fatal", "service=cart level!=error": "logfmt",
        "level=none": "dockerLogfmt metadata alice", #"service=auth -level=="unknown""#: "",
        #"|= "paid""#: "ok", "service=shop | status > 300": "json", #"service=auth !> "signed <_>""#: "alice",
        "size<10kb": "logfmt", "size>0b size<1Gib": "logfmt", "size>5KiB": "", "took>.5s took<1d": "json", "status>5.03e2": "docker",
        "service=cart -status>=500": "fatal", "service=cart -took>1s": "logfmt fatal", "service=cart NOT -took>1s": "",
        "took>1s -status<500": "json", "service=auth -(status>=500 OR took>1s)": "metadata alice",
        "took>1s OR status=503": "json logfmt", "took>1s OR size>1kb": "json logfmt", "took>1s OR status<300": "json ok",
        "service=cart (took>1s OR -status>=500)": "fatal", "service>1 OR service=auth": "metadata alice",
        "offset>3": "logfmt", "offset=7 OR pattern=a OR offset<1": "logfmt", "service=cart -offset=7": "fatal",
        #"status>=500 | status in ({service_name="cart"} | logfmt)"#: "logfmt", #"!~ "e" | distinct status"#: "access",
        "_exists_:took": "json ok logfmt", "status:(500 503)": "logfmt access", #"status=("500", 503,504)"#: "logfmt access docker",
        "method:GET": "access", #"path:"/pay""#: "access", "status:>=503": "logfmt docker", "@status:502": "json",
        "status:[500 TO 502]": "json access", "status:{500 TO *]": "json logfmt docker", "Handler.java:7": "fatal",
        "service=shop and status=502": "json", "status=502 or status=504": "json docker", "service=shop and not status=502": "ok",
        "reset or timed": "", "ti*ed": "json", "read*out": "", "reset OR status=502": "json logfmt", "timed OR -service=shop -e": "",
        "service=shop OR service=auth": "json ok metadata alice", #"|> "<_>status<_>" status>502"#: "logfmt docker",
        #"| service_name="shop" |= "msg" paid"#: "ok",
        "(status=502)": "json", "service=shop NOT (status>=500)": "ok", "service=shop -(status=502)": "ok", "status:(502)": "json",
        "(status=502) OR (status=503)": "json logfmt", "(status=502) or (status=503)": "json logfmt", "((status=502))": "json",
        "service=shop NOT(status=502 OR status=503)": "ok", "(reset OR (timed OR paid)) OR size=1": "json ok logfmt",
        "service=shop status=1 OR NOT (status=502)": "ok", "service=shop (NOT status=502)": "ok",
        "status=503 OR status=502 AND took>1s": "json logfmt", "status=502 AND took>1s OR status=503": "json logfmt",
        "service=shop NOT (paid)": "json", "service=shop -(paid)": "json", "service=shop !(paid)": "json",
        "(service=shop paid) OR (service=cart reset)": "ok logfmt", "(paid)OR(reset)": "ok logfmt",
        "reset or status=502": "json logfmt", "reset || timed": "json logfmt", "(f(x) OR paid)": "ok",
        "service=shop status!=(200,404)": "json", "offset<08 offset:[007 TO 09]": "logfmt", "took>01s": "json",
        "at (Handler.java:7": "fatal", "(at (Handler.java:7) see)": "fatal", "is:error and timed": "json",
        "service=(shop) status!=(200)": "json",
        "service=shop -502": "ok", "service=shop -\(trace)": "json", "service=shop -/items/59": "ok", "service=shop (-502 -200)": "",
        "-502 OR timed service=shop": "json ok", "offset>-1": "logfmt", "offset:[-9 TO 9]": "logfmt", "offset:(-7 OR 7)": "logfmt",
        "size>4999": "logfmt", "size>4Ki": "logfmt", "took>0": "json ok", "took>0.01min took<0.5d": "json",
    ]

    private func harness() async throws -> RouteHarness {
        let harness = try RouteHarness("limits: {reject_old_samples: false}")
        let streams = Self.lines.enumerated().map { number, pair in
            let entry = JSONValue.array([
                .text("\(1_787_000_000 + number)000000000"), .text(pair.value.text), .members(pair.value.metadata),
            ])
            return JSONValue.members([("stream", .members([("service_name", .text(pair.value.service))])), ("values", .array([entry]))])
        }
        let body = JSONValue.members([("streams", .array(streams))]).text
        #expect(await harness.send(.post, "/loki/api/v1/push", headers: ["Content-Type": "application/json"], body: body).status == 204)
        return harness
    }

    private func get(_ route: String, _ query: String, _ more: String, _ harness: RouteHarness) async -> RouteHarness.Answer {
        await harness.get("\(route)?start=1787000000&end=1787000100&query=\(URLEscape.escaped(query))\(more)")
    }

    private func translate(_ text: String, _ more: String = "", _ harness: RouteHarness) async throws -> JSONValue {
        let response = await get("/sigyn/api/v1/translate", text, more, harness)
        try #require(response.status == 200, "\(text): \(response.text)")
        return try JSONValue(parsing: response.text)
    }

    /// The names of the lines, which must come back unchanged.
    private func found(_ text: String, _ more: String = "", _ harness: RouteHarness) async throws -> String {
        let query = try #require(try await translate(text, more, harness)["query"]?.string)
        let response = await get("/loki/api/v1/query_range", query, "", harness)
        guard case .streams(let streams) = try QueryAnswer.decode(Array(response.text.utf8)).result else { throw UnexpectedCase() }
        let texts = LogRow.sorted(streams, .forward).map { String(decoding: $0.entry.line, as: UTF8.self) }
        return texts.map { text in Self.lines.first { $0.value.text == text }?.key ?? text }.joined(separator: " ")
    }

    @Test(arguments: ["", "&live=true"]) func `a search finds its lines, in segments and in the head`(mode: String) async throws {
        let harness = try await harness()
        if mode.isEmpty { try await harness.services.store.flush() }
        for (text, expected) in Self.searches { #expect(try await found(text, mode, harness) == expected, "\(text)") }
        #expect(try await found("", mode + "&id=Alice", harness) == "metadata")
    }

    @Test func `a histogram counts the lines of its search`() async throws {
        let harness = try await harness()
        try await harness.services.store.flush()
        for (text, expected) in Self.searches {
            let query = try #require(try await translate(text, "", harness)["query"]?.string)
            let response = await get("/loki/api/v1/query", "sum(count_over_time(\(query) [1h]))", "&time=1787000100", harness)
            // A stage that was typed may leave errors, which fail a metric query.
            if text.contains("| status > 300") { continue }
            let series = try #require(try JSONValue(parsing: response.text)["data"]?["result"]?.array, "\(text)")
            #expect(series.first?["value"]?.array?.last?.string ?? "0" == "\(expected.split(separator: " ").count)", "\(text)")
        }
    }

    @Test(arguments: ["alice", "status>=503", "user=Alice OR timed"]) func `other routes accept a translation`(text: String) async throws {
        let harness = try await harness()
        try await harness.services.store.flush()
        let query = try #require(try await translate(text, "", harness)["query"]?.string)
        #expect(BlockedQuery.kind(of: try Query(parsing: query)) == .filter)
        let rule = "action=drop&selector=\(URLEscape.escaped(query))"
        let preview = await harness.get("/sigyn/api/v1/ingest_rules/preview?start=1786999999&end=1787000100&\(rule)")
        #expect(preview.text.contains(#""saved":{"lines":2,"#), "\(preview.text)")
        #expect(await get("/sigyn/api/v1/patterns", query, "", harness).text.contains(#""pattern":"#))
        #expect(await get("/loki/api/v1/compare", query, "", harness).status == 200)
        #expect(await get("/sigyn/api/v1/delete/count", query, "", harness).text.contains(#""lines":2,"#))
        let deletion = await harness.send(.post, "/loki/api/v1/delete?start=1787000000&end=1787000100&query=\(URLEscape.escaped(query))")
        #expect(deletion.status == 204)
        #expect(try await found(text, "", harness) == "")
        #expect(try await found("", "", harness).split(separator: " ").count == Self.lines.count - 2)
    }

    @Test func `the translation is short, and depends on no stored line`() async throws {
        let expected: KeyValuePairs = [
            "timed -paid": #"{service_name=~".+"} | search "(?i)timed" | search not "(?i)paid""#,
            "service=shop status>=500": #"{service_name="shop"} | autoparse | search status>=500"#, #"{app="a"} oops"#: #"{app="a"} oops"#,
            "offset:7": #"{service_name=~".+"} | autoparse | search field("offset")="7" or "(?i)offset:7""#,
        ]
        for harness in [try await harness(), try RouteHarness()] {
            for (text, query) in expected { #expect(try await translate(text, "", harness)["query"]?.string == query) }
            #expect(try await translate("service=box", "&fields=user.id", harness)["query"]?.string == #"{service_name="box"} | autoparse"#)
        }
    }

    /// Pushes the lines into one stream, and returns a function from a search to its number of lines.
    private func counter(_ lines: [String], labels: String = #"{"job":"a"}"#, limits: String = "") async throws -> (String) async throws ->
        Int
    {
        let harness = try RouteHarness("limits: {reject_old_samples: false\(limits)}")
        let values = JSONValue.array(lines.map { .array([.text("1787000000000000000"), .text($0)]) }).text
        let body = #"{"streams":[{"stream":\#(labels),"values":\#(values)}]}"#
        #expect(await harness.send(.post, "/loki/api/v1/push", headers: ["Content-Type": "application/json"], body: body).status == 204)
        try await harness.services.store.flush()
        return { try await found($0, "", harness).split(separator: " ").count }
    }

    @Test func `a whole ID is found in every case, as its parts are`() async throws {
        let count = try await counter([Self.trace, Self.trace.uppercased(), "4BF9" + Self.trace.dropFirst(4)])
        for text in [Self.trace, Self.trace.uppercased(), String(Self.trace.prefix(16)), String(Self.trace.prefix(9))] {
            #expect(try await count(text) == 3, "\(text)")
        }
        #expect(try await counter(["a"], labels: #"{"trace_id":"\#(Self.trace)"}"#)(Self.trace) == 1)
    }

    @Test func `letters whose other case is longer, or Turkish, match too`() async throws {
        let count = try await counter(["STRASSE", "Straße", "İŞLEM", "işlem", "İstanbul", #"{"to":"\u0130zmir"}"#, "ısı"])
        let expected: KeyValuePairs = [
            "straße": 2, "strasse": 2, "işlem": 2, "İŞLEM": 2, "istanbul": 1, "IZMIR": 1, "ISI": 1, "-strasse": 5,
        ]
        for (text, lines) in expected { #expect(try await count(text) == lines, "\(text)") }
    }

    @Test func `text is read without its escapes and colors`() async throws {
        let count = try await counter([
            #"{"msg":"failed\nerror:\u0020a\u003cb"}"#, #"{"log":"{\"msg\":\"x\\nerror\"}\n"}"#, #"C:\new"#, #"{"dir":"C:\\new"}"#,
            "\u{1B}[31mWARN\u{1B}[0m:disk_full", #"{"log":"\u001b[31mWARN\u001b[0m\u001b[2m:disk_full\n"}"#,
        ])
        let expected: KeyValuePairs = [
            "nerror": 0, "-nerror": 6, "error": 2, "u003c": 0, #""error: a<b""#: 1, #"failed\nerror"#: 1, "new": 2, #"C:\new"#: 2,
            #""warn:disk""#: 2, #"-"warn:disk""#: 4,
        ]
        for (text, lines) in expected { #expect(try await count(text) == lines, "\(text)") }
    }

    @Test func `names beyond ASCII are told apart`() async throws {
        let count = try await counter([#"{"имя":"Иван","код":5}"#, #"{"код":"Иван"}"#, #"{"\u7528户":{"größe":7}}"#, "नाम=राम"])
        let expected: KeyValuePairs = ["имя=Иван": 1, "код:Иван": 1, "код>4": 1, "-имя=*": 3, "用户.größe>=7": 1, "नाम=राम": 1]
        for (text, lines) in expected { #expect(try await count(text) == lines, "\(text)") }
    }

    @Test func `streams without a service name are searched`() async throws {
        let count = try await counter(["started"], limits: ", discover_service_name: []")
        #expect(try await [count(""), count("started"), count("service=a"), count("service=b")] == [1, 1, 1, 0])
    }

    @Test func `a condition that lines have only as text is offered in quotes`() async throws {
        let harness = try RouteHarness()
        #expect(await harness.push([["app": "shop"]], line: "listening on port:>80").status == 204)
        let response = await harness.get("/sigyn/api/v1/translate?diagnose=true&query=port%3A%3E80")
        #expect(try JSONValue(parsing: response.text)["diagnosis"]?["suggestions"]?.array?.first?.string == #""port:>80""#)
    }

    @Test func `an empty result names its cause`() async throws {
        let harness = try await harness()
        let expected: [(search: String, term: String, suggestion: String?)] = [
            ("paid service=shpo", "service=shpo", "paid service=shop"),
            ("service=shop stauts>=500", "stauts>=500", "service=shop status>=500"),
            ("method=get", "method=get", "method=GET"), ("url=/items/59", "url=/items/59", "req_url=/items/59"),
            ("paid status>=500 a", "status>=500", nil), ("nginx", "nginx", "service=nginx"), ("reset or timed", "or", "reset OR timed"),
            ("timed and not paid", "and", "timed AND NOT paid"), ("took>1", "took>1", "took>1s"), ("status>1s", "status>1s", nil),
            ("+timed && !paid", "+timed", "timed && -paid"), ("t?med", "t?med", "t*med"),
            ("status IN (500,503)", "IN", "status = (500,503)"), ("status:501..503", "status:501..503", "status:[501 TO 503]"),
            ("/t.med/", "/t.med/", #"|~ "(?i)t.med""#), ("status:=500", "status:=500", "status=500"),
            (#"{service_name="shop"} |= "paid" |= "nowhere""#, #"|= "nowhere""#, nil),
        ]
        for (search, term, suggestion) in expected {
            let diagnosis = try #require(try await translate(search, "&diagnose=true", harness)["diagnosis"])
            #expect(diagnosis["cause"]?.string == "term" && diagnosis["term"]?.string == term, "\(diagnosis.text)")
            #expect(diagnosis["suggestions"]?.array?.first?.string == suggestion, "\(diagnosis.text)")
        }
        #expect(try await translate("tags=blue", "&diagnose=true", harness).text.contains("`tags` is an array"))
        let route = "/sigyn/api/v1/translate?diagnose=true&query=service%3Dshop+paid"
        for times in ["&start=1786990000&end=1786990100", "&start=1797000000&end=1797000100"] {
            let other = try #require(try JSONValue(parsing: await harness.get(route + times).text)["diagnosis"])
            #expect(other["cause"]?.string == "range" && other["end"]?.string == "1787000002000000000", "\(other.text)")
        }
        #expect(try await translate("a", "&diagnose=true", try RouteHarness())["diagnosis"]?["cause"]?.string == "store")
    }

    @Test func `terms have their place in the text, and the text without them`() async throws {
        let text = " 😀 AND NOT x  a=1 OR a=2 | sort took desc "
        let terms = try #require(try await translate(text, "", try await harness())["terms"]?.array)
        #expect(terms.map { $0["kind"]?.string } == ["text", "text", "condition", "stages"])
        #expect(terms.map { $0["text"]?.string } == ["😀", "NOT x", "a=1 OR a=2", "| sort took desc"])
        for term in terms {
            let range = Int(try #require(term["start"]?.integer))..<Int(try #require(term["end"]?.integer))
            #expect(String(decoding: Array(text.utf16)[range], as: UTF16.self) == term["text"]?.string)
        }
        #expect(terms[0]["without"]?.string == "NOT x  a=1 OR a=2 | sort took desc")
        #expect(terms[1]["without"]?.string == "😀 a=1 OR a=2 | sort took desc")
    }

    @Test func `a term shows its grouping, and its removal leaves the others as they are`() async throws {
        let response = try await translate("a OR b AND c (d e OR f) AND g", "", try RouteHarness())
        let terms = try #require(response["terms"]?.array)
        #expect(terms.map { $0["grouped"]?.string } == ["a OR (b AND c)", "(d (e OR f))", "g"])
        #expect(terms[1]["without"]?.string == "a OR b AND c g")
    }

    @Test func `text that looks like an operator gets a warning`() async throws {
        let harness = try RouteHarness()
        let remedies: KeyValuePairs = [
            "a or b": "OR", "NOT user: ann lee": "user:VALUE", "http.status!=200,404": "http.status!=(200,404)",
            "status:!200": "status!=200", "a OR !b": "-b", "user:(not bob)": "user=A AND NOT user=B", "NOT a : 1 b": "NAME:VALUE",
            "a!=1, 2": "a=(A,B)", "a!=1&&b=2": "a!=1 && b=2", "a NOT IN (1,2)": "NAME=(A,B)",
            "a in (1,2)": "NAME=(A,B)", "a LIKE b%": "NAME=A*", "GET !404": "-404", "GET –health": "-health",
            "size>1.5 MB": "size>1.5MB",
        ]
        for (text, remedy) in remedies {
            #expect(try await translate(text, "", harness)["warnings"]?.text.contains("write `\(remedy)`") == true, "\(text)")
            #expect(await get("/sigyn/api/v1/stats", text + " | stats count()", "", harness).text.contains("write `\(remedy)`"))
        }
        for text in [#""a or b""#, "KeyError: id", "/api/ +4930 10:00:01,123", #"a="1,2""#] {
            #expect(try await translate(text, "", harness)["warnings"] == .array([]), "\(text)")
        }
    }

    @Test func `a long list is one regular expression, however it is spelled`() async throws {
        let harness = try RouteHarness()
        let ids = (100..<400).map { "u\($0)" }
        let pattern = ids.joined(separator: "|")
        let expected: KeyValuePairs = [
            "user:(\(ids.joined(separator: " ")))": "| autoparse | search user=~\"\(pattern)\"",
            "-user=(\(ids.joined(separator: ",")))": "| autoparse | search not user=~\"\(pattern)\"",
            ids.map { "user=\($0)" }.joined(separator: " OR "): "| autoparse | search user=~\"\(pattern)\"",
            "NOT (\(ids.joined(separator: " OR ")))": "| search not \"(?i)\(pattern)\"",
        ]
        for (text, stages) in expected {
            #expect(try await translate(text, "", harness)["query"]?.string == #"{service_name=~".+"} "# + stages)
        }
    }

    @Test func `over a thousand stages are rejected`() async throws {
        let harness = try RouteHarness()
        let query = #"{app="a"}"# + String(repeating: #"!="b""#, count: 1001)
        let deletion = await harness.send(.post, "/loki/api/v1/delete?start=1787000000&query=\(URLEscape.escaped(query))")
        for response in [await get("/loki/api/v1/query_range", query, "", harness), deletion] {
            #expect(response.status == 400 && response.text.contains("1001 stages"), "\(response.text)")
        }
    }

    @Test func `LogQL, and a failed attempt at it, is no plain search`() async throws {
        let harness = try RouteHarness()
        for text in ["timeout", "10.0.0.1", "2026-12-25", "sum of all", #"{"a": 1}"#, "rate limit (429)", #""{a=\"b\"}""#] {
            #expect(try await translate(text, "", harness)["plain"] == .boolean(true), "\(text)")
        }
        for text in ["{", #"{a="b"} oops"#, "1 + 1", "sum by (a) (", "vector(1)", #"rte({a="b"}[1m])"#, "(count_over_time([1h]))"] {
            #expect(try await translate(text, "", harness)["plain"] == .boolean(false), "\(text)")
        }
    }

    @Test func `a mistake is a parse error`() async throws {
        let harness = try RouteHarness()
        let mistakes: KeyValuePairs = [
            "[500 TO 599]": "needs a field", "(a b OR c": "parentheses", "a OR b)": "parentheses", "a=~(": "regexp",
            "-(a b": "parentheses", "a OR": "each side", "OR a": "each side", "(a AND) b": "each side", "a NOT": "after it",
            "a OR AND b": "each side", "a:(>=5)": "invalid list", "NOT *": "no line",
            String(repeating: "(", count: 17) + "a" + String(repeating: ")", count: 17): "maximum depth",
            (1...7).map { "(a=\($0) b=\($0))" }.joined(separator: " OR "): "64 combinations",
            "| jso": "syntax error", "a | distinct req.url": "req_url", "a | distinct": "invalid stage", "a | r in (b)": "invalid stage",
            "a | limit 0": "above 0", "a=1 | head 5": "--limit", "| where a=b": "in quotes", "a:[1 TO x]": "invalid range",
            "status:(>=500 AND <600)": "invalid list", String(repeating: "a ", count: 65): "64 terms",
            String(repeating: "a", count: 17_000): "16384 bytes",
        ]
        for (text, message) in mistakes {
            let response = await get("/sigyn/api/v1/translate", text, "", harness)
            #expect(
                response.status == 400 && response.text.hasPrefix("parse error: ") && response.text.contains(message), "\(response.text)")
        }
    }

    @Test(arguments: [1, 2]) func `any text is translated or rejected`(seed: UInt64) async throws {
        var random = SeededRandom(seed: seed)
        let harness = try RouteHarness()
        let pieces =
            ["a", "level", "5", "é", "\u{301}", "\u{0}", "OR", "AND", "NOT", " OR ", "json", "=~", "“", "\r\n"]
            + #"   "'`\()|-*=<>!:.{}"#.map(String.init)
        for _ in 0..<100 {
            let text = (0..<Int.random(in: 1...10, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined()
            let response = await get("/sigyn/api/v1/translate", text, "&live=true", harness)
            #expect(response.status == 200 || response.text.hasPrefix("parse error: "), "\(text): \(response.text)")
        }
    }

    @Test func `the audit log masks all of a plain search`() {
        #expect(QueryRedaction.redacted(#"alice {"card":"4111"}"#) == "…")
    }
}
