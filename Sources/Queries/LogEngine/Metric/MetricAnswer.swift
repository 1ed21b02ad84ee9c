import LogModel
import LogQL

/// Series on the grid to what is answered.
enum MetricAnswer {
    static func matrix(_ value: StepValue, _ grid: StepGrid, context: QueryContext) throws(QueryError) -> [ResultSeries] {
        let series = sorted(try list(value, grid, context))
        return series.map { series in
            var result = ResultSeries(labels: series.labels, times: [], values: [])
            series.forEachValue { (point, value) in
                result.times.append(grid.time(point))
                result.values.append(value)
            }
            return result
        }
    }

    /// The order of `sort` and `sort_desc` is that of the series; otherwise they are sorted by labels.
    static func vector(_ value: StepValue, _ grid: StepGrid, _ plan: MetricPlan, context: QueryContext) throws(QueryError)
        -> [ResultSample]
    {
        let listed = try list(value, grid, context)
        let series = plan.isSorted ? listed : sorted(listed)
        return series.map { ResultSample(labels: $0.labels, time: grid.start, value: $0[0] ?? .nan) }
    }

    private static func list(_ value: StepValue, _ grid: StepGrid, _ context: QueryContext) throws(QueryError) -> [StepSeries] {
        switch value {
        case .number(let number): return [StepSeries(labels: Labels(), repeating: number, count: grid.count)]
        case .series(let all): return try bounded(try distinct(all), context)
        }
    }

    /// Series that `label_replace` has made equal are one where they take turns. Where two have a value at one time nobody could tell which
    /// is meant: an aggregation around them can.
    static func distinct(_ all: [StepSeries]) throws(QueryError) -> [StepSeries] {
        var numbers = [Labels: Int](minimumCapacity: all.count)
        var results: [StepSeries] = []
        for series in all where !series.isEmpty {
            guard let known = numbers[series.labels] else {
                numbers[series.labels] = results.count
                results.append(series)
                continue
            }
            try series.forEachValue { (point, value) throws(QueryError) in
                if results[known][point] != nil {
                    throw QueryError(
                        .badRequest,
                        "label_replace or label_join gives several series the labels \(series.labels): aggregate them, e.g. sum by (…) "
                            + "(label_replace(…)), or keep a label that distinguishes them")
                }
                results[known][point] = value
            }
        }
        return results
    }

    /// At most `max_query_series`: more are an error, or the first by labels stay, in their order, and the user is told.
    static func bounded(_ series: [StepSeries], _ context: QueryContext) throws(QueryError) -> [StepSeries] {
        let limit = context.limits.series
        guard limit > 0 && series.count > limit else { return series }
        guard context.limits.answersPartly else { throw seriesError(limit) }
        context.warn("maximum number of series (\(limit)) reached for a single query; returning partial results")
        let last = series.map(\.labels).sorted()[limit - 1]
        return series.filter { $0.labels <= last }
    }

    static func seriesError(_ limit: Int) -> QueryError {
        QueryError(
            .limit,
            "maximum number of series (\(limit)) reached for a single query; consider reducing query cardinality by adding more specific stream "
                + "selectors, reducing the time range, or aggregating results with functions like sum(), count() or topk()")
    }

    static func sorted(_ series: [StepSeries]) -> [StepSeries] {
        let labels = series.map { $0.labels }
        return series.indices.sorted { labels[$0] < labels[$1] }.map { series[$0] }
    }
}
