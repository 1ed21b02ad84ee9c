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
import SigynAPI
import TenantData
import WorkScheduling

/// Runs a search that ends in `| stats`.
enum StatsRoutes {
    static let all = [
        Route("/sigyn/api/v1/stats", [.get, .post], .query) { try await stats($0, $0.form()) }
    ]

    /// The response to `parse=true`.
    private struct ParsedSearch: APIResponse {
        let clause: StatsReport.Clause
    }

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
        statistics.warnings += warnings + call.warnings.take()
        let writer = StatsLogQL(clause, of: try QueryService.logQuery(logQL), arrays: result.arrays)
        var report = StatsReport(result, statistics, of: clause)
        report.logql = logQL
        report.clause = StatsReport.Clause(typed, of: clause)
        for (index, measure) in clause.measures.enumerated() {
            let unit = result.units[index]
            let named = ValueUnit(
                of: measure.expression, alias: clause.measures[measure.present ?? index].alias)
            var shown = StatsReport.Measure()
            shown.name = measure.name
            shown.unit = unit.rawValue
            shown.displayUnit = (unit == .number ? named : ValueUnit(unit)).rawValue
            shown.additive = measure.expression.isAdditive
            shown.logql = writer?.column(index, limit: result.limit)
            shown.earlier = measure.present
            if form["alert"] == "true" {
                let denominator = measure.expression.denominator.flatMap { writer?.text(of: $0) }
                shown.series = Nullable(wrappedValue: writer?.series(index))
                shown.denominator = Nullable(wrappedValue: denominator)
            }
            report.measures.append(shown)
        }
        let groups = result.rows.map(\.group)
        let search =
            form["searches"] == "true"
            ? RowSearch(
                typed, logQL: logQL, clause: clause.readingElements(of: result.arrays),
                rows: groups) : nil
        report.rows = result.rows.map { StatsReport.Row($0, of: clause, search) }
        return .json(try report.json())
    }

    private static func parse(_ query: String, _ call: Call) throws -> Reply {
        do {
            let (clause, typed) = try (StatsSearch(query) ?? StatsSearch(lines: query)).parsed(
                hasServiceNames: call.hasServiceNames)
            return .json(try ParsedSearch(clause: StatsReport.Clause(typed, of: clause)).json())
        } catch let error as SyntaxError { throw APIError(400, "parse error: \(error.message)") }
    }
}

extension StatsReport {
    /// Sets the members that do not depend on the text of the search.
    fileprivate init(_ result: StatsResult, _ statistics: QueryStatistics, of clause: StatsClause) {
        self.init()
        by = clause.groups.map { typed in
            var group = Group()
            group.name = typed.name
            group.field = typed.field
            group.bucket = typed.field == clause.buckets?.field
            return group
        }
        switch clause.sortColumn {
        case .group(let index): sort.name = clause.groups[index].name
        case .measure(let index): sort.name = clause.measures[index].name
        }
        sort.descending = clause.isDescending
        limit = result.limit
        step = result.step.map { Double($0) / 1e9 }
        groups = result.groupCount
        lines = result.lineCount
        warnings = Set(statistics.warnings).sorted()
        cost.seconds = statistics.seconds
        cost.lines = statistics.linesProcessed
        cost.bytes = statistics.bytesProcessed
        cost.blocks = statistics.blocksRead
        cost.evaluations = statistics.evaluations
    }
}

extension StatsReport.Clause {
    fileprivate init(_ typed: TypedClause, of clause: StatsClause) {
        self.init()
        let isImplied = typed.measures.isEmpty
        lines = typed.lines
        names = clause.measures.filter { $0.present == nil }.map(\.name)
        measures = isImplied ? names : typed.measures.map(\.text)
        groups = typed.groups
        time = typed.time
        filters = typed.filters.map(\.text)
        compares = typed.compares
        sort = typed.sort
        limit = typed.limit
        measureUses = isImplied ? [[]] : typed.measures.map(\.namedMeasures)
        filterUses = typed.filters.map(\.namedMeasures)
        withErrorRate = typed.withErrorRate?.text
    }
}

extension StatsReport.Row {
    fileprivate init(_ row: StatsResult.Row, of clause: StatsClause, _ search: RowSearch?) {
        self.init()
        by = row.group
        values = Self.finite(row.values)
        self.search = search?.text(of: row.group, bucket: row.bucket)
        if let (from, to) = row.bucket, let field = clause.buckets?.field {
            bucket = ["from": from, "to": to, "terms": "\(field)>=\(from) \(field)<\(to)"]
        }
        points = row.points.map { point -> [Double?] in
            let seconds: Double? = Double(point.start / 1_000_000) / 1e3
            return [seconds] + Self.finite(point.values)
        }
    }

    /// JSON has no infinity.
    private static func finite(_ values: [Double?]) -> [Double?] {
        values.map { $0?.isFinite == true ? $0 : nil }
    }
}
