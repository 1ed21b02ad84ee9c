import LogModel

/// A decimal number of any length, as `addf`, `subf`, `mulf` and `divf` count with: 0.1 + 0.2 is 0.3.
///
/// The value is `coefficient × 10^exponent`.
struct GoDecimal {
    /// Words a coefficient may have: about 2400 digits.
    static let wordsMax = 128
    /// Digits behind the point that a division gives.
    static let divisionDigits = 16

    /// A Double holds every integer below this, and they are their own shortest decimals.
    static let exactIntegerLimit: UInt64 = 1_000_000_000_000_000
    /// All that fit a word. A Double holds each exactly.
    static let powersOfTen = Array(sequence(first: UInt64(1)) { $0 <= .max / 10 ? $0 * 10 : nil })

    private var isNegative = false
    private var words = DecimalWords()
    private var exponent = 0

    /// The length of the coefficient. Scaling and conversion take time that grows with its square.
    var wordCount: Int { words.count }

    /// Nil unless it is positive, and its coefficient has one word.
    var positiveWord: (coefficient: UInt64, exponent: Int)? { isNegative || words.count != 1 ? nil : (words[0], exponent) }

    /// The shortest decimal that reads back as `value`.
    init(_ value: Double) throws(TemplateFunction.Failure) {
        guard value.isFinite else { throw TemplateFunction.Failure("Cannot create a Decimal from \(GoNumber.general(value))") }
        isNegative = value < 0
        if value == 0 { return }
        if let (coefficient, scale) = GoNumber.shortDecimal(abs(value)) {
            words = DecimalWords(UInt64(coefficient))
            exponent = -scale
            dropTrailingZeros()
            return
        }
        let (digits, point) = GoNumber.shortest(value)
        for digit in digits { multiply(10, adding: UInt64(digit - 0x30)) }
        exponent = point - digits.count
    }

    static func + (a: GoDecimal, b: GoDecimal) throws(TemplateFunction.Failure) -> GoDecimal {
        var (a, b) = (a, b)
        if a.exponent > b.exponent { try a.scale(to: b.exponent) } else { try b.scale(to: a.exponent) }
        if a.isNegative == b.isNegative {
            a.words = added(a.words, b.words)
        } else if less(a.words, b.words) {
            a.words = subtracted(b.words, a.words)
            a.isNegative = b.isNegative
        } else {
            a.words = subtracted(a.words, b.words)
        }
        return a
    }

    static func - (a: GoDecimal, b: GoDecimal) throws(TemplateFunction.Failure) -> GoDecimal {
        var b = b
        b.isNegative.toggle()
        return try a + b
    }

    /// - Parameter b: made of one Double, so of one word.
    static func * (a: GoDecimal, b: GoDecimal) throws(TemplateFunction.Failure) -> GoDecimal {
        var a = a
        a.multiply(b.words.first ?? 0, adding: 0)
        a.isNegative = a.isNegative != b.isNegative
        a.exponent += b.exponent
        try a.check()
        return a
    }

    /// Rounded half away from zero at ``divisionDigits``.
    static func / (a: GoDecimal, b: GoDecimal) throws(TemplateFunction.Failure) -> GoDecimal {
        guard let divisor = b.words.first, divisor != 0 else { throw TemplateFunction.Failure("decimal division by 0") }
        var a = a
        // a·10^k / b has divisionDigits behind the point.
        let shift = divisionDigits + a.exponent - b.exponent
        var rest: UInt64 = 0
        if shift >= 0 {
            try a.shift(by: shift)
            rest = a.divide(by: divisor)
            if rest >= divisor - rest { a.words = added(a.words, DecimalWords(1)) }
        } else {
            // So small that digits fall off: divide first, with one digit more for the rounding.
            _ = a.divide(by: divisor)
            for step in 0..<min(-shift, 20 * wordsMax) {
                rest = a.divide(by: 10)
                if step == -shift - 1, rest >= 5 { a.words = added(a.words, DecimalWords(1)) }
                if a.words.isEmpty, step < -shift - 1 { break }
            }
        }
        a.isNegative = a.isNegative != b.isNegative
        a.exponent = -divisionDigits
        return a
    }

    /// The nearest Double.
    var double: Double {
        if (1...2).contains(words.count), Self.powersOfTen.indices.contains(-exponent) {
            let high = words.count == 2 ? words[1] : 0
            let magnitude = Self.nearestDouble(UInt128(high) << 64 | UInt128(words[0]), over: Self.powersOfTen[-exponent])
            return isNegative ? -magnitude : magnitude
        }
        if words.isEmpty { return 0 }
        // An exact product is rounded only once.
        if words.count == 1, Self.powersOfTen.indices.contains(exponent) {
            let magnitude = Double(UInt128(words[0]) * UInt128(Self.powersOfTen[exponent]))
            return isNegative ? -magnitude : magnitude
        }
        var digits: [UInt8] = []
        var rest = self
        while !rest.words.isEmpty { digits.append(UInt8(rest.divide(by: 10)) + 0x30) }
        let text = (isNegative ? [UInt8(ascii: "-")] : []) + digits.reversed() + Array("e\(exponent)".utf8)
        return GoNumber.float(text) ?? 0
    }

    /// The nearest Double to a quotient whose denominator is a power of ten.
    static func nearestDouble(_ numerator: UInt128, over power: UInt64) -> Double {
        // Both operands are exact, so the result is rounded only once.
        if numerator < exactIntegerLimit { return Double(UInt64(numerator)) / Double(power) }
        // A quotient of 62 or 63 bits, whose last one tells whether there is a remainder, is rounded as the exact one is.
        let shift = 62 + numerator.leadingZeroBitCount - UInt128(power).leadingZeroBitCount
        let (quotient, remainder) = (numerator << max(0, shift)).quotientAndRemainder(dividingBy: UInt128(power) << max(0, -shift))
        let significand = Double(UInt64(quotient) | (remainder == 0 ? 0 : 1))
        return Double(sign: .plus, exponent: -shift, significand: significand)
    }

    // MARK: words

    private func check() throws(TemplateFunction.Failure) {
        guard words.count <= Self.wordsMax, abs(exponent) < 100_000 else { throw TemplateFunction.Failure("decimal has too many digits") }
    }

    private mutating func scale(to wanted: Int) throws(TemplateFunction.Failure) {
        if words.isEmpty {
            exponent = wanted
            return
        }
        try shift(by: exponent - wanted)
        exponent = wanted
    }

    /// Multiplies the coefficient by `10^count`.
    private mutating func shift(by count: Int) throws(TemplateFunction.Failure) {
        guard count <= 20 * Self.wordsMax else { throw TemplateFunction.Failure("decimal has too many digits") }
        let stepMax = Self.powersOfTen.count - 1
        for done in stride(from: 0, to: count, by: stepMax) { multiply(Self.powersOfTen[min(stepMax, count - done)], adding: 0) }
        try check()
    }

    /// Moves the trailing zeros of a coefficient of one word into the exponent.
    private mutating func dropTrailingZeros() {
        guard words.count == 1 else { return }
        var coefficient = words[0]
        while coefficient.isMultiple(of: 10) {
            coefficient /= 10
            exponent += 1
        }
        words[0] = coefficient
    }

    private mutating func multiply(_ factor: UInt64, adding carry: UInt64) {
        var carry = carry
        for index in words.indices {
            let (high, low) = words[index].multipliedFullWidth(by: factor)
            let (sum, overflow) = low.addingReportingOverflow(carry)
            words[index] = sum
            // high is at most 2^64 - 2, so it takes the carry.
            carry = high + (overflow ? 1 : 0)
        }
        if carry > 0 { words.append(carry) }
        words.trim()
    }

    /// Divides the coefficient, answers the remainder.
    private mutating func divide(by divisor: UInt64) -> UInt64 {
        var rest: UInt64 = 0
        for index in words.indices.reversed() {
            // rest < divisor, so the quotient fits a word.
            (words[index], rest) = divisor.dividingFullWidth((rest, words[index]))
        }
        words.trim()
        return rest
    }

    private static func less(_ a: DecimalWords, _ b: DecimalWords) -> Bool {
        if a.count != b.count { return a.count < b.count }
        for index in a.indices.reversed() where a[index] != b[index] { return a[index] < b[index] }
        return false
    }

    private static func added(_ a: DecimalWords, _ b: DecimalWords) -> DecimalWords {
        var out = DecimalWords()
        var carry: UInt64 = 0
        for index in 0..<max(a.count, b.count) {
            let (sum, first) = (index < a.count ? a[index] : 0).addingReportingOverflow(index < b.count ? b[index] : 0)
            let (total, second) = sum.addingReportingOverflow(carry)
            out.append(total)
            carry = first || second ? 1 : 0
        }
        if carry > 0 { out.append(1) }
        return out
    }

    /// - Precondition: `a` is at least `b`.
    private static func subtracted(_ a: DecimalWords, _ b: DecimalWords) -> DecimalWords {
        var out = DecimalWords()
        var borrow: UInt64 = 0
        for index in a.indices {
            let (difference, first) = a[index].subtractingReportingOverflow(index < b.count ? b[index] : 0)
            let (total, second) = difference.subtractingReportingOverflow(borrow)
            out.append(total)
            borrow = first || second ? 1 : 0
        }
        out.trim()
        return out
    }
}
