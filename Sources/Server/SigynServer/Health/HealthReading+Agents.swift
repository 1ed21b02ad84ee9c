import Delivery
import Documents
import LogModel
import Ruler
import Rules

extension HealthReading {
    /// The result of a check for one agent, or for one of its sources.
    struct AgentFinding {
        var agent: AgentStatus
        var source: String?
        /// Names a failure that began while the source had another.
        var failure: String?
        var status: HealthStatus
    }

    /// For each tenant and alert name, and as many for later failures. Admin lists all.
    private static let agentAlertsMax = 50

    var agentsDown: [AgentFinding] {
        services.senders.agents.statuses.filter { $0.health != .passing }.map {
            AgentFinding(agent: $0, status: $0.health)
        }
    }

    var failingSources: [AgentFinding] {
        services.senders.agents.statuses.flatMap { agent in
            let findings = agent.sourceFailures.map {
                AgentFinding(
                    agent: agent, source: $0.source, failure: $0.failure, status: $0.status)
            }
            // The alert without `failure` names only its source, so it lasts while that fails.
            let lasting = Dictionary(grouping: findings, by: \.source).values.filter { failures in
                failures.allSatisfy { $0.failure != nil }
            }
            return findings
                + lasting.map { failures in
                    var first = AgentFinding(
                        agent: agent, source: failures[0].source, status: .unknown)
                    if case .failing(let summary, _) = failures[0].status {
                        first.status = .pending(summary)
                    }
                    return first
                }
        }
    }

    func conditions(of findings: [AgentFinding], _ common: Labels) -> [ServerCondition] {
        var byTenant: [String: [Labels: SelfAlertCondition]] = [:]
        for finding in findings.sorted(by: { $0.agent.key.id < $1.agent.key.id }) {
            let tenant = finding.agent.key.tenant
            var labels = common
            labels["tenant"] = tenant
            labels["source"] = finding.source
            // The same failure on many hosts shares its notifications. So do the later failures of
            // a source, which do not wait for those of its first.
            let cause = labels.description + (finding.failure == nil ? "" : " later")
            labels["failure"] = finding.failure
            let incident = labels.description
            labels["host"] = finding.agent.record.report.host
            guard var condition = finding.status.condition(labels, at: now) else { continue }
            condition.cause = cause
            condition.incident = incident
            if finding.source == nil && finding.agent.state == .silent {
                condition.since = min(now, finding.agent.record.receivedAt)
            }
            byTenant[tenant, default: [:]][labels] = condition
        }
        let announced = Set(firing.map(\.labels))
        return byTenant.flatMap { tenant, found in
            let tiers = Dictionary(grouping: found.values) { $0.labels.has("failure") }.values
            return tiers.flatMap { Self.limited($0, to: Self.agentAlertsMax, announced: announced) }
                .map { ServerCondition($0, tenant: tenant) }
        }
    }

    static func limited(
        _ conditions: [SelfAlertCondition], to countMax: Int, announced: Set<Labels>
    ) -> [SelfAlertCondition] {
        // An alert that gave way to another would read as resolved.
        let kept = conditions.filter { announced.contains($0.labels) }
        let new = conditions.filter { !announced.contains($0.labels) }
        return kept
            + new.sorted { $0.labels < $1.labels }.prefix(max(0, countMax - kept.count))
    }
}
