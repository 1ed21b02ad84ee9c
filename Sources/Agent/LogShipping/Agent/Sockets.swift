import Glibc
import LogModel

/// Sockets that listen.
enum Sockets {
    /// `192.0.2.7`, `2001:db8::1`; an IPv4 address within IPv6 is itself. Empty for what is neither.
    static func host(_ address: sockaddr_storage) -> String {
        var address = address
        var text = [CChar](repeating: 0, count: 64)
        let isThere = withUnsafePointer(to: &address) { address in
            address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getnameinfo($0, socklen_t(MemoryLayout<sockaddr_storage>.size), &text, 64, nil, 0, NI_NUMERICHOST) == 0
            }
        }
        guard isThere else { return "" }
        let name = String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return name.hasPrefix("::ffff:") && name.contains(".") ? String(name.dropFirst(7)) : name
    }

    /// The name of an IP address by reverse DNS, or empty. Blocks.
    static func name(of address: String) -> String {
        var (hints, found) = (addrinfo(), UnsafeMutablePointer<addrinfo>?.none)
        hints.ai_flags = AI_NUMERICHOST
        guard getaddrinfo(address, nil, &hints, &found) == 0, let found else { return "" }
        defer { freeaddrinfo(found) }
        var text = [CChar](repeating: 0, count: 1025)
        guard getnameinfo(found.pointee.ai_addr, found.pointee.ai_addrlen, &text, 1025, nil, 0, NI_NAMEREQD) == 0 else { return "" }
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }

    static func parse(_ address: String) -> (host: String, port: UInt16)? {
        guard let colon = address.lastIndex(of: ":"), let port = UInt16(address[address.index(after: colon)...]) else { return nil }
        let host = address[..<colon]
        return (String(host.hasPrefix("[") && host.hasSuffix("]") ? host.dropFirst().dropLast() : host), port)
    }

    /// - Parameter address: `127.0.0.1:1514`, `[::]:1514`, `:1514` for all of IPv4.
    /// - Returns: the socket and its port.
    static func listen(_ address: String, type: Int32) throws(ConfigError) -> (descriptor: Int32, port: UInt16) {
        guard let (host, port) = parse(address) else {
            throw ConfigError("invalid listen address `\(address)`: expected host:port, e.g. 127.0.0.1:9080")
        }
        var hints = addrinfo()
        hints.ai_socktype = type
        hints.ai_flags = AI_PASSIVE
        var found: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(host.isEmpty ? "0.0.0.0" : host, "\(port)", &hints, &found)
        guard code == 0, let found else { throw ConfigError("cannot listen on \(address): \(String(cString: gai_strerror(code)))") }
        defer { freeaddrinfo(found) }
        let descriptor = socket(found.pointee.ai_family, type | Int32(SOCK_CLOEXEC.rawValue), 0)
        // `[::]` means every address, also where the kernel or a sandbox has no IPv6 sockets.
        if descriptor < 0 && host == "::" { return try listen(":\(port)", type: type) }
        guard descriptor >= 0 else { throw ConfigError("cannot listen on \(address): \(String(cString: strerror(errno)))") }
        var one: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
        let isStream = type == Int32(SOCK_STREAM.rawValue)
        guard bind(descriptor, found.pointee.ai_addr, found.pointee.ai_addrlen) == 0, !isStream || Glibc.listen(descriptor, 128) == 0 else {
            let reason = String(cString: strerror(errno))
            close(descriptor)
            throw ConfigError("cannot listen on \(address): \(reason)")
        }
        var own = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let bound = withUnsafeMutablePointer(to: &own) { own in
            own.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) }
        }
        guard bound == 0 else { return (descriptor, port) }
        return withUnsafeBytes(of: own) { (descriptor, UInt16(bigEndian: $0.load(fromByteOffset: 2, as: UInt16.self))) }
    }
}
