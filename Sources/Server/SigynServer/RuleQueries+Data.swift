import LogEngine
import LogModel
import LogQL
import LogScan
import LogStorage
import LokiAPI
import Rules
import TenantData
import WorkScheduling

extension RuleQueries {
    /// The queries of late evaluation and of the blindness check, which wait in the tenant's queue for rules too.
    func data(of tenant: String, in store: LogStore, evidence: EvidenceCollector) -> RuleData {
        let streams: EvidenceCollector.Listing = { matchers, time in
            try await run(.log(LogQuery(matchers: matchers)), for: tenant, countsAsQueried: false) {
                queries, source, _ in
                try await queries.streams(matchers, in: time, over: source)
            }
        }
        let probe = LineProbe(
            newest: { query, time, limit in
                try await run(.log(query), for: tenant) {
                    try await $0.probe(
                        query, in: time, limit: limit, origin: .derived, over: $1, in: $2)
                }
            }, streams: streams)
        var data = RuleData(
            arrivalMark: { store.arrivalMark(of: tenant) },
            history: { demand in
                // After a failure everything is evaluated again, and those queries report it.
                try? await run(.log(LogQuery(matchers: demand.selections[0].matchers)), for: tenant)
                { queries, source, _ in
                    try await queries.history(for: demand, over: source)
                }
            },
            range: { metric, start, step, count in
                let request = MetricQueryRequest(
                    query: metric, start: start, end: start + step * Int64(count - 1), step: step)
                do {
                    let result = try await run(.metric(metric), for: tenant) {
                        try await $0.evaluate(request, origin: .rule, over: $1, in: $2)
                    }
                    return Backtest.RangeResult(result, start: start, step: step, count: count)
                } catch let error as APIError where error.status == 400 {
                    return .failed(error.message)
                }
            }, probe: probe)
        data.sources = {
            await evidence.evidence(of: tenant, selectors: $0, windows: $1, list: streams)
        }
        data.werePunctual = {
            await evidence.werePunctual(of: tenant, selectors: $0, in: $1, since: $2, list: streams)
        }
        data.resultSources = { matchers, time in
            // Without their sources, only unrestricted readers see the rule's results.
            do { return try await resultSources(matchers, in: time, for: tenant) } catch {
                return nil
            }
        }
        data.errors = { reading in
            try await run(.log(reading.query), for: tenant) { queries, source, work in
                try await queries.withErrors(
                    matching: reading.query.matchers, over: source, in: work
                ) {
                    (errors) async throws(QueryError) in try await reading.completed(from: errors)
                }
            }
        }
        return data
    }
}

extension QueryService {
    /// Returns the streams and times of a query's newest lines, in ascending order.
    func probe(
        _ query: LogQuery, in time: TimeRange, limit: Int, origin: QueryOrigin, over source: Source,
        in work: Work
    ) async throws -> [LineProbe.Line] {
        let request = LogQueryRequest(
            query: query, time: time, limit: limit, categorizeLabels: true)
        let streams = try await lines(
            try check(request, isPaged: true, origin: origin), over: source, in: work)
        return TailLine.ascending(streams).map { (stream: $0.labels, time: $0.entry.time) }
    }
}
