import APIParameters
import Documents
import ErrorResponses
import HTTPServer
import HTTPTypes
import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI
import PlainSearch
import Ruler
import Rules
import ServerConfig
import SigynAPI
import TenantData
import WorkScheduling

/// Lists and describes the groups of errors, and resolves and mutes them.
enum ErrorRoutes {
    static let all =
        reading + [resolution, seen].auditingChanges(as: .resolution)
        + [mute].auditingChanges(as: .silence)

    private static let reading = [
        Route("/sigyn/api/v1/errors", [.get, .post], .query) { try await list($0) },
        Route("/sigyn/api/v1/errors/group", [.get], .query) { try await details($0) },
        Route("/sigyn/api/v1/errors/occurrence", [.get], .query) { try await occurrence($0) },
    ]

    private static let resolution = Route(
        "/sigyn/api/v1/errors/resolution", [.post, .delete], .admin, toChange: .rules
    ) { call in
        let services = try call.ready()
        return try await change(call) { (keys, isSet, view) throws(APIError) in
            try services.resolutions.set(
                keys, isResolved: isSet, at: services.clock.now(), tenant: view.tenant)
        }
    }

    /// Any reader may look at an error.
    private static let seen = Route("/sigyn/api/v1/errors/seen", [.post, .delete], .admin) { call in
        let services = try call.ready()
        return try await change(call) { (keys, isSet, view) throws(APIError) in
            try services.errorViews.set(
                keys, isSeen: isSet, at: services.clock.now(), tenant: view.tenant)
        }
    }

    private static let mute = Route(
        "/sigyn/api/v1/errors/mute", [.post, .delete], .admin, toChange: .rules
    ) { call in
        guard call.server.loaded.config.ruler.enableAPI else { throw APIError.pageNotFound }
        let silences = try call.ready().ruler.silences
        let author = call.scope.identity.author
        return try await change(call) { (keys, isSet, view) throws(APIError) in
            guard isSet else { return try silences.unmute(keys, in: view) }
            try silences.mute(keys, by: author, in: view)
        }
    }

    private static let serviceBytesMax = 2048
    private static let groupsMax = 1000

    private static func list(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let services = try call.ready()
        let range = try DetectedLabelsParameters(form, now: services.clock.now()).range
        let offset = try form.number("offset", within: 0...1 << 30, default: 0)
        let limit = try form.number("limit", within: 1...groupsMax, default: 50)
        let filter = try choice("state", in: form, standard: ErrorListing.Filter.all)
        let order = try choice("sort", in: form, standard: ErrorListing.Order.state)
        let includesEarlier = form["earlier"] == "true"
        var logQL = form["query"] ?? ""
        let hasServiceNames = !call.scope.limits.push.discoverServiceName.isEmpty
        do throws(SyntaxError) {
            if PlainSearch.isPlain(logQL) {
                logQL = try PlainSearch(parsing: logQL, hasServiceNames: hasServiceNames).logQL()
            }
        } catch { throw APIError(400, "parse error: \(error.message)") }
        let query = try QueryService.logQuery(logQL)
        let lines = try call.queries().checkScan(
            query, text: logQL, in: range, plain: call.isPlain, origin: .request)
        let (listing, warnings) = try await find(
            call, among: lines, isIndexed: query.stages.isEmpty
        ) {
            (triage) async throws(QueryError) -> ErrorListing? in
            try await ErrorListing(
                of: lines.request, filter: filter, order: order, page: offset..<offset + limit,
                includesEarlier: includesEarlier, triage)
        }
        return .json(try ErrorList(listing, filter: filter, warnings: warnings).json())
    }

    private static func details(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let hasRange = ["start", "end", "since"].contains { form[$0] != nil }
        let (key, lines) = try group(in: form, of: call, origin: hasRange ? .request : .openEnded)
        let range = hasRange ? lines.request.time : nil
        let limit = call.scope.limits.maxQueryLength
        let (details, warnings) = try await find(call, among: lines) {
            (triage) async throws(QueryError) in
            try await ErrorDetails.read(key, in: range, lengthLimit: limit, triage)
        }
        return .json(try ErrorGroupReport(details, warnings: warnings).json())
    }

    private static func occurrence(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let (key, lines) = try group(in: form, of: call, origin: .openEnded)
        guard let cursor = ErrorOccurrence.Cursor(parsing: form["at"] ?? "newest") else {
            throw APIError(400, "invalid at: expected newest, oldest, a cursor or nanoseconds\n")
        }
        let (found, warnings) = try await find(call, among: lines) {
            (triage) async throws(QueryError) in
            try await ErrorOccurrence.read(key, at: cursor, triage)
        }
        let entry = found.line.entry
        var object = JSONObject()
        found.write(to: &object)
        object.strings(
            "secrets", TextMask.presets(in: entry.line, metadata: entry.structuredMetadata))
        object.strings("warnings", warnings)
        return .json(object.closed)
    }

    private static func group(
        in form: FormValues, of call: Call, origin: QueryOrigin
    ) throws -> (ErrorKey, CheckedQuery<LogQueryRequest>) {
        let key = try key(of: form["group"] ?? "")
        let range = try DetectedLabelsParameters(form, now: call.ready().clock.now()).range
        call.trace.update { $0.query = key.query.description }
        let lines = try call.queries().checkScan(
            key.query, in: range, plain: call.isPlain, origin: origin)
        return (key, lines)
    }

    /// - Parameter read: returns nil if there is no such error.
    private static func find<Found: Sendable>(
        _ call: Call, among lines: CheckedQuery<LogQueryRequest>, isIndexed: Bool = true,
        _ read: @escaping @Sendable (ErrorTriage) async throws(QueryError) -> Found?
    ) async throws -> (Found, warnings: [String]) {
        let isCurrent = try await call.ready().documents.follow()
        let (found, statistics) = try await call.errors(among: lines, isIndexed: isIndexed, read)
        var warnings = Set(statistics.warnings + call.warnings.take()).sorted()
        guard let found else {
            let reasons = ["no stored line has this error"] + warnings
            throw APIError(404, reasons.joined(separator: "; ") + "\n")
        }
        if !isCurrent {
            warnings.append("the catalog is unavailable, so resolutions may be missing")
        }
        return (found, warnings)
    }

    private static func choice<Choice: RawRepresentable<String> & CaseIterable>(
        _ name: String, in form: FormValues, standard: Choice
    ) throws(APIError) -> Choice {
        guard let text = form[name] else { return standard }
        if let choice = Choice(rawValue: text) { return choice }
        let choices = Choice.allCases.map(\.rawValue).joined(separator: ", ")
        throw APIError(400, "invalid \(name) \(GoQuote.quoted(text)): expected one of \(choices)\n")
    }

    private static func key(of text: String) throws(APIError) -> ErrorKey {
        if let term = ErrorTerm(parsing: text), term.service.utf8.count <= serviceBytesMax {
            let key = ErrorKey(
                service: term.service, fingerprint: term.fingerprint, variant: term.variant)
            if !key.fingerprint.isEmpty || key.family != nil { return key }
        }
        throw APIError(
            400, "invalid group: expected its term, such as error:73483a9ba980823f@shop\n")
    }

    private static func change(
        _ call: Call,
        _ apply: @escaping @Sendable ([ErrorKey], _ isSet: Bool, RuleView) throws(APIError) -> Void
    ) async throws -> Reply {
        let form = try call.form()
        let view = call.ruleView(try call.tenant())
        let terms = form.all("group")
        guard (1...groupsMax).contains(terms.count) else {
            throw APIError(400, "invalid group: expected 1 to \(groupsMax) terms\n")
        }
        guard [nil, "true", "false"].contains(form["undo"]) else {
            throw APIError(400, "invalid undo: expected true or false\n")
        }
        let keys = try terms.map(key)
        let streams = call.scope.streams(of: view.tenant)
        guard keys.allSatisfy({ streams.covers($0.query.matchers) }) else {
            throw APIError(
                403,
                "cannot change an error: the credential needs a selector that has only its service_name\n"
            )
        }
        let isUndo = form["undo"] == "true"
        call.trace.update { $0.object = (isUndo ? "undo " : "") + terms.joined(separator: " ") }
        let documents = try call.ready().documents
        guard await documents.follow() else {
            throw APIError(503, "cannot change an error: the catalog is unavailable\n")
        }
        let isSet = call.request.method == .post && !isUndo
        try await documents.change { () throws(APIError) in try apply(keys, isSet, view) }
        return Reply(.noContent)
    }
}

extension Call {
    /// Reads groups of errors with the mutes and views of the request's tenants.
    func errors<Result: Sendable>(
        among lines: CheckedQuery<LogQueryRequest>, isIndexed: Bool, countsAsQueried: Bool = true,
        _ read: @escaping @Sendable (ErrorTriage) async throws(QueryError) -> Result
    ) async throws -> (Result, QueryStatistics) {
        let services = try ready()
        let tests = tenants.map { services.ruler.silences.muteTest(in: ruleView($0)) }
        return try await queries().errors(
            among: lines, isIndexed: isIndexed, isMuted: { key in tests.allSatisfy { $0(key) } },
            views: tenants.count == 1 ? services.errorViews.all(of: tenants[0]) : nil,
            over: source(countsAsQueried: countsAsQueried), in: work, read)
    }
}
