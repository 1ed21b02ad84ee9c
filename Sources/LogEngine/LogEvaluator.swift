import LogModel
import LogQL
import LogStorage

/// Runs a log query: the newest or oldest `limit` entries of all streams together.
struct LogEvaluator {
    let request: LogQueryRequest
    let plan: PipelinePlan
    let context: QueryContext

    func run() async throws(QueryError) -> QueryResult {
        context.beginPipeline()
        guard request.limit > 0, !request.time.isEmpty else { return .streams([]) }
        var answer = LogAnswer()
        if request.interval > 0 {
            let scan = try context.scan(plan.request(request.time, order: request.order), plan.leeway)
            var thinning = LogThinning(request)
            while !thinning.rest.isEmpty {
                try context.check()
                let found = try await entries(of: scan, in: thinning.rest, limit: request.limit, isWholeScan: thinning.rest == request.time)
                for index in thinning.choose(from: found.entries.map(\.entry.time)) {
                    try context.reserve(found.byteCount(index))
                    answer.add(index, of: found)
                }
                // What is not sent is held no longer.
                context.release(found.sinks.reduce(0) { $0 + $1.reserved })
            }
        } else {
            let slices = context.slices(of: request.time)
            var left = request.limit
            for slice in request.direction == .forward ? slices : slices.reversed() where left > 0 {
                let scan = try context.scan(plan.request(slice, order: request.order), plan.leeway)
                let found = try await entries(of: scan, in: slice, limit: left, isWholeScan: true)
                for index in found.entries.indices { answer.add(index, of: found) }
                left -= found.entries.count
            }
        }
        let streams = answer.streams
        var statistics = QueryStatistics()
        statistics.entriesReturned = streams.reduce(0) { $0 + $1.entries.count }
        statistics.streams = streams.count
        context.add(statistics)
        return .streams(streams)
    }

    /// The first `limit` entries of a time, in the order of the answer.
    private func entries(of scan: any LogScan, in time: TimeRange, limit: Int, isWholeScan: Bool) async throws(QueryError) -> LogFindings {
        let bound = LogBound(isForward: request.direction == .forward, in: time)
        let pushesLimit = plan.passes.contains(.pushLimit)
        if plan.leeway.rowsMax != nil, isWholeScan {
            // Which rows it will be is told by times alone: lines of no other are put together.
            do throws(StorageError) { try scan.time(ofRow: limit).map(bound.tighten) } catch { throw context.failure(error) }
        }
        let (plan, context, categorizes) = (plan, context, request.categorizeLabels)
        let workers = try await context.forEachUnit(
            scan,
            make: { (isFirst) throws(QueryError) in
                Worker(
                    pipeline: RowPipeline(isFirst ? plan : try plan.recompiled()),
                    sink: LogSink(limit: limit, bound: bound, categorizes: categorizes, context: context))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.sink.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
            },
            isNeeded: { unit in bound.time.overlaps(first: scan.units[unit].first, last: scan.units[unit].last) },
            within: { pushesLimit ? bound.time : .all })
        for worker in workers { context.add(worker.pipeline, passed: worker.sink.passed) }
        return findings(workers.map(\.sink), limit: limit)
    }

    private struct Worker: @unchecked Sendable {
        // Sendable: one task uses it, and hands it over when it is done.
        var pipeline: RowPipeline
        var sink: LogSink
    }

    private func findings(_ sinks: [LogSink], limit: Int) -> LogFindings {
        var merged: [(entry: LogSink.Entry, sink: Int)] = []
        for (number, sink) in sinks.enumerated() {
            for entry in sink.entries { merged.append((entry, number)) }
        }
        let isForward = request.direction == .forward
        merged.sort { isForward ? LogSink.comesBefore($0.entry, $1.entry) : LogSink.comesBefore($1.entry, $0.entry) }
        merged.removeLast(max(0, merged.count - limit))
        return LogFindings(sinks: sinks, entries: merged)
    }
}

extension LogEvaluator {
    /// For a sample of lines that another kind of request takes.
    init(_ request: LogQueryRequest, context: QueryContext) throws(QueryError) {
        self.init(request: request, plan: try PipelinePlan(request, passes: context.passes), context: context)
    }
}
