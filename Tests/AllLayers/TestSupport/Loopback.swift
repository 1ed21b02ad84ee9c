import Glibc
import Synchronization

/// TCP on 127.0.0.1, as tests need it.
public enum Loopback {
    /// The timeout of every wait and response in tests. It only catches hangs, so no load on the machine reaches it.
    public static let patienceSeconds = 600
    /// Older reservations are released, to stay below the usual limit of 1,024 open files.
    private static let reservationsMax = 256
    private static let reservations = Mutex<[Int32]>([])

    /// A port that refuses connections until a server binds it with SO_REUSEADDR.
    ///
    /// A bound socket reserves it, so the kernel assigns it to no other test before that server starts or after it stops.
    public static func freePort() -> UInt16 {
        let (descriptor, port) = bound(to: 0)
        reservations.withLock {
            $0.append(descriptor)
            if $0.count > reservationsMax { close($0.removeFirst()) }
        }
        return port
    }

    /// Holds a port: whoever else wants it finds it in use.
    public final class Listener: Sendable {
        public let port: UInt16
        let descriptor: Int32

        public init() { (descriptor, port) = Loopback.listening() }

        deinit { close(descriptor) }
    }

    /// A listening socket on a reserved port. The caller closes it.
    static func listening() -> (descriptor: Int32, port: UInt16) {
        let socket = bound(to: freePort())
        precondition(listen(socket.descriptor, 64) == 0, "cannot listen on 127.0.0.1: \(String(cString: strerror(errno)))")
        return socket
    }

    private static func bound(to port: UInt16) -> (descriptor: Int32, port: UInt16) {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        precondition(descriptor >= 0, "cannot create a socket: \(String(cString: strerror(errno)))")
        var one: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
        var address = address(port: port)
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, length) == 0 && getsockname(descriptor, $0, &length) == 0
            }
        }
        precondition(isBound, "cannot bind 127.0.0.1:\(port): \(String(cString: strerror(errno)))")
        return (descriptor, UInt16(bigEndian: address.sin_port))
    }

    /// A connected socket, or nil when nobody listens there.
    static func connect(port: UInt16, timeoutSeconds: Int) -> Int32? {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        var timeout = timeval(tv_sec: timeoutSeconds, tv_usec: 0)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
        var one: Int32 = 1
        setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &one, socklen_t(MemoryLayout<Int32>.size))
        var address = address(port: port)
        let connected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                Glibc.connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
            }
        }
        if connected { return descriptor }
        close(descriptor)
        return nil
    }

    private static func address(port: UInt16) -> sockaddr_in {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
        return address
    }
}
