import Glibc
import HTTPTypes
import LokiAPI
import TestSupport
import Testing

@testable import HTTPServer
@testable import SigynServer

/// The files of the page; what it does is tested in a browser, `make check SUITE=web`.
@Suite struct PageRoutesTests {
    @Test func `the page is there before the store, without tenant and credentials, under a strict policy`() async throws {
        let harness = try RouteHarness("auth_enabled: true", isOpen: false)
        for (path, type) in [
            ("/", "text/html"), ("/ui/app.js", "text/javascript"), ("/ui/page.css", "text/css"), ("/ui/icon.svg", "image/svg+xml"),
            ("/ui/common/api.js", "text/javascript"),
        ] {
            let answer = await harness.get(path)
            #expect(answer.status == 200 && answer.contentType?.hasPrefix(type) == true, "\(path)")
            #expect(answer.headers[.contentSecurityPolicy]?.contains("default-src 'none'; script-src 'self'") == true)
            #expect(answer.headers[.xContentTypeOptions] == "nosniff")
            #expect(answer.text.count > 100)
        }
        #expect(await harness.get("/ui/nothing.js").status == 404)
        #expect(await harness.send(.post, "/").status == 405)
    }

    @Test func `a file that has not changed is not sent again, and it is packed for who takes that`() async throws {
        let harness = try RouteHarness()
        let first = await harness.get("/ui/app.js")
        let tag = try #require(first.headers[.eTag])
        #expect(first.headers[.cacheControl] == "no-cache" && first.headers[.contentEncoding] == nil)
        let again = await harness.send(.get, "/ui/app.js", headers: ["If-None-Match": tag])
        #expect(again.status == 304 && again.text == "" && again.headers[.eTag] == tag)
        #expect(await harness.send(.get, "/ui/app.js", headers: ["If-None-Match": "W/\"0\""]).status == 200)
        #expect(await harness.send(.get, "/ui/app.js", headers: ["Accept-Encoding": "gzip, br"]).headers[.contentEncoding] == "gzip")
    }

    @Test func `a setting switches it off`() async throws {
        let harness = try RouteHarness("server: {page: false}")
        #expect(await harness.get("/").text == "404 page not found\n")
        #expect(await harness.get("/ui/app.js").status == 404)
    }

    @Test func `a folder gives its own files of known kinds, and no others`() async {
        let (folder, other) = (TemporaryFolder(), TemporaryFolder())
        mkdir(folder.path + "/view", 0o700)
        for file in [".hidden.js", "plain.txt", "app.js", "view/part.js", "view/.hidden.js"] { _ = folder.write(file, "text") }
        let secret = other.write("secret.js", "secret")
        let files = PageFiles(folder: folder.path)
        #expect(await files.file("app.js")?.bytes == Array("text".utf8))
        #expect(await files.file("view/part.js")?.bytes == Array("text".utf8))
        for name in ["view/.hidden.js", "view/../app.js", "view//part.js", "/app.js"] { #expect(await files.file(name) == nil, "\(name)") }
        for name in ["../../../../../../../../..\(secret)", secret, ".hidden.js", "./app.js", "nothing.js", "plain.txt", "app.js\u{0}", ""]
        {
            #expect(await files.file(name) == nil, "\(name)")
        }
    }

    @Test func `our page is not offered Basic, as the browser would ask before it`() async throws {
        let folder = TemporaryFolder()
        let credentials = folder.write(
            "c.yaml", "credentials: [{token: t, token_sha256: \(String(repeating: "0", count: 64)), rights: [read]}]")
        let harness = try RouteHarness("auth: {credentials_file: '\(credentials)'}")
        let others = await harness.get("/loki/api/v1/labels")
        #expect(others.status == 401 && others.headers[values: .wwwAuthenticate].contains { $0.hasPrefix("Basic") })
        let page = await harness.send(.get, "/loki/api/v1/labels", headers: ["X-Sigyn-Page": "1"])
        #expect(page.status == 401 && page.headers[values: .wwwAuthenticate] == ["Bearer realm=\"sigyn\""])
    }

    /// `X-Scope-OrgID: a`, in base64url.
    private static let head = "sigyn.head.WC1TY29wZS1PcmdJRDogYQ"

    @Test func `a websocket of the page brings its headers as the name of a protocol`() async throws {
        let harness = try await TailHarness("auth_enabled: true\n" + TailHarness.quiet)
        try await harness.push("x", [(1, "of a")], tenant: "a")
        try await harness.push("x", [(1, "of b")], tenant: "b")
        // Eleven digits: nanoseconds.
        let target = "/loki/api/v1/tail?start=00000000001&query=" + percentEncoded(#"{app="x"}"#)
        let peer = try await harness.peer(target, headers: ["Sec-WebSocket-Protocol: sigyn.tail, \(Self.head)"])
        #expect(peer.socket.answer.hasSuffix("\r\nSec-WebSocket-Protocol: sigyn.tail"))
        #expect(try await peer.lines(1) == ["of a"])
        // What a proxy in front has said counts, not what the page says.
        let behind = try await harness.peer(target, headers: ["X-Scope-OrgID: b", "Sec-WebSocket-Protocol: sigyn.tail, \(Self.head)"])
        #expect(try await behind.lines(1) == ["of b"])
        #expect(!(try await harness.peer(target, headers: ["X-Scope-OrgID: b"]).socket.answer.contains("Sec-WebSocket-Protocol")))
        await harness.stop()
    }

    @Test(arguments: ["sigyn.head.", "sigyn.head.%%%", "sigyn.head.SG9zdDogeA", "other, sigyn.head.WA", "sigyn.head._w"])
    func `what is no such name changes nothing`(offered: String) {
        var headers: HTTPFields = [.upgrade: "websocket", .secWebSocketProtocol: offered]
        let before = headers
        ProtocolHeaders.unpack(into: &headers)
        #expect(headers == before)
    }
}
