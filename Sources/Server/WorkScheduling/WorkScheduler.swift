import LogEngine
import LogModel
import ServerConfig
import ServerSupport
import Synchronization

/// Admits all work of a server: it owns the queues, the memory pools and the threads that may compute or block.
///
/// The threads exist from the start and their number is fixed. Swift's cooperative pool only moves bytes, so `/ready` is always answered.
public final class WorkScheduler: Sendable {
    static let adminTimeout = 600 * Int64.nanosecondsPerSecond
    public static let pushTimeout = 60 * Int64.nanosecondsPerSecond

    public let pools: MemoryPools
    public let queryThreads: Int
    private let queries: QueryAdmission
    private let admin: QueryAdmission
    /// Apart from queries, whose slots may all be waiting for the shares of peers.
    private let shares: QueryAdmission
    private let queryPool: FairPool
    private let pushPool: WorkerPool
    /// One thread each: however much tails and rule templates have to do, pushes and queries have the other cores.
    private let tailPool = WorkerPool(threads: 1)
    private let rulePool = WorkerPool(threads: 1)
    private let bounds: BoundMetrics
    private let running = Mutex<[ObjectIdentifier: Budget]>([:])

    public init(_ config: Config, plan: MemoryPlan, bounds: BoundMetrics) {
        pools = MemoryPools(config, plan: plan)
        queryThreads = plan.queryThreads
        let query = config.query
        queries = QueryAdmission(
            AdmissionLine.Limits(runningMax: query.concurrentMax, bytesMax: query.bytesInFlightMax, waitingMax: query.queueMax),
            bounds: bounds)
        admin = QueryAdmission(AdmissionLine.Limits(runningMax: 16, bytesMax: .max, waitingMax: max(1000, query.queueMax)), bounds: bounds)
        shares = QueryAdmission(
            AdmissionLine.Limits(runningMax: query.concurrentMax, bytesMax: .max, waitingMax: 0), bounds: BoundMetrics())
        queryPool = FairPool(threads: plan.queryThreads)
        pushPool = WorkerPool(threads: plan.decodingThreads)
        self.bounds = bounds
    }

    /// Creates a unit of work; ``Work/run(_:)`` admits it.
    ///
    /// - Parameter tenant: whose turn it takes in the queue and on the threads.
    public func work(_ kind: WorkClass, tenant: String = "", limits: Config.Limits) -> Work {
        let (budget, executor): (Budget, (any TaskExecutor)?)
        let limit = (limits.maxQueryMemory, QueryError.memorySetting)
        switch kind {
        case .status: (budget, executor) = (Budget(timeout: Self.adminTimeout), nil)
        case .query, .peerShare:
            budget = Budget(pool: pools.queries, limit: limit, timeout: limits.queryTimeout, tenant: tenant)
            executor = queryPool.share(tenant: tenant)
        case .peerRows:
            (budget, executor) = (Budget(pool: pools.reads, timeout: Self.pushTimeout), queryPool.share(tenant: tenant + "/peers"))
        // The deadline is set when the body has arrived; until then `server.body_rate_min` applies.
        case .push: (budget, executor) = (Budget(pool: pools.pushes), pushPool)
        case .admin:
            (budget, executor) = (Budget(pool: pools.reads, timeout: Self.adminTimeout), queryPool.share(tenant: tenant + "/admin"))
        case .tail: (budget, executor) = (Budget(pool: pools.tails, limit: limit), tailPool)
        case .rule: (budget, executor) = (Budget(pool: pools.reads, limit: limit, timeout: Self.adminTimeout), rulePool)
        }
        return Work(kind, tenant: tenant, budget: budget, executor: executor, scheduler: self)
    }

    func queue(of kind: WorkClass) -> QueryAdmission? {
        switch kind {
        case .query: queries
        case .admin: admin
        case .peerShare: shares
        // Pushes are admitted by their memory, tails by `max_concurrent_tail_requests`, and a rule group is evaluated once at a time.
        case .status, .push, .tail, .rule, .peerRows: nil
        }
    }

    func began(_ work: Work) {
        if work.kind == .query || work.kind == .peerShare { running.withLock { $0[ObjectIdentifier(work)] = work.budget } }
    }

    func ended(_ work: Work) { if work.kind == .query || work.kind == .peerShare { running.withLock { $0[ObjectIdentifier(work)] = nil } } }

    /// Stops the query that has run longest: it has had the most time to accumulate uncounted memory, such as heads that were flushed since.
    public func shedQuery() {
        let oldest = running.withLock { $0.values.filter { $0.failure == nil }.max { $0.elapsed < $1.elapsed } }
        oldest?.stop(.busy(setting: BoundMetrics.Bound.memory.rawValue))
    }

    func count(_ failure: BudgetError) {
        if case .busy(let setting) = failure, let bound = BoundMetrics.Bound(rawValue: setting) { bounds.refused(bound) }
    }

    public func write(to page: inout MetricsPage) {
        queries.write(to: &page)
        pools.write(to: &page)
    }
}
