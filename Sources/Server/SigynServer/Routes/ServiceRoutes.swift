import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerSupport
import TenantData
import WorkScheduling

/// Lists each service with its last line, lateness and rejections.
enum ServiceRoutes {
    private struct Row {
        var tenant: String
        var name: String
        var lastLine: Timestamp?
        /// Nil if the caller may not see it.
        var activity: ServiceActivity?
    }

    static let all = [
        Route("/sigyn/api/v1/services", [.get], .query, .anyTenants, needs: .read) {
            try await list($0)
        }
    ]

    private static let rowsMax = 2000

    private static func list(_ call: Call) async throws -> Reply {
        let rows = try await rows(call)
        if rows.count > rowsMax {
            call.warnings.add(["only the largest \(rowsMax) of \(rows.count) services are listed"])
        }
        let listed = rows.prefix(rowsMax).sorted { ($0.tenant, $0.name) < ($1.tenant, $1.name) }
        var object = JSONObject()
        object.objects("services", listed) { write($0, to: &$1) }
        object.strings("warnings", call.warnings.take())
        return .json(object.closed)
    }

    /// The services and their last lines come from the store, and so obey scopes and deletes.
    private static func rows(_ call: Call) async throws -> [Row] {
        let request = try await UsageRequest(call, form: call.form(), days: 7)
        let groups = try await request.groups(by: ServiceKey.label, includesAuditLog: false)
        var unlisted = try await activity(call)
        var rows = groups.map { group in
            let name = group.value ?? ""
            let found = unlisted[group.tenant]?.services.removeValue(forKey: ServiceKey(name))
            var row = Row(tenant: group.tenant, name: name, lastLine: group.lastLine)
            if seesAll(of: name, in: group.tenant, call.scope) {
                row.activity = found ?? ServiceActivity()
            }
            return row
        }
        for (tenant, activity) in unlisted {
            for service in activity.services.values {
                guard let name = service.name else { continue }
                let row = Row(tenant: tenant, name: name, activity: service)
                if seesAll(of: name, in: tenant, call.scope) { rows.append(row) }
            }
        }
        return rows
    }

    static func activity(_ call: Call) async throws -> [String: TenantActivity] {
        let services = try call.ready()
        guard let cluster = services.cluster else { return services.senders.activity.merged() }
        let peers = await Blocking.run { () throws(Never) in cluster.activity(in: services.store) }
        call.warnings.add(peers.get().problems)
        return services.senders.activity.merged(with: peers.get().items)
    }

    /// Lateness and rejections are measured over all streams of a service.
    static func seesAll(of service: String, in tenant: String, _ scope: AccessScope) -> Bool {
        (scope.tenants.isEmpty || scope.tenants.contains(tenant))
            && scope.identity.tenants.contains(tenant) && scope.identity.lookback == 0
            && scope.streams(of: tenant).covers([Matcher(ServiceKey.label, .equal, service)])
    }

    private static func write(_ row: Row, to object: inout JSONObject) {
        object.string("tenant", row.tenant)
        object.string("service", row.name)
        object.time("lastLine", row.lastLine)
        object.describe(row.activity)
    }
}

extension JSONObject {
    /// - Parameter activity: nil if the caller may not see it.
    mutating func describe(_ activity: ServiceActivity?) {
        if let lateness = activity?.lateness {
            double("latenessSeconds", Double(lateness) / 1e9)
        } else {
            null("latenessSeconds")
        }
        guard let rejections = activity?.rejections else { return null("rejections") }
        objects("rejections", rejections.sorted { $0.key < $1.key }) { rejection, object in
            object.string("reason", rejection.key)
            object.string(
                "explanation", RejectionReason(rawValue: rejection.key)?.explanation ?? "")
            object.int("entries", Int(rejection.value.entries))
            object.time("last", rejection.value.last)
        }
    }
}
