import APIParameters
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import ServerConfig
import ServerSupport
import SigynAPI
import WorkScheduling

/// Runs queries inside of admitted ``Work``: limits before the engine, metrics after it.
public struct QueryService: Sendable {
    /// Takes a snapshot. It is called after admission, so that a waiting query holds no data.
    public typealias Source = @Sendable (RowDemand) async throws(APIError) -> Input

    public struct Input: Sendable {
        let snapshot: any LogSnapshot
        /// What the snapshot is made of; nil: it cannot be distributed.
        let data: QueryData?
        var hasLogs = true

        public init(_ data: QueryData) {
            snapshot = data.snapshot
            self.data = data.hasInternalStreams ? nil : data
            hasLogs = !data.hasInternalStreams || data.tenants.contains { !$0.internalStreams.isEmpty }
        }

        public init(_ snapshot: any LogSnapshot) { (self.snapshot, data) = (snapshot, nil) }
    }

    private let scheduler: WorkScheduler
    private var limits: QueryLimits
    private(set) var checks: QueryChecks
    private(set) var trace: QueryTrace?
    private let parts: KeptParts
    private let metrics: ServerMetrics
    let clock: WallClock
    /// A block, compressed and decoded.
    private let workerBytes: Int
    private let distributor: @Sendable (QueryData) -> (any QueryDistributor)?
    private let resolutions: @Sendable (_ tenant: String) -> ErrorResolutions

    public init(
        _ config: Config, scheduler: WorkScheduler, clock: WallClock, metrics: ServerMetrics,
        resolutions: @escaping @Sendable (_ tenant: String) -> ErrorResolutions = { _ in ErrorResolutions() },
        distributor: @escaping @Sendable (QueryData) -> (any QueryDistributor)? = { _ in nil }
    ) {
        self.distributor = distributor
        self.resolutions = resolutions
        self.scheduler = scheduler
        limits = config.limits.query
        checks = QueryChecks(limits: config.limits)
        parts = KeptParts(bytesMax: config.query.partsCache)
        workerBytes = 2 * config.storage.blockSize
        self.metrics = metrics
        self.clock = clock
    }

    /// Returns work within the limits of this service, for queries that are not a request of their own.
    public func work(_ kind: WorkClass, tenant: String) -> Work { scheduler.work(kind, tenant: tenant, limits: checks.limits) }

    /// The same service with other limits.
    public func within(_ limits: Config.Limits) -> QueryService {
        var service = self
        service.limits = limits.query
        service.checks = QueryChecks(limits: limits)
        return service
    }

    /// The same service within the limits of a request's scope; it reports to the request's trace.
    ///
    /// - Parameter isRecurring: its queries are those of rules.
    public func serving(_ trace: QueryTrace, isRecurring: Bool = false) -> QueryService {
        var service = within(trace.scope.limits)
        service.limits.isRecurring = isRecurring
        service.checks.internalLimits = trace.scope.internalLimits
        service.trace = trace
        return service
    }

    public func write(to page: inout MetricsPage) {
        page.gauge("sigyn_query_parts_bytes", "Size of the result cache.", Double(parts.byteCount))
    }

    func clearResultCache() { parts.removeAll() }

    /// What the headers of a request ask of its execution.
    public struct Mode: Sendable {
        /// `X-Sigyn-Plain`: without optimizations.
        public var isPlain = false
        /// `X-Sigyn-Explain`: the response includes the plan.
        public var explains = false
        /// A part of the series will do where there are too many.
        public var takesParts = false

        public init(isPlain: Bool = false, explains: Bool = false, takesParts: Bool = false) {
            self.isPlain = isPlain
            self.explains = explains
            self.takesParts = takesParts
        }
    }

    /// `/query_range`: lines, or numbers on the grid of the step.
    public func range(
        _ parameters: RangeQueryParameters, flags: EncodingFlags, mode: Mode, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResponse {
        let text = parameters.query
        switch try Self.parse(text) {
        case .log(let log):
            let request = LogQueryRequest(
                query: log, time: parameters.range, limit: parameters.limit,
                direction: parameters.direction == .forward ? .forward : .backward, interval: parameters.interval,
                categorizeLabels: flags.categorizeLabels, plain: mode.isPlain)
            let outcome = try await run(try check(request, text: text, origin: .request), mode, source, work)
            if case .streams(let streams) = outcome.0 { countReturned(streams) }
            var response = Self.response(outcome, flags)
            response.isSorted = log.sortKeys != nil
            return response
        case .metric(let metric):
            var request = MetricQueryRequest(
                query: metric, start: parameters.range.start, end: parameters.end, step: parameters.step, plain: mode.isPlain)
            request.direction = parameters.direction == .forward ? .forward : .backward
            let checked = try check(request, text: text, origin: .request)
            let outcome = await SeriesReading.$part.withValue(SeriesReading.part(for: checked.request)) {
                () async -> Result<(QueryResult, QueryStatistics), APIError> in
                do throws(APIError) { return .success(try await run(checked, mode, source, work)) } catch { return .failure(error) }
            }
            return Self.response(try outcome.get())
        }
    }

    /// `/query`: numbers at one time.
    public func instant(_ parameters: InstantQueryParameters, mode: Mode, over source: Source, in work: Work) async throws(APIError)
        -> QueryResponse
    {
        guard case .metric(let metric) = try Self.parse(parameters.query) else { throw APIError.instantLogQuery }
        var request = InstantQueryRequest(query: metric, time: parameters.time, plain: mode.isPlain)
        request.direction = parameters.direction == .forward ? .forward : .backward
        return Self.response(try await run(try check(request, text: parameters.query, origin: .request), mode, source, work))
    }

    /// Numbers at evenly spaced times; a vector if there is only one.
    public func evaluate(
        _ request: MetricQueryRequest, origin: QueryOrigin, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResult {
        guard request.start == request.end else { return try await run(try check(request, origin: origin), Mode(), source, work).0 }
        let instant = InstantQueryRequest(query: request.query, time: request.start)
        return try await run(try check(instant, origin: origin), Mode(), source, work).0
    }

    public func lines(
        _ query: CheckedQuery<LogQueryRequest>, over source: Source, in work: Work
    ) async throws(APIError) -> [ResultStream] {
        guard !query.request.time.isEmpty, case .streams(let streams) = try await run(query, Mode(), source, work).0 else { return [] }
        return streams
    }

    /// `/api/prom/query`: lines in the old form, which has no other results.
    ///
    /// - Parameter pattern: a line has to match it, as with `|~`.
    public func streams(
        _ parameters: RangeQueryParameters, matching pattern: String?, over source: Source, in work: Work
    ) async throws(APIError) -> ([ResultStream], QueryStatistics) {
        var log = try Self.logQuery(parameters.query, otherwise: "legacy endpoints only support streams result type")
        if let pattern {
            log.stages.append(.lineFilter(LineFilter(operation: .matches, alternatives: [.text(Array(pattern.utf8))])))
        }
        let request = LogQueryRequest(
            query: log, time: parameters.range, limit: parameters.limit, direction: parameters.direction == .forward ? .forward : .backward)
        let (result, statistics) = try await run(try check(request, text: parameters.query, origin: .request), Mode(), source, work)
        guard case .streams(let streams) = result else { return ([], statistics) }
        countReturned(streams)
        return (streams, statistics)
    }

    private func countReturned(_ streams: [ResultStream]) {
        trace?.update { $0.linesReturned = streams.reduce(0) { $0 + $1.entries.count } }
    }

    /// `/tail`: the query for its history, and what its history and its live part need from peers.
    public func tailed(
        _ parameters: TailParameters, flags: EncodingFlags
    ) throws(APIError) -> (query: CheckedQuery<LogQueryRequest>, history: RowDemand, live: RowDemand) {
        let log = try Self.logQuery(parameters.query, otherwise: "only log selector is supported")
        var request = LogQueryRequest(
            query: log, time: TimeRange(start: parameters.start, end: .max), limit: parameters.limit,
            categorizeLabels: flags.categorizeLabels)
        request.identifiesEntries = parameters.history != nil
        let checked = try check(request, text: parameters.query, origin: .openEnded)
        // What only the engine rejects, such as a template, is rejected now.
        do throws(QueryError) { return (checked, checked.plan.rowDemand, try LiveTail(log, categorizeLabels: false).rowDemand) } catch {
            throw APIError(error)
        }
    }

    /// `/export`: checks the query, and returns what pages through it.
    public func export(_ parameters: ExportParameters, plain: Bool) throws(APIError) -> EntryExport {
        let request = LogQueryRequest(
            query: try Self.logQuery(parameters.query), time: parameters.range, limit: parameters.limit ?? .max,
            direction: parameters.direction == .forward ? .forward : .backward, categorizeLabels: true, plain: plain)
        let checked = try check(request, text: parameters.query, isPaged: true, origin: .request)
        var export = EntryExport(checked, after: parameters.cursor, batchMax: checks.limits.maxEntriesLimitPerQuery)
        export.reportsProgress = parameters.reportsProgress
        return export
    }

    /// Returns what `make` writes for each line of a page, through the result cache; nil if they are not cached.
    public func readings(of page: EntryPage, in export: EntryExport, make: (TailLine) -> [UInt8]) -> [[UInt8]]? {
        let request = export.query.request
        guard !request.plain, !page.lines.isEmpty, let tenants = trace?.scope.tenants else { return nil }
        return parts.readings(of: page.lines, tenant: tenants.joined(separator: "|"), query: request.query.description, make: make)
    }

    /// Returns what pages through all entries of a query, oldest first, whatever its limit.
    public func exportAll(_ query: CheckedQuery<LogQueryRequest>) throws(APIError) -> EntryExport {
        var request = query.request
        request.limit = .max
        request.direction = .forward
        return EntryExport(try check(request, origin: .derived), after: nil, batchMax: checks.limits.maxEntriesLimitPerQuery)
    }

    /// The next batch of an export.
    public func page(of export: EntryExport, over source: Source, in work: Work) async throws(APIError) -> (EntryPage, QueryStatistics) {
        let page = try export.query.page(export.page)
        return try await measured([page], page.plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.runPage(page.request, plan: page.plan, over: input.snapshot, distributor: input.data.flatMap(distributor))
        }
    }

    /// `/delete/count`: one page of the count of what a delete request would erase. As for the request itself, no query limit applies.
    public func count(_ parameters: DeleteParameters, over source: Source, in work: Work) async throws(APIError) -> DeleteCount {
        let tombstone = try DeleteRequests.tombstone(parameters.query, parameters.start, parameters.end)
        let all = try check(LogQueryRequest(query: tombstone.query, time: tombstone.time, limit: .max), origin: .derived)
        var unlimited = self
        unlimited.limits.bytesRead = 0
        work.budget.setTimeout(max(Self.countTimeout, checks.limits.queryTimeout))
        let (counted, statistics) = try await unlimited.measured([all], all.plan.rowDemand, source, work) {
            (engine, input) async throws(QueryError) in try await engine.count(tombstone, over: input.snapshot)
        }
        let now = clock.now()
        var count = DeleteCount(end: min(tombstone.time.end, max(now, counted.newest?.saturatingAdd(1) ?? now)), next: counted.next)
        (count.lines, count.failedLines) = (counted.lines, counted.failedLines)
        count.warnings = statistics.warnings
        if let oldest = checks.oldest(now: now), counted.oldest ?? oldest < oldest {
            count.warnings.append("some of the lines are older than max_query_lookback, so queries do not show them")
        }
        return count
    }

    private static let countTimeout: Int64 = 600 * .nanosecondsPerSecond

    public static func logQuery(
        _ text: String, otherwise message: String = "expected a log query: remove the aggregation"
    ) throws(APIError) -> LogQuery {
        guard case .log(let log) = try parse(text) else { throw APIError(400, message) }
        return log
    }

    static func parse(_ text: String) throws(APIError) -> Query {
        do throws(SyntaxError) { return try Query(parsing: text) } catch { throw APIError(400, error.description) }
    }

    /// Checks a query whose lines are all read, but not returned.
    public func checkScan(
        _ log: LogQuery, text: String? = nil, in time: TimeRange, plain: Bool, origin: QueryOrigin
    ) throws(APIError) -> CheckedQuery<LogQueryRequest> {
        try check(LogQueryRequest(query: log, time: time, limit: .max, plain: plain), text: text, isPaged: true, origin: origin)
    }

    /// `/index/volume` and `/index/volume_range`: bytes by groups of streams.
    public func volume(
        _ parameters: VolumeParameters, matchers: [Matcher], plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResponse {
        // Directories know most of it.
        let sample = LogQueryRequest(query: LogQuery(matchers: matchers), time: parameters.range, limit: 1, plain: plain)
        let checked = try check(sample, origin: .index)
        var request = VolumeRequest(
            matchers: matchers, time: checked.request.time, step: parameters.step, targetLabels: parameters.targetLabels)
        request.aggregation = parameters.aggregatesLabels ? .labels : .series
        request.plain = plain
        request.limit = checks.limits.volumeMaxSeries == 0 ? parameters.limit : min(parameters.limit, checks.limits.volumeMaxSeries)
        let asked = request
        return Self.response(
            try await measured([checked], RowDemand(matchers, in: asked.time, .lengths), source, work) {
                (engine, input) async throws(QueryError) in
                try await engine.runVolume(asked, over: input.snapshot)
            })
    }

    /// `/stats`: measures by group over the lines of a log query.
    public func stats(
        _ clause: StatsClause, of logQL: String, in range: TimeRange, step: Int64?, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> (StatsResult, QueryStatistics) {
        let all = try checkScan(try Self.logQuery(logQL), text: logQL, in: range, plain: plain, origin: .request)
        let request: StatsRequest
        do throws(QueryError) {
            request = try StatsRequest(all.request.query, clause: clause, time: all.request.time, step: step, plain: plain)
        } catch { throw APIError(error) }
        var demand = all.plan.rowDemand
        for offset in clause.offsets.dropFirst() {
            let time = request.time(earlierBy: offset)
            // A part of the earlier range would not be comparable.
            if let oldest = checks.oldest(now: clock.now()), time.start < oldest {
                throw APIError(400, "the range of `compare` or `offset` begins before max_query_lookback: shorten the range or the offset")
            }
            _ = try checkScan(try Self.logQuery(logQL), text: logQL, in: time, plain: plain, origin: .request)
            demand.time.start = time.start
        }
        return try await measured([try all.stats(request)], demand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.runStats(request, over: input.snapshot, distributor: input.data.flatMap(distributor))
        }
    }

    /// `/errors`: reads groups of errors among some lines, and their history.
    ///
    /// - Parameter isIndexed: most of it comes from indexes, so the estimate is that for one line.
    public func errors<Result: Sendable>(
        among lines: CheckedQuery<LogQueryRequest>, isIndexed: Bool, isMuted: @escaping @Sendable (ErrorKey) -> Bool,
        views: ErrorViews? = nil, over source: Source, in work: Work,
        _ read: @escaping @Sendable (ErrorTriage) async throws(QueryError) -> Result
    ) async throws(APIError) -> (Result, QueryStatistics) {
        var scope = ErrorScope(now: clock.now())
        scope.oldest = checks.oldest(now: scope.now) ?? .min
        scope.isPlain = lines.request.plain
        scope.isMuted = isMuted
        scope.views = views
        let oneLine = LogQueryRequest(query: LogQuery(matchers: lines.request.query.matchers), time: lines.request.time, limit: 1)
        let estimated = isIndexed ? try check(oneLine, origin: .derived) : lines
        return try await measured([estimated], .everything, source, work) { [scope] (engine, input) async throws(QueryError) in
            try await engine.triage(scope, over: input.snapshot, read)
        }
    }

    /// `/detected_fields`: fields of the newest lines of a log query.
    public func fields(
        _ parameters: DetectedFieldsParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> [LogAnalysis.DetectedField] {
        let log = try Self.logQuery(parameters.query, otherwise: "only log selector is supported")
        let newest = LogQueryRequest(query: log, time: parameters.range, limit: parameters.lineLimit, plain: plain)
        let sample = try check(newest, text: parameters.query, origin: .request)
        let request = FieldRequest(query: sample.request.query, time: sample.request.time, lineLimit: parameters.lineLimit, plain: plain)
        return try await measured([sample], sample.plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.detectFields(request, over: input.snapshot)
        }.0
    }

    /// `/patterns`: patterns of lines, counted by step.
    ///
    /// - Parameter configure: changes the defaults of the request, such as the size of its sample.
    public func patterns(
        of lines: CheckedQuery<LogQueryRequest>, step: Int64, over source: Source, in work: Work,
        configure: (inout PatternRequest) -> Void = { _ in }
    ) async throws(APIError) -> LinePatterns {
        var request = PatternRequest(query: lines.request.query, time: lines.request.time, step: step, plain: lines.request.plain)
        configure(&request)
        return try await measured([lines], lines.plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.minePatterns(request, over: input.snapshot)
        }.0
    }

    /// `/compare`: what distinguishes some lines from a baseline.
    public func changes(
        _ parameters: CompareParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> LineChanges {
        var base = parameters.baseRange
        // The time before is as long as a query may be.
        let (earliest, overflow) = base.end.subtractingReportingOverflow(checks.limits.maxQueryLength)
        if checks.limits.maxQueryLength > 0 && base.end == parameters.range.start && !overflow { base.start = max(base.start, earliest) }
        let checked = try [(parameters.query, parameters.range), (parameters.baseQuery, base)].map { text, range throws(APIError) in
            try checkScan(try Self.logQuery(text), text: text, in: range, plain: plain, origin: .request)
        }
        let sides = checked.map { ChangeRequest.Side(query: $0.request.query, time: $0.request.time) }
        var request = ChangeRequest(lines: sides[0], base: sides[1], limit: parameters.limit, plain: plain)
        request.now = clock.now()
        let time = TimeRange(start: min(sides[0].time.start, sides[1].time.start), end: max(sides[0].time.end, sides[1].time.end))
        let selections = sides.flatMap(\.query.withSubqueries).map { RowDemand.Selection($0.matchers) }
        let demand = RowDemand(selections: selections, in: time, .lines)
        return try await measured(checked, demand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.findChanges(request, over: input.snapshot)
        }.0
    }

    private func run(
        _ query: CheckedQuery<some Sendable>, _ mode: Mode, _ source: Source, _ work: Work
    ) async throws(APIError) -> (QueryResult, QueryStatistics) {
        try await measured([query], query.plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await (mode.takesParts ? engine.answeringPartly : engine).run(
                input.hasLogs ? query.plan : query.seriesPlan ?? query.plan, over: input.snapshot, explains: mode.explains,
                distributor: input.data.flatMap(distributor))
        }
    }

    /// Runs a peer's task over its share of a query.
    public func runShare(_ task: [UInt8], over snapshot: any LogSnapshot, in work: Work) async throws(APIError) -> [UInt8] {
        do throws(QueryError) { return try await engine(work).runShare(task, over: snapshot) } catch { throw APIError(error) }
    }

    private var engineLimits: QueryLimits {
        var limits = limits
        limits.workerBytes = workerBytes
        return limits
    }

    private func engine(_ work: Work) -> QueryEngine {
        guard let executor = work.executor else { preconditionFailure("a query runs without threads") }
        var engine = QueryEngine(pool: executor, parallelism: scheduler.queryThreads, limits: engineLimits, parts: parts)
        if let tenants = trace?.scope.tenants, tenants.count == 1 { engine.resolutions = { [resolutions] in resolutions(tenants[0]) } }
        return engine
    }

    private static func response(_ outcome: (QueryResult, QueryStatistics), _ flags: EncodingFlags = EncodingFlags()) -> QueryResponse {
        // Several scans of one query say the same.
        let warnings = outcome.1.warnings.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        return QueryResponse(outcome.0, statistics: outcome.1, encodingFlags: flags, warnings: warnings)
    }

    /// Estimates what the queries would read, waits among the heavy queries if it has to, runs it and counts it.
    func measured<T>(
        _ queries: [CheckedQuery<some Sendable>], _ demand: RowDemand, _ source: Source, _ work: Work,
        _ body: (QueryEngine, Input) async throws(QueryError) -> (T, QueryStatistics)
    ) async throws(APIError) -> (T, QueryStatistics) {
        guard let ticket = Work.ticket else { preconditionFailure("a query runs without admission") }
        let (planned, bytes) = try estimate(queries.map(\.plan), try await source(demand), ticket)
        trace?.update { facts in
            facts.range = facts.range ?? demand.time
            facts.estimatedBytes = bytes
            facts.isQueued = planned == nil
        }
        if planned == nil {
            try await ticket.requeue(bytes: bytes, patience: work.budget.nanosecondsLeft.map { .nanoseconds($0) })
            trace?.update { $0.isQueued = false }
        }
        let input = if let planned { planned } else { try await source(demand) }
        let waited = work.budget.elapsed
        do throws(QueryError) {
            var (result, statistics) = try await body(engine(work), input)
            statistics.queueSeconds = Double(waited) / 1e9
            metrics.queried(statistics)
            trace?.update { facts in
                facts.bytesRead += statistics.bytesProcessed
                facts.linesRead += statistics.linesProcessed
            }
            return (result, statistics)
        } catch { throw APIError(error) }
    }

    /// Returns the bytes that the query would read, and its snapshot if it may run at once.
    private func estimate(_ plans: [QueryPlan], _ input: Input, _ ticket: QueryAdmission.Ticket) throws(APIError) -> (Input?, Int) {
        do throws(StorageError) {
            var bytes = 0
            for plan in plans {
                bytes &+= try plan.estimatedBytes(in: input.snapshot, workers: scheduler.queryThreads, limits: engineLimits, parts: parts)
            }
            return (ticket.reclassify(bytes: bytes) ? input : nil, bytes)
        } catch { throw APIError(error) }
    }
}

extension Config.Limits {
    /// What the engine holds a query against.
    fileprivate var query: QueryLimits {
        var limits = QueryLimits()
        limits.aloneMax = .milliseconds(20)
        limits.series = maxQuerySeries
        limits.bytesRead = maxQueryBytesRead
        return limits
    }
}
