import HTTPTypes
import Logging
import NIOCore
import TestSupport
import Testing

@testable import HTTPServer
@testable import ServerConfig
@testable import ServerSupport
@testable import SigynServer

/// Which connections end behind their answer, and what clients of HTTP/1.0 read: byte by byte.
@Suite struct ConnectionEndTests {
    /// All that the server says until it closes the connection.
    private func told(_ text: String) async throws -> String {
        var config = Config.Server()
        config.listen = "127.0.0.1:0"
        // Longer than any test waits: whoever closes, it is not this.
        config.idleTimeout = 0
        let log = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        let front = HTTPFront { request in
            switch request.path {
            case "/stream":
                Reply(
                    .ok, contentType: "text/plain",
                    body: .stream { body in for piece in ["a", "b"] { try await body.write(Array(piece.utf8)) } })
            case "/none": Reply(.noContent)
            default:
                .text((try? await request.collect(upTo: 100)).map { String(decoding: $0.readableBytesView, as: UTF8.self) + "!" } ?? "?")
            }
        }
        let listener = try HTTPListener(config, log: log, front: front)
        let port = UInt16(try await listener.start())
        let answer = try await Blocking.run { () throws(any Error) in try OpenRequest(port: port, text: text).readToEnd() }.get()
        await listener.stop(seconds: 5)
        return answer
    }

    @Test(arguments: [
        ("GET / HTTP/1.0\r\n\r\n", "!"), ("HEAD / HTTP/1.0\r\n\r\n", ""), ("GET /stream HTTP/1.0\r\n\r\n", "ab"),
        ("GET /none HTTP/1.0\r\nConnection: close\r\n\r\n", ""),
        // The length is not known: the end of the connection is the end of the answer, whatever was asked for.
        ("GET /stream HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "ab"),
        // No `100 Continue` before it.
        ("POST / HTTP/1.0\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\nhi", "hi!"),
    ])
    func `a client of HTTP/1.0 gets one plain answer, and the end of the connection`(request: String, body: String) async throws {
        let answer = try await told(request)
        let head = answer.split(separator: "\r\n\r\n", maxSplits: 1, omittingEmptySubsequences: false)
        #expect(head.count == 2 && head[0].hasPrefix("HTTP/1.0 20") && head[0].contains("\r\nConnection: close"), "\(answer)")
        #expect(!head[0].lowercased().contains("transfer-encoding"), "\(answer)")
        #expect(head.last == Substring(body), "\(answer)")
    }

    @Test func `a client of HTTP/1.0 keeps its connection if it asks, as long as lengths are known`() async throws {
        let keep = "HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n"
        let answer = try await told("GET / \(keep)GET /none \(keep)GET / HTTP/1.1\r\nHost: x\r\n\r\nGET /stream \(keep)")
        let heads = answer.split(separator: "HTTP/1.").map { String($0) }
        #expect(heads.count == 4, "\(answer)")
        #expect(heads.map { $0.contains("\r\nConnection: keep-alive") } == [true, true, false, false], "\(answer)")
        #expect(heads.map { $0.first } == ["0", "0", "1", "0"], "\(answer)")
        #expect(answer.hasSuffix("\r\n\r\nab") && heads.last?.contains("\r\nConnection: close") == true, "\(answer)")
    }

    /// The request is over when nobody reads its body any more: an old client that sends all of it first must not wait.
    @Test func `a client of HTTP/1.0 may send a long body that nobody wants`() async throws {
        let answer = try await told("POST /none HTTP/1.0\r\nContent-Length: 3000000\r\n\r\n" + String(repeating: "x", count: 3_000_000))
        #expect(answer.hasPrefix("HTTP/1.0 204 ") && answer.contains("\r\nConnection: close"), "\(answer)")
    }

    @Test(arguments: ["close", "Close", "TE, close"]) func `close is heard in any form, and repeated`(word: String) async throws {
        let answer = try await told("GET /stream HTTP/1.1\r\nHost: x\r\nConnection: \(word)\r\n\r\n")
        #expect(answer.hasPrefix("HTTP/1.1 200 ") && answer.contains("\r\nConnection: close"), "\(answer)")
        #expect(answer.lowercased().contains("transfer-encoding: chunked") && answer.hasSuffix("\r\n0\r\n\r\n"), "\(answer)")
    }
}
