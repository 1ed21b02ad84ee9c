/// Hexadecimal digits.
public enum Hex {
    public static let upper = Array("0123456789ABCDEF".utf8)
    public static let lower = Array("0123456789abcdef".utf8)

    /// Appends the lowest `digits` digits of `value` in lower case.
    static func append(_ value: UInt32, digits: Int, to out: inout [UInt8]) {
        let alphabet = lower
        out.append(atMost: digits) { out in
            for index in 0..<digits { out[index] = alphabet[Int(value >> (4 * (digits - 1 - index)) & 15)] }
            return digits
        }
    }

    @inline(__always)
    public static func value(_ byte: UInt8) -> UInt8? {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
        case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
        case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
        default: nil
        }
    }
}
