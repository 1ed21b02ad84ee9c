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
            switch call.request.method {
            case .post:
                return await report(try await receivers.add(call.name, body), .created, call)
            case .put: return await report(try await receivers.change(call.name, body), .ok, call)
            default:
                let wantsReport = try call.wantsReport
                try await receivers.remove(call.name)
                await call.services?.backups.locations.recordChange()
                return call.removalReply(reporting: wantsReport)
            }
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

    /// Records a new or changed entry in the backup locations, and returns it with any warnings.
    private static func report(_ entry: JSONValue, _ status: HTTPResponse.Status, _ call: Call)
        async -> Reply
    {
        await call.services?.backups.locations.recordChange()
        let warnings = call.backupWarnings
        var members = entry.object ?? []
        if !warnings.isEmpty { members.append(("warnings", Grant.texts(warnings))) }
        return reply(.members(members), status)
    }

    private static func reply(_ json: JSONValue, _ status: HTTPResponse.Status) -> Reply {
        .json(Array(json.text.utf8), status)
    }
}
