import LogEngine
import LogModel
import LogQL
import LogScan
import Synchronization

/// Runs a ``StatsRequest`` on this node.
struct StatsEvaluator {
    /// Counts the lines of all workers, to tell when percentiles can no longer keep every sample.
    private final class SampleAllowance: Sendable {
        private let linesMax: Int
        private let lines = Atomic(0)

        init(fields: Int, memoryLimit: Int) {
            let fitting = memoryLimit > 0 ? memoryLimit / (4 * QuantileSamples.sampleBytes) : .max
            linesMax = min(2 << 20, fitting) / max(1, fields)
        }

        func isExceeded(adding count: Int) -> Bool { lines.add(count, ordering: .relaxed).newValue > linesMax }
    }

    private static let defaultRows = 100
    private static let defaultSeries = 10

    let request: StatsRequest
    let context: QueryContext

    func run() async throws(QueryError) -> StatsResult {
        let limit = try rowLimit()
        let steps = try await scan()
        var totals = steps
        if request.step != nil {
            totals = StatsTable(request.clause)
            if steps.fields.contains(where: \.condenses) { totals.condenseSamples() }
            try totals.merge(steps, keepsSteps: false, context)
        } else if request.clause.groups.isEmpty && totals.cells.isEmpty {
            // No lines are a count of zero.
            let group = totals.group(UnsafeRawBufferPointer(start: nil, count: 0))
            _ = totals.add(lines: 0, group: group, step: 0)
        }
        return try StatsRows(request, context: context).result(totals: totals, steps: steps, limit: limit)
    }

    private func rowLimit() throws(QueryError) -> Int {
        let maximum = context.limits.series > 0 ? context.limits.series : .max
        guard let limit = request.clause.limit else { return min(maximum, request.step == nil ? Self.defaultRows : Self.defaultSeries) }
        guard limit <= maximum else {
            throw QueryError(
                .limit, "the limit of \(limit) rows exceeds the maximum of \(maximum): lower it, or raise limits.max_query_series")
        }
        return limit
    }

    private func scan() async throws(QueryError) -> StatsTable {
        context.beginPipeline()
        let demand = PipelinePlan.Demand.rows(labels: NameSet(request.clause.fields).withError, readsLine: false)
        let pending = try PipelinePlan(request.query, for: demand, passes: context.passes)
        let plan = try await context.resolved(pending, in: request.time)
        var all = StatsTable(request.clause)
        let allowance = SampleAllowance(fields: all.fields.count(where: \.keepsSamples), memoryLimit: context.budget.memoryLimit)
        var scans = SliceScans(request.time, of: context.snapshot, context)
        while let (_, scan) = try scans.next(plan, plan.scanHints) {
            let workers = try await context.forEachUnit(
                scan,
                make: { [request, context] (isFirst) throws(QueryError) -> PipelineWorker<StatsSink> in
                    var own = isFirst ? plan : try plan.recompiled()
                    let sink = StatsSink(request, names: &own.names, context: context)
                    return PipelineWorker(own, state: sink)
                },
                body: { (worker, _, batch) throws(QueryError) in
                    let before = worker.state.passed
                    try worker.pipeline.run(batch, streams: scan.streams, into: &worker.state)
                    let isExceeded = allowance.isExceeded(adding: worker.state.passed - before)
                    try worker.state.endBlock(condenses: isExceeded)
                })
            for worker in workers {
                context.add(worker.pipeline, passed: worker.state.passed)
                if all.cells.isEmpty {
                    context.release(all.reserved)
                    all = worker.state.table
                } else {
                    try all.merge(worker.state.table, keepsSteps: true, context)
                    context.release(worker.state.table.reserved)
                }
                if allowance.isExceeded(adding: 0) { all.condenseSamples() }
            }
        }
        return all
    }
}
