import LineRules
import LogModel

/// Continues an outage whose series a redaction has changed (decision 0114).
///
/// The masked lines form a new series, and lines that arrive later form the old one again. Whichever
/// is new inherits the other's state and incidents, so receivers see one outage.
struct AlertSuccession {
    /// One for each pending redaction, and one for all together.
    private let masks: [TextMask]
    private let replacements: Set<String>
    private let externalLabels: Labels

    init(_ redactors: [Redactor], externalLabels: Labels) {
        masks =
            redactors.map { TextMask([$0]) } + (redactors.count > 1 ? [TextMask(redactors)] : [])
        replacements = Set(redactors.map { String(decoding: $0.mask.text, as: UTF8.self) })
        self.externalLabels = externalLabels
    }

    /// Returns the samples without an alert that continue one, each with that alert.
    func heirs(among samples: [RuleSample], of alerts: [Alert]) -> [(RuleSample, Alert)] {
        if masks.isEmpty { return [] }
        let known = Set(alerts.map(\.series))
        let new = samples.filter { !known.contains($0.labels) }
        if new.isEmpty { return [] }
        var bySeries: [Labels: Alert] = [:]
        var byMaskedSeries: [Labels: Alert] = [:]
        // A firing alert takes precedence.
        for alert in alerts.filter({ $0.state != .firing }) + alerts.filter({ $0.state == .firing })
        {
            bySeries[alert.series] = alert
            for form in maskedForms(of: alert.series) { byMaskedSeries[form] = alert }
        }
        let found = Set(samples.map(\.labels))
        let vanished = alerts.filter { $0.missingSince == nil && !found.contains($0.series) }
        return new.compactMap { sample -> (RuleSample, Alert)? in
            let alert =
                byMaskedSeries[sample.labels]
                ?? maskedForms(of: sample.labels).lazy.compactMap { bySeries[$0] }.first
            let old = alert ?? vanished.first { resembles(sample.labels, $0.series) }
            return old.map { (sample, $0) }
        }
    }

    /// Leaves one original to each masked alert, preferably the one that receivers know it as.
    /// They have been told that the others have ended, or nothing at all, so those fire anew.
    func withoutRivals(_ heirs: [(new: Alert, old: Alert)]) -> [(new: Alert, old: Alert)] {
        let known = heirs.filter { $0.old.incidentKeys.values.contains(fingerprint(of: $0.new)) }
        let knownLabels = Set(known.map { $0.new.labels })
        let others = heirs.filter { !knownLabels.contains($0.new.labels) }
        var continued: Set<Labels> = []
        return (known + others).filter { heir in
            if isMasked(heir.new.series, of: heir.old) { return true }
            return continued.insert(heir.old.labels).inserted
        }
    }

    private func fingerprint(of alert: Alert) -> String {
        Labels(externalLabels.pairs + alert.labels.pairs).fingerprint
    }

    /// Whether a redaction masks text of a rule's query, which then finds no masked series.
    func changes(_ rule: Rule) -> Bool {
        masks.contains { $0.masked(rule.expression) != rule.expression }
    }

    func changes(_ series: Labels) -> Bool { !maskedForms(of: series).isEmpty }

    /// Whether the series is what a redaction has made of the alert's.
    func isMasked(_ series: Labels, of alert: Alert) -> Bool {
        maskedForms(of: alert.series).contains(series) || resembles(series, alert.series)
    }

    /// Whether a series is another with masks in its values. A pattern may match only within a
    /// line, and its texts are not known before the search for them has ended.
    private func resembles(_ series: Labels, _ original: Labels) -> Bool {
        guard series != original, series.pairs.count == original.pairs.count else { return false }
        return series.pairs.allSatisfy { label in
            guard let value = original[label.name] else { return false }
            if value == label.value { return true }
            return replacements.contains { replacement in
                let parts = label.value.split(
                    separator: replacement, omittingEmptySubsequences: false)
                return parts.count > 1 && value.hasPrefix(parts[0])
                    && value.hasSuffix(parts[parts.count - 1])
            }
        }
    }

    /// Returns an alert with the labels of a new one and the state of an old one.
    func continuing(_ old: Alert, as new: Alert) -> Alert {
        var heir = old
        heir.labels = new.labels
        heir.series = new.series
        heir.annotations = new.annotations
        heir.source = new.source
        // An Alertmanager knows an alert by its labels.
        heir.lastSentAt[.alertmanager] = nil
        let key = fingerprint(of: old)
        for receiver in heir.lastSentAt.keys where heir.incidentKeys[receiver] == nil {
            heir.incidentKeys[receiver] = key
        }
        return heir
    }

    /// Returns what the redactions make of a series, the most masked form last.
    func maskedForms(of series: Labels) -> [Labels] {
        masks.map { $0.maskingValues(of: series) }.filter { $0 != series }
    }
}
