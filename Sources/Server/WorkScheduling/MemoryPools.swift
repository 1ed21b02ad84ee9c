import LogModel
import ServerConfig
import ServerSupport

/// The pools in which work reserves memory. Reads, ingestion and maintenance each have a root, so that none can starve another.
public struct MemoryPools: Sendable {
    /// Segment directories, scan plans, block buffers, and the three pools below.
    public let reads: MemoryPool
    let queries: MemoryPool
    public let tails: MemoryPool
    /// What outlives a request: alerts, recorded series and pending delete requests.
    public let state: MemoryPool
    /// Decoding, and the pool below.
    let ingestion: MemoryPool
    public let pushes: MemoryPool
    public let maintenance: MemoryPool

    init(_ config: Config, plan: MemoryPlan) {
        reads = MemoryPool(limit: plan.poolLimit(.reads))
        queries = MemoryPool(BoundMetrics.Bound.queryMemory.rawValue, limit: config.query.memoryMax, parent: reads)
        tails = MemoryPool(limit: reads.limit / 4, parent: reads)
        state = MemoryPool(limit: reads.limit / 3, parent: reads)
        ingestion = MemoryPool(limit: plan.poolLimit(.ingestion))
        pushes = MemoryPool(
            BoundMetrics.Bound.pushesInFlight.rawValue, limit: config.server.pushInFlightMax, parent: ingestion, admitsOversized: true)
        maintenance = MemoryPool(limit: plan.poolLimit(.maintenance))
    }

    func write(to page: inout MetricsPage) {
        page.gauge(
            "sigyn_query_memory_bytes", "Memory reserved for queries and responses in flight.", Double(queries.usedBytes))
        let roots = [("reads", reads), ("ingestion", ingestion), ("maintenance", maintenance)]
        page.family("sigyn_memory_reserved_bytes", .gauge, "Reserved memory, by pool.")
        for (name, pool) in roots { page.sample("sigyn_memory_reserved_bytes", Double(pool.usedBytes), ["pool": name]) }
        page.family("sigyn_memory_pool_limit_bytes", .gauge, "The part of memory.max for each pool; 0 is no limit.")
        for (name, pool) in roots { page.sample("sigyn_memory_pool_limit_bytes", Double(pool.limit), ["pool": name]) }
    }
}
