import LogModel
import LogQL

/// Distinct counts keep a sketch for each step, and functions such as quantiles keep samples. Where those do not fit the memory together, the
/// grid is halved and read in parts.
extension RangeEvaluator {
    /// Never reaches a client.
    private static let tooManySteps = QueryError(.limit, "these steps exceed their share of the query's memory")

    /// Whether its memory grows with the rows, and not only with the groups and steps.
    var keepsSamples: Bool { aggregation.unwrap != nil && panes?.isExact != true }

    /// Tries the whole grid first, whose series need not be held together.
    func evaluateSamples(into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        let held = context.budget.memory.bytes
        var whole = self
        whole.memoryCeiling = ceiling(holding: held)
        do throws(QueryError) { return try await whole.evaluateGroups(into: consume) } catch {
            guard error == Self.tooManySteps else { throw error }
        }
        try consume(try await series(ofParts: halves(of: 0..<grid.count, returningTo: held)))
    }

    /// - Parameter parts: the last one is evaluated first.
    func series(ofParts parts: [Range<Int>]) async throws(QueryError) -> [StepSeries] {
        var all: [StepSeries] = []
        var pending = parts
        while let points = pending.popLast() {
            let held = context.budget.memory.bytes
            var part = self
            part.grid = StepGrid(start: grid.time(points.lowerBound), step: grid.step, count: points.count)
            part.memoryCeiling = part.ceiling(holding: held)
            var found: [StepSeries] = []
            do throws(QueryError) {
                try await part.evaluateGroups { found += $0 }
                all += found.map { $0.moved(by: points.lowerBound, into: points) }
            } catch {
                guard error == Self.tooManySteps else { throw error }
                pending += halves(of: points, returningTo: held)
            }
            context.resetScanned()
        }
        let joined = try MetricAnswer.distinct(all)
        try context.reserve(joined.byteCount - all.byteCount)
        return joined
    }

    /// Nil where halves of the grid would not need less memory.
    private func ceiling(holding held: Int) -> Int? {
        guard grid.count > 1 else { return nil }
        if function.countsDistinct { return held / 2 + context.groupBytesMax }
        guard grid.end.saturatingSubtract(grid.start) >= aggregation.range else { return nil }
        // Three quarters of the free memory, which is more than a pass over many groups takes.
        return held / 4 + context.groupBytesMax / 2 * 3
    }

    /// Abandons the evaluation of these points, which began with so much memory.
    private func halves(of points: Range<Int>, returningTo held: Int) -> [Range<Int>] {
        context.budget.memory.settle(at: held)
        context.resetScanned()
        context.trace { $0.extraPasses += 2 }
        let middle = (points.lowerBound + points.upperBound) / 2
        return [middle..<points.upperBound, points.lowerBound..<middle]
    }

    func checkMemoryCeiling() throws(QueryError) {
        if let memoryCeiling, context.budget.memory.bytes > memoryCeiling { throw Self.tooManySteps }
    }
}
