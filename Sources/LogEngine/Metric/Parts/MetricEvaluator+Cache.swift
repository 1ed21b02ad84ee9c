import LogModel
import LogQL
import LogScan

/// Every point of a result depends only on the rows in its own windows, whatever the functions and operators. So a repeated query evaluates
/// only the points that are new, or whose windows may have changed.
extension MetricEvaluator {
    /// - Parameter query: what the plan was made of.
    func evaluateCached(_ plan: MetricPlan, of query: Query) async throws(QueryError) -> StepValue {
        let plan = plan.pruningForResult()
        let ranges = plan.ranges
        guard !ranges.isEmpty, ranges.allSatisfy(\.isCacheable), let parts = context.parts, let history = context.snapshot.history else {
            return try await evaluate(plan, isResult: true)
        }
        let question = KeptParts.Question(kind: .points, history, text: "\(query)", width: grid.isInstant ? 0 : grid.step)
        var series: [StepSeries]
        var isWorthKeeping = true
        if case .points(let held)? = parts.value(question), let (points, shift) = validPoints(of: held, ranges, history) {
            series = held.series.map { $0.moved(by: shift, into: points) }
            context.traceCacheHit(pipelines: ranges.count)
            var reserved = 0
            for missing in [0..<points.lowerBound, points.upperBound..<grid.count] where !missing.isEmpty {
                let part = try await evaluate(plan, at: missing)
                reserved += part.byteCount
                series += part.map { $0.moved(by: missing.lowerBound, into: missing) }
            }
            series = try MetricAnswer.distinct(series)
            try context.reserve(series.byteCount - reserved)
            isWorthKeeping = points.count < grid.count
        } else {
            let value = try await evaluate(plan, isResult: true)
            guard case .series(let all) = value, context.statistics.linesProcessed >= parts.rowsMin else { return value }
            series = try MetricAnswer.distinct(all)
        }
        let isWithinLimit = context.limits.series == 0 || series.count <= context.limits.series
        if isWorthKeeping && isWithinLimit && context.statistics.warnings.isEmpty {
            parts.offer(.points(KeptPoints(grid: grid, mark: history.mark, keptSince: history.keptSince, series: series)), for: question)
        }
        return .series(series)
    }

    /// The series are numbered from the first of these points.
    private func evaluate(_ plan: MetricPlan, at points: Range<Int>) async throws(QueryError) -> [StepSeries] {
        context.rewindPipelines()
        let part = StepGrid(start: grid.time(points.lowerBound), step: grid.step, count: points.count)
        return try await MetricEvaluator(grid: part, context: context).series(plan)
    }

    /// Returns the points of the grid for which the held result is still right, and the point at which that result begins.
    private func validPoints(of held: KeptPoints, _ ranges: [RangePlan], _ history: SnapshotHistory) -> (points: Range<Int>, shift: Int)? {
        guard held.grid.start <= grid.end && held.grid.end >= grid.start else { return nil }
        let (distance, overflow) = held.grid.start.subtractingReportingOverflow(grid.start)
        if overflow { return nil }
        let shift = Int(distance / grid.step)
        let unchanged = TimeRange(start: max(held.keptSince, history.keptSince), end: history.arrivals.oldest(since: held.mark))
        let aggregations = ranges.map(\.aggregation)
        func isValid(_ point: Int) -> Bool {
            aggregations.allSatisfy { aggregation in
                let times = aggregation.times(start: grid.time(point), end: grid.time(point))
                return times.start >= unchanged.start && times.end <= unchanged.end
            }
        }
        let shared = (shift..<shift + held.grid.count).clamped(to: 0..<grid.count)
        guard let first = shared.first(where: isValid), let last = shared.last(where: isValid) else { return nil }
        return (first..<last + 1, shift)
    }
}
