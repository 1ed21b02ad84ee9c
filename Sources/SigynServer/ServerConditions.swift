import HTTPServer
import LogModel
import LogRetention
import LogStorage
import Ruler
import ServerConfig
import ServerSupport
import TenantData

/// The self-alerts about protections that have failed (docs/how-to/alerting.md#when-alerting-fails).
///
/// A summary never quotes a file's error, which can contain a secret.
enum ServerConditions {
    /// Evictions come in batches, so their alert outlasts the pauses between them.
    private static let evictionAlertPeriod: Int64 = 86_400 * .nanosecondsPerSecond

    static func all(_ context: ServerContext, store: LogStore, deletes: DeleteRequests, cluster: Cluster?) -> [ServerCondition] {
        let config = context.loaded.config
        return [
            reload("SigynCredentialsInvalid", of: config.auth.credentialsFile, effect: "revoked credentials stay valid") {
                [access = context.access] in access.isCurrent
            },
            reload("SigynRolesInvalid", of: config.oidc.rolesFile, effect: "removed roles stay valid") {
                [signOn = context.access.signOn] in signOn.isCurrent
            },
            reload("SigynOverridesInvalid", of: config.limits.perTenantOverrideConfig, effect: "the previous limits and rules apply") {
                [tenants = context.tenants] in tenants.isCurrent
            },
            reload("SigynCertificateInvalid", of: config.tls.certificateFile, effect: "the previous certificate and client CAs apply") {
                [tls = context.tls] in tls?.isCurrent ?? true
            },
            ServerCondition("SigynReceiversInvalid") { [weak context, path = config.ruler.receiversFile] in
                guard context?.services?.ruler.notifier.isCurrent == false else { return nil }
                return "Cannot reload \(path), so the previous receivers apply. The server's log has the cause"
            },
            ServerCondition("SigynSizeLimitExceeded") { store.retention.sizeLimitExcess?.description },
            ServerCondition("SigynEarlyEviction") { earlyEviction(in: store) },
            ServerCondition("SigynDeleteRequestOverdue") {
                let count = deletes.overdue.count
                return count == 0 ? nil : "\(count) delete requests are overdue: their lines are hidden, but not erased. Run `sigyn doctor`"
            },
            ServerCondition("SigynClockSkew") {
                cluster?.clocks.summary(from: store.cluster.node).map { "Clocks differ: \($0). Synchronize them with NTP" }
            },
        ]
    }

    private static func reload(_ name: String, of path: String, effect: String, isCurrent: @escaping @Sendable () -> Bool)
        -> ServerCondition
    {
        ServerCondition(name) { isCurrent() ? nil : "Cannot reload \(path), so \(effect). `sigyn check` names the error" }
    }

    private static func earlyEviction(in store: LogStore) -> String? {
        guard let eviction = store.retention.lastEarlyEviction(within: evictionAlertPeriod) else { return nil }
        return "A size limit has deleted lines up to \(RFC3339.text(eviction.through)), before their retention period ended. "
            + "Raise retention.size_max or limits.max_stored_bytes, or shorten the period"
    }
}
