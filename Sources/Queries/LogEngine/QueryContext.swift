import LogModel
import LogQL
import LogScan
import Synchronization

/// What all parts of one running query share: the snapshot, the bounds, the figures.
public final class QueryContext: Sendable {
    package let snapshot: any LogSnapshot
    package let limits: QueryLimits
    package let passes: Set<PlanPass>
    let parts: KeptParts?
    let resolutions: @Sendable () -> ErrorResolutions
    package let budget: Budget
    /// Nil: all of the query runs here.
    let distributor: (any QueryDistributor)?
    /// Decides which line `distinct` keeps.
    let direction: LogDirection
    private let query: Query?
    private let figures = Mutex(QueryStatistics())
    private let pipelines = Mutex<[PipelineTrace]>([])
    /// The number of the current pipeline.
    private let pipeline = Atomic(-1)
    private let bytesScanned = Atomic(0)
    private let trial: Trial
    private let threadsMax: Int
    private let isBehind = Atomic(false)
    private let progress = Mutex<Double?>(nil)

    var parallelism: Int { isBehind.load(ordering: .relaxed) ? max(1, threadsMax / 2) : threadsMax }

    /// Uses the current budget; without one, the query gets its own from `limits`.
    init(
        _ snapshot: any LogSnapshot, limits: QueryLimits, passes: Set<PlanPass>, parallelism: Int, parts: KeptParts? = nil,
        distributing: (query: Query, by: any QueryDistributor)? = nil, direction: LogDirection = .backward,
        resolutions: @escaping @Sendable () -> ErrorResolutions = { ErrorResolutions() }
    ) {
        self.direction = direction
        (query, distributor) = (distributing?.query, distributing?.by)
        self.snapshot = snapshot
        self.limits = limits
        self.passes = passes
        threadsMax = parallelism
        self.resolutions = resolutions
        self.parts = parts
        budget = Budget.current ?? Budget(limit: (limits.memoryBytes, QueryError.memorySetting), timeout: limits.timeout)
        trial = Trial(budget)
    }

    /// A context for one further scan of the same query, with the same budget and statistics of its own.
    ///
    /// - Parameter query: what peers run for it; nil: it is not distributed.
    func helper(distributing query: LogQuery?) -> QueryContext {
        let distributing = query.flatMap { query in distributor.map { (query: Query.log(query), by: $0) } }
        let helper = Budget.$current.withValue(budget) {
            QueryContext(
                snapshot, limits: limits, passes: passes, parallelism: parallelism, distributing: distributing, direction: direction)
        }
        helper.beginPipeline()
        return helper
    }

    /// Called once a block and every few thousand rows: a query whose client is gone, or whose time is over, ends here.
    package func check() throws(QueryError) {
        try budget.checkQuery()
        try trial.check()
    }

    /// Whether ``attempt(bytesMax:isTimed:_:)`` may be called.
    var mayAttempt: Bool { !trial.hasFailed && !trial.isOpen }

    /// Runs an optional way to the groups of the current pipeline as a ``Trial``. Whatever memory it has reserved is released at its end.
    ///
    /// - Returns: nil if it has hit a limit. The query then also has the time and statistics that it had before.
    func attempt<T>(bytesMax: Int, isTimed: Bool = true, _ body: () async throws(QueryError) -> T?) async throws(QueryError) -> T? {
        let (bytes, timeLeft, statistics, traces) = (budget.memory.bytes, budget.nanosecondsLeft, self.statistics, self.traces)
        trial.open(bytesMax: bytesMax, isTimed: isTimed && !limits.isRecurring)
        defer { trial.close() }
        do throws(QueryError) {
            if let result = try await body() {
                budget.memory.settle(at: bytes)
                return result
            }
        } catch {
            guard error.kind == .limit, budget.failure == nil else { throw error }
        }
        trial.fail()
        budget.memory.settle(at: bytes)
        if let timeLeft { budget.setTimeout(max(1, timeLeft)) }
        figures.withLock { $0 = statistics }
        pipelines.withLock { $0 = traces }
        resetScanned()
        return nil
    }

    /// Runs a whole query as a ``Trial`` without a time limit. Returns nil if memory is short; the query can then begin again.
    package func ifMemoryAllows<T>(_ body: () async throws(QueryError) -> T) async throws(QueryError) -> T? {
        let bytes = budget.memory.bytes
        trial.open(bytesMax: .max, isTimed: false)
        defer { trial.close() }
        do throws(QueryError) { return try await body() } catch {
            guard error == Trial.exceeded else { throw error }
        }
        budget.memory.settle(at: bytes)
        rewindPipelines()
        return nil
    }

    /// For a rule that is catching up.
    func leaveThreadsToOthers() { isBehind.store(limits.isRecurring, ordering: .relaxed) }

    /// Notes that the next evaluation will get further than this one, which has cached a share of its range.
    func noteProgress(_ share: Double) { progress.withLock { $0 = share } }

    /// Why the query has been stopped, if it has.
    var stopReason: QueryError? {
        guard budget.failure == .timedOut, limits.isRecurring, let share = progress.withLock({ $0 }) else {
            return budget.failure.map(QueryError.init)
        }
        return .catchingUp(share: share)
    }

    /// What a read that failed is to the query: when its budget is exhausted too, that is the reason.
    package func failure(_ error: StorageError) -> QueryError { QueryError(error) }

    /// The places of the keys in their order, equal ones as they stand. It ends when the query does: the comparison looks at the clock now and then.
    @inline(__always)
    public func order<Key: BitwiseCopyable>(of keys: [Key], by comesFirst: (Key, Key) -> Bool) throws(QueryError) -> [Int] {
        var compared = 0
        // Else each comparison counts references to it.
        let context = Unmanaged.passUnretained(self)
        do {
            return try keys.withUnsafeBufferPointer { keys in
                try keys.indices.sorted { a, b in
                    compared += 1
                    if compared & 0xFFFF == 0 { try context.takeUnretainedValue().check() }
                    return comesFirst(keys[a], keys[b])
                }
            }
        } catch { throw error as? QueryError ?? QueryError(.internal, "\(error)") }
    }

    /// Counts memory that stays until the answer is made.
    package func reserve(_ bytes: Int) throws(QueryError) {
        if bytes < 0 { return release(-bytes) }
        if trial.isOpen { return try trial.reserve(bytes) }
        try QueryError.underBudget { () throws(BudgetError) in try budget.memory.reserve(bytes) }
    }

    /// Gives back what was reserved for something that is not kept.
    package func release(_ bytes: Int) { budget.memory.release(bytes) }

    /// Runs `body`, which needs so much working memory while it runs.
    package func withScratch<T>(_ bytes: Int, _ body: () throws(QueryError) -> T) throws(QueryError) -> T {
        if trial.isOpen {
            try trial.reserve(bytes)
            defer { release(bytes) }
            return try body()
        }
        let scratch = Reservation(in: budget.overhead)
        defer { withExtendedLifetime(scratch) {} }
        try QueryError.underBudget { () throws(BudgetError) in try scratch.reserve(bytes) }
        return try body()
    }

    /// A sentence for the user, once however often it is said.
    package func warn(_ sentence: String) {
        figures.withLock { if !$0.warnings.contains(sentence) { $0.warnings.append(sentence) } }
    }

    func add(_ statistics: QueryStatistics) {
        addToTotal(statistics)
        trace { $0.statistics.add(statistics) }
    }

    /// Adds what no pipeline of this context has done.
    func addToTotal(_ statistics: QueryStatistics) { figures.withLock { $0.add(statistics) } }

    /// Adds the counters of a worker that has finished.
    package func add(_ pipeline: RowPipeline, passed: Int) {
        var statistics = QueryStatistics()
        (statistics.linesAfterFilters, statistics.evaluations) = (passed, pipeline.counts.evaluations)
        statistics.pruned.byLines = pipeline.rowsFiltered
        add(statistics)
        trace { [counts = pipeline.counts] in $0.stages.add(counts) }
    }

    var statistics: QueryStatistics { figures.withLock { $0 } }

    /// Pipelines run one after the other; what is counted from now on belongs to the next one.
    package func beginPipeline() {
        let number = pipeline.wrappingAdd(1, ordering: .relaxed).newValue
        pipelines.withLock { if $0.count == number { $0.append(PipelineTrace()) } }
        resetScanned()
    }

    /// The same pipelines run again, for another time.
    func rewindPipelines() { pipeline.store(-1, ordering: .relaxed) }

    var pipelineNumber: Int { pipeline.load(ordering: .relaxed) }

    func trace(_ change: (inout PipelineTrace) -> Void) {
        pipelines.withLock { if $0.indices.contains(pipelineNumber) { change(&$0[pipelineNumber]) } }
    }

    /// Call it before any pipeline begins.
    func traceCacheHit(pipelines count: Int) { pipelines.withLock { $0 = Array(repeating: PipelineTrace(usedCache: true), count: count) } }

    var traces: [PipelineTrace] { pipelines.withLock { $0 } }

    /// Cuts `time` into the parts that are distributed one after the other; each has about four slices for every node.
    func rounds(
        of time: TimeRange, order: ScanRequest.Order = .oldestFirst, mayStopEarly: Bool = false,
        grain: Int64 = 1
    ) -> [TimeRange] {
        guard let distributor else { return [time] }
        var slicing = limits.slicing(mayStopEarly: mayStopEarly)
        slicing.grain = grain
        return slicing.scaled(by: 4 * distributor.nodeCount)
            .slices(of: time, snapshot.extents(in: time), order: order)
    }

    /// Nil if the query's text and the values of its subqueries would not give a peer the same plan.
    func task(_ kind: ShareTask.Kind, of plan: PipelinePlan, in time: TimeRange) -> ShareTask? {
        if plan.inputs?.chosen != nil { return nil }
        var query = query
        // Each scan of `stats` has a query of its own.
        if case .range(_, _, _, _, stats: .some) = kind { query = .log(plan.query) }
        guard let query, case let text = "\(query)", case .success(query) = Result(catching: { try Query(parsing: text) }) else {
            return nil
        }
        return ShareTask(query: text, passes: passes, time: time, kind: kind, values: plan.inputs?.sets.map(\.values) ?? [])
    }

    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(QueryError) -> any LogScan {
        let scan: any LogScan
        do throws(StorageError) { scan = try snapshot.scan(request, hints) } catch { throw failure(error) }
        try count(scan, readsLines: hints.readsLines(for: request))
        return scan
    }

    /// Adds a new scan to the statistics and to the bytes that are limited.
    func count(_ scan: any LogScan, readsLines: Bool) throws(QueryError) {
        trace { $0.slices += 1 }
        add(scan.planning)
        if readsLines { try countScanned(scan.units.reduce(0) { $0 + $1.bytes }) }
    }

    /// The raw bytes of the lines that the current pipeline's scans cover.
    var scannedBytes: Int { bytesScanned.load(ordering: .relaxed) }

    func resetScanned(to bytes: Int = 0) { bytesScanned.store(bytes, ordering: .relaxed) }

    func countScanned(_ more: Int) throws(QueryError) {
        let bytes = bytesScanned.wrappingAdd(more, ordering: .relaxed).newValue
        guard limits.bytesRead > 0 && bytes > limits.bytesRead else { return }
        throw QueryError(
            .limit,
            "the query would read too many bytes (query: \(bytes)B, limit: \(limits.bytesRead)B); consider adding more specific stream "
                + "selectors or reduce the time range of the query")
    }

    /// For so long a query keeps a thread that others may wait for.
    private static let slice = Duration.milliseconds(5)

    /// Reads unit after unit with up to `parallelism` workers; each worker has a state of its own, which `finish` gets at its end.
    ///
    /// - Parameters:
    ///   - isNeeded: whether the unit may still matter.
    ///   - reason: why those are passed over that do not.
    ///   - within: rows outside it matter no more.
    ///   - startsWithLast: the last unit is read before all others.
    package func forEachUnit<Worker: Sendable>(
        _ scan: any LogScan, make: @Sendable @escaping (_ isFirst: Bool) throws(QueryError) -> Worker,
        body: @Sendable @escaping (inout Worker, _ unit: Int, _ batch: LogBatch) throws(QueryError) -> Void,
        isNeeded: @Sendable @escaping (_ unit: Int) -> Bool = { _ in true }, reason: BlockSkips.Reason = .limit,
        within: @Sendable @escaping () -> TimeRange = { .all }, startsWithLast: Bool = false
    ) async throws(QueryError) -> [Worker] {
        let next = Atomic(0)
        let (context, readAhead) = (self, scan.readAhead(mayStopEarly: reason == .limit))
        // `pace` is told how many units are done, and how long that took.
        let work = { @Sendable (isFirst: Bool, buffers: Reservation, pace: (Int, Duration) -> Void) async -> Result<Worker, QueryError> in
            defer { buffers.settle(at: 0) }
            do throws(QueryError) {
                var worker = try make(isFirst)
                var batch = LogBatch()
                var statistics = QueryStatistics()
                let start = ContinuousClock.now
                var sliceEnd = start + Self.slice
                while true {
                    let turn = next.wrappingAdd(1, ordering: .relaxed).oldValue
                    if turn >= scan.units.count { break }
                    let unit = startsWithLast ? (turn + scan.units.count - 1) % scan.units.count : turn
                    try context.check()
                    guard isNeeded(unit) else {
                        statistics.skips[reason] += 1
                        if reason == .counted { statistics.linesProcessed += scan.units[unit].rows }
                        continue
                    }
                    let missing = max(context.limits.workerBytes, 2 * scan.units[unit].bytes + 48 * scan.units[unit].rows) - buffers.bytes
                    if missing > 0 { try QueryError.underBudget { () throws(BudgetError) in try buffers.reserve(missing) } }
                    do throws(StorageError) {
                        // Read-ahead only moves forward.
                        let held = unit > turn ? nil : try readAhead?.prepare(unit, isNeeded: isNeeded)
                        try scan.read(unit, within: within(), into: &batch, statistics: &statistics)
                        withExtendedLifetime(held) {}
                    } catch { throw context.failure(error) }
                    statistics.metadataBytesProcessed += batch.metadataByteCount
                    try body(&worker, unit, batch)
                    // Matches that were interrupted have arbitrary results, which must not reach a cache.
                    try context.check()
                    let now = ContinuousClock.now
                    pace(turn + 1, now - start)
                    // The thread goes to others that wait for one, if there are.
                    if now > sliceEnd {
                        await Task.yield()
                        sliceEnd = ContinuousClock.now + Self.slice
                    }
                }
                context.add(statistics)
                return .success(worker)
            } catch {
                // The others need not go on.
                next.store(scan.units.count, ordering: .relaxed)
                return .failure(error)
            }
        }
        let (units, alone) = (scan.units.count, limits.aloneMax)
        let results = await withTaskGroup(of: Result<Worker, QueryError>.self) { group in
            var workers = 1
            func getHelp(_ done: Int, _ took: Duration) {
                // The first units are slower than the rest, and tell little.
                while workers < min(parallelism, units - done) && took * 8 >= alone && took * units >= alone * done {
                    // Without memory for another worker the query goes on with those it has.
                    let buffers = Reservation(in: budget.overhead)
                    guard buffers.reserveIfPossible(limits.workerBytes) else { return }
                    group.addTask { @Sendable in await work(false, buffers) { _, _ in } }
                    workers += 1
                }
            }
            getHelp(0, .zero)
            var all = [await work(true, Reservation(in: budget.overhead), getHelp)]
            for await result in group { all.append(result) }
            return all
        }
        var done: [Worker] = []
        for result in results { done.append(try result.get()) }
        return done
    }
}

extension LogBatch {
    /// Names and values of the structured metadata of all rows.
    fileprivate var metadataByteCount: Int {
        if metadataCodes.isEmpty || metadataSets.count < 2 { return 0 }
        let sizes = metadataSets.map { $0.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count } }
        return metadataCodes.reduce(0) { $0 + sizes[Int($1)] }
    }
}
