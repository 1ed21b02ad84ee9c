import Glibc
import LogModel
import LogParsing

/// A syslog socket with its connections and their incomplete messages.
final class SyslogListener: SharedResource, @unchecked Sendable {
    // Sendable: one source's thread uses it at a time; the next starts after that has ended.
    struct Connection {
        var descriptor: Int32
        /// The peer's IP address.
        var sender: String
        var framer: SyslogFramer
        var touchedAt: Timestamp
        var tls: SyslogTLSSession?
    }

    let descriptor: Int32
    let port: UInt16
    var connections: [Connection] = []
    private var dropCount: UInt32 = 0

    init(_ address: String, isTCP: Bool) throws(ConfigError) {
        (descriptor, port) = try Sockets.listen(address, type: Int32((isTCP ? SOCK_STREAM : SOCK_DGRAM).rawValue))
        if isTCP { return }
        // Bursts wait in the kernel while a batch is sent.
        var bytes: Int32 = 4 << 20
        setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &bytes, socklen_t(MemoryLayout<Int32>.size))
    }

    /// Returns the number of datagrams that the kernel has dropped since the last call.
    func takeDropCount() -> UInt32 {
        // SO_MEMINFO fills an array, of which SK_MEMINFO_DROPS is the last (linux/sock_diag.h).
        let option: Int32 = 55
        var values = [UInt32](repeating: 0, count: 9)
        var length = socklen_t(values.count * MemoryLayout<UInt32>.size)
        guard getsockopt(descriptor, SOL_SOCKET, option, &values, &length) == 0 else { return 0 }
        return values[8] &- exchange(&dropCount, with: values[8])
    }

    func close() { for descriptor in [descriptor] + connections.map(\.descriptor) { Glibc.close(descriptor) } }
}
