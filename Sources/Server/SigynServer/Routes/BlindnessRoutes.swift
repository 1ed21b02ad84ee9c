import HTTPServer
import HTTPTypes
import LogModel
import LogQL
import LokiAPI
import Rules
import TenantData
import WorkScheduling

/// Tells the author of a rule which labels and fields its query would miss.
enum BlindnessRoutes {
    static let all = [Route("/sigyn/api/v1/rules/blindness", [.get, .post], .query) { try await findings($0) }]

    private static func findings(_ call: Call) async throws -> Reply {
        let queries = try call.queries()
        let text = try call.form()["query"] ?? ""
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: text) } catch { throw APIError(400, error.description) }
        let source = call.source(countsAsQueried: false)
        let probe = LineProbe(
            newest: { try await queries.probe($0, in: $1, limit: $2, origin: .openEnded, over: source, in: call.work) },
            streams: { try await queries.streams($0, in: $1, over: source) })
        var check = BlindnessCheck(probe, now: try call.ready().clock.now(), for: .preview)
        let findings = try await check.findings(of: query)
        call.trace.update { $0.query = text }
        var object = JSONObject()
        object.array("findings", findings.map(\.json))
        return .json(object.closed)
    }
}
