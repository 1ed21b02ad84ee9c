/// Numbers with the fewest digits that read back as the same.
extension GoNumber {
    /// `%v`: `12345.5`, `1e+06`, `1e-05`; with an exponent below 1e-4 and from 10^limit on.
    public static func general(_ value: Double, limit: Int = 6) -> String {
        guard value.isFinite else { return special(value) }
        let power = shortest(value).exponent - 1
        return value != 0 && (power < -4 || power >= limit) ? scientific(value) : plain(value)
    }

    /// `%e`: `3e+00`, `1.2345e+04`, as the API has the values of alerts.
    public static func scientific(_ value: Double) -> String {
        guard value.isFinite else { return special(value) }
        let (digits, exponent) = shortest(value)
        let text = String(decoding: digits.isEmpty ? [UInt8(ascii: "0")] : digits, as: UTF8.self)
        let power = digits.isEmpty ? 0 : exponent - 1
        let size = power.magnitude < 10 ? "0\(power.magnitude)" : "\(power.magnitude)"
        return (value.sign == .minus ? "-" : "") + text.prefix(1) + (text.utf8.count > 1 ? "." + text.dropFirst() : "")
            + (power < 0 ? "e-" : "e+") + size
    }

    /// Never with an exponent: `1000000`, `0.000001234`, `-2.5`, `NaN`, `+Inf`.
    public static func plain(_ value: Double) -> String {
        var out: [UInt8] = []
        appendPlain(value, to: &out)
        return String(decoding: out, as: UTF8.self)
    }

    /// The same as UTF-8.
    public static func appendPlain(_ value: Double, to out: inout [UInt8]) {
        guard value.isFinite else { return out.append(contentsOf: special(value).utf8) }
        if value.rounded(.towardZero) == value && abs(value) < 9e15 && !(value == 0 && value.sign == .minus) {
            return append(Int64(value), to: &out)
        }
        let (digits, point) = shortest(value)
        let zero = UInt8(ascii: "0")
        if value.sign == .minus { out.append(UInt8(ascii: "-")) }
        if point <= 0 { out.append(zero) }
        for place in 0..<max(point, 0) { out.append(place < digits.count ? digits[place] : zero) }
        if digits.count > point && !digits.isEmpty {
            out.append(UInt8(ascii: "."))
            if point < 0 { out.append(contentsOf: repeatElement(zero, count: -point)) }
            out.append(contentsOf: digits[max(point, 0)...])
        }
    }

    public static func append(_ value: Int64, to out: inout [UInt8]) {
        if value < 0 { out.append(UInt8(ascii: "-")) }
        var rest = value.magnitude
        var digits = 1
        var bound: UInt64 = 10
        // 10^19 is the largest power of ten that fits, and no magnitude has more than 19 digits.
        while digits < 19 && rest >= bound {
            digits += 1
            bound &*= 10
        }
        out.append(contentsOf: repeatElement(UInt8(ascii: "0"), count: digits))
        var at = out.count - 1
        for _ in 0..<digits {
            out[at] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
            rest /= 10
            at -= 1
        }
    }

    private static func special(_ value: Double) -> String { value.isNaN ? "NaN" : value < 0 ? "-Inf" : "+Inf" }
}
