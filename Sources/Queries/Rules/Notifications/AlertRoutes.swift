import LogModel
import LogQL

/// The alerts that one receiver takes. Without matchers, and unless it is a default, it takes all.
public struct AlertRoute: Sendable {
    public var matching: LabelMatching?
    /// It takes the alerts that no receiver's matchers select.
    public var isDefault = false

    public init(matching: LabelMatching? = nil, isDefault: Bool = false) {
        self.matching = matching
        self.isDefault = isDefault
    }

    public var takesAll: Bool { matching == nil && !isDefault }
    public var selector: String? { matching.map { LogQuery(matchers: $0.matchers).description } }
}

/// A receiver that is not an Alertmanager: a chat, a pager, e-mail, SNS or a webhook.
public struct DirectReceiver: Sendable {
    /// The value of `group_by` that makes every alert a group of its own.
    public static let allLabels = "..."

    public var name: String
    public var wantsResolved: Bool
    /// See ``Notification/context``.
    public var wantsContext: Bool
    /// Each notice opens or closes an incident.
    public var hasIncidents = false
    /// Divides a pager's incidents, and the lists of alerts that any other receiver gets.
    public var groupBy: [String]?

    public init(name: String, wantsResolved: Bool = true, wantsContext: Bool = false) {
        self.name = name
        self.wantsResolved = wantsResolved
        self.wantsContext = wantsContext
    }

    /// Returns nil without `group_by`.
    func groupLabels(of labels: Labels) -> Labels? {
        guard let groupBy else { return nil }
        if groupBy == [Self.allLabels] {
            return Labels(labels.pairs.filter { $0.name != LabelAlias.selectedService })
        }
        let pairs = groupBy.compactMap { name in
            labels.label(aliased: name).map { Label(name, $0.value) }
        }
        return Labels(pairs)
    }
}

/// The receivers of one tenant's alerts, and which alerts each takes.
public struct AlertRoutes: Sendable {
    public var alertmanagers: [String] = []
    public var direct: [DirectReceiver] = []
    /// A receiver that is not listed takes every alert.
    public var byName: [String: AlertRoute] = [:]
    public var resendDelay: Int64 = 60 * .nanosecondsPerSecond
    public var directResendDelay: Int64 = 4 * 3600 * .nanosecondsPerSecond
    public var externalLabels = Labels()
    public var links = AlertLinks()

    public init() {}

    /// Returns the alert's labels with the external labels that it lacks.
    public func outgoing(_ labels: Labels) -> Labels {
        externalLabels.isEmpty ? labels : Labels(externalLabels.pairs + labels.pairs)
    }

    /// Returns the names of the receivers that take an alert.
    public func receivers(of labels: Labels) -> [String] {
        let labels = outgoing(labels)
        let all = alertmanagers + direct.map(\.name)
        guard labels["alertname"] == SelfAlertCondition.receiverFailing,
            let failing = labels["receiver"]
        else {
            return select(from: all, labels)
        }
        // A failing receiver is not told about itself, which must not leave its failure unreported.
        let others = all.filter { $0 != failing }
        let selected = select(from: others, labels)
        return selected.isEmpty && select(from: all, labels) == [failing] ? others : selected
    }

    private func select(from names: [String], _ labels: Labels) -> [String] {
        let matched = names.filter { byName[$0]?.matching?.matches(alert: labels) == true }
        return names.filter { name in
            let route = byName[name] ?? AlertRoute()
            let isFallback = route.isDefault && matched.isEmpty
            return route.takesAll || matched.contains(name) || isFallback
        }
    }

    func sends(_ labels: Labels, to name: String) -> Bool {
        byName.isEmpty || receivers(of: labels).contains(name)
    }

    /// See ``RuleEvaluation/testedLabels``. Each costs a query of a rule that is over the series
    /// limit, so there are few.
    public func testedLabels(silences: [Silence], at time: Timestamp) -> [String] {
        let matched: [String] = byName.values.compactMap(\.matching).flatMap(\.matchers).map(\.name)
        let grouped: [String] = direct.flatMap { $0.groupBy ?? [] }
        let ofRoutes = Set(matched + grouped)
        let active = silences.filter { $0.state(at: time) == .active }
        let ofSilences = Set(active.flatMap(\.matching.matchers).map(\.name))
        let names = (ofRoutes.sorted() + ofSilences.subtracting(ofRoutes).sorted()).prefix(16)
        var seen: Set<String> = []
        return names.flatMap(LabelAlias.labels).filter { seen.insert($0).inserted }
    }

    /// Whether an alert wakes somebody: by its severity, or because a pager's matchers select it.
    func pages(_ labels: Labels) -> Bool {
        if ["page", "critical"].contains(labels["severity"]?.lowercased()) { return true }
        return direct.contains {
            $0.hasIncidents && byName[$0.name]?.matching?.matches(alert: outgoing(labels)) == true
        }
    }

    /// Returns the labels of the firing alerts and self-alerts that no receiver takes, except
    /// silenced ones.
    public func unrouted(_ alerts: [Alert], at time: Timestamp, silences: [Silence]) -> [Labels] {
        if byName.isEmpty { return [] }
        let unrouted = alerts.filter { alert in
            alert.state == .firing && receivers(of: alert.matchedLabels).isEmpty
                && !silences.cover(alert, self, at: time)
        }
        return unrouted.map(\.labels)
    }
}
