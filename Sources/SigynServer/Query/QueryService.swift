import LogEngine
import LogModel
import LogQL
import LogStorage
import LokiAPI

/// Runs queries inside of admitted ``Work``: limits before the engine, metrics after it.
struct QueryService: Sendable {
    /// Takes a snapshot. It is called after admission, so that a waiting query holds no data.
    typealias Source = @Sendable () async throws(APIError) -> any LogSnapshot

    private let scheduler: WorkScheduler
    private var limits: QueryLimits
    private var checks: QueryChecks
    private let parts: KeptParts
    private let metrics: ServerMetrics
    private let clock: WallClock
    /// A block, compressed and decoded.
    private let workerBytes: Int

    init(_ config: Config, scheduler: WorkScheduler, clock: WallClock, metrics: ServerMetrics) {
        self.scheduler = scheduler
        limits = config.limits.query
        checks = QueryChecks(limits: config.limits)
        parts = KeptParts(bytesMax: config.query.partsCache)
        workerBytes = 2 * config.storage.blockSize
        self.metrics = metrics
        self.clock = clock
    }

    /// Returns work within the limits of this service, for queries that are not a request of their own.
    func work(_ kind: WorkClass, tenant: String) -> Work { scheduler.work(kind, tenant: tenant, limits: checks.limits) }

    /// The same service with other limits.
    func within(_ limits: Config.Limits) -> QueryService {
        var service = self
        service.limits = limits.query
        service.checks = QueryChecks(limits: limits)
        return service
    }

    func write(to page: inout MetricsPage) {
        page.gauge("sigyn_query_parts_bytes", "Memory of what aggregations came to in the past.", Double(parts.byteCount))
    }

    /// `/query_range`: lines, or numbers on the grid of the step.
    func range(
        _ parameters: RangeQueryParameters, flags: EncodingFlags, tags: QueryTags, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResponse {
        let query = try parse(parameters.query, limit: parameters.limit)
        let start = try checks.start(parameters.range, now: clock.now())
        switch query {
        case .log(let log):
            let request = LogQueryRequest(
                query: log, time: TimeRange(start: start, end: parameters.end), limit: parameters.limit,
                direction: parameters.direction == .forward ? .forward : .backward, interval: parameters.interval,
                categorizeLabels: flags.categorizeLabels, plain: plain)
            let order = request.direction == .forward ? ScanRequest.Order.oldestFirst : .newestFirst
            let reach = QueryReach(log, request.time, lines: request.endsAtLimit ? request.limit : nil, order: order)
            return try await run(flags, reach, source, work) { (engine, snapshot) async throws(QueryError) in
                try await engine.runLog(request, over: snapshot)
            }
        case .metric(let metric):
            let request = MetricQueryRequest(query: metric, start: start, end: parameters.end, step: parameters.step, plain: plain)
            let reach = QueryReach(metric, start: start, end: parameters.end)
            return try await run(EncodingFlags(), reach, source, work) { (engine, snapshot) async throws(QueryError) in
                try await Self.engine(engine, for: tags).runRange(request, over: snapshot)
            }
        }
    }

    /// `/query`: numbers at one time.
    func instant(
        _ parameters: InstantQueryParameters, tags: QueryTags, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> QueryResponse {
        guard case .metric(let metric) = try parse(parameters.query, limit: nil) else { throw APIError.instantLogQuery }
        let request = InstantQueryRequest(query: metric, time: parameters.time, plain: plain)
        let reach = QueryReach(metric, start: parameters.time, end: parameters.time)
        return try await run(EncodingFlags(), reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await Self.engine(engine, for: tags).runInstant(request, over: snapshot)
        }
    }

    /// The query of a rule, in its tenant's line for rules: numbers at one time.
    func evaluate(
        _ metric: MetricQuery, at time: Timestamp, over source: Source, in work: Work
    ) async throws(APIError) -> (QueryResult, QueryStatistics) {
        try checks.check(.metric(metric), limit: nil)
        let reach = QueryReach(metric, start: time, end: time)
        let (result, statistics) = try await measured(reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.runInstant(InstantQueryRequest(query: metric, time: time), over: snapshot)
        }
        return (result, statistics)
    }

    /// The newest line of a query.
    func newestLine(_ log: LogQuery, in time: TimeRange, over source: Source, in work: Work) async throws(APIError)
        -> [UInt8]?
    {
        let request = LogQueryRequest(query: log, time: time, limit: 1, direction: .backward)
        let (result, _) = try await measured(QueryReach(log, time, lines: 1), source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.runLog(request, over: snapshot)
        }
        guard case .streams(let streams) = result else { return nil }
        return streams.first?.entries.first?.line
    }

    private static func engine(_ engine: QueryEngine, for tags: QueryTags) -> QueryEngine {
        tags.isDrilldown ? engine.answeringPartly : engine
    }

    /// `/api/prom/query`: lines in the old form, which has no other results.
    ///
    /// - Parameter pattern: a line has to match it, as with `|~`.
    func streams(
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
        let order = request.direction == .forward ? ScanRequest.Order.oldestFirst : .newestFirst
        let reach = QueryReach(log, time, lines: request.limit, order: order)
        let (result, statistics) = try await measured(reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.runLog(request, over: snapshot)
        }
        guard case .streams(let streams) = result else { return ([], statistics) }
        return (streams, statistics)
    }

    /// `/tail`: the query, held against the limits.
    func tailed(_ parameters: TailParameters) throws(APIError) -> LogQuery {
        guard case .log(let query) = try parse(parameters.query, limit: parameters.limit) else {
            throw APIError(400, "only log selector is supported")
        }
        // What only the engine refuses, such as a template, is refused now.
        do throws(QueryError) { _ = try LiveTail(query, categorizeLabels: false) } catch {
            throw APIError(error)
        }
        return query
    }

    /// What a tail begins with.
    func history(
        _ query: LogQuery, _ parameters: TailParameters, flags: EncodingFlags, over source: Source, in work: Work
    ) async throws(APIError) -> [TailLine] {
        let now = clock.now()
        let start = checks.oldest(now: now).map { max($0, parameters.start) } ?? parameters.start
        let reach = QueryReach(query, TimeRange(start: start, end: .max), lines: parameters.limit)
        return try await measured(reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.tailHistory(
                query, since: start, limit: parameters.limit, categorizeLabels: flags.categorizeLabels, over: snapshot)
        }.0
    }

    private func parse(_ text: String, limit: Int?) throws(APIError) -> Query {
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: text) } catch { throw APIError(400, error.description) }
        try checks.check(query, limit: limit)
        return query
    }

    /// `/index/volume` and `/index/volume_range`: bytes by groups of streams.
    func volume(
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
        let reach = QueryReach(matchers, asked.time, lines: 1)
        return try await run(EncodingFlags(), reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.runVolume(asked, over: snapshot)
        }
    }

    /// `/detected_fields`: fields of the newest lines of a log query.
    func fields(
        _ parameters: DetectedFieldsParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> [LogEngine.DetectedField] {
        guard case .log(let log) = try parse(parameters.query, limit: parameters.lineLimit) else {
            throw APIError(400, "only log selector is supported")
        }
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        let request = FieldRequest(query: log, time: time, lineLimit: parameters.lineLimit, plain: plain)
        let reach = QueryReach(log, time, lines: parameters.lineLimit)
        return try await measured(reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.detectFields(request, over: snapshot)
        }.0
    }

    /// `/patterns`: patterns of lines, counted by step.
    func patterns(
        _ parameters: PatternParameters, matchers: [Matcher], plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> [LinePatternSeries] {
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        try checks.check(.log(LogQuery(matchers: matchers)), limit: nil)
        let request = PatternRequest(matchers: matchers, time: time, step: parameters.step, plain: plain)
        return try await measured(QueryReach(matchers, time), source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.minePatterns(request, over: snapshot)
        }.0
    }

    /// `/compare`: what more of some lines have than of others.
    func changes(
        _ parameters: CompareParameters, plain: Bool, over source: Source, in work: Work
    ) async throws(APIError) -> LineChanges {
        func side(_ text: String, _ range: TimeRange) throws(APIError) -> ChangeRequest.Side {
            guard case .log(let log) = try parse(text, limit: nil) else {
                throw APIError(400, "only lines can be compared: leave out the aggregation")
            }
            return ChangeRequest.Side(query: log, time: TimeRange(start: try checks.start(range, now: clock.now()), end: range.end))
        }
        var base = parameters.baseRange
        // The time before is as long as a query may be.
        let (earliest, overflow) = base.end.subtractingReportingOverflow(checks.limits.maxQueryLength)
        if checks.limits.maxQueryLength > 0 && base.end == parameters.range.start && !overflow { base.start = max(base.start, earliest) }
        let request = ChangeRequest(
            lines: try side(parameters.query, parameters.range), base: try side(parameters.baseQuery, base),
            limit: parameters.limit, plain: plain)
        var reach = QueryReach(request.lines.query, request.lines.time, lines: ChangeRequest.linesMax)
        reach.parts += QueryReach(request.base.query, request.base.time, lines: ChangeRequest.linesMax).parts
        return try await measured(reach, source, work) { (engine, snapshot) async throws(QueryError) in
            try await engine.findChanges(request, over: snapshot)
        }.0
    }

    private func run(
        _ flags: EncodingFlags, _ reach: QueryReach, _ source: Source, _ work: Work,
        _ body: (QueryEngine, any LogSnapshot) async throws(QueryError) -> (QueryResult, QueryStatistics)
    ) async throws(APIError) -> QueryResponse {
        let (result, statistics) = try await measured(reach, source, work, body)
        // Several scans of one query say the same.
        let warnings = statistics.warnings.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        return QueryResponse(result, statistics: statistics, encodingFlags: flags, warnings: warnings)
    }

    /// Estimates what the query would read, waits among the heavy queries if it has to, runs it and counts it.
    private func measured<T>(
        _ reach: QueryReach, _ source: Source, _ work: Work,
        _ body: (QueryEngine, any LogSnapshot) async throws(QueryError) -> (T, QueryStatistics)
    ) async throws(APIError) -> (T, QueryStatistics) {
        guard let ticket = Work.ticket, let executor = work.executor else { preconditionFailure("a query runs without admission") }
        let (planned, bytes) = try await plan(reach, source, ticket)
        if planned == nil { try await ticket.requeue(bytes: bytes, patience: work.budget.nanosecondsLeft.map { .nanoseconds($0) }) }
        let snapshot = if let planned { planned } else { try await source() }
        let waited = work.budget.elapsed
        var limits = limits
        limits.workerBytes = workerBytes
        do throws(QueryError) {
            var (result, statistics) = try await body(
                QueryEngine(pool: executor, parallelism: scheduler.queryThreads, limits: limits, parts: parts), snapshot)
            statistics.queueSeconds = Double(waited) / 1e9
            metrics.queried(statistics)
            return (result, statistics)
        } catch { throw APIError(error) }
    }

    /// Returns the bytes that the query would read, and its snapshot if it may run at once.
    private func plan(_ reach: QueryReach, _ source: Source, _ ticket: QueryAdmission.Ticket) async throws(APIError) -> (
        (any LogSnapshot)?, Int
    ) {
        let snapshot = try await source()
        do throws(StorageError) {
            let bytes = try reach.bytes(in: snapshot, workers: scheduler.queryThreads)
            return (ticket.reclassify(bytes: bytes) ? snapshot : nil, bytes)
        } catch { throw Services.refusal(error) }
    }
}

extension Config.Limits {
    /// What the engine holds a query against.
    fileprivate var query: QueryLimits {
        var limits = QueryLimits()
        limits.aloneMax = .milliseconds(20)
        limits.entries = maxEntriesLimitPerQuery == 0 ? .max : maxEntriesLimitPerQuery
        limits.series = maxQuerySeries
        limits.queryLength = maxQueryLength
        limits.rangeMax = maxQueryRange
        limits.bytesRead = maxQueryBytesRead
        return limits
    }
}
