import Delivery
import Documents
import HTTPServer
import HTTPTypes
import LogCatalog
import LogModel
import LokiAPI
import NIOCore
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// Takes the reports of agents, and lists them.
enum AgentRoutes {
    static let all = [
        Route(AgentReport.path, [.put], .push, .anyTenants, needs: .push) { try report($0) },
        Route("/sigyn/api/v1/agents", [.get], .status, .anyTenants, needs: .read) {
            try await list($0)
        },
        Route("/sigyn/api/v1/agents/*", [.delete], .admin, .anyTenants, needs: .admin) {
            try await forget($0)
        },
    ]

    private static func report(_ call: Call) throws -> Reply {
        let senders = try call.ready().senders
        guard call.body.readableBytes <= AgentReport.bytesMax else {
            throw APIError(413, "invalid report: expected at most \(AgentReport.bytesMax) bytes\n")
        }
        let report: AgentReport
        do throws(FormatError) {
            report = try AgentReport(JSONValue(parsing: Array(call.body.readableBytesView)))
        } catch { throw APIError(400, "invalid report: \(error)\n") }
        try senders.agents.accept(
            report, tenant: tenant(of: call), credential: call.scope.identity.name)
        return Reply(.accepted)
    }

    /// An agent whose stages choose the tenants names none.
    private static func tenant(of call: Call) throws(APIError) -> String {
        if !call.tenants.isEmpty { return try call.tenant() }
        let standard = TenantHeader.withoutAuthentication
        guard case .only(let own) = call.scope.identity.tenants, !own.contains(standard) else {
            return standard
        }
        guard call.server.loaded.config.authEnabled, let first = own.first else {
            throw APIError(403, "the credential lacks the tenant `\(standard)`\n")
        }
        return first
    }

    private static func list(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        if await !services.documents.follow() {
            call.warnings.add(["cannot read the catalog, so the list may be outdated"])
        }
        // Paths and errors belong to no stream.
        let visible = services.senders.agents.statuses.filter {
            (call.tenants.isEmpty || call.tenants.contains($0.key.tenant))
                && call.scope.seesAll(of: $0.key.tenant)
        }
        let sorted = visible.sorted {
            ($0.record.report.host, $0.key.id) < ($1.record.report.host, $1.key.id)
        }
        var object = JSONObject()
        object.objects("agents", sorted) { agent, row in
            let report = agent.record.report
            row.string("tenant", agent.key.tenant)
            row.string("id", report.id)
            row.string("host", report.host)
            row.string("version", report.version)
            row.string("state", agent.state.rawValue)
            row.time("lastReport", agent.record.receivedAt)
            row.string("problem", agent.problem ?? report.error)
            row.array("sources", report.sources.map { Array($0.json.text.utf8) })
        }
        object.strings("warnings", call.warnings.take())
        return .json(object.closed)
    }

    private static func forget(_ call: Call) async throws -> Reply {
        let agents = try call.ready().senders.agents
        let key = DocumentKey(try tenant(of: call), call.name)
        guard call.scope.seesAll(of: key.tenant) else {
            throw APIError(403, "forgetting an agent needs access to all of its tenant\n")
        }
        switch await Blocking.run({ () throws(CatalogError) in try agents.forget(key) }) {
        case .success(true): return Reply(.noContent)
        case .success(false): throw APIError(404, "unknown agent \(GoQuote.quoted(key.id))\n")
        case .failure(let error): throw APIError(503, "cannot forget the agent: \(error)\n")
        }
    }
}
