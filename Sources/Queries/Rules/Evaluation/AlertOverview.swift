import LogModel
import LogQL
import LokiAPI

/// The alerts and rules of a tenant, as the Alerts page and `logq alerts` show them.
public struct AlertOverview {
    /// In the order of urgency.
    private enum State: String, CaseIterable {
        case firing, silenced, pending
    }

    private struct Item {
        var alert: Alert
        var state: State
        /// Of the silence that lasts longest.
        var silencedUntil: Timestamp?
        /// Nil for a self-alert.
        var origin: (namespace: String, group: String, revision: String, rule: CompiledRule)?
    }

    private let silences: [Silence]
    private let externalLabels: Labels
    /// Whether alerts may be hidden from the reader.
    private let isRestricted: Bool
    private var items: [Item] = []
    private var rules: [[UInt8]] = []

    public init(silences: [Silence], externalLabels: Labels, isRestricted: Bool, now: Timestamp) {
        self.isRestricted = isRestricted
        self.silences = silences.filter { $0.state(at: now) == .active }
        self.externalLabels = externalLabels
    }

    private func item(_ alert: Alert) -> Item {
        if alert.state == .pending { return Item(alert: alert, state: .pending) }
        let labels = AlertNotice(alert, externalLabels: externalLabels, validUntil: 0).matchedLabels
        let end = silences.filter { $0.covers(labels, source: alert.source) }.map(\.endsAt).max()
        return Item(alert: alert, state: end == nil ? .firing : .silenced, silencedUntil: end)
    }

    public mutating func addAlerts(of group: VisibleGroup, namespace: String) {
        let run = group.run
        for (written, rule) in zip(run.group.rules.filter { !$0.isPaused }, run.rules) where !rule.alerts.isEmpty {
            let revision = run.group.revision(of: written)
            for alert in group.alerts(of: rule) {
                var item = item(alert)
                item.origin = (namespace, run.group.name, revision, rule.compiled)
                items.append(item)
            }
        }
    }

    public mutating func addSelfAlerts(_ alerts: [Alert]) { items += alerts.map { item($0) } }

    /// - Parameter readOnlyReason: nil if the caller can change these rules.
    public mutating func addRules(
        of group: VisibleGroup, namespace: String, interval: Int64, readOnlyReason: String?,
        authors: [String: RuleAuthors], recommended: RecommendedFile?
    ) {
        let run = group.run
        for evaluated in group.rules {
            let rule = evaluated.written
            var object = JSONObject()
            object.string("namespace", namespace)
            object.string("group", run.group.name)
            object.int("groupSize", run.group.rules.count)
            object.string("interval", DurationText.prometheus(interval))
            object.string("maxLateness", DurationText.prometheus(run.group.maxLateness))
            object.string("revision", run.group.revision(of: rule))
            object.string("definition", evaluated.run.compiled.definitionHash)
            object.string("type", rule.kind.rawValue)
            object.string("name", rule.name)
            object.string("expr", rule.bareExpression)
            object.raw("meaning", Array(evaluated.run.compiled.meaning.json.text.utf8))
            object.string("for", DurationText.prometheus(rule.pendingTime))
            object.string("keepFiringFor", DurationText.prometheus(rule.keepFiringTime))
            object.pairs("groupLabels", run.group.labels)
            object.pairs("labels", rule.labels)
            object.pairs("annotations", rule.annotations)
            object.string("state", rule.isPaused ? "paused" : state(of: evaluated))
            object.string("lastError", evaluated.lastError)
            if let undecided = evaluated.undecided { object.raw("undecided", undecided.json) }
            if evaluated.isPartial { object.bool("partial", true) }
            let authors = authors[rule.name] ?? RuleAuthors()
            if !authors.createdBy.isEmpty { object.string("createdBy", authors.createdBy) }
            if !authors.changedBy.isEmpty { object.string("changedBy", authors.changedBy) }
            if let replacement = recommended?.replacement(for: rule, in: run.group) {
                object.string("recommended", replacement.yaml(withSearches: true))
            }
            if let readOnlyReason { object.string("readOnly", readOnlyReason) }
            rules.append(object.closed)
        }
    }

    private func state(of rule: VisibleGroup.ShownRule) -> String {
        switch rule.run.health {
        case .unknown: return "unknown"
        case .err: return "failing"
        case .ok:
            let states = Set(rule.alerts.map { item($0).state })
            return State.allCases.first(where: states.contains)?.rawValue ?? rule.run.kind.status.idleState
        }
    }

    /// Adds the number of alerts in each state. All events of errors count as one, as do the members of an incident.
    package func writeCounts(to object: inout JSONObject) {
        for state in State.allCases {
            let alerts = items.filter { $0.state == state && !$0.alert.isEvent }
            let incidents = alerts.compactMap(\.alert.membership?.id)
            object.int(state.rawValue, alerts.count - incidents.count + Set(incidents).count)
        }
        if isRestricted { object.bool("restricted", true) }
    }

    /// The alerts that fire, silenced or not, without the events of errors.
    public var firing: [FiringAlert] {
        items.filter { $0.state != .pending && !$0.alert.isEvent }.map {
            FiringAlert($0.alert, rule: $0.origin?.rule)
        }
    }

    /// Alerts are sorted by state, and then the newest first.
    public var json: [UInt8] {
        let sorted = State.allCases.flatMap { state in items.filter { $0.state == state }.sorted { $0.alert.activeAt > $1.alert.activeAt } }
        var object = JSONObject()
        object.objects("alerts", sorted, Self.write)
        object.array("rules", rules)
        if isRestricted { object.bool("restricted", true) }
        return object.closed
    }

    private static func write(_ item: Item, to object: inout JSONObject) {
        let alert = item.alert
        object.string("state", item.state.rawValue)
        object.pairs("labels", alert.labels.pairs)
        object.pairs("annotations", alert.annotations)
        object.string("value", GoNumber.scientific(alert.value))
        object.string("activeAt", TimeText.rfc3339(alert.activeAt))
        if let reason = alert.annotation(Alert.heldAnnotation) {
            object.raw("undecided", Undecided(since: alert.missingSince ?? alert.activeAt, reason: reason).json)
        }
        if alert.isEvent { object.bool("event", true) }
        if let membership = alert.membership { object.string("incident", membership.id) }
        if let end = item.silencedUntil { object.string("silencedUntil", TimeText.rfc3339(end)) }
        guard let (namespace, group, revision, rule) = item.origin else { return }
        if rule.meaning.isSearch, let statement = rule.meaning.statement(of: alert.value) {
            object.string("statement", statement + (rule.meaning.limit.map { " (\($0))" } ?? ""))
        }
        object.string("namespace", namespace)
        object.string("group", group)
        object.string("revision", revision)
        guard let lines = AlertLines(rule, series: alert.series) else { return }
        object.string("lines", lines.query.description)
        object.string("linesFrom", TimeText.rfc3339(lines.times(at: alert.activeAt).start))
    }
}
