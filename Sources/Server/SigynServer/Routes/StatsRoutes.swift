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
    static let all = [
        Route("/sigyn/api/v1/stats", [.get, .post], .query) { try await stats($0, $0.form()) }
    ]

    static func stats(_ call: Call, _ form: FormValues) async throws -> Reply {
        if form["parse"] == "true" { return try parse(form["query"] ?? "", call) }
        let parameters = try PatternParameters(form, now: call.ready().clock.now())
        let logQL: String
        var clause: StatsClause
        let warnings: [String]
        let typed: TypedClause
        do {
            guard let search = StatsSearch(parameters.query) else {
                throw SyntaxError(
                    .query,
                    "invalid query: expected a search that ends in `| stats`, such as `| stats count() by service`"
                )
            }
            (logQL, clause, warnings) = try search.translated(hasServiceNames: call.hasServiceNames)
            typed = try search.parsed(hasServiceNames: call.hasServiceNames).typed
        } catch let error as SyntaxError { throw APIError(400, "parse error: \(error.message)") }
        clause.timeZone = form["timezone"] ?? ""
        let queries = try call.queries()
        var (result, statistics) = try await queries.stats(
            clause, of: logQL, in: parameters.range,
            step: form["step"] == nil ? nil : parameters.step, plain: call.isPlain,
            over: call.source(), in: call.work)
        statistics.warnings += warnings
        let writer = StatsLogQL(clause, of: try QueryService.logQuery(logQL), arrays: result.arrays)
        let measures = clause.measures.enumerated().map { index, measure in
            var members: [(name: String, value: JSONValue)] = [
                ("name", .text(measure.name)), ("unit", .text(result.units[index].rawValue)),
                ("additive", .boolean(measure.expression.isAdditive)),
                ("logql", text(writer?.column(index, limit: result.limit))),
            ]
            let named = ValueUnit(
                of: measure.expression, alias: clause.measures[measure.present ?? index].alias)
            members.append(
                (
                    "displayUnit",
                    .text(
                        (result.units[index] == .number ? named : ValueUnit(result.units[index]))
                            .rawValue)
                ))
            if let present = measure.present { members.append(("earlier", count(present))) }
            if form["alert"] == "true" {
                let denominator = measure.expression.denominator.flatMap { writer?.text(of: $0) }
                members += [
                    ("series", text(writer?.series(index))), ("denominator", text(denominator)),
                ]
            }
            return JSONValue.members(members)
        }
        let groups = result.rows.map(\.group)
        let search =
            form["searches"] == "true"
            ? RowSearch(
                typed, logQL: logQL, clause: clause.readingElements(of: result.arrays),
                rows: groups) : nil
        return .json(
            Array(
                json(
                    result, statistics, of: clause, typed, search, logQL: logQL, measures: measures
                ).text.utf8))
    }

    private static func parse(_ query: String, _ call: Call) throws(APIError) -> Reply {
        do throws(SyntaxError) {
            let (clause, typed) = try (StatsSearch(query) ?? StatsSearch(lines: query)).parsed(
                hasServiceNames: call.hasServiceNames)
            return .json(Array(JSONValue.members([("clause", json(typed, of: clause))]).text.utf8))
        } catch { throw APIError(400, "parse error: \(error.message)") }
    }

    private static func json(_ typed: TypedClause, of clause: StatsClause) -> JSONValue {
        func list(_ texts: [String]) -> JSONValue { .array(texts.map { .text($0) }) }
        func uses(_ all: [TypedExpression]) -> JSONValue {
            .array(all.map { .array($0.namedMeasures.map(count)) })
        }
        let names = clause.measures.filter { $0.present == nil }.map(\.name)
        let isImplied = typed.measures.isEmpty
        return .members([
            ("lines", .text(typed.lines)),
            ("measures", list(isImplied ? names : typed.measures.map(\.text))),
            ("names", list(names)),
            ("groups", list(typed.groups)), ("time", .text(typed.time)),
            ("filters", list(typed.filters.map(\.text))),
            ("compares", list(typed.compares)), ("sort", .text(typed.sort)),
            ("limit", .text(typed.limit)),
            ("measureUses", isImplied ? .array([.array([])]) : uses(typed.measures)),
            ("filterUses", uses(typed.filters)),
            ("withErrorRate", text(typed.withErrorRate?.text)),
        ])
    }

    private static func json(
        _ result: StatsResult, _ statistics: QueryStatistics, of clause: StatsClause,
        _ typed: TypedClause, _ search: RowSearch?,
        logQL: String, measures: [JSONValue]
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
            var members: [(name: String, value: JSONValue)] = [
                ("name", .text(group.name)), ("field", .text(group.field)),
            ]
            if group.field == clause.buckets?.field { members.append(("bucket", .boolean(true))) }
            return JSONValue.members(members)
        }
        let step: JSONValue = result.step.map { number(Double($0) / 1e9) } ?? .null
        return .members([
            ("logql", .text(logQL)), ("by", .array(by)), ("measures", .array(measures)),
            ("clause", json(typed, of: clause)),
            (
                "sort",
                .members([("name", .text(sorted)), ("descending", .boolean(clause.isDescending))])
            ),
            ("limit", count(result.limit)), ("step", step),
            ("rows", .array(result.rows.map { json($0, of: clause, search) })),
            ("groups", count(result.groupCount)), ("lines", count(result.lineCount)),
            ("warnings", .array(Set(statistics.warnings).sorted().map { .text($0) })),
            ("cost", cost),
        ])
    }

    private static func json(_ row: StatsResult.Row, of clause: StatsClause, _ search: RowSearch?)
        -> JSONValue
    {
        var members: [(name: String, value: JSONValue)] = [
            ("by", .array(row.group.map { .text($0) })), ("values", .array(row.values.map(number))),
        ]
        if let search {
            members.append(("search", .text(search.text(of: row.group, bucket: row.bucket))))
        }
        if let (from, to) = row.bucket, let field = clause.buckets?.field {
            let terms = "\(field)>=\(from) \(field)<\(to)"
            members.append(
                (
                    "bucket",
                    .members([("from", .text(from)), ("to", .text(to)), ("terms", .text(terms))])
                ))
        }
        let points = row.points.map {
            JSONValue.array([number(Double($0.start / 1_000_000) / 1e3)] + $0.values.map(number))
        }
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
