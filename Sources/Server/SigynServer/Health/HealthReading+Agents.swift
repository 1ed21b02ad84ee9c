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
        var status: HealthStatus
    }

    /// For each tenant and alert name. Admin lists all.
    private static let agentAlertsMax = 50

    var agentsDown: [AgentFinding] {
        services.senders.agents.statuses.filter { $0.health != .passing }.map {
            AgentFinding(agent: $0, status: $0.health)
        }
    }

    var failingSources: [AgentFinding] {
        services.senders.agents.statuses.flatMap { agent in
            agent.failingSources.map {
                AgentFinding(agent: agent, source: $0.name, status: .failing($0.summary))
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
            // The same failure on many hosts shares its notifications.
            let cause = labels.description
            labels["host"] = finding.agent.record.report.host
            guard var condition = finding.status.condition(labels, at: now) else { continue }
            condition.cause = cause
            condition.incident = cause
            byTenant[tenant, default: [:]][labels] = condition
        }
        let announced = Set(firing.map(\.labels))
        return byTenant.flatMap { tenant, found in
            // An alert that gave way to another would read as resolved.
            let kept = found.values.filter { announced.contains($0.labels) }
            let new = found.values.filter { !announced.contains($0.labels) }
            let room = max(0, Self.agentAlertsMax - kept.count)
            let added = new.sorted { $0.labels < $1.labels }.prefix(room)
            return (kept + added).map { ServerCondition($0, tenant: tenant) }
        }
    }
}
