import CShims
import Glibc

/// Decrypts one syslog connection.
final class SyslogTLSSession {
    enum Status { case open, closed, failed }

    private let session: OpaquePointer
    /// The maximum size of a TLS record's content.
    private static let recordBytes = 16 << 10

    init(_ session: OpaquePointer) { self.session = session }

    deinit { shim_tls_free(session) }

    /// Takes received bytes, appends their content to `plain`, and writes the handshake's responses to the socket.
    func decrypt(_ received: [UInt8], into plain: inout [UInt8], socket: Int32) -> Status {
        guard shim_tls_feed(session, received, received.count) else { return .failed }
        var buffer = [UInt8](repeating: 0, count: Self.recordBytes)
        var result = shim_tls_read(session, &buffer, Self.recordBytes)
        while result > 0 {
            plain += buffer[..<result]
            result = shim_tls_read(session, &buffer, Self.recordBytes)
        }
        if result == SHIM_TLS_ENDED { shim_tls_end(session) }
        let isSent = respond(socket, &buffer)
        if result == SHIM_TLS_ENDED { return .closed }
        // After the handshake, a sender that has closed its socket may still have messages to be read.
        return result == SHIM_TLS_WAITS && (isSent || shim_tls_is_agreed(session)) ? .open : .failed
    }

    /// A handshake fits the socket's buffer, and one thread serves all connections, so this never waits.
    private func respond(_ socket: Int32, _ buffer: inout [UInt8]) -> Bool {
        var isSent = true
        while case let count = shim_tls_take(session, &buffer, Self.recordBytes), count > 0 {
            isSent = isSent && send(socket, buffer, count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL)) == count
        }
        return isSent
    }
}
