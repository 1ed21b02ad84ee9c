import LogModel
import LogQL

/// Evaluates a metric query on the grid, from the range aggregations outward.
struct MetricEvaluator {
    let grid: StepGrid
    let context: QueryContext

    /// - Parameter named: labels that the query groups by around this: an unwrapped label is one of the series only then.
    func evaluate(_ query: MetricQuery, named: [String] = []) async throws(QueryError) -> StepValue {
        try context.check()
        switch query {
        case .literal(let number): return .number(number)
        case .constantVector(let number):
            return .series(try kept([StepSeries(labels: Labels(), repeating: number, count: grid.count)], of: 0))
        case .range(let aggregation): return .series(try await range(aggregation, named: named))
        case .vector(let aggregation): return .series(try await vector(aggregation, named: named))
        case .labelReplace(let replace):
            let inner = try await series(replace.inner, named: named)
            return .series(try kept(try LabelReplacement.run(replace, inner, context), of: inner.byteCount))
        case .binary(let operation):
            let left = try await evaluate(operation.left, named: named)
            let right = try await evaluate(operation.right, named: named)
            let value = try context.withScratch(left.byteCount + right.byteCount) { () throws(QueryError) in
                try VectorMatch(operation: operation, context: context).run(left, right)
            }
            guard case .series(let result) = value else { return value }
            return .series(try kept(result, of: left.byteCount + right.byteCount))
        }
    }

    /// What an operation makes takes the place of what it was made of.
    private func kept(_ results: [StepSeries], of inputBytes: Int) throws(QueryError) -> [StepSeries] {
        context.release(inputBytes)
        try context.reserve(results.byteCount)
        return results
    }

    private func series(_ query: MetricQuery, named: [String]) async throws(QueryError) -> [StepSeries] {
        switch try await evaluate(query, named: named) {
        case .series(let series): return series
        case .number: throw QueryError(.badRequest, "parse error : an aggregation needs series, not a number")
        }
    }

    private func vector(_ aggregation: VectorAggregation, named: [String]) async throws(QueryError) -> [StepSeries] {
        if case .best(_, isInstantOnly: true) = aggregation.operation.function, grid.count > 1 {
            throw QueryError(.internal, "count min sketches are only supported on instant queries")
        }
        let grouping = VectorReduction.grouping(aggregation)
        if case .range(let range) = aggregation.inner {
            let own = SeriesGrouping(range.grouping)
            if range.operation.function.whole == aggregation.operation && !own.showsErrors {
                // Rows go under the labels that stay in the end, whatever others they have.
                let both = own.regrouped(grouping)
                let isWhole = !context.plain || grouping.showsErrors
                // Loki hands the outer labels to parsers under a sum only: elsewhere all that a parser may stumble over counts.
                let kept = aggregation.operation == .sum || !range.log.stages.contains(where: \.reportsFaults) ? both : own
                let series = try await self.range(range, isWhole ? both : own, kept: kept, named: own.shown + grouping.shown)
                return isWhole ? series : try reduced(aggregation, series)
            }
            if grouping.showsErrors && range.grouping == nil {
                return try reduced(aggregation, try await self.range(range, grouping, kept: grouping, named: grouping.shown))
            }
        }
        // Series that topk and the like choose keep their labels; they choose from as many as answers may have.
        let chooses = aggregation.operation.function.chooses
        var inner = try await series(aggregation.inner, named: chooses ? named + grouping.shown : grouping.shown)
        if chooses { inner = try MetricAnswer.bounded(inner.filter { !$0.isEmpty }, context) }
        return try reduced(aggregation, inner)
    }

    private func reduced(_ aggregation: VectorAggregation, _ inner: [StepSeries]) throws(QueryError) -> [StepSeries] {
        try context.check()
        let results = try context.withScratch(inner.byteCount) { VectorReduction.run(aggregation, inner, grid) }
        return try kept(results, of: inner.byteCount)
    }

    private func range(_ aggregation: RangeAggregation, named: [String]) async throws(QueryError) -> [StepSeries] {
        // Whose rows they are does not matter where none may be.
        let grouping = aggregation.operation.function.isAbsence ? .by([]) : SeriesGrouping(aggregation.grouping)
        return try await range(aggregation, grouping, kept: grouping, named: named + grouping.shown)
    }

    private func range(
        _ aggregation: RangeAggregation, _ grouping: SeriesGrouping, kept: SeriesGrouping, named: [String]
    ) async throws(QueryError) -> [StepSeries] {
        try await RangeEvaluator(
            aggregation: aggregation, grouping: grouping, kept: kept,
            showsUnwrapped: aggregation.unwrap.map { named.contains($0.label) } ?? false, grid: grid, context: context
        ).run()
    }
}

extension Stage {
    /// Whether it marks lines that it cannot read to their end.
    fileprivate var reportsFaults: Bool {
        switch self {
        case .json, .unpack: true
        case .logfmt(let logfmt): logfmt.strict
        case .lineFilter, .regexp, .pattern, .decolorize, .labelFilter, .lineFormat, .labelFormat, .drop, .keep: false
        }
    }
}
