import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import SigynAPI
import TenantData
import WorkScheduling

/// Deleting entries: asked for, listed, cancelled.
enum DeleteRoutes {
    static let all = [
        Route("/loki/api/v1/delete", [.get, .post, .put, .delete], .admin) { try await answer($0) },
        Route("/sigyn/api/v1/delete", [.post], .admin) { try await createExactly($0) },
        Route("/sigyn/api/v1/delete/count", [.get, .post], .query) { try await count($0) },
    ].auditingChanges(as: .delete)

    private static let idHeader = HTTPField.Name("X-Delete-Request-Id")!

    static func enabled(_ call: Call) throws(APIError) -> (services: Services, tenant: String) {
        let services = try call.ready()
        // The words of a Loki that keeps everything, which clients know.
        guard services.config.deletes.enabled else { throw APIError(400, "Retention is not enabled") }
        let tenant = try call.tenant()
        guard call.scope.limits.deletionMode != "disabled" else {
            throw APIError(403, "deletion is not available for this tenant (limits.deletion_mode)\n")
        }
        return (services, tenant)
    }

    private static func create(_ requested: DeleteParameters, _ call: Call, _ services: Services, tenant: String) async throws -> Reply {
        try services.requireActive(to: "delete lines")
        let parameters = try requested.limited(to: call.scope, tenant: tenant, now: services.clock.now())
        let id = try await services.deletes.create(parameters, tenant: tenant)
        call.trace.update { facts in
            facts.query = parameters.query
            facts.range = TimeRange(start: parameters.start, end: parameters.end.saturatingAdd(1))
            facts.object = id
        }
        return Reply(.noContent, headers: [idHeader: id])
    }

    private static func createExactly(_ call: Call) async throws -> Reply {
        let (services, tenant) = try enabled(call)
        // Pushes may be so far ahead.
        let newest = services.clock.now().saturatingAdd(call.scope.limits.push.creationGracePeriod)
        return try await create(try DeleteParameters(exact: try call.form(), newest: newest), call, services, tenant: tenant)
    }

    private static func count(_ call: Call) async throws -> Reply {
        _ = try enabled(call)
        let parameters = try DeleteParameters(exact: try call.form(), newest: .max)
        let source: QueryService.Source = { demand async throws(APIError) in
            var data = try await call.ready().source.data(in: call.scope.forAdministration, for: demand, countsAsQueried: false)
            // Counts would let a reader guess the text. An administrator can cancel its redaction anyway.
            if call.scope.identity.permissions.contains(.admin) { data.removeMasks() }
            return QueryService.Input(data)
        }
        return .json(try await call.queries().count(parameters, over: source, in: call.work).json())
    }

    private static func answer(_ call: Call) async throws -> Reply {
        let (services, tenant) = try enabled(call)
        if [.get, .delete].contains(call.request.method) {
            // While the catalog is unavailable, the list is the last known one.
            do { try await services.readCatalog() } catch { if call.request.method == .delete { throw error } }
        }
        let policy = call.scope.streams(of: tenant)
        switch call.request.method {
        case .get:
            let requests = services.deletes.list(tenant, within: policy)
            return Reply(.ok, contentType: DeleteResponses.contentType, body: .bytes(DeleteResponses.list(requests)))
        case .delete:
            try await services.deletes.cancel(try DeleteCancelParameters(try call.form()), tenant: tenant, within: policy)
            return Reply(.noContent)
        default: return try await create(try DeleteParameters(try call.form(), now: services.clock.now()), call, services, tenant: tenant)
        }
    }
}
