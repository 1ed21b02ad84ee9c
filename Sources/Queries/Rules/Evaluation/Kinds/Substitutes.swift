import LogModel
import LogQL

/// The alerts that replace those of a rule while it fails. They have its name and labels.
struct Substitutes: Sendable {
    /// Series that reach the same receivers.
    struct Overflow: Sendable {
        var labels: Labels
        /// Their count and examples.
        var summary: String
    }

    /// The label that tells a substitute from the rule's own alerts, and its values.
    static let label = "sigyn_problem"
    static let failing = "rule_failing"
    static let overflowing = "too_many_series"

    private static let examplesMax = 3
    private static let overflowsMax = 50

    /// Why the current window may lack lines because of the server.
    var outageReason: String?
    /// Nil while the rule is healthy. They stay while it fails, so that one failure is one alert.
    private(set) var labels: Labels?
    /// Empty unless the rule's condition holds for more series than it may return.
    private(set) var overflows: [Overflow] = []
    /// How long too many series must last.
    private(set) var overflowDelay: Int64 = 0
    private var isUnavailable = false

    /// Whether the rule's own alerts are still sent. After an error of the rule itself, they expire
    /// in an Alertmanager, as with Loki.
    var keepsAlerts: Bool { labels == nil || isUnavailable || !overflows.isEmpty }

    init(outageReason: String? = nil) { self.outageReason = outageReason }

    /// - Parameter alerts: the rule's own before the failed evaluation.
    mutating func note(
        _ failure: RuleRun.Failure, of rule: CompiledRule, alerts: [Alert], _ step: RuleStep
    ) async {
        isUnavailable = failure.isUnavailable
        overflowDelay = alerts.contains { $0.state == .firing } ? 0 : rule.rule.pendingTime
        overflows = []
        var examples: [RuleSample] = []
        if let query = rule.metric, failure.isOverLimit, step.tick != nil {
            let top = VectorAggregation(operation: .topk, parameter: Self.examplesMax, inner: query)
            examples = await step.evaluation.query(.vector(top), step.queryTime).samples
            overflows = await Self.overflows(
                of: query, examples: examples, at: step.queryTime, step.evaluation)
        }
        guard labels == nil else { return }
        let fixed = rule.metric?.resultMatchers.filter {
            $0.operation == .equal && !$0.value.isEmpty
        }
        let known = Labels(fixed?.map { Label($0.name, $0.value) } ?? [])
        var factory = AlertFactory(rule, step)
        let data = factory.data(of: examples.first ?? RuleSample(known, 0), at: step.queryTime)
        labels = await factory.labels(over: known, data)
    }

    /// Returns those of the firing substitutes for too many series that must not resolve yet,
    /// although the last evaluation has not found too many.
    func keeping(_ firing: [Alert], beside alerts: [Alert]) -> [Alert] {
        guard overflows.isEmpty else { return [] }
        // The rule's own alerts take over after its `for`.
        let isOnlyPending = labels == nil && Set(alerts.map(\.state)) == [.pending]
        if isOnlyPending || isUnavailable { return firing }
        guard let outageReason else { return [] }
        return firing.map { alert in
            var alert = alert
            alert.annotate(Alert.heldAnnotation, outageReason)
            return alert
        }
    }

    /// Counts the series by the labels that routes and silences test, as far as those have few values.
    /// Other labels are kept if they divide no further, for the routes of an Alertmanager.
    private static func overflows(
        of query: MetricQuery, examples: [RuleSample], at time: Timestamp,
        _ evaluation: RuleEvaluation
    ) async -> [Overflow] {
        func count(by names: [String]) async -> [RuleSample] {
            let grouping = names.isEmpty ? nil : Grouping(without: false, labels: names)
            let count = VectorAggregation(operation: .count, grouping: grouping, inner: query)
            return await evaluation.query(.vector(count), time).samples
        }
        var names: [String] = []
        var counts = await count(by: [])
        let tested = evaluation.testedLabels().filter { name in
            examples.contains { $0.labels.has(name) }
        }
        let shared = (examples.first?.labels.pairs ?? []).filter { label in
            !tested.contains(label.name)
                && examples.allSatisfy { $0.labels[label.name] == label.value }
        }
        for name in tested + shared.prefix(8).map(\.name) {
            let finer = await count(by: names + [name])
            let groupsMax = tested.contains(name) ? overflowsMax : counts.count
            guard !finer.isEmpty && finer.count <= groupsMax else { continue }
            names.append(name)
            counts = finer
        }
        if counts.isEmpty {
            return [Overflow(labels: Labels(), summary: "The condition holds for too many series")]
        }
        return counts.map { group in
            let own = examples.filter { example in
                names.allSatisfy { example.labels[$0] == group.labels[$0] }
            }
            // A secret that is cut could not be found later.
            let masked = own.map { TextMask.secrets.maskingValues(of: $0.labels) }
            let named = masked.map { $0.description.cut(to: 200) }.joined(separator: ", ")
            let summary =
                "The condition holds for \(GoNumber.general(group.value, limit: 21)) series"
            return Overflow(
                labels: group.labels, summary: summary + (own.isEmpty ? "" : ", such as \(named)"))
        }
    }
}

extension RuleAnswer {
    fileprivate var samples: [RuleSample] {
        if case .samples(let samples) = self { samples } else { [] }
    }
}
