/// Everything that decides what expires. It is one value, so that no part takes effect without the others: the global period alone would
/// delete what a tenant's override keeps. The default keeps everything.
public struct RetentionPolicy: Equatable, Sendable {
    /// The tenant of the audit log. No client can name a tenant with `@`, also in earlier releases.
    public static let auditTenant = "@audit"
    /// The prefix of the tenants that store series and alert history. The rules under this name apply to all of them.
    public static let internalPrefix = "@internal/"

    let tenants: [String: RetentionRules]
    let others: RetentionRules
    /// Maximum stored size of all segments, above which the oldest entries that no rule keeps forever are evicted; 0 disables the limit.
    let bytesMax: Int
    let tenantSizes: TenantSizeLimits
    /// The fingerprints of the ingest rules with `after`, by tenant; "" is the default.
    var ageFingerprints: [String: [String]]
    /// Of all users' tenants and streams; nil if nothing expires by age.
    let shortestPeriod: Int64?

    /// - Parameter others: the rules for tenants that are not in `tenants`.
    public init(
        tenants: [String: RetentionRules] = [:], others: RetentionRules = RetentionRules(), bytesMax: Int = 0,
        tenantSizes: TenantSizeLimits = TenantSizeLimits(), ageFingerprints: [String: [String]] = [:]
    ) {
        self.tenants = tenants.filter { $0.value != others }
        self.others = others
        self.bytesMax = bytesMax
        self.tenantSizes = tenantSizes
        self.ageFingerprints = ageFingerprints
        shortestPeriod = ([others] + tenants.filter { Self.isWithinSizeLimit($0.key) }.values).compactMap(\.periods.first).min()
    }

    /// Whether a tenant counts towards the size limit of all segments. The audit log and series do not, so that logs cannot evict them.
    public static func isWithinSizeLimit(_ tenant: String) -> Bool { tenant != auditTenant && !isInternal(tenant) }

    public static func isInternal(_ tenant: String) -> Bool { tenant.utf8.starts(with: internalPrefix.utf8) }

    func rules(of tenant: String) -> RetentionRules { tenants[Self.isInternal(tenant) ? Self.internalPrefix : tenant] ?? others }
}
