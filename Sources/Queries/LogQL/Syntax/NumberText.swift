import LogModel

/// Numbers as text.
enum NumberText {
    /// The value of a number token; digits may be parted by `_`.
    static func parse(_ text: String) throws(SyntaxError) -> Double {
        let digits = text.filter { $0 != "_" }
        let isHexadecimal = digits.hasPrefix("0x") || digits.hasPrefix("0X")
        // Go reads hexadecimal numbers only with an exponent.
        guard !isHexadecimal || digits.contains(where: { $0 == "p" || $0 == "P" }), let value = Double(digits) else {
            throw fault(text, "invalid syntax")
        }
        if value.isInfinite { throw fault(text, "value out of range") }
        return value
    }

    private static func fault(_ text: String, _ reason: String) -> SyntaxError {
        .meaning("unable to parse literal as a float: strconv.ParseFloat: parsing \(GoQuote.quoted(text)): \(reason)")
    }

    /// With six decimals, as Go's `%f`: 1 → `1.000000`. Nil when that loses digits or the value is too large to count in.
    static func sixDecimals(_ value: Double) -> String? {
        guard value.magnitude < 1e9 else { return nil }
        let millionths = (value * 1e6).rounded()
        guard millionths / 1e6 == value else { return nil }
        let digits = String(Int64(millionths.magnitude))
        let padded = String(repeating: "0", count: max(0, 7 - digits.count)) + digits
        return (value < 0 ? "-" : "") + padded.dropLast(6) + "." + padded.suffix(6)
    }
}
