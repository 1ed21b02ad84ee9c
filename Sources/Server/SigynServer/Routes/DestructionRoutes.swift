import HTTPServer
import HTTPTypes
import LogModel
import LogRetention
import LokiAPI
import Rules
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// Lists the pending destruction that the caller may see.
enum DestructionRoutes {
    static let all = [
        Route("/sigyn/api/v1/pending_destruction", [.get], .admin, .anyTenants) {
            try await list($0)
        }
    ]

    private static let rowsMax = 1000

    private static func list(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        let scope = call.scope
        var warnings: [String] = []
        do { try await services.readCatalog() } catch {
            warnings.append("cannot read the catalog, so the list may be outdated")
        }
        let all = await Blocking.run { services.destruction.refresh(services.deletes) }.get()
        let queries = visibleQueries(of: Set(all.map(\.tenant)), services.deletes, scope)
        let visible = all.filter { item in
            // The defaults, the audit log and the retention of series belong to the whole server.
            if item.tenant.isEmpty || !RetentionPolicy.isWithinSizeLimit(item.tenant) {
                return scope.mayReadAuditLog
                    && (scope.tenants.isEmpty || !services.config.authEnabled)
            }
            guard scope.tenants.isEmpty || scope.tenants.contains(item.tenant) else { return false }
            return item.kind.isRequest
                ? queries[item.tenant]?[item.id] != nil : scope.seesAll(of: item.tenant)
        }
        if visible.count > rowsMax {
            warnings.append("only the earliest \(rowsMax) of \(visible.count) items are listed")
        }
        var object = JSONObject()
        object.objects("pending", Array(visible.prefix(rowsMax))) { item, row in
            row.describe(item)
            row.optional("query", item.kind.isRequest ? queries[item.tenant]?[item.id] : nil)
            // An estimate can include hidden streams and times.
            row.describe(
                item.kind.isRequest && !scope.seesAll(of: item.tenant) ? .unknown : item.lines)
        }
        object.strings("warnings", warnings)
        return .json(object.closed)
    }

    /// Returns by tenant and ID what the list of delete requests shows to this scope.
    private static func visibleQueries(
        of tenants: Set<String>, _ deletes: DeleteRequests, _ scope: AccessScope
    ) -> [String: [String: String]] {
        var queries: [String: [String: String]] = [:]
        for tenant in tenants where scope.identity.tenants.contains(tenant) {
            for request in deletes.list(tenant, within: scope.streams(of: tenant)) {
                queries[tenant, default: [:]][request.id] = request.query
            }
        }
        return queries
    }
}

extension JSONObject {
    fileprivate mutating func describe(_ item: PendingDestruction) {
        string("kind", item.kind.rawValue)
        string("tenant", item.tenant)
        string("id", item.id)
        string("subject", item.subject)
        string("action", item.onlyMasks ? "mask" : "delete")
        time("takesEffect", item.takesEffect)
        string("schedule", item.schedule)
        bool("cancellable", item.kind.isRequest && !item.isDue)
        string("remedy", item.remedy)
        optional("warning", item.unitWarning)
    }

    fileprivate mutating func describe(_ lines: LineEstimate) {
        if let count = lines.count { int("lines", count) } else { null("lines") }
        let accuracy =
            switch lines {
            case .unknown: "unknown"
            case .atMost: "at_most"
            case .atLeast: "at_least"
            case .about: "about"
            }
        string("accuracy", accuracy)
    }
}
