import Documents
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import NIOCore
import Ruler
import ServerConfig
import StoreAdmin
import WorkScheduling

/// Management of the receivers of all tenants. The audit log takes their names from the paths.
enum ReceiverRoutes {
    static let all = (changes.auditingChanges(as: .receiver) + others).needing(.management)

    private static let changes = [
        Route("/sigyn/api/v1/admin/receivers/*", [.post, .put, .delete], .admin, .open) { call in
            let receivers = try ruler(call).receivers
            let body = Array(call.body.readableBytesView)
            let response: Reply
            switch call.request.method {
            case .post: response = reply(try await receivers.add(call.name, body), .created)
            case .put: response = reply(try await receivers.change(call.name, body), .ok)
            default:
                try await receivers.remove(call.name)
                response = Reply(.noContent)
            }
            await call.services?.backups.locations.recordChange()
            return response
        }
    ]

    private static let others = [
        Route("/sigyn/api/v1/admin/receivers", [.get], .admin, .open) { call in
            let ruler = try ruler(call)
            let isCurrent = await ruler.documents.follow()
            return reply(ruler.receivers.list(isCurrent: isCurrent), .ok)
        },
        Route("/sigyn/api/v1/admin/receivers/*/test", [.post], .admin, .open) { call in
            try call.ready().requireActive(to: "test a receiver")
            try await ruler(call).receivers.test(call.name, tenant: nil)
            return Reply(.noContent)
        },
    ]

    private static func ruler(_ call: Call) throws -> Ruler {
        guard call.server.loaded.config.ruler.enableAPI else {
            throw APIError(404, "cannot manage receivers: ruler.enable_api is off\n")
        }
        return try call.ready().ruler
    }

    private static func reply(_ json: JSONValue, _ status: HTTPResponse.Status) -> Reply {
        .json(Array(json.text.utf8), status)
    }
}
