import LogModel
import LogQL
import LogScan

/// Runs a log query that ends in `distinct`, and finds the first row of each combination. A subquery is run as one, too.
struct DistinctEvaluator {
    private let goal: DistinctGoal
    private let fields: [String]
    private let plan: PipelinePlan
    private let context: QueryContext

    init(_ query: LogQuery, _ inputs: StageInputs, goal: DistinctGoal, context: QueryContext) throws(QueryError) {
        guard case .distinct(let fields)? = query.stages.last else { throw QueryError(.badRequest, "the query does not end in `distinct`") }
        (self.goal, self.fields, self.context) = (goal, fields, context)
        let demand = PipelinePlan.Demand(
            labels: NameSet(fields).withError, readsLine: false, keepsUnreadFormats: true, readsRank: goal != .values)
        plan = try PipelinePlan(query, for: demand, passes: context.passes, inputs: inputs)
    }

    private var isForward: Bool { context.direction == .forward }
    private var order: ScanRequest.Order { isForward ? .oldestFirst : .newestFirst }

    private var limit: Int? {
        guard case .entries(let limit) = goal, plan.passes.contains(.pushLimit) else { return nil }
        return limit
    }

    /// Of all nodes.
    func rows(in time: TimeRange) async throws(QueryError) -> FirstRows {
        context.trace { $0.plan = plan }
        var all = FirstRows(isForward: isForward)
        let kind = ShareTask.Kind.distinct(goal, isForward: isForward)
        for round in context.rounds(of: time, order: order, mayStopEarly: limit != nil) where all.count < limit ?? .max {
            try await context.evaluate(
                round, of: plan, task: { context.task(kind, of: plan, in: round) },
                local: { snapshot async throws(QueryError) in try merge(try await rows(of: snapshot, in: round), into: &all) },
                receive: { try merge(try FirstRows(&$0, isForward: isForward, context: context), into: &all) })
        }
        if all.count == 1 && all.count < limit ?? .max { warnIfAllMissing(in: all) }
        return all
    }

    /// Lines that have none of the fields count as one. Their key has only the lengths of its empty values.
    private func warnIfAllMissing(in only: FirstRows) {
        guard only.keys.texts.withBytes(0, { $0.count }) == fields.count - 1 else { return }
        for field in fields { context.warn("no matching line has the field `\(field)`") }
    }

    /// Of one snapshot. An ID needs the whole row, so a slice is read twice if its first scan does not have that.
    func rows(of snapshot: any LogSnapshot, in time: TimeRange) async throws(QueryError) -> FirstRows {
        let readsOnce = goal == .values || plan.readsWholeLines || !plan.isDeterministic
        let scanHints = goal != .values && readsOnce ? .wholeRows(at: plan.scanHints.times) : plan.scanHints
        var all = FirstRows(isForward: isForward)
        var scans = SliceScans(time, of: snapshot, context, order: order, mayStopEarly: limit != nil)
        while all.count < limit ?? .max, let (slice, scan) = try scans.next(plan, scanHints) {
            let bound = LogBound(isForward: isForward, in: slice)
            var found = try await rows(of: scan, bound, identifies: goal != .values && readsOnce, context)
            if !readsOnce && found.count > 0 {
                let places = found.rows.filter { bound.allows($0.time) }.map { (time: $0.time, arrival: $0.arrival) }
                context.release(found.reserved)
                found = try await context.rereading(places, of: snapshot, plan, in: slice, order: order) {
                    (scan, isNeeded, context) async throws(QueryError) in
                    try await rows(of: scan, bound, identifies: true, context, isNeeded: isNeeded)
                }
            }
            try merge(found, into: &all)
        }
        return all
    }

    private func rows(
        of scan: any LogScan, _ bound: LogBound, identifies: Bool, _ context: QueryContext,
        isNeeded: @Sendable @escaping (_ unit: Int) -> Bool = { _ in true }
    ) async throws(QueryError) -> FirstRows {
        let (evaluator, limit) = (self, limit)
        let workers = try await context.forEachUnit(
            scan, make: { (isFirst) throws(QueryError) in try evaluator.worker(bound, sharesStages: isFirst) },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.state.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.state)
                try worker.state.endBlock(batch, identifyingBy: identifies ? scan.streams : nil)
                try evaluator.checkCount(of: worker.state.table)
                if let limit, let time = worker.state.table.time(ofRow: limit) { bound.tighten(time) }
            },
            isNeeded: { isNeeded($0) && bound.time.overlaps(first: scan.units[$0].first, last: scan.units[$0].last) },
            reason: limit == nil ? .column : .limit, within: { bound.time })
        var found = FirstRows(isForward: isForward)
        for worker in workers {
            context.add(worker.pipeline, passed: worker.state.passed)
            try merge(worker.state.table, into: &found)
        }
        return found
    }

    private func worker(_ bound: LogBound, sharesStages: Bool) throws(QueryError) -> PipelineWorker<DistinctSink> {
        var own = sharesStages ? plan : try plan.recompiled()
        let sink = DistinctSink(fields, skipsEmpty: goal == .values, plan: plan, bound: bound, names: &own.names, context: context)
        return PipelineWorker(own, state: sink)
    }

    private func merge(_ part: FirstRows, into all: inout FirstRows) throws(QueryError) {
        try all.merge(part, context)
        try checkCount(of: all)
    }

    private func checkCount(of table: FirstRows) throws(QueryError) {
        guard goal == .values, table.count > context.limits.subqueryValues else { return }
        throw QueryError(
            .limit,
            "the subquery has more than \(context.limits.subqueryValues) distinct values of `\(fields[0])`: add filters to it, or shorten "
                + "the time range")
    }
}
