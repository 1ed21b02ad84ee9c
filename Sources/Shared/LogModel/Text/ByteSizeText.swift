/// Sizes in bytes as text: `5KB` (1000), `1.5MiB` (1024²), `100B`, `42`.
public enum ByteSizeText {
    /// Why a text is no size.
    public struct Fault: Error, Equatable, CustomStringConvertible {
        public var description: String
    }

    private static let decimalNames = ["B", "kB", "MB", "GB", "TB", "PB", "EB"]

    /// The number of bytes; units in any case, with or without a space, `B` may be left out (`5K`).
    ///
    ///     parse("1.5KB") == 1500        parse("2 MiB") == 2_097_152        parse("7") == 7
    ///
    /// - Throws: ``Fault`` (`unhandled size name: ns`).
    public static func parse(_ text: String) throws(Fault) -> UInt64 {
        let digits = text.utf8.prefix { ($0 >= 48 && $0 <= 57) || $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ",") }
        var number = String(Substring(digits))
        if digits.contains(UInt8(ascii: ",")) { number.removeAll { $0 == "," } }
        guard !number.isEmpty, let value = Double(number) else {
            throw Fault(description: "strconv.ParseFloat: parsing \(GoQuote.quoted(number)): invalid syntax")
        }
        let rest = text.utf8.dropFirst(digits.count)
        // Unicode's rules for case and spaces are slow, and rarely needed.
        var unit: String { Substring(rest).lowercased().trimmingSpaces() }
        guard let multiplier = multiplier(rest.drop(while: { $0 == UInt8(ascii: " ") })) ?? multiplier(unit[...].utf8) else {
            throw Fault(description: "unhandled size name: \(unit)")
        }
        let total = value * multiplier
        // 2^64 as a Double: anything below it converts without a trap.
        guard total < 18_446_744_073_709_551_616 else { throw Fault(description: "too large: \(text)") }
        return UInt64(total)
    }

    /// Reads a unit in ASCII of either case: an optional prefix, which an `i` makes binary, and an optional `b`.
    private static func multiplier(_ unit: Substring.UTF8View) -> Double? {
        var rest = unit
        func skip(_ letter: UInt8) -> Bool {
            guard let first = rest.first, first | 0x20 == letter else { return false }
            rest = rest.dropFirst()
            return true
        }
        var multiplier = 1.0
        for (power, prefix) in "kmgtpe".utf8.enumerated() where skip(prefix) {
            let base: Double = skip(UInt8(ascii: "i")) ? 1024 : 1000
            for _ in 0...power { multiplier *= base }
            break
        }
        _ = skip(UInt8(ascii: "b"))
        return rest.isEmpty ? multiplier : nil
    }

    /// A text that reads back as `bytes`: `1.5kB` when two digits say it all, as Loki prints it, else `1234567B`.
    ///
    /// Loki rounds (`1.2MB`); a formatter must not change what a query finds.
    public static func literal(_ bytes: UInt64) -> String {
        if bytes == 0 { return "0kB" }  // `0B` would begin a binary number
        var unit: UInt64 = 1
        for name in decimalNames.dropLast() {  // `5EB` would begin an exponent
            let tenths = bytes / max(1, unit / 10)
            if unit > 1, bytes >= unit, bytes < unit * 10, bytes % (unit / 10) == 0 { return "\(tenths / 10).\(tenths % 10)\(name)" }
            if bytes >= unit, bytes < unit * 1_000, bytes % unit == 0 { return "\(bytes / unit)\(name)" }
            unit *= 1_000
        }
        return "\(bytes)B"
    }
}
