import LogEngine
import LogModel
import LogQL
import LokiAPI
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// Queries of rules: by the same admission, threads and limits as those of people. Each tenant's rules have a line of their own there, so that
/// neither keeps the other waiting.
struct RuleQueries: Sendable {
    private let queries: QueryService
    private let tenants: TenantTable
    private let dataSource: QueryDataSource
    private let running: RunningQueries
    private let metrics: TenantMetrics
    private let clock: WallClock

    init(_ queries: QueryService, context: ServerContext, source: QueryDataSource, clock: WallClock) {
        self.queries = queries
        self.clock = clock
        tenants = context.tenants
        running = context.running
        metrics = context.tenantMetrics
        dataSource = source
    }

    @Sendable func answer(_ metric: MetricQuery, at time: Timestamp, for tenant: String) async -> RuleAnswer {
        let request = MetricQueryRequest(query: metric, start: time, end: time, step: .nanosecondsPerSecond)
        do {
            let result = try await run(.metric(metric), for: tenant) { queries, source, work in
                try await queries.evaluate(request, origin: .rule, over: source, in: work)
            }
            return RuleAnswer(result)
        } catch let error as APIError {
            return error.status >= 500 || error.status == 429 ? .unavailable(error.message) : .failed(error.message)
        } catch { return .failed("\(error)") }
    }

    /// Returns the stored series and history that a selector matches, with their sources.
    func resultSources(_ matchers: [Matcher], in time: TimeRange, for tenant: String) async throws -> [Labels: [ResultSource]] {
        let scope = try AccessScope(.ruler, tenants: [tenant], table: tenants)
        return try await run(.log(LogQuery(matchers: matchers)), for: tenant, countsAsQueried: false) { _, _, _ in
            try await dataSource.sources(of: matchers, in: time, scope: scope)
        }
    }

    func run<T: Sendable>(
        _ query: Query, for tenant: String, countsAsQueried: Bool = true, queue: String = "rules",
        _ body: @escaping @Sendable (QueryService, QueryService.Source, Work) async throws -> T
    ) async throws -> T {
        let scope = try AccessScope(.ruler, tenants: [tenant], table: tenants)
        let trace = QueryTrace(scope, route: "rule", at: clock.now())
        trace.update { $0.query = query.description }
        running.add(trace)
        defer {
            running.remove(trace)
            metrics.queried([tenant], trace.facts)
        }
        let queries = queries.serving(trace, isRecurring: true)
        // No tenant's name has a slash.
        let work = queries.work(.query, tenant: tenant + "/" + queue)
        let source: QueryService.Source = { demand async throws(APIError) in
            QueryService.Input(try await dataSource.data(in: scope, for: demand, countsAsQueried: countsAsQueried))
        }
        return try await trace.run(work) { try await body(queries, source, work) }
    }
}
