import LineRules
import LogModel
import LogQL

/// What a pending delete or redaction request names, and so which results of rules it erases
/// (decision 0114).
public struct ErasedText: Sendable {
    /// The request's ID.
    public let id: String
    /// The times of the results that may come from its lines.
    public let time: TimeRange
    /// Evaluations from this time on do not see its lines.
    public let knownSince: Timestamp
    public let selector: LabelMatching
    /// A result must have each of these. Without any, the request erases whole streams.
    public let names: [Redactor]
    /// A result with one of these stays.
    private let exceptions: [Regex2]
    /// Whether a result must have the selector's labels, which an aggregation may have dropped.
    public var requiresLabels: Bool
    /// The names that are searched in the whole line, and so may be a part of any label.
    public var lineTexts: [Redactor]
    /// The label filters, each of which names only a whole value of its own label.
    public var fields: LabelMatching?
    /// False for a text that other lines may well have by chance.
    public var isDistinctive = true
    /// Set if the search for results has found this label of this rule to be erased. The selector
    /// has the values.
    public var foundLabel: (rule: String, name: String)?
    /// Set if that search has found erased words that this rule's alerts have outside their labels.
    public var foundWords: (rule: String, expression: Regex2)?

    /// Whether it is a result of that search.
    public var isFound: Bool { foundLabel != nil || foundWords != nil }

    public init(
        id: String, time: TimeRange, knownSince: Timestamp, selector: LabelMatching,
        names: [Redactor], exceptions: [Regex2] = []
    ) {
        self.id = id
        self.time = time
        self.knownSince = knownSince
        self.selector = selector
        self.names = names
        self.exceptions = exceptions
        requiresLabels = names.isEmpty
        lineTexts = names
    }

    /// Returns the mask for a result that it erases, and nil for any other.
    ///
    /// - Parameter rule: the result's own, if it still exists.
    public func mask(
        for labels: Labels, texts: [String] = [], of rule: CompiledRule?,
        externalLabels: Labels = Labels()
    ) -> TextMask? {
        let name = rule?.rule.name ?? labels["alertname"] ?? labels["__name__"]
        if let foundWords {
            let expression = foundWords.expression
            guard name == foundWords.rule, texts.contains(where: expression.matches) else {
                return nil
            }
            return TextMask.labels { expression.matches($0.value) }
        }
        if let foundLabel {
            guard name == nil || name == foundLabel.rule, selector.matches(labels),
                let index = selector.matchers.firstIndex(where: { $0.name == foundLabel.name })
            else { return nil }
            return TextMask.labels { [selector] label in
                label.name == foundLabel.name && selector.holds(index, label.value)
            }
        }
        let mask = maskOfNames(for: labels, texts: texts, of: rule, externalLabels: externalLabels)
        guard let mask, rule != nil, !names.isEmpty else { return mask }
        // Other lines may supply a label with the text, which only the search for results knows.
        let ofTexts = mask.keeping(labels)
        return texts.contains { ofTexts.masked($0) != $0 } ? ofTexts : nil
    }

    /// Masks what the request names.
    public func masked(_ text: String) -> String { TextMask(names).masked(text) }

    /// Returns the labels of a result that have what the request names.
    public func namedLabels(in labels: Labels, of rule: CompiledRule?) -> [Label] {
        guard !names.isEmpty, let mask = maskOfNames(for: labels, of: rule) else { return [] }
        let matchers = fields?.matchers ?? []
        let filtered = labels.pairs.filter { label in matchers.contains { $0.name == label.name } }
        let selected = filtered.filter { label in
            matchers.indices.contains { index in
                matchers[index].name == label.name && fields?.holds(index, label.value) == true
            }
        }
        // The result is another customer's.
        if selected.count < filtered.count { return [] }
        let (changed, quoting) = (mask.changedNames(in: labels), TextMask(lineTexts))
        return labels.pairs.filter { label in
            changed.contains(label.name)
                && (selected.contains(label) || quoting.value(of: label) != label.value)
        }
    }

    /// Returns whether its text in a result is evidence enough without the result's lines: the
    /// labels or the rules show that the result comes from the request's streams.
    public func isEvident(for labels: Labels, of rules: [CompiledRule]) -> Bool {
        let selectors = rules.flatMap(\.aggregations).map(\.log.matchers)
        return isDistinctive
            && selector.matchers.enumerated().allSatisfy { index, matcher in
                if let value = labels[matcher.name] { return selector.holds(index, value) }
                let selectsAll =
                    matcher.operation == .matches && [".+", ".*"].contains(matcher.value)
                    || matcher.operation == .notEqual && matcher.value.isEmpty
                if selectsAll { return true }
                return !selectors.isEmpty
                    && selectors.allSatisfy { selector.verdict(of: index, given: $0) == true }
            }
    }

    private func maskOfNames(
        for labels: Labels, texts: [String] = [], of rule: CompiledRule?,
        externalLabels: Labels = Labels()
    ) -> TextMask? {
        func isFound(by mask: TextMask) -> Bool {
            !mask.changedNames(in: labels).isEmpty || texts.contains { mask.masked($0) != $0 }
        }
        func sparing(_ mask: TextMask) -> TextMask {
            mask.sparing(rule.map { [$0.rule] } ?? [], labels: externalLabels)
        }
        guard selects(labels), names.allSatisfy({ isFound(by: TextMask([$0])) }),
            rule?.mayRead(selector) ?? true,
            names.allSatisfy({ isFound(by: sparing(TextMask([$0]))) })
        else { return nil }
        let values = labels.pairs.map(\.value) + texts
        if exceptions.contains(where: { values.contains(where: $0.matches) }) { return nil }
        return sparing(names.isEmpty ? TextMask.labels { _ in true } : TextMask(names))
    }

    private func selects(_ labels: Labels) -> Bool {
        selector.matchers.enumerated().allSatisfy { index, matcher in
            guard let value = labels[matcher.name] ?? (requiresLabels ? "" : nil) else {
                return true
            }
            return selector.holds(index, value)
        }
    }
}

/// The state of rules, as the processing of erasures needs it.
public protocol ErasableRuleState: AnyObject, Sendable {
    func rules(of tenant: String) -> [CompiledRule]
    /// Returns the label values and annotations of alerts, series and waiting notifications.
    func quotedTexts(of tenant: String) -> [String]
    /// Returns their label sets, with `alertname` or `__name__`.
    func resultLabels(of tenant: String) -> [Labels]
    /// Returns the alerts and the notices of waiting notifications.
    func annotatedResults(of tenant: String) -> [AnnotatedResult]
    /// Removes what pending requests name from the state that this node keeps.
    func applyErasures()
    /// Returns whether the stored state of any node still has to lose the text.
    func holds(_ erased: ErasedText, of tenant: String) -> Bool
}
