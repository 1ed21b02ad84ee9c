import LogAnalysis
import LogEngine
import LogModel
import LogQL
import TestSupport
import Testing

@Suite struct AccessPatternTests {
    private static let alb =
        #"https 2026-07-01T10:00:00.1Z app/shop/5 192.0.2.1:4 10.0.1.1:80 0.001 0.020 0.000 STATUS STATUS 512 64 "GET https://shop:443PATH HTTP/1.1" "curl/8" - -"#
    private static let classic =
        #"2026-07-01T10:00:00.1Z shop 192.0.2.1:4 - -1 -1 -1 STATUS - 0 29 "GET http://10.0.0.1:80PATH HTTP/1.1""#
    private static let cloudFront = "2026-07-01\t10:00:01\tFRA56\t15\t192.0.2.1\tGET\td1.cloudfront.net\tPATH\tSTATUS\t-\tcurl/8\tHit"
    private static let realTime = "1782900000.541\t192.0.2.1\t0.042\tSTATUS\t485\tGET\thttps\td1.cloudfront.net\tPATH\t99\tFRA56"
    private static let json = #"{"date":"2026-07-01","cs-method":"GET","cs(Host)":"d1","cs-uri-stem":"PATH","sc-status":"STATUS","a":"b"}"#
    private static let combined = #"192.0.2.1 - - [03/Feb/2026:10:00:01 +0000] "GET PATH HTTP/1.1" STATUS 512 "-" "curl/8""#
    private static let docker = #"{"log":"192.0.2.1 - - [03/Feb/2026:10:00:01 +0000] \"GET PATH HTTP/1.1\" STATUS 5\n","stream":"stdout"}"#
    private static let haproxy =
        #"192.0.2.1:4 [03/Feb/2026:10:00:01.1] in app/a 1/0/3/6/10 STATUS 275 - - ---- 1/1/1/1/0 0/0 "GET PATH HTTP/1.1""#
    private static let caddy = #"{"ts":1,"msg":"handled request","request":{"method":"GET","uri":"PATH"},"size":5,"status":STATUS,"a":1}"#
    private static let logfmt = "at=info method=GET path=PATH host=shop status=STATUS bytes=5"

    private func patterns(_ form: String, _ requests: [(path: String, status: Int)]) async throws -> [String] {
        let entries = requests.enumerated().map { number, request in
            MemorySnapshot.Entry(Int64(number), form.replacing("PATH", with: request.path).replacing("STATUS", with: "\(request.status)"))
        }
        let request = PatternRequest(
            query: LogQuery(matchers: [Matcher("app", .equal, "a")]), time: TimeRange(start: 0, end: 1000), step: 1)
        let snapshot = MemorySnapshot([(["app": "a"], entries)], rowsPerUnit: 50)
        return try await EngineHarness.engine().minePatterns(request, over: snapshot).0.series.map(\.pattern)
    }

    @Test(arguments: [
        (alb, #"<_> STATUS STATUS <_> "GET https://shop:443/v2/orders/<_>/items HTTP/<_>"#),
        (classic, #"<_> STATUS - <_> "GET http://<_>/v2/orders/<_>/items HTTP/<_>"#),
        (cloudFront, "<_>\tGET\t<_>\t/v2/orders/<_>/items\tSTATUS\t<_>"),
        (combined, #"<_> "GET /v2/orders/<_>/items HTTP/<_>" STATUS <_>"#),
        (docker, #"<_> \"GET /v2/orders/<_>/items HTTP/<_>\" STATUS <_>"#),
        (haproxy, #"<_> STATUS <_> "GET /v2/orders/<_>/items HTTP/<_>"#),
        (caddy, #"<_>"method":"GET"<_>"uri":"/v2/orders/<_>/items"<_>"status":STATUS,<_>"#),
        (logfmt, "<_> method=GET path=/v2/orders/<_>/items <_> status=STATUS <_>"),
        (realTime, "<_>\tSTATUS\t<_>\tGET\t<_>\t/v2/orders/<_>/items\t<_>"),
        (json, #"<_>"cs-method":"GET"<_>"cs-uri-stem":"/v2/orders/<_>/items"<_>"sc-status":"STATUS"<_>"#),
    ])
    func `a pattern has the method, the path without IDs, and the status`(form: String, pattern: String) async throws {
        let requests = [("7", 200), ("48213", 200), ("0b7e4c1a-93f2-4d55-8c21-5a6f0e9d3b47", 200), ("9", 502)]
        let found = try await patterns(form, requests.map { ("/v2/orders/\($0)/items", $1) })
        #expect(found == ["200", "502"].map { pattern.replacing("STATUS", with: $0) })
    }

    @Test(arguments: [alb, cloudFront, json]) func `many rare names in a path are one variable, and frequent ones stay`(form: String)
        async throws
    {
        let names = "abcdefgh".flatMap { first in "klmnop".map { "/users/\(first)\($0)" } }
        let found = try await patterns(form, (names + Array(repeating: "/users/me", count: 10)).map { ($0, 200) })
        #expect(found.count == 2 && found[0].contains("/users/<_>") && found[1].contains("/users/me"), "\(found)")
    }

    @Test(arguments: [alb, classic, cloudFront, realTime, json, combined, docker, haproxy, caddy, logfmt])
    func `every prefix of a line has one pattern`(form: String) async throws {
        let line = form.replacing("PATH", with: "/<a>/é?q=1").replacing("STATUS", with: "200")
        for length in 1...line.count { #expect(try await patterns(String(line.prefix(length)), [("", 0)]).count == 1) }
    }
}
