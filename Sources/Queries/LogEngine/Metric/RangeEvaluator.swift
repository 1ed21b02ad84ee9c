import LogModel
import LogQL
import LogScan
import Synchronization

/// Evaluates a range aggregation on the grid: one pass over the rows, time slice by time slice, then one over the points.
struct RangeEvaluator: Sendable {
    var plan: RangePlan
    let context: QueryContext
    let compaction: RangeFunction.Compaction
    let panes: PaneGrid
    /// A table without groups.
    let table: GroupTable
    /// See ``checkMemoryCeiling(adding:)``.
    var memoryCeiling: Int?

    init(plan: RangePlan, grid: StepGrid, context: QueryContext) {
        self.plan = plan
        self.context = context
        var functions = plan.stats?.fields.map(\.function) ?? []
        if functions.isEmpty { functions = [plan.aggregation.function] }
        compaction = functions.map(\.compaction).first { $0 != .never } ?? .never
        panes = PaneGrid(grid, range: plan.aggregation.range)
        table = GroupTable(functions.map { [panes] in $0.makeStates(panes) })
    }

    /// The same aggregation at other points.
    func on(_ grid: StepGrid) -> RangeEvaluator { RangeEvaluator(plan: plan, grid: grid, context: context) }

    private struct Worker: @unchecked Sendable {
        // Sendable: one task uses it, and hands it over when it is done.
        var pipeline: RowPipeline
        var sink: RangeSink
    }

    /// The partial result that workers merge into.
    private final class Shared: Sendable {
        let partial: Mutex<RangePartial>

        init(_ partial: RangePartial) { self.partial = Mutex(partial) }
    }

    /// A worker hands over its groups when they take so much memory, so that workers do not each hold all of them.
    private static let workerBytesMax = 16 << 20
    /// The same if most rows have a group of their own. A large table would then save few merges, and cost fresh pages and cache misses.
    private static let unrepeatedBytesMax = 512 << 10
    /// Series are evaluated in batches of so many bytes at most.
    private static let batchBytesMax = 512 << 10
    private static let groupsPerCheck = 64

    var aggregation: RangeAggregation { plan.aggregation }
    var grid: StepGrid { panes.steps }

    /// - Parameter consume: takes over the memory of each batch of series.
    func run(into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        context.beginPipeline()
        var resolved = self
        resolved.plan.pipeline = try await context.resolved(plan.pipeline, in: aggregation.times(start: grid.start, end: grid.end))
        try await resolved.evaluateHalving(into: consume)
    }

    func evaluateGroups(into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        // What comes from the cache is no part of the query's own memory.
        let cached = Reservation(in: context.budget.overhead)
        defer { withExtendedLifetime(cached) {} }
        if let groups = try await cachedPanes() {
            cached.charge(groups.byteCount)
            return try evaluate(groups, into: consume)
        }
        var gatherer = self
        var hashes: ClosedRange<UInt64>? = .min ... .max
        // The unit of a quantity depends on all groups, so they take one pass.
        let bytesMax = plan.quantity == nil ? context.groupBytesMax : .max
        while let current = hashes {
            var all = RangePartial(gatherer.table, hashes: current, bytesMax: bytesMax)
            try await gatherer.gather(aggregation.times(start: grid.start, end: grid.end), into: &all)
            // Series that have been passed on cannot be taken back.
            gatherer.memoryCeiling = nil
            try evaluate(all.groups, into: consume)
            context.release(all.reserved)
            hashes = all.nextHashes
            if hashes != nil {
                context.resetScanned()
                context.trace { $0.extraPasses += 1 }
            }
        }
    }

    /// - Parameter countMax: that of the node that has received the query.
    func exactSamples(countMax: Int? = nil) -> ExactSamples? {
        compaction == .beyondExactSamples ? ExactSamples(context, countMax: countMax) : nil
    }

    /// Adds the rows of all nodes.
    func gather(_ times: TimeRange, into all: inout RangePartial) async throws(QueryError) {
        if compaction == .inTimeOrder { return try await gatherInOrder(times, into: &all) }
        let exact = exactSamples(countMax: plan.exactSamplesMax)
        let scanned = context.scannedBytes
        for span in context.spans(of: times, withLinesOf: plan.pipeline) {
            var reader = self
            if let timestamps = span.timestamps { reader.plan.pipeline.scanHints.times = timestamps }
            // A block may reach into two spans, and an uncached query counts it once.
            context.resetScanned(to: scanned)
            try await reader.gatherShares(span.time, exact, into: &all)
        }
    }

    private func gatherShares(_ times: TimeRange, _ exact: ExactSamples?, into all: inout RangePartial) async throws(QueryError) {
        let kind = ShareTask.Kind.range(
            number: context.pipelineNumber, range: aggregation.range, grid: grid, exactSamplesMax: exact?.countMax ?? 0,
            stats: plan.quantity == nil ? plan.stats : nil)
        for round in context.rounds(of: times, grain: plan.sliceGrain) {
            try await context.evaluate(
                round, of: plan.pipeline, task: { context.task(kind, of: plan.pipeline, in: round) },
                local: { snapshot async throws(QueryError) in try await gather(round, of: snapshot, exact, into: &all) },
                receive: { reader in
                    all.rows += min(1 << 50, try reader.wholeNumber())
                    try all.merge(&reader, PaneMapping(), context)
                    try checkMemoryCeiling()
                    try compactIfTooMany(&all, exact)
                })
        }
    }

    /// Adds the rows of a snapshot, slice by slice.
    func gather(_ time: TimeRange, of snapshot: any LogSnapshot, _ exact: ExactSamples?, into all: inout RangePartial)
        async throws(QueryError)
    {
        var scans = SliceScans(time, of: snapshot, context, grain: plan.sliceGrain)
        while let (_, scan) = try scans.next(plan.pipeline, scanHints) {
            try await gather(scan, exact, into: &all)
            try compactIfTooMany(&all, exact)
        }
    }

    /// Those of the pipeline, and the panes if the time of a row matters only for its pane.
    private var scanHints: ScanHints {
        let pipeline = plan.pipeline
        var hints = pipeline.scanHints
        hints.outcomes?.readsDurations = plan.summarizedOutcomes?.readsDurations == true
        hints.outcomes?.stepEnd = { [panes, offset = aggregation.offset] in
            panes.pane(at: $0, offset: offset).sameTo
        }
        let ordersSamples = [.firstOverTime, .lastOverTime, .rateCounter].contains(aggregation.operation)
        let readsTime = ordersSamples || pipeline.dependsOnRange || pipeline.steps.contains(where: \.effects.readsTime)
        if readsTime || !pipeline.passes.contains(.pushProjection) { return hints }
        hints.stepEnd = { [panes, offset = aggregation.offset] in panes.pane(at: $0, offset: offset).sameTo }
        hints.errorStepEnd = hints.stepEnd
        return hints
    }

    /// All or none, whichever the workers have compacted on their way.
    private func compactIfTooMany(_ all: inout RangePartial, _ exact: ExactSamples?) throws(QueryError) {
        if exact?.areTooMany(all.rows, groups: all.groups.count) == true { try all.compact(context) }
    }

    /// Adds the rows of one time slice.
    private func gather(_ scan: any LogScan, _ exact: ExactSamples?, into all: inout RangePartial)
        async throws(QueryError)
    {
        let (evaluator, shared) = (self, Shared(exchange(&all, with: RangePartial(table))))
        let merge = { @Sendable [context] (sink: inout RangeSink) throws(QueryError) in
            let groups = try sink.drain()
            try shared.partial.withLock { (partial) throws(QueryError) in try partial.merge(groups, context) }
        }
        let workerBytesMax = min(Self.workerBytesMax, context.groupBytesMax / 4 / max(1, context.parallelism))
        let mergeIfLarge = { @Sendable (sink: inout RangeSink) throws(QueryError) in
            let bytesMax = sink.groupsRepeat ? workerBytesMax : min(workerBytesMax, Self.unrepeatedBytesMax)
            if sink.groups.byteCount > bytesMax && sink.groups.count >= RangePartial.dividedGroupsMin { try merge(&sink) }
        }
        let counted = try count(scan, afterEachPart: mergeIfLarge)
        let isCounted = counted?.units
        var workers = try await context.forEachUnit(
            scan, make: { (isFirst) throws(QueryError) in try evaluator.worker(exact, sharesStages: isFirst) },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.sink.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
                try mergeIfLarge(&worker.sink)
            },
            isNeeded: { unit in isCounted?[unit] != true }, reason: .counted)
        if let counted { workers.append(counted.worker) }
        if let indexed = plan.indexedErrors, !scan.indexedErrors.isEmpty {
            var filtering = self
            filtering.plan.pipeline = indexed.filters
            var worker = try filtering.worker()
            let request = plan.countRequest(on: panes)
            for index in scan.indexedErrors.flatMap(IndexedErrors.parts) {
                let (rows, streams) = indexed.counts(of: index, in: scan.streams, request)
                try worker.sink.take(rows, streams: streams, through: &worker.pipeline)
            }
            try merge(&worker.sink)
        }
        if let worker = try takeOutcomes(of: scan, exact, afterEachPart: mergeIfLarge) {
            workers.append(worker)
        }
        for index in workers.indices {
            context.add(workers[index].pipeline, passed: workers[index].sink.passed)
            try merge(&workers[index].sink)
        }
        all = shared.partial.withLock { exchange(&$0, with: RangePartial(table)) }
        all.rows += workers.reduce(0) { $0 + $1.sink.passed }
    }

    /// Returns a worker with the rows that storage can count without reading them, and by unit whether it has them.
    @inline(never)
    private func count(_ scan: any LogScan, afterEachPart: (inout RangeSink) throws(QueryError) -> Void) throws(QueryError)
        -> (worker: Worker, units: [Bool])?
    {
        guard plan.countsFromIndex || plan.countedText != nil, !scan.units.isEmpty else { return nil }
        var counting = self
        if let text = plan.countedText { counting.plan.pipeline = text.rest }
        var worker = try counting.worker()
        do {
            let units = try scan.count(plan.countRequest(on: panes)) { part in
                try worker.sink.take(part, streams: scan.streams, through: &worker.pipeline)
                try afterEachPart(&worker.sink)
            }
            // The counts of its stages do not fit the plan that `explain` prints.
            if plan.countedText != nil { worker.pipeline = RowPipeline(plan.pipeline) }
            return (worker, units)
        } catch { throw error as? QueryError ?? context.failure(error as? StorageError ?? StorageError(.unavailable, "\(error)")) }
    }

    /// Returns a worker with the rows that storage has found in outcome summaries.
    @inline(never)
    private func takeOutcomes(
        of scan: any LogScan, _ exact: ExactSamples?,
        afterEachPart: (inout RangeSink) throws(QueryError) -> Void
    ) throws(QueryError) -> Worker? {
        let summaries = scan.summarizedOutcomes
        guard let outcomes = plan.summarizedOutcomes, !summaries.isEmpty else { return nil }
        var filtering = self
        filtering.plan.pipeline = outcomes.filters
        var worker = try filtering.worker(exact)
        for summary in summaries {
            try worker.sink.take(
                summary, as: outcomes.rows(of: summary), streams: scan.streams,
                through: &worker.pipeline)
            try afterEachPart(&worker.sink)
        }
        // The counts of its stages do not fit the plan that `explain` prints.
        worker.pipeline = RowPipeline(plan.pipeline)
        return worker
    }

    private func worker(_ exact: ExactSamples? = nil, sharesStages: Bool = true) throws(QueryError) -> Worker {
        var pipeline = RowPipeline(sharesStages ? plan.pipeline : try plan.pipeline.recompiled())
        // Before the pipeline is copied into the worker: the sink numbers names of its own.
        let sink = try RangeSink(self, exact: exact, names: &pipeline.names)
        return Worker(pipeline: pipeline, sink: sink)
    }

    /// Passes on the series of the groups in batches.
    private func evaluate(_ groups: GroupTable, into consume: ([StepSeries]) throws(QueryError) -> Void) throws(QueryError) {
        var batch: [StepSeries] = []
        var bytes = 0
        func handOver() throws(QueryError) {
            try context.reserve(exchange(&bytes, with: 0))
            try consume(exchange(&batch, with: []))
        }
        if aggregation.isAbsence {
            batch = [try absent(groups)]
            bytes = batch.byteCount
            return try handOver()
        }
        let bytesMax = min(Self.batchBytesMax, context.groupBytesMax / 8)
        var best = plan.best.map { BestValues(count: $0.count, greatest: $0.greatest, points: grid.count) }
        let states = groups.states
        let quantities = plan.quantity.map { QuantitySeries($0, of: groups, on: panes) }
        for group in 0..<groups.count {
            if group % Self.groupsPerCheck == 0 { try context.check() }
            var series: StepSeries
            if let quantities {
                series = try quantities.values(of: group, context)
                if series.isEmpty || best?.admit(series) == false { continue }
            } else if grid.isInstant {
                guard let value = states.lastValue(of: group), best?.admit(value, at: 0) != false else { continue }
                series = StepSeries(labels: Labels(), repeating: value, count: 1)
            } else {
                series = try states.values(of: group, context)
                if series.points.isEmpty || best?.admit(series) == false { continue }
            }
            series.labels = groups.labels(of: group)
            bytes += series.byteCount
            batch.append(series)
            if bytes > bytesMax { try handOver() }
        }
        try handOver()
    }
}
