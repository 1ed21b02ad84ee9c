import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LogSnapshots
import LokiAPI
import WorkScheduling

extension QueryData {
    /// Returns the services with lines in a range of whole UTC days. It reads only the lines that
    /// pending delete requests may select by filters.
    public func services(in days: TimeRange) throws(APIError) -> [ServiceID: ServicePresence] {
        var all: [ServiceID: ServicePresence] = [:]
        var meter = Meter()
        do {
            for tenant in tenants {
                try tenant.forEachActivity(in: days) { (part) throws(BudgetError) in
                    let id = ServiceID(ofStream: part.labels)
                    let before = all[id]?.memoryBytes ?? 0
                    all[id, default: ServicePresence()].add(
                        lines: part.lines, first: part.first, last: part.last, of: part.labels)
                    try meter.reserve(max(0, (all[id]?.memoryBytes ?? 0) - before))
                }
            }
        } catch let error as StorageError { throw APIError(error) } catch {
            throw APIError(500, "\(error)")
        }
        return all
    }
}

extension QueryService {
    /// The earliest time that its queries may read.
    public var oldest: Timestamp { checks.oldest(now: clock.now()) ?? .min }

    /// `/services/health`: traffic, failures and latency by service.
    public func health(
        _ request: ServiceRequest, among lines: CheckedQuery<LogQueryRequest>, over source: Source,
        in work: Work
    ) async throws(APIError) -> ([ServiceHealth], QueryStatistics) {
        try await measured([try estimate(for: lines)], demand(of: lines), source, work) {
            (engine, input) async throws(QueryError) in
            try await engine.readServices(request, over: input.snapshot)
        }
    }

    /// `/services/deployments`: new versions and starts of services.
    public func deployments(
        _ request: ServiceRequest, among lines: CheckedQuery<LogQueryRequest>, over source: Source,
        in work: Work
    ) async throws(APIError) -> ([Deployment], QueryStatistics) {
        try await measured([try estimate(for: lines)], demand(of: lines), source, work) {
            (engine, input) async throws(QueryError) in
            try await engine.findDeployments(request, over: input.snapshot)
        }
    }

    /// Most of it comes from summaries and indexes, so the estimate is that for one line.
    private func estimate(
        for lines: CheckedQuery<LogQueryRequest>
    ) throws(APIError) -> CheckedQuery<LogQueryRequest> {
        try check(
            LogQueryRequest(query: lines.request.query, time: lines.request.time, limit: 1),
            origin: .derived)
    }

    /// The present state of a service does not depend on the range.
    private func demand(of lines: CheckedQuery<LogQueryRequest>) -> RowDemand {
        RowDemand(lines.request.query.matchers, in: .all, .lines)
    }
}
