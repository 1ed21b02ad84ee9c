import Glibc
import TestSupport
import Testing

extension EndToEnd {
    @Suite struct LifecycleTests {
        let folder = TemporaryFolder()

        @Test func `a second signal ends the server at once`() throws {
            let exit = try attemptFaster(than: .seconds(8)) {
                let folder = TemporaryFolder()
                defer { withExtendedLifetime(folder) {} }
                let server = ServerProcess(in: folder, configuration: "server: {stop_timeout: 8s}")
                try server.start()
                // A push that is never finished keeps the first signal waiting for it.
                let head = "POST /loki/api/v1/push HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 100\r\n\r\n"
                let unfinished = try OpenRequest(port: server.port, text: head)
                #expect(unfinished.readSome().hasPrefix("HTTP/1.1 100 "))
                let process = try #require(server.process)
                process.send(SIGTERM)
                // The kernel merges a signal with one that is still pending.
                try eventually { server.log.contains("stopping") }
                process.send(SIGTERM)
                return withExtendedLifetime(unfinished) { process.wait() }
            }
            #expect(exit == .status(128 + SIGTERM))
        }

        @Test func `an idle keep-alive connection does not hold up the end`() throws {
            let server = ServerProcess(in: folder)
            try server.start()
            let connection = HTTPConnection(port: server.port)
            #expect(try connection.send("GET", "/ready").status == 200)
            #expect(server.terminate() == .status(0))
            withExtendedLifetime(connection) {}
        }
    }
}
