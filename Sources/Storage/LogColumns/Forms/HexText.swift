/// Hexadecimal digits, to bytes.
enum HexText {
    /// Whether all bytes are hexadecimal digits, eight at a time; notes in their highest bits whether letters were among them.
    @inline(__always)
    static func isHex(_ value: UnsafePointer<UInt8>, _ width: Int, _ upper: inout UInt64, _ lower: inout UInt64) -> Bool {
        let ones: UInt64 = 0x0101_0101_0101_0101
        var at = 0
        while at < width {
            var eight = 0x30 &* ones
            if at &+ 8 <= width {
                eight = UnsafeRawPointer(value + at).loadUnaligned(as: UInt64.self)
            } else {
                for rest in at..<width { eight = eight << 8 | UInt64(value[rest]) }
            }
            // Below 0x80 a sum has its highest bit from a certain byte on.
            let isDigit = (eight &+ 0x50 &* ones) & ~(eight &+ 0x46 &* ones)
            let isUpper = (eight &+ 0x3F &* ones) & ~(eight &+ 0x39 &* ones)
            let isLower = (eight &+ 0x1F &* ones) & ~(eight &+ 0x19 &* ones)
            let top = 0x80 &* ones
            if (isDigit | isUpper | isLower) & ~eight & top != top { return false }
            upper |= isUpper & top
            lower |= isLower & top
            at &+= 8
        }
        return true
    }

    /// The eight digits of four bytes, the first in the lowest byte.
    @inline(__always)
    static func digits(_ four: UInt32, isUpper: Bool) -> UInt64 {
        var spread = UInt64(four)
        spread = (spread | spread << 16) & 0x0000_FFFF_0000_FFFF
        spread = (spread | spread << 8) & 0x00FF_00FF_00FF_00FF
        let values = (spread >> 4 | spread << 8) & 0x0F0F_0F0F_0F0F_0F0F
        let letters = (values &+ 0x0606_0606_0606_0606) >> 4 & 0x0101_0101_0101_0101
        return values &+ DigitText.zeros &+ letters &* (isUpper ? 7 : 39)
    }

    /// Two digits to the byte, high one first; a last one alone is a high one.
    @inline(__always)
    static func pack(_ digits: UnsafePointer<UInt8>, _ width: Int, into out: UnsafeMutablePointer<UInt8>) {
        @inline(__always)
        func nibble(_ byte: UInt8) -> UInt8 { (byte & 15) &+ (byte >> 6) &* 9 }
        var at = 0
        var to = 0
        while at &+ 8 <= width {
            let eight = UInt64(littleEndian: UnsafeRawPointer(digits + at).loadUnaligned(as: UInt64.self))
            let values = eight & 0x0F0F_0F0F_0F0F_0F0F &+ (eight >> 6 & 0x0101_0101_0101_0101) &* 9
            var pairs = (values << 4 | values >> 8) & 0x00FF_00FF_00FF_00FF
            pairs = (pairs | pairs >> 8) & 0x0000_FFFF_0000_FFFF
            pairs |= pairs >> 16
            UnsafeMutableRawPointer(out + to).storeBytes(of: UInt32(truncatingIfNeeded: pairs).littleEndian, as: UInt32.self)
            at &+= 8
            to &+= 4
        }
        while at &+ 1 < width {
            out[to] = nibble(digits[at]) << 4 | nibble(digits[at &+ 1])
            at &+= 2
            to &+= 1
        }
        if at < width { out[to] = nibble(digits[at]) << 4 }
    }
}
