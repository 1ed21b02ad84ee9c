import APIParameters
import HTTPServer
import HTTPTypes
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

/// Turns a plain search into LogQL, for the web UI and logq, and explains an empty result.
enum PlainSearchRoutes {
    static let all = [Route("/sigyn/api/v1/translate", [.get, .post], .query) { try await translate($0) }]

    private static func translate(_ call: Call) async throws -> Reply {
        let form = try call.form()
        let id = form["id"] ?? ""
        let hasServiceNames = call.hasServiceNames
        let other = try form["overlap"].map { try QueryService.logQuery($0) }
        if !id.isEmpty { call.trace.update { $0.query = id } }
        do {
            var edited = SearchText(form["query"] ?? "", hasServiceNames: hasServiceNames)
            for edit in try SearchEdit.list(parsing: form["edits"] ?? "[]") { try edited.apply(edit) }
            let stats = id.isEmpty && form["describe"] == "true" ? StatsSearch(edited.text) : nil
            let text = stats?.lines ?? edited.text
            var search: PlainSearch?
            if !id.isEmpty {
                search = PlainSearch(id: id, hasServiceNames: hasServiceNames)
            } else if PlainSearch.isPlain(text) {
                search = try PlainSearch(parsing: text, hasServiceNames: hasServiceNames)
            }
            let query = try search?.logQL(extracting: (form["fields"] ?? "").split(separator: ",").map(String.init)) ?? text
            var response = Translation(of: search, query: query)
            if form["edits"] != nil { response.text = edited.text }
            let sort = form["sort"].map { SortKey(name: PlainSearch.fieldName($0), isDescending: form["descending"] == "true") }
            do throws(SyntaxError) {
                if form["describe"] == "true" { try response.describe(search, lines: text, hasStats: stats != nil, sort: sort) }
                if let other { response.overlaps = try Query(typed: query).logQueries.map { Translation.Overlap(of: $0, with: other) } }
            } catch { throw APIError(400, error.description) }
            if let step = try CountRoutes.number("step", in: form) {
                response.query = Query.fillingVariables(
                    in: query, step: step, range: try CountRoutes.number("range", in: form) ?? step,
                    offset: try CountRoutes.number("offset", in: form) ?? 0)
            }
            if form["diagnose"] == "true" {
                let now = try call.ready().clock.now()
                let range = try DetectedLabelsParameters(form, now: now).range
                let diagnosis = EmptyResultDiagnosis(logs: CallLogs(call: call, now: now), range: range, now: now)
                let found = try await diagnose(search, text, hasServiceNames: hasServiceNames, diagnosis)
                response.diagnosis = SearchDiagnosis(
                    cause: found.cause.rawValue, message: found.message, term: found.term, suggestions: found.suggestions,
                    range: found.range)
            }
            return .json(try response.json())
        } catch let error as SyntaxError { throw APIError(400, "parse error: \(error.message)") }
    }

    private static func diagnose(_ search: PlainSearch?, _ logQL: String, hasServiceNames: Bool, _ diagnosis: EmptyResultDiagnosis)
        async throws -> EmptyResult
    {
        if let search { return try await diagnosis.diagnose(search) }
        guard case .log(let query) = try Query(parsing: logQL) else {
            throw APIError(400, "invalid query: `diagnose` expects a plain search or a log query")
        }
        return try await diagnosis.diagnose(query, all: try PlainSearch(parsing: "", hasServiceNames: hasServiceNames).logQL())
    }
}

/// The logs that a request may read.
private struct CallLogs: SearchedLogs {
    let call: Call
    let now: Timestamp

    func newestLines(_ query: String, in range: TimeRange, limit: Int) async throws -> [ResultStream] {
        let queries = try call.queries()
        var request = LogQueryRequest(query: try QueryService.logQuery(query), time: range, limit: limit)
        request.acceptsAnyOfLastTime = true
        let isCheap = request.query.stages.isEmpty && limit == 1
        let checked = try queries.check(request, text: query, isPaged: true, origin: isCheap ? .openEnded : .request)
        return try await queries.lines(checked, over: call.source(countsAsQueried: false), in: call.work)
    }

    func streamLabels(valuesOf name: String?, in range: TimeRange) async throws -> [String] {
        var found = DistinctLabels(name.map { .values(of: $0) } ?? .names)
        let data = try await call.data(for: RowDemand([], in: range.wholeDays, .streams), in: range)
        try data.snapshot.collectLabels(into: &found, matching: nil, in: range.wholeDays)
        return (0..<found.texts.count).map(found.texts.string)
    }
}
