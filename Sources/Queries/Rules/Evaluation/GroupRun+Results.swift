import LogModel
import LogQL
import LokiAPI

/// An alert has begun to fire, or has ended: one line of its history.
public struct AlertTransition: Sendable {
    let alert: Alert
    let isFiring: Bool
    public let time: Timestamp

    public var source: ResultSource { alert.source ?? .everything }

    public var streamLabels: Labels {
        var labels = alert.historyLabels
        labels[InternalStream.alertHistory.label] = labels["alertname"]
        return labels
    }

    /// - Parameter namespace: empty for a self-alert. One about a rule may quote any stream of the tenant, so its summary is not stored:
    ///   its labels would not restrict who reads it, nor select it for erasure.
    public func line(namespace: String, group: String) -> String {
        let keepsSummary = !namespace.isEmpty || alert.isOfServer
        let summary = keepsSummary && !alert.isEvent ? alert.annotation("summary") : nil
        let members: [(name: String, value: JSONValue)] = [
            ("state", .text(isFiring ? "firing" : alert.isEvent ? "expired" : "resolved")),
            ("namespace", .text(namespace)),
            ("group", .text(group)),
            ("value", alert.value.isFinite ? .number(GoNumber.general(alert.value, limit: 21)) : .null),
            ("active_at", .text(RFC3339.text(alert.activeAt, fractionDigits: 3))),
            ("summary", .text(summary?.cut(to: 4096) ?? "")),
        ]
        return JSONValue.members(members + clearing + incidentMembers).text
    }

    /// When the condition last held, if `keep_firing_for` has delayed the end.
    private var clearing: [(name: String, value: JSONValue)] {
        guard !isFiring, let time = alert.missingSince, time != alert.resolvedAt else { return [] }
        return [("cleared_at", .text(RFC3339.text(time, fractionDigits: 3)))]
    }

    private var incidentMembers: [(name: String, value: JSONValue)] {
        guard let membership = alert.membership else { return [] }
        let texts = [
            ("incident", membership.id), ("rule", membership.rule),
            ("onset", alert.onset.map { RFC3339.text($0, fractionDigits: 3) } ?? ""),
        ]
        return texts.filter { !$1.isEmpty }.map { (name: $0, value: .text($1)) }
    }
}

extension Alert {
    /// An error's title is text of its line, which the history outlives. An alert from before variants must end in its own stream.
    var historyLabels: Labels {
        var labels = labels
        labels[TextMask.fingerprintLabel] = nil
        if isEvent && labels[ErrorLabel.variant] != nil { labels[ErrorLabel.title] = nil }
        return labels
    }
}

extension AlertTransition {
    init(endOf alert: Alert, at time: Timestamp) {
        self.init(alert: alert, isFiring: false, time: max(time, (alert.firedAt ?? .min).saturatingAdd(1)))
    }
}

extension RecordedSample {
    /// The labels of the stream that stores its series.
    public var streamLabels: Labels {
        var labels = labels
        labels[InternalStream.series.label] = labels["__name__"]
        labels["__name__"] = nil
        // A rule over the history of alerts inherits this label, which would make the series a history.
        labels["alertname"] = labels["alertname"] ?? labels[InternalStream.alertHistory.label]
        labels[InternalStream.alertHistory.label] = nil
        return labels
    }

    /// The line that stores it.
    public var line: String {
        guard isEnd else { return SampleLine.text(value, revision: revision) }
        return revision > 0 ? "\(SampleLine.end) \(SampleLine.revisionField)=\(revision)" : SampleLine.end
    }
}

extension AlertOwner {
    private var firingAlerts: [Labels: Alert] {
        let firing = allAlerts.filter { $0.state == .firing }
        return Dictionary(firing.map { ($0.labels, $0) }) { first, _ in first }
    }

    /// - Parameter time: of the evaluation, or of the change of the rules.
    package func transitions(since old: Self, at time: Timestamp) -> [AlertTransition] {
        let (before, after) = (old.firingAlerts, firingAlerts)
        let begun = after.values.filter { alert in before[alert.labels].map { $0.firedAt != alert.firedAt } ?? true }
        let ended = before.values.filter { after[$0.labels] == nil }
        return begun.map { AlertTransition(alert: $0, isFiring: true, time: $0.firedAt ?? time) }
            + ended.map { AlertTransition(endOf: $0, at: time) }
    }
}

/// What a group stores in Sigyn itself.
extension GroupRun {
    /// Removes and returns the ends of the alerts that lost their rules.
    public mutating func takeUnrecordedEnds() -> [AlertTransition] { exchange(&unrecordedEnds, with: []) }

    /// The series that wait for late lines, with those of their labels that are known.
    ///
    /// Rules that read series are left out, because two of them could wait for each other.
    public var unwrittenSeries: [SourceEvidence.LateStream] {
        guard let lastTime, !group.isRemoteWriteOnly else { return [] }
        return rules.filter { $0.health == .ok }.flatMap { run -> [SourceEvidence.LateStream] in
            let unwritten = run.kind.status.unwritten
            if unwritten.isEmpty || run.compiled.readsSeries { return [] }
            return unwritten.map { labels, step in
                var stream = labels
                for label in run.rule.labels where !label.value.isEmpty { stream[label.name] = label.value }
                stream[InternalStream.series.label] = run.rule.name
                let first = step.saturatingSubtract(group.queryOffset)
                return .init(stream: stream, lateness: lastTime.saturatingSubtract(first), completeUntil: first.saturatingSubtract(1))
            }
        }
    }

    /// - Parameter error: returns why the series of a name cannot be kept.
    public mutating func failRecordedSeries(_ error: (_ name: String) -> String?) {
        for index in rules.indices where rules[index].health == .ok {
            guard let reason = rules[index].recordedName.flatMap(error) else { continue }
            rules[index].outcome?.failure = RuleRun.Failure(reason)
        }
    }
}
