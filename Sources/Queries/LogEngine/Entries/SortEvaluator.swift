import LogModel
import LogQL
import LogScan

/// Runs a log query with `sort`: the first `limit` entries of the whole range by rank.
///
/// Each time slice is read in two steps. The first reads only the fields in use, and finds the timestamps of the winners. The second reads
/// whole rows at those timestamps, and ranks them again.
struct SortEvaluator {
    private static let exampleCharactersMax = 40

    private let request: LogQueryRequest
    private let context: QueryContext
    private let cutoff: SortCutoff
    private let whole: PipelinePlan
    /// Nil if it would read whole lines too.
    private let narrow: PipelinePlan?

    init(request: LogQueryRequest, plan: PipelinePlan, context: QueryContext) throws(QueryError) {
        (self.request, self.context) = (request, context)
        cutoff = SortCutoff(isForward: request.direction == .forward)
        whole = plan.pruning(by: cutoff)
        let demand = PipelinePlan.Demand(labels: [], readsLine: false, keepsUnreadFormats: true, readsRank: true)
        let narrow = try PipelinePlan(plan.query, for: demand, passes: plan.passes, inputs: plan.inputs)
        self.narrow = narrow.readsWholeLines || !narrow.isDeterministic ? nil : narrow.pruning(by: cutoff)
    }

    private var isForward: Bool { request.direction == .forward }

    /// Whether a field that grows with time has its first values at the end of the scan. Each block would then beat the cutoff of the one
    /// before, unless the last block has set it.
    private var opposesScan: Bool { request.query.sortKeys?.first?.isDescending == isForward }

    /// In the order of the answer.
    func entries() async throws(QueryError) -> LogFindings {
        context.trace { $0.plan = narrow ?? whole }
        var all = LogFindings()
        func take(_ part: LogFindings) {
            all.append(part)
            context.release(all.keepFirst(request.limit, isForward: isForward))
        }
        let kind = ShareTask.Kind.log(
            limit: request.limit, isForward: isForward, categorizesLabels: request.categorizeLabels, identifies: request.identifiesEntries)
        for round in context.rounds(of: request.time, order: request.order) {
            try await context.evaluate(
                round, of: whole, task: { context.task(kind, of: whole, in: round) },
                local: { snapshot async throws(QueryError) in take(try await entries(of: snapshot, in: round)) },
                receive: { take(try LogFindings(&$0, hasRanks: true, context: context)) })
        }
        warnOfMissingFields(in: all)
        warnOfHiddenFields(in: all)
        try await warnOfMixedValues(in: all)
        try await context.checkComparisons(of: request.query, in: request.time)
        return all
    }

    /// Lines without a field come last, so the result speaks for all lines only about the first field.
    private func warnOfMissingFields(in result: LogFindings) {
        guard let keys = request.query.sortKeys, !result.entries.isEmpty else { return }
        for (index, key) in keys.enumerated() {
            if result.entries.contains(where: { SortRank.hasValues(in: $0.rank, of: keys)[index] }) { continue }
            let isOfAll = index == 0 || result.entries.count < request.limit
            context.warn(request.query.warning(ofMissing: key.name, in: isOfAll ? "matching" : "listed"))
        }
    }

    /// Among quantities, a value that `stats` ignores has no meaningful place in the order.
    private func warnOfMixedValues(in result: LogFindings) async throws(QueryError) {
        guard let keys = request.query.sortKeys, let stage = request.query.stages.firstIndex(where: \.isSort),
            let first = result.entries.first, SortRank.hasValues(in: first.rank, of: keys)[0]
        else { return }
        var lines = result.entries.indices.prefix(ComparisonCheck.sampleLines).map(result.allLabels)
        if result.entries.count > lines.count || result.entries.count == request.limit {
            lines += try await context.sample(request.query.lines(having: [keys[0].name], before: stage), in: request.time)
        }
        for name in keys.map(\.name) {
            // Access logs write a dash for no value.
            let texts = lines.compactMap { $0[name] }.filter { !$0.isEmpty && $0 != "-" }
            var tally = ValueTally()
            for text in texts { tally.add(MeasuredValue(reading: text)) }
            // Some names and IDs look like numbers.
            let isQuantity = 4 * tally.count(of: tally.unit) >= texts.count
            guard isQuantity, let other = texts.first(where: { !MeasuredValue(reading: $0).fits(tally.unit) }) else { continue }
            let (typed, example) = (request.query.typedName(of: name), String(other.prefix(Self.exampleCharactersMax)))
            context.warn("`sort` misplaces values of `\(typed)` such as `\(example)`: expected \(tally.unit.noun)")
        }
    }

    /// A condition also tests the field that a label or metadata hides, but `sort` reads only one value.
    private func warnOfHiddenFields(in result: LogFindings) {
        guard let keys = request.query.sortKeys, !result.entries.isEmpty else { return }
        let first = result.line(0)
        let sources = [first.labels, first.entry.structuredMetadata, first.entry.parsed]
        for name in keys.map(\.name) {
            let hiddenName = name + "_extracted"
            let hidden = sources.compactMap { $0[hiddenName] }
            guard !hidden.isEmpty, !sources.contains(where: { $0[name] == hidden[0] }) else { continue }
            context.warn("`sort` reads the label or metadata `\(name)`: the field of that name is `\(hiddenName)`")
        }
    }

    /// The same of one snapshot.
    func entries(of snapshot: any LogSnapshot, in time: TimeRange) async throws(QueryError) -> LogFindings {
        let first = narrow ?? whole
        var all = LogFindings()
        var scans = SliceScans(time, of: snapshot, context, order: request.order)
        while let (slice, scan) = try scans.next(first, first.scanHints) {
            var found = try await entries(of: scan, by: first, keepsLines: narrow == nil, context)
            if narrow != nil && !found.entries.isEmpty {
                let places = found.entries.map { (time: $0.time, arrival: $0.arrival) }
                context.release(found.reserved)
                found = try await context.rereading(places, of: snapshot, whole, in: slice, order: request.order) {
                    (scan, isNeeded, context) async throws(QueryError) in
                    try await entries(of: scan, by: whole, keepsLines: true, context, isNeeded: isNeeded)
                }
            }
            all.append(found)
            context.release(all.keepFirst(request.limit, isForward: isForward))
            if all.entries.count == request.limit, let last = all.entries.last { cutoff.tighten(last) }
        }
        return all
    }

    private func entries(
        of scan: any LogScan, by plan: PipelinePlan, keepsLines: Bool, _ context: QueryContext,
        isNeeded: @Sendable @escaping (_ unit: Int) -> Bool = { _ in true }
    ) async throws(QueryError) -> LogFindings {
        let (request, cutoff, unbounded) = (request, cutoff, LogBound(isForward: isForward, in: .all))
        let workers = try await context.forEachUnit(
            scan,
            make: { (isFirst) throws(QueryError) in
                let best = LogSink(limit: request.limit, bound: unbounded, categorizes: request.categorizeLabels, context: context)
                return PipelineWorker(isFirst ? plan : try plan.recompiled(), state: SortSink(best, cutoff: cutoff, keepsLines: keepsLines))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.state.best.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.state)
                if keepsLines && request.identifiesEntries { worker.state.best.identifyEntries(of: batch, streams: scan.streams) }
                worker.state.endBlock()
            },
            isNeeded: isNeeded, reason: .column, startsWithLast: opposesScan)
        var found = LogFindings()
        for worker in workers {
            context.add(worker.pipeline, passed: worker.state.passed)
            found.append(LogFindings(worker.state.best))
        }
        context.release(found.keepFirst(request.limit, isForward: isForward))
        return found
    }
}
