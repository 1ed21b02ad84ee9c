import LogModel
import LokiAPI

/// A label or field that a query depends on, and that its streams no longer provide.
public struct Blindness: Equatable, Sendable {
    public enum Kind: String, Sendable {
        /// A stream label has vanished.
        case label
        /// A parsed field or structured metadata has vanished.
        case field
        /// The values no longer parse as a number, duration or size.
        case number
    }

    public var name: String
    public var kind: Kind
    /// The newest line that had it; nil: none in the time that was searched.
    public var lastSeen: Timestamp?

    public var message: String {
        let subject = "the \(kind == .label ? "label" : "field") \(name)"
        guard let lastSeen else {
            return kind == .number
                ? "no value of \(subject) in the last 24 hours parses as the number that the query expects"
                : "no line of the last 24 hours has \(subject)"
        }
        let time = RFC3339.text(lastSeen - lastSeen % .nanosecondsPerSecond)
        return kind == .number
            ? "\(subject) has not parsed as the number that the query expects since \(time)"
            : "\(subject) has been missing from new lines since \(time)"
    }

    public var json: [UInt8] {
        var object = JSONObject()
        object.string("name", name)
        object.string("kind", kind.rawValue)
        object.optional("last_seen", lastSeen.map { RFC3339.text($0) })
        object.string("message", message)
        return object.closed
    }
}

extension Blindness {
    init(_ json: JSONValue) throws(FormatError) {
        let kind = try json.required("kind") { $0.string.flatMap(Kind.init) }
        self.init(name: try json.required("name", \.string), kind: kind, lastSeen: json["last_seen"]?.string.flatMap(TimeText.rfc3339))
    }
}

extension GroupRun {
    /// Takes the findings of a check, by the rules' expressions.
    public mutating func setBlindness(_ findings: [String: [Blindness]]) {
        for index in rules.indices {
            if let found = findings[rules[index].rule.expression] { rules[index].blindness = found }
        }
    }

    /// One self-alert for each rule and name. Those about one name share their notifications.
    public func blindRules(namespace: String) -> [SelfAlertCondition] {
        rules.flatMap { run in
            run.blindness.map { finding in
                let pairs = [
                    ("alertname", SelfAlertCondition.ruleBlind), ("namespace", namespace), ("rule_group", group.name),
                    ("rule", run.rule.name), ("field", finding.name), ("severity", "warning"),
                ]
                let summary = "Rule \(run.rule.name) is blind: \(finding.message)"
                let labels = Labels(pairs.map { Label($0, $1) })
                var condition = SelfAlertCondition(labels, summary: summary, state: .due, since: finding.lastSeen ?? lastTime ?? 0)
                condition.cause = "blind " + finding.name
                condition.isUrgent = true
                condition.source = run.compiled.inputs.failureSource
                return condition
            }
        }
    }
}
