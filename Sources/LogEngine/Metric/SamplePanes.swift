import Glibc
import LogModel
import LogQL

/// Puts samples together where there are too many to keep, so that an answer takes bounded memory: those that no window tells apart by
/// their time. Of a sum one is left, or of extremes; of quantiles one for all whose values are within 1 % of one another (buckets of
/// DDSketch, VLDB 2019).
///
/// The edges of all windows cut the time into panes. A sample moves to the end of its pane, which leaves it in the same windows.
struct SamplePanes: Sendable {
    /// What is left of several samples.
    enum Remainder: Sendable { case sum, least, greatest, near }

    /// Of sums and extremes a worker keeps so many samples; of quantiles, ``ExactSamples``.
    static let samplesMax = 1 << 16
    /// Greatest distance of a value from the one that stands for it, as a share of it.
    static let error = 0.01
    private static let gamma = (1 + error) / (1 - error)
    /// Values nearer to zero are zero.
    private static let least = 1e-300
    private static let recentValuesMax = 2048

    private let grid: StepGrid
    private let range: Int64
    private let remainder: Remainder

    /// Nil: every sample counts for itself.
    init?(grid: StepGrid, range: Int64, _ operation: RangeAggregation.Operation) {
        guard let remainder = operation.function.remainder else { return nil }
        self.remainder = remainder
        self.grid = grid
        self.range = range
    }

    /// Nothing is lost by putting samples of one pane together.
    var isExact: Bool { remainder != .near }

    /// What is left of two samples of a pane.
    @inline(__always)
    func joined(_ a: Double, _ b: Double) -> Double {
        switch remainder {
        case .sum: a + b
        case .least: b < a || a.isNaN ? b : a
        case .greatest: b > a || a.isNaN ? b : a
        case .near: a
        }
    }

    func condense(_ series: inout RangeSink.Series) {
        if remainder == .near { return condenseNear(&series) }
        var panes: [Timestamp: Moments] = [:]
        for (time, value) in zip(series.times, series.values) {
            // What is in no window is of no use.
            if let end = paneEnd(time) { panes[end, default: Moments()].add(value) }
        }
        series.times = panes.keys.sorted()
        series.values = series.times.map { end in
            guard let total = panes[end] else { return 0 }
            return remainder == .sum ? total.sum : remainder == .least ? total.least : total.greatest
        }
    }

    /// Samples of one pane and bucket become one that counts as often.
    ///
    /// It goes pane by pane, so that its tables stay in the processor's cache. Fewer samples than points are not worth ordering.
    private func condenseNear(_ series: inout RangeSink.Series) {
        let (times, values, weights) = (series.times, series.values, series.weights)
        let runs = times.count > grid.count ? SampleWindows.runsByWindows(times, grid, range) : [times.indices]
        var buckets = Buckets(sampleCount: times.count)
        var made = RangeSink.Series(labels: series.labels)
        var pane: (from: Timestamp, end: Timestamp) = (.max, .min)
        // The first sample that was made of the current pane.
        var paneStart = 0
        for run in runs {
            for index in run {
                let time = times[index]
                if time < pane.from || time > pane.end {
                    // What is in no window is of no use.
                    guard let end = paneEnd(time) else { continue }
                    if end != pane.end { paneStart = made.times.count }
                    pane = (time, end)
                }
                let bucket = buckets.number(of: values[index])
                let weight = weights.isEmpty ? 1 : weights[index]
                let last = buckets.all[bucket].lastSample
                if last >= paneStart {
                    made.weights[last] += weight
                    continue
                }
                buckets.all[bucket].lastSample = made.times.count
                made.times.append(pane.end)
                made.values.append(buckets.all[bucket].value)
                made.weights.append(weight)
            }
        }
        series = made
    }

    /// Numbers the buckets of one series.
    private struct Buckets {
        var all: [(value: Double, lastSample: Int)] = []
        private var index = HashIndex()
        /// Logged numbers repeat, and a logarithm costs more than all the rest.
        private var recent: [(value: Double, bucket: Int)]

        init(sampleCount: Int) { recent = Array(repeating: (.nan, 0), count: min(recentValuesMax, sampleCount) | 1) }

        @inline(__always)
        mutating func number(of exact: Double) -> Int {
            let place = Int((exact.bitPattern &* 0x9E37_79B9_7F4A_7C15).multipliedFullWidth(by: UInt64(recent.count)).high)
            if recent[place].value != exact { recent[place] = (exact, number(ofCondensed: condensed(exact))) }
            return recent[place].bucket
        }

        private mutating func number(ofCondensed value: Double) -> Int {
            let hash = withUnsafeBytes(of: value) { KeyedHash.of($0) }
            if let known = index.number(hash, where: { all[$0].value.bitPattern == value.bitPattern }) { return known }
            index.add(hash)
            all.append((value, -1))
            return all.count - 1
        }
    }

    /// The value that stands for all of its bucket.
    static func condensed(_ value: Double) -> Double {
        guard value.isFinite else { return value.isNaN ? .nan : value }
        if value.magnitude < least { return 0 }
        let bucket = (log(value.magnitude) / log(gamma)).rounded(.up)
        let middle = 2 * exp(bucket * log(gamma)) / (gamma + 1)
        return value < 0 ? -middle : middle
    }

    /// The first edge of a window at or behind `time`; nil where none is: windows are (t - range, t], so both ends count alike.
    func paneEnd(_ time: Timestamp) -> Timestamp? {
        let end = point(atOrAfter: time)
        let start = point(atOrAfter: time.saturatingAdd(range)).map { $0.saturatingSubtract(range) }
        guard let end else { return nil }
        return min(end, start ?? end)
    }

    private func point(atOrAfter time: Timestamp) -> Timestamp? {
        let index = max(0, time.saturatingSubtract(grid.start).ceilDivided(by: grid.step))
        return index < grid.count ? grid.time(Int(index)) : nil
    }
}
