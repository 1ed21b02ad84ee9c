#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// Go's strconv for numbers.
public enum GoNumber {
    /// Why a text is no number of 64 bits.
    public enum Problem: Error { case syntax, range }

    /// strconv.ParseInt; base 0 goes by the prefix (`0x`, `0o`, `0b`, a leading `0` for octal).
    public static func int(_ text: [UInt8], base: Int) -> Int64? { try? parseInt(text, base: base) }

    public static func parseInt(_ text: [UInt8], base: Int) throws(Problem) -> Int64 {
        var digits = text[...]
        var isNegative = false
        if let sign = digits.first, sign == UInt8(ascii: "-") || sign == UInt8(ascii: "+") {
            isNegative = sign == UInt8(ascii: "-")
            digits = digits.dropFirst()
        }
        var base = base
        if base == 0 {
            base = 10
            if digits.first == UInt8(ascii: "0"), digits.count > 1 {
                switch digits[digits.startIndex + 1] | 0x20 {
                case UInt8(ascii: "x"): (base, digits) = (16, digits.dropFirst(2))
                case UInt8(ascii: "o"): (base, digits) = (8, digits.dropFirst(2))
                case UInt8(ascii: "b"): (base, digits) = (2, digits.dropFirst(2))
                default: (base, digits) = (8, digits.dropFirst())
                }
            }
        }
        if digits.isEmpty { throw .syntax }
        var magnitude: UInt64 = 0
        for byte in digits {
            guard let digit = Hex.value(byte), Int(digit) < base else { throw .syntax }
            let (product, overflow) = magnitude.multipliedReportingOverflow(by: UInt64(base))
            let (sum, carry) = product.addingReportingOverflow(UInt64(digit))
            if overflow || carry { throw .range }
            magnitude = sum
        }
        guard magnitude < 1 << 63 || isNegative && magnitude == 1 << 63 else { throw .range }
        return Int64(truncatingIfNeeded: isNegative ? 0 &- magnitude : magnitude)
    }

    /// strconv.ParseFloat, also of `inf`, `nan` and hexadecimal floats; nil where Go has a syntax error. Out of range is infinite.
    public static func float(_ text: [UInt8]) -> Double? {
        guard let first = text.first, !text.contains(0), first > 0x20, first != UInt8(ascii: "(") else { return nil }
        let word = text.map { $0 | 0x20 }
        let bare = word.first == UInt8(ascii: "+") | 0x20 || word.first == UInt8(ascii: "-") | 0x20 ? Array(word.dropFirst()) : word
        if bare == Array("nan".utf8), bare.count != word.count { return nil }
        if bare.first == UInt8(ascii: "n"), bare != Array("nan".utf8) { return nil }
        if bare.contains(UInt8(ascii: "x")), !bare.contains(UInt8(ascii: "p")) { return nil }
        return (text + [0]).withUnsafeBufferPointer { buffer -> Double? in
            guard let base = buffer.baseAddress else { return nil }
            return base.withMemoryRebound(to: CChar.self, capacity: buffer.count) { start -> Double? in
                var end: UnsafeMutablePointer<CChar>?
                let value = strtod(start, &end)
                return end == UnsafeMutablePointer(mutating: start) + text.count ? value : nil
            }
        }
    }

    public static func isHexadecimal(_ text: [UInt8]) -> Bool {
        let bare = text.first == UInt8(ascii: "-") || text.first == UInt8(ascii: "+") ? text.dropFirst() : text[...]
        return bare.count > 1 && bare.first == UInt8(ascii: "0") && bare[bare.startIndex + 1] | 0x20 == UInt8(ascii: "x")
    }

    /// The shortest digits that read back as `value`, which must be finite: `0.digits × 10^exponent`. Zero has no digits.
    public static func shortest(_ value: Double) -> (digits: [UInt8], exponent: Int) {
        var digits: [UInt8] = []
        var exponent = 0
        var seenPoint = false
        var text = abs(value).description
        text.withUTF8 { bytes in
            var at = 0
            while at < bytes.count {
                let byte = bytes[at]
                if byte | 0x20 == UInt8(ascii: "e") {
                    exponent += Int(int(Array(bytes[(at + 1)...]), base: 10) ?? 0)
                    break
                }
                if byte == UInt8(ascii: ".") {
                    seenPoint = true
                } else {
                    if !seenPoint { exponent += 1 }
                    digits.append(byte)
                }
                at += 1
            }
        }
        while digits.first == UInt8(ascii: "0") {
            digits.removeFirst()
            exponent -= 1
        }
        while digits.last == UInt8(ascii: "0") { digits.removeLast() }
        return digits.isEmpty ? ([], 0) : (digits, exponent)
    }
}
