import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import Ruler
import Rules
import ServerConfig
import ServerSupport
import SigynAPI
import TenantData
import WorkScheduling

/// Silences and receivers, which Loki leaves to an Alertmanager.
enum AlertingRoutes {
    static let all = silences.auditingChanges(as: .silence) + receivers

    private static let silences = [
        Route("/sigyn/api/v1/silences", [.get, .post], .admin, toChange: .rules) { call in
            let (ruler, tenant) = try await ruler(call, changesSilences: call.request.method == .post)
            let view = call.ruleView(tenant)
            if call.request.method == .get { return json(ruler.silencesJSON(view, at: try call.ready().clock.now())) }
            let body = Array(call.body.readableBytesView)
            let silence = try await ruler.documents.change { () throws(APIError) in try ruler.setSilence(body, in: view) }
            call.trace.update { facts in
                facts.object = silence.id
                facts.query = silence.selector
                facts.range = TimeRange(start: silence.startsAt, end: silence.endsAt)
            }
            return json(try SilenceReceipt(id: silence.id).json())
        },
        Route("/sigyn/api/v1/silences/*", [.delete], .admin, toChange: .rules) { call in
            let ((ruler, tenant), id) = (try await ruler(call, changesSilences: true), call.name)
            try await ruler.documents.change { () throws(APIError) in try ruler.silences.expire(id, in: call.ruleView(tenant)) }
            return Reply(.noContent)
        },
    ]

    private static let receivers = [
        Route("/sigyn/api/v1/receivers", [.get], .admin) { call in
            let (ruler, tenant) = try await ruler(call)
            return json(try ruler.receiverList(call.ruleView(tenant)).json())
        },
        Route("/sigyn/api/v1/receivers/route", [.get], .admin) { call in
            let (ruler, tenant) = try await ruler(call)
            return json(try ruler.routeList(labels: call.form()["labels"] ?? "", tenant: tenant).json())
        },
        Route("/sigyn/api/v1/receivers/*/test", [.post], .admin, toChange: .rules) { call in
            let ((ruler, tenant), name) = (try await ruler(call), try URLEscape.unescaped(path: call.name[...]))
            try call.ready().requireActive(to: "test a receiver")
            try await ruler.receivers.test(name, tenant: tenant)
            return Reply(.noContent)
        },
    ]

    /// With what other nodes have changed.
    private static func ruler(_ call: Call, changesSilences: Bool = false) async throws -> (Ruler, tenant: String) {
        guard call.server.loaded.config.ruler.enableAPI else { throw APIError.pageNotFound }
        guard call.tenants.count == 1 else { throw APIError(400, "X-Scope-OrgID must name one tenant\n") }
        let ruler = try call.ready().ruler
        let isCurrent = await ruler.documents.follow()
        // A silence that another node has added or edited would look unknown or unchanged.
        if changesSilences && !isCurrent { throw APIError(503, "cannot change a silence: the catalog is unavailable\n") }
        return (ruler, call.tenants[0])
    }

    private static func json(_ body: [UInt8]) -> Reply { Reply(.ok, contentType: "application/json", body: .bytes(body)) }
}
