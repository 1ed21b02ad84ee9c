import LogModel
import LogQL

/// Evaluates a metric query on the grid, from the range aggregations outward.
struct MetricEvaluator {
    let grid: StepGrid
    let context: QueryContext

    /// - Parameter isResult: no operator is around the plan.
    func evaluate(_ plan: MetricPlan, isResult: Bool = false) async throws(QueryError) -> StepValue {
        try context.check()
        switch plan {
        case .literal(let number): return .number(number)
        case .constantVector(let number):
            return .series(try kept([StepSeries(labels: Labels(), repeating: number, count: grid.count)], of: 0))
        case .range: return .series(try await collected(plan))
        case .newErrors(let counts):
            let all = try await collected(.range(counts))
            let news = NewErrors(counts, grid: grid, context: context)
            return .series(try kept(try await news.chosen(among: all), of: all.byteCount))
        case .binary where batchOperator(of: plan) != nil: return .series(try await collected(plan))
        case .vector(let aggregation, let inner): return .series(try await vector(aggregation, inner, isResult: isResult))
        case .function(let function, let inner):
            let inner = try await series(inner)
            return .series(try kept(try function.run(inner, context), of: inner.byteCount))
        case .binary(let operation, let left, let right):
            let isSorted = grid.isInstant && plan.isSorted
            let left = try await operand(left, needsOrder: isSorted)
            let right = try await operand(right, needsOrder: isSorted)
            return try apply(operation, left, right)
        }
    }

    /// Holds only the series that pass the operators around a range aggregation.
    private func collected(_ plan: MetricPlan) async throws(QueryError) -> [StepSeries] {
        var all: [StepSeries] = []
        try await stream(plan) { all += $0 }
        return all
    }

    private func apply(_ operation: BinaryOperation, _ left: StepValue, _ right: StepValue) throws(QueryError) -> StepValue {
        let value = try context.withScratch(left.byteCount + right.byteCount) { () throws(QueryError) in
            try VectorMatch(operation: operation, context: context).run(left, right)
        }
        guard case .series(let result) = value else { return value }
        return .series(try kept(result, of: left.byteCount + right.byteCount))
    }

    /// Evaluates the series in batches, as far as the operators treat each on its own. `consume` takes over the memory of a batch.
    ///
    /// Not recursive: the optimizer would specialize it for every nesting of its closures, which takes minutes.
    private func stream(_ plan: MetricPlan, into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        var source = plan
        var outermostFirst: [BatchOperator] = []
        while let (batchOperator, inner) = batchOperator(of: source) {
            outermostFirst.append(batchOperator)
            source = inner
        }
        func pass(_ batch: [StepSeries]) throws(QueryError) {
            var batch = batch
            for batchOperator in outermostFirst.reversed() { batch = try batchOperator(batch) }
            try consume(batch)
        }
        guard case .range(let range) = source else { return try pass(try await series(source)) }
        try await RangeEvaluator(plan: range, grid: grid, context: context).run(into: pass)
    }

    private typealias BatchOperator = ([StepSeries]) throws(QueryError) -> [StepSeries]

    /// The plan's outermost operator and its operand, if that operator treats each series on its own.
    private func batchOperator(of plan: MetricPlan) -> (BatchOperator, MetricPlan)? {
        switch plan {
        case .function(let function, let inner):
            return ({ (batch) throws(QueryError) in try kept(try function.run(batch, context), of: batch.byteCount) }, inner)
        case .binary(let operation, let inner, .literal(let number)) where !inner.ranges.isEmpty:
            return ({ (batch) throws(QueryError) in try Self.series(of: try apply(operation, .series(batch), .number(number))) }, inner)
        case .binary(let operation, .literal(let number), let inner) where !inner.ranges.isEmpty:
            return ({ (batch) throws(QueryError) in try Self.series(of: try apply(operation, .number(number), .series(batch))) }, inner)
        case .range, .newErrors, .literal, .constantVector, .vector, .binary: return nil
        }
    }

    /// An operator keeps the order of its operands. Beside a sorted one, the other is ordered by labels, not by the scan.
    private func operand(_ plan: MetricPlan, needsOrder: Bool) async throws(QueryError) -> StepValue {
        let value = try await evaluate(plan)
        guard needsOrder, !plan.isSorted, case .series(let series) = value else { return value }
        return .series(MetricAnswer.sorted(series))
    }

    /// What an operation makes takes the place of what it was made of.
    private func kept(_ results: [StepSeries], of inputBytes: Int) throws(QueryError) -> [StepSeries] {
        context.release(inputBytes)
        try context.reserve(results.byteCount)
        return results
    }

    func series(_ plan: MetricPlan) async throws(QueryError) -> [StepSeries] { try Self.series(of: try await evaluate(plan)) }

    private static func series(of value: StepValue) throws(QueryError) -> [StepSeries] {
        switch value {
        case .series(let series): return series
        case .number: throw QueryError(.badRequest, "parse error : an aggregation needs series, not a number")
        }
    }

    private func vector(_ aggregation: VectorAggregation, _ plan: MetricPlan, isResult: Bool) async throws(QueryError) -> [StepSeries] {
        if case .best(_, isInstantOnly: true) = aggregation.operation.function, grid.count > 1 {
            throw QueryError(.internal, "count min sketches are only supported on instant queries")
        }
        var fold = VectorFold(aggregation, grid: grid, context: context)
        try await stream(plan) { (batch) throws(QueryError) in try fold.add(batch) }
        let results = try fold.finish(isResult: isResult)
        // As in Loki, `topk` and `bottomk` of sorted series list the best first.
        guard case .best(let greatest, _) = aggregation.operation.function, plan.isSorted else { return results }
        return VectorReduction.sorted(results, grid, descending: greatest)
    }
}
