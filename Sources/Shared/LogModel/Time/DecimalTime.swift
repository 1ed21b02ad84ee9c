/// Times that are numbers, as JSON writes them: `1791375232833`, `1791375232833.5`, `1.791375232833e+12`.
public enum DecimalTime {
    /// Unix times outside the years 2001 to 2096 are some other number.
    private static let plausibleTimes: Range<Timestamp> = 1_000_000_000_000_000_000..<4_000_000_000_000_000_000
    private static let exponentMax = 39

    /// Nanoseconds since 1970; what is finer is left out.
    ///
    /// - Parameter digits: 10 to that power is the number of units in a second.
    public static func nanoseconds(_ text: [UInt8], digits: Int) -> Timestamp? {
        text.withUnsafeBytes { nanoseconds($0, digits: digits) }
    }

    /// Reads seconds, milliseconds, microseconds or nanoseconds, whichever gives a plausible time.
    public static func inAnyUnit(_ text: UnsafeRawBufferPointer) -> Timestamp? {
        for digits in stride(from: 0, through: 9, by: 3) {
            if let time = nanoseconds(text, digits: digits), plausibleTimes.contains(time) { return time }
        }
        return nil
    }

    private static func nanoseconds(_ text: UnsafeRawBufferPointer, digits: Int) -> Timestamp? {
        let whole = text.prefix(while: Bytes.isDigit)
        let hasPoint = whole.endIndex < text.count && text[whole.endIndex] == UInt8(ascii: ".")
        let fraction = text[(whole.endIndex + (hasPoint ? 1 : 0))...].prefix(while: Bytes.isDigit)
        guard !whole.isEmpty || !fraction.isEmpty, let exponent = exponent(text[fraction.endIndex...]) else { return nil }
        // Digits before the point of the number of nanoseconds.
        let count = whole.count + exponent + 9 - digits
        var value: Int64 = 0
        for index in 0..<max(0, count) {
            let position = index < whole.count ? index : fraction.startIndex + index - whole.count
            let digit = position < fraction.endIndex ? text[position] - UInt8(ascii: "0") : 0
            let (tens, isOver) = value.multipliedReportingOverflow(by: 10)
            let (sum, isMore) = tens.addingReportingOverflow(Int64(digit))
            if isOver || isMore { return nil }
            value = sum
        }
        return value
    }

    private static func exponent(_ text: Slice<UnsafeRawBufferPointer>) -> Int? {
        guard let first = text.first else { return 0 }
        guard first | 0x20 == UInt8(ascii: "e"), let power = Int(String(decoding: text.dropFirst(), as: UTF8.self)) else { return nil }
        return power.magnitude <= exponentMax ? power : nil
    }
}
