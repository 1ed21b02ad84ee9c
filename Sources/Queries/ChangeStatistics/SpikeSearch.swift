import Glibc

/// Finds the runs of a histogram that are several times as high as the rest.
public enum SpikeSearch {
    public struct Spike: Sendable, Equatable {
        public var bins: Range<Int>
        public var count: Double
        public var expected: Double
    }

    private static let spikesMax = 5
    /// The search looks for this factor, and accepts the lower one.
    private static let soughtFactor = 4.0
    private static let factorMin = 2.5
    /// The first, lower part of a much higher spike still belongs to it.
    private static let trimmingFactorMax = 30.0
    /// About 5,000 runs are tried, with an error rate of 5 %.
    private static let surpriseMin = 11.5
    /// The usual level is the mean of this lowest part of the bins.
    private static let usualPart = 0.75
    /// More ordinary bins than this end a run. Otherwise two high spikes would pay for the gap between them.
    private static let gapMax = 4

    /// Returns the spikes in order of time.
    ///
    /// - Parameter weight: how many lines a sampled line stands for.
    public static func spikes(in counts: [Double], weight: Double) -> [Spike] {
        let lowest = counts.sorted().prefix(Int(Double(counts.count) * usualPart))
        guard !lowest.isEmpty else { return [] }
        let usual = max(lowest.reduce(0, +), weight) / Double(lowest.count)
        var scores = counts.map { $0 * log(soughtFactor) - (soughtFactor - 1) * max(usual, weight / soughtFactor) }
        var spikes: [Spike] = []
        var runs: [Range<Int>] = []
        while runs.count < spikesMax, let run = bestRun(scores) {
            runs.append(run)
            for bin in run { scores[bin] = -.infinity }
        }
        // From the weakest: a run that is no spike belongs to the noise against which the stronger ones are judged.
        for (index, run) in runs.enumerated().reversed() {
            let excluded = runs[...index] + spikes.map(\.bins)
            let rest = counts.indices.filter { bin in !excluded.contains { $0.contains(bin) } }.map { counts[$0] }
            if let spike = spike(run, count: counts[run].reduce(0, +), rest: rest, weight: weight) { spikes.append(spike) }
        }
        return spikes.map { trimmed($0, in: counts) }.sorted { $0.bins.lowerBound < $1.bins.lowerBound }
    }

    /// Removes the ends that are more likely ordinary than of the spike's own rate. The search was for
    /// a small factor, which a few ordinary lines before a high spike reach by chance.
    private static func trimmed(_ spike: Spike, in counts: [Double]) -> Spike {
        guard spike.expected > 0 else { return spike }
        let usual = spike.expected / Double(spike.bins.count)
        let factor = min(trimmingFactorMax, spike.count / spike.expected)
        let ordinaryMax = usual * (factor - 1) / log(factor)
        func ordinaryLength(_ bins: some Sequence<Int>) -> Int {
            var best = (length: 0, excess: 0.0)
            var excess = 0.0
            for (index, bin) in bins.enumerated() {
                excess += counts[bin] - ordinaryMax
                if excess < best.excess { best = (index + 1, excess) }
            }
            return best.length
        }
        var bins = spike.bins
        bins.removeFirst(ordinaryLength(bins.dropLast()))
        bins.removeLast(ordinaryLength(bins.dropFirst().reversed()))
        return Spike(bins: bins, count: counts[bins].reduce(0, +), expected: usual * Double(bins.count))
    }

    private static func spike(_ run: Range<Int>, count: Double, rest: [Double], weight: Double) -> Spike? {
        guard rest.count > run.count else { return nil }
        let total = rest.reduce(0, +)
        let mean = total / Double(rest.count)
        let variance = rest.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / Double(rest.count)
        let dispersion = max(weight, mean > 0 ? variance / mean : 1)
        let ratio = Double(run.count) / Double(rest.count)
        let statistic = Evidence.statistic(count: count / dispersion, against: total / dispersion, ratio: ratio)
        guard count >= factorMin * total * ratio, Evidence.surprise(statistic) >= surpriseMin else { return nil }
        return Spike(bins: run, count: count, expected: total * ratio)
    }

    /// The run with the highest positive sum.
    private static func bestRun(_ scores: [Double]) -> Range<Int>? {
        var best: Range<Int>?
        var bestSum = 0.0
        var start = 0
        var sum = 0.0
        var gap = 0
        for (bin, score) in scores.enumerated() {
            if sum <= 0 || gap > gapMax {
                start = bin
                sum = 0
            }
            sum += score
            gap = score > 0 ? 0 : gap + 1
            if sum > bestSum {
                best = start..<bin + 1
                bestSum = sum
            }
        }
        return best
    }
}
