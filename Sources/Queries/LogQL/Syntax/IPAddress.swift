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
        if let bits = Self.version4(text) {
            self.init(isVersion4: true, bits: UInt128(bits))
            return
        }
        // inet_pton would ignore what follows a NUL.
        if text.contains(0) { return nil }
        // In network byte order.
        var address: UInt128 = 0
        let isValid = withUnsafeTemporaryAllocation(of: CChar.self, capacity: text.count + 1) { terminated in
            for (place, byte) in text.enumerated() { terminated[place] = CChar(truncatingIfNeeded: byte) }
            terminated[text.count] = 0
            return inet_pton(AF_INET6, terminated.baseAddress, &address) == 1
        }
        guard isValid else { return nil }
        self.init(isVersion4: false, bits: UInt128(bigEndian: address))
    }

    /// Reads four numbers up to 255 without leading zeros. Filters call it for every value, for which `inet_pton` is too slow.
    @inlinable @inline(__always)
    public static func version4(_ text: some Collection<UInt8>) -> UInt32? {
        var bits: UInt32 = 0
        var octet: UInt32 = 0
        var digits = 0
        var dots = 0
        for byte in text {
            if byte == UInt8(ascii: ".") {
                guard digits > 0 else { return nil }
                bits = bits << 8 | octet
                octet = 0
                digits = 0
                dots += 1
                continue
            }
            let digit = byte &- UInt8(ascii: "0")
            guard digit < 10, digits == 0 || octet > 0 else { return nil }
            octet = octet * 10 + UInt32(digit)
            digits += 1
            guard octet <= UInt8.max else { return nil }
        }
        return dots == 3 && digits > 0 ? bits << 8 | octet : nil
    }
}
