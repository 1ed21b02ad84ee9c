import LogModel

/// The samples of one series under the windows of the grid, evaluated by sliding: the cost is that of samples plus points.
struct SampleWindows {
    private let labels: Labels
    let times: [Timestamp]
    let values: [Double]
    /// How often each sample counts; empty: once.
    let weights: [Int]
    let context: QueryContext
    let grid: StepGrid
    let range: Int64
    /// From the first whose window holds a sample to the last.
    private var points: Range<Int> {
        guard let first = times.first, let last = times.last else { return 0..<0 }
        let start = grid.windows(holding: first, range: range).points.lowerBound
        return start..<max(start, grid.windows(holding: last, range: range).points.upperBound)
    }

    /// - Parameter isByWindow: the order of samples that are in the same windows is of no matter.
    init(_ series: RangeSink.Series, grid: StepGrid, range: Int64, isByWindow: Bool = false, context: QueryContext) throws(QueryError) {
        labels = series.labels
        self.grid = grid
        self.range = range
        self.context = context
        if zip(series.times, series.times.dropFirst()).allSatisfy({ $0 <= $1 }) {
            (times, values, weights) = (series.times, series.values, series.weights)
            return
        }
        // Stable: samples of one time stay in the order they came.
        if isByWindow && series.times.count > grid.count {
            let runs = Self.runsByWindows(series.times, grid, range)
            func ordered<T>(_ all: [T]) -> [T] {
                var ordered: [T] = []
                ordered.reserveCapacity(all.count)
                all.withUnsafeBufferPointer { all in for run in runs { ordered += UnsafeBufferPointer(rebasing: all[run]) } }
                return ordered
            }
            (times, values, weights) = (
                ordered(series.times), ordered(series.values), series.weights.isEmpty ? [] : ordered(series.weights)
            )
            return
        }
        let order = try context.order(of: series.times) { $0 < $1 }
        times = order.map { series.times[$0] }
        values = order.map { series.values[$0] }
        weights = series.weights.isEmpty ? [] : order.map { series.weights[$0] }
    }

    /// Neighbours that are in the same windows, by how many edges of windows lie before them: counted, not compared.
    static func runsByWindows(_ times: [Timestamp], _ grid: StepGrid, _ range: Int64) -> [Range<Int>] {
        var runs: [(end: Int, edges: Int)] = []
        var (next, end) = ([Int](repeating: 0, count: 2 * grid.count + 2), 0)
        while end < times.count {
            let window = grid.windows(holding: times[end], range: range)
            repeat { end += 1 } while end < times.count && times[end] >= window.sameFrom && times[end] <= window.sameTo
            let edges = window.points.lowerBound + window.points.upperBound
            runs.append((end, edges))
            next[edges + 1] += 1
        }
        for at in next.indices.dropFirst() { next[at] += next[at - 1] }
        var (ordered, start) = (runs.map { _ in 0..<0 }, 0)
        for (end, edges) in runs {
            (ordered[next[edges]], start) = (start..<end, end)
            next[edges] += 1
        }
        return ordered
    }

    func evaluate(_ function: RangeFunction.OfSamples, parameter: Double) throws(QueryError) -> StepSeries {
        try context.check()
        var result = StepSeries(labels: labels, points: points)
        switch function {
        case .totals(let value):
            let seconds = Double(range) / 1e9
            slide { point, total in result[point] = value(total, seconds) }
        case .windows(let fill): try fill(self, parameter, &result)
        }
        return result
    }

    /// Calls `body` with each point whose window is not empty.
    func eachWindow(_ body: (Int, Range<Int>) -> Void) {
        var (low, high) = (0, 0)
        for point in points {
            let time = grid.time(point)
            let start = time.saturatingSubtract(range)
            while high < times.count && times[high] <= time { high += 1 }
            while low < high && times[low] <= start { low += 1 }
            if low < high { body(point, low..<high) }
        }
    }

    /// Totals of each window: of the part behind `middle` as it grows, of the part before it ready for each beginning (two stacks, as
    /// for a queue that knows its minimum).
    private func slide(_ body: (Int, Moments) -> Void) {
        var front: [Moments] = []
        var frontStart = 0
        var middle = 0
        var back = Moments()
        var added = 0
        eachWindow { point, window in
            while added < window.upperBound {
                back.add(values[added])
                added += 1
            }
            if window.lowerBound >= middle {
                front = [Moments](repeating: Moments(), count: window.count)
                frontStart = window.lowerBound
                var total = Moments()
                for index in window.reversed() {
                    var one = Moments()
                    one.add(values[index])
                    total = one.joined(total)
                    front[index - frontStart] = total
                }
                middle = window.upperBound
                back = Moments()
            }
            body(point, front[window.lowerBound - frontStart].joined(back))
        }
    }
}

/// Count, sum, extremes and squared deviations of some samples; two of them join to that of all (Chan, Golub, LeVeque 1979).
struct Moments {
    var count = 0
    var sum = 0.0
    var mean = 0.0
    var squares = 0.0
    /// NaN only if all samples are.
    var least = Double.nan
    var greatest = Double.nan

    mutating func add(_ value: Double) {
        count += 1
        sum = count == 1 ? value : sum + value  // keeps the sign of a lone -0
        let delta = value - mean
        mean += delta / Double(count)
        squares += delta * (value - mean)
        least = value < least || least.isNaN ? value : least
        greatest = value > greatest || greatest.isNaN ? value : greatest
    }

    func joined(_ other: Moments) -> Moments {
        if count == 0 { return other }
        if other.count == 0 { return self }
        var all = Moments()
        all.count = count + other.count
        all.sum = sum + other.sum
        let delta = other.mean - mean
        all.mean = mean + delta * Double(other.count) / Double(all.count)
        all.squares = squares + other.squares + delta * delta * Double(count) * Double(other.count) / Double(all.count)
        all.least = other.least < least || least.isNaN ? other.least : least
        all.greatest = other.greatest > greatest || greatest.isNaN ? other.greatest : greatest
        return all
    }
}
