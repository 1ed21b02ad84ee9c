import LogModel
import LogQL

/// Judges how far the windows of one series have filled, from its number of lines per step.
struct WindowFill {
    /// A window with less than this share of the usual lines is thin.
    private static let thinShare = 0.25
    /// A window with this many lines is not thin, if later lines have arrived.
    private static let plenty = 100.0
    private static let windowStepsMax: Int64 = 360

    private let origin: Timestamp
    private let interval: Int64
    private let windowSteps: Int
    /// By step since `origin`, the lines in its window.
    private var counts: [Double]
    /// The first and last step with lines of its own.
    private let span: ClosedRange<Int>
    /// The steps with lines of their own.
    private let occupiedSteps: Set<Timestamp>
    /// The steps that share an entry of `medians`.
    private let blockSteps: Int
    /// The usual number of lines in a window: the median nearby, or the overall median where most windows are empty.
    private let medians: [Double]

    /// - Parameter lines: the result of ``query(for:by:interval:)``; not empty.
    init(_ lines: [Timeline.Point], range: Int64, interval: Int64) {
        origin = lines[0].time
        self.interval = interval
        windowSteps = Int(Self.steps(of: range, interval: interval))
        span = 0...Int((lines[lines.count - 1].time - origin) / interval)
        counts = [Double](repeating: 0, count: span.upperBound + windowSteps + 1)
        for point in lines {
            let step = Int((point.time - origin) / interval)
            counts[step] += point.value
            counts[step + windowSteps] -= point.value
        }
        for step in counts.indices.dropFirst() { counts[step] += counts[step - 1] }
        let block = 6 * windowSteps
        let overall = Self.median(counts.filter { $0 > 0 })
        blockSteps = block
        occupiedSteps = Set(lines.map(\.time))
        medians = stride(from: 0, to: counts.count, by: block).map { [counts] first in
            let nearby = counts[max(0, first - block)..<min(counts.count, first + 2 * block)]
            let occupied = nearby.filter { $0 > 0 }
            return 2 * occupied.count > nearby.count ? Self.median(occupied) : overall
        }
    }

    private static func median(_ values: [Double]) -> Double { values.isEmpty ? 1 : values.sorted()[values.count / 2] }

    static func steps(of range: Int64, interval: Int64) -> Int64 { min(max(range - 1, 0) / interval + 1, windowStepsMax) }

    /// Counts per step the lines of the streams that an aggregation reads, without its filters.
    ///
    /// - Returns: the query for all series, and the one for only these, in case the first has too many.
    static func queries(for aggregation: RangeAggregation, of series: Set<Labels>, _ rule: CompiledRule, interval: Int64) -> [MetricQuery] {
        let labels = Set(series.flatMap { $0.pairs.map(\.name) }).sorted()
        let log = LogQuery(matchers: aggregation.log.matchers, stages: aggregation.log.stages.filter { !$0.isFilter } + [.dropErrors])
        let count = RangeAggregation(operation: .countOverTime, log: log, range: interval, offset: aggregation.offset)
        let all = MetricQuery.vector(
            VectorAggregation(operation: .sum, grouping: Grouping(without: false, labels: labels), inner: .range(count)))
        return [all, all.narrowed(to: series.sorted(), derived: rule.metric?.derivedLabels ?? [])]
    }

    /// Whether lines after the window's end have arrived.
    func isPassed(_ time: Timestamp) -> Bool { step(time) < span.upperBound }

    func hasUsualLines(_ time: Timestamp) -> Bool { share(time) >= 0.9 }

    /// Whether the window is passed, and has about the usual number of lines or some in each of its steps.
    func isComplete(_ time: Timestamp) -> Bool {
        guard isPassed(time) else { return false }
        return hasUsualLines(time) || (0..<Int64(windowSteps)).allSatisfy { occupiedSteps.contains(time - $0 * interval) }
    }

    /// Whether the window is not thin, and is passed or has lines for half of its length.
    func isFilled(_ time: Timestamp) -> Bool {
        let minimum = Self.thinShare * usual(time)
        if isPassed(time) { return count(time) >= min(minimum, Self.plenty) }
        return count(time) >= minimum && isCovered(time)
    }

    /// Whether the window is passed, or has lines for half of its length.
    func isCovered(_ time: Timestamp) -> Bool {
        let covered = span.upperBound - max(0, step(time) - windowSteps + 1) + 1
        return isPassed(time) || covered >= max(2, (windowSteps + 1) / 2)
    }

    /// The window's share of the usual number of lines, up to 1.
    func share(_ time: Timestamp) -> Double { min(1, count(time) / usual(time)) }

    private func step(_ time: Timestamp) -> Int { Int((time - origin) / interval) }

    private func usual(_ time: Timestamp) -> Double { medians[min(max(0, step(time) / blockSteps), medians.count - 1)] }

    private func count(_ time: Timestamp) -> Double { counts.indices.contains(step(time)) ? counts[step(time)] : 0 }
}

extension Stage {
    /// Whether it only selects or orders lines.
    var isFilter: Bool {
        switch self {
        case .lineFilter, .labelFilter, .headline, .search, .sort, .distinct, .subquery, .outcomes: true
        default: false
        }
    }

    static let dropErrors = Stage.drop([LabelSelection(name: "__error__"), LabelSelection(name: "__error_details__")])
}

extension MetricQuery {
    /// The threshold of `a / b > threshold`, if further lines can only raise `a` and `b`.
    var ratioThreshold: Double? {
        guard case .binary(let comparison) = self, [.greater, .greaterOrEqual].contains(comparison.op),
            case .literal(let threshold) = comparison.right, case .binary(let ratio) = comparison.left, ratio.op == .divide,
            ratio.left.isMonotonic, ratio.right.isMonotonic
        else { return nil }
        return threshold
    }

    /// Whether further lines can only add series and raise values, so that a result over a partly filled window stays true.
    var isMonotonic: Bool {
        switch self {
        case .literal, .constantVector: return true
        case .range(let range):
            return [.countOverTime, .bytesOverTime, .bytesRate, .maxOverTime, .approxCountDistinct].contains(range.operation)
                || range.operation == .rate && range.unwrap == nil
        case .vector(let vector): return [.sum, .max, .count].contains(vector.operation) && vector.inner.isMonotonic
        case .labelReplace(let replace): return replace.inner.isMonotonic
        case .labelJoin(let join): return join.inner.isMonotonic
        case .function: return false
        case .binary(let binary):
            switch (binary.op, binary.right) {
            case (.add, _), (.and, _), (.or, _): return binary.left.isMonotonic && binary.right.isMonotonic
            case (.greater, .literal), (.greaterOrEqual, .literal): return binary.left.isMonotonic
            case (.multiply, .literal(let factor)), (.divide, .literal(let factor)): return factor > 0 && binary.left.isMonotonic
            default: return false
            }
        }
    }
}
