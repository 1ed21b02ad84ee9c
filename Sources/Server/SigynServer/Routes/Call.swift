import HTTPServer
import LogModel
import LogScan
import LokiAPI
import NIOCore
import Ruler
import ServerConfig
import TenantData
import WorkScheduling

/// What a route has to answer with: the request, and the server around it.
struct Call: Sendable {
    let gate: Gate
    /// What stood for each `*` in the route's path, percent-decoded.
    let names: [String]
    let account: RequestAccount
    /// There from the moment the store is open.
    let services: Services?
    let work: Work
    /// Empty where the route's class takes none.
    let body: ByteBuffer
    let warnings = ResponseWarnings()

    var request: RouteRequest { gate.request }
    var server: ServerContext { gate.server }
    var trace: QueryTrace { account.trace }
    var scope: AccessScope { trace.scope }

    /// At least one; empty only for routes that need none.
    var tenants: [String] { scope.tenants }

    /// The last of the names; "" where the route has none.
    var name: String { names.last ?? "" }

    /// - Throws: ``APIError`` 503 while the store is not open.
    func ready() throws(APIError) -> Services {
        guard let services else { throw APIError(503, "the server is starting") }
        return services
    }

    /// Returns the tenants' data for a route that does not report a query's warnings itself; known gaps are added to its response.
    func data(for demand: RowDemand, in time: TimeRange, isLabelled: Bool = true, countsAsQueried: Bool = false) async throws(APIError)
        -> QueryData
    {
        trace.update { $0.range = $0.range ?? time }
        let data = try await ready().source.data(
            in: scope, for: demand, isLabelled: isLabelled, countsAsQueried: countsAsQueried, warningsIn: time)
        warnings.add(data.tenants.flatMap(\.warnings))
        return data
    }

    /// The tenant of a request that may name only one.
    func tenant() throws(APIError) -> String {
        guard tenants.count == 1 else { throw APIError(400, "multiple org IDs present\n") }
        return tenants[0]
    }

    /// The client wants no short-cuts and no caches: what is right whatever they do.
    var isPlain: Bool { request.header("X-Sigyn-Plain") == "1" }

    /// The query only accompanies another, as the web UI's histogram does, so it does not count as a use of its streams.
    private var isIncidental: Bool { request.header("X-Sigyn-Incidental") == "1" }

    /// - Throws: ``APIError`` 400 where several tenants are named.
    func tenantLimits() throws(APIError) -> TenantLimits { server.tenants.limits(of: try tenant()) }

    /// ``data(for:in:isLabelled:countsAsQueried:)`` for a query, which takes it when it is about to run.
    func source(in time: TimeRange, isLabelled: Bool = true) -> QueryService.Source {
        { demand async throws(APIError) in
            QueryService.Input(try await data(for: demand, in: time, isLabelled: isLabelled, countsAsQueried: true))
        }
    }

    /// The same for a query that reports known gaps itself.
    ///
    /// - Parameter other: a scope that is derived from the request's.
    func source(in other: AccessScope? = nil, isLabelled: Bool = true, takesParts: Bool = false, countsAsQueried: Bool = true)
        -> QueryService.Source
    {
        { demand async throws(APIError) in
            let data = try await ready().source.data(
                in: other ?? scope, for: demand, isLabelled: isLabelled, takesParts: takesParts,
                countsAsQueried: countsAsQueried && !isIncidental)
            return QueryService.Input(data)
        }
    }

    /// Runs queries within the limits of the scope.
    func queries() throws(APIError) -> QueryService { try ready().queries(for: trace) }

    /// For a response that goes on after the handler has returned.
    func watch() -> AccessWatch { AccessWatch(gate, trace: trace) }

    /// The rules and silences of a tenant that the caller may see.
    func ruleView(_ tenant: String) -> RuleView {
        let seesAll = scope.seesAll(of: tenant)
        var view = RuleView(tenant, restriction: seesAll ? nil : scope.grant(of: tenant))
        view.showsServer = seesAll && scope.mayReadAuditLog
        view.author = scope.identity.author
        return view
    }

    /// Parameters of URL and form; a form's come first, as in Go's ParseForm.
    func form() throws -> FormValues {
        try reserveParameters(request.query.utf8)
        if request.hasForm { try reserveParameters(body.readableBytesView) }
        let form = try FormValues(query: request.query, body: request.hasForm ? Array(body.readableBytesView) : nil)
        account.describe(form)
        return form
    }

    /// For a copy, the decoded values, and their pairs.
    private func reserveParameters(_ encoded: some Collection<UInt8>) throws {
        try work.budget.memory.reserve(2 * encoded.count + 64 * encoded.count(where: { $0 == UInt8(ascii: "&") }))
    }
}

extension Work: ReplyWork {}

extension FormValues {
    func number(_ name: String, within range: ClosedRange<Int>, default value: Int) throws(APIError) -> Int {
        guard let text = self[name] else { return value }
        guard let number = Int(text), range.contains(number) else {
            let expected = "a number from \(range.lowerBound) to \(range.upperBound)"
            throw APIError(400, "invalid \(name) \(GoQuote.quoted(text)): expected \(expected)\n")
        }
        return number
    }
}
