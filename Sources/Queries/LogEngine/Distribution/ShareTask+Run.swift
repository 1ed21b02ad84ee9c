import LogModel
import LogQL

extension ShareTask {
    /// Returns the result for the node that has sent the task.
    func run(_ context: QueryContext) async throws(QueryError) -> [UInt8] {
        let parsed: Query
        do throws(SyntaxError) { parsed = try Query(parsing: query) } catch { throw QueryError(.badRequest, error.description) }
        context.beginPipeline()
        try context.reserve(values.reduce(0) { $0 + 4 * $1.memoryBytes })
        let inputs = StageInputs(sets: values.map(ValueSet.init))
        switch (kind, parsed) {
        case (.log(let limit, let isForward, let categorizes, let identifies), .log(let log)) where limit > 0:
            var request = LogQueryRequest(
                query: log, time: time, limit: limit, direction: isForward ? .forward : .backward, categorizeLabels: categorizes)
            request.identifiesEntries = identifies
            var plan = try PipelinePlan(request, passes: passes)
            if !values.isEmpty { plan = try plan.given(inputs) }
            let isSorted = log.sortKeys != nil
            let found =
                isSorted
                ? try await SortEvaluator(request: request, plan: plan, context: context).entries(of: context.snapshot, in: time)
                : try await LogEvaluator(request: request, plan: plan, context: context).entries(
                    of: context.snapshot, in: time, limit: limit)
            return try result(context, bytes: found.reserved) { found.encode(&$0, hasRanks: isSorted) }
        case (.distinct(let goal, _), .log(let log)):
            let found = try await DistinctEvaluator(log, inputs, goal: goal, context: context).rows(of: context.snapshot, in: time)
            return try result(context, bytes: found.reserved / 2, found.encode)
        case (.range(let number, let range, let grid, let exactSamplesMax, let stats), _):
            guard var plan = try rangePlan(of: parsed, number: number, stats) else { break }
            plan.aggregation.range = range
            if !values.isEmpty { plan.pipeline = try plan.pipeline.given(inputs) }
            let evaluator = RangeEvaluator(plan: plan, grid: grid, context: context)
            if evaluator.compaction == .inTimeOrder { break }
            var partial = RangePartial(evaluator.table)
            try await evaluator.gather(time, of: context.snapshot, evaluator.exactSamples(countMax: exactSamplesMax), into: &partial)
            return try result(context, bytes: partial.reserved / 2) { out in
                out.append(varint: partial.rows)
                partial.groups.encode(&out)
            }
        default: break
        }
        throw QueryError(.badRequest, "invalid task of a peer: it does not fit its query")
    }

    private func rangePlan(of query: Query, number: Int, _ stats: StatsScan?) throws(QueryError) -> RangePlan? {
        switch (query, stats) {
        case (.metric(let metric), nil): try MetricPlan(metric, passes: passes).ranges.dropFirst(number).first
        case (.log(let log), let stats?): try RangePlan(stats, of: log, range: 1, passes: passes)
        default: nil
        }
    }

    private func result(_ context: QueryContext, bytes: Int, _ encode: (inout [UInt8]) -> Void) throws(QueryError) -> [UInt8] {
        try context.withScratch(bytes) {
            PeerMessage.encode(Self.resultMagic) { out in
                out.append(varint: context.scannedBytes)
                context.statistics.encode(&out)
                encode(&out)
            }
        }
    }
}
