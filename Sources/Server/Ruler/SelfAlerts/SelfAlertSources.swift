import Delivery
import LogCatalog
import LogModel
import Rules
import ServerConfig
import ServerSupport

/// A problem that the server around the ruler has found, whether or not any rule exists.
public struct ServerCondition: Sendable {
    public var condition: SelfAlertCondition
    /// The tenant whose receivers get it; nil: it concerns the whole server.
    public var tenant: String?
    /// It means that pushes are not stored, or that rules are not evaluated.
    public var stopsHeartbeat = false

    public init(_ condition: SelfAlertCondition, tenant: String? = nil) {
        self.condition = condition
        self.tenant = tenant
    }
}

/// Everything that can raise a self-alert, at one moment.
struct SelfAlertSources: Sendable {
    struct InvalidFile: Sendable {
        /// Nil for `ruler.directory` itself.
        var tenant: String?
        /// `*` for a directory.
        var namespace: String
        var error: String
    }

    /// Of all nodes, including removed groups that still have notifications to send.
    var groups: [GroupState] = []
    var invalidFiles: [InvalidFile] = []
    var pollInterval: Int64 = 0
    var channels: [ReceiverChannel] = []
    var writers: [RemoteWriter] = []
    var server: [ServerCondition] = []

    /// Whether pushes are stored, rules are evaluated, and their alerts can reach somebody.
    ///
    /// A rule's own error, such as an unparsable value, says nothing about the server.
    var isHealthy: Bool {
        let isUnavailable = groups.filter { !$0.isRemoved }.map(\.run).contains { run in
            let isLasting = run.ruleFailures.contains { $0.state != .pending }
            return isLasting && run.rules.allSatisfy { $0.health == .err && $0.isUnavailable }
        }
        let failures = channels.filter(\.receiver.kind.takesAlerts).map(\.status.failures.values)
        let allReceiversFail =
            !failures.isEmpty
            && failures.allSatisfy { $0.contains { $0.isLasting && !$0.isSettled } }
        return !server.contains(where: \.stopsHeartbeat) && !isUnavailable && !allReceiversFail
    }

    /// By tenant, the failing and blind rules. Only the node that evaluates a group announces them.
    func ruleFailures(routes: (_ tenant: String) -> AlertRoutes) -> [String: [SelfAlertCondition]] {
        var found: [String: [SelfAlertCondition]] = [:]
        for group in groups where !group.isRemoved {
            let run = group.run
            for var condition in run.ruleFailures + run.blindRules(namespace: group.key.namespace) {
                guard condition.isReported(to: routes(group.key.tenant)) else { continue }
                if !group.checkOwned() { condition.state = .observed }
                found[group.key.tenant, default: []].append(condition)
            }
        }
        return found
    }

    /// By tenant, the conditions that several nodes may see at once.
    ///
    /// - Parameter reports: the stored self-alerts of all nodes.
    func sharedConditions(
        reports: [ReportState], authEnabled: Bool, routes: (_ tenant: String) -> AlertRoutes,
        at now: Timestamp
    ) -> [String: [SelfAlertCondition]] {
        var found: [String: [SelfAlertCondition]] = [:]
        for file in invalidFiles {
            let labels = Labels([
                Label("alertname", SelfAlertCondition.ruleFileInvalid),
                Label("namespace", file.namespace), Label("severity", "warning"),
            ])
            let summary = "Invalid rule file: \(file.error.cut(to: 1000))"
            var condition = SelfAlertCondition(labels, summary: summary, state: .due, since: now)
            condition.awaitReload(interval: pollInterval)
            for tenant in file.tenant.map({ [$0] }) ?? operatorTenants(authEnabled: authEnabled) {
                found[tenant, default: []].append(condition)
            }
        }
        for channel in channels {
            for (tenant, condition) in failures(of: channel, reports: reports, at: now) {
                let tenants =
                    channel.receiver.kind.isHeartbeat
                    ? operatorTenants(authEnabled: authEnabled) : [tenant]
                for tenant in tenants { found[tenant, default: []].append(condition) }
            }
        }
        for source in server {
            let owner = source.tenant == Config.Audit.tenant ? nil : source.tenant
            var tenants = owner.map { [$0] } ?? operatorTenants(authEnabled: authEnabled)
            let labels = source.condition.labels
            // A page must not be lost because the pager serves named tenants, and another receiver all.
            if authEnabled && owner == nil && labels["severity"] == "page" {
                let isUnrouted = tenants.allSatisfy { routes($0).receivers(of: labels).isEmpty }
                let others = Set(channels.compactMap(\.receiver.tenants.first)).filter {
                    !routes($0).receivers(of: labels).isEmpty
                }
                if isUnrouted && !others.isEmpty { tenants = others }
            }
            for tenant in tenants { found[tenant, default: []].append(source.condition) }
        }
        return found
    }

    /// The tenants in whose name server conditions are sent: one, unless every receiver is restricted to others.
    private func operatorTenants(authEnabled: Bool) -> Set<String> {
        let standard = TenantHeader.withoutAuthentication
        let receivers = channels.map(\.receiver).filter(\.kind.takesAlerts)
        if !authEnabled || receivers.isEmpty || receivers.contains(where: { $0.isFor(standard) }) {
            return [standard]
        }
        return Set(receivers.compactMap(\.tenants.first))
    }

    /// By tenant. Attempts are counted in memory, so after a restart it is the stored backlog that shows a receiver has not recovered.
    private func failures(of channel: ReceiverChannel, reports: [ReportState], at now: Timestamp)
        -> [String: SelfAlertCondition]
    {
        let name = channel.receiver.name
        let status = channel.status
        var found: [String: SelfAlertCondition] = [:]
        func add(_ tenant: String, reason: String, state: SelfAlertCondition.State) {
            let labels = Labels([
                Label("alertname", SelfAlertCondition.receiverFailing), Label("receiver", name),
                Label("severity", "page"),
            ])
            var condition = SelfAlertCondition(
                labels, summary: "Cannot send to \(name): \(reason)", state: state, since: now)
            // People depend on the others, whereas recorded series can wait.
            condition.isUrgent = channel.receiver.kind != .remoteWrite
            found[tenant] = condition
        }
        if status.accepted == 0
            && writers.contains(where: { $0.channel === channel && $0.queue.bytes > 0 })
        {
            for report in reports {
                add(report.key.tenant, reason: "recorded series are waiting", state: .observed)
            }
        }
        let firing = Set(groups.filter { !$0.run.firingLabels.isEmpty }.map(\.key))
        for group in groups as [any AnyAlertState] + reports {
            let outbox = group.outbox
            guard let reason = outbox.errors[name],
                outbox.count(for: name) > 0 || firing.contains(group.key)
            else { continue }
            add(group.key.tenant, reason: reason, state: .observed)
        }
        for tenant in Set(status.failures.values.map(\.tenant)) {
            guard let failure = status.failure(of: tenant) else { continue }
            let isLasting = status.failures.values.contains { $0.tenant == tenant && $0.isLasting }
            add(tenant, reason: failure.reason, state: isLasting ? .due : .observed)
        }
        return found
    }
}
