import Glibc

/// Finds a long run of a histogram at another level than the rest. ``SpikeSearch`` takes such a run for the usual level.
public enum StepSearch {
    /// Minimum parts of the histogram: of a rise (a shorter one is a spike), of a drop, and of the rest.
    private static let risePartMin = 0.25
    private static let dropPartMin = 0.1
    private static let restPartMin = 0.04
    private static let factorMin = 2.5
    /// About 7,000 runs are tried, with an error rate of 1 %.
    private static let surpriseMin = 13.5
    /// Load drifts, which only sums over this many bins show.
    private static let driftBins = 6
    /// The last bins may be incomplete, so a run that ends within them goes on.
    private static let incompleteBins = 2
    /// The statistic by which a run that ends must be better than one that goes on.
    private static let endStatisticMin = 10.0

    /// - Parameters:
    ///   - weight: how many lines a sampled line stands for.
    ///   - findsDrops: whether the run may be lower than the rest.
    public static func step(in counts: [Double], weight: Double, findsDrops: Bool) -> SpikeSearch.Spike? {
        guard let run = bestRun(counts, weight: weight, findsDrops: findsDrops) else { return nil }
        let count = counts[run].reduce(0, +)
        let rest = counts.reduce(0, +) - count
        let ratio = Double(run.count) / Double(counts.count - run.count)
        let part = Double(run.count) / Double(counts.count)
        let isRise = part >= risePartMin && count >= factorMin * rest * ratio
        let isDrop = part >= dropPartMin && count * factorMin <= rest * ratio
        guard isRise || isDrop else { return nil }
        // The bins at the edges belong to both levels.
        let inside = counts[run].dropFirst().dropLast(incompleteBins)
        let outside = Array(counts[..<run.lowerBound].dropLast() + counts[run.upperBound...].dropFirst())[...]
        let dispersions = [inside, outside].flatMap { [Self.dispersion($0, width: 1), Self.dispersion($0, width: driftBins)] }
        let dispersion = dispersions.reduce(weight, max)
        let statistic = Evidence.statistic(count: count / dispersion, against: rest / dispersion, ratio: ratio)
        return Evidence.surprise(statistic) >= surpriseMin ? SpikeSearch.Spike(bins: run, count: count, expected: rest * ratio) : nil
    }

    /// The run that explains the counts best, if they have one level in it and another around it.
    private static func bestRun(_ counts: [Double], weight: Double, findsDrops: Bool) -> Range<Int>? {
        let sums = counts.reduce(into: [0.0]) { $0.append($0[$0.count - 1] + $1) }
        let restMin = max(driftBins / 2, Int(restPartMin * Double(counts.count)))
        var best: Range<Int>?
        var bestStatistic = 0.0
        // A high start is a drop that goes on, if drops are sought.
        for start in counts.indices.dropFirst(findsDrops ? 1 : 0) {
            for end in start + 1...counts.count where counts.count - (end - start) >= restMin {
                let isLasting = end == counts.count
                guard isLasting || end < counts.count - incompleteBins else { continue }
                let count = sums[end] - sums[start]
                let rest = sums[counts.count] - count
                let ratio = Double(end - start) / Double(counts.count - (end - start))
                guard findsDrops || count > rest * ratio else { continue }
                let statistic = Evidence.statistic(count: count, against: rest, ratio: ratio) / weight - (isLasting ? 0 : endStatisticMin)
                guard statistic > bestStatistic else { continue }
                best = start..<end
                bestStatistic = statistic
            }
        }
        return best
    }

    /// The variance of the sums over `width` bins, divided by their mean.
    private static func dispersion(_ counts: ArraySlice<Double>, width: Int) -> Double {
        let starts = stride(from: counts.startIndex, through: counts.endIndex - width, by: width)
        let sums = starts.map { counts[$0..<$0 + width].reduce(0, +) }
        let mean = sums.reduce(0, +) / Double(max(1, sums.count))
        guard sums.count > 1, mean > 0 else { return 1 }
        return sums.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(sums.count - 1) / mean
    }
}
