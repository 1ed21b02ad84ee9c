import LogModel
import LogQL
import LogScan

/// Runs a log query: the newest or oldest `limit` entries of all streams together.
package struct LogEvaluator {
    let request: LogQueryRequest
    var plan: PipelinePlan
    let context: QueryContext
    /// Whether it opens only a few segments at first.
    var startsSmall = true

    package func run() async throws(QueryError) -> QueryResult {
        context.beginPipeline()
        guard request.limit > 0, !request.time.isEmpty else { return .streams([]) }
        var resolved = self
        resolved.plan = try await context.resolved(plan, in: request.time, limit: request.interval > 0 ? nil : request.limit)
        let streams = request.query.sortKeys == nil ? try await resolved.streams() : try await resolved.sortedRuns()
        var statistics = QueryStatistics()
        statistics.entriesReturned = streams.reduce(0) { $0 + $1.entries.count }
        statistics.streams = streams.count
        context.add(statistics)
        return .streams(streams)
    }

    private func sortedRuns() async throws(QueryError) -> [ResultStream] {
        if request.interval > 0 { throw QueryError(.badRequest, "cannot combine `sort` with the parameter `interval`: remove one of them") }
        return try await SortEvaluator(request: request, plan: plan, context: context).entries().runs
    }

    private func streams() async throws(QueryError) -> [ResultStream] {
        var answer = LogAnswer()
        if request.interval > 0 {
            var thinning = LogThinning(request)
            while !thinning.rest.isEmpty {
                try context.check()
                let found = try await entries(in: thinning.rest, limit: request.limit)
                for index in thinning.choose(from: found.entries.map(\.time)) {
                    try context.reserve(found.byteCount(index))
                    answer.add(index, of: found)
                }
                // What is not sent is held no longer.
                context.release(found.reserved)
                context.resetScanned()
            }
        } else {
            var pace = SearchPace()
            let found = try await cachedEntries(of: request.time, pace: &pace).found
            for index in found.entries.indices { answer.add(index, of: found) }
            try await checkComparisons(after: found)
        }
        return answer.streams
    }

    /// Checks only the time that the search has read, so that it costs no more than that.
    ///
    /// - Parameter rest: the time that the search has left out.
    func checkComparisons(after found: LogFindings, rest: TimeRange? = nil) async throws(QueryError) {
        var time = request.time
        if found.entries.count >= request.limit, let last = found.entries.last?.time {
            if isForward { time.end = last.saturatingAdd(1) } else { time.start = last }
        } else if let rest {
            if isForward { time.end = rest.start } else { time.start = rest.end }
        }
        try await context.checkComparisons(of: request.query, in: time)
    }

    var isForward: Bool { request.direction == .forward }

    /// The first `limit` entries of a time, in the order of the answer.
    func entries(in time: TimeRange, limit: Int) async throws(QueryError) -> LogFindings {
        if context.distributor == nil { return try await entries(of: context.snapshot, in: time, limit: limit) }
        var all = LogFindings()
        for round in context.rounds(of: time, order: request.order, mayStopEarly: startsSmall) where all.entries.count < limit {
            let left = limit - all.entries.count
            var found = LogFindings()
            func take(_ part: LogFindings) {
                found.append(part)
                context.release(found.keepFirst(left, isForward: isForward))
            }
            let kind = ShareTask.Kind.log(
                limit: left, isForward: isForward, categorizesLabels: request.categorizeLabels, identifies: request.identifiesEntries)
            try await context.evaluate(
                round, of: plan, isLight: plan.keepsAllRows, task: { context.task(kind, of: plan, in: round) },
                local: { snapshot async throws(QueryError) in take(try await entries(of: snapshot, in: round, limit: left)) },
                receive: { take(try LogFindings(&$0, hasRanks: false, context: context)) })
            all.append(found)
        }
        return all
    }

    /// The same of one snapshot, slice by slice until there are enough.
    func entries(of snapshot: any LogSnapshot, in time: TimeRange, limit: Int) async throws(QueryError) -> LogFindings {
        var all = LogFindings()
        var scans = SliceScans(time, of: snapshot, context, order: request.order, mayStopEarly: startsSmall)
        while all.entries.count < limit, let (slice, scan) = try scans.next(plan, plan.scanHints) {
            all.append(try await entries(of: scan, in: slice, limit: limit - all.entries.count))
        }
        return all
    }

    private func entries(of scan: any LogScan, in time: TimeRange, limit: Int) async throws(QueryError) -> LogFindings {
        let bound = LogBound(isForward: isForward, in: time)
        let pushesLimit = plan.passes.contains(.pushLimit)
        if plan.scanHints.rowsMax != nil {
            // Which rows it will be is told by times alone: lines of no other are put together.
            do throws(StorageError) { try scan.time(ofRow: limit).map(bound.tighten) } catch { throw context.failure(error) }
        }
        let (plan, context, categorizes, identifies) = (plan, context, request.categorizeLabels, request.identifiesEntries)
        let workers = try await context.forEachUnit(
            scan,
            make: { (isFirst) throws(QueryError) in
                PipelineWorker(
                    isFirst ? plan : try plan.recompiled(),
                    state: LogSink(limit: limit, bound: bound, categorizes: categorizes, context: context))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                worker.state.arrival = scan.units[unit].arrival
                try worker.pipeline.run(batch, streams: scan.streams, into: &worker.state)
                if identifies { worker.state.identifyEntries(of: batch, streams: scan.streams) }
            },
            isNeeded: { unit in bound.time.overlaps(first: scan.units[unit].first, last: scan.units[unit].last) },
            within: { pushesLimit ? bound.time : .all })
        var found = LogFindings()
        for worker in workers {
            context.add(worker.pipeline, passed: worker.state.passed)
            found.append(LogFindings(worker.state))
        }
        context.release(found.keepFirst(limit, isForward: isForward))
        return found
    }
}

extension LogEvaluator {
    /// For a sample of lines that another kind of request takes.
    package init(_ request: LogQueryRequest, context: QueryContext) throws(QueryError) {
        self.init(request: request, plan: try PipelinePlan(request, passes: context.passes), context: context)
    }
}
