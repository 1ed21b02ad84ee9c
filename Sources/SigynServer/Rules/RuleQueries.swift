import LogEngine
import LogModel
import LogQL
import LogStorage
import LokiAPI
import Rules

/// Queries of rules: by the same admission, threads and limits as those of people. Each tenant's rules have a line of their own there, so that
/// neither keeps the other waiting.
struct RuleQueries: Sendable {
    private let queries: QueryService
    private let tenants: TenantTable
    private let dataSource: QueryDataSource

    init(_ queries: QueryService, tenants: TenantTable, source: QueryDataSource) {
        self.queries = queries
        self.tenants = tenants
        dataSource = source
    }

    /// No tenant's name has a slash.
    private static func line(_ tenant: String) -> String { tenant + "/rules" }

    private func source(_ tenant: String) -> QueryService.Source {
        { demand async throws(APIError) in QueryService.Input(try await dataSource.data(of: [tenant], for: demand)) }
    }

    @Sendable func answer(_ metric: MetricQuery, at time: Timestamp, for tenant: String) async -> RuleAnswer {
        let queries = queries.within(tenants.limits(of: [tenant]))
        let work = queries.work(.query, tenant: Self.line(tenant))
        do {
            let (result, _) = try await work.run { try await queries.evaluate(metric, at: time, over: source(tenant), in: work) }
            switch result {
            case .vector(let samples): return .samples(samples.map { RuleSample($0.labels, $0.value) })
            case .scalar(_, let value): return .samples([RuleSample(Labels(), value)])
            case .streams, .matrix: return .failed("rule result is not a vector or scalar")
            }
        } catch { return .failed((error as? APIError)?.message ?? "\(error)") }
    }

    @Sendable func newestLine(_ log: LogQuery, in time: TimeRange, for tenant: String) async -> String? {
        let queries = queries.within(tenants.limits(of: [tenant]))
        let work = queries.work(.query, tenant: Self.line(tenant))
        let line = try? await work.run { try await queries.newestLine(log, in: time, over: source(tenant), in: work) }
        return line.map { String(decoding: $0, as: UTF8.self) }
    }
}
