import LogModel

/// Decodes the escapes of a JSON string.
public enum JSONEscapes {
    /// Appends the decoded text of `bytes[range]`, which is without quotes, to `out`.
    ///
    ///     caf\u00e9 → café      \ud83d\ude00 → 😀
    ///
    /// - Returns: false, with `out` partly written, at an unknown escape, a short `\u`, or half a surrogate pair.
    public static func decode(_ bytes: UnsafeRawBufferPointer, _ range: Range<Int>, into out: inout [UInt8]) -> Bool {
        var at = range.lowerBound
        let end = range.upperBound
        while true {
            at = JSONUnescape.append(UnsafeRawBufferPointer(rebasing: bytes[..<end]), from: at, to: &out)
            if at == end { return true }
            let byte = bytes[at]
            guard byte == UInt8(ascii: "\\") else {
                out.append(byte)
                at += 1
                continue
            }
            guard at + 1 < end else { return false }
            if bytes[at + 1] == UInt8(ascii: "u") {
                guard var value = Hex.codeUnit(bytes, at: at + 2, end: end) else { return false }
                at += 6
                if value >= 0xD800 && value <= 0xDFFF {
                    // A character beyond the first 65536 comes as two escapes.
                    guard value < 0xDC00, at + 1 < end, bytes[at] == UInt8(ascii: "\\"), bytes[at + 1] == UInt8(ascii: "u"),
                        let low = Hex.codeUnit(bytes, at: at + 2, end: end), low >= 0xDC00, low <= 0xDFFF
                    else { return false }
                    value = 0x10000 + (value - 0xD800) << 10 + (low - 0xDC00)
                    at += 6
                }
                GoRune.append(value, to: &out)
                continue
            }
            return false
        }
    }
}
