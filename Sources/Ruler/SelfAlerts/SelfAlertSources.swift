import Delivery
import LogCatalog
import LogModel
import Rules
import ServerConfig
import ServerSupport

/// A problem of the whole server, which is sent as a self-alert whether or not any rule exists.
///
///     ServerCondition("SigynStoreLost") { [store] in store.fault?.message }
public struct ServerCondition: Sendable {
    let name: String
    let summary: @Sendable () -> String?

    /// - Parameters:
    ///   - name: the `alertname`.
    ///   - summary: polled every second from the start of the ruler; nil resolves the alert, also one from before a restart.
    public init(_ name: String, summary: @escaping @Sendable () -> String?) {
        self.name = name
        self.summary = summary
    }
}

/// A problem of single tenants, which is sent as a self-alert to the receivers of each.
public struct TenantCondition: Sendable {
    let name: String
    let summaries: @Sendable () -> [(tenant: String, summary: String)]

    /// - Parameter summaries: polled as that of a ``ServerCondition`` is; the alert of a tenant that is not in it resolves.
    public init(_ name: String, summaries: @escaping @Sendable () -> [(tenant: String, summary: String)]) {
        self.name = name
        self.summaries = summaries
    }
}

/// Everything that can raise a self-alert, at one moment.
struct SelfAlertSources: Sendable {
    struct InvalidFile: Sendable {
        var tenant: String
        var namespace: String
        var error: String
    }

    /// A receiver counts as failing after this many attempts, and this time.
    private static let receiverPatience = (attempts: 3, nanoseconds: 10 * Timestamp.nanosecondsPerSecond)

    /// Of all nodes, including removed groups that still have notifications to send.
    var groups: [GroupState] = []
    var invalidFiles: [InvalidFile] = []
    var channels: [ReceiverChannel] = []
    var writers: [RemoteWriter] = []
    var server: [ServerCondition] = []
    var tenants: [TenantCondition] = []

    /// By tenant, the failing and blind rules. Only the node that evaluates a group announces them.
    func ruleFailures() -> [String: [SelfAlertCondition]] {
        var found: [String: [SelfAlertCondition]] = [:]
        for group in groups where !group.isRemoved {
            let run = group.run
            for var condition in run.ruleFailures + run.blindRules(namespace: group.key.namespace) {
                if !group.checkOwned() { condition.state = .observed }
                found[group.key.tenant, default: []].append(condition)
            }
        }
        return found
    }

    /// By tenant, the conditions that several nodes may see at once.
    ///
    /// - Parameter reports: the stored self-alerts of all nodes.
    func sharedConditions(reports: [GroupState], authEnabled: Bool, at now: Timestamp) -> [String: [SelfAlertCondition]] {
        var found: [String: [SelfAlertCondition]] = [:]
        for file in invalidFiles {
            let labels = Labels([Label("alertname", "SigynRuleFileInvalid"), Label("namespace", file.namespace)])
            let summary = "Invalid rule file: \(file.error.cut(to: 1000))"
            found[file.tenant, default: []].append(SelfAlertCondition(labels, summary: summary, state: .due, since: now))
        }
        for channel in channels {
            for (tenant, condition) in failures(of: channel, reports: reports, at: now) { found[tenant, default: []].append(condition) }
        }
        for source in server {
            guard let summary = source.summary() else { continue }
            var condition = SelfAlertCondition(Labels([Label("alertname", source.name)]), summary: summary, state: .due, since: now)
            condition.isUrgent = true
            for tenant in operatorTenants(authEnabled: authEnabled) { found[tenant, default: []].append(condition) }
        }
        for source in tenants {
            for (tenant, summary) in source.summaries() {
                let labels = Labels([Label("alertname", source.name), Label("tenant", tenant)])
                let condition = SelfAlertCondition(labels, summary: summary, state: .due, since: now)
                let recipients = tenant == Config.Audit.tenant ? operatorTenants(authEnabled: authEnabled) : [tenant]
                for recipient in recipients { found[recipient, default: []].append(condition) }
            }
        }
        return found
    }

    /// The tenants in whose name server conditions are sent: one, unless every receiver is restricted to others.
    private func operatorTenants(authEnabled: Bool) -> Set<String> {
        let standard = TenantHeader.withoutAuthentication
        let receivers = channels.map(\.receiver).filter { $0.kind != .remoteWrite }
        if !authEnabled || receivers.contains(where: { $0.isFor(standard) }) { return [standard] }
        return Set(receivers.compactMap(\.tenants.first))
    }

    /// By tenant. Attempts are counted in memory, so after a restart it is the stored backlog that shows a receiver has not recovered.
    private func failures(of channel: ReceiverChannel, reports: [GroupState], at now: Timestamp) -> [String: SelfAlertCondition] {
        let name = channel.receiver.name
        let status = channel.status
        var found: [String: SelfAlertCondition] = [:]
        func add(_ tenant: String, reason: String, state: SelfAlertCondition.State) {
            let labels = Labels([Label("alertname", SelfAlertCondition.receiverFailing), Label("receiver", name)])
            var condition = SelfAlertCondition(labels, summary: "Cannot send to \(name): \(reason)", state: state, since: now)
            // People depend on the others, whereas recorded series can wait.
            condition.isUrgent = channel.receiver.kind != .remoteWrite
            found[tenant] = condition
        }
        if status.accepted == 0 && writers.contains(where: { $0.channel === channel && $0.queue.bytes > 0 }) {
            for report in reports { add(report.key.tenant, reason: "recorded series are waiting", state: .observed) }
        }
        for group in groups + reports {
            let run = group.run
            guard let reason = run.outbox.errors[name], run.outbox.count(for: name) > 0 || !run.firingLabels.isEmpty else { continue }
            add(group.key.tenant, reason: reason, state: .observed)
        }
        for tenant in Set(status.failures.values.map(\.tenant)) {
            guard let failure = status.failure(of: tenant) else { continue }
            let isDue = failure.attempts >= Self.receiverPatience.attempts && now - failure.since >= Self.receiverPatience.nanoseconds
            add(tenant, reason: failure.reason, state: isDue ? .due : .observed)
        }
        return found
    }
}
