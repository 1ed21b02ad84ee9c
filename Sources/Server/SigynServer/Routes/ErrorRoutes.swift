import APIParameters
import Documents
import HTTPServer
import HTTPTypes
import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch
import ServerConfig
import TenantData
import WorkScheduling

/// Lists the groups of errors, and resolves them.
enum ErrorRoutes {
    static let all =
        [Route("/sigyn/api/v1/errors", [.get, .post], .query) { try await list($0) }]
        + [
            Route("/sigyn/api/v1/errors/resolution", [.post, .delete], .admin, toChange: .rules) {
                try await resolve($0)
            }
        ]
        .auditingChanges(as: .resolution)

    private static let serviceBytesMax = 2048

    private static func list(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let services = try call.ready()
        let range = try DetectedLabelsParameters(form, now: services.clock.now()).range
        let offset = try number("offset", in: form, within: 0...1 << 30, standard: 0)
        let limit = try number("limit", in: form, within: 1...1000, standard: 50)
        var logQL = form["query"] ?? ""
        let hasServiceNames = !call.scope.limits.push.discoverServiceName.isEmpty
        do throws(SyntaxError) {
            if PlainSearch.isPlain(logQL) {
                logQL = try PlainSearch(parsing: logQL, hasServiceNames: hasServiceNames).logQL()
            }
        } catch { throw APIError(400, "parse error: \(error.message)") }
        let isCurrent = await services.documents.follow()
        let (listing, statistics) = try await call.queries().errors(
            of: logQL, in: range, page: offset..<offset + limit, plain: call.isPlain,
            over: call.source(), in: call.work)
        var warnings = Set(statistics.warnings).sorted()
        if !isCurrent {
            warnings.append("the catalog is unavailable, so resolutions may be missing")
        }
        let body = JSONValue.members([
            ("groups", .array(listing.groups.map(json))), ("total", .number("\(listing.total)")),
            ("warnings", .array(warnings.map { .text($0) })),
        ])
        return .json(Array(body.text.utf8))
    }

    private static func number(
        _ name: String, in form: FormValues, within range: ClosedRange<Int>, standard: Int
    ) throws(APIError) -> Int {
        guard let text = form[name] else { return standard }
        guard let number = Int(text), range.contains(number) else {
            throw APIError(
                400,
                "invalid \(name) \(GoQuote.quoted(text)): expected \(range.lowerBound) to \(range.upperBound)\n"
            )
        }
        return number
    }

    private static func json(_ group: ErrorListing.Group) -> JSONValue {
        let key = group.key
        return .members([
            ("service", .text(key.service)), ("fingerprint", .text(key.fingerprint)),
            ("title", .text(group.title)),
            ("state", .text(group.state.rawValue)), ("count", .number("\(group.count)")),
            ("trend", .array(group.trend.map { .number("\($0)") })),
            ("firstSeen", .text("\(group.span.first)")), ("lastSeen", .text("\(group.last)")),
            ("firstVersion", .text(group.span.version)),
            ("resolved", group.resolved.map { .text("\($0)") } ?? .null),
            ("term", .text(ErrorTerm(fingerprint: key.fingerprint, service: key.service).text)),
            ("example", .text(group.example)),
        ])
    }

    private static func resolve(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let tenant = try call.tenant()
        guard let term = ErrorTerm(parsing: form["group"] ?? ""),
            term.service.utf8.count <= serviceBytesMax
        else {
            throw APIError(
                400, "invalid group: expected its term, such as error:73483a9ba980823f@shop\n")
        }
        let service = Matcher(ErrorLabel.service, .equal, term.service)
        guard call.scope.streams(of: tenant).covers([service]) else {
            throw APIError(
                403,
                "cannot change an error: the credential needs a selector that has only its service_name\n"
            )
        }
        call.trace.update { $0.object = term.text }
        let services = try call.ready()
        guard await services.documents.follow() else {
            throw APIError(503, "cannot change an error: the catalog is unavailable\n")
        }
        let key = ErrorKey(service: term.service, fingerprint: term.fingerprint)
        let time = call.request.method == .post ? services.clock.now() : nil
        try await services.documents.change { () throws(APIError) in
            try services.resolutions.set(
                [key], isResolved: time != nil, at: services.clock.now(), tenant: tenant)
        }
        return Reply(.noContent)
    }
}
