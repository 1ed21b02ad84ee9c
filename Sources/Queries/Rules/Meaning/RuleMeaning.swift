import LogModel
import LogQL
import PlainSearch

/// What a rule measures, and what it compares that with. Queries and numbers come from its
/// expression; the condition of a search rule adds words and a unit.
public struct RuleMeaning: Sendable {
    public struct Threshold: Equatable, Sendable {
        /// In the unit of the rule's values.
        public let value: Double
        public let isAbove: Bool
    }

    /// Nil for a plain `expr`.
    public let condition: AlertCondition?
    /// The query without its threshold; nil for a log query.
    public let value: MetricQuery?
    public let threshold: Threshold?
    public internal(set) var unit: ValueUnit
    /// Nil unless it is a measure of `stats`.
    let measure: StatsClause.Measure?
    private let expression: String
    private let groups: [StatsClause.GroupField]
    /// The groups that have the name of one of the rule's labels.
    private let overwrittenGroups: [String]

    public var isSearch: Bool { condition != nil }
    /// Nanoseconds.
    public var window: Int64? { value?.rangeAggregations.first?.range }

    init(_ rule: Rule, query: Query) {
        let metric: MetricQuery? = if case .metric(let metric) = query { metric } else { nil }
        let compiled = rule.condition.flatMap(Self.compile)
        condition = compiled?.condition
        measure = compiled?.table?.clause.measures[0]
        expression = rule.bareExpression
        value = metric?.valueAndThreshold?.value ?? metric
        threshold = metric?.valueAndThreshold?.threshold
        let evident = value?.unit ?? .number
        unit = evident == .number ? compiled?.unit ?? .number : evident
        groups = compiled?.table?.clause.groups ?? []
        let labels = rule.labels.map(\.name) + ["alertname"]
        overwrittenGroups = groups.map(\.field).filter(labels.contains)
    }

    /// Whether any outage may raise its alerts, as with the recommended rules: it measures a share
    /// of failures, or unusual errors, outcomes or silence.
    var measuresHealth: Bool {
        let isAbove = threshold?.isAbove == true
        let isRate = ["failure_rate", "error_rate"].contains(measure?.alias ?? "")
        if isAbove && (isRate || isShareOfFailedRequests) { return true }
        guard condition?.isUnusual == true else { return false }
        let stages = value?.rangeAggregations.flatMap(\.log.stages) ?? []
        return !isAbove || stages.contains(.errors) || stages.contains(.outcomes)
    }

    /// A comment that does not compile leaves a plain rule.
    private static func compile(_ condition: AlertCondition) -> CompiledCondition? {
        do { return try CompiledCondition(condition, hasServiceNames: true) } catch { return nil }
    }

    /// Adds each group that a label of the rule has overwritten as `exported_NAME`.
    func keepingGroups(of series: Labels, in labels: Labels) -> Labels {
        var labels = labels
        for name in overwrittenGroups { labels["exported_" + name] = series[name] }
        return labels
    }

    /// Adds each group under its name in `by`, so that `$labels.service` has a value.
    func templateLabels(of series: Labels) -> Labels {
        var labels = series
        for group in groups where RuleNames.isLabel(group.name) && series[group.name] == nil {
            labels[group.name] = series[group.field]
        }
        return labels
    }

    public var json: JSONValue {
        func text(_ text: String?) -> JSONValue { text.map(JSONValue.text) ?? .null }
        return .members([
            ("condition", (condition ?? plainCondition).json),
            ("isSearch", .boolean(isSearch)),
            ("isMetric", .boolean(measure == nil)),
            ("sentence", text(sentence)),
            ("unit", .text(unit.rawValue)),
            ("threshold", JSONValue(finite: threshold?.value)),
            ("above", threshold.map { .boolean($0.isAbove) } ?? .null),
            ("window", text(window.map(DurationText.prometheus))),
            ("query", text(value?.description)),
        ])
    }

    /// For editing a plain `expr`: a final comparison with a number becomes the threshold.
    private var plainCondition: AlertCondition {
        let whole = AlertCondition(search: expression)
        guard let value, let threshold, let sign = expression.lastIndex(where: "<>".contains)
        else { return whole }
        let left = String(expression[..<sign]).trimmingSpaces()
        let right = String(expression[sign...].dropFirst()).trimmingSpaces()
        guard Double(right) == threshold.value, (try? Query(parsing: left)) == .metric(value)
        else { return whole }
        return AlertCondition(
            search: left, threshold: .init(text: right, isAbove: threshold.isAbove))
    }
}

extension JSONValue {
    /// Null unless it is a finite number.
    init(finite value: Double?) {
        guard let value, value.isFinite else {
            self = .null
            return
        }
        self = .number(Int(exactly: value).map(String.init) ?? "\(value)")
    }
}
