import LogModel
import LogQL
import LogStorage

/// Runs a log query: the newest or oldest `limit` entries of all streams together.
struct LogEvaluator {
    let request: LogQueryRequest
    let context: QueryContext

    func run() async throws(QueryError) -> QueryResult {
        guard request.limit > 0, !request.time.isEmpty else { return .streams([]) }
        let asked = ScanRequest(
            matching: try LabelMatching(refusing: request.query.matchers), time: request.time,
            order: request.direction == .forward ? .oldestFirst : .newestFirst)
        let rowsMax = !request.plain && StageOrder.keepsRows(request.query.stages) ? request.limit : nil
        let scan = try context.scan(asked, ScanLeeway(rowsMax: rowsMax), filtering: request.query.stages)
        var answer = LogAnswer()
        if request.interval > 0 {
            var thinning = LogThinning(request)
            while !thinning.rest.isEmpty {
                try context.check()
                let found = try await entries(of: scan, in: thinning.rest, rowsMax: rowsMax)
                for index in thinning.choose(from: found.entries.map(\.entry.time)) {
                    try context.reserve(found.byteCount(index))
                    answer.add(index, of: found)
                }
                // What is not sent is held no longer.
                context.release(found.sinks.reduce(0) { $0 + $1.reserved })
            }
        } else {
            let found = try await entries(of: scan, in: request.time, rowsMax: rowsMax)
            for index in found.entries.indices { answer.add(index, of: found) }
        }
        let streams = answer.streams
        var statistics = QueryStatistics()
        statistics.entriesReturned = streams.reduce(0) { $0 + $1.entries.count }
        statistics.streams = streams.count
        context.add(statistics)
        return .streams(streams)
    }

    /// The first `limit` entries of a time, in the order of the answer.
    ///
    /// - Parameter rowsMax: that limit, where every row is an entry.
    private func entries(of scan: any LogScan, in time: TimeRange, rowsMax: Int?) async throws(QueryError) -> LogFindings {
        let bound = LogBound(isForward: request.direction == .forward, in: time)
        if let rowsMax, time == request.time {
            // Which rows it will be is told by times alone: lines of no other are put together.
            do throws(StorageError) { try scan.time(ofRow: rowsMax).map(bound.tighten) } catch { throw context.failure(error) }
        }
        let (request, context) = (request, context)
        let workers = try await context.forEachUnit(
            scan,
            make: { () throws(QueryError) in
                Worker(
                    pipeline: try RowPipeline(request.query.stages, plain: request.plain),
                    sink: LogSink(limit: request.limit, bound: bound, categorizes: request.categorizeLabels, context: context))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.sink.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.sink)
            },
            isNeeded: { unit in bound.time.overlaps(first: scan.units[unit].first, last: scan.units[unit].last) },
            within: { request.plain ? .all : bound.time })
        return findings(workers.map(\.sink))
    }

    private struct Worker: @unchecked Sendable {
        // Sendable: one task uses it, and hands it over when it is done.
        var pipeline: RowPipeline
        var sink: LogSink
    }

    private func findings(_ sinks: [LogSink]) -> LogFindings {
        var merged: [(entry: LogSink.Entry, sink: Int)] = []
        for (number, sink) in sinks.enumerated() {
            for entry in sink.entries { merged.append((entry, number)) }
        }
        let isForward = request.direction == .forward
        merged.sort { isForward ? LogSink.comesBefore($0.entry, $1.entry) : LogSink.comesBefore($1.entry, $0.entry) }
        merged.removeLast(max(0, merged.count - request.limit))
        var statistics = QueryStatistics()
        statistics.linesAfterFilters = sinks.reduce(0) { $0 + $1.passed }
        context.add(statistics)
        return LogFindings(sinks: sinks, entries: merged)
    }
}

extension LabelMatching {
    /// A pattern that RE2 refuses is the query's fault.
    init(refusing matchers: [Matcher]) throws(QueryError) {
        do throws(RegexError) { try self.init(matchers) } catch { throw QueryError(.badRequest, "parse error : \(error)") }
    }
}
