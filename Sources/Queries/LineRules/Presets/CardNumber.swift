/// Payment card numbers: 13 to 19 digits with an issuer's prefix and a valid Luhn check digit, in a row or in groups.
enum CardNumber {
    private static let digitsMax = 19
    private static let groupDigits = 4
    private static let groupDigitsMax = 6
    private static let commonDigitsMax = 16
    /// Forms encode a space as `+`, and formatted text has no-break spaces and dashes.
    private static let separatorBytes = ByteSet(" \t-+._/\u{A0}\u{202F}\u{2013}")
    private static let separatorBytesMax = 3
    /// Text that may touch the number. `%B` begins a magnetic stripe's track.
    private static let labels: [StaticString] = ["card", "number", "pan", "visa", "%b"]

    static func find(in text: UnsafeRawBufferPointer, at start: Int) -> Range<Int>? {
        let isFraction = text.has(".", at: start - 1) && text.byte(start - 2).isDigit
        if text.byte(start - 1).isDigit || isFraction { return nil }
        if text.byte(start - 1).isLetter && !text.endsWithWord(of: labels, at: start) { return nil }
        var end = endOfDigits(in: text, from: start)
        var digits = end - start
        // Few cards are this long, but most 64-bit IDs are: `blk_-4980916519894289629`.
        if digits > commonDigitsMax && (text.has("_", at: start - 1) || text.has("-", at: start - 1)) { return nil }
        guard digits == groupDigits else { return isValid(text, start..<end, digits: digits) ? start..<end : nil }

        // An expiry date or a security code may follow as another group, so every group may be the last.
        let separator = text[end..<text.end(of: separatorBytes, from: end, limit: separatorBytesMax)]
        var found: Range<Int>?
        while !separator.isEmpty && text[end...].starts(with: separator) && digits < digitsMax {
            let groupStart = end + separator.count
            let length = endOfDigits(in: text, from: groupStart) - groupStart
            guard (1...groupDigitsMax).contains(length) else { break }
            end = groupStart + length
            digits += length
            if isValid(text, start..<end, digits: digits) { found = start..<end }
            if length < groupDigits { break }
        }
        return found
    }

    private static func endOfDigits(in text: UnsafeRawBufferPointer, from start: Int) -> Int {
        var end = start
        while end - start <= digitsMax, text.byte(end).isDigit { end += 1 }
        return end
    }

    private static func isValid(_ text: UnsafeRawBufferPointer, _ range: Range<Int>, digits: Int) -> Bool {
        guard range.count >= 2, !text.byte(range.upperBound).isAlphanumeric else { return false }
        let prefix = 10 * value(text[range.lowerBound]) + value(text[range.lowerBound + 1])
        return isIssued(prefix: prefix, digits: digits) && passesLuhn(text.part(range))
    }

    /// One in ten numbers passes the Luhn check, so the prefix and length keep most IDs and all timestamps from matching.
    private static func isIssued(prefix: Int, digits: Int) -> Bool {
        switch prefix {
        // Mastercard and Mir.
        case 22...27, 51...55: digits == 16
        // American Express.
        case 34, 37: digits == 15
        // Diners Club.
        case 30, 36, 38, 39: digits == 14 || digits == 16
        // Visa.
        case 40...49: digits == 13 || digits == 16 || digits == 19
        // JCB, Maestro, Discover and UnionPay.
        case 35, 50, 56...58, 60...69: (16...digitsMax).contains(digits)
        default: false
        }
    }

    private static func passesLuhn(_ number: UnsafeRawBufferPointer) -> Bool {
        var sum = 0
        var isDoubled = false
        for byte in number.reversed() where byte.isDigit {
            let term = isDoubled ? 2 * value(byte) : value(byte)
            sum += term > 9 ? term - 9 : term
            isDoubled.toggle()
        }
        return sum % 10 == 0
    }

    private static func value(_ digit: UInt8) -> Int { Int(digit) - Int(UInt8(ascii: "0")) }
}
