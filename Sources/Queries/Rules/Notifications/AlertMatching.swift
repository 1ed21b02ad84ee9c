import LogModel
import LogQL
import PlainSearch

/// Names in silences, routes and `group_by` mean what they do in a search, unless the alert has a
/// label of that very name.
public enum LabelAlias {
    static let service = "service"
    static let level = "level"
    /// Holds ``CompiledRule/selectedService`` while an alert is matched. It is never sent.
    static let selectedService = "__service__"

    /// Returns the labels that a name may stand for; the first that an alert has counts.
    public static func labels(for name: String) -> [String] {
        if name == service { return [name, "service_name", selectedService, "app", "job"] }
        if name == level { return [name, "detected_level"] }
        let field = PlainSearch.fieldName(String(name.trimmingPrefix("@")))
        return field == name ? [name] : [name, field]
    }
}

extension Labels {
    func label(aliased name: String) -> Label? {
        if let value = self[name] { return Label(name, value) }
        return LabelAlias.labels(for: name).first { has($0) }.map { Label($0, self[$0] ?? "") }
    }

    func selecting(service: String?) -> Labels {
        service.map { Labels(pairs + [Label(LabelAlias.selectedService, $0)]) } ?? self
    }
}

extension LabelMatching {
    /// Whether all matchers hold for an alert, with the names of ``LabelAlias``.
    public func matches(alert labels: Labels) -> Bool {
        matchers.enumerated().allSatisfy { index, matcher in
            guard let label = labels.label(aliased: matcher.name) else { return holds(index, "") }
            let isDetectedLevel = matcher.name == LabelAlias.level && label.name != matcher.name
            if !isDetectedLevel || matcher.operation.isRegex { return holds(index, label.value) }
            let isIncluded = PlainSearch.level(matcher.value, includes: label.value)
            return isIncluded != matcher.operation.isNegative
        }
    }
}

extension CompiledRule {
    /// The only service that its selectors name. Its alerts are of that service even without a label.
    var selectedService: String? {
        guard case .metric(let metric) = query else { return nil }
        let services = metric.rangeAggregations.map { range in
            let terms = range.log.stages.compactMap(\.searchedMatcher).filter { $0.name == "app" }
            let matchers = range.log.matchers + terms
            let fixed = matchers.filter { $0.operation == .equal && !$0.value.isEmpty }
            let labels = Labels(fixed.map { Label($0.name, $0.value) })
            return labels["service_name"] ?? labels[LabelAlias.service] ?? labels["app"]
        }
        return Set(services).count == 1 ? services[0] : nil
    }
}

extension Alert {
    /// Its labels as routes and silences see them.
    public var matchedLabels: Labels { labels.selecting(service: selectedService) }

    var service: String? { matchedLabels.label(aliased: LabelAlias.service)?.value }
}
