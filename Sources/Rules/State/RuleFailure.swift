import LogModel
import LogQL

/// What stands in for the alerts of an alerting rule while it fails.
struct RuleFailure: Sendable {
    /// The label that tells the stand-in from the rule's own alerts.
    static let label = "sigyn_problem"
    private static let examplesMax = 3

    /// The rule's labels and name, which select its receivers.
    var labels: Labels
    /// For a rule whose condition holds for more series than it may return: their count and examples.
    var overflow: String?

    /// - Parameters:
    ///   - time: of the query.
    ///   - previous: of the last evaluation; its labels stay, so that one failure is one alert.
    init(
        _ rule: CompiledRule, isOverLimit: Bool, previous: RuleFailure?, at time: Timestamp,
        _ evaluation: RuleEvaluation
    ) async {
        var examples: [RuleSample] = []
        if isOverLimit, case .metric(let query) = rule.query {
            let top = VectorAggregation(operation: .topk, parameter: Self.examplesMax, inner: query)
            let count = VectorAggregation(operation: .count, inner: query)
            examples = await evaluation.query(.vector(top), time).samples
            let total = await evaluation.query(.vector(count), time).samples.first?.value
            let amount = total.map { GoNumber.general($0, limit: 21) } ?? "too many"
            let named = examples.map { $0.labels.description.cut(to: 200) }.joined(separator: ", ")
            overflow = "The condition holds for \(amount) series" + (named.isEmpty ? "" : ", such as \(named)")
        }
        if let previous {
            labels = previous.labels
            return
        }
        let data = AlertData(
            labels: examples.first?.labels ?? Labels(), value: examples.first?.value ?? 0, time: time,
            externalLabels: evaluation.externalLabels, externalURL: evaluation.externalURL)
        var answers: [String: AlertTemplate.Answer] = [:]
        labels = Labels()
        for label in rule.labels {
            let text = await evaluation.expanded(label.template, data, &answers)
            labels[label.name] = text.isEmpty ? nil : text
        }
        labels["alertname"] = rule.rule.name
    }
}

extension RuleAnswer {
    fileprivate var samples: [RuleSample] { if case .samples(let samples) = self { samples } else { [] } }
}
