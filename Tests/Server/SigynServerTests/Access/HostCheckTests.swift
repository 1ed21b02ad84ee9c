import HTTPTypes
import LogModel
import Logging
import NIOCore
import TestSupport
import Testing

@testable import HTTPServer
@testable import ServerConfig
@testable import SigynServer

@Suite struct HostCheckTests {
    private static let browser = ["User-Agent": "Mozilla/5.0 (X11; Linux x86_64)", "Accept-Language": "en", "Connection": "keep-alive"]

    private static func check(_ yaml: String = "") throws -> HostCheck {
        let loaded = try LoadedConfig(file: (yaml, "t.yaml"))
        return HostCheck(loaded.config, log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
    }

    private static func accepts(_ check: HostCheck, host: String = "other.example:3100", _ headers: [String: String] = browser) -> Bool {
        let fields = HTTPFields(headers.compactMap { name, value in HTTPField.Name(name).map { HTTPField(name: $0, value: value) } })
        let head = HTTPRequest(method: .get, scheme: "http", authority: host, path: "/loki/api/v1/labels", headerFields: fields)
        return check.rejection(RouteRequest(head, body: RequestBody(buffer: ByteBuffer()))) == nil
    }

    @Test(arguments: [
        (browser, false), (["Origin": "http://other.example:3100"], false), (["Sec-Fetch-Site": "same-origin"], false),
        // A page can replace these headers.
        (browser.merging(["User-Agent": "Grafana/12", "Accept-Language": "*", "X-Forwarded-For": "10.0.0.1"]) { $1 }, false),
        (browser.merging(["User-Agent": "Mozilla/5.0 (compatible; monitor)"]) { $1 }, false),
        (["User-Agent": "Mozilla/5.0 (compatible; monitor)"], true),
        (["User-Agent": "Mozilla/5.0", "Accept-Language": "en-US,*", "Connection": "Keep-Alive"], true),
        (["Origin": "http://other.example:3100", "Upgrade": "websocket", "Connection": "Upgrade"], true),
        ([:], true), (["User-Agent": "curl/8.5.0", "Accept": "*/*"], true),
        (["User-Agent": "python-requests/2", "Connection": "keep-alive"], true),
        (["User-Agent": "node", "Accept-Language": "*", "Sec-Fetch-Mode": "cors", "Connection": "keep-alive"], true),
        (["User-Agent": "Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.0"], true),
        (["User-Agent": "Grafana/12.0.0", "Accept-Language": "en", "Sec-Fetch-Site": "same-origin"], true),
        (
            [
                "User-Agent": "Python/3.12 websockets/13", "Origin": "http://other.example:3100", "Upgrade": "websocket",
                "Connection": "Upgrade",
            ], true
        ),
        (browser.merging(["Via": "1.1 Caddy"]) { $1 }, true),
        (browser.merging(["X-Forwarded-For": "10.0.0.1", "Sec-Fetch-Site": "same-origin"]) { $1 }, true),
    ])
    func `only a browser's direct request for an unknown host is rejected`(headers: [String: String], isAccepted: Bool) throws {
        #expect(Self.accepts(try Self.check(), headers) == isAccepted)
    }

    @Test func `known hosts, and servers that need no check`() throws {
        let check = try Self.check(
            "server: {hosts_allowed: [logs.example, '*.corp.example'], origins_allowed: ['https://grafana.example']}")
        for host in [
            "localhost:1", "LOCALHOST.", "a.localhost", "127.0.0.1:3100", "[::1]:3100", "logs.example:80", "a.corp.example",
            "grafana.example",
        ] {
            #expect(Self.accepts(check, host: host), "\(host)")
        }
        for host in ["localhost.other.example", "127.0.0.1.other.example", "xcorp.example", "a.logs.example"] {
            #expect(!Self.accepts(check, host: host), "\(host)")
        }
        for yaml in ["server: {hosts_allowed: ['*']}", "server: {listen: ':3100'}", "auth: {credentials_file: c.yaml}"] {
            #expect(Self.accepts(try Self.check(yaml)), "\(yaml)")
        }
    }

    @Test func `beyond loopback, listed hosts are checked`() throws {
        #expect(try !Self.accepts(Self.check("server: {listen: ':3100', hosts_allowed: [logs.example]}")))
    }

    @Test func `no route forgets it, and the response names the setting`() async throws {
        let harness = try RouteHarness()
        for route in RouteTable.all {
            let answer = await harness.send(.get, route.path.replacing("*", with: "x"), headers: Self.browser)
            #expect(answer.status == 403 && answer.text.contains("server.hosts_allowed"), "\(route.path)")
        }
    }
}
