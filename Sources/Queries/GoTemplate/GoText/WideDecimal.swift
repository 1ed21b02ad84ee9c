import LogModel

/// `coefficient / 10^scale`, with the arithmetic of ``GoDecimal`` but without allocation. An operation returns nil if its result does not fit.
struct WideDecimal {
    private var coefficient: Int128
    private var scale: Int

    static let zero = WideDecimal(coefficient: 0, scale: 0)

    var negated: WideDecimal { WideDecimal(coefficient: 0 &- coefficient, scale: scale) }

    /// Without its fraction.
    var truncated: Int64? {
        if scale == 0 { return Int64(exactly: coefficient) }
        return GoDecimal.powersOfTen.indices.contains(scale) ? Int64(exactly: coefficient / Int128(GoDecimal.powersOfTen[scale])) : nil
    }

    /// The nearest Double.
    var double: Double? {
        guard let padded = scaled(to: max(0, scale)), padded.scale < GoDecimal.powersOfTen.count else { return nil }
        let magnitude = GoDecimal.nearestDouble(padded.coefficient.magnitude, over: GoDecimal.powersOfTen[padded.scale])
        return coefficient < 0 ? -magnitude : magnitude
    }

    func adding(_ other: WideDecimal) -> WideDecimal? {
        guard let first = scaled(to: max(scale, other.scale)), let second = other.scaled(to: first.scale) else { return nil }
        let (sum, overflows) = first.coefficient.addingReportingOverflow(second.coefficient)
        return overflows ? nil : WideDecimal(coefficient: sum, scale: first.scale)
    }

    @inline(__always)
    func multiplied(by other: WideDecimal) -> WideDecimal? {
        // The product has fewer than 127 bits.
        guard coefficient.magnitude.leadingZeroBitCount + other.coefficient.magnitude.leadingZeroBitCount > 129 else { return nil }
        return WideDecimal(coefficient: coefficient &* other.coefficient, scale: scale + other.scale)
    }

    /// Rounded half away from zero at ``GoDecimal/divisionDigits``.
    func divided(by other: WideDecimal) -> WideDecimal? {
        guard other.coefficient != 0, let dividend = scaled(to: GoDecimal.divisionDigits + other.scale) else { return nil }
        let divisor = other.coefficient.magnitude
        let quotient = Int128(truncatingIfNeeded: (dividend.coefficient.magnitude + divisor / 2) / divisor)
        let isNegative = (coefficient < 0) != (other.coefficient < 0)
        return WideDecimal(coefficient: isNegative ? -quotient : quotient, scale: GoDecimal.divisionDigits)
    }

    /// The same value with at least as many digits after the point as it has.
    @inline(__always)
    private func scaled(to wanted: Int) -> WideDecimal? {
        if wanted == scale { return self }
        guard GoDecimal.powersOfTen.indices.contains(wanted - scale) else { return nil }
        return multiplied(by: WideDecimal(coefficient: Int128(GoDecimal.powersOfTen[wanted - scale]), scale: wanted - scale))
    }
}

extension WideDecimal {
    init(_ number: ScaledInteger) { self.init(coefficient: Int128(number.digits), scale: number.scale) }

    /// The shortest decimal that reads back as `value`.
    init?(_ value: Double) {
        if let integer = Int64(exactly: value), integer.magnitude < GoDecimal.exactIntegerLimit {
            self.init(coefficient: Int128(integer), scale: 0)
            return
        }
        guard let (word, exponent) = (try? GoDecimal(abs(value)))?.positiveWord else { return nil }
        self.init(coefficient: value < 0 ? -Int128(word) : Int128(word), scale: -exponent)
    }
}
