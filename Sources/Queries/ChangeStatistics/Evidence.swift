import Glibc

/// Test statistics for counts whose lines are not independent (quasi-likelihood; decision 0061).
enum Evidence {
    /// Lines with a fact, among all lines.
    struct Share {
        var count: Double
        var total: Double

        var value: Double { total > 0 ? count / total : 0 }
    }

    /// The dispersion is itself an estimate from a few slices, and varies with the load. It counts as having these degrees of freedom.
    private static let degreesOfFreedom = 16.0

    /// The G statistic for two shares, about the square of a z-score. A dispersion is the number of lines that make one observation.
    static func statistic(_ lines: Share, dispersion: Double, against base: Share, dispersion baseDispersion: Double) -> Double {
        let sides = [
            Share(count: lines.count / dispersion, total: lines.total / dispersion),
            Share(count: base.count / baseDispersion, total: base.total / baseDispersion),
        ]
        let pooled = (sides[0].count + sides[1].count) / (sides[0].total + sides[1].total)
        return 2 * sides.reduce(0) { $0 + term($1.count, $1.total * pooled) + term($1.total - $1.count, $1.total * (1 - pooled)) }
    }

    /// The G statistic for two counts, of which the first is expected to be `ratio` times the second.
    static func statistic(count: Double, against base: Double, ratio: Double) -> Double {
        let expectedBase = (count + base) / (1 + ratio)
        return 2 * (term(count, expectedBase * ratio) + term(base, expectedBase))
    }

    /// The G statistic for a count whose expectation is known.
    static func statistic(count: Double, expected: Double) -> Double { 2 * (term(count, expected) - count + expected) }

    /// The negative logarithm of a statistic's one-sided p-value, by Wallace's approximation of Student's distribution.
    static func surprise(_ statistic: Double) -> Double {
        let squaredScore = degreesOfFreedom * log1p(max(0, statistic) / degreesOfFreedom)
        return -log(max(.leastNormalMagnitude, erfc((squaredScore / 2).squareRoot()) / 2))
    }

    /// How much a line tells about its side: the Kullback-Leibler divergence of two shares.
    static func information(_ share: Double, against base: Share) -> Double {
        let smallest = 0.5 / (base.total + 1)
        let usual = min(max(base.value, smallest), 1 - smallest)
        return term(share, usual) + term(1 - share, 1 - usual)
    }

    private static func term(_ count: Double, _ expected: Double) -> Double {
        count > 0 && expected > 0 ? count * log(count / expected) : 0
    }
}

/// Estimates how many times more a share varies among intervals than it would if lines were independent.
struct ShareDispersion {
    private var share = Evidence.Share(count: 0, total: 0)
    private var squares = 0.0
    private var products = 0.0
    private var totalSquares = 0.0

    /// Adds one interval.
    mutating func add(_ count: Double, of total: Double) {
        share.count += count
        share.total += total
        squares += count * count
        products += count * total
        totalSquares += total * total
    }

    /// Adds the bins of a slice.
    mutating func add(_ slice: FactTally.Slice, of all: FactTally.Slice) {
        share.count += slice.lines
        share.total += all.lines
        squares += slice.squares
        products += slice.products
        totalSquares += all.squares
    }

    var value: Double {
        let mean = share.value
        let residuals = squares - 2 * mean * products + mean * mean * totalSquares
        // A large interval pulls the mean towards itself, which hides a part of its residual.
        let expected = mean * (1 - mean) * (share.total - totalSquares / max(1, share.total))
        return expected > 1e-6 ? max(1, residuals / expected) : 1
    }
}
