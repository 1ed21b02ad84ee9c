import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LogQL
import LokiAPI
import ServerConfig
import TenantData
import WorkScheduling

/// Queries and their text.
enum QueryRoutes {
    static let all = [
        Route("/loki/api/v1/query_range", [.get, .post], .query) { try await range($0, $0.form()) },
        Route("/loki/api/v1/query", [.get, .post], .query) { try await instant($0, $0.form()) },
        Route("/loki/api/v1/format_query", [.get, .post], .query, .open) { try format($0) },
        Route("/prometheus/api/v1/query", [.get, .post], .query) { try await currentValues($0) },
    ]

    private static func mode(_ call: Call) -> QueryService.Mode {
        QueryService.Mode(
            isPlain: call.isPlain, explains: call.request.header(QueryAnswer.explainHeader) == "1",
            takesParts: QueryTags(call.request.header(QueryTags.header)).isDrilldown)
    }

    /// Keeps a query that the client has split from reading more than the whole one may.
    private static func checkWholeQuery(of part: String, _ call: Call) async throws {
        let bytesMax = call.scope.limits.maxQueryBytesRead
        guard bytesMax > 0, let header = call.request.header(SplitQuery.header) else { return }
        let source = call.source(takesParts: mode(call).takesParts, countsAsQueried: false)
        try await SplitQuery(header, part: part)?.check(bytesMax: bytesMax, over: source)
    }

    static func range(_ call: Call, _ form: FormValues) async throws -> Reply {
        let services = try call.ready()
        let parameters = try RangeQueryParameters(form, now: services.clock.now())
        try await checkWholeQuery(of: parameters.query, call)
        let flags = EncodingFlags(call.request.header(EncodingFlags.header))
        let mode = mode(call)
        let source = call.source(takesParts: mode.takesParts)
        return .pieces(try await call.queries().range(parameters, flags: flags, mode: mode, over: source, in: call.work))
    }

    static func instant(_ call: Call, _ form: FormValues) async throws -> Reply {
        let services = try call.ready()
        let parameters = try InstantQueryParameters(form, now: services.clock.now())
        try await checkWholeQuery(of: parameters.query, call)
        let mode = mode(call)
        let source = call.source(takesParts: mode.takesParts)
        return .pieces(try await call.queries().instant(parameters, mode: mode, over: source, in: call.work))
    }

    /// Returns the samples of the last five minutes of the series with one name, as Prometheus does for a query that is only a name.
    private static func currentValues(_ call: Call) async throws -> Reply {
        var parameters = try InstantQueryParameters(try call.form(), now: call.ready().clock.now())
        let isName = parameters.query.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_:".contains($0)) }
        guard isName, parameters.query.first?.isNumber == false else {
            throw APIError(400, "invalid query: expected the name of a series; for anything else, send LogQL to /loki/api/v1/query")
        }
        // logship stores a sample of CloudWatch only when it has settled, which takes longer than five minutes.
        let window = parameters.query.hasPrefix("aws_") ? "15m" : "5m"
        parameters.query = #"last_over_time({__metric__="\#(parameters.query)"} | logfmt | unwrap value [\#(window)])"#
        return .pieces(try await call.queries().instant(parameters, mode: mode(call), over: call.source(), in: call.work))
    }

    private static func format(_ call: Call) throws -> Reply {
        let text = try call.form()["query"] ?? ""
        do throws(SyntaxError) { return .json(FormatQueryResponse.success(try Query(parsing: text).prettyPrinted())) } catch {
            return .json(FormatQueryResponse.failure(error.description), .badRequest)
        }
    }
}
