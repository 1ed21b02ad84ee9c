import LogModel

/// The minimum and maximum of a column whose values are all decimal numbers, rounded outward.
struct NumberBounds: Equatable, Sendable {
    /// In units of 10^-scale.
    let digits: ClosedRange<Int64>
    let scale: Int

    private static let scaleMax = 6
    /// Rounded numbers of this size keep their exact value in a Double.
    private static let magnitudeMax: Int64 = 999_999_999_999_999

    /// Nil if the numbers are too large.
    init?(_ digits: ClosedRange<Int64>, scale: Int) {
        guard digits.lowerBound >= -Self.magnitudeMax, digits.upperBound <= Self.magnitudeMax,
            scale <= Self.scaleMax
        else { return nil }
        self.digits = digits
        self.scale = scale
    }

    /// - Precondition: there is a number.
    init?(integers: [Int64]) {
        var (low, high) = (Int64.max, Int64.min)
        for number in integers {
            low = min(low, number)
            high = max(high, number)
        }
        self.init(low...high, scale: 0)
    }

    /// - Precondition: there is a number, and each has at most 18 digits.
    init?(decimals: [Int64], scales: [Int64]) {
        var lows = SIMD32<Int64>(repeating: .max)
        var highs = SIMD32<Int64>(repeating: .min)
        for (number, scale) in zip(decimals, scales) {
            lows[Int(scale)] = min(lows[Int(scale)], number)
            highs[Int(scale)] = max(highs[Int(scale)], number)
        }
        let used = lows.indices.filter { lows[$0] <= highs[$0] }
        self.init(joining: used.map { (lows[$0]...highs[$0], $0) })
    }

    /// Nil unless all texts are decimal numbers.
    ///
    /// - Parameter ranges: as in ``SlotValues``.
    init?(texts ranges: [UInt64], in lines: UnsafePointer<UInt8>) {
        var (decimals, scales) = ([Int64](), [Int64]())
        for range in ranges {
            let start = lines + SlotValues.start(range)
            let text = UnsafeBufferPointer(start: start, count: SlotValues.count(range))
            guard let number = DigitText.decimal(text) else { return nil }
            decimals.append(number.digits)
            scales.append(Int64(number.scale))
        }
        self.init(decimals: decimals, scales: scales)
    }

    private init?(joining parts: [(digits: ClosedRange<Int64>, scale: Int)]) {
        let scale = min(Self.scaleMax, parts.map(\.scale).max() ?? 0)
        var (low, high) = (Int64.max, Int64.min)
        for part in parts {
            guard let first = Self.rescale(part.digits.lowerBound, from: part.scale, to: scale),
                let last = Self.rescale(part.digits.upperBound, from: part.scale, to: scale)
            else { return nil }
            low = min(low, first.lowerBound)
            high = max(high, last.upperBound)
        }
        guard low <= high else { return nil }
        self.init(low...high, scale: scale)
    }

    /// Returns the nearest numbers of the new scale, below and above.
    private static func rescale(_ digits: Int64, from old: Int, to new: Int) -> ClosedRange<Int64>?
    {
        if new >= old {
            let product = digits.multipliedReportingOverflow(by: DigitText.power(new - old))
            return product.overflow ? nil : product.partialValue...product.partialValue
        }
        let (whole, rest) = digits.quotientAndRemainder(dividingBy: DigitText.power(old - new))
        return whole + min(0, rest.signum())...whole + max(0, rest.signum())
    }

    func union(_ other: NumberBounds) -> NumberBounds? {
        NumberBounds(joining: [(digits, scale), (other.digits, other.scale)])
    }

    func isWithin(_ range: ClosedRange<Int64>) -> Bool {
        guard let first = Self.rescale(digits.lowerBound, from: scale, to: 0),
            let last = Self.rescale(digits.upperBound, from: scale, to: 0)
        else { return false }
        return range.contains(first.lowerBound) && range.contains(last.upperBound)
    }

    func encode(_ out: inout [UInt8]) {
        out.append(UInt8(scale))
        out.append(varint: Varint.zigzag(digits.lowerBound))
        out.append(varint: UInt64(digits.upperBound - digits.lowerBound))
    }

    static func decode(_ reader: inout ByteReader) throws(FormatError) -> NumberBounds {
        let at = reader.offset
        let scale = Int(try reader.uint8())
        let low = Varint.unzigzag(try reader.varint())
        let high = low.saturatingAdd(Int64(clamping: try reader.varint()))
        guard let bounds = NumberBounds(low...high, scale: scale) else {
            throw FormatError(.invalid("invalid bounds of a column"), at: at)
        }
        return bounds
    }
}
