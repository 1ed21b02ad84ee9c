import Glibc

/// The one test for "more than usual", for alerts, surges and causes (decision 0104).
///
/// A count is an excess if chance is very unlikely to produce it even at twice the expected rate.
enum Excess {
    /// Fewer events are never an excess.
    static let countMin = 5.0
    /// A rate may vary by this factor without being unusual.
    static let tolerance = 2.0
    /// Chance reaches this evidence about once in a million tests.
    static let evidenceMin = 12.0

    static func isSignificant(_ count: Double, expected: Double, minimum: Double = countMin) -> Bool
    {
        count >= minimum && evidence(count, expected: expected) >= evidenceMin
    }

    /// Returns the logarithm of the Poisson likelihood ratio, or 0 if the count is tolerable.
    static func evidence(_ count: Double, expected: Double) -> Double {
        let tolerated = tolerance * expected
        guard count > tolerated else { return 0 }
        guard tolerated > 0 else { return .infinity }
        return count * log(count / tolerated) - (count - tolerated)
    }
}
