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
    }

    /// Returns the mask for a result that it erases, and nil for any other.
    ///
    /// - Parameter rule: the result's own, if it still exists.
    public func mask(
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
            rule.map(mayRead) ?? true,
            names.allSatisfy({ isFound(by: sparing(TextMask([$0]))) })
        else { return nil }
        let values = labels.pairs.map(\.value) + texts
        if exceptions.contains(where: { values.contains(where: $0.matches) }) { return nil }
        return sparing(names.isEmpty ? .allLabels : TextMask(names))
    }

    private func selects(_ labels: Labels) -> Bool {
        selector.matchers.enumerated().allSatisfy { index, matcher in
            guard let value = labels[matcher.name] ?? (requiresLabels ? "" : nil) else {
                return true
            }
            return selector.holds(index, value)
        }
    }

    /// False if each of the rule's selectors evidently selects other streams.
    private func mayRead(_ rule: CompiledRule) -> Bool {
        guard let ranges = rule.metric?.rangeAggregations, !ranges.isEmpty else { return true }
        return ranges.contains { range in
            let fixed = range.log.matchers.filter { $0.operation == .equal }
            return selector.matchers.enumerated().allSatisfy { index, matcher in
                fixed.allSatisfy { $0.name != matcher.name || selector.holds(index, $0.value) }
            }
        }
    }
}

/// The state of rules, as the processing of erasures needs it.
public protocol ErasableRuleState: AnyObject, Sendable {
    func rules(of tenant: String) -> [CompiledRule]
    /// Returns the label values and annotations of alerts, series and waiting notifications.
    func quotedTexts(of tenant: String) -> [String]
    /// Removes what pending requests name from the state that this node keeps.
    func applyErasures()
    /// Returns whether the stored state of any node still has to lose the text.
    func holds(_ erased: ErasedText, of tenant: String) -> Bool
}
