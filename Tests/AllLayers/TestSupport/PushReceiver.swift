import Glibc
import LogModel
import Synchronization

/// A server on 127.0.0.1 that takes Loki's protobuf pushes, keeps every entry, and answers as a test says. Any number of connections.
public final class PushReceiver: Sendable {
    /// An entry as it came.
    public struct Entry: Hashable, Sendable {
        public var labels: String
        public var time: Int64
        public var line: [UInt8]
        public var metadata: [String: String]

        public init(labels: String, time: Int64, line: [UInt8], metadata: [String: String]) {
            self.labels = labels
            self.time = time
            self.line = line
            self.metadata = metadata
        }

        public var text: String { String(decoding: line, as: UTF8.self) }
    }

    public struct Request: Sendable {
        public var head: String
        public var body: [UInt8]
        public var entries: [Entry]
        public var status: Int
    }

    public struct Answer: Sendable {
        public var status: Int
        public var headers: [String]
        public var body: String

        public init(_ status: Int, headers: [String] = [], body: String = "") {
            self.status = status
            self.headers = headers
            self.body = body
        }
    }

    public let port: UInt16
    private let listener: Int32
    private let answer: @Sendable (Int, [Entry]) -> Answer
    private let isDown: @Sendable () -> Bool
    private let seen = Mutex<[Request]>([])

    public var url: String { "http://127.0.0.1:\(port)" }
    public var requests: [Request] { seen.withLock { $0 } }
    /// Of pushes that were answered 2xx, in the order they came.
    public var stored: [Entry] { requests.filter { $0.status < 300 }.flatMap(\.entries) }

    /// - Parameters:
    ///   - isDown: while true, requests get 503 and are neither read nor kept.
    ///   - answer: for the request of that number, from 0, with those entries.
    public init(
        answer: @escaping @Sendable (Int, [Entry]) -> Answer = { _, _ in Answer(204) },
        isDown: @escaping @Sendable () -> Bool = { false }
    ) {
        self.answer = answer
        self.isDown = isDown
        (listener, port) = Loopback.listening()
        // The thread has its own descriptor: with a reused one, it would accept another test's connections.
        let accepting = fcntl(listener, F_DUPFD_CLOEXEC, 0)
        OwnThread.start { [weak self] in
            defer { close(accepting) }
            while true {
                let connection = accept(accepting, nil, nil)
                if connection < 0 { return }
                guard let server = self else {
                    close(connection)
                    return
                }
                OwnThread.start { server.serve(connection) }
            }
        }
    }

    /// What the body of a push holds.
    public static func entries(ofBody body: [UInt8]) -> [Entry] { PushDecoder.entries(body) }

    /// Takes no further connections.
    public func stop() { shutdown(listener, Int32(SHUT_RDWR)) }

    deinit {
        shutdown(listener, Int32(SHUT_RDWR))
        close(listener)
    }

    /// Waits for a condition on the stored entries, as ``eventually`` does.
    public func wait(file: String = #fileID, line: Int = #line, until isDone: ([Entry]) -> Bool) throws {
        try eventually(context: "\(stored.count) entries, the last: \(stored.suffix(50).map(\.text))", file: file, line: line) {
            isDone(stored)
        }
    }

    private func serve(_ connection: Int32) {
        defer { close(connection) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 256 << 10)
        while true {
            while let end = Self.headEnd(bytes) {
                let head = String(decoding: bytes[..<end], as: UTF8.self)
                let lower = head.lowercased()
                let length = lower.firstRange(of: "content-length: ").flatMap { Int(lower[$0.upperBound...].prefix { $0.isNumber }) } ?? 0
                if bytes.count < end + length { break }
                let body = Array(bytes[end..<end + length])
                bytes.removeSubrange(..<(end + length))
                // Like Loki, it has no route for an agent's reports.
                let isReport = head.hasPrefix("PUT /sigyn/")
                if isReport || isDown() {
                    let text = "HTTP/1.1 \(isReport ? 404 : 503) X\r\nContent-Length: 0\r\n\r\n"
                    _ = Array(text.utf8).withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
                    continue
                }
                let entries = PushDecoder.entries(body)
                let reply = seen.withLock { seen in
                    let reply = answer(seen.count, entries)
                    seen.append(Request(head: head, body: body, entries: entries, status: reply.status))
                    return reply
                }
                let size = reply.status == 204 ? "" : "Content-Length: \(reply.body.utf8.count)\r\n"
                let text = "HTTP/1.1 \(reply.status) X\r\n\(reply.headers.map { $0 + "\r\n" }.joined())\(size)\r\n\(reply.body)"
                _ = Array(text.utf8).withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
            }
            let count = recv(connection, &buffer, buffer.count, 0)
            if count <= 0 { return }
            bytes += buffer[..<count]
        }
    }

    private static func headEnd(_ bytes: [UInt8]) -> Int? {
        guard bytes.count >= 4 else { return nil }
        for at in 3..<bytes.count where bytes[at] == 0x0A && bytes[at - 1] == 0x0D && bytes[at - 2] == 0x0A { return at + 1 }
        return nil
    }
}
