import HTTPServer
import LogModel
import LogRetention
import LogStorage
import Ruler
import Rules
import ServerConfig
import ServerSupport
import StoreAdmin
import TenantData

/// The server's health at one moment, with a property for each check of ``HealthAlert``.
///
/// A summary never quotes a file's error, which can contain a secret.
struct HealthReading {
    /// Evictions come in batches, so their alert outlasts the pauses between them.
    private static let evictionAlertPeriod: Int64 = 86_400 * .nanosecondsPerSecond
    private static let certificateNotice = 14 * 86_400
    static let seeLog = "The server's log has the cause"

    let context: ServerContext
    let services: Services
    let now: Timestamp
    /// The self-alerts that fire on any node.
    let firing: [Alert]
    let isDiskNearlyFull: Bool

    var config: Config { services.config }
    var store: LogStore { services.store }

    var backup: HealthStatus {
        store.failures.status(of: .backup, after: 0) { "Sigyn's backups fail: \($0)" }
    }

    var backupSpace: HealthStatus {
        store.failures.status(of: .backupSpace, after: 0, attemptsMin: 1, recurringSeconds: 0) {
            "Sigyn keeps fewer backups than backup.keep. \($0)"
        }
    }

    /// Then this node cannot know whether the others evaluate their rules.
    var lacksSharedCatalog: Bool { services.cluster?.problems(store).contains(.catalog) == true }

    // MARK: pushes

    var refusedPushes: HealthStatus {
        store.failures.status(of: .push, recurringSeconds: 120) {
            "Pushes are rejected: \($0). \(Self.seeLog)"
        }
    }

    var stoppedTenants: [String: HealthStatus] { byTenant(store.failures.stoppage) }

    private func byTenant(_ status: (String) -> HealthStatus) -> [String: HealthStatus] {
        let tenants = store.failures.sweepTenants().union(firing.compactMap { $0.labels["tenant"] })
        return Dictionary(uniqueKeysWithValues: tenants.map { ($0, status($0)) })
    }

    var tenantsNearQuota: [String: HealthStatus] { Self.byTenant(services.usage.quotaWarnings) }
    var tenantsNearSizeLimit: [String: HealthStatus] { Self.byTenant(services.usage.sizeWarnings) }

    private static func byTenant(_ warnings: [UsageKeeper.Warning]) -> [String: HealthStatus] {
        Dictionary(warnings.map { ($0.tenant, .failing($0.summary)) }) { first, _ in first }
    }

    // MARK: retention

    var sizeLimit: HealthStatus { HealthStatus(store.retention.sizeLimitExcess?.description) }

    var earlyEviction: HealthStatus {
        guard let eviction = store.retention.lastEarlyEviction(within: Self.evictionAlertPeriod)
        else { return .passing }
        return .failing(
            "A size limit has deleted lines up to \(RFC3339.text(eviction.through)), before their retention period ended. "
                + "Raise retention.size_max or limits.max_stored_bytes, or shorten the period")
    }

    var overdueDeletes: HealthStatus {
        let count = services.deletes.overdue.count
        guard count > 0 else { return .passing }
        return .failing(
            "\(count) delete requests are overdue: their lines are hidden, but not erased. Run `sigyn doctor`"
        )
    }

    // MARK: configuration

    var credentialsFile: HealthStatus {
        Self.reload(
            of: config.auth.credentialsFile, context.access.isCurrent,
            "revoked credentials stay valid")
    }

    var rolesFile: HealthStatus {
        Self.reload(
            of: config.oidc.rolesFile, context.access.signOn.isCurrent, "removed roles stay valid")
    }

    var overridesFile: HealthStatus {
        Self.reload(
            of: config.limits.perTenantOverrideConfig, context.tenants.isCurrent,
            "the previous limits and rules apply")
    }

    var certificateFile: HealthStatus {
        Self.reload(
            of: config.tls.certificateFile, context.tls?.isCurrent ?? true,
            "the previous certificate and client CAs apply")
    }

    private static func reload(
        of path: String, _ isCurrent: Bool, _ effect: String
    ) -> HealthStatus {
        isCurrent
            ? .passing
            : .failing(
                "Cannot reload \(path), so \(effect). `sigyn check` names the error, or else the server's log"
            )
    }

    var receiversFile: HealthStatus {
        if services.ruler.notifier.isCurrent { return .passing }
        return .failing(
            "Cannot reload \(config.ruler.receiversFile), so the previous receivers apply. The server's log has the cause"
        )
    }

    var certificateExpiry: HealthStatus {
        guard let expiry = context.tls?.expirySeconds else { return .passing }
        guard expiry - Int(now / .nanosecondsPerSecond) < Self.certificateNotice else {
            return .passing
        }
        let time = RFC3339.text(Int64(expiry).saturatingMultiply(by: .nanosecondsPerSecond))
        return .failing(
            "The certificate \(config.tls.certificateFile) is valid only until \(time), after which clients cannot push. Renew it"
        )
    }

    // MARK: rules and cluster

    var stalledRules: HealthStatus {
        let count = services.ruler.stalledGroups
        return count == 0
            ? .passing
            : .failing(
                "\(count) rule groups are minutes behind their interval, so their alerts are late")
    }

    var clockSkew: HealthStatus {
        let summary = services.cluster?.clocks.summary(from: store.cluster.node)
        return HealthStatus(summary.map { "Clocks differ: \($0). Synchronize them with NTP" })
    }
}
