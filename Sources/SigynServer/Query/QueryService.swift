import LogEngine
import LogModel
import LogQL
import LogStorage
import LokiAPI
import ObjectStores

/// Runs the queries of requests: limits before the engine, slots around it, figures after it.
struct QueryService: Sendable {
    private let pool: FairPool
    private let threads: Int
    private var limits: QueryLimits
    private var checks: QueryChecks
    private let admission: QueryAdmission
    /// Of all queries.
    let memory: MemoryPool
    private let parts: KeptParts
    private let metrics: ServerMetrics
    private let bounds: BoundMetrics
    private let clock: WallClock
    /// What a query holds whatever it asks: blocks that are being read.
    private let memoryBase: Int

    init(_ config: Config, pool: FairPool, threads: Int, clock: WallClock, metrics: ServerMetrics, bounds: BoundMetrics) {
        self.pool = pool
        self.threads = threads
        limits = config.limits.query
        checks = QueryChecks(limits: config.limits)
        admission = QueryAdmission(
            AdmissionLine.Limits(
                runningMax: config.query.concurrentMax, bytesMax: config.query.bytesInFlightMax, waitingMax: config.query.queueMax),
            bounds: bounds)
        memory = MemoryPool(limit: config.query.memoryMax)
        parts = KeptParts(bytesMax: config.query.partsCache)
        memoryBase = 2 * config.storage.blockSize * threads
        self.metrics = metrics
        self.bounds = bounds
        self.clock = clock
    }

    /// The same service with other limits.
    func within(_ limits: Config.Limits) -> QueryService {
        var service = self
        service.limits = limits.query
        service.checks = QueryChecks(limits: limits)
        return service
    }

    func write(to page: inout MetricsPage) {
        admission.write(to: &page)
        page.gauge(
            "sigyn_query_memory_bytes", "Memory of queries and of answers that are being sent, as counted.", Double(memory.usedBytes))
        page.gauge("sigyn_query_parts_bytes", "Memory of what aggregations came to in the past.", Double(parts.byteCount))
    }

    /// `/query_range`: lines, or numbers on the grid of the step.
    func range(
        _ parameters: RangeQueryParameters, flags: EncodingFlags, tags: QueryTags, plain: Bool, over snapshot: any LogSnapshot,
        for tenants: [String]
    ) async throws(APIError) -> HeldResponse {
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
            return try await run(flags, reach, snapshot, tenants) { (engine) async throws(QueryError) in
                try await engine.runLog(request, over: snapshot)
            }
        case .metric(let metric):
            let request = MetricQueryRequest(query: metric, start: start, end: parameters.end, step: parameters.step, plain: plain)
            let reach = QueryReach(metric, start: start, end: parameters.end)
            return try await run(EncodingFlags(), reach, snapshot, tenants) { (engine) async throws(QueryError) in
                try await Self.engine(engine, for: tags).runRange(request, over: snapshot)
            }
        }
    }

    /// `/query`: numbers at one time.
    func instant(
        _ parameters: InstantQueryParameters, tags: QueryTags, plain: Bool, over snapshot: any LogSnapshot, for tenants: [String]
    ) async throws(APIError) -> HeldResponse {
        guard case .metric(let metric) = try parse(parameters.query, limit: nil) else { throw APIError.instantLogQuery }
        let request = InstantQueryRequest(query: metric, time: parameters.time, plain: plain)
        let reach = QueryReach(metric, start: parameters.time, end: parameters.time)
        return try await run(EncodingFlags(), reach, snapshot, tenants) { (engine) async throws(QueryError) in
            try await Self.engine(engine, for: tags).runInstant(request, over: snapshot)
        }
    }

    /// The query of a rule, in its tenant's line for rules: numbers at one time.
    func evaluate(
        _ metric: MetricQuery, at time: Timestamp, over snapshot: any LogSnapshot, for line: String
    ) async throws(APIError) -> (QueryResult, QueryStatistics) {
        try checks.check(.metric(metric), limit: nil)
        let reach = QueryReach(metric, start: time, end: time)
        let (result, statistics, _) = try await measured(reach, snapshot, [line]) { (engine) async throws(QueryError) in
            try await engine.runInstant(InstantQueryRequest(query: metric, time: time), over: snapshot)
        }
        return (result, statistics)
    }

    /// The newest line of a query.
    func newestLine(_ log: LogQuery, in time: TimeRange, over snapshot: any LogSnapshot, for line: String) async throws(APIError)
        -> [UInt8]?
    {
        let request = LogQueryRequest(query: log, time: time, limit: 1, direction: .backward)
        let (result, _, _) = try await measured(QueryReach(log, time, lines: 1), snapshot, [line]) { (engine) async throws(QueryError) in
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
        _ parameters: RangeQueryParameters, matching pattern: String?, over snapshot: any LogSnapshot, for tenants: [String]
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
        let (result, statistics, _) = try await measured(reach, snapshot, tenants) { (engine) async throws(QueryError) in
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
            throw APIError(Self.status(error.kind), error.message)
        }
        return query
    }

    /// What a tail begins with.
    func history(
        _ query: LogQuery, _ parameters: TailParameters, flags: EncodingFlags, over snapshot: any LogSnapshot, for tenant: String
    ) async throws(APIError) -> [TailLine] {
        let now = clock.now()
        let start = checks.oldest(now: now).map { max($0, parameters.start) } ?? parameters.start
        let reach = QueryReach(query, TimeRange(start: start, end: .max), lines: parameters.limit)
        return try await measured(reach, snapshot, [tenant]) { (engine) async throws(QueryError) in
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
        _ parameters: VolumeParameters, matchers: [Matcher], plain: Bool, over snapshot: any LogSnapshot, for tenants: [String]
    ) async throws(APIError) -> HeldResponse {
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
        return try await run(EncodingFlags(), reach, snapshot, tenants) { (engine) async throws(QueryError) in
            try await engine.runVolume(asked, over: snapshot)
        }
    }

    /// `/detected_fields`: fields of the newest lines of a log query.
    func fields(
        _ parameters: DetectedFieldsParameters, plain: Bool, over snapshot: any LogSnapshot, for tenants: [String]
    ) async throws(APIError) -> [LogEngine.DetectedField] {
        guard case .log(let log) = try parse(parameters.query, limit: parameters.lineLimit) else {
            throw APIError(400, "only log selector is supported")
        }
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        let request = FieldRequest(query: log, time: time, lineLimit: parameters.lineLimit, plain: plain)
        let reach = QueryReach(log, time, lines: parameters.lineLimit)
        return try await measured(reach, snapshot, tenants) { (engine) async throws(QueryError) in
            try await engine.detectFields(request, over: snapshot)
        }.0
    }

    /// `/patterns`: patterns of lines, counted by step.
    func patterns(
        _ parameters: PatternParameters, matchers: [Matcher], plain: Bool, over snapshot: any LogSnapshot, for tenants: [String]
    ) async throws(APIError) -> [LinePatternSeries] {
        let time = TimeRange(start: try checks.start(parameters.range, now: clock.now()), end: parameters.range.end)
        try checks.check(.log(LogQuery(matchers: matchers)), limit: nil)
        let request = PatternRequest(matchers: matchers, time: time, step: parameters.step, plain: plain)
        return try await measured(QueryReach(matchers, time), snapshot, tenants) { (engine) async throws(QueryError) in
            try await engine.minePatterns(request, over: snapshot)
        }.0
    }

    /// `/compare`: what more of some lines have than of others.
    func changes(
        _ parameters: CompareParameters, plain: Bool, over snapshot: any LogSnapshot, for tenants: [String]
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
        return try await measured(reach, snapshot, tenants) { (engine) async throws(QueryError) in
            try await engine.findChanges(request, over: snapshot)
        }.0
    }

    private func run(
        _ flags: EncodingFlags, _ reach: QueryReach, _ snapshot: any LogSnapshot, _ tenants: [String],
        _ body: (QueryEngine) async throws(QueryError) -> (QueryResult, QueryStatistics)
    ) async throws(APIError) -> HeldResponse {
        let (result, statistics, memory) = try await measured(reach, snapshot, tenants, body)
        // Several scans of one query say the same.
        let warnings = statistics.warnings.reduce(into: [String]()) { if !$0.contains($1) { $0.append($1) } }
        let response = QueryResponse(result, statistics: statistics, encodingFlags: flags, warnings: warnings)
        return HeldResponse(response: response, memory: memory)
    }

    /// Asks for a turn by what the query would read, runs it, counts it; a store that does not answer is waited for as long as the query may take.
    private func measured<T>(
        _ reach: QueryReach, _ snapshot: any LogSnapshot, _ tenants: [String],
        _ body: (QueryEngine) async throws(QueryError) -> (T, QueryStatistics)
    ) async throws(APIError) -> (T, QueryStatistics, MemoryShare) {
        let start = ContinuousClock.now
        // A moment more than the query has, so that it is the query that says why it ends.
        let readsEnd = limits.timeout > 0 ? start + .nanoseconds(limits.timeout) + .milliseconds(10) : nil
        return try await ReadDeadline.$instant.withValue(readsEnd) { () async -> Result<(T, QueryStatistics, MemoryShare), APIError> in
            do throws(APIError) { return .success(try await admitted(reach, snapshot, tenants, since: start, body)) } catch {
                return .failure(error)
            }
        }.get()
    }

    private func admitted<T>(
        _ reach: QueryReach, _ snapshot: any LogSnapshot, _ tenants: [String], since start: ContinuousClock.Instant,
        _ body: (QueryEngine) async throws(QueryError) -> (T, QueryStatistics)
    ) async throws(APIError) -> (T, QueryStatistics, MemoryShare) {
        let tenant = tenants.joined(separator: "|")
        try admission.knock(tenant)
        let share = pool.share(tenant: tenant)
        // Tasks do not keep their executor.
        defer { withExtendedLifetime(share) {} }
        let bytes = try await bytes(of: reach, in: snapshot, on: share)
        let timeout = limits.timeout > 0 ? Duration.nanoseconds(limits.timeout) : nil
        return try await admission.run(tenant, bytes: bytes, patience: timeout) { () async throws(APIError) in
            let waited = ContinuousClock.now - start
            let memory = MemoryShare(memory, base: memoryBase)
            if let refusal = memory.refusal { throw refused(refusal) }
            // The wait counts: who asks sees one time.
            var limits = limits
            if let timeout {
                let left = timeout - (ContinuousClock.now - start)
                limits.timeout = max(1, left.components.seconds * 1_000_000_000 + left.components.attoseconds / 1_000_000_000)
            }
            let engine = QueryEngine(pool: share, parallelism: threads, limits: limits, memory: memory, parts: parts)
            do throws(QueryError) {
                var (result, statistics) = try await body(engine)
                statistics.queueSeconds = waited / .seconds(1)
                metrics.queried(statistics)
                return (result, statistics, memory)
            } catch {
                throw refused(error)
            }
        }
    }

    private func bytes(of reach: QueryReach, in snapshot: any LogSnapshot, on share: QueryShare) async throws(APIError) -> Int {
        let threads = threads
        let task = Task(executorPreference: share) { () -> Result<Int, StorageError> in
            do throws(StorageError) { return .success(try reach.bytes(in: snapshot, workers: threads)) } catch { return .failure(error) }
        }
        switch await task.value {
        case .success(let bytes): return bytes
        case .failure(let error): throw Services.refusal(error, by: ReadDeadline.instant)
        }
    }

    private func refused(_ error: QueryError) -> APIError {
        if error.kind == .overloaded { bounds.refused(.queryMemory) }
        return APIError(Self.status(error.kind), error.message)
    }

    private static func status(_ kind: QueryError.Kind) -> Int {
        switch kind {
        case .badRequest, .limit: 400
        case .overloaded: 429
        case .unavailable: 503
        case .timeout: 504
        case .cancelled: 499
        default: 500
        }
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
        limits.timeout = queryTimeout
        limits.memoryBytes = maxQueryMemory == 0 ? .max : maxQueryMemory
        return limits
    }
}
