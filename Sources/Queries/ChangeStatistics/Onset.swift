import LogModel

/// Dates the change of a rate by maximum likelihood, to the line.
public enum Onset {
    /// The statistic by which a later start must explain the lines better than the start of the range.
    private static let laterStatisticMin = 10.0

    /// Returns the time of the first line at the higher rate, or the time after the last line before the lower one.
    ///
    /// - Parameters:
    ///   - lines: in order of time, and within the range, at whose end the new rate holds.
    ///   - expected: the lines of the whole range at the earlier rate.
    /// - Returns: nil if the new rate may have held from the start of the range.
    public static func find(_ lines: [(time: Timestamp, weight: Double)], in range: TimeRange, expected: Double, isRise: Bool) -> Timestamp?
    {
        let length = max(1, Double(range.end.saturatingSubtract(range.start)))
        func statistic(_ count: Double, from start: Timestamp) -> Double {
            let usual = max(expected, 0.5) * max(1, Double(range.end.saturatingSubtract(start))) / length
            return (count > usual) == isRise ? Evidence.statistic(count: count, expected: usual) : 0
        }
        var remaining = lines.reduce(0) { $0 + $1.weight }
        var best: Timestamp?
        var bestStatistic = statistic(remaining, from: range.start) + laterStatisticMin * lines.reduce(1) { max($0, $1.weight) }
        for line in lines {
            let start = isRise ? line.time : line.time.saturatingAdd(1)
            let candidate = statistic(isRise ? remaining : remaining - line.weight, from: start)
            remaining -= line.weight
            guard candidate > bestStatistic else { continue }
            best = start
            bestStatistic = candidate
        }
        return best
    }
}
