/// The common part of decoding a JSON string. What it stops at, each reader handles by its own rules.
public enum JSONUnescape {
    /// By the byte after a backslash: the byte that the two stand for, or 0.
    public static let simple: [UInt8] = (0...255).map { (byte: UInt8) in
        switch Unicode.Scalar(byte) {
        case "\"", "\\", "/": byte
        case "b": 0x08
        case "f": 0x0C
        case "n": 0x0A
        case "r": 0x0D
        case "t": 0x09
        default: 0
        }
    }

    private static let chunkBytes = 1024

    /// Appends the text from `start` on, with escapes such as `\n` decoded. Returns where it stopped: at the end, at a quote, or at the backslash
    /// of `\u` or of an invalid escape.
    public static func append(_ bytes: UnsafeRawBufferPointer, from start: Int, to out: inout [UInt8]) -> Int {
        var (at, isStopped) = (start, false)
        simple.withUnsafeBufferPointer { simple in
            while at < bytes.count && !isStopped {
                let end = min(bytes.count, at + chunkBytes)
                out.append(atMost: end - at + 8) { out in
                    var count = 0
                    while at < end {
                        if bytes.count &- at >= 8 {
                            let word = bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self)
                            UnsafeMutableRawPointer(out + count).storeBytes(of: word, as: UInt64.self)
                            let plain = (marks(word.littleEndian, 0x22) | marks(word.littleEndian, 0x5C)).trailingZeroBitCount >> 3
                            (at, count) = (at &+ plain, count &+ plain)
                            if plain == 8 { continue }
                        }
                        let isEscape = bytes[at] == 0x5C
                        out[count] = !isEscape ? bytes[at] : at &+ 1 < bytes.count ? simple[Int(bytes[at &+ 1])] : 0
                        isStopped = isEscape ? out[count] == 0 : bytes[at] == 0x22
                        if isStopped { break }
                        (at, count) = (at &+ (isEscape ? 2 : 1), count &+ 1)
                    }
                    return count
                }
            }
        }
        return at
    }

    /// Bit 7 of the lowest byte that equals `byte`; higher bits may be wrong.
    @inline(__always)
    private static func marks(_ word: UInt64, _ byte: UInt64) -> UInt64 {
        let difference = word ^ 0x0101_0101_0101_0101 &* byte
        return (difference &- 0x0101_0101_0101_0101) & ~difference & 0x8080_8080_8080_8080
    }
}
