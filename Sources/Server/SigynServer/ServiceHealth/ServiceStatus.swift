import LogAnalysis
import LogEngine
import LogModel
import Rules

/// A service with its alerts and errors, and the state that follows from them.
struct ServiceStatus {
    /// The worst first.
    enum State: String, CaseIterable {
        case failing, stopped, degraded, ok
        /// It has no lines in the last hour, and is not expected to.
        case quiet

        var rank: Int { Self.allCases.firstIndex(of: self) ?? 0 }
    }

    private static let quietTime = 3600 * Int64.nanosecondsPerSecond

    let health: ServiceHealth
    /// Those that are neither resolved nor muted.
    let errors: [ErrorRow]
    /// Nil if the caller may not see it.
    var activity: ServiceActivity?
    private(set) var state = State.ok
    private(set) var reason = ""

    init(_ health: ServiceHealth, errors: [ErrorRow]) {
        self.health = health
        self.errors = errors.filter {
            !$0.isMuted && $0.state != .resolved && $0.environments.contains(health.id.environment)
        }
    }

    var newErrors: [ErrorRow] {
        errors.filter { $0.state == .returned || $0.newIn.contains(health.id.environment) }
    }

    /// Whether its own lines show a problem, which an alert about all environments may mean.
    func showsTrouble(at now: Timestamp) -> Bool {
        health.hasStopped || health.recent.failures > 0 || errors.contains { $0.isOngoing(at: now) }
    }

    mutating func assess(alerts: [FiringAlert], at now: Timestamp) {
        let current = alerts.filter { !$0.isRecovering }
        let recent = health.recent
        let ongoing = newErrors.filter { $0.isOngoing(at: now) }
        let hasStopped = health.hasStopped || current.contains(where: \.isSilence)
        if hasStopped {
            (state, reason) = (.stopped, "Its lines have stopped")
        } else if recent.isFailing {
            let work = health.outcomes.jobs > health.outcomes.count / 2 ? "jobs" : "requests"
            (state, reason) = (
                .failing,
                "\(recent.failures) of \(recent.count) \(work) failed in \(recent.minutes) min"
            )
        } else if let alert = current.first(where: \.isSevere) ?? current.first {
            (state, reason) = (alert.isSevere ? .failing : .degraded, Self.text(of: alert))
        } else if let alert = alerts.first {
            (state, reason) = (.degraded, "\(alert.name) is ending")
        } else if activity?.rejections.values.contains(where: { now - $0.last < Self.quietTime })
            == true
        {
            (state, reason) = (.degraded, "Some of its lines are rejected")
        } else if now.saturatingSubtract(health.lastLine) > Self.quietTime {
            state = .quiet
        } else if !ongoing.isEmpty {
            reason =
                ongoing.count == 1
                ? "A new error is occurring" : "\(ongoing.count) new errors are occurring"
        }
    }

    private static func text(of alert: FiringAlert) -> String {
        let subject = alert.labels["operation"].map { " \($0)" } ?? ""
        return alert.name + subject + (alert.statement.map { ": " + $0 } ?? "")
    }

    /// The worst first: by state, new errors and failure rate, and then the busiest.
    static func isWorse(_ first: ServiceStatus, _ second: ServiceStatus) -> Bool {
        func order(_ status: ServiceStatus) -> (Int, Int, Double, Int, Int, ServiceID) {
            let health = status.health
            let recentRate =
                health.recent.isFailing
                ? Double(health.recent.failures) / Double(health.recent.count) : nil
            return (
                status.state.rank, recentRate != nil || !status.newErrors.isEmpty ? 0 : 1,
                -(recentRate ?? health.outcomes.failureRate ?? 0),
                -health.outcomes.count, -health.lines.reduce(0, +), health.id
            )
        }
        return order(first) < order(second)
    }
}
