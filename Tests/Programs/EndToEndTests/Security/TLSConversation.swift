import Glibc
import TestSupport

/// One TLS connection that stays open while a test goes on: openssl, fed through a named pipe.
final class TLSConversation {
    private let child: ChildProcess
    private let input: Int32
    private var seen = 0

    init(port: UInt16, in folder: TemporaryFolder) throws {
        let pipe = "\(folder.path)/conversation"
        guard mkfifo(pipe, 0o600) == 0 else { throw ServerProcess.Failure(description: "mkfifo \(pipe) failed") }
        // Opened for both, so that neither side waits for the other.
        input = open(pipe, O_RDWR | O_CLOEXEC)
        child = try ChildProcess(
            "/usr/bin/openssl", ["s_client", "-connect", "127.0.0.1:\(port)", "-quiet"], input: pipe,
            output: "\(folder.path)/conversation.out",
            error: "\(folder.path)/conversation.err")
    }

    /// The head of the answer to a GET.
    func ask(_ path: String) throws -> String {
        let text = "GET \(path) HTTP/1.1\r\nHost: x\r\n\r\n"
        _ = text.withCString { write(input, $0, strlen($0)) }
        var response = ""
        try child.waitUntil {
            response = String(decoding: Array(child.output.utf8).dropFirst(seen), as: UTF8.self)
            return response.contains("\r\n\r\n") && response.hasSuffix("\n")
        }
        seen += response.utf8.count
        return response
    }

    func end() {
        close(input)
        child.send(SIGTERM)
    }
}
