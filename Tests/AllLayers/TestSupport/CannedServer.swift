import Glibc
import Synchronization

/// A server for one connection: keeps the requests it gets and gives each the next of its answers.
public final class CannedServer: Sendable {
    public let port: UInt16
    private let seen = Mutex<[String]>([])

    /// Requests as they came, head and body.
    public var requests: [String] { seen.withLock { $0 } }

    /// - Parameter headers: further lines of every answer.
    public init(_ answers: [(status: Int, body: String)], headers: [String] = []) {
        let listener: Int32
        (listener, port) = Loopback.listening()
        let server = Unmanaged.passRetained(Work(server: self, listener: listener, answers: answers, headers: headers))
        var thread = pthread_t()
        pthread_create(
            &thread, nil,
            { context in
                guard let context else { return nil }
                Unmanaged<Work>.fromOpaque(context).takeRetainedValue().run()
                return nil
            }, server.toOpaque())
        pthread_detach(thread)
    }

    private final class Work {
        let server: CannedServer
        let listener: Int32
        let answers: [(status: Int, body: String)]
        let headers: String

        init(server: CannedServer, listener: Int32, answers: [(status: Int, body: String)], headers: [String]) {
            self.headers = headers.map { $0 + "\r\n" }.joined()
            self.server = server
            self.listener = listener
            self.answers = answers
        }

        func run() {
            let connection = accept(listener, nil, nil)
            close(listener)
            defer { close(connection) }
            for answer in answers {
                guard var request = read(connection) else { return }
                // As Loki does, so that logq falls back to query_range.
                if request.split(separator: " ").dropFirst().first?.hasSuffix("/sigyn/api/v1/export") == true {
                    write("HTTP/1.1 404 X\r\nContent-Length: 0\r\n\r\n", to: connection)
                    guard let next = read(connection) else { return }
                    request = next
                }
                server.seen.withLock { $0.append(request) }
                // An answer without a body has no length either (RFC 9110, 8.6).
                let length = answer.status == 204 ? "" : "Content-Length: \(answer.body.utf8.count)\r\n"
                write("HTTP/1.1 \(answer.status) X\r\n\(headers)\(length)\r\n\(answer.body)", to: connection)
            }
        }

        private func write(_ text: String, to connection: Int32) {
            _ = Array(text.utf8).withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
        }

        private func read(_ connection: Int32) -> String? {
            var bytes: [UInt8] = []
            var buffer = [UInt8](repeating: 0, count: 4096)
            while true {
                let text = String(decoding: bytes, as: UTF8.self)
                if let end = text.firstRange(of: "\r\n\r\n") {
                    let head = text[..<end.lowerBound].lowercased()
                    let length = head.firstRange(of: "content-length: ").flatMap { Int(head[$0.upperBound...].prefix { $0.isNumber }) } ?? 0
                    if text[end.upperBound...].utf8.count >= length { return text }
                }
                let count = recv(connection, &buffer, buffer.count, 0)
                if count <= 0 { return nil }
                bytes += buffer[..<count]
            }
        }
    }
}
