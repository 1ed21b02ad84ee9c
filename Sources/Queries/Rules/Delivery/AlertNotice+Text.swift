import LogModel

/// The parts of a notice that all receivers show to people.
extension AlertNotice {
    var summary: String? { ["summary", "description", "message", "text"].lazy.compactMap(annotation).first }

    var labelText: String { labels.pairs.filter { $0.name != "alertname" }.map { "\($0.name)=\($0.value)" }.joined(separator: ", ") }

    var summaryOrLabels: String { summary ?? (labelText.isEmpty ? "value \(GoNumber.general(value))" : labelText) }

    /// The past period in which a late alert's condition held.
    var period: String? {
        if let periods = annotation("sigyn_periods") { return periods }
        guard let start = annotation("sigyn_period_start"), let end = annotation("sigyn_period_end") else { return nil }
        return "from \(start) to \(end)"
    }

    var links: [(title: String, url: String)] {
        [(title: event == nil ? "lines" : "error", url: link), (title: "silence", url: isResolved ? "" : silenceURL)]
            .filter { !$0.url.isEmpty }
    }
}
