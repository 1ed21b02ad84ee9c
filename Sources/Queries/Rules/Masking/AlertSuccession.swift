import LineRules
import LogModel

/// Continues an outage whose series a redaction has changed (decision 0114).
///
/// The masked lines form a new series, and lines that arrive later form the old one again. Whichever
/// is new inherits the other's state and incidents, so receivers see one outage.
struct AlertSuccession {
    /// One for each pending redaction, and one for all together.
    private let masks: [TextMask]
    private let externalLabels: Labels

    init(_ redactors: [Redactor], externalLabels: Labels) {
        masks =
            redactors.map { TextMask([$0]) } + (redactors.count > 1 ? [TextMask(redactors)] : [])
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
        return new.compactMap { sample in
            let alert =
                byMaskedSeries[sample.labels]
                ?? maskedForms(of: sample.labels).lazy.compactMap { bySeries[$0] }.first
            return alert.map { (sample, $0) }
        }
    }

    /// Whether a redaction masks text of a rule's query, which then finds no masked series.
    func changes(_ rule: Rule) -> Bool {
        masks.contains { $0.masked(rule.expression) != rule.expression }
    }

    func changes(_ series: Labels) -> Bool { !maskedForms(of: series).isEmpty }

    /// Whether the series is what a redaction has made of the alert's.
    func isMasked(_ series: Labels, of alert: Alert) -> Bool {
        maskedForms(of: alert.series).contains(series)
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
        let key = Labels(externalLabels.pairs + old.labels.pairs).fingerprint
        for receiver in heir.lastSentAt.keys where heir.incidents[receiver] == nil {
            heir.incidents[receiver] = key
        }
        return heir
    }

    /// Returns what the redactions make of a series, the most masked form last.
    func maskedForms(of series: Labels) -> [Labels] {
        masks.map { $0.maskingValues(of: series) }.filter { $0 != series }
    }
}
