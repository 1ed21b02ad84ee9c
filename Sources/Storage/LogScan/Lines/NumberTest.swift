/// A comparison of `digits / 10^scale` with a limit. Most numbers are so far from the limit that rounding cannot matter.
public struct NumberTest: Sendable {
    /// A range of numbers that all have the same verdict.
    public struct Side: Sendable {
        public var verdict: ValueVerdict
        /// By scale.
        public var digits: [Range<Int64>]
    }

    public let sides: [Side]
    public let exact: @Sendable (_ digits: Int64, _ scale: Int) -> ValueVerdict

    /// The numbers of decimal places that a column can store.
    public static let scales = 0..<19
    /// More digits are not exact in a Double.
    private static let digitsMax = 1e15
    private static let scaleMax = 9

    /// - Parameters:
    ///   - below: the verdict of all from zero up to `limit - margin`.
    ///   - above: of all from `limit + margin` up to `most`.
    ///   - exact: computes the verdict of any number.
    public init(
        limit: Double, margin: Double, most: Double, below: ValueVerdict, above: ValueVerdict,
        exact: @escaping @Sendable (_ digits: Int64, _ scale: Int) -> ValueVerdict
    ) {
        func digits(from: Double, to: Double) -> [Range<Int64>] {
            Self.scales.map { scale in
                let factor = (0..<scale).reduce(1.0) { power, _ in power * 10 }
                let (start, end) = ((max(0, from) * factor).rounded(.up), min(Self.digitsMax, min(most, to) * factor).rounded(.up))
                return limit.isFinite && scale <= Self.scaleMax && start < end ? Int64(start)..<Int64(end) : 0..<0
            }
        }
        // The limit itself is to neither side, however it was rounded.
        let margin = margin + limit.magnitude / 1e9 + .leastNormalMagnitude
        sides = [
            Side(verdict: below, digits: digits(from: 0, to: limit - margin)),
            Side(verdict: above, digits: digits(from: limit + margin, to: most)),
        ]
        self.exact = exact
    }

    /// Whether all numbers `digits / 10^scale` fail, and all that lie between them.
    public func fails(all digits: ClosedRange<Int64>, scale: Int) -> Bool {
        // Negative numbers are on the side of zero, unless they are an error.
        if digits.lowerBound < 0 {
            return exact(digits.lowerBound, scale) == .fails && fails(all: 0...max(0, digits.upperBound), scale: scale)
        }
        return sides.contains { side in
            side.verdict == .fails && side.digits[scale].contains(digits.lowerBound) && side.digits[scale].contains(digits.upperBound)
        }
    }
}
