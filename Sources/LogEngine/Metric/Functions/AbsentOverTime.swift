import LogModel
import LogQL

extension RangeFunction {
    static let absentOverTime = RangeFunction(isAbsence: true)
}

extension RangeEvaluator {
    /// One series, 1 where no row is; its labels are those that the equality matchers name, each name matched once.
    func absent(_ series: some Collection<RangeSink.Series>) -> StepSeries {
        var result = StepSeries(labels: Labels(), repeating: 1, count: grid.count)
        for name in Set(aggregation.log.matchers.map(\.name)) {
            let matchers = aggregation.log.matchers.filter { $0.name == name }
            if matchers.count == 1, matchers[0].operation == .equal, !matchers[0].value.isEmpty { result.labels[name] = matchers[0].value }
        }
        for one in series {
            // What is unwrapped comes as samples, all else as counts.
            for time in one.times {
                for point in grid.windows(holding: time, range: aggregation.range).points { result[point] = nil }
            }
            var rows: Int64 = 0
            for point in one.counts.points {
                rows += one.counts[change: point]
                if rows > 0 { result[point] = nil }
            }
        }
        return result
    }
}
