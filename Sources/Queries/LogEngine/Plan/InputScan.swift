import LogModel
import LogQL
import LogScan

/// A scan that a query needs before its own, as far as admission and the demand on peers have to know it.
struct InputScan: Sendable {
    let pipeline: PipelinePlan
    let time: TimeRange

    /// The subqueries, and the stages before the first `distinct` of each query, which see more rows than any later one.
    static func all(for query: LogQuery, in time: TimeRange, passes: Set<PlanPass>) throws(QueryError) -> [InputScan] {
        let queries = query.withSubqueries
        let prefixes = queries.compactMap { query in
            query.stages.firstIndex(where: \.isDistinct).map { LogQuery(matchers: query.matchers, stages: Array(query.stages[..<$0])) }
        }
        return try (queries.dropFirst() + prefixes).map { (query) throws(QueryError) in
            InputScan(pipeline: try PipelinePlan(query, passes: passes), time: time)
        }
    }

    static func all(for query: MetricQuery, on grid: StepGrid, passes: Set<PlanPass>) throws(QueryError) -> [InputScan] {
        var scans: [InputScan] = []
        for range in query.rangeAggregations {
            scans += try all(for: range.log, in: range.times(start: grid.start, end: grid.end), passes: passes)
        }
        return scans
    }
}
