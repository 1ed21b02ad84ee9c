import IngestRules
import LineRules
import LogModel
import LogScan
import Rules

/// The labels of stored results that a redaction's pattern would have masked in their lines. They
/// decide on a result whose lines have expired (decision 0114).
struct MatchedLabels {
    private static let arbitraryName = "zqxjkvwp"
    private static let padding = " z z z z z z z z z z z z z z z z "

    private let redactor: Redactor
    /// The request's selector, and the texts that its filters name.
    private let lines: ErasedText
    private let time: TimeRange
    private var byResult: [Labels: [Label]] = [:]

    /// Nil unless the request is a pattern, and labels can show which lines its filters select.
    init?(of request: DeleteRequests.Known) throws {
        guard let redaction = request.redaction?.pending, redaction.settings["text"] == nil,
            var lines = try ErasedText.deleting(redaction.query, request.record, at: .min)
        else { return nil }
        // The author is restricted to some streams.
        lines.requiresLabels = redaction.settings["source"] == nil
        self.lines = lines
        redactor = redaction.redactor
        time = redaction.rewrite.time
    }

    /// Adds the series or alerts that have entries in the request's range. Blocks.
    mutating func add(resultsIn snapshot: any LogSnapshot) throws {
        let results = try snapshot.streams(matching: nil, in: time)
        let matched = try Set(results.lazy.flatMap(\.pairs)).filter { label in
            try Budget.check()
            return !TextMask.isOwnLabel(label.name) && Self.masks(label, with: redactor)
        }
        for result in results {
            let labels = result.pairs.filter(matched.contains)
            if labels.isEmpty || lines.mask(for: result, of: nil) == nil { continue }
            byResult[result] = labels
        }
    }

    /// Returns those of a result that is evidently of the request's streams, unless a rule has
    /// written them.
    func labels(of result: Labels, _ rules: [CompiledRule]) -> [Label] {
        guard let labels = byResult[result], lines.isEvident(for: result, of: rules) else {
            return []
        }
        let written = rules.flatMap(\.rule.labels).map(\.name)
        return labels.filter { label in
            // `label_replace` has its target in quotes.
            !written.contains(label.name)
                && !rules.contains { $0.rule.expression.contains("\"\(label.name)\"") }
        }
    }

    /// Returns whether the label's value or name shows a match. The rest of the line is unknown, so
    /// a pattern that goes by position, such as `^\S+` or `"(.*?)"`, matches no label.
    static func masks(_ label: Label, with redactor: Redactor) -> Bool {
        func masks(between before: String, _ after: String) -> Bool {
            let text = Array((before + label.value + after).utf8)
            let value = before.utf8.count..<text.count - after.utf8.count
            var found: [Redactor.Found] = []
            return text.withUnsafeBytes { redactor.edits(in: $0, found: &found) }.contains {
                $0.range.clamped(to: value).count >= QuotedTexts.textBytesMin
            }
        }
        if masks(between: "", "") && masks(between: padding, padding) { return true }
        let fields: [(opening: String, separator: String, closing: String)] = [
            ("", "=", ""), ("", "=\"", "\""), ("\"", "\":\"", "\""), ("\"", "\": \"", "\""),
        ]
        return fields.contains { opening, separator, closing in
            masks(between: opening + label.name + separator, closing)
                && !masks(between: opening + arbitraryName + separator, closing)
        }
    }
}
