import LogModel

/// Makes the alerts of one evaluation: applies a rule's labels and annotations to its samples.
struct AlertFactory {
    private let rule: CompiledRule
    private let step: RuleStep
    /// The results of the templates' queries.
    private var answers: [String: AlertTemplate.Answer] = [:]
    /// By step, the labels of the alerts so far.
    private var made: [Timestamp: Set<Labels>] = [:]

    init(_ rule: CompiledRule, _ step: RuleStep) {
        self.rule = rule
        self.step = step
    }

    /// Returns a pending alert. Two of one step must not have the same labels.
    ///
    /// - Parameter past: the earlier step that has the sample.
    mutating func alert(for sample: RuleSample, at past: Timestamp? = nil)
        async throws(RuleRun.Failure) -> Alert
    {
        let time = past ?? step.time
        var alert = try await expand(sample, at: time.saturatingSubtract(step.group.queryOffset))
        guard made[time, default: []].insert(alert.labels).inserted else {
            throw RuleRun.Failure(
                "vector contains metrics with the same labelset after applying alert labels")
        }
        alert.valueAt = past
        return alert
    }

    /// Returns a pending alert whose labels may repeat.
    mutating func expand(_ sample: RuleSample, at time: Timestamp) async throws(RuleRun.Failure)
        -> Alert
    {
        let data = data(of: sample, at: time)
        let labels = rule.meaning.keepingGroups(
            of: sample.labels, in: await labels(over: sample.labels, data))
        var annotations: [Label] = []
        for (name, template) in rule.annotations {
            annotations.append(
                Label(name, await step.evaluation.expanded(template, data, &answers)))
        }
        do throws(BudgetError) {
            try Budget.current?.memory.reserve(
                annotations.reduce(labels.memoryBytes + 256) { $0 + $1.value.utf8.count + 64 })
            try Budget.check()
        } catch { throw RuleRun.Failure("rule evaluation failed: \(error)") }
        var alert = Alert(
            labels: labels, annotations: annotations, value: sample.value, activeAt: step.time)
        alert.series = sample.labels
        alert.onset = sample.onset
        alert.source = rule.inputs.source(of: sample.labels)
        return alert
    }

    func data(of sample: RuleSample, at time: Timestamp) -> AlertData {
        AlertData(
            labels: rule.meaning.templateLabels(of: sample.labels), value: sample.value, time: time,
            externalLabels: step.evaluation.externalLabels, externalURL: step.evaluation.externalURL
        )
    }

    /// Applies the rule's name and labels.
    mutating func labels(over series: Labels, _ data: AlertData) async -> Labels {
        var labels = series
        labels["__name__"] = nil
        for label in rule.labels {
            let text = await step.evaluation.expanded(label.template, data, &answers)
            labels[label.name] = text.isEmpty ? nil : text
        }
        labels["alertname"] = rule.rule.name
        // Otherwise a line could choose the key of an incident.
        if let value = labels[TextMask.fingerprintLabel] {
            labels[TextMask.fingerprintLabel] = nil
            labels["exported_" + TextMask.fingerprintLabel] = value
        }
        return labels
    }
}
