#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// An address of either family; the low 32 bits count for version 4.
public struct IPAddress: Equatable, Sendable {
    public var isVersion4: Bool
    public var bits: UInt128

    public init(isVersion4: Bool, bits: UInt128) {
        self.isVersion4 = isVersion4
        self.bits = bits
    }

    /// `10.0.0.1`, `fe80::1`, `::ffff:1.2.3.4`; nil if `text` is no address.
    public init?(parsing text: some Collection<UInt8>) {
        // inet_pton would ignore what follows a NUL.
        if text.contains(0) { return nil }
        let isVersion4 = !text.contains(UInt8(ascii: ":"))
        var terminated: [CChar] = text.map { CChar(truncatingIfNeeded: $0) }
        terminated.append(0)
        var bytes = [UInt8](repeating: 0, count: isVersion4 ? MemoryLayout<in_addr>.size : MemoryLayout<in6_addr>.size)
        guard inet_pton(isVersion4 ? AF_INET : AF_INET6, terminated, &bytes) == 1 else { return nil }
        var bits: UInt128 = 0
        for byte in bytes { bits = bits << 8 | UInt128(byte) }
        self.init(isVersion4: isVersion4, bits: bits)
    }
}
