import APIParameters
import HTTPServer
import HTTPTypes
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI
import Ruler
import Rules
import ServerConfig
import TenantData
import WorkScheduling

/// Evaluates rules over the past, without saving them.
enum BacktestRoutes {
    static let all = [
        Route("/sigyn/api/v1/backtest", [.get, .post], .query) { call in
            do { return .json(Array(try await backtest(call).text.utf8)) } catch let mistake
                as RuleMistake
            {
                throw APIError(400, "\(mistake)\n")
            }
        }
    ]

    private static let hour: Int64 = 3600 * .nanosecondsPerSecond

    private static func backtest(_ call: Call) async throws -> JSONValue {
        let form = try call.form()
        let now = try call.ready().clock.now()
        let asked = try DetectedLabelsParameters(form, now: now).range
        let range = TimeRange(start: asked.start, end: max(asked.start, min(asked.end, now)))
        let isPreview = ["true", "parse", "check"].contains(form["preview"])
        let reader = RuleGroupReader(hasServiceNames: call.hasServiceNames, isPreview: isPreview)
        let (group, warnings) = try reader.group(Array((form["group"] ?? "").utf8))
        call.trace.update { $0.queries = group.expressions }

        let tenant = try call.tenant()
        let query = try rangeQuery(in: range, call)
        let interval = call.server.loaded.config.ruler.evaluationInterval
        func backtest(of group: RuleGroup) -> Backtest {
            Backtest(
                group, tenant: tenant, namespace: form["namespace"] ?? "", interval: interval,
                query: query)
        }
        guard isPreview else {
            return .members([("episodes", json(try await backtest(of: group).run(over: range)))])
        }

        var preview = try AlertPreview(group, hasServiceNames: call.hasServiceNames)
        preview.warnings = warnings.map(\.sentence)
        if form["preview"] == "parse" { return .members(preview.members) }
        try backtest(of: group).check(range)
        try await observe(&preview, in: range, call)
        if form["preview"] == "check" { return .members(preview.members) }
        let step = group.interval > 0 ? group.interval : interval
        try await preview.load(range, interval: step, query: query)
        let episodes = try await backtest(of: preview.group).run(over: range)
        return .members([("episodes", json(episodes))] + preview.members)
    }

    private static func rangeQuery(in range: TimeRange, _ call: Call) throws -> Backtest.RangeQuery
    {
        let queries = try call.queries()
        return { metric, start, step, count in
            let request = MetricQueryRequest(
                query: metric, start: start, end: start + step * Int64(count - 1), step: step)
            do throws(APIError) {
                let result = try await queries.evaluate(
                    request, origin: .request, over: call.source(in: range), in: call.work)
                return Backtest.RangeResult(result, start: start, step: step, count: count)
            } catch {
                guard error.status == 400, call.work.budget.failure == nil else { throw error }
                return .failed(error.message)
            }
        }
    }

    /// Runs the rule's table for its unit and its warnings: over the last hour, if that has values.
    private static func observe(_ preview: inout AlertPreview, in range: TimeRange, _ call: Call)
        async throws
    {
        guard case (var clause, let logQL)? = preview.table else { return }
        clause.filter = nil
        clause.limit = 1
        for start in Set([max(range.start, range.end - hour), range.start]).sorted(by: >) {
            let (result, statistics) = try await call.queries().stats(
                clause, of: logQL, in: TimeRange(start: start, end: range.end), step: nil,
                plain: false, over: call.source(), in: call.work)
            let hasValue = result.lineCount > 0 && result.rows.first?.values[0] != nil
            guard hasValue || start == range.start else { continue }
            if hasValue { preview.observe(result.units[0]) }
            if result.lineCount == 0 && clause.readsFields {
                preview.warnings.append("no matching line was found, so the fields are not checked")
            }
            preview.warnings += statistics.warnings
            if !result.arrays.isEmpty && !logQL.contains("| elements ") {
                let stage = "| elements " + result.arrays.joined(separator: ", ")
                preview.warnings.append("a rule reads arrays only if its search ends in `\(stage)`")
            }
            return
        }
    }

    private static func json(_ episodes: [Backtest.Episode]) -> JSONValue {
        .array(episodes.map(json(of:)))
    }

    private static func json(of episode: Backtest.Episode) -> JSONValue {
        func number(_ value: Double) -> JSONValue { value.isFinite ? .number("\(value)") : .null }
        return .members([
            ("rule", .text(episode.rule)),
            ("labels", .members(episode.labels.pairs.map { ($0.name, .text($0.value)) })),
            ("start", .text("\(episode.start)")),
            ("end", episode.end.map { .text("\($0)") } ?? .null),
            ("min", number(episode.lowest)), ("max", number(episode.highest)),
            ("error", episode.error.map { .text($0) } ?? .null),
        ])
    }
}
