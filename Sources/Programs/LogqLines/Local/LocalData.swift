import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI

/// All of a local query's input, read once, for the queries that need its whole range.
package struct LocalData {
    private static let defaultSteps: Int64 = 250

    let query: LocalQuery
    private(set) var spool: EntrySpool
    /// To be thrown after the result of the other files is printed.
    package private(set) var failure: CommandFailure?
    package private(set) var cost = LocalCost()

    /// - Parameter keepsOnlyErrors: keeps all errors, whatever the query, and nothing else.
    package init(_ query: LocalQuery, keepsOnlyErrors: Bool = false) throws(CommandFailure) {
        if query.input.follows {
            throw CommandFailure(sentence: "cannot follow a query that needs all of its input")
        }
        self.query = query
        spool = EntrySpool(ignoresSelectors: query.ignoresSelectors)
        do { try load(keepsOnlyErrors: keepsOnlyErrors) } catch {
            throw CommandFailure(local: error)
        }
    }

    private mutating func load(keepsOnlyErrors: Bool) throws {
        var factors = LineFactors.anything
        var filter: BatchSearch?
        // A subquery reads other entries than those that match.
        if query.logs.allSatisfy({ $0.wholeRangeStage == nil }) {
            if keepsOnlyErrors {
                filter = try BatchSearch(LogQuery(matchers: [], stages: [.errors]))
            } else {
                factors = .some(try query.logs.map { try BatchSearch($0).factors })
            }
        }
        var query = query
        if filter == nil { spool.addsLevels = exchange(&query.collecting.addsLevels, with: false) }
        var notes = InputNotes(of: query)
        failure = try query.input.forEachPath { path in
            let file = try query.open(path, seeking: factors)
            while try file.read({ try keep($0.pushed, passing: &filter) }) {}
            try file.end { try keep($0.pushed, passing: &filter) }
            cost.add(file)
            notes.add(file)
        }
        notes.print()
        try spool.sealAll()
    }

    private mutating func keep(_ entries: PushedEntries, passing filter: inout BatchSearch?) throws
    {
        if let matches = try filter?.matches(
            in: LogBatch(entries), streams: entries.streams.map(\.labels))
        {
            for (row, line) in matches {
                try spool.append(row..<row + 1, of: entries.columns, to: line.labels)
            }
        } else {
            for stream in entries.streams {
                try spool.append(stream.rows, of: entries.columns, to: stream.labels)
            }
        }
    }

    /// The chosen range, or else that of the entries.
    package var range: TimeRange {
        let now = WallClock.system.now()
        let extent = spool.time ?? TimeRange(start: now, end: now + 1)
        guard var range = query.input.range else { return extent }
        if query.input.isOpenEnded { range.end = max(range.end, extent.end) }
        if range.start == .min { range.start = min(extent.start, range.end) }
        return range
    }

    func print(with printer: inout ResultPrinter, limit: Int?, step: Int64?) throws(CommandFailure)
    {
        let range = range
        switch query.query {
        case .log(let log):
            let most = min(limit ?? .max, spool.count)
            guard most > 0 else { return }
            let request = LogQueryRequest(query: log, time: range, limit: most, direction: .forward)
            let (result, statistics) = try answer { try await $0.runLog(request, over: $1) }
            printer.queryWarnings = statistics.warnings
            if case .streams(let runs) = result, log.sortKeys != nil {
                return try printer.print(LogRow.inOrder(runs))
            }
            try printer.print(result)
        case .metric(let metric) where query.input.detects:
            let seconds = range.end.saturatingSubtract(range.start) / .nanosecondsPerSecond
            let request = MetricQueryRequest(
                query: metric, start: range.start, end: range.end,
                step: step ?? max(1, seconds / Self.defaultSteps) * .nanosecondsPerSecond)
            let (result, statistics) = try answer { try await $0.run(QueryPlan(request), over: $1) }
            printer.queryWarnings = statistics.warnings
            try printer.print(result)
        case .metric(let metric):
            let request = InstantQueryRequest(query: metric, time: range.end)
            let (result, statistics) = try answer { try await $0.runInstant(request, over: $1) }
            printer.queryWarnings = statistics.warnings
            try printer.print(result)
        }
    }

    package func stats(
        _ clause: StatsClause, step: Int64?
    ) throws(CommandFailure) -> (result: StatsResult, warnings: [String]) {
        let log = try query.log
        if clause.offsets != [0] && query.input.range == nil {
            throw CommandFailure(sentence: "cannot compare with an earlier range: add --since")
        }
        var clause = clause
        clause.timeZone = TimeOutput(zone: try .init(named: query.input.zone ?? "UTC")).zoneName
        return try answer { [range, clause] engine, snapshot in
            let request = try StatsRequest(
                log, clause: clause, time: range, step: step, plain: false)
            let (result, statistics) = try await engine.runStats(request, over: snapshot)
            return (result, Set(statistics.warnings).sorted())
        }
    }

    func answer<Value: Sendable>(
        _ work: @Sendable @escaping (QueryEngine, EntrySpool) async throws -> Value
    ) throws(CommandFailure) -> Value {
        // What is local is the user's own to spend.
        var limits = QueryLimits()
        limits.series = 0
        limits.timeout = 0
        let engine = QueryEngine(threads: 1, limits: limits)
        return try Waiting.result { [spool] in try await work(engine, spool) }
    }
}
