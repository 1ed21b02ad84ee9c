extension JSONUnescape {
    public enum Fault: Error {
        case unterminated
        case unknownEscape
        case invalidDigits
    }

    /// Decodes the escape whose backslash precedes `at`, and moves past it. A surrogate without its partner becomes U+FFFD.
    public static func appendEscape(_ bytes: UnsafeRawBufferPointer, at: inout Int, to out: inout [UInt8]) throws(Fault) {
        guard at < bytes.count else { throw .unterminated }
        let letter = bytes[at]
        at += 1
        guard letter == UInt8(ascii: "u") else {
            let byte = simple[Int(letter)]
            guard byte != 0 else { throw .unknownEscape }
            return out.append(byte)
        }
        let unit = try codeUnit(bytes, at: &at)
        let isFollowedByUnit = bytes.count - at >= 6 && bytes[at] == UInt8(ascii: "\\") && bytes[at + 1] == UInt8(ascii: "u")
        if UTF16.isLeadSurrogate(unit) && isFollowedByUnit {
            let end = at
            at += 2
            let trail = try codeUnit(bytes, at: &at)
            if UTF16.isTrailSurrogate(trail) {
                return GoRune.append(0x10000 + UInt32(unit & 0x3FF) << 10 + UInt32(trail & 0x3FF), to: &out)
            }
            at = end
        }
        GoRune.append(UInt32(unit), to: &out)
    }

    /// Reads four hexadecimal digits.
    private static func codeUnit(_ bytes: UnsafeRawBufferPointer, at: inout Int) throws(Fault) -> UInt16 {
        guard bytes.count - at >= 4 else { throw .unterminated }
        guard let unit = Hex.codeUnit(bytes, at: at, end: bytes.count) else { throw .invalidDigits }
        at += 4
        return UInt16(unit)
    }
}
