import LogModel

/// Conversions without allocation for numbers of up to 15 digits, as nearly all in logs are. A Double holds their digits and their power
/// of ten exactly, so the quotient of the two is the nearest Double (Clinger's fast path).
extension GoNumber {
    private static let shortDigitsMax = 15
    private static let shortLimit = 1e15
    private static let powersOfTen: [Double] = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15]

    /// Reads `-12.5`; nil for any other spelling, and for more digits.
    static func shortFloat(_ text: [UInt8]) -> Double? {
        let isNegative = text.first == UInt8(ascii: "-")
        guard text.count <= shortDigitsMax + 2 else { return nil }
        var coefficient = 0
        var digits = 0
        var point: Int?
        for index in (isNegative ? 1 : 0)..<text.count {
            if Bytes.isDigit(text[index]) {
                coefficient = coefficient * 10 + Int(text[index] - UInt8(ascii: "0"))
                digits += 1
            } else if text[index] == UInt8(ascii: "."), point == nil {
                point = digits
            } else {
                return nil
            }
        }
        guard (1...shortDigitsMax).contains(digits) else { return nil }
        let magnitude = Double(coefficient) / powersOfTen[digits - (point ?? digits)]
        return isNegative ? -magnitude : magnitude
    }

    /// The shortest decimal `coefficient / 10^scale` that reads back as a positive `value`; nil if it has more digits.
    static func shortDecimal(_ value: Double) -> (coefficient: Int64, scale: Int)? {
        for scale in powersOfTen.indices {
            let coefficient = (value * powersOfTen[scale]).rounded()
            guard coefficient < shortLimit else { return nil }
            if coefficient > 0 && coefficient / powersOfTen[scale] == value { return (Int64(coefficient), scale) }
        }
        return nil
    }

    /// Appends `%v`.
    static func appendGeneral(_ value: Double, to out: inout [UInt8]) {
        guard abs(value) >= 1e-4, let (coefficient, scale) = shortDecimal(abs(value)) else {
            return out.append(contentsOf: general(value).utf8)
        }
        if value < 0 { out.append(UInt8(ascii: "-")) }
        if abs(value) < 1e6 { return appendDecimal(coefficient, scale: scale, to: &out) }
        let start = out.count
        append(coefficient, to: &out)
        let exponent = out.count - start - scale - 1
        while out.last == UInt8(ascii: "0") { out.removeLast() }
        if out.count > start + 1 { out.insert(UInt8(ascii: "."), at: start + 1) }
        out.append(contentsOf: (exponent < 10 ? "e+0" : "e+").utf8)
        append(Int64(exponent), to: &out)
    }

    /// Appends `%.*f`. Returns false, and appends nothing, if that has too many digits.
    static func appendFixed(_ value: Double, precision: Int, to out: inout [UInt8]) -> Bool {
        guard precision < powersOfTen.count else { return false }
        let scaled = abs(value) * powersOfTen[precision]
        guard scaled < shortLimit else { return false }
        // Where the product looks like a tie, its rounding error tells on which side the exact one lies.
        let error = (-scaled).addingProduct(abs(value), powersOfTen[precision])
        var rule = FloatingPointRoundingRule.toNearestOrEven
        if error != 0 && scaled - scaled.rounded(.down) == 0.5 { rule = error > 0 ? .up : .down }
        if value.sign == .minus { out.append(UInt8(ascii: "-")) }
        appendDecimal(Int64(scaled.rounded(rule)), scale: precision, to: &out)
        return true
    }

    /// Appends a number that is not negative, padded on the left to `width` bytes.
    static func append(_ value: Int64, width: Int, padding: UInt8 = UInt8(ascii: "0"), to out: inout [UInt8]) {
        let start = out.count
        append(value, to: &out)
        let missing = width - (out.count - start)
        if missing > 0 { out.insert(contentsOf: repeatElement(padding, count: missing), at: start) }
    }

    private static func appendDecimal(_ coefficient: Int64, scale: Int, to out: inout [UInt8]) {
        append(coefficient, width: scale + 1, to: &out)
        if scale > 0 { out.insert(UInt8(ascii: "."), at: out.count - scale) }
    }
}
