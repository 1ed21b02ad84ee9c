import LogModel
import Ruler
import Rules

extension HealthReading {
    /// For each alert name. Admin lists all.
    private static let credentialAlertsMax = 50

    var passwordGuessing: HealthStatus {
        let passwords = context.access.passwords
        return HealthStatus(passwords.failureSummary)
            .or(passwords.mayHaveForgottenRun ? .unknown : .passing)
    }

    var expiringCredentials: [String: String] {
        CredentialWarnings(services.accounts, at: now).expiring
    }

    var rejectedCredentials: [String: String] {
        CredentialWarnings(services.accounts, at: now).rejected
    }

    /// - Parameter summaries: by the credential's name.
    func conditions(ofCredentials summaries: [String: String], _ common: Labels)
        -> [ServerCondition]
    {
        let conditions = summaries.map { name, summary in
            var labels = common
            labels["credential"] = name
            var condition = SelfAlertCondition(labels, summary: summary, state: .due, since: now)
            condition.isOfServer = true
            return condition
        }
        let announced = Set(firing.map(\.labels))
        return Self.limited(conditions, to: Self.credentialAlertsMax, announced: announced).map {
            ServerCondition($0)
        }
    }
}
