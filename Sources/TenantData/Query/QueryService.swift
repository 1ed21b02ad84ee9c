import APIParameters
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import ServerConfig
import ServerSupport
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
    private var checks: QueryChecks
    private var trace: QueryTrace?
    private let parts: KeptParts
    private let metrics: ServerMetrics
    private let clock: WallClock
    /// A block, compressed and decoded.
    private let workerBytes: Int
    private let distributor: @Sendable (QueryData) -> (any QueryDistributor)?

    public init(
        _ config: Config, scheduler: WorkScheduler, clock: WallClock, metrics: ServerMetrics,
        distributor: @escaping @Sendable (QueryData) -> (any QueryDistributor)? = { _ in nil }
    ) {
        self.distributor = distributor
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
    public func serving(_ trace: QueryTrace) -> QueryService {
        var service = within(trace.scope.limits)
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
        let query = try parse(parameters.query, limit: parameters.limit)
        let start = try checks.applying(to: query).start(parameters.range, now: clock.now())
        switch query {
        case .log(let log):
            let request = LogQueryRequest(
                query: log, time: TimeRange(start: start, end: parameters.end), limit: parameters.limit,
                direction: parameters.direction == .forward ? .forward : .backward, interval: parameters.interval,
                categorizeLabels: flags.categorizeLabels, plain: mode.isPlain)
            let outcome = try await run(try Self.plan(request), mode, source, work)
            if case .streams(let streams) = outcome.0 { countReturned(streams) }
            var response = Self.response(outcome, flags)
            response.isSorted = log.sortKeys != nil
            return response
        case .metric(let metric):
            var request = MetricQueryRequest(query: metric, start: start, end: parameters.end, step: parameters.step, plain: mode.isPlain)
            request.direction = parameters.direction == .forward ? .forward : .backward
            return Self.response(
                try await SeriesReading.$part.withValue(SeriesReading.part(for: request)) {
                    await run(request, mode, source, work)
                }.get())
        }
    }

    private func run(_ request: MetricQueryRequest, _ mode: Mode, _ source: Source, _ work: Work) async
        -> Result<(QueryResult, QueryStatistics), APIError>
    {
        var ofSeries = request
        if !request.plain { ofSeries.query = SeriesReading.namingValue(in: request.query) }
        let plan: QueryPlan
        let seriesPlan: QueryPlan?
        do throws(QueryError) {
            plan = try QueryPlan(request)
            seriesPlan = ofSeries.query == request.query ? nil : try QueryPlan(ofSeries)
        } catch { return .failure(APIError(error)) }
        do throws(APIError) { return .success(try await run(plan, mode, source, work, seriesPlan: seriesPlan)) } catch {
            return .failure(error)
        }
    }

    /// `/query`: numbers at one time.
    public func instant(_ parameters: InstantQueryParameters, mode: Mode, over source: Source, in work: Work) async throws(APIError)
        -> QueryResponse
    {
        guard case .metric(let metric) = try parse(parameters.query, limit: nil) else { throw APIError.instantLogQuery }
        var request = InstantQueryRequest(query: metric, time: parameters.time, plain: mode.isPlain)
        request.direction = parameters.direction == .forward ? .forward : .backward
        return Self.response(try await run(try Self.plan(request), mode, source, work))
    }

    /// The query of a rule, in its tenant's line for rules: numbers at one time.
    public func evaluate(
        _ metric: MetricQuery, at time: Timestamp, over source: Source, in work: Work
    ) async throws(APIError) -> (QueryResult, QueryStatistics) {
        try checks.check(.metric(metric), limit: nil)
        try checks.checkBlocked(.metric(metric), text: Query.metric(metric).description, trace: trace)
        return try await run(try Self.plan(InstantQueryRequest(query: metric, time: time)), Mode(), source, work)
    }

    /// The query of a rule at evenly spaced times, for a backtest.
    public func evaluate(_ request: MetricQueryRequest, over source: Source, in work: Work) async throws(APIError) -> QueryResult {
        try checks.check(.metric(request.query), limit: nil)
        try checks.applying(to: .metric(request.query)).checkSelectors(.metric(request.query))
        try checks.checkBlocked(.metric(request.query), text: Query.metric(request.query).description, trace: trace)
        _ = try checks.applying(to: .metric(request.query)).start(TimeRange(start: request.start, end: request.end), now: clock.now())
        if request.start == request.end { return try await evaluate(request.query, at: request.start, over: source, in: work).0 }
        let plan: QueryPlan
        do throws(QueryError) { plan = try QueryPlan(request) } catch { throw APIError(error) }
        return try await run(plan, Mode(), source, work).0
    }

    /// The newest lines of a query.
    public func newestLines(_ log: LogQuery, in time: TimeRange, limit: Int, over source: Source, in work: Work) async throws(APIError)
        -> [ResultStream]
    {
        let (result, _) = try await run(try Self.plan(LogQueryRequest(query: log, time: time, limit: limit)), Mode(), source, work)
        guard case .streams(let streams) = result else { return [] }
        return streams
    }

    private static func plan(_ request: LogQueryRequest) throws(APIError) -> QueryPlan {
        do throws(QueryError) { return try QueryPlan(request) } catch { throw APIError(error) }
    }

    private static func plan(_ request: InstantQueryRequest) throws(APIError) -> QueryPlan {
        do throws(QueryError) { return try QueryPlan(request) } catch { throw APIError(error) }
    }

    /// `/api/prom/query`: lines in the old form, which has no other results.
    ///
    /// - Parameter pattern: a line has to match it, as with `|~`.
    public func streams(
        _ parameters: RangeQueryParameters, matching pattern: String?, over source: Source, in work: Work
    ) async throws(APIError) -> ([ResultStream], QueryStatistics) {
        guard case .log(var log) = try parse(parameters.query, limit: parameters.limit) else {
            throw APIError(400, "legacy endpoints only support streams result type")
        }
        if let pattern {
            log.stages.append(.lineFilter(LineFilter(operation: .matches, alternatives: [.text(Array(pattern.utf8))])))
        }
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.end)
        let request = LogQueryRequest(
            query: log, time: time, limit: parameters.limit, direction: parameters.direction == .forward ? .forward : .backward)
        let (result, statistics) = try await run(try Self.plan(request), Mode(), source, work)
        guard case .streams(let streams) = result else { return ([], statistics) }
        countReturned(streams)
        return (streams, statistics)
    }

    private func countReturned(_ streams: [ResultStream]) {
        trace?.update { $0.linesReturned = streams.reduce(0) { $0 + $1.entries.count } }
    }

    /// `/tail`: the query, held against the limits, and what its history and its live part need from peers.
    public func tailed(_ parameters: TailParameters) throws(APIError) -> (query: LogQuery, history: RowDemand, live: RowDemand) {
        guard case .log(let query) = try parse(parameters.query, limit: parameters.limit) else {
            throw APIError(400, "only log selector is supported")
        }
        // What only the engine refuses, such as a template, is refused now.
        let history = try Self.plan(
            LogQueryRequest(query: query, time: TimeRange(start: parameters.start, end: .max), limit: parameters.limit))
        do throws(QueryError) { return (query, history.rowDemand, try LiveTail(query, categorizeLabels: false).rowDemand) } catch {
            throw APIError(error)
        }
    }

    /// The query for what a tail begins with.
    public func history(_ query: LogQuery, _ parameters: TailParameters, flags: EncodingFlags) -> LogQueryRequest {
        let start = checks.oldest(now: clock.now()).map { max($0, parameters.start) } ?? parameters.start
        var request = LogQueryRequest(
            query: query, time: TimeRange(start: start, end: .max), limit: parameters.limit, categorizeLabels: flags.categorizeLabels)
        request.identifiesEntries = parameters.history != nil
        if parameters.history == .all { (request.limit, request.direction) = (.max, .forward) }
        return request
    }

    /// The same, ascending by time.
    public func newestLines(_ request: LogQueryRequest, over source: Source, in work: Work) async throws(APIError) -> [TailLine] {
        guard case .streams(let streams) = try await run(try Self.plan(request), Mode(), source, work).0 else { return [] }
        return TailLine.ascending(streams)
    }

    /// `/export`: checks the query, and returns what pages through it.
    public func export(_ parameters: ExportParameters, plain: Bool) throws(APIError) -> EntryExport {
        let log = try logQuery(parameters.query)
        let start = try checks.applying(to: .log(log)).start(parameters.range, now: clock.now())
        let time = TimeRange(start: start, end: parameters.range.end)
        let request = LogQueryRequest(
            query: log, time: time, limit: parameters.limit ?? .max, direction: parameters.direction == .forward ? .forward : .backward,
            categorizeLabels: true, plain: plain)
        return export(request, after: parameters.cursor)
    }

    public func export(_ request: LogQueryRequest, after cursor: EntryCursor?) -> EntryExport {
        EntryExport(request, after: cursor, batchMax: checks.limits.maxEntriesLimitPerQuery)
    }

    /// One batch of an export.
    public func page(_ request: PageRequest, over source: Source, in work: Work) async throws(APIError) -> (EntryPage, QueryStatistics) {
        let plan: QueryPlan
        do throws(QueryError) { plan = try request.plan } catch { throw APIError(error) }
        return try await measured([plan], plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.runPage(request, over: input.snapshot, distributor: input.data.flatMap(distributor))
        }
    }

    /// `/delete/count`: one page of the count of what a delete request would erase. As for the request itself, no query limit applies.
    public func count(_ parameters: DeleteParameters, over source: Source, in work: Work) async throws(APIError) -> DeleteCount {
        let tombstone = try DeleteRequests.tombstone(parameters.query, parameters.start, parameters.end)
        let all = try Self.plan(LogQueryRequest(query: tombstone.query, time: tombstone.time, limit: .max))
        var unlimited = self
        unlimited.limits.bytesRead = 0
        work.budget.setTimeout(max(Self.countTimeout, checks.limits.queryTimeout))
        let (counted, statistics) = try await unlimited.measured([all], all.rowDemand, source, work) {
            (engine, input) async throws(QueryError) in try await engine.count(tombstone, over: input.snapshot)
        }
        let now = clock.now()
        var count = DeleteCount(end: min(tombstone.time.end, max(now, counted.newest?.saturatingAdd(1) ?? now)))
        (count.lines, count.failedLines, count.next) = (counted.lines, counted.failedLines, counted.next)
        count.warnings = statistics.warnings
        if let oldest = checks.oldest(now: now), counted.oldest ?? oldest < oldest {
            count.warnings.append("some of the lines are older than max_query_lookback, so queries do not show them")
        }
        return count
    }

    private static let countTimeout: Int64 = 600 * .nanosecondsPerSecond

    public func logQuery(_ text: String) throws(APIError) -> LogQuery {
        guard case .log(let log) = try parse(text, limit: nil) else { throw APIError(400, "expected a log query: remove the aggregation") }
        return log
    }

    private func parse(_ text: String, limit: Int?) throws(APIError) -> Query {
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: text) } catch { throw APIError(400, error.description) }
        try checks.check(query, limit: limit)
        try checks.applying(to: query).checkSelectors(query)
        try checks.checkBlocked(query, text: text, trace: trace)
        return query
    }

    /// `/index/volume` and `/index/volume_range`: bytes by groups of streams.
    public func volume(
        _ parameters: VolumeParameters, matchers: [Matcher], plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResponse {
        var request = VolumeRequest(
            matchers: matchers, time: parameters.range, step: parameters.step, targetLabels: parameters.targetLabels)
        try checks.check(.log(LogQuery(matchers: matchers)), limit: nil)
        request.time.start = try checks.start(parameters.range, now: clock.now())
        request.aggregation = parameters.aggregatesLabels ? .labels : .series
        request.plain = plain
        request.limit = checks.limits.volumeMaxSeries == 0 ? parameters.limit : min(parameters.limit, checks.limits.volumeMaxSeries)
        let asked = request
        // Directories know most of it.
        let sample = try Self.plan(LogQueryRequest(query: LogQuery(matchers: matchers), time: asked.time, limit: 1, plain: plain))
        return Self.response(
            try await measured([sample], RowDemand(matchers, in: asked.time, .lengths), source, work) {
                (engine, input) async throws(QueryError) in
                try await engine.runVolume(asked, over: input.snapshot)
            })
    }

    /// `/stats`: measures by group over the lines of a log query.
    public func stats(
        _ clause: StatsClause, of logQL: String, in range: TimeRange, step: Int64?, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> (StatsResult, QueryStatistics) {
        let log = try logQuery(logQL)
        let time = TimeRange(start: try checks.applying(to: .log(log)).start(range, now: clock.now()), end: range.end)
        let request: StatsRequest
        do throws(QueryError) { request = try StatsRequest(log, clause: clause, time: time, step: step, plain: plain) } catch {
            throw APIError(error)
        }
        let all = try Self.plan(LogQueryRequest(query: log, time: time, limit: .max, plain: plain))
        return try await measured([all], all.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.runStats(request, over: input.snapshot)
        }
    }

    /// `/detected_fields`: fields of the newest lines of a log query.
    public func fields(
        _ parameters: DetectedFieldsParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> [LogAnalysis.DetectedField] {
        guard case .log(let log) = try parse(parameters.query, limit: parameters.lineLimit) else {
            throw APIError(400, "only log selector is supported")
        }
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        let request = FieldRequest(query: log, time: time, lineLimit: parameters.lineLimit, plain: plain)
        let sample = try Self.plan(LogQueryRequest(query: log, time: time, limit: parameters.lineLimit, plain: plain))
        return try await measured([sample], sample.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.detectFields(request, over: input.snapshot)
        }.0
    }

    /// `/patterns`: patterns of lines, counted by step.
    public func patterns(
        _ parameters: PatternParameters, query: LogQuery, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> LinePatterns {
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        try checks.check(.log(query), limit: nil)
        return try await patterns(PatternRequest(query: query, time: time, step: parameters.step, plain: plain), over: source, in: work)
    }

    func patterns(_ request: PatternRequest, over source: Source, in work: Work) async throws(APIError) -> LinePatterns {
        let all = try Self.plan(LogQueryRequest(query: request.query, time: request.time, limit: .max, plain: request.plain))
        return try await measured([all], all.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.minePatterns(request, over: input.snapshot)
        }.0
    }

    /// `/compare`: what distinguishes some lines from a baseline.
    public func changes(
        _ parameters: CompareParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> LineChanges {
        func side(_ text: String, _ range: TimeRange) throws(APIError) -> ChangeRequest.Side {
            ChangeRequest.Side(query: try logQuery(text), time: TimeRange(start: try checks.start(range, now: clock.now()), end: range.end))
        }
        var base = parameters.baseRange
        // The time before is as long as a query may be.
        let (earliest, overflow) = base.end.subtractingReportingOverflow(checks.limits.maxQueryLength)
        if checks.limits.maxQueryLength > 0 && base.end == parameters.range.start && !overflow { base.start = max(base.start, earliest) }
        var changes = ChangeRequest(
            lines: try side(parameters.query, parameters.range), base: try side(parameters.baseQuery, base),
            limit: parameters.limit, plain: plain)
        changes.now = clock.now()
        let request = changes
        let samples = try [request.lines, request.base].map { (side) throws(APIError) in
            try Self.plan(LogQueryRequest(query: side.query, time: side.time, limit: .max, plain: plain))
        }
        let sides = [request.lines, request.base]
        let time = TimeRange(start: min(sides[0].time.start, sides[1].time.start), end: max(sides[0].time.end, sides[1].time.end))
        let selections = sides.flatMap(\.query.withSubqueries).map { RowDemand.Selection($0.matchers) }
        let demand = RowDemand(selections: selections, in: time, .lines)
        return try await measured(samples, demand, source, work) { (engine, input) async throws(QueryError) in
            try await engine.findChanges(request, over: input.snapshot)
        }.0
    }

    /// - Parameter seriesPlan: runs instead if the snapshot has no logs.
    private func run(
        _ plan: QueryPlan, _ mode: Mode, _ source: Source, _ work: Work, seriesPlan: QueryPlan? = nil
    ) async throws(APIError) -> (QueryResult, QueryStatistics) {
        try await measured([plan], plan.rowDemand, source, work) { (engine, input) async throws(QueryError) in
            try await (mode.takesParts ? engine.answeringPartly : engine).run(
                input.hasLogs ? plan : seriesPlan ?? plan, over: input.snapshot, explains: mode.explains,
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
        return QueryEngine(pool: executor, parallelism: scheduler.queryThreads, limits: engineLimits, parts: parts)
    }

    private static func response(_ outcome: (QueryResult, QueryStatistics), _ flags: EncodingFlags = EncodingFlags()) -> QueryResponse {
        // Several scans of one query say the same.
        let warnings = outcome.1.warnings.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        return QueryResponse(outcome.0, statistics: outcome.1, encodingFlags: flags, warnings: warnings)
    }

    /// Estimates what the plans would read, waits among the heavy queries if it has to, runs it and counts it.
    private func measured<T>(
        _ plans: [QueryPlan], _ demand: RowDemand, _ source: Source, _ work: Work,
        _ body: (QueryEngine, Input) async throws(QueryError) -> (T, QueryStatistics)
    ) async throws(APIError) -> (T, QueryStatistics) {
        guard let ticket = Work.ticket else { preconditionFailure("a query runs without admission") }
        let (planned, bytes) = try estimate(plans, try await source(demand), ticket)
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
                bytes &+= try plan.estimatedBytes(in: input.snapshot, workers: scheduler.queryThreads, limits: engineLimits)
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
