import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import Rules
import ServerSupport
import TenantData
import WorkScheduling

/// Lists the pushes that the nodes have rejected recently.
enum RejectionRoutes {
    static let all = [Route("/sigyn/api/v1/rejections", [.get], .status, .anyTenants) { try await list($0) }]

    private static let rowsMax = 200

    /// One node's rejections, for its peers.
    static func message(_ rejections: [Rejection]) -> [UInt8] {
        var object = JSONObject()
        object.objects("rejections", rejections) { $0.write(to: &$1) }
        return object.closed
    }

    static func rejections(inMessage bytes: [UInt8]) throws(FormatError) -> [Rejection] {
        guard let list = try JSONValue(parsing: bytes)["rejections"]?.array else {
            throw FormatError(.invalid("expected a list of rejections"), at: 0)
        }
        return try list.map { (json) throws(FormatError) in try Rejection(json) }
    }

    private static func list(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        var all = call.server.rejections.recent(now: services.clock.now())
        var warnings: [String] = []
        if let cluster = services.cluster {
            let ofPeers = await Blocking.run { () throws(Never) in cluster.rejections(in: services.store) }.get()
            all += ofPeers.rejections
            warnings = ofPeers.problems
        }
        var merged: [Rejection.Source: Rejection] = [:]
        for rejection in all where isVisible(rejection, in: call.scope) {
            if merged[rejection.source]?.merge(rejection) == nil { merged[rejection.source] = rejection }
        }
        let newest = merged.values.sorted { $0.last > $1.last }
        if newest.count > rowsMax { warnings.append("only the newest \(rowsMax) of \(newest.count) rejections are listed") }
        var object = JSONObject()
        object.objects("rejections", Array(newest.prefix(rowsMax))) { rejection, row in
            rejection.write(to: &row)
            row.string("explanation", RejectionReason(rawValue: rejection.source.reason)?.explanation ?? "")
        }
        object.strings("warnings", warnings)
        return .json(object.closed)
    }

    /// The messages name streams, so only those who see all of a tenant see them. Requests without a tenant are for administrators.
    private static func isVisible(_ rejection: Rejection, in scope: AccessScope) -> Bool {
        let tenant = rejection.source.tenant
        if tenant.isEmpty { return scope.tenants.isEmpty && scope.mayReadAuditLog }
        return (scope.tenants.isEmpty || scope.tenants.contains(tenant)) && scope.seesAll(of: tenant)
    }
}
