import IngestRules
import LogRetention

/// The limits of all tenants at one moment.
public struct Overrides: Sendable {
    /// Of tenants that the file does not name.
    var others: TenantLimits
    var tenants: [String: TenantLimits] = [:]
    /// Keys of the file that only Loki has.
    var ignored = Set<String>()
    /// Sentences about entries of the file that have no effect, and are likely mistakes.
    var mistakes: [String] = []
    /// By tenant, why its stored rules have no effect.
    public internal(set) var storedMistakes: [String: String] = [:]
    /// The file has changed since, and cannot be loaded.
    public internal(set) var isOutdated = false
    /// There is no file, or it has no values.
    public internal(set) var isBlank = true

    /// The file has no effect on the audit log, nor on how series are stored.
    private let audit: TenantLimits
    private let internalStreams: TenantLimits

    /// The limits without a file.
    init(_ config: Config) {
        // Without rules of its own there is no pattern that could be wrong.
        others = try! TenantLimits(config)
        audit = try! TenantLimits(config.ofAuditLog)
        internalStreams = try! TenantLimits(config.ofInternalStreams)
    }

    public var redactsPushes: Bool { ([others] + tenants.values).contains { $0.ingestRules.redacts } }

    public func limits(of tenant: String) -> TenantLimits {
        if InternalTenant.isInternal(tenant) { return internalStreams }
        return tenant == Config.Audit.tenant ? audit : tenants[tenant] ?? others
    }

    public var retention: RetentionPolicy {
        var all = tenants
        all[Config.Audit.tenant] = audit
        var rules = all.mapValues(\.retention)
        rules[RetentionPolicy.internalPrefix] = internalStreams.retention
        var ageFingerprints = tenants.mapValues(\.ageFingerprints).filter { $0.value != others.ageFingerprints }
        ageFingerprints[""] = others.ageRules.isEmpty ? nil : others.ageFingerprints
        return RetentionPolicy(
            tenants: rules, others: others.retention, bytesMax: others.config.retention.sizeMax,
            tenantSizes: TenantSizeLimits(tenants: all.mapValues(\.limits.maxStoredBytes), others: others.limits.maxStoredBytes),
            ageFingerprints: ageFingerprints)
    }

    var hasQuotas: Bool { ([others] + tenants.values).contains { $0.limits.dailyIngestionQuota > 0 } }

    /// Returns these limits with the pushes of some tenants rejected.
    func rejectingPushes(of pending: PendingRedaction) -> Overrides {
        var result = self
        for tenant in pending.affectsAll ? Set(tenants.keys) : pending.tenants {
            result.tenants[tenant] = TenantLimits(limits(of: tenant), ingestRules: .invalid)
        }
        if pending.affectsAll { result.others = TenantLimits(others, ingestRules: .invalid) }
        return result
    }
}
