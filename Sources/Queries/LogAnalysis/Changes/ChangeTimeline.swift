import ChangeStatistics
import LogModel

/// Divides the compared range and the baseline into bins. Those of the compared range have the first numbers.
struct ChangeTimeline {
    private static let binsInSliceRange = 3.0...96.0

    let window: TimeRange
    /// Without the time before the logs began.
    let base: TimeRange
    let binsInSlice: Int

    /// - Parameter baseSample: must have rows.
    init(window: TimeRange, base requested: TimeRange, baseSample: LineSample) {
        self.window = window
        let times = baseSample.rows.map(\.time).sorted()
        let longestPause = zip(times, times.dropFirst()).reduce(0) { max($0, $1.1.saturatingSubtract($1.0)) }
        let logged = TimeRange(start: times.first ?? requested.start, end: requested.end)
        let beginsLate = Double(logged.start.saturatingSubtract(requested.start)) > 3 * Double(longestPause)
        base = beginsLate && times.count >= FactTally.binCount ? logged : requested
        let bins = Double(FactTally.binCount) * Self.length(base) / Double(FactTally.sliceCount) / Self.length(window)
        binsInSlice = Int(min(max(bins.rounded(), Self.binsInSliceRange.lowerBound), Self.binsInSliceRange.upperBound))
    }

    var binCount: Int { FactTally.binCount + FactTally.sliceCount * binsInSlice }

    /// The length of the compared range in slices of the baseline.
    var slicesInWindow: Double { Self.length(window) / Self.length(base) * Double(FactTally.sliceCount) }

    func bin(of time: Timestamp, isBase: Bool) -> Int {
        guard isBase else { return Self.part(of: time, in: window, parts: FactTally.binCount) }
        return FactTally.binCount + Self.part(of: time, in: base, parts: FactTally.sliceCount * binsInSlice)
    }

    /// Returns ``FactTally/sliceCount`` for the bins of the compared range.
    func slice(ofBin bin: Int) -> Int { bin < FactTally.binCount ? FactTally.sliceCount : (bin - FactTally.binCount) / binsInSlice }

    private static func length(_ range: TimeRange) -> Double { max(1, Double(range.end.saturatingSubtract(range.start))) }

    private static func part(of time: Timestamp, in range: TimeRange, parts: Int) -> Int {
        let place = Double(time.saturatingSubtract(range.start)) / length(range) * Double(parts)
        return Int(min(max(place, 0), Double(parts - 1)))
    }
}
