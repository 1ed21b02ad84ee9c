/// The maximum stored size of each tenant, above which its oldest segments are evicted; 0 disables a limit.
public struct TenantSizeLimits: Equatable, Sendable {
    /// Only those that differ from `others`.
    let tenants: [String: Int]
    let others: Int

    public init(tenants: [String: Int] = [:], others: Int = 0) {
        self.tenants = tenants.filter { $0.value != others }
        self.others = others
    }

    func bytesMax(of tenant: String) -> Int { RetentionPolicy.isInternal(tenant) ? 0 : tenants[tenant] ?? others }
}
