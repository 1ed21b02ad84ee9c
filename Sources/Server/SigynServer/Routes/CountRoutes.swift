import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LogQL
import LokiAPI
import PlainSearch
import TenantData
import WorkScheduling

/// Counts a log query's lines for the web UI. It writes a query, which another route then runs.
enum CountRoutes {
    static let all = [
        Route("/sigyn/api/v1/counts", [.get, .post], .query) { try await counts($0) }
    ]

    private static let defaultWindow = 3600 * Int64.nanosecondsPerSecond
    private static let defaultLimit = 10

    private static func counts(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let counts = try lineCounts(form)
        let limit = try number("limit", in: form).map(Int.init(clamping:))
        let query: String
        switch form["kind"] ?? "total" {
        case "total": query = counts.total
        case "bars": query = counts.bars
        case "top": query = counts.top(limit ?? defaultLimit)
        case "distinct": query = counts.distinct
        case "stats":
            let search = counts.stats(isListed: form["others"] != "true", limit: limit)
            return try await StatsRoutes.stats(call, forwarding(form, with: search))
        case let other:
            throw APIError(
                400,
                "invalid kind \(GoQuote.quoted(other)): expected total, bars, top, distinct or stats"
            )
        }
        let forwarded = forwarding(form, with: query)
        if form["step"] == nil { return try await QueryRoutes.instant(call, forwarded) }
        return try await QueryRoutes.range(call, forwarded)
    }

    /// Only validated parts reach the query, because the audit log records `query` alone.
    private static func lineCounts(_ form: FormValues) throws -> LineCounts {
        guard let parsers = FieldParsers(rawValue: form["parsers"] ?? "none") else {
            throw APIError(400, "invalid parsers: expected none, structured or any")
        }
        let query = try QueryService.logQuery(form["query"] ?? "")
        let stages = try number("stages", in: form).map(Int.init(clamping:)) ?? query.stages.count
        do {
            let field = try LineCounts.Field(
                name: form["field"] ?? LineCounts.levelField, parsers: parsers,
                values: form.all("value"))
            return try LineCounts(
                of: query.prefix(stages: stages), by: field,
                window: try number("window", in: form) ?? defaultWindow,
                offset: try number("offset", in: form) ?? 0)
        } catch let error as SyntaxError { throw APIError(400, error.message) }
    }

    static func number(_ name: String, in form: FormValues) throws(APIError) -> Int64? {
        guard let text = form[name] else { return nil }
        guard let number = Int64(text), number >= 0 else {
            throw APIError(
                400, "invalid \(name) \(GoQuote.quoted(text)): expected a non-negative integer")
        }
        return number
    }

    private static func forwarding(_ form: FormValues, with query: String) -> FormValues {
        var forwarded = FormValues()
        forwarded.append("query", query)
        for name in ["start", "end", "since", "step", "time", "timezone"] {
            if let value = form[name] { forwarded.append(name, value) }
        }
        return forwarded
    }
}
