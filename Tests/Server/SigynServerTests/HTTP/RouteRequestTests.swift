import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import TestSupport
import Testing

@testable import HTTPServer
@testable import SigynServer

/// Requests as clients and the proxies between write them.
@Suite struct RouteRequestTests {
    private static func request(_ path: String, types: [String] = []) -> RouteRequest {
        var fields = HTTPFields()
        for type in types { fields.append(HTTPField(name: .contentType, value: type)) }
        let head = HTTPRequest(method: .post, scheme: "http", authority: "x", path: path, headerFields: fields)
        return RouteRequest(head, body: RequestBody(buffer: ByteBuffer()))
    }

    @Test(
        arguments: [
            (["application/json"], "application/json"), (["application/json", "application/json"], "application/json"),
            (["application/json", "text/plain"], "application/json"), (["application/json, application/json"], "application/json"),
            (["application/json; charset=utf-8, Application/JSON"], "application/json; charset=utf-8"),
            // No two types, and nothing to choose from.
            (["application/json, text/plain"], "application/json, text/plain"), (["a/b; c=\"d,e\""], "a/b; c=\"d,e\""), ([], nil),
        ] as [([String], String?)])
    func `of a content type that comes twice the first counts`(types: [String], type: String?) {
        #expect(Self.request("/", types: types).headers[.contentType] == type)
    }

    @Test(arguments: [
        ("/loki/%70ush?x=%20", ["", "loki", "push"]), ("/a%2Fb/%2e%2E", ["", "a/b", ".."]), ("/a+b%2B", ["", "a+b+"]),
        // Once, and only once.
        ("/%2561", ["", "%61"]), ("/%C3%A4", ["", "ä"]), ("/%ff", ["", "\u{FFFD}"]), ("/%2A", ["", "*"]),
    ])
    func `escapes in a path are read once, part by part`(path: String, parts: [String]) throws {
        #expect(try Self.request(path).pathParts() == parts)
    }

    @Test func `a route is found whatever of its path is escaped, and names in it are read once`() async throws {
        let harness = try RouteHarness("limits: {discover_service_name: []}")
        #expect(await harness.push([["app": "shop"]]).status == 204)
        for path in ["/%72eady", "/loki/api/v1/%6Cabels", "/loki/api/v1/label/%61pp/values", "/loki/%61pi/v1/l%61bel/a%70p/v%61lues"] {
            #expect(await harness.get(path).status == 200, "\(path)")
        }
        #expect(await harness.get("/loki/api/v1/label/%61%70%70/values").text.contains("[\"shop\"]"))
        #expect(!(await harness.get("/loki/api/v1/label/%2561pp/values").text.contains("shop")))
        // A slash that is escaped parts nothing.
        #expect(await harness.get("/loki%2Fapi/v1/labels").status == 404)
        for path in ["/loki/api/v1/label/%ZZ/values", "/%", "/re%6"] {
            let answer = await harness.get(path)
            #expect(answer.status == 400 && answer.text.hasPrefix("invalid URL escape"), "\(path): \(answer.text)")
        }
        #expect(await harness.get("/metrics").text.contains(#"{route="/loki/api/v1/label/*/values",method="GET",status="200"} 4"#))
    }

    @Test func `escapes and doubled headers on the wire`() async throws {
        let harness = try await TailHarness()
        let port = harness.port
        let body = #"{"streams":[{"stream":{"app":"x"},"values":[["\#(WallClock.system.now())","x"]]}]}"#
        let request =
            "POST /loki/api/v1/%70ush HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\ncontent-type:  application/json\r\n"
            + "Content-Length: \(body.utf8.count)\r\nConnection: close\r\n\r\n\(body)"
        let answer = try await harness.blocking { try OpenRequest(port: port, text: request).readToEnd() }
        #expect(answer.hasPrefix("HTTP/1.1 204 "), "\(answer)")
        await harness.stop()
    }

    @Test(arguments: [
        "/loki/api/v1/push", "/api/prom/push", "/otlp/v1/logs", "/loki/api/v1/query_range", "/loki/api/v1/delete", "/log_level",
    ])
    func `a client that goes away before the end of its request is no fault of the server`(path: String) async throws {
        let harness = try await TailHarness()
        let port = harness.port
        let type = path.contains("push") || path.contains("otlp") ? "application/json" : "application/x-www-form-urlencoded"
        let head = "POST \(path) HTTP/1.1\r\nHost: x\r\nContent-Type: \(type)\r\n"
        let cut = [
            head + "Content-Length: 5000\r\n\r\n{\"streams\":[", head + "Transfer-Encoding: chunked\r\n\r\n5\r\nquery\r\n1000\r\n=x",
        ]
        // The connections are closed as soon as the requests are written.
        try await harness.blocking { for text in cut { _ = try OpenRequest(port: port, text: text) } }
        let counted = #"sigyn_requests_total{route="\#(path)",method="POST",status=""#
        var lines: [Substring] = []
        try await eventuallyAsync {
            let page = try await harness.blocking { try HTTPConnection(port: port).send("GET", "/metrics").text }
            lines = page.split(separator: "\n").filter { $0.hasPrefix(counted) }
            return lines.count > 1 || lines.contains { $0.hasSuffix(" 2") }
        }
        #expect(lines == [Substring(counted + "499\"} 2")])
        await harness.stop()
    }

    @Test func `a body that is no HTTP is 400`() async throws {
        let harness = try await TailHarness()
        let port = harness.port
        let request =
            "POST /loki/api/v1/push HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\nno number\r\n"
        let answer = try await harness.blocking { try OpenRequest(port: port, text: request).readToEnd() }
        #expect(answer.hasPrefix("HTTP/1.1 400 "), "\(answer)")
        await harness.stop()
    }
}
