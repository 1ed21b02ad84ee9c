import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// Turns a request into its ``AccessScope``. Every route passes it before its handler runs, and a long response again and again.
struct Gate: Sendable {
    private static let policyHeader = HTTPField.Name(LabelPolicyHeader.name)!
    private static let limitsHeader = HTTPField.Name(RequestLimits.header)!

    let server: ServerContext
    let route: Route
    let request: RouteRequest

    private var namedTenants: String? { request.header("X-Scope-OrgID") }

    /// The name is reserved whether or not there are tenants.
    private var namesAuditLog: Bool { route.access.takesTenants && namedTenants == Config.Audit.tenant }

    func authenticate(refreshes: Bool = true) async throws(AccessRefusal) -> Identity {
        let requirement = namesAuditLog ? .admin : route.requirement(of: request.method)
        return try await server.access.identity(of: request, from: { passwordClient }, for: requirement, refreshes: refreshes)
    }

    /// - Throws: ``AccessRefusal``, or ``APIError`` for an invalid tenant, policy or limits header.
    func scope(of identity: Identity) throws -> AccessScope {
        var tenants = try tenants(of: identity)
        let isManagement = route.requirement(of: request.method) == .management
        let isServerWide = isManagement || !route.access.takesTenants && route.requirement ?? .admin == .admin
        if isServerWide && !identity.isUnrestricted { throw server.access.counted(.serverWide(identity.name)) }
        // Such a change would not use the link up.
        let changesReceivers = route.auditEvent(of: request.method) == .receiver
        if changesReceivers && identity == .setupLink && server.access.isOn { throw server.access.counted(.invalidLink) }
        if namesAuditLog && !route.readsAuditLog { throw server.access.counted(.auditLogIsReadOnly(identity.name)) }
        let coversAllTenants = isServerWide || route.requirement == .metrics
        if coversAllTenants && request.headers.contains(Self.policyHeader) { throw LabelPolicyHeader.serverWide }
        let header = try policies()
        // A request with a policy covers the policy's tenants, not all others too.
        if route.access == .anyTenants && tenants.isEmpty && !header.isEmpty {
            tenants = server.loaded.config.authEnabled ? header.keys.sorted() : [TenantHeader.withoutAuthentication]
        }
        let limits = try requestLimits()
        let scope: AccessScope
        do throws(AccessScope.Denial) {
            scope = try AccessScope(identity, tenants: tenants, narrowedBy: header, limitedBy: limits, table: server.tenants)
        } catch {
            switch error {
            case .tenant(let tenant): throw server.access.counted(.tenant(identity.name, tenant))
            case .auditLog: throw server.access.counted(.auditLog(identity.name))
            }
        }
        // As in Loki, a policy does not restrict pushes.
        if route.work != .push { try LabelPolicyHeader.check(header, appliesTo: tenants) }
        return scope
    }

    var clientAddress: String {
        server.proxies.client(peer: Connection.current?.address ?? "", forwardedFor: forwardedFor)
    }

    var passwordClient: PasswordClient {
        let peer = Connection.current?.address ?? ""
        return PasswordClient(address: clientAddress, claimed: server.proxies.claimedClient(peer: peer, forwardedFor: forwardedFor))
    }

    private var forwardedFor: String? { request.header("X-Forwarded-For") }

    /// The tenants that the request names, as far as they are valid; for the record of a refusal.
    var claimedTenants: [String] {
        if namesAuditLog { return [Config.Audit.tenant] }
        return (try? TenantHeader.tenants(namedTenants, authEnabled: server.loaded.config.authEnabled, severalAllowed: true)) ?? []
    }

    private func tenants(of identity: Identity) throws(APIError) -> [String] {
        if namesAuditLog { return [Config.Audit.tenant] }
        let config = server.loaded.config
        switch route.access {
        case .always, .open: return []
        case .anyTenants:
            guard config.authEnabled, let namedTenants, !namedTenants.isEmpty else { return [] }
            return try TenantHeader.tenants(namedTenants, authEnabled: true, severalAllowed: true)
        case .tenant:
            do throws(APIError) {
                return try TenantHeader.tenants(
                    identity.tenantHeader(namedTenants), authEnabled: config.authEnabled,
                    severalAllowed: config.query.multiTenantQueriesEnabled)
            } catch { throw route.tenantRefusal?(error) ?? error }
        }
    }

    private func requestLimits() throws(APIError) -> RequestLimits? {
        guard route.access.takesTenants, route.work != .push else { return nil }
        let values = request.headers[values: Self.limitsHeader]
        return values.isEmpty ? nil : try RequestLimits(values)
    }

    private func policies() throws(APIError) -> [String: StreamPolicy] {
        let values = request.headers[values: Self.policyHeader]
        guard route.access != .always, !values.isEmpty else { return [:] }
        // Without multi-tenancy, the tenant that a gateway names is the only one there is.
        let alias = server.loaded.config.authEnabled ? nil : namedTenants.map { (name: $0, tenant: TenantHeader.withoutAuthentication) }
        return try LabelPolicyHeader.policies(values, alias: namesAuditLog ? nil : alias)
    }
}
