import LogModel
import LogQL
import LogStorage

/// Evaluates a range aggregation on the grid: one pass over the rows, then over the points.
struct RangeEvaluator {
    var aggregation: RangeAggregation
    let grouping: SeriesGrouping
    /// What is left of the labels in the end, here or in the aggregation around this: it decides which labels parsers have to find, and
    /// whether rows that failed may count.
    let kept: SeriesGrouping
    /// Whether series have the label that is unwrapped: where a grouping names it.
    let showsUnwrapped: Bool
    var grid: StepGrid
    let context: QueryContext

    private struct Worker: @unchecked Sendable {
        // Sendable: one task uses it, and hands it over when it is done.
        var pipeline: RowPipeline
        var sink: RangeSink
        /// Blocks with rows on a cut of an instant query.
        var cutUnits: [Int] = []
    }

    /// The windows are pieces of those that an instant query asks for: ``InstantSplit``.
    var isInPieces = false

    /// What the rows come to, before the points are evaluated.
    struct Gathered {
        var series: [RangeSink.Series]
        /// Of pieces: rows that do not count where a piece ends at a cut.
        var atCuts: [RangeSink.Series] = []
        /// Bytes that are held for them.
        var reserved: Int
    }

    func run() async throws(QueryError) -> [StepSeries] {
        let gathered = if let new = try await gatherNew() { new } else { try await gather() }
        let results = try evaluate(gathered.series)
        context.release(gathered.reserved)
        return results
    }

    func gather() async throws(QueryError) -> Gathered {
        let scan = try scan(readingLines: function.countsBytes)
        let evaluator = self
        let counted = try counted(scan)
        let exact = function.remainder == .near ? ExactSamples(context) : nil
        var workers = try await context.forEachUnit(
            scan, make: { () throws(QueryError) in try evaluator.worker(exact) },
            body: { (worker, unit, batch) throws(QueryError) in
                if let counted {
                    var rest = batch
                    counted.rows.leaveRest(of: unit, in: &rest)
                    try worker.pipeline.run(rest, streams: scan.streams, into: &worker.sink)
                } else {
                    try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
                }
                if worker.sink.touchedCut { worker.cutUnits.append(unit) }
            },
            isNeeded: { unit in counted?.rows.rest.contains(unit) ?? true }, reason: .counted)
        if var counted {
            try counted.worker.sink.take(counted.rows, counted.minutes)
            workers.append(counted.worker)
        }
        var statistics = QueryStatistics()
        statistics.linesAfterFilters = workers.reduce(0) { $0 + $1.sink.passed }
        context.add(statistics)
        var gathered = Gathered(
            series: RangeSink.merged(workers.map(\.sink), grid),
            reserved: workers.reduce(0) { $0 + $1.sink.reserved } + (counted?.reserved ?? 0))
        // All or none, whichever the workers have put together on their way.
        if let exact, let panes, statistics.linesAfterFilters > exact.countMax {
            for index in gathered.series.indices {
                try context.check()
                panes.condense(&gathered.series[index])
            }
        }
        let cutUnits = workers.flatMap(\.cutUnits)
        if !cutUnits.isEmpty && !function.isAbsence {
            let excess = try leftOut(of: cutUnits)
            if isInPieces { gathered.atCuts = excess } else { RangeSink.subtract(excess, from: &gathered.series, grid) }
        }
        return gathered
    }

    var split: InstantSplit? { isInPieces ? InstantSplit(piecesOf: grid) : InstantSplit(grid, range: aggregation.range) }

    var function: RangeFunction { aggregation.operation.function }

    var panes: SamplePanes? { SamplePanes(grid: grid, range: aggregation.range, aggregation.operation) }

    private func scan(readingLines: Bool) throws(QueryError) -> any LogScan {
        let stages = aggregation.log.stages
        let request = ScanRequest(matching: try LabelMatching(refusing: aggregation.log.matchers), time: scanTime)
        var leeway = ScanLeeway(columns: .metadata)
        if readingLines || RowPipeline.needsLines(stages, plain: context.plain) { leeway.columns.insert(.lines) }
        if !context.plain, let needed = Self.neededNames(aggregation, kept) {
            leeway.metadataNames = needed
            if !readingLines {
                leeway.projection = ParsedUse(stages, needed: needed, shown: shownNames, unwrap: aggregation.unwrap)?.projection
                leeway.measured = aggregation.unwrap?.label
            }
        }
        return try context.scan(request, leeway, filtering: stages)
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

    /// So many counts are held at once: beyond, rows are read.
    private static let countsMost = 1 << 22

    private func counted(_ scan: any LogScan) throws(QueryError) -> Counted? {
        guard !context.plain, aggregation.unwrap == nil, aggregation.log.stages.isEmpty,
            let minutes = GridMinutes(grid, range: aggregation.range, offset: aggregation.offset, split: split, time: scanTime)
        else { return nil }
        var worker = try worker()
        let groups = try worker.sink.groups(of: scan.streams, names: &worker.pipeline.names)
        let count = worker.sink.series.count * minutes.points.count
        if count > Self.countsMost {
            context.release(worker.sink.reserved)
            return nil
        }
        // Rows and bytes.
        let reserved = 2 * count * MemoryLayout<Int>.stride
        try context.reserve(reserved)
        do throws(StorageError) {
            let rows = try scan.knownCounts(minutes.uses, names: Self.neededNames(aggregation, kept), groups: groups)
            return Counted(worker: worker, rows: rows, minutes: minutes, reserved: reserved)
        } catch { throw context.failure(error) }
    }

    /// Names that are read behind the stages, but for the one that is unwrapped.
    private var shownNames: Set<String> {
        var names = Set(kept.shown + grouping.shown)
        for filter in aggregation.unwrap?.filters ?? [] { filter.collectNames(&names) }
        return names
    }

    /// Whether a row that failed ends the query: not where it counts under its error; nor in a sum of counts that keeps no label at all, which has
    /// no label to hold the error; nor where the question is whether there are rows.
    private var refusesErrors: Bool {
        if grouping.showsErrors || function.isAbsence { return false }
        if aggregation.unwrap == nil, case .by(let labels) = kept, labels.isEmpty { return false }
        return true
    }

    private func worker(_ exact: ExactSamples? = nil) throws(QueryError) -> Worker {
        var pipeline = try RowPipeline(aggregation.log.stages, plain: context.plain)
        let measure: RangeSink.Measure
        if let unwrap = aggregation.unwrap {
            measure = .samples(try UnwrapStage(unwrap, names: &pipeline.names))
        } else {
            measure = .counts(bytes: function.countsBytes)
        }
        pipeline.names.table.needed = Self.neededNames(aggregation, kept)
        // Whoever needs no other names needs none of their values.
        if !context.plain { pipeline.names.table.wanted = pipeline.names.table.needed }
        // Before the pipeline is copied into the worker: the sink numbers names of its own.
        let sink = RangeSink(
            measure, grid: grid, range: aggregation.range, offset: aggregation.offset, split: split, grouping: grouping,
            refusesErrors: refusesErrors, showsUnwrapped: showsUnwrapped,
            panes: panes, exact: exact,
            names: &pipeline.names, context: context)
        return Worker(pipeline: pipeline, sink: sink)
    }

    /// What was counted of these blocks and is not to be: ``InstantSplit``. There is hardly ever any.
    private func leftOut(of units: [Int]) throws(QueryError) -> [RangeSink.Series] {
        guard let split else { return [] }
        let scan = try scan(readingLines: true)
        var worker = try worker()
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in units {
            try context.check()
            do throws(StorageError) { try scan.read(unit, into: &batch, statistics: &statistics) } catch {
                throw context.failure(error)
            }
            split.select(in: &batch, offset: aggregation.offset)
            try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
        }
        return worker.sink.series
    }

    /// A window is (t - range, t]: all of them together.
    private var scanTime: TimeRange { aggregation.times(start: grid.start, end: grid.end) }

    /// Names that the query reads; nil: it may read any. Parsers need not make labels of the others.
    static func neededNames(_ aggregation: RangeAggregation, _ kept: SeriesGrouping) -> Set<String>? {
        guard case .by(let labels) = kept else { return nil }
        var names = Set(labels)
        if let unwrap = aggregation.unwrap {
            names.insert(unwrap.label)
            for filter in unwrap.filters { filter.collectNames(&names) }
        }
        for stage in aggregation.log.stages {
            guard let more = stage.names else { return nil }
            names.formUnion(more)
        }
        // Whether details outlast their error depends on all that a parser finds.
        if names.contains(RowNames.errorDetails) { return nil }
        // `app_extracted` is made of the name found in the line.
        for name in names where name.hasSuffix("_extracted") { names.insert(String(name.dropLast("_extracted".count))) }
        return names
    }

    private func evaluate(_ series: [RangeSink.Series]) throws(QueryError) -> [StepSeries] {
        if function.isAbsence {
            let result = absent(series)
            try context.reserve(result.byteCount)
            return [result]
        }
        let (function, isUnwrapped) = (function, aggregation.unwrap != nil)
        var results: [StepSeries] = []
        for one in series {
            try context.check()
            var result = StepSeries(labels: one.labels)
            if !isUnwrapped, let value = function.ofRows {
                result = counted(one, value)
            } else if isUnwrapped, let value = function.ofSamples {
                let samples = try SampleWindows(
                    one, grid: grid, range: aggregation.range, isByWindow: function.remainder == .near && !context.plain, context: context)
                result = try samples.evaluate(value, parameter: aggregation.parameter ?? 0)
            }
            try context.reserve(result.byteCount)
            results.append(result)
        }
        return results
    }

    private func counted(_ series: RangeSink.Series, _ value: (Double, Double, Double) -> Double) -> StepSeries {
        let seconds = Double(aggregation.range) / 1e9
        var (rows, bytes): (Int64, Int64) = (0, 0)
        return StepSeries(labels: series.labels, points: series.counts.points.clamped(to: 0..<grid.count)) { point in
            rows += series.counts[change: point]
            bytes += series.bytes[change: point]
            return rows > 0 ? value(Double(rows), Double(bytes), seconds) : nil
        }
    }
}

extension LabelFilter {
    /// Names the filter reads.
    func collectNames(_ names: inout Set<String>) {
        switch self {
        case .string(let matcher): names.insert(matcher.name)
        case .number(let name, _, _), .duration(let name, _, _), .bytes(let name, _, _), .ip(let name, _, _): names.insert(name)
        case .and(let left, let right), .or(let left, let right):
            left.collectNames(&names)
            right.collectNames(&names)
        }
    }
}
