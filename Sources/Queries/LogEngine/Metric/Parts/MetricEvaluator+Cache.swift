import LogModel
import LogQL
import LogScan

/// Every point of a result depends only on the rows in its own windows, whatever the functions and operators. So a repeated query evaluates
/// only the points that are new, or whose windows may have changed.
extension MetricEvaluator {
    /// The points between two stretches take a scan of their own.
    private static let validStretchesMax = 8

    /// - Parameter query: what the plan was made of.
    func evaluateCached(_ plan: MetricPlan, of query: Query) async throws(QueryError) -> StepValue {
        let plan = plan.pruningForResult()
        let ranges = plan.ranges
        guard !ranges.isEmpty, ranges.allSatisfy({ $0.isCacheable && !$0.findsNewErrors }), let parts = context.parts,
            let history = context.snapshot.history
        else {
            return try await evaluate(plan, isResult: true)
        }
        let question = KeptParts.Question(kind: .points, history, text: "\(query)", width: grid.isInstant ? 0 : grid.step)
        var series: [StepSeries]
        var isWorthKeeping = true
        if case .points(let held)? = parts.value(question), let (valid, shift) = validPoints(of: held, ranges, history) {
            series = valid.flatMap { points in held.series.map { $0.moved(by: shift, into: points) } }
            context.traceCacheHit(pipelines: ranges.count)
            var reserved = 0
            let invalid = (0..<grid.count).stretches { point in !valid.contains { $0.contains(point) } }
            for missing in invalid {
                let part = try await evaluate(plan, at: missing)
                reserved += part.byteCount
                series += part.map { $0.moved(by: missing.lowerBound, into: missing) }
            }
            series = try MetricAnswer.distinct(series)
            try context.reserve(series.byteCount - reserved)
            isWorthKeeping = !invalid.isEmpty
        } else {
            let value = try await evaluate(plan, isResult: true)
            guard case .series(let all) = value, context.statistics.linesProcessed >= parts.rowsMin else { return value }
            series = try MetricAnswer.distinct(all)
        }
        let isWithinLimit = context.limits.series == 0 || series.count <= context.limits.series
        if isWorthKeeping && isWithinLimit && context.statistics.warnings.isEmpty {
            parts.offer(.points(KeptPoints(grid: grid, version: history.version, series: series)), for: question)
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
    private func validPoints(of held: KeptPoints, _ ranges: [RangePlan], _ history: SnapshotHistory) -> (points: [Range<Int>], shift: Int)?
    {
        guard held.grid.start <= grid.end && held.grid.end >= grid.start else { return nil }
        let (distance, overflow) = held.grid.start.subtractingReportingOverflow(grid.start)
        if overflow { return nil }
        let shift = Int(distance / grid.step)
        let unchanged = history.unchanged(since: held.version)
        let aggregations = ranges.map(\.aggregation)
        func isValid(_ point: Int) -> Bool {
            aggregations.allSatisfy { unchanged.cover($0.times(start: grid.time(point), end: grid.time(point))) }
        }
        let shared = (shift..<shift + held.grid.count).clamped(to: 0..<grid.count)
        let longest = shared.stretches(where: isValid).sorted { $0.count > $1.count }.prefix(Self.validStretchesMax)
        return longest.isEmpty ? nil : (Array(longest), shift)
    }
}
