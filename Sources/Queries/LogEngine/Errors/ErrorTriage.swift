import LogModel
import LogQL
import LogScan

/// What the state of a group depends on, besides lines and resolutions.
public struct ErrorScope: Sendable {
    public var now: Timestamp
    /// Earlier lines are not read.
    public var oldest = Timestamp.min
    public var isPlain = false
    public var isMuted: @Sendable (ErrorKey) -> Bool = { _ in false }
    /// Nil if nobody can mark an error as seen. A group is then new for a day.
    public var views: ErrorViews?

    public init(now: Timestamp) { self.now = now }
}

/// Completes counted groups with their history, state and example.
public struct ErrorTriage {
    let scope: ErrorScope
    let context: QueryContext
    let resolutions: ErrorResolutions

    /// The last day, however long the selected range is.
    func recentTime(before end: Timestamp) -> TimeRange {
        let start = min(end, scope.now).saturatingSubtract(UTCDay.nanoseconds)
        return TimeRange(start: max(start, scope.oldest), end: end)
    }

    /// Over all stored lines. All requests use one selector, and so share the cached history.
    func spans(of keys: [ErrorKey]) async throws(QueryError) -> ErrorTable.Spans {
        try await ErrorHistory(matchers: [], context: context)
            .spans(of: Set(keys), in: TimeRange(start: scope.oldest, end: .max))
    }

    /// Returns the groups of some streams in a time, without their history.
    public func counts(
        of matchers: [Matcher], in time: TimeRange
    ) async throws(QueryError) -> [ErrorRow] {
        let readable = time.intersection(TimeRange(start: scope.oldest, end: .max))
        if readable.isEmpty { return [] }
        var tally = ErrorTally(resolutions: resolutions, context: context)
        try await tally.count(LogQuery(matchers: matchers), in: readable)
        tally.fold()
        return Array(tally.rows.values)
    }

    /// Visits the ascending times of the errors of some streams, some of one variant at a time.
    public func forEach(
        of matchers: [Matcher], in time: TimeRange,
        _ body: (ErrorKey, ArraySlice<Timestamp>) -> Void
    ) async throws(QueryError) {
        let readable = time.intersection(TimeRange(start: scope.oldest, end: .max))
        if readable.isEmpty { return }
        let scan = try ErrorScan(LogQuery(matchers: matchers), context: context)
        try await scan.forEach(in: readable) { key, _, _, times in body(key, times) }
    }

    /// Returns those of the groups that some streams have in a time.
    public func occurring(
        _ keys: [ErrorKey], among matchers: [Matcher], in time: TimeRange
    ) async throws(QueryError) -> Set<ErrorKey> {
        let readable = time.intersection(TimeRange(start: scope.oldest, end: .max))
        if readable.isEmpty { return [] }
        let history = ErrorHistory(matchers: matchers, context: context, name: "before an alert")
        return Set(try await history.spans(of: Set(keys), in: readable, needsOnlyLast: true).keys)
    }

    /// Returns the rows with their states, as of a time and in their own environments.
    func assessed(_ rows: [ErrorRow], at end: Timestamp) async throws(QueryError) -> [ErrorRow] {
        let keys = rows.flatMap { row in
            [row.key] + row.environments.map { row.key.inEnvironment($0) }
        }
        let spans = try await spans(of: keys)
        let recent = recentTime(before: end).start
        var returns = ErrorReturns(context)
        try await returns.prepare(rows.flatMap { candidates(of: $0, spans) })
        var assessed: [ErrorRow] = []
        for var row in rows {
            try context.check()
            row.span = spans[row.key] ?? row.inRange
            row.isMuted = scope.isMuted(row.narrowestKey)
            row.resolved = resolutions[row.narrowestKey]
            row.state = row.resolved == nil ? .known : .resolved
            for environment in row.environments.sorted() where row.state != .returned {
                let key = row.key.inEnvironment(environment)
                let span = spans[key] ?? row.inRange
                if let resolved = row.resolved {
                    let hasReturned = try await returns.hasReturned(key, span, resolved: resolved)
                    if hasReturned { row.state = .returned }
                } else if span.first >= scope.views?[row.narrowestKey] ?? recent {
                    row.state = .new
                    row.newIn.append(environment)
                }
            }
            assessed.append(row)
        }
        return assessed
    }

    private func candidates(of row: ErrorRow, _ spans: ErrorTable.Spans) -> [ErrorReturns.Candidate]
    {
        guard let resolved = resolutions[row.narrowestKey] else { return [] }
        let keys = row.environments.map { row.key.inEnvironment($0) }
        return keys.map { ($0, spans[$0] ?? row.inRange, resolved) }
    }

    /// Returns one of the entries of a timestamp.
    public func line(
        of query: LogQuery, at time: Timestamp, skipping skipped: Int = 0,
        direction: LogDirection = .backward
    ) async throws(QueryError) -> TailLine? {
        let request = LogQueryRequest(
            query: query, time: TimeRange(first: time, last: time), limit: skipped + 1,
            direction: direction)
        var found: TailLine?
        try await context.forEachLine(of: request) { found = $0 }
        try context.reserve(found?.byteCount ?? 0)
        return found
    }
}

extension QueryEngine {
    /// Runs a request for groups of errors.
    public func triage<Result: Sendable>(
        _ scope: ErrorScope, over snapshot: any LogSnapshot,
        _ body: @escaping @Sendable (ErrorTriage) async throws(QueryError) -> Result
    ) async throws(QueryError) -> (Result, QueryStatistics) {
        try await run(over: snapshot, plain: scope.isPlain) { (context) async throws(QueryError) in
            context.beginPipeline()
            let resolutions = context.resolutions()
            return try await body(
                ErrorTriage(scope: scope, context: context, resolutions: resolutions))
        }
    }
}
