/// Percent encoding (RFC 3986, section 2.1), for URLs, forms and AWS signatures.
public enum PercentEncoding {
    /// Escapes every byte except letters, digits and `-._~`, with upper-case digits as Signature V4 requires.
    ///
    /// - Parameter keepsSlash: for paths.
    /// - Parameter spaceIsPlus: as Go's `url.QueryEscape`.
    public static func encode(bytes: [UInt8], keepsSlash: Bool = false, spaceIsPlus: Bool = false) -> [UInt8] {
        var out: [UInt8] = []
        out.reserveCapacity(bytes.count)
        for byte in bytes {
            switch byte {
            case _ where Bytes.isNameByte(byte), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "~"): out.append(byte)
            case UInt8(ascii: "/") where keepsSlash: out.append(byte)
            case UInt8(ascii: " ") where spaceIsPlus: out.append(UInt8(ascii: "+"))
            default: out += [UInt8(ascii: "%"), Hex.upper[Int(byte >> 4)], Hex.upper[Int(byte & 15)]]
            }
        }
        return out
    }

    public static func encode(_ text: String, keepsSlash: Bool = false, spaceIsPlus: Bool = false) -> String {
        String(decoding: encode(bytes: Array(text.utf8), keepsSlash: keepsSlash, spaceIsPlus: spaceIsPlus), as: UTF8.self)
    }

    /// Appends the decoded bytes. An invalid escape is copied.
    ///
    /// - Parameter plusIsSpace: as in forms, and in the keys of S3's events and listings.
    /// - Parameter decodesBackslashX: also decodes `\x20`, which CloudFront writes in x-forwarded-for.
    /// - Returns: the first invalid escape, such as `%zz`, for callers that reject it.
    @discardableResult
    public static func decode(
        _ bytes: UnsafeRawBufferPointer, plusIsSpace: Bool = false, decodesBackslashX: Bool = false, to out: inout [UInt8]
    ) -> [UInt8]? {
        var firstInvalid: [UInt8]?
        var at = 0
        while at < bytes.count {
            let byte = bytes[at]
            at += 1
            switch byte {
            case UInt8(ascii: "%"):
                let decoded = hexByte(bytes, at: at)
                out.append(decoded ?? byte)
                if decoded != nil {
                    at += 2
                } else if firstInvalid == nil {
                    firstInvalid = [byte] + bytes[at...].prefix(2)
                }
            case UInt8(ascii: "\\") where decodesBackslashX && at < bytes.count && bytes[at] == UInt8(ascii: "x"):
                let decoded = hexByte(bytes, at: at + 1)
                out.append(decoded ?? byte)
                if decoded != nil { at += 3 }
            case UInt8(ascii: "+") where plusIsSpace: out.append(UInt8(ascii: " "))
            default: out.append(byte)
            }
        }
        return firstInvalid
    }

    /// `a%20b` → `a b`. An invalid escape is copied, and invalid UTF-8 becomes U+FFFD.
    public static func decode(_ text: String, plusIsSpace: Bool = false) -> String {
        var out: [UInt8] = []
        _ = Array(text.utf8).withUnsafeBytes { decode($0, plusIsSpace: plusIsSpace, to: &out) }
        return String(decoding: out, as: UTF8.self)
    }

    /// Whether the text has a valid escape.
    public static func containsEscape(_ bytes: UnsafeRawBufferPointer) -> Bool {
        bytes.indices.contains { bytes[$0] == UInt8(ascii: "%") && hexByte(bytes, at: $0 + 1) != nil }
    }

    private static func hexByte(_ bytes: UnsafeRawBufferPointer, at: Int) -> UInt8? {
        guard bytes.count - at >= 2, let high = Hex.value(bytes[at]), let low = Hex.value(bytes[at + 1]) else { return nil }
        return high << 4 | low
    }
}
