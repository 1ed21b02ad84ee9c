import LogModel
import LogQL
import LokiAPI
import Rules
import ServerConfig

/// What one request may read: who sends it, and which tenants, streams and times it reaches. ``QueryDataSource`` returns data for
/// nothing else, so a route cannot read around it (decision 0052).
public struct AccessScope: Sendable {
    public enum Denial: Error, Equatable {
        case tenant(String)
        case auditLog
    }

    public let identity: Identity
    /// Those that the request names; empty for a route that needs none.
    public private(set) var tenants: [String]
    /// The strictest of those tenants, with the identity's lookback and the request's own limits.
    public private(set) var limits: Config.Limits
    /// The policies of the tenants that the request's header narrows.
    private let narrowed: [String: StreamPolicy]
    private let requested: RequestLimits?

    /// - Parameter header: by tenant, the policies of `X-Prom-Label-Policy`.
    public init(
        _ identity: Identity, tenants: [String], narrowedBy header: [String: StreamPolicy] = [:], limitedBy requested: RequestLimits? = nil,
        table: TenantTable
    ) throws(Denial) {
        self.requested = requested
        self.identity = identity
        self.tenants = tenants
        limits = table.limits(of: tenants)
        narrowed = Dictionary(uniqueKeysWithValues: header.map { ($0, identity.streams(of: $0).narrowed(by: $1)) })
        try select(tenants, table)
    }

    /// Returns the scope of the same request for one tenant.
    public func only(_ tenant: String, table: TenantTable) throws(Denial) -> AccessScope {
        guard tenants.isEmpty || tenants.contains(tenant) else { throw .tenant(tenant) }
        var scope = self
        try scope.select([tenant], table)
        return scope
    }

    private mutating func select(_ names: [String], _ table: TenantTable) throws(Denial) {
        if names.contains(Config.Audit.tenant) && !mayReadAuditLog { throw .auditLog }
        if let foreign = names.first(where: { !identity.tenants.contains($0) }) { throw .tenant(foreign) }
        tenants = names
        limits = table.limits(of: names)
        if let requested { limits = requested.narrowing(limits) }
        if identity.lookback > 0 && (limits.maxQueryLookback == 0 || identity.lookback < limits.maxQueryLookback) {
            limits.maxQueryLookback = identity.lookback
        }
    }

    /// Applies the request's own `maxQueryLength` to a listing of labels or streams, which `limits.max_query_length` does not limit.
    public func checkRequestedLength(of range: TimeRange, now: Timestamp) throws(APIError) {
        guard let requested else { return }
        var unbounded = limits
        unbounded.maxQueryLength = 0
        let checks = QueryChecks(limits: requested.narrowing(unbounded))
        if checks.limits.maxQueryLength > 0 { _ = try checks.start(range, now: now) }
    }

    /// The audit log has everyone's queries, so a restriction of any kind excludes it.
    public var mayReadAuditLog: Bool {
        identity.permissions.contains(.admin) && identity.isUnrestricted && narrowed.keys.allSatisfy { $0 == Config.Audit.tenant }
    }

    /// The scope for an administrator's view of what is stored, to which only the identity's own lookback applies.
    public var forAdministration: AccessScope {
        var scope = self
        if identity.permissions.contains(.admin) { scope.limits.maxQueryLookback = identity.lookback }
        return scope
    }

    public func streams(of tenant: String) -> StreamPolicy { narrowed[tenant] ?? identity.streams(of: tenant) }

    /// Whether neither a policy nor the identity's lookback hides anything of a tenant.
    public func seesAll(of tenant: String) -> Bool {
        identity.tenants.contains(tenant) && identity.lookback == 0 && streams(of: tenant).allowsAll
    }

    /// Returns the streams and times of a tenant that the results of rules may come from.
    public func grant(of tenant: String) -> ReadGrant { ReadGrant(clauses: streams(of: tenant).clauses, lookback: identity.lookback) }

    /// Whether both reach the same streams and times of the request's tenants.
    public func hasSameReach(as other: AccessScope) -> Bool {
        tenants == other.tenants && identity.lookback == other.identity.lookback
            && tenants.allSatisfy { streams(of: $0) == other.streams(of: $0) }
    }

    /// Tells whose running query it is. People who share a credential behind a gateway are told apart by their policies.
    var owner: String {
        let policies = narrowed.sorted { $0.key < $1.key }.map { $0.key + ":" + Hex.text($0.value.fingerprint) }
        return ([identity.method, identity.subject, identity.name] + policies).map { GoQuote.quoted($0) }.joined()
    }

    /// The limits for series and alert history, which outlive the logs. Those of the credential and the request still apply.
    var internalLimits: Config.Limits {
        var limits = limits
        limits.maxQueryLength = 0
        limits.maxQueryLookback = identity.lookback
        limits.requiredLabels = []
        limits.minimumLabelsNumber = 0
        return requested?.narrowing(limits) ?? limits
    }

    func restriction(of tenant: String, at now: Timestamp, isInternal: Bool = false) -> Restriction {
        let oldest = QueryChecks(limits: isInternal ? internalLimits : limits).oldest(now: now)
        return Restriction(policy: streams(of: tenant), oldest: oldest ?? .min)
    }
}
