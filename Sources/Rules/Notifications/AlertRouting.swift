import LogModel
import LogQL

/// The alerts that one receiver takes. Without matchers, and unless it is a default, it takes all.
public struct AlertRoute: Sendable {
    public var matching: LabelMatching?
    /// It takes the alerts that no receiver's matchers select.
    public var isDefault = false

    public init(matching: LabelMatching? = nil, isDefault: Bool = false) { (self.matching, self.isDefault) = (matching, isDefault) }

    public var takesAll: Bool { matching == nil && !isDefault }
    public var selector: String? { matching.map { LogQuery(matchers: $0.matchers).description } }
}

extension Audience {
    /// Returns the alert's labels with the external labels that it lacks.
    public func outgoing(_ labels: Labels) -> Labels { Labels(labels.pairs + externalLabels.pairs.filter { !labels.has($0.name) }) }

    /// Returns the names of the receivers that take an alert.
    public func receivers(of labels: Labels) -> [String] {
        let labels = outgoing(labels)
        let all = alertmanagers + chats.map(\.name)
        guard labels["alertname"] == SelfAlertCondition.receiverFailing, let failing = labels["receiver"] else {
            return select(from: all, labels)
        }
        // A failing receiver is not told about itself, which must not leave its failure unreported.
        let others = all.filter { $0 != failing }
        let selected = select(from: others, labels)
        return selected.isEmpty && select(from: all, labels) == [failing] ? others : selected
    }

    private func select(from names: [String], _ labels: Labels) -> [String] {
        let matched = names.filter { routes[$0]?.matching?.matches(labels) == true }
        return names.filter { name in
            let route = routes[name] ?? AlertRoute()
            return route.takesAll || matched.contains(name) || route.isDefault && matched.isEmpty
        }
    }

    func sends(_ labels: Labels, to name: String) -> Bool { routes.isEmpty || receivers(of: labels).contains(name) }
}

extension GroupRun {
    /// Returns the labels of the firing alerts and self-alerts that no receiver's route takes, except silenced ones.
    public func unrouted(for audience: Audience, at time: Timestamp, silences: [Silence]) -> [Labels] {
        if audience.routes.isEmpty { return [] }
        let firing = firingLabels + announcedAlerts.filter { $0.state == .firing }.map(\.labels)
        return firing.filter { audience.receivers(of: $0).isEmpty && !silences.cover(audience.outgoing($0), at: time) }
    }
}
