import LogModel
import LogQL
import LogRetention

extension Config {
    public struct Audit: Sendable, Equatable {
        /// The tenant that stores the audit log.
        public static let tenant = RetentionPolicy.auditTenant

        public var enabled = "auto"
        public var retentionPeriod: Int64 = 90 * UTCDay.nanoseconds
        public var sizeMax = 0
        public var redactsFilters = false
        public var trustedProxies: [String] = []

        public func isOn(hasAuthentication: Bool) -> Bool { enabled == "auto" ? hasAuthentication : enabled == "true" }
    }

    public struct Usage: Sendable, Equatable {
        public var metricTenantsMax = 100
    }

    /// The settings of the audit log's tenant: no limit that is meant for users hides or blocks anything from its administrators.
    var ofAuditLog: Config {
        var config = self
        config.retention.period = audit.retentionPeriod
        config.limits.maxStoredBytes = audit.sizeMax
        config.limits.dailyIngestionQuota = 0
        config.limits.maxQueryLookback = 0
        config.limits.maxQueryLength = 0
        config.limits.requiredLabels = []
        config.limits.minimumLabelsNumber = 0
        return config
    }
}

extension ValueKind<String> {
    fileprivate static let networks = checked("IP addresses or networks, e.g. 10.0.0.0/8", expected: "an IP address or CIDR network") {
        IPPattern(parsing: $0) != nil
    }
}

extension SettingsTable {
    static let audit: [Setting<Config>] = [
        Setting(
            key: "audit.enabled", kind: .flagOrAuto(\.audit.enabled),
            meaning: "Records queries, changes and refusals in the tenant `@audit`. `auto` enables it with credentials or single sign-on."),
        Setting(
            key: "audit.retention_period", kind: .duration(\.audit.retentionPeriod, in: 0...Int64.max),
            meaning: "Retention period of the audit log, which the `retention` settings do not affect. 0 keeps it forever."),
        Setting(
            key: "audit.size_max", kind: .size(\.audit.sizeMax, in: 0...Int.max),
            meaning: "Maximum stored size of the audit log; beyond it the oldest records are deleted. 0 disables the limit."),
        Setting(
            key: "audit.redact_filters", kind: .flag(\.audit.redactsFilters),
            meaning: "Masks the strings after a query's stream selector in the audit log, so that it keeps no search terms."),
        Setting(
            key: "audit.trusted_proxies", kind: .list(\.audit.trustedProxies, of: .networks),
            meaning: "Proxies and load balancers whose `X-Forwarded-For` header gives the client's address, for audits and sign-in limits."),
    ]

    static let usage: [Setting<Config>] = [
        Setting(
            key: "usage.metric_tenants_max", kind: .count(\.usage.metricTenantsMax, in: 0...100_000),
            meaning: "Maximum tenants with their own series in `/metrics`; further ones are added up as `@other`.")
    ]
}
