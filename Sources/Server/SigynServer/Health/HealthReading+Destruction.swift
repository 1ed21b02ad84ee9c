import LogModel
import LogRetention
import Ruler
import Rules
import ServerConfig
import TenantData

extension HealthReading {
    private static let describedMax = 3
    /// A resolution repeats the summary, which must not read as if the lines were saved.
    private static let ending = ". This alert also resolves if nobody stops it"

    /// The alert is server-wide and may reach the receivers of any tenant, so it names none of several.
    var heldByGracePeriod: HealthStatus {
        guard let alerting = services.destruction.alerting else { return .unknown }
        let items = alerting.filter(\.kind.waitsForGracePeriod)
        if items.isEmpty { return .passing }
        let largest = items.sorted { $0.lines.count ?? 0 > $1.lines.count ?? 0 }.prefix(
            Self.describedMax)
        var texts = largest.map {
            services.config.authEnabled ? $0.anonymousDescription : $0.description
        }
        if items.count > texts.count {
            texts.append(plural(items.count - texts.count, "more change"))
        }
        let sentences = texts.map(Self.sentence).joined(separator: ". ")
        return .failing("\(sentences). `sigyn retention status` has the details" + Self.ending)
    }

    /// Returns a condition for each request and for each rule that has lost its age.
    func pendingDestruction(_ common: Labels) -> [ServerCondition] {
        func condition(_ status: HealthStatus, _ labels: Labels) -> ServerCondition? {
            guard var condition = status.condition(labels, at: now) else { return nil }
            // A batch of requests shares its notifications.
            condition.cause = "pending " + (labels["kind"] ?? "")
            condition.isOfServer = labels["tenant"] == nil
            return ServerCondition(condition, tenant: labels["tenant"])
        }
        guard let alerting = services.destruction.alerting else {
            let own = firing.filter { $0.labels["alertname"] == common["alertname"] }
            return own.compactMap { condition(.unknown, $0.labels) }
        }
        return alerting.filter { !$0.kind.waitsForGracePeriod }.compactMap { item in
            let own = [
                Label("id", item.id), Label("kind", item.kind.rawValue),
                Label("tenant", item.tenant),
            ]
            let labels = Labels(common.pairs + own.filter { !$0.value.isEmpty })
            return condition(.failing(Self.sentence(item.description) + Self.ending), labels)
        }
    }

    private static func sentence(_ text: String) -> String {
        text.prefix(1).uppercased() + text.dropFirst()
    }
}
