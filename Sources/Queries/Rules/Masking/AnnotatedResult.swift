import LogModel

/// An alert, a notice or an entry of history, with the texts that it has beside its labels.
public struct AnnotatedResult: Hashable, Sendable {
    /// A shorter number is the alert's value, or a time.
    private static let numberBytesMin = 8
    private static let wordBytesMax = 64

    public let ruleName: String
    private let labels: Labels
    private let annotations: [Label]
    private var series = Labels()

    public init(labels: Labels, annotations: [Label]) {
        ruleName = labels["alertname"] ?? ""
        self.labels = labels
        self.annotations = annotations
    }

    public init(_ alert: Alert) {
        self.init(labels: alert.labels, annotations: alert.annotations)
        series = alert.series
    }

    public init(_ notice: AlertNotice) {
        self.init(labels: notice.labels, annotations: notice.annotations)
        series = notice.causeQuery?.series ?? Labels()
    }

    /// Returns the lowercase words that come neither from its labels nor from its rule's text. They
    /// are from a template's query, or from a label that the rule has replaced.
    ///
    /// - Parameter masked: removes the text that is erased anyway.
    public func unlabeledWords(of rule: Rule, masked: (String) -> String) -> Set<String> {
        let templated = Set(rule.annotations.filter { $0.value.contains("{{") }.map(\.name))
        let texts =
            annotations.filter { templated.contains($0.name) }
            + series.pairs.filter { labels[$0.name] != $0.value }
        if texts.isEmpty { return [] }
        let own = labels.pairs + rule.labels + rule.annotations
        let known = (own.map(\.value) + [TextMask.replacement]).joined(separator: "\n").lowercased()
        let words = texts.flatMap { text in
            masked(text.value).lowercased().split { !$0.isLetter && !$0.isNumber }
        }
        let telling = words.filter { word in
            let isNumber = word.allSatisfy(\.isNumber)
            return word.utf8.count >= (isNumber ? Self.numberBytesMin : TextMask.copyBytesMin)
                && !known.contains(word)
        }
        return Set(telling.map { String($0.prefix(Self.wordBytesMax)) })
    }
}
