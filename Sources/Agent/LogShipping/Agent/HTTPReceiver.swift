import Glibc
import HTTPTransport
import LogModel
import Synchronization

/// A small server of HTTP/1.1 for deliveries: whole requests with a length, a thread for each connection.
final class HTTPReceiver: Sendable {
    struct Request: Sendable {
        var method: String
        /// Without the query.
        var path: String
        var headers: [String: String]
        var body: [UInt8]
        /// Whether the client closes the connection afterwards.
        var isLast: Bool
    }

    struct Answer: Sendable {
        var status: Int
        var body: String

        init(_ status: Int, _ body: String) { (self.status, self.body) = (status, body) }
    }

    let port: UInt16
    private let listener: Int32
    private let connections = Mutex<Set<Int32>>([])
    private let contentType: String
    private let bodyBytesMax: Int

    private static let connectionsMax = 64
    private static let headBytesMax = 16 << 10
    private static let idleSeconds = 120

    /// - Parameter answer: called on the connection's thread; may take its time.
    init(_ address: String, contentType: String, bodyBytesMax: Int, answer: @escaping @Sendable (Request) -> Answer) throws {
        (listener, port) = try Sockets.listen(address, type: Int32(SOCK_STREAM.rawValue))
        (self.contentType, self.bodyBytesMax) = (contentType, bodyBytesMax)
        OwnThread.start { [self] in
            while true {
                let connection = accept(listener, nil, nil)
                if connection < 0 {
                    if errno == EINVAL { return }
                    OwnThread.sleep(seconds: 0.05)
                } else if connections.withLock({ $0.count < Self.connectionsMax && $0.insert(connection).inserted }) {
                    OwnThread.start { [self] in
                        serve(connection, answer)
                        connections.withLock { _ = $0.remove(connection) }
                        close(connection)
                    }
                } else {
                    send(Answer(503, "{}"), connection, isLast: true)
                    close(connection)
                }
            }
        }
    }

    deinit { close(listener) }

    /// Accepts no more connections or requests. Responses in progress are still sent.
    func stop() {
        shutdown(listener, Int32(SHUT_RDWR))
        connections.withLock { for connection in $0 { shutdown(connection, Int32(SHUT_RD)) } }
    }

    private func serve(_ connection: Int32, _ answer: (Request) -> Answer) {
        var limit = timeval(tv_sec: Self.idleSeconds, tv_usec: 0)
        setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
        var held: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 64 << 10)
        func more() -> Bool {
            let count = recv(connection, &part, part.count, 0)
            if count > 0 { held += part[..<count] }
            return count > 0
        }
        while true {
            var from = 0
            var end = headEnd(held, &from)
            while end == nil {
                if held.count > Self.headBytesMax { return send(Answer(431, "{}"), connection, isLast: true) }
                if !more() { return }
                end = headEnd(held, &from)
            }
            guard let end, var request = head(held[..<end]) else { return send(Answer(400, "{}"), connection, isLast: true) }
            guard let length = Int(request.headers["content-length"] ?? "0"), length >= 0, request.headers["transfer-encoding"] == nil
            else {
                return send(Answer(411, "{}"), connection, isLast: true)
            }
            if length > bodyBytesMax { return send(Answer(413, "{}"), connection, isLast: true) }
            if request.headers["expect"] != nil { sendText("HTTP/1.1 100 Continue\r\n\r\n", connection) }
            while held.count < end + length { if !more() { return } }
            request.body = Array(held[end..<end + length])
            held.removeSubrange(..<(end + length))
            let isLast = request.isLast
            send(answer(request), connection, isLast: isLast)
            if isLast { return }
        }
    }

    /// Behind the blank line; `from` is up to where there is none.
    private func headEnd(_ bytes: [UInt8], _ from: inout Int) -> Int? {
        for at in max(3, from)..<max(3, bytes.count) where bytes[at] == 0x0A && bytes[at - 1] == 0x0D && bytes[at - 2] == 0x0A {
            return at + 1
        }
        from = max(0, bytes.count - 3)
        return nil
    }

    private func head(_ bytes: ArraySlice<UInt8>) -> Request? {
        let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\r\n")
        guard let words = lines.first?.split(separator: " "), words.count == 3, words[2].hasPrefix("HTTP/1.") else { return nil }
        var headers: [String: String] = [:]
        for line in lines.dropFirst() {
            guard let colon = line.firstIndex(of: ":") else { return nil }
            headers[line[..<colon].lowercased()] = String(line[line.index(after: colon)...].drop { $0 == " " })
        }
        return Request(
            method: String(words[0]), path: String(words[1].prefix { $0 != "?" }), headers: headers, body: [],
            isLast: words[2] == "HTTP/1.0" || headers["connection"]?.lowercased() == "close")
    }

    private func send(_ answer: Answer, _ connection: Int32, isLast: Bool) {
        sendText(
            "HTTP/1.1 \(answer.status) \(answer.status == 200 ? "OK" : "No")\r\nContent-Type: \(contentType)\r\n"
                + "Content-Length: \(answer.body.utf8.count)\r\n\(isLast ? "Connection: close\r\n" : "")\r\n\(answer.body)", connection)
    }

    private func sendText(_ text: String, _ connection: Int32) {
        let bytes = Array(text.utf8)
        var sent = 0
        while sent < bytes.count {
            let count = bytes.withUnsafeBytes { Glibc.send(connection, $0.baseAddress! + sent, $0.count - sent, Int32(MSG_NOSIGNAL)) }
            if count <= 0 { return }
            sent += count
        }
    }
}
