import LogModel
import LokiAPI

/// Which rules an answer is to show; an empty list lets everything pass.
public struct RuleFilter: Sendable {
    public var kind: Rule.Kind?
    public var files: [String] = []
    public var groups: [String] = []
    public var names: [String] = []

    public init() {}
}

extension GroupRun {
    /// The group as Prometheus' API has it; nil where no rule passes the filter.
    ///
    /// - Parameter interval: nanoseconds between evaluations.
    public func json(namespace: String, interval: Int64, filter: RuleFilter = RuleFilter(), for grant: ReadGrant? = nil) -> [UInt8]? {
        func passes(_ name: String, _ names: [String]) -> Bool { names.isEmpty || names.contains(name) }
        guard passes(namespace, filter.files), passes(group.name, filter.groups) else { return nil }
        let visible = VisibleGroup(self, to: grant)
        let shown = visible.rules.filter { passes($0.written.name, filter.names) && (filter.kind == nil || $0.written.kind == filter.kind) }
        // A group without rules is there as long as nobody looks for some.
        if shown.isEmpty && !(visible.isWhole && group.rules.isEmpty && filter.kind == nil && filter.names.isEmpty) { return nil }
        var object = JSONObject()
        object.string("name", group.name)
        object.string("file", namespace)
        object.array("rules", shown.map(\.json))
        object.double("interval", Double(interval) / 1e9)
        object.int("limit", group.limit)
        object.time("lastEvaluation", outcome.startedAt)
        object.double("evaluationTime", outcome.seconds)
        return object.closed
    }
}

extension VisibleGroup {
    /// Alerts that are pending or firing, one object each.
    public var alertsJSON: [[UInt8]] { run.rules.flatMap { alerts(of: $0).map(\.json) } }
}

extension VisibleGroup.ShownRule {
    /// `unknown` before the first evaluation, else the gravest of its alerts.
    private var state: String {
        if run.outcome?.startedAt == nil { return "unknown" }
        let states = Set(alerts.map(\.state))
        return states.contains(.firing) ? "firing" : states.contains(.pending) ? "pending" : "inactive"
    }

    fileprivate var json: [UInt8] {
        var object = JSONObject()
        let rule = run.rule
        let isAlert = rule.kind == .alert
        if isAlert { object.string("state", state) }
        object.string("name", rule.name)
        object.string("query", run.compiled.shownQuery)
        if isAlert {
            object.double("duration", Double(rule.pendingTime) / 1e9)
            if rule.keepFiringTime > 0 { object.double("keepFiringFor", Double(rule.keepFiringTime) / 1e9) }
        }
        object.pairs("labels", rule.labels)
        if isAlert {
            object.pairs("annotations", rule.annotations)
            object.array("alerts", alerts.map(\.json))
        }
        object.string("health", run.health.rawValue)
        object.string("lastError", lastError)
        if let undecided { object.raw("undecided", undecided.json) }
        if isPartial { object.bool("partial", true) }
        object.string("type", isAlert ? "alerting" : "recording")
        object.time("lastEvaluation", run.outcome?.startedAt)
        object.double("evaluationTime", run.outcome?.seconds ?? 0)
        return object.closed
    }
}

extension Alert {
    /// Its form in Prometheus' API.
    package var json: [UInt8] {
        var object = JSONObject()
        object.pairs("labels", labels.pairs)
        object.pairs("annotations", annotations)
        object.string("state", state.rawValue)
        object.string("activeAt", TimeText.rfc3339(activeAt))
        object.string("value", GoNumber.scientific(value))
        return object.closed
    }
}

extension JSONObject {
    mutating func pairs(_ name: String, _ pairs: [Label]) {
        object(name) { inner in
            for pair in pairs { inner.string(pair.name, pair.value) }
        }
    }

    /// Nil is Go's zero time.
    fileprivate mutating func time(_ name: String, _ time: Timestamp?) {
        string(name, time.map { TimeText.rfc3339($0) } ?? "0001-01-01T00:00:00Z")
    }
}
