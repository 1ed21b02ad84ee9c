import APIParameters
import HTTPServer
import HTTPTypes
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import PlainSearch
import ServerConfig
import TenantData
import WorkScheduling

/// Runs a search that ends in `| stats`.
enum StatsRoutes {
    static let all = [Route("/sigyn/api/v1/stats", [.get, .post], .query) { try await stats($0) }]

    private static func stats(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let parameters = try PatternParameters(form, now: call.ready().clock.now())
        let logQL: String
        let clause: StatsClause
        let warnings: [String]
        do {
            guard let search = StatsSearch(parameters.query) else {
                throw SyntaxError(.query, "invalid query: expected a search that ends in `| stats`, such as `| stats count() by service`")
            }
            (logQL, clause, warnings) = try search.translated(hasServiceNames: !call.scope.limits.push.discoverServiceName.isEmpty)
        } catch let error as SyntaxError { throw APIError(400, "parse error: \(error.message)") }
        let queries = try call.queries()
        var (result, statistics) = try await queries.stats(
            clause, of: logQL, in: parameters.range, step: form["step"] == nil ? nil : parameters.step, plain: call.isPlain,
            over: call.source(), in: call.work)
        statistics.warnings += warnings
        var writer = StatsLogQL(clause, of: try QueryService.logQuery(logQL), lastStages: result.lastStages, units: result.fieldUnits)
        writer?.spacedFields = result.spacedFields
        let measures = clause.measures.enumerated().map { index, measure in
            var members: [(name: String, value: JSONValue)] = [
                ("name", .text(measure.name)), ("unit", .text(result.units[index].rawValue)),
                ("additive", .boolean(measure.expression.isAdditive)), ("logql", text(writer?.column(index, limit: result.limit))),
            ]
            if let present = measure.present { members.append(("earlier", count(present))) }
            if form["alert"] == "true" {
                members += [("series", text(writer?.series(index))), ("denominator", text(writer?.denominator(index)))]
            }
            return JSONValue.members(members)
        }
        return .json(Array(json(result, statistics, of: clause, logQL: logQL, measures: measures).text.utf8))
    }

    private static func json(
        _ result: StatsResult, _ statistics: QueryStatistics, of clause: StatsClause, logQL: String, measures: [JSONValue]
    ) -> JSONValue {
        let sorted =
            switch clause.sortColumn {
            case .group(let index): clause.groups[index].name
            case .measure(let index): clause.measures[index].name
            }
        let cost = JSONValue.members([
            ("seconds", number(statistics.seconds)), ("lines", count(statistics.linesProcessed)),
            ("bytes", count(statistics.bytesProcessed)), ("blocks", count(statistics.blocksRead)),
            ("evaluations", count(statistics.evaluations)),
        ])
        let by = clause.groups.map { group in
            var members: [(name: String, value: JSONValue)] = [("name", .text(group.name)), ("field", .text(group.field))]
            if group.field == clause.buckets?.field { members.append(("bucket", .boolean(true))) }
            return JSONValue.members(members)
        }
        let step: JSONValue = result.step.map { number(Double($0) / 1e9) } ?? .null
        return .members([
            ("logql", .text(logQL)), ("by", .array(by)), ("measures", .array(measures)),
            ("sort", .members([("name", .text(sorted)), ("descending", .boolean(clause.isDescending))])),
            ("limit", count(result.limit)), ("step", step), ("rows", .array(result.rows.map { json($0, of: clause) })),
            ("groups", count(result.groupCount)), ("lines", count(result.lineCount)),
            ("warnings", .array(Set(statistics.warnings).sorted().map { .text($0) })), ("cost", cost),
        ])
    }

    private static func json(_ row: StatsResult.Row, of clause: StatsClause) -> JSONValue {
        var members: [(name: String, value: JSONValue)] = [
            ("by", .array(row.group.map { .text($0) })), ("values", .array(row.values.map(number))),
        ]
        if let (from, to) = row.bucket, let field = clause.buckets?.field {
            let terms = "\(field)>=\(from) \(field)<\(to)"
            members.append(("bucket", .members([("from", .text(from)), ("to", .text(to)), ("terms", .text(terms))])))
        }
        let points = row.points.map { JSONValue.array([number(Double($0.start / 1_000_000) / 1e3)] + $0.values.map(number)) }
        if !points.isEmpty { members.append(("points", .array(points))) }
        return .members(members)
    }

    private static func text(_ text: String?) -> JSONValue { text.map { .text($0) } ?? .null }

    private static func count(_ count: Int) -> JSONValue { .number("\(count)") }

    private static func number(_ value: Double?) -> JSONValue {
        guard let value else { return .null }
        return Int(exactly: value).map(count) ?? .number("\(value)")
    }
}
