import LogModel
import LogQL
import LogScan
import Synchronization

/// Evaluates a range aggregation on the grid: one pass over the rows, time slice by time slice, then one over the points.
struct RangeEvaluator {
    var plan: RangePlan
    var grid: StepGrid
    let context: QueryContext
    /// The windows are pieces of those that an instant query asks for: ``InstantSplit``.
    let isInPieces: Bool
    var split: InstantSplit?
    /// Whether it gathers ``RangePartial/emptyLines``.
    var notesEmptyLines = false
    /// See ``checkMemoryCeiling()``.
    var memoryCeiling: Int?

    init(plan: RangePlan, grid: StepGrid, context: QueryContext, isInPieces: Bool = false) {
        self.plan = plan
        self.grid = grid
        self.context = context
        self.isInPieces = isInPieces
        split = isInPieces ? InstantSplit(piecesOf: grid) : InstantSplit(grid, range: plan.aggregation.range)
    }

    private struct Worker: @unchecked Sendable {
        // Sendable: one task uses it, and hands it over when it is done.
        var pipeline: RowPipeline
        var sink: RangeSink
        /// The `arrival` of the units with rows on a cut of an instant query.
        var cutUnits: [Int] = []
        var emptyLines: [Timestamp] = []
    }

    /// The partial result that workers merge into.
    private final class Shared: Sendable {
        let partial: Mutex<RangePartial>

        init(_ partial: RangePartial) { self.partial = Mutex(partial) }
    }

    /// A worker hands over its groups when they take so much memory, so that workers do not each hold all of them.
    private static let workerBytesMax = 16 << 20
    /// So many counts of the index are held at once: beyond, rows are read.
    private static let countsMax = 1 << 22
    /// Series are evaluated in batches of so many bytes at most.
    private static let batchBytesMax = 512 << 10

    var aggregation: RangeAggregation { plan.aggregation }
    var function: RangeFunction { aggregation.operation.function }
    var panes: SamplePanes? { SamplePanes(grid: grid, range: aggregation.range, aggregation.operation) }

    /// - Parameter consume: takes over the memory of each batch of series.
    func run(into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        context.beginPipeline()
        var resolved = self
        resolved.plan.pipeline = try await context.resolved(plan.pipeline, in: aggregation.times(start: grid.start, end: grid.end))
        if function.countsDistinct && grid.count > 1 { return try consume(try await resolved.series(ofParts: [0..<grid.count])) }
        if keepsSamples { return try await resolved.evaluateSamples(into: consume) }
        try await resolved.evaluateGroups(into: consume)
    }

    func evaluateGroups(into consume: ([StepSeries]) throws(QueryError) -> Void) async throws(QueryError) {
        let moving = moving
        // What comes from the cache is no part of the query's own memory.
        let cached = Reservation(in: context.budget.overhead)
        defer { withExtendedLifetime(cached) {} }
        if let groups = try await moving?.movedCounts() {
            cached.charge(groups.byteCount)
            return try evaluate(groups, into: consume)
        }
        if moving == nil, let part = try await cachedPanes() {
            cached.charge(part.byteCount)
            return try evaluate(series: part.series.lazy.map(series(of:)), into: consume)
        }
        var gatherer = moving ?? self
        var hashes: ClosedRange<UInt64>? = .min ... .max
        while let current = hashes {
            var all = RangePartial(gatherer.grid, hashes: current, bytesMax: function.isAbsence ? .max : context.groupBytesMax)
            try await gatherer.gather(aggregation.times(start: grid.start, end: grid.end), into: &all)
            moving?.keepCounts(all, rowsRead: context.statistics.linesProcessed)
            try all.subtractCuts(context)
            // Series that have been passed on cannot be taken back. Those of sketches are collected first.
            if keepsSamples { gatherer.memoryCeiling = nil }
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
        function.remainder == .near ? ExactSamples(context, countMax: countMax) : nil
    }

    /// Adds the rows of all nodes.
    func gather(_ times: TimeRange, into all: inout RangePartial) async throws(QueryError) {
        let exact = exactSamples()
        let kind = ShareTask.Kind.range(
            number: context.pipelineNumber, range: aggregation.range, grid: grid, isInPieces: isInPieces,
            exactSamplesMax: exact?.countMax ?? 0)
        for round in context.rounds(of: times) {
            try await context.evaluate(
                round, of: plan.pipeline, task: { function.dependsOnOrder ? nil : context.task(kind, of: plan.pipeline, in: round) },
                local: { snapshot async throws(QueryError) in try await gather(round, of: snapshot, exact, into: &all) },
                receive: { reader in
                    let grouping = plan.isRegrouped ? plan.grouping : .all
                    try all.merge(&reader, grid, regrouping: grouping, hasSketches: function.countsDistinct, context: context)
                    try checkMemoryCeiling()
                    try condenseIfTooMany(&all, exact)
                })
        }
    }

    /// Adds the rows of a snapshot, slice by slice.
    func gather(_ time: TimeRange, of snapshot: any LogSnapshot, _ exact: ExactSamples?, into all: inout RangePartial)
        async throws(QueryError)
    {
        var scans = SliceScans(time, of: snapshot, context)
        while let (slice, scan) = try scans.next(plan.pipeline, plan.pipeline.leeway) {
            try await gather(scan, slice, in: snapshot, exact, into: &all)
            try condenseIfTooMany(&all, exact)
        }
    }

    /// All or none, whichever the workers have put together on their way.
    private func condenseIfTooMany(_ all: inout RangePartial, _ exact: ExactSamples?) throws(QueryError) {
        if let exact, let panes, exact.areTooMany(all.rows, groups: all.groups.count) { try all.condense(panes, context) }
    }

    /// Adds the rows of one time slice.
    private func gather(
        _ scan: any LogScan, _ time: TimeRange, in snapshot: any LogSnapshot, _ exact: ExactSamples?, into all: inout RangePartial
    ) async throws(QueryError) {
        let (evaluator, shared) = (self, Shared(exchange(&all, with: RangePartial(grid))))
        let merge = { @Sendable [context] (sink: inout RangeSink) throws(QueryError) in
            let groups = try sink.drain()
            try shared.partial.withLock { (partial) throws(QueryError) in try partial.merge(groups, context) }
        }
        let workerBytesMax = min(Self.workerBytesMax, context.groupBytesMax / 4 / max(1, context.parallelism))
        let counted = try counted(scan, in: time)
        var workers = try await context.forEachUnit(
            scan, make: { (isFirst) throws(QueryError) in try evaluator.worker(exact, sharesStages: isFirst) },
            body: { (worker, unit, batch) throws(QueryError) in
                if let counted {
                    var rest = batch
                    counted.rows.leaveRest(of: unit, in: &rest)
                    try worker.pipeline.run(rest, streams: scan.streams, into: &worker.sink)
                } else {
                    try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
                }
                try evaluator.checkMemoryCeiling()
                if worker.sink.touchedCut { worker.cutUnits.append(scan.units[unit].arrival) }
                if evaluator.notesEmptyLines && worker.emptyLines.count <= WindowCounts.emptyLinesMax {
                    batch.appendTimesOfEmptyLines(to: &worker.emptyLines)
                }
                let isLarge = worker.sink.groups.byteCount > workerBytesMax && worker.sink.groups.count >= RangePartial.dividedGroupsMin
                if isLarge { try merge(&worker.sink) }
            },
            isNeeded: { unit in counted?.rows.rest.contains(unit) ?? true }, reason: .counted)
        if var counted {
            try counted.worker.sink.take(counted.rows, counted.minutes)
            context.release(counted.reserved)
            workers.append(counted.worker)
        }
        for index in workers.indices {
            context.add(workers[index].pipeline, passed: workers[index].sink.passed)
            try merge(&workers[index].sink)
        }
        all = shared.partial.withLock { exchange(&$0, with: RangePartial(evaluator.grid)) }
        all.rows += workers.reduce(0) { $0 + $1.sink.passed }
        if all.emptyLines.count <= WindowCounts.emptyLinesMax { all.emptyLines += workers.flatMap(\.emptyLines) }
        if !function.isAbsence { all.atCuts += try leftOut(of: Set(workers.flatMap(\.cutUnits)), in: time, snapshot) }
    }

    /// What segments know of the rows, where these only have to be counted.
    private struct Counted: Sendable {
        /// Whose series the counts belong to.
        var worker: Worker
        var rows: KnownCounts
        var minutes: GridMinutes
        /// Bytes that are held for the counts.
        var reserved: Int
    }

    private func counted(_ scan: any LogScan, in time: TimeRange) throws(QueryError) -> Counted? {
        guard plan.countsFromIndex,
            let minutes = GridMinutes(grid, range: aggregation.range, offset: aggregation.offset, split: split, time: time)
        else { return nil }
        var worker = try worker()
        let groups = try worker.sink.groupNumbers(of: scan.streams, names: &worker.pipeline.names)
        let count = worker.sink.groups.count * minutes.points.count
        if count > Self.countsMax {
            _ = try worker.sink.drain()
            return nil
        }
        // Rows and bytes.
        let reserved = 2 * count * MemoryLayout<Int>.stride
        try context.reserve(reserved)
        do throws(StorageError) {
            let rows = try scan.knownCounts(minutes.uses, names: plan.pipeline.usedLabels, groups: groups)
            return Counted(worker: worker, rows: rows, minutes: minutes, reserved: reserved)
        } catch { throw context.failure(error) }
    }

    private func worker(_ exact: ExactSamples? = nil, sharesStages: Bool = true) throws(QueryError) -> Worker {
        var pipeline = RowPipeline(sharesStages ? plan.pipeline : try plan.pipeline.recompiled())
        // Before the pipeline is copied into the worker: the sink numbers names of its own.
        let sink = try RangeSink(plan, grid: grid, split: split, panes: panes, exact: exact, names: &pipeline.names, context: context)
        return Worker(pipeline: pipeline, sink: sink)
    }

    /// What was counted of these blocks and is not to be: ``InstantSplit``. There is hardly ever any.
    private func leftOut(of units: Set<Int>, in time: TimeRange, _ snapshot: any LogSnapshot) throws(QueryError) -> [RangeSink.Series] {
        guard let split, !units.isEmpty else { return [] }
        var worker = try worker()
        var (batch, statistics) = (LogBatch(), QueryStatistics())
        do {
            let scan = try snapshot.scan(plan.pipeline.request(time))
            // Numbers differ from those of the first scan, which may have ruled units out.
            for unit in scan.units.indices where units.contains(scan.units[unit].arrival) {
                try context.check()
                try scan.read(unit, into: &batch, statistics: &statistics)
                split.select(in: &batch, offset: aggregation.offset)
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
            }
        } catch let error as StorageError { throw context.failure(error) } catch {
            throw error as? QueryError ?? QueryError(.internal, "\(error)")
        }
        return Array(try worker.sink.drain())
    }

    private func evaluate(_ groups: GroupTable, into consume: ([StepSeries]) throws(QueryError) -> Void) throws(QueryError) {
        guard grid.isInstant, aggregation.unwrap == nil, let value = function.ofRows else {
            return try evaluate(series: groups, into: consume)
        }
        let seconds = Double(aggregation.range) / 1e9
        try inBatches(groups.indices, into: consume) { number in
            // The table of a moving window has the result at its last point.
            let (rows, bytes) = groups.count(of: number, at: groups.pointCount - 1)
            guard rows > 0 else { return nil }
            let labels = groups.withLabels(of: number) { Labels(encodedUnchecked: $0) }
            return StepSeries(labels: labels, repeating: value(Double(rows), Double(bytes), seconds), count: 1)
        }
    }

    private func evaluate(series: some Collection<RangeSink.Series>, into consume: ([StepSeries]) throws(QueryError) -> Void)
        throws(QueryError)
    {
        let (function, isUnwrapped) = (function, aggregation.unwrap != nil)
        if function.isAbsence { return try inBatches([absent(series)], into: consume) { $0 } }
        try inBatches(series, into: consume) { (one) throws(QueryError) in
            if function.countsDistinct { return try one.sketches.series(labels: one.labels, context) }
            if !isUnwrapped { return function.ofRows.map { counted(one, $0) } }
            guard let value = function.ofSamples else { return nil }
            let isByWindow = function.remainder == .near && plan.combinesSamples
            let samples = try SampleWindows(one, grid: grid, range: aggregation.range, isByWindow: isByWindow, context: context)
            return try samples.evaluate(value, parameter: aggregation.parameter ?? 0)
        }
    }

    private func inBatches<Item>(
        _ items: some Collection<Item>, into consume: ([StepSeries]) throws(QueryError) -> Void,
        _ evaluate: (Item) throws(QueryError) -> StepSeries?
    ) throws(QueryError) {
        let bytesMax = min(Self.batchBytesMax, context.groupBytesMax / 8)
        var (batch, bytes) = ([StepSeries](), 0)
        func handOver() throws(QueryError) {
            try context.check()
            try context.reserve(exchange(&bytes, with: 0))
            try consume(exchange(&batch, with: []))
        }
        for item in items {
            guard let series = try evaluate(item) else { continue }
            bytes += series.byteCount
            batch.append(series)
            if bytes > bytesMax { try handOver() }
        }
        try handOver()
    }

    private func counted(_ series: RangeSink.Series, _ value: (Double, Double, Double) -> Double) -> StepSeries {
        let seconds = Double(aggregation.range) / 1e9
        var (rows, bytes): (Int64, Int64) = (0, 0)
        return StepSeries(labels: series.labels, points: series.counts.occupied.clamped(to: 0..<grid.count)) { point in
            rows += series.counts[change: point]
            bytes += series.bytes[change: point]
            return rows > 0 ? value(Double(rows), Double(bytes), seconds) : nil
        }
    }
}

extension LogBatch {
    /// Looks only at the rows that count.
    fileprivate func appendTimesOfEmptyLines(to times: inout [Timestamp]) {
        if lineEnds.isEmpty { return }
        let rows = selection.map { RunRows.listed($0[...]) } ?? .all(0..<count)
        // swift-format-ignore: ReplaceForEachWithForLoop
        rows.forEach { row in
            let written = lineCodes.isEmpty ? row : Int(lineRows[Int(lineCodes[row])])
            if lineRange(written).isEmpty { times.append(timestamps[row]) }
        }
    }
}
