import LogModel

/// Why a label's value is no number, duration or size; `details` as Go words it.
package struct ValueFault: Error {
    var details: String
}

/// Values of labels as numbers, for label filters and `unwrap`.
package enum ValueText {
    /// Go's ParseFloat: `1_000` is 1000, `1e400` out of range.
    package static func number(_ bytes: UnsafeRawBufferPointer) -> Result<Double, ValueFault> {
        if let value = plainNumber(bytes) { return .success(value) }
        var text = [UInt8](bytes)
        if text.contains(underscore) {
            if !separatesDigits(text) { return .failure(fault(bytes, "invalid syntax")) }
            text.removeAll { $0 == underscore }
        }
        guard let value = GoNumber.float(text) else { return .failure(fault(bytes, "invalid syntax")) }
        if value.isInfinite && text.contains(where: Bytes.isDigit) { return .failure(fault(bytes, "value out of range")) }
        return .success(value)
    }

    /// `-12.5`, as nearly all numbers in logs are. So many digits are exact in a Double, as is the power of ten, so their quotient is the
    /// nearest one.
    static func plainNumber(_ bytes: UnsafeRawBufferPointer) -> Double? {
        guard let first = bytes.first, bytes.count <= 17 else { return nil }
        var (digits, decimals, value) = (0, -1, 0)
        for byte in first == UInt8(ascii: "-") ? bytes.dropFirst() : bytes[...] {
            if Bytes.isDigit(byte) {
                value = value * 10 + Int(byte - 0x30)
                digits += 1
                if decimals >= 0 { decimals += 1 }
            } else if byte == UInt8(ascii: "."), decimals < 0 {
                decimals = 0
            } else {
                return nil
            }
        }
        guard (1...15).contains(digits) else { return nil }
        var number = Double(value)
        if decimals > 0 { number /= powersOfTen[decimals] }
        return first == UInt8(ascii: "-") ? -number : number
    }

    /// What `digits / 10^scale` is as a text of `scale` decimals; nil: too many digits to tell without it.
    static func number(_ digits: Int64, _ scale: Int) -> Double? {
        guard digits.magnitude < 1_000_000_000_000_000, scale < powersOfTen.count else { return nil }
        return scale == 0 ? Double(digits) : Double(digits) / powersOfTen[scale]
    }

    private static let powersOfTen: [Double] = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15]

    private static let underscore = UInt8(ascii: "_")

    /// Whether a digit stands on both sides of every underscore; before the first one of a hexadecimal number its `x` may.
    private static func separatesDigits(_ text: [UInt8]) -> Bool {
        let isHexadecimal = GoNumber.isHexadecimal(text)
        func isDigit(_ at: Int) -> Bool {
            guard text.indices.contains(at) else { return false }
            return isHexadecimal ? Hex.value(text[at]) != nil : Bytes.isDigit(text[at])
        }
        return text.indices.allSatisfy { at in
            if text[at] != underscore { return true }
            return isDigit(at + 1) && (isDigit(at - 1) || isHexadecimal && text[at - 1] | 0x20 == UInt8(ascii: "x"))
        }
    }

    private static func fault(_ bytes: UnsafeRawBufferPointer, _ reason: String) -> ValueFault {
        ValueFault(details: "strconv.ParseFloat: parsing \(GoQuote.quoted(String(decoding: bytes, as: UTF8.self))): \(reason)")
    }

    /// Nanoseconds, Go's ParseDuration.
    package static func duration(_ bytes: UnsafeRawBufferPointer) -> Result<Int64, ValueFault> {
        if let value = plainDuration(bytes) { return .success(value) }
        let text = String(decoding: bytes, as: UTF8.self)
        do throws(DurationText.Fault) { return .success(try DurationText.parseGo(bytes: Array(text.utf8))) } catch {
            return .failure(ValueFault(details: error.description))
        }
    }

    /// `3.932ms`, as nearly all durations in logs are: one number, one unit. It computes as ``DurationText/parseGo(_:)`` does.
    private static func plainDuration(_ bytes: UnsafeRawBufferPointer) -> Int64? {
        // Nineteen digits always fit a UInt64.
        guard bytes.count <= 19 else { return nil }
        var (at, digits, scale) = (0, 0, 1.0)
        var (whole, fraction): (UInt64, UInt64) = (0, 0)
        while at < bytes.count, Bytes.isDigit(bytes[at]) {
            whole = whole * 10 + UInt64(bytes[at] - 0x30)
            (at, digits) = (at + 1, digits + 1)
        }
        if at < bytes.count, bytes[at] == UInt8(ascii: ".") {
            at += 1
            while at < bytes.count, Bytes.isDigit(bytes[at]) {
                fraction = fraction * 10 + UInt64(bytes[at] - 0x30)
                (at, digits, scale) = (at + 1, digits + 1, scale * 10)
            }
        }
        guard (1...15).contains(digits), at < bytes.count, let unit = unit(UnsafeRawBufferPointer(rebasing: bytes[at...])) else {
            return nil
        }
        return duration(whole, fraction, scale, unit)
    }

    private static func duration(_ whole: UInt64, _ fraction: UInt64, _ scale: Double, _ unit: UInt64) -> Int64? {
        let (product, overflow) = whole.multipliedReportingOverflow(by: unit)
        guard !overflow, product < 1 << 62 else { return nil }
        return Int64(product + UInt64(Double(fraction) * (Double(unit) / scale)))
    }

    /// What `digits / 10^scale` is as a text of `scale` decimals before a unit; nil: it has to be looked at.
    static func duration(_ digits: Int64, _ scale: Int, unit: UInt64) -> Int64? {
        guard digits >= 0, digits < 1_000_000_000_000_000, scale < powersOfTen.count else { return nil }
        if scale == 0 { return duration(UInt64(digits), 0, 1, unit) }
        let (whole, fraction) = UInt64(digits).quotientAndRemainder(dividingBy: UInt64(powersOfTen[scale]))
        return duration(whole, fraction, powersOfTen[scale], unit)
    }

    /// Nanoseconds of a unit of durations; nil: there is no such unit.
    static func unit(_ text: UnsafeRawBufferPointer) -> UInt64? {
        guard let first = text.first, let last = text.last else { return nil }
        switch text.count {
        case 1 where first == UInt8(ascii: "s"): return 1_000_000_000
        case 1 where first == UInt8(ascii: "m"): return 60_000_000_000
        case 1 where first == UInt8(ascii: "h"): return 3_600_000_000_000
        case 2 where first == UInt8(ascii: "m") && last == UInt8(ascii: "s"): return 1_000_000
        case 2 where first == UInt8(ascii: "u") && last == UInt8(ascii: "s"): return 1_000
        case 2 where first == UInt8(ascii: "n") && last == UInt8(ascii: "s"): return 1
        // `µs`, the sign for micro.
        case 3 where first == 0xC2 && text[1] == 0xB5 && last == UInt8(ascii: "s"): return 1_000
        default: return nil
        }
    }

    /// The bytes of a unit of sizes; nil: there is no such unit.
    static func byteUnit(_ text: [UInt8]) -> Double? {
        if let first = text.first, Bytes.isDigit(first) || ".,".utf8.contains(first) { return nil }
        return (try? ByteSizeText.parse("1" + String(decoding: text, as: UTF8.self))).map { Double($0) }
    }

    /// What `digits / 10^scale` is as a text of `scale` decimals before a unit; nil: it has to be parsed.
    static func byteSize(_ digits: Int64, _ scale: Int, unit: Double) -> Double? {
        guard digits >= 0, let number = number(digits, scale), number * unit < Double(UInt64.max) else { return nil }
        return (number * unit).rounded(.towardZero)
    }

    /// Bytes: `5KB`, `1.5 MiB`, `12`.
    package static func byteSize(_ bytes: UnsafeRawBufferPointer) -> Result<UInt64, ValueFault> {
        do throws(ByteSizeText.Fault) { return .success(try ByteSizeText.parse(String(decoding: bytes, as: UTF8.self))) } catch {
            return .failure(ValueFault(details: error.description))
        }
    }
}
