import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Ruler
import Rules
import TenantData
import WorkScheduling

/// The incidents of the rule groups with `incidents: true`.
enum IncidentRoutes {
    static let all = [
        Route("/sigyn/api/v1/incidents", [.get], .query) { try await list($0) },
        Route("/sigyn/api/v1/incidents/*", [.get], .query) { try await incident($0) },
    ]

    private static func list(_ call: Call) async throws -> Reply {
        var report = try await report(call)
        let body = try await report.listJSON()
        // A view hides what it has had no time to check.
        try Budget.check()
        return .json(body)
    }

    private static func incident(_ call: Call) async throws -> Reply {
        let id = call.name
        let withCause = try call.form()["cause"] != "false"
        var report = try await report(call)
        let body = try await report.json(id: id, withCause: withCause)
        try Budget.check()
        guard let body else { throw APIError(404, "cannot find the incident\n") }
        return .json(body)
    }

    private static func report(_ call: Call) async throws -> IncidentReport {
        let view = try AlertPageRoutes.view(call)
        let services = try call.ready()
        await services.documents.follow()
        let logs = CauseQueries(access: .reader(try call.queries(), call.source(), call.work))
        return IncidentReport(
            services.ruler.visibleGroups(view), logs: logs, at: services.clock.now())
    }
}
