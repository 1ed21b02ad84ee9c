import LogModel
import LogQL
import PlainSearch

/// An alert or error event that is in an incident or may join one, with its rule.
public struct IncidentMember: Sendable {
    var alert: Alert
    /// Nil if the rule is gone.
    var rule: CompiledRule?
    /// Its group's `query_offset`.
    var offset: Int64 = 0
    /// Its place in its own group.
    var source = AlertSource.list(0)

    var incidentID: String? { alert.membership?.id }
    var isFiring: Bool { alert.state == .firing && !alert.isEvent }
    /// False while only `keep_firing_for` holds it.
    var isFailing: Bool { isFiring && alert.missingSince == nil }
    /// Only symptoms are linked across rules and services.
    var isSymptom: Bool { rule?.measuresHealth == true }
    var severity: AlertSeverity { AlertSeverity(alert.labels) }
    var isShare: Bool { rule?.meaning.unit == .ratio && rule?.meaning.threshold?.isAbove == true }

    /// The end of the first window in which its condition held, as a time of lines.
    var noticedAt: Timestamp { alert.activeAt.saturatingSubtract(offset) }

    /// When its failures began, or its lines ended; nil if that is unknown.
    var onset: Timestamp? {
        guard alert.onset == nil, let empty = rule?.metric?.emptyRange else { return alert.onset }
        return noticedAt.saturatingSubtract(empty.range).saturatingSubtract(empty.offset)
    }

    var start: Timestamp { onset ?? noticedAt }

    /// How long before ``start`` its failures may have begun. A rare route shows a failure late, so
    /// its onset is known no better than the time that it took to notice.
    var uncertainty: Int64 {
        onset.map(noticedAt.saturatingSubtract) ?? rule?.meaning.window ?? 0
    }

    /// Whether it has ended for another reason than a recovery.
    var isAbandoned: Bool { alert.annotation(AlertNotice.reasonAnnotation) != nil }

    /// Whether an erasure has taken its labels. The history of alerts has no fingerprints.
    var isErased: Bool {
        alert.labels.has(TextMask.fingerprintLabel)
            || !isFiring && alert.labels.pairs.contains { $0.value == TextMask.replacement }
    }

    var firstValue: Double { alert.membership?.value ?? alert.value }

    /// The newest value, or the first one after a recovery. A late alert is never known to be
    /// failing at present.
    var shownValue: Double {
        let isLate = isFiring && alert.valueAt != nil
        return isFailing || isLate ? alert.value : firstValue
    }

    /// The most telling is the lowest: the gravest, then the first to fire, a whole service before its
    /// routes, and the highest share before a count. So an incident keeps its subject until it ends.
    var rank: (Int, Timestamp, Int, Double, Timestamp, Labels) {
        let share = isShare && firstValue.isFinite ? firstValue : -1
        let gravity: Int = alert.isEvent ? .max : isErased ? .max - 1 : -severity.rawValue
        let firedAt = alert.firedAt ?? alert.activeAt
        return (gravity, firedAt, alert.series.pairs.count, -share, start, alert.labels)
    }

    /// The onsets of quiet services are vague, so it is enough that they were noticed together.
    func began(with incident: IncidentMembership) -> Bool {
        start.isWithin(IncidentMembership.together, of: incident.start)
            || noticedAt.isWithin(IncidentMembership.together, of: incident.noticedAt)
    }

    /// Whether a time is in its first window, and agrees with its onset.
    func mayHaveBegun(at time: Timestamp) -> Bool {
        let earliest = noticedAt.saturatingSubtract(rule?.meaning.window ?? 0)
        return earliest <= time && time <= noticedAt && start.isWithin(uncertainty, of: time)
    }

    /// - Parameter time: the evaluation up to which lines are examined.
    func causeQuery(until time: Timestamp) -> CauseQuery? {
        let period = TimeRange(start: alert.activeAt, end: alert.valueAt ?? time)
        return rule.map {
            CauseQuery(
                $0, series: alert.series, in: period, offset: offset,
                onset: alert.onset?.saturatingAdd(offset))
        }
    }
}

extension [IncidentMember] {
    var ranked: [IncidentMember] { sorted { $0.rank < $1.rank } }
}

extension AlertLists {
    func members(where isIncluded: (Alert) -> Bool) -> [IncidentMember] {
        lists.enumerated().flatMap { number, list in
            let alerts = list.book.sorted { (list.isNotifying || $0.isEvent) && isIncluded($0) }
            return alerts.map {
                IncidentMember(
                    alert: $0, rule: list.rule, offset: queryOffset, source: .list(number))
            }
        }
    }

    var members: [IncidentMember] { members { $0.membership != nil } }
}

extension GroupRun {
    /// Its alerts and events that are in an incident, including those that have resolved recently.
    public var incidentMembers: [IncidentMember] {
        rules.contains { $0.kind.book.alerts.values.contains { $0.membership != nil } }
            ? alertLists.members : []
    }
}
