import Glibc
import LogModel
import LogqLines
import LokiAPI

/// Receives the provider's redirect on 127.0.0.1 (RFC 8252, section 7.3). Only the request line matters.
final class LoopbackRedirect {
    private static let connectionsMax = 16
    private static let requestBytesMax = 64 << 10
    private static let pollMilliseconds: Int32 = 1000

    /// The redirect URL, with the port that was assigned in place of 0.
    let url: String
    private let listener: Int32
    /// The bytes received so far, oldest connection first. Browsers open spare connections, and send nothing on them.
    private var connections: [(descriptor: Int32, bytes: [UInt8])] = []

    init(_ wanted: String) throws(CommandFailure) {
        guard let match = wanted.wholeMatch(of: /http:\/\/(127\.0\.0\.1|localhost):([0-9]+)(\/[^?#\s]*)?/), let port = UInt16(match.2)
        else {
            throw CommandFailure(
                sentence: "invalid --redirect-url `\(wanted)`: expected http://127.0.0.1:PORT/PATH or http://localhost:PORT/PATH")
        }
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
        var isOn: Int32 = 1
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, length) == 0 && getsockname(listener, $0, &length) == 0
            }
        }
        guard isBound, listen(listener, Int32(Self.connectionsMax)) == 0 else {
            let cause = String(cString: strerror(errno))
            close(listener)
            throw CommandFailure(sentence: "cannot listen on 127.0.0.1:\(port): \(cause); choose another port with --redirect-url")
        }
        self.listener = listener
        url = "http://\(match.1):\(UInt16(bigEndian: address.sin_port))\(match.3 ?? "")"
    }

    deinit {
        close(listener)
        for connection in connections { close(connection.descriptor) }
    }

    /// Returns the parameters of the first request with this state, or nil after the timeout. Any local program or web page can send others.
    func wait(state: String, timeout: Int64) -> FormValues? {
        let deadline = WallClock.system.monotonic() + timeout
        while WallClock.system.monotonic() < deadline {
            var watched = ([listener] + connections.map(\.descriptor)).map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
            guard poll(&watched, nfds_t(watched.count), Self.pollMilliseconds) > 0 else { continue }
            for index in connections.indices.reversed() where watched[index + 1].revents != 0 {
                guard receive(at: index) else { continue }
                let (descriptor, bytes) = connections.remove(at: index)
                defer { close(descriptor) }
                if let parameters = Self.parameters(bytes), parameters["state"] == state {
                    Self.respond(descriptor, "200 OK", "You can close this tab and return to logq.\n")
                    return parameters
                }
                Self.respond(descriptor, "404 Not Found", "This is not the sign-in that logq is waiting for.\n")
            }
            if watched[0].revents != 0 { acceptConnection() }
        }
        return nil
    }

    private func acceptConnection() {
        let descriptor = accept(listener, nil, nil)
        guard descriptor >= 0 else { return }
        if connections.count == Self.connectionsMax { close(connections.removeFirst().descriptor) }
        connections.append((descriptor, []))
    }

    /// Returns whether the request has ended.
    private func receive(at index: Int) -> Bool {
        var buffer = [UInt8](repeating: 0, count: Self.requestBytesMax)
        let count = recv(connections[index].descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        guard count > 0 else { return true }
        connections[index].bytes += buffer[..<count]
        let bytes = connections[index].bytes
        return bytes.count >= Self.requestBytesMax || bytes.firstRange(of: "\r\n\r\n".utf8) != nil
    }

    private static func parameters(_ request: [UInt8]) -> FormValues? {
        let words = request.split(separator: UInt8(ascii: " "), maxSplits: 2)
        guard words.count == 3, let mark = words[1].firstIndex(of: UInt8(ascii: "?")) else { return nil }
        do { return try FormValues(query: String(decoding: words[1][(mark + 1)...], as: UTF8.self)) } catch { return nil }
    }

    private static func respond(_ descriptor: Int32, _ status: String, _ text: String) {
        let head = "HTTP/1.1 \(status)\r\nContent-Type: text/plain\r\nContent-Length: \(text.utf8.count)\r\nConnection: close\r\n\r\n"
        let bytes = Array((head + text).utf8)
        // The sign-in does not depend on this message.
        _ = send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))
    }
}
