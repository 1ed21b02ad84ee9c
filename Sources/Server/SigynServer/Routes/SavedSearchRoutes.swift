import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import TenantData
import WorkScheduling

/// The searches and dashboards that the users of a tenant share.
struct SavedSearchRoutes {
    static let all = Self(kind: .search, collection: "searches").routes + Self(kind: .dashboard, collection: "dashboards").routes

    let kind: SavedSearch.Kind
    /// Its name in the path and in a listing.
    let collection: String

    private var routes: [Route] {
        [
            Route("/sigyn/api/v1/\(collection)", [.get, .post], .admin, toChange: .rules) { call in
                call.request.method == .get ? try await list(call) : try await save(call)
            },
            Route("/sigyn/api/v1/\(collection)/*", [.delete], .admin, toChange: .rules) { try await remove($0) },
        ].auditingChanges(as: .savedSearch)
    }

    private func list(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let services = try call.ready()
        var warnings = await services.documents.follow() ? [] : ["the catalog is unavailable, so recent changes may be missing"]
        warnings += services.searches.unreadable(in: view).map { "cannot read the \(kind.noun) \($0): delete it, or save it again" }
        let mayChange = call.scope.identity.permissions.contains(.rules)
        let searches = services.searches.all(in: view).map { $0.json(isEditable: mayChange && view.mayChange($0)) }
        // A view hides what it has had no time to check.
        try Budget.check()
        return reply(.members([(collection, .array(searches)), ("warnings", .array(warnings.map { .text($0) }))]))
    }

    private func save(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let services = try await currentServices(call)
        let body = Array(call.body.readableBytesView)
        let author = call.scope.identity.author
        let search = try await services.documents.change { () throws(APIError) in try services.searches.set(body, author: author, in: view)
        }
        call.trace.update { facts in
            facts.object = search.id
            facts.queries = search.queries
        }
        return reply(search.json(isEditable: true))
    }

    private func remove(_ call: Call) async throws -> Reply {
        let view = try view(call)
        let services = try await currentServices(call)
        let id = call.name
        try await services.documents.change { () throws(APIError) in try services.searches.remove(id, in: view) }
        return Reply(.noContent)
    }

    private func view(_ call: Call) throws(APIError) -> SavedSearchView {
        let tenant = try call.tenant()
        let policy = call.scope.streams(of: tenant)
        return SavedSearchView(tenant, kind: kind, policy: policy.identifier, covers: policy.covers)
    }

    /// The limits and the checks of a change need the searches that other nodes have saved.
    private func currentServices(_ call: Call) async throws(APIError) -> Services {
        let services = try call.ready()
        guard await services.documents.follow() else { throw APIError(503, "cannot change a \(kind.noun): the catalog is unavailable\n") }
        return services
    }

    private func reply(_ json: JSONValue) -> Reply { .json(Array(json.text.utf8)) }
}
