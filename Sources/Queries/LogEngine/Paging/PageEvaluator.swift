import LogModel
import LogQL
import LogScan

/// Runs a ``PageRequest``. Whole timestamps come from the log query itself; one that a page boundary cuts is read on its own.
struct PageEvaluator {
    /// A timestamp with fewer entries is read whole, through the result cache.
    private static let wholeTimestampMax = 256

    let request: PageRequest
    var plan: PipelinePlan
    let context: QueryContext

    private var isForward: Bool { request.log.direction == .forward }
    private var isSorted: Bool { request.log.query.sortKeys != nil }
    private var limit: Int { request.log.limit - 1 }

    func run() async throws(QueryError) -> EntryPage {
        context.beginPipeline()
        try context.countScanned(request.scannedBytes)
        guard limit > 0, !request.log.time.isEmpty else { return EntryPage() }
        if isSorted && !request.isFirst {
            throw QueryError(.badRequest, "cannot continue a query with `sort` at a cursor: run it again with a higher limit")
        }
        var resolved = self
        resolved.plan = try await context.resolved(plan, in: request.range, limit: request.isFirst ? request.log.limit : nil)
        var page = try await resolved.page()
        if page.lines.count < limit { page.scannedBytes = context.scannedBytes }
        var statistics = QueryStatistics()
        statistics.entriesReturned = page.lines.count
        context.add(statistics)
        return page
    }

    private func page() async throws(QueryError) -> EntryPage {
        if isSorted { return try await sortedPage() }
        if let cursor = request.cursor { return try await entries(at: cursor, limit: limit) }
        return try await wholeTimestamps()
    }

    private func sortedPage() async throws(QueryError) -> EntryPage {
        let found = try await SortEvaluator(request: request.log, plan: plan, context: context).entries()
        if request.exceedsPage && found.entries.count > limit {
            throw QueryError(.limit, "a query with `sort` returns at most \(PageRequest.entriesMax) entries: set a lower limit")
        }
        return EntryPage(lines: found.entries.indices.prefix(limit).map(found.line))
    }

    private func wholeTimestamps() async throws(QueryError) -> EntryPage {
        // Each page runs the scans for `distinct` and `in` again.
        let isEager = request.isEager && !plan.dependsOnRange
        var pace = SearchPace(patience: request.patience, isEager: isEager, sliceBytes: request.sliceBytes)
        // The lines of known times are requested together.
        if plan.scanHints.times != nil { pace = SearchPace() }
        let evaluator = LogEvaluator(request: request.log, plan: plan, context: context)
        let (found, rest) = try await evaluator.cachedEntries(of: request.range, pace: &pace)
        if request.isFirst { try await evaluator.checkComparisons(after: found, rest: rest) }
        let cut = found.entries.count > limit ? found.entries[limit].time : nil
        let next = cut ?? rest.map { isForward ? $0.start : $0.end - 1 }
        var page = EntryPage(lines: lines(of: found, excluding: cut), next: next.map { EntryCursor(time: $0) })
        page.sliceBytes = pace.sliceBytes
        guard let cut, page.lines.count < limit else { return page }
        let last = try await firstEntries(at: cut, limit: limit - page.lines.count)
        page.lines += last.lines
        page.next = last.next
        return page
    }

    /// The timestamp has more entries than the limit.
    private func firstEntries(at time: Timestamp, limit: Int) async throws(QueryError) -> EntryPage {
        var whole = request.log
        whole.time = TimeRange(first: time, last: time)
        whole.limit = min(whole.limit, Self.wholeTimestampMax)
        if limit + 1 < whole.limit, context.cache?.question(for: request.log, plan) != nil {
            let scanned = context.scannedBytes
            var pace = SearchPace()
            let evaluator = LogEvaluator(request: whole, plan: plan, context: context)
            let all = lines(of: try await evaluator.cachedEntries(of: request.range, pace: &pace).found)
            if (limit + 1..<whole.limit).contains(all.count), let id = all[limit - 1].entry.id {
                let earlier = isForward ? all[..<(limit - 1)] : all[limit...]
                let rank = earlier.count { EntryID.stream(of: $0.entry.id ?? 0) == EntryID.stream(of: id) }
                return EntryPage(lines: Array(all[..<limit]), next: EntryCursor(time: time, id: id, rank: rank))
            }
            context.resetScanned(to: scanned)
        }
        return try await entries(at: EntryCursor(time: time), limit: limit)
    }

    private func cursor(after time: Timestamp) -> EntryCursor? {
        let next = isForward ? time.saturatingAdd(1) : time.saturatingSubtract(1)
        return next != time && request.range.contains(next) ? EntryCursor(time: next) : nil
    }

    private func lines(of found: LogFindings, excluding time: Timestamp? = nil) -> [TailLine] {
        let entries = found.entries
        let order = entries.indices.filter { entries[$0].time != time }.sorted { a, b in
            let (a, b) = isForward ? (entries[a], entries[b]) : (entries[b], entries[a])
            return (a.time, EntryID.stream(of: a.id), a.arrival, a.row) < (b.time, EntryID.stream(of: b.id), b.arrival, b.row)
        }
        return order.map(found.line)
    }

    /// An entry of the timestamp that is being cut.
    private struct Key: Sendable {
        let id: UInt64
        let unit: Int
        let row: UInt32
    }

    /// The entries of one timestamp that follow the cursor.
    private func entries(at cursor: EntryCursor, limit: Int) async throws(QueryError) -> EntryPage {
        let time = TimeRange(start: cursor.time, end: cursor.time.saturatingAdd(1))
        let scan = try context.scan(plan.request(time), .none)
        let keys = try await keys(in: scan)
        func rank(_ index: Int) -> Int {
            let stream = EntryID.stream(of: keys[index].id)
            return keys[..<index].reversed().prefix { EntryID.stream(of: $0.id) == stream }.count
        }
        var rest = keys.indices
        if let id = cursor.id {
            guard let index = keys.indices.first(where: { keys[$0].id == id && (cursor.rank == nil || cursor.rank == rank($0)) }) else {
                throw QueryError(
                    .conflict,
                    "cannot continue at cursor \(cursor): it belongs to another query, or entries with its timestamp were deleted, "
                        + "masked or reordered; run the query again")
            }
            rest = isForward ? index + 1..<keys.count : 0..<index
        }
        let chosen = isForward ? rest.prefix(limit) : rest.suffix(limit)
        var page = EntryPage(lines: lines(of: try await entries(keys[chosen], in: scan, time)), next: self.cursor(after: cursor.time))
        if chosen.count < rest.count, let last = isForward ? chosen.last : chosen.first {
            page.next = EntryCursor(time: cursor.time, id: keys[last].id, rank: rank(last))
        }
        return page
    }

    /// The entries that pass, in ascending order.
    private func keys(in scan: any LogScan) async throws(QueryError) -> [Key] {
        let (plan, context) = (plan, context)
        let workers = try await context.forEachUnit(
            scan, make: { (_) throws(QueryError) in PipelineWorker(try plan.recompiled(), state: [Key]()) },
            body: { (worker, unit, batch) throws(QueryError) in
                let rows = try worker.pipeline.passingRows(of: batch, streams: scan.streams)
                try context.reserve(3 * rows.count * MemoryLayout<Key>.stride)
                worker.state += rows.map {
                    Key(id: EntryID.of(row: Int($0), in: batch, streams: scan.streams), unit: unit, row: $0)
                }
            })
        return workers.flatMap(\.state).sorted {
            (EntryID.stream(of: $0.id), scan.units[$0.unit].arrival, $0.row) < (
                EntryID.stream(of: $1.id), scan.units[$1.unit].arrival, $1.row
            )
        }
    }

    private func entries(_ keys: ArraySlice<Key>, in scan: any LogScan, _ time: TimeRange) async throws(QueryError) -> LogFindings {
        let rows = Dictionary(grouping: keys, by: \.unit).mapValues { $0.map(\.row).sorted() }
        let (plan, context, categorizes) = (plan, context, request.log.categorizeLabels)
        let bound = LogBound(isForward: true, in: time)
        let workers = try await context.forEachUnit(
            scan,
            make: { (_) throws(QueryError) in
                PipelineWorker(
                    try plan.recompiled(), state: LogSink(limit: keys.count + 1, bound: bound, categorizes: categorizes, context: context))
            },
            body: { (worker, unit, batch) throws(QueryError) in
                var chosen = batch
                chosen.selection = rows[unit]
                worker.state.arrival = scan.units[unit].arrival
                try worker.pipeline.run(chosen, streams: scan.streams, into: &worker.state)
                worker.state.identifyEntries(of: batch, streams: scan.streams)
            },
            isNeeded: { rows[$0] != nil })
        return workers.reduce(into: LogFindings()) { $0.append(LogFindings($1.state)) }
    }
}
