import LogModel
import LogQL

extension RangeEvaluator {
    /// One series, 1 where no row is; its labels are those that the equality matchers name, each name matched once.
    func absent(_ groups: GroupTable) throws(QueryError) -> StepSeries {
        var result = StepSeries(labels: Labels(), repeating: 1, count: grid.count)
        for name in Set(aggregation.log.matchers.map(\.name)) {
            let matchers = aggregation.log.matchers.filter { $0.name == name }
            if matchers.count == 1, matchers[0].operation == .equal, !matchers[0].value.isEmpty { result.labels[name] = matchers[0].value }
        }
        for group in 0..<groups.count { try groups.states.values(of: group, context).forEachValue { point, _ in result[point] = nil } }
        return result
    }
}
