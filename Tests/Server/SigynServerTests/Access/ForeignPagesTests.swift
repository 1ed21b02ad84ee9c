import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import TestSupport
import Testing

@testable import HTTPServer
@testable import ServerConfig
@testable import ServerSupport
@testable import SigynServer

/// Pages of other sites, as a browser lets them send requests here.
@Suite struct ForeignPagesTests {
    /// What the browser tells: the headers `Host`, `Sec-Fetch-Site` and `Origin`.
    struct Sent: Sendable {
        var host: String? = "logs.example"
        var site: String?
        var origin: String?
        var passes: Bool
    }

    private func refusal(_ sent: Sent, _ method: HTTPRequest.Method = .post, upgrade: String? = nil, allowed: [String] = []) -> String? {
        var config = Config.Server()
        config.originsAllowed = allowed
        var fields = HTTPFields()
        fields[HTTPField.Name("Sec-Fetch-Site")!] = sent.site
        fields[.origin] = sent.origin
        fields[.upgrade] = upgrade
        let head = HTTPRequest(method: method, scheme: "http", authority: sent.host, path: "/", headerFields: fields)
        return ForeignPages(config).refusal(RouteRequest(head, body: RequestBody(buffer: ByteBuffer())))?.message
    }

    @Test(arguments: [
        // Agents, scripts, Grafana's proxy.
        Sent(passes: true), Sent(host: nil, passes: true), Sent(site: "", origin: "", passes: true),
        // The browser's word counts, whatever a proxy made of `Host`.
        Sent(host: "sigyn:3100", site: "same-origin", origin: "https://logs.example", passes: true), Sent(site: "none", passes: true),
        Sent(site: "same-site", origin: "http://logs.example", passes: false), Sent(site: "cross-site", passes: false),
        Sent(site: "Cross-Site", origin: "http://logs.example", passes: false), Sent(site: "whatever", passes: false),
        // Without it names, ports and the schemes' own ports are compared.
        Sent(origin: "http://logs.example", passes: true), Sent(origin: "https://logs.example", passes: true),
        Sent(origin: "HTTP://Logs.Example", passes: true),
        Sent(host: "LOGS.example:3100", origin: "http://logs.example:3100", passes: true),
        Sent(host: "logs.example:80", origin: "http://logs.example", passes: true),
        Sent(host: "logs.example:443", origin: "https://logs.example", passes: true),
        Sent(host: "logs.example", origin: "https://logs.example:443", passes: true),
        Sent(host: "logs.example:443", origin: "http://logs.example", passes: false),
        Sent(host: "127.0.0.1:3100", origin: "http://127.0.0.1:3000", passes: false),
        Sent(host: "127.0.0.1:3100", origin: "http://localhost:3100", passes: false),
        Sent(host: "[::1]:3100", origin: "http://[::1]:3100", passes: true), Sent(host: "[::1]", origin: "http://[0:0::1]", passes: true),
        Sent(host: "[::1]:3100", origin: "http://[::1]", passes: false), Sent(host: "[::1]", origin: "http://[::2]", passes: false),
        Sent(origin: "http://logs.example.evil.example", passes: false), Sent(origin: "http://logs.example@evil.example", passes: false),
        Sent(origin: "http://evil.example/logs.example", passes: false), Sent(host: nil, origin: "http://evil.example", passes: false),
        Sent(host: "", origin: "http://", passes: false), Sent(origin: "logs.example", passes: false),
        // A page in a frame without rights, and one from a file.
        Sent(origin: "null", passes: false), Sent(host: "null", origin: "null", passes: false),
    ])
    func `a page is of this site when its browser says so, else when its origin is our address`(sent: Sent) {
        #expect((refusal(sent) == nil) == sent.passes, "\(sent)")
        // A websocket begins with GET.
        #expect((refusal(sent, .get, upgrade: "WebSocket") == nil) == sent.passes, "\(sent)")
        #expect(refusal(sent, .get) == nil, "\(sent)")
    }

    @Test func `only what changes nothing may come from anywhere`() {
        let foreign = Sent(site: "cross-site", origin: "http://evil.example", passes: false)
        for method in [HTTPRequest.Method.get, .head, .options] { #expect(refusal(foreign, method) == nil) }
        for method in [HTTPRequest.Method.post, .put, .delete, .patch, HTTPRequest.Method("PURGE")!] {
            #expect(refusal(foreign, method)?.contains("http://evil.example") == true, "\(method)")
        }
    }

    @Test(arguments: [
        ("https://grafana.example", "https://grafana.example", true), ("https://Grafana.example:443", "https://grafana.example", true),
        ("https://grafana.example", "http://grafana.example", false), ("https://grafana.example", "https://grafana.example:8443", false),
        ("https://grafana.example", "https://x.grafana.example", false), ("http://[2001:DB8:0::1]:3000", "http://[2001:db8::1]:3000", true),
        ("app://logs", "app://logs", true), ("https://grafana.example", "null", false),
    ])
    func `a setting lists the sites whose pages may`(allowed: String, origin: String, passes: Bool) {
        for site in [nil, "cross-site"] {
            #expect((refusal(Sent(site: site, origin: origin, passes: passes), allowed: ["http://other", allowed]) == nil) == passes)
        }
    }

    @Test func `no route forgets it`() async throws {
        let harness = try RouteHarness()
        for path in RouteTable.all.map(\.path) + ["/nosuch", "//"] {
            let path = path.split(separator: "*", omittingEmptySubsequences: false).joined(separator: "x")
            for method in [HTTPRequest.Method.post, .put, .delete] {
                let answer = await harness.send(method, path, headers: ["Sec-Fetch-Site": "cross-site", "Origin": "http://evil.example"])
                #expect(answer.status == 403 && answer.text.contains("server.origins_allowed"), "\(method) \(path): \(answer.text)")
            }
        }
        #expect(await harness.get("/metrics").text.contains(#"{route="/flush",method="POST",status="403"} 1"#))
    }

    @Test func `the web UI works behind a proxy that rewrites Host`() async throws {
        let harness = try RouteHarness("server: {hosts_allowed: [x]}")
        var headers = ["Origin": "http://logs.example", "X-Sigyn-Page": "1"]
        #expect(await harness.send(.post, "/loki/api/v1/labels", headers: headers).status == 200)
        headers["Sec-Fetch-Site"] = "cross-site"
        #expect(await harness.send(.post, "/loki/api/v1/labels", headers: headers).status == 403)
    }

    @Test func `a form on a page elsewhere deletes nothing`() async throws {
        let harness = try RouteHarness("server: {hosts_allowed: [x]}")
        #expect(await harness.push([["app": "x"]]).status == 204)
        var form = ["Content-Type": "application/x-www-form-urlencoded", "Origin": "http://evil.example"]
        let body = "start=1000000001&query=" + percentEncoded(#"{app="x"}"#)
        #expect(await harness.send(.post, "/loki/api/v1/delete", headers: form, body: body).status == 403)
        #expect(await harness.get("/loki/api/v1/delete").text == "[]\n")
        // The harness calls the server `x`.
        form["Origin"] = "http://x"
        #expect(await harness.send(.post, "/loki/api/v1/delete", headers: form, body: body).status == 204)
    }

    @Test func `a page elsewhere cannot read the tail, one that is listed can`() async throws {
        let harness = try await TailHarness("server: {origins_allowed: ['https://grafana.example'], hosts_allowed: [x]}")
        let tail = "/loki/api/v1/tail?query=" + percentEncoded(#"{app="a"}"#)
        let refused = try await harness.peer(tail, headers: ["Origin: http://evil.example"]).socket.answer
        #expect(refused.hasPrefix("HTTP/1.1 403 ") && refused.contains("server.origins_allowed"), "\(refused)")
        for headers in [
            [], ["Origin: http://x"], ["Origin: https://grafana.example"], ["Origin: http://proxied", "Sec-Fetch-Site: same-origin"],
        ] {
            let peer = try await harness.peer(tail, headers: headers)
            #expect(peer.socket.isOpen, "\(headers): \(peer.socket.answer)")
        }
        await harness.stop()
    }
}
