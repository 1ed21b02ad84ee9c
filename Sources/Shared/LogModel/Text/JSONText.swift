/// Appends JSON to a buffer of bytes.
public enum JSONText {
    /// Appends a JSON string, including its quotes.
    public static func append(string bytes: UnsafeRawBufferPointer, escaping: JSONEscaping = .html, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "\""))
        appendContent(bytes, escaping, to: &out)
        out.append(UInt8(ascii: "\""))
    }

    public static func append(string bytes: [UInt8], escaping: JSONEscaping = .html, to out: inout [UInt8]) {
        bytes.withUnsafeBytes { append(string: $0, escaping: escaping, to: &out) }
    }

    public static func append(string text: String, escaping: JSONEscaping = .html, to out: inout [UInt8]) {
        var text = text
        text.withUTF8 { append(string: UnsafeRawBufferPointer($0), escaping: escaping, to: &out) }
    }

    /// `{"app":"shop","env":"prod"}`
    public static func append(labels: Labels, escaping: JSONEscaping = .html, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "{"))
        var isFirst = true
        // swift-format-ignore: ReplaceForEachWithForLoop
        labels.forEach { name, value in
            if !isFirst { out.append(UInt8(ascii: ",")) }
            isFirst = false
            append(string: name, escaping: escaping, to: &out)
            out.append(UInt8(ascii: ":"))
            append(string: value, escaping: escaping, to: &out)
        }
        out.append(UInt8(ascii: "}"))
    }

    /// `["a","b"]`
    public static func append(strings: [String], escaping: JSONEscaping = .html, to out: inout [UInt8]) {
        out.append(UInt8(ascii: "["))
        for (index, text) in strings.enumerated() {
            if index > 0 { out.append(UInt8(ascii: ",")) }
            append(string: text, escaping: escaping, to: &out)
        }
        out.append(UInt8(ascii: "]"))
    }

    /// Appends text that is JSON already.
    @inlinable
    public static func append(_ text: StaticString, to out: inout [UInt8]) {
        out.append(contentsOf: UnsafeBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
    }

    private static func appendContent(_ bytes: UnsafeRawBufferPointer, _ escaping: JSONEscaping, to out: inout [UInt8]) {
        var at = 0
        while at < bytes.count {
            // The fast path copies DEL, which a terminal must not receive.
            if escaping != .terminal { at = appendCommon(bytes, from: at, escaping, to: &out) }
            if at == bytes.count { return }
            let (scalar, length) = GoRune.decode(bytes, at: at)
            let isInvalid = scalar == GoRune.error && length == 1
            if isInvalid && escaping == .html {
                out += UTF8Text.replacement
                at += 1
            } else if isInvalid {
                precondition(escaping != .verbatim, "the fast path copies every byte above 0x7F")
                var repaired = String(decoding: bytes[at...], as: UTF8.self)
                return repaired.withUTF8 { appendContent(UnsafeRawBufferPointer($0), escaping, to: &out) }
            } else if escaping.escapes(scalar) {
                escape(scalar, to: &out)
                at += length
            } else {
                let end = endOfMultibyteRun(bytes, from: at + length)
                out.append(contentsOf: UnsafeRawBufferPointer(rebasing: bytes[at..<end]))
                at = end
            }
        }
    }

    /// Skips valid multibyte characters that no policy escapes.
    private static func endOfMultibyteRun(_ bytes: UnsafeRawBufferPointer, from start: Int) -> Int {
        var end = start
        while end < bytes.count, bytes[end] >= 0x80, !JSONEscaping.canEscape(leadByte: bytes[end]) {
            let length = UTF8Text.scalarLength(bytes, end)
            if length == 0 { break }
            end += length
        }
        return end
    }

    /// Appends ASCII text, with quotes, backslashes and newlines escaped. Returns the first byte that needs more, or the end.
    private static func appendCommon(_ bytes: UnsafeRawBufferPointer, from start: Int, _ escaping: JSONEscaping, to out: inout [UInt8])
        -> Int
    {
        let htmlMask: UInt64 = escaping == .html ? .max : 0
        let nonASCIIMask: UInt64 = escaping == .verbatim ? 0 : .max
        var (at, isStopped) = (start, false)
        while at < bytes.count && !isStopped {
            let end = min(bytes.count, at + 256)
            out.append(atMost: 2 * (end - at) + 8) { out in
                var count = 0
                while at < end {
                    // The last bytes are followed by plain ones.
                    let word =
                        bytes.count &- at >= 8
                        ? UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self))
                        : bytes[at...].reversed().reduce(0x6161_6161_6161_6161) { $0 << 8 | UInt64($1) }
                    UnsafeMutableRawPointer(out + count).storeBytes(of: word.littleEndian, as: UInt64.self)
                    let plain = min(specialBytes(word, htmlMask, nonASCIIMask).trailingZeroBitCount >> 3, end &- at)
                    (at, count) = (at &+ plain, count &+ plain)
                    if plain == 8 || at == end { continue }
                    let byte = bytes[at]
                    isStopped = byte != 0x22 && byte != 0x5C && byte != 0x0A
                    if isStopped { break }
                    (out[count], out[count &+ 1]) = (0x5C, byte == 0x0A ? UInt8(ascii: "n") : byte)
                    (at, count) = (at &+ 1, count &+ 2)
                }
                return count
            }
        }
        return at
    }

    /// Bit 7 of each of the eight bytes that is below 0x20, above 0x7F, or one of `"`, `&`, `<`, `>`, `\`. Bits above the lowest
    /// such byte may be wrong: a borrow runs upwards. A mask of zero excludes `&`, `<` and `>`, or the bytes above 0x7F.
    @inline(__always)
    private static func specialBytes(_ word: UInt64, _ htmlMask: UInt64, _ nonASCIIMask: UInt64) -> UInt64 {
        let ones: UInt64 = 0x0101_0101_0101_0101
        func zeroBytes(_ x: UInt64) -> UInt64 { (x &- ones) & ~x }
        let control = (word &- ones &* 0x20) & ~word
        // `"` and `&` differ in one bit, so do `<` and `>`.
        let quoteOrAmpersand = zeroBytes((word & ~((ones &* 0x04) & htmlMask)) ^ ones &* 0x22)
        let angle = zeroBytes((word & ~(ones &* 0x02)) ^ ones &* 0x3C)
        let backslash = zeroBytes(word ^ ones &* 0x5C)
        return (control | quoteOrAmpersand | (angle & htmlMask) | backslash | (word & nonASCIIMask)) & (ones &* 0x80)
    }

    private static func escape(_ scalar: UInt32, to out: inout [UInt8]) {
        precondition(scalar <= 0xFFFF, "no policy escapes a character that needs a surrogate pair")
        out.append(UInt8(ascii: "\\"))
        switch scalar {
        case UInt32(UInt8(ascii: "\"")), UInt32(UInt8(ascii: "\\")): out.append(UInt8(scalar))
        case UInt32(UInt8(ascii: "\n")): out.append(UInt8(ascii: "n"))
        case UInt32(UInt8(ascii: "\r")): out.append(UInt8(ascii: "r"))
        case UInt32(UInt8(ascii: "\t")): out.append(UInt8(ascii: "t"))
        default:
            out.append(UInt8(ascii: "u"))
            Hex.append(scalar, digits: 4, to: &out)
        }
    }
}
