import LogModel

/// All lines of both sides, against which the tally of one fact is judged.
public struct Baseline: Sendable {
    /// Drift between slices is extrapolated to a longer compared range up to this factor.
    private static let extrapolationMax = 4.0

    public let all: FactTally
    /// The baseline is the same query at another time, so that rates can be compared, too.
    public let comparesTimes: Bool
    let window: TimeRange
    /// The length of the compared range in slices.
    let slicesInWindow: Double
    let binsInSlice: Int
    /// The slices that have lines.
    let slices: [Int]

    public init(all: FactTally, window: TimeRange, slicesInWindow: Double, binsInSlice: Int, comparesTimes: Bool) {
        self.all = all
        self.window = window
        self.slicesInWindow = slicesInWindow
        self.binsInSlice = binsInSlice
        self.comparesTimes = comparesTimes
        slices = all.slices.indices.filter { all.slices[$0].lines > 0 }
    }

    func share(of tally: FactTally) -> Evidence.Share { Evidence.Share(count: tally.count, total: all.count) }

    func share(of tally: FactTally, in part: [Int]) -> Evidence.Share {
        Evidence.Share(count: part.reduce(0) { $0 + tally.slices[$1].lines }, total: part.reduce(0) { $0 + all.slices[$1].lines })
    }

    /// Whether at least half of the slices lack the fact.
    func isTransient(_ tally: FactTally) -> Bool { 2 * tally.slices.count { $0.lines > 0 } <= slices.count }

    /// The lines that the median slice predicts for the compared range.
    func usualCount(_ tally: FactTally) -> Double {
        slices.map { tally.slices[$0].lines }.sorted()[slices.count / 2] * slicesInWindow
    }

    /// How many of the fact's lines are one observation in these slices, apart from sampling. Bins show requests, and slices show sessions
    /// and drift.
    func clustering(of tally: FactTally, in part: [Int]) -> Double {
        var amongBins = ShareDispersion()
        var amongSlices = ShareDispersion()
        for slice in part {
            amongBins.add(tally.slices[slice], of: all.slices[slice])
            amongSlices.add(tally.slices[slice].lines, of: all.slices[slice].lines)
        }
        return clustering(of: tally, amongBins: amongBins.value, amongSlices: comparesTimes ? amongSlices.value : 1)
    }

    /// The same for the compared range.
    func clustering(of tally: FactTally) -> Double {
        var amongBins = ShareDispersion()
        for (count, total) in zip(tally.bins, all.bins) { amongBins.add(count, of: total) }
        return max(1, amongBins.value - (tally.sampling - 1))
    }

    /// The same for the number of all lines in the baseline.
    var volumeClustering: Double {
        func dispersion(squares: Double, intervals: Int) -> Double {
            let mean = all.baseCount / Double(intervals)
            return intervals > 1 ? (squares - all.baseCount * mean) / Double(intervals - 1) / mean : 1
        }
        let binSquares = all.slices.reduce(0) { $0 + $1.squares }
        let sliceSquares = all.slices.reduce(0) { $0 + $1.lines * $1.lines }
        return clustering(
            of: all, amongBins: dispersion(squares: binSquares, intervals: slices.count * binsInSlice),
            amongSlices: dispersion(squares: sliceSquares, intervals: slices.count))
    }

    private func clustering(of tally: FactTally, amongBins: Double, amongSlices: Double) -> Double {
        let drift = max(0, amongSlices - amongBins) * min(max(1, slicesInWindow), Self.extrapolationMax)
        return max(1, amongBins + drift - (tally.baseSampling - 1))
    }

    /// The surprise that the fact's share differs from that in these slices.
    func surprise(of tally: FactTally, against part: [Int], clustering: Double) -> Double {
        Evidence.surprise(
            Evidence.statistic(
                share(of: tally), dispersion: clustering + tally.sampling - 1, against: share(of: tally, in: part),
                dispersion: clustering + tally.baseSampling - 1))
    }
}
