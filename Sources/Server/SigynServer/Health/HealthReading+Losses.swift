import LogModel
import LogStorage
import LokiAPI
import Ruler
import Rules

extension HealthReading {
    /// Returns one condition for each service and reason. Those of a tenant share their notifications.
    func lostEntries(_ common: Labels) -> [ServerCondition] {
        var statuses: [Labels: HealthStatus] = [:]
        // A restart forgets the losses, which must not resolve their alerts.
        if store.failures.clock.monotonic() - store.failures.startedAt < FailureRecord.silenceMax {
            for alert in firing where alert.labels["alertname"] == common["alertname"] {
                statuses[alert.labels] = .unknown
            }
        }
        for (key, loss) in services.intake.attempts.losses.sweep() {
            var labels = common
            labels["tenant"] = key.tenant.isEmpty ? nil : key.tenant
            labels[ServiceKey.label] = key.service.isEmpty ? nil : key.service
            labels["reason"] = key.reason.rawValue
            statuses[labels] = .failing(Self.summary(of: loss, key))
        }
        return statuses.compactMap { labels, status in
            guard var condition = status.condition(labels, at: now) else { return nil }
            var shared = common
            shared["tenant"] = labels["tenant"]
            condition.cause = shared.description
            condition.isOfServer = !labels.has("tenant")
            return ServerCondition(condition, tenant: labels["tenant"])
        }
    }

    private static func summary(of loss: LostEntries.Loss, _ key: LostEntries.Key) -> String {
        let subject = key.service.isEmpty ? "Pushed entries" : "Entries of \(key.service)"
        let count = loss.entries > 0 ? " (\(loss.entries) so far)" : ""
        return "\(subject) are not stored\(count): \(key.reason.explanation). \(loss.detail)"
    }
}
