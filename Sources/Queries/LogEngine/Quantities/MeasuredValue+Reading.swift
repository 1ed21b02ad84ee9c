import Glibc
import LogModel

/// The reader of quantities. It allocates nothing, and builds no error message for other text.
extension MeasuredValue {
    private typealias Text = UnsafeRawBufferPointer

    private static let bytesMax = 64

    package init(reading text: UnsafeRawBufferPointer) {
        self = text.isEmpty ? MeasuredValue(.absent) : Self.quantity(text) ?? MeasuredValue(.text)
    }

    package init(reading text: String) {
        var text = text
        self = text.withUTF8 { MeasuredValue(reading: UnsafeRawBufferPointer($0)) }
    }

    private static func quantity(_ text: Text) -> MeasuredValue? {
        let isSigned = isSign(text[0])
        guard text.count <= bytesMax, isSigned || isDecimal(text[0]) else { return nil }
        if isDecimal(text[text.count - 1]) {
            return number(text).map { MeasuredValue(.number, $0) }
        }
        let unsigned = Text(rebasing: text.dropFirst(isSigned ? 1 : 0))
        let digits = unsigned.prefix { isDecimal($0) || $0 == UInt8(ascii: ",") }
        if let unit = QuantityUnit(Text(rebasing: unsigned[digits.endIndex...])), unit.kind == .size
        {
            return isSigned ? nil : size(Text(rebasing: digits), in: unit)
        }
        guard let nanoseconds = nanoseconds(unsigned) else { return nil }
        let isNegative = text[0] == UInt8(ascii: "-")
        return MeasuredValue(.duration, Double(isNegative ? -nanoseconds : nanoseconds))
    }

    private static func isSign(_ byte: UInt8) -> Bool {
        byte == UInt8(ascii: "-") || byte == UInt8(ascii: "+")
    }

    private static func isDecimal(_ byte: UInt8) -> Bool {
        Bytes.isDigit(byte) || byte == UInt8(ascii: ".")
    }

    /// Reads a finite decimal number, which may have an exponent, and a separator between digits.
    private static func number(_ text: Text, separator: UInt8 = UInt8(ascii: "_")) -> Double? {
        if let value = ValueText.plainNumber(text) { return value }
        return withUnsafeTemporaryAllocation(of: CChar.self, capacity: bytesMax + 1) { copy in
            var count = 0
            for (index, byte) in text.enumerated() {
                if isDecimal(byte) || isSign(byte) || byte | 0x20 == UInt8(ascii: "e") {
                    copy[count] = CChar(truncatingIfNeeded: byte)
                    count += 1
                    continue
                }
                guard byte == separator, index > 0, index + 1 < text.count,
                    Bytes.isDigit(text[index - 1]), Bytes.isDigit(text[index + 1])
                else { return nil }
            }
            copy[count] = 0
            guard count > 0, let start = copy.baseAddress else { return nil }
            var end: UnsafeMutablePointer<CChar>?
            let value = strtod(start, &end)
            return end == start + count && value.isFinite ? value : nil
        }
    }

    private static func size(_ digits: Text, in unit: QuantityUnit) -> MeasuredValue? {
        let comma = UInt8(ascii: ",")
        // A comma separates thousands, so `1,5 MB` is not 15 MB.
        for index in digits.indices where digits[index] == comma {
            guard digits[(index + 1)...].prefix(while: Bytes.isDigit).count == 3 else { return nil }
        }
        guard let count = number(digits, separator: comma), count * unit.factor < 0x1p64 else {
            return nil
        }
        return MeasuredValue(.size, (count * unit.factor).rounded(.towardZero))
    }

    /// Adds up the parts of `1d2h0.5s`, and rounds each as Go does.
    private static func nanoseconds(_ text: Text) -> Int64? {
        var rest = text[...]
        var total: UInt64 = 0
        repeat {
            let whole = rest.prefix(while: Bytes.isDigit)
            rest = rest[whole.endIndex...]
            if rest.first == UInt8(ascii: ".") { rest = rest.dropFirst() }
            let fraction = rest.prefix(while: Bytes.isDigit)
            let name = rest[fraction.endIndex...].prefix { !isDecimal($0) }
            rest = rest[name.endIndex...]
            guard whole.count + fraction.count > 0, whole.count <= 19,
                let unit = QuantityUnit(Text(rebasing: name)), unit.kind == .duration
            else { return nil }
            // Further decimals are far below a nanosecond.
            let decimals = fraction.prefix(18)
            let scale = decimals.reduce(1.0) { power, _ in power * 10 }
            let part = UInt64(Double(integer(decimals)) * (unit.factor / scale))
            let product = integer(whole).multipliedReportingOverflow(by: UInt64(unit.factor))
            let sum = product.partialValue.addingReportingOverflow(total + part)
            guard !product.overflow, !sum.overflow, sum.partialValue <= Int64.max else {
                return nil
            }
            total = sum.partialValue
        } while !rest.isEmpty
        return Int64(total)
    }

    /// - Precondition: at most 19 digits.
    private static func integer(_ digits: Slice<Text>) -> UInt64 {
        digits.reduce(0) { $0 * 10 + UInt64($1 - UInt8(ascii: "0")) }
    }
}
