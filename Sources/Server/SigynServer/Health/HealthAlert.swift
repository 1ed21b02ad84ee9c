import LogModel
import Ruler
import Rules
import ServerConfig

/// One problem of the server: its Prometheus rule, and its self-alert or the reason for having none.
public struct HealthAlert: Sendable {
    enum Severity: String, Sendable {
        /// Logs are being lost.
        case page
        case warning
    }

    typealias Check = any KeyPath<HealthReading, HealthStatus> & Sendable
    /// By tenant.
    typealias TenantCheck = any KeyPath<HealthReading, [String: HealthStatus]> & Sendable

    enum SelfAlert: Sendable {
        case check(Check, stopsHeartbeat: Bool = false)
        /// Those of one severity share their messages and their incident, because one failure of a
        /// disk or bucket raises several. Those that page stop the heartbeat.
        case storage(Check)
        /// For a file that is read at this interval.
        case file(Check, interval: any KeyPath<Config, Int64> & Sendable)
        case ofTenants(TenantCheck)
        /// One for each pending destruction that does not wait for the grace period.
        case destruction
        /// One for each service and reason with lost entries.
        case losses
        /// One for each agent or source.
        case ofAgents(any KeyPath<HealthReading, [HealthReading.AgentFinding]> & Sendable)
        /// One for each user or token, with its summary.
        case ofCredentials(any KeyPath<HealthReading, [String: String]> & Sendable)
        /// The ruler raises it.
        case ruler

        /// There is none: a server that is gone cannot report.
        case heartbeat
        /// There is none: the self-alert of this row has the cause or the consequence.
        case covered(by: String)
        /// There is none: no receiver would take it either.
        case alertsPage
        /// There is none: logs are still stored, kept and watched.
        case noLoss
    }

    let name: String
    let severity: Severity
    let selfAlert: SelfAlert
    private let pending: String?
    private let expression: String
    private let summary: String

    /// - Parameter pending: the `for` of the Prometheus rule.
    init(
        _ name: String, _ severity: Severity, _ selfAlert: SelfAlert, pending: String? = nil,
        _ expression: String, _ summary: String
    ) {
        self.name = name
        self.severity = severity
        self.selfAlert = selfAlert
        self.pending = pending
        self.expression = expression
        self.summary = summary
    }

    static let all = groups.flatMap(\.alerts)

    // MARK: self-alerts

    func conditions(in reading: HealthReading) -> [ServerCondition] {
        let labels = Labels([Label("alertname", name), Label("severity", severity.rawValue)])
        func ofServer(_ check: Check, stopsHeartbeat: Bool) -> [ServerCondition] {
            let status = reading[keyPath: check]
            guard var condition = status.condition(labels, at: reading.now) else { return [] }
            condition.isUrgent = true
            condition.isOfServer = true
            if case .storage = selfAlert {
                condition.cause = "storage " + severity.rawValue
                condition.incident = condition.cause
            }
            if case .file(_, let interval) = selfAlert {
                condition.awaitReload(interval: reading.config[keyPath: interval])
            }
            var found = ServerCondition(condition)
            found.stopsHeartbeat = stopsHeartbeat && condition.state != .observed
            return [found]
        }
        switch selfAlert {
        case .check(let check, let stops): return ofServer(check, stopsHeartbeat: stops)
        case .storage(let check):
            return ofServer(check, stopsHeartbeat: severity == .page || reading.lacksSharedCatalog)
        case .file(let check, _): return ofServer(check, stopsHeartbeat: false)
        case .ofTenants(let check):
            return reading[keyPath: check].compactMap { tenant, status in
                let own = Labels(labels.pairs + [Label("tenant", tenant)])
                return status.condition(own, at: reading.now).map {
                    ServerCondition($0, tenant: tenant)
                }
            }
        case .ofAgents(let check): return reading.conditions(of: reading[keyPath: check], labels)
        case .ofCredentials(let check):
            return reading.conditions(ofCredentials: reading[keyPath: check], labels)
        case .destruction: return reading.pendingDestruction(labels)
        case .losses: return reading.lostEntries(labels)
        case .ruler, .heartbeat, .covered, .alertsPage, .noLoss: return []
        }
    }

    // MARK: Prometheus

    /// The text of config/prometheus/sigyn.rules.yaml.
    public static var prometheusRules: String {
        let header = """
            # Prometheus alert rules for the conditions in docs/reference/monitoring.md; docs/how-to/monitor-sigyn.md installs them.
            # They are PromQL: config/rules has the LogQL rules that Sigyn itself evaluates. Generated by `make references`.
            groups:

            """
        let texts = groups.map { group in
            let lines =
                ["  - name: \(group.name)", "    rules:"] + group.alerts.flatMap(\.ruleLines)
            return lines.joined(separator: "\n") + "\n"
        }
        return header + texts.joined(separator: "\n")
    }

    private var ruleLines: [String] {
        let parts = expression.split(separator: "\n")
        var lines = ["# " + note, "- alert: \(name)"]
        lines +=
            parts.count == 1
            ? ["  expr: \(expression)"] : ["  expr: |-"] + parts.map { "    \($0)" }
        if let pending { lines.append("  for: \(pending)") }
        lines.append("  labels: {severity: \(severity.rawValue)}")
        lines.append("  annotations: {summary: \(GoQuote.quoted(summary))}")
        return lines.map { "      " + $0 }
    }

    private var note: String {
        switch selfAlert {
        case .heartbeat: "No self-alert: a heartbeat receiver reports it."
        case .covered(let other): "No self-alert: see \(other)."
        case .alertsPage: "No self-alert: the Alerts page shows it."
        case .noLoss: "No self-alert: logs are still stored, kept and watched."
        default: "Also a self-alert."
        }
    }
}

/// The result of one check.
enum HealthStatus: Equatable, Sendable {
    case passing
    /// There is no evidence yet, such as after a restart. An alert that fires keeps firing.
    case unknown
    /// It may still be a hiccup.
    case pending(String)
    case failing(String, details: [Label] = [])

    /// - Parameter summary: nil if the check passes.
    init(_ summary: String?) { self = summary.map { .failing($0) } ?? .passing }

    /// Returns the worse of the two, or else this one.
    func or(_ other: HealthStatus) -> HealthStatus {
        switch (self, other) {
        case (.passing, _), (.unknown, .pending), (.unknown, .failing), (.pending, .failing): other
        default: self
        }
    }

    func condition(_ labels: Labels, at now: Timestamp) -> SelfAlertCondition? {
        switch self {
        case .passing:
            return nil
        case .unknown:
            return SelfAlertCondition(labels, summary: nil, state: .observed, since: now)
        case .pending(let summary):
            return SelfAlertCondition(labels, summary: summary, state: .pending, since: now)
        case .failing(let summary, let details):
            var condition = SelfAlertCondition(labels, summary: summary, state: .due, since: now)
            condition.details = details
            return condition
        }
    }
}
