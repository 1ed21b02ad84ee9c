import LogModel
import LokiAPI

/// The parts of a notice that all receivers show to people.
extension AlertNotice {
    static let textAnnotations = ["summary", "description", "message", "text"]
    private static let runbookAnnotations = ["runbook_url", "runbook"]

    private var texts: [String] {
        Self.textAnnotations.compactMap(annotation).filter { !$0.isEmpty }
    }

    var summary: String? { texts.first }

    /// Such as "shop: 31 % of requests fail (limit 2 %) since 03:12 UTC".
    func lead(_ times: MessageTime, textMax: Int) -> MessageRow {
        guard isResolved else {
            // A summary may be a whole sentence.
            let isSummary = reading?.statement == nil && summary != nil
            let time = isSummary ? " (\(when(times)))" : " " + when(times)
            return finding(textMax: textMax) + [.literal(time)]
        }
        let place = reading == nil ? Self.text(of: ownLabels) : origin
        let row: MessageRow = place.isEmpty ? [] : [.text(place.cut(to: textMax)), .literal(": ")]
        if let reason = annotation(Self.reasonAnnotation) {
            return row + [.text(reason.cut(to: textMax))]
        }
        let period = datedPeriods.last ?? TimeRange(start: start, end: clearedAt ?? endsAt)
        let length = MessageTime.length(of: period)
        return row + [.literal("over after \(length), \(times.period(period))")]
    }

    /// One line with the lead and the cause.
    func message(at now: Timestamp) -> String { AlertText([self], at: now).summary(quotes: true) }

    /// The lead without its time.
    func finding(textMax: Int) -> MessageRow {
        let value = reading?.value ?? GoNumber.general(value)
        let what = (reading?.statement ?? summary ?? "value " + value).cut(to: textMax)
        var row: MessageRow = []
        if !origin.isEmpty && !what.hasPrefix(origin + " ") && !what.hasPrefix(origin + ":") {
            row = [.text(origin.cut(to: textMax)), .literal(": ")]
        }
        row.append(.text(what))
        guard let reading else { return row }
        let hasValue = reading.statement != nil || " \(what) ".contains(" \(value) ")
        let figures = [hasValue ? nil : "value " + value, reading.limit].compactMap(\.self)
        if figures.isEmpty { return row }
        return row + [.literal(" ("), .text(figures.joined(separator: ", ")), .literal(")")]
    }

    /// A few words for a list of an incident's members, such as "ServiceOutage shop (31 %)".
    var mention: String {
        // A self-alert has no series.
        let places = ownLabels.filter { reading == nil ? $0.name != "severity" : isOfSeries($0) }
        let series = places.filter { !namesService($0) }.map(\.value)
        let words = ([name, serviceLabel?.value ?? ""] + series).filter { !$0.isEmpty }
        let value = reading.flatMap { $0.silentFor == 0 ? " (\($0.value))" : nil }
        return words.joined(separator: " ").cut(to: 100) + (value ?? "")
    }

    /// The summary, unless the lead has it.
    var furtherSummary: String? { reading?.statement == nil ? nil : summary }

    /// The annotations for people, apart from the summary.
    var notes: [String] {
        let steps = runbookURL == nil ? runbook.map { "Runbook: " + $0 } : nil
        let held = annotation(Alert.heldAnnotation).map { "Undecided: " + $0 }
        let notes = [annotation(Self.membersAnnotation), steps, held]
        return texts.dropFirst() + notes.compactMap(\.self)
    }

    // MARK: where

    private var serviceLabel: Label? { matchedLabels.label(aliased: LabelAlias.service) }

    private var ownLabels: [Label] {
        labels.pairs.filter { $0.name != "alertname" && $0.name != TextMask.fingerprintLabel }
    }

    /// The service, and the other labels of the series.
    private var origin: String {
        let series = ownLabels.filter { !namesService($0) && isOfSeries($0) }
        let parts = [serviceLabel?.value ?? "", Self.text(of: series)]
        return parts.filter { !$0.isEmpty }.joined(separator: ", ")
    }

    /// The labels that the lead leaves out.
    var furtherLabels: String {
        Self.text(of: ownLabels.filter { !namesService($0) && !isOfSeries($0) })
    }

    private func namesService(_ label: Label) -> Bool {
        LabelAlias.labels(for: LabelAlias.service).contains(label.name)
            && label.value == serviceLabel?.value
    }

    private func isOfSeries(_ label: Label) -> Bool {
        reading?.labelNames.contains(label.name) == true
    }

    private static func text(of labels: [Label]) -> String {
        labels.map { "\($0.name)=\($0.value)" }.joined(separator: ", ")
    }

    // MARK: when

    /// The periods in which a late alert's condition held.
    private var periods: [TimeRange] {
        let single = ["sigyn_period_start", "sigyn_period_end"].compactMap(annotation)
        let text = annotation("sigyn_periods") ?? single.joined(separator: " to ")
        return text.split(separator: ", ").prefix(10).compactMap { period in
            let ends = period.split(separator: " to ").compactMap { TimeText.rfc3339(String($0)) }
            return ends.count == 2 ? TimeRange(start: ends[0], end: ends[1]) : nil
        }
    }

    var since: Timestamp { periods.first?.start ?? activeAt }

    /// When the problem began, as far as that is known: a silence with its last line.
    var start: Timestamp {
        cause?.lastLine ?? cause?.onset ?? activeAt.saturatingSubtract(reading?.silentFor ?? 0)
    }

    /// The first one begins with the problem, instead of its window.
    private var datedPeriods: [TimeRange] {
        var periods = periods
        guard let first = periods.first else { return [] }
        if let onset = cause?.onset, first.contains(onset) { periods[0].start = onset }
        if let last = cause?.lastLine, last < first.end { periods[0].start = last }
        return periods
    }

    private func when(_ times: MessageTime) -> String {
        // A firing notice ends with its evaluation, and periods are in whole seconds.
        let present = endsAt.saturatingSubtract(.nanosecondsPerSecond)
        if periods.allSatisfy({ $0.end > present }) { return "since " + times.moment(start) }
        return datedPeriods.map(times.period).joined(separator: " and ") + ", found late"
    }

    // MARK: links

    private var runbook: String? {
        Self.runbookAnnotations.compactMap(annotation).first { !$0.isEmpty }
    }

    /// Labels may be part of it, so whatever could end a link in some markup is percent-encoded.
    var runbookURL: String? {
        guard let url = runbook?.split(whereSeparator: \.isNewline).first,
            url.hasPrefix("https://") || url.hasPrefix("http://"), url.utf8.count <= 1000
        else { return nil }
        let parts = url.unicodeScalars.map { scalar in
            let isSafe = ":/?#&=%+,;".unicodeScalars.contains(scalar)
            return isSafe ? String(scalar) : PercentEncoding.encode(String(scalar))
        }
        return parts.joined()
    }

    var links: [(title: String, url: String)] {
        let all = [
            (title: event == nil ? "open" : "error", url: link),
            (title: "runbook", url: runbookURL ?? ""), (title: "silence", url: silenceURL),
        ]
        return all.prefix(isResolved ? 1 : all.count).filter { !$0.url.isEmpty }
    }
}
