import LogEngine
import LogModel
import LogQL
import PlainSearch

/// What the alert dialog shows of a rule before it is saved: its meaning, its curve, and a threshold
/// that fits its past.
public struct AlertPreview {
    private static let stepsMax: Int64 = 2100
    private static let seriesMax = 20
    private static let extremesMax = 3
    /// Lines that began so many steps ago are a new source and no incident, so the empty time
    /// before them is not what is usual.
    private static let newSourceStepsMin = 30

    /// It has the suggested threshold in the place of `auto` once the curve is loaded.
    public private(set) var group: RuleGroup
    public var warnings: [String] = []
    /// The `stats` query that shows the rule's unit and its missing fields; nil if it needs none.
    public private(set) var table: (clause: StatsClause, logQL: String)?
    private let hasServiceNames: Bool
    private let compiled: CompiledCondition?
    private var meaning: RuleMeaning
    private var suggested: String?
    private var curve = JSONValue.null

    public init(_ group: RuleGroup, hasServiceNames: Bool) throws(RuleMistake) {
        guard group.rules.count == 1 else {
            throw RuleMistake("invalid group: a preview needs exactly one rule")
        }
        self.group = group
        self.hasServiceNames = hasServiceNames
        meaning = try CompiledRule(group.rules[0]).meaning
        compiled = try group.rules[0].condition.map { condition throws(RuleMistake) in
            try CompiledCondition(condition, hasServiceNames: hasServiceNames)
        }
        guard let compiled, !compiled.isMetric else { return }
        do throws(SyntaxError) {
            let (logQL, clause, _) = try compiled.condition.table.translated(
                hasServiceNames: hasServiceNames, countsListedFields: true)
            var hasComparisons = false
            if case .log(let lines) = try Query(parsing: logQL) {
                hasComparisons = ComparisonCheck(lines, isEmpty: true) != nil
            }
            if clause.readsFields || hasComparisons { table = (clause, logQL) }
        } catch { throw RuleMistake(error.message) }
    }

    /// Takes the unit that the ``table`` has found in the lines.
    public mutating func observe(_ unit: StatsUnit) {
        guard let measure = meaning.measure else { return }
        let seen = ValueUnit(unit)
        let isNamed = ValueUnit(of: measure.expression, alias: measure.alias) != .number
        if meaning.unit == .number {
            meaning.unit = seen
        } else if meaning.unit.nanosecondsEach != nil && seen == .bytes {
            warnings.append("the values are sizes, but the rule reads them as durations")
        } else if meaning.unit.bytesEach != nil && seen == .seconds {
            warnings.append("the values are durations, but the rule reads them as sizes")
        } else if !isNamed && meaning.unit == .seconds && seen != .seconds {
            warnings.append(
                "the values are not durations, so they are compared as seconds: "
                    + "if they have another unit, write the threshold as a number")
        } else if seen == .bytes && meaning.unit.bytesEach ?? 1 > 1 {
            warnings.append(
                "the values have units of their own, so their bytes are compared with a threshold in the unit of the name"
            )
        }
    }

    /// Loads the curve, and suggests a threshold.
    public mutating func load(_ range: TimeRange, interval: Int64, query: Backtest.RangeQuery)
        async throws
    {
        guard var metric = meaning.value else { return }
        if let compiled, !compiled.isMetric,
            case .metric(let guarded) = try Query(parsing: compiled.guardedValue)
        {
            metric = guarded
        }
        let length = range.end.saturatingSubtract(range.start)
        let step = interval * max(1, (length / interval).ceilDivided(by: Self.stepsMax))
        let count = Int(length / step) + 1
        let start = range.end.saturatingSubtract(step * Int64(count - 1))
        // Servers align a range query to its step, so the query is moved instead.
        let shift = (step - start % step) % step
        metric = metric.looking(back: shift)
        var result = try await query(metric, start.saturatingAdd(shift), step, count)
        var isReduced = false
        for reduced in extremes(of: metric) {
            guard case .failed(let reason) = result, RuleRun.Failure(query: reason).isOverLimit
            else { break }
            result = try await query(reduced, start.saturatingAdd(shift), step, count)
            isReduced = true
        }
        switch result {
        case .failed(let reason):
            warnings.append("cannot draw the curve: \(reason.trimmingSpaces())")
            curve = json(of: [], start: start, step: step)
            try suggest(from: [])
        case .samples(let steps):
            curve = json(of: steps, start: start, step: step)
            warn(of: isReduced ? [] : steps)
            if isReduced {
                let which = isAbove ? "highest" : "lowest"
                warnings.append("there are too many groups to draw: these are the \(which) values")
            }
            try suggest(from: steps)
        }
    }

    /// Returns queries with ever fewer series, which keep the most extreme value of each step.
    private func extremes(of metric: MetricQuery) -> [MetricQuery] {
        let best = VectorAggregation(
            operation: isAbove ? .topk : .bottomk, parameter: Self.extremesMax, inner: metric)
        let bound = VectorAggregation(operation: isAbove ? .max : .min, inner: metric)
        return [.vector(best), .vector(bound)]
    }

    private var isAbove: Bool { meaning.threshold?.isAbove ?? true }

    /// Whether it is a part of a whole, and not a comparison with earlier values.
    private var isShare: Bool {
        meaning.unit == .ratio
            && Set(meaning.value?.rangeAggregations.map(\.offset) ?? []).count == 1
    }

    private mutating func warn(of steps: [[RuleSample]]) {
        guard let clause = compiled?.table?.clause else { return }
        let values = steps.joined().lazy.map(\.value)
        if isShare && !values.isEmpty && values.allSatisfy({ $0 == 1 }) {
            warnings.append(
                "the ratio is 100% in every group: if the search selects only failures, "
                    + "move that condition into count(…)")
        }
        let findsSilence = clause.offsets.count > 1
        if !isAbove && !clause.groups.isEmpty && !findsSilence {
            warnings.append("a group without any line has no value, so it does not fire")
        }
    }

    private mutating func suggest(from steps: [[RuleSample]]) throws(RuleMistake) {
        guard meaning.threshold != nil else { return }
        let unit = meaning.unit
        let operation = meaning.value?.measuredRange?.operation
        let isCount = operation == .countOverTime || operation == .approxCountDistinct
        let extremes = steps.map { isAbove ? $0.map(\.value).max() : $0.map(\.value).min() }
        var values = extremes.compactMap { $0 ?? (isCount ? 0 : nil) }
        let sinceFirstLine = Array(values.drop(while: \.isZero))
        if isCount && sinceFirstLine.count >= Self.newSourceStepsMin { values = sinceFirstLine }
        let value = ThresholdSuggestion.threshold(
            for: values, isAbove: isAbove, isShare: isShare,
            isWhole: isCount || unit.bytesEach != nil)
        suggested = unit.literal(value)
        guard var condition = compiled?.condition, condition.threshold?.isAutomatic == true else {
            return
        }
        condition.threshold?.text = unit.literal(value)
        let completed = try CompiledCondition(condition, hasServiceNames: hasServiceNames)
        group.rules[0].setCondition(completed)
        meaning = try CompiledRule(group.rules[0]).meaning
    }

    /// The series that come nearest to the threshold are listed first.
    private func json(of steps: [[RuleSample]], start: Timestamp, step: Int64) -> JSONValue {
        var peaks: [Labels: Double] = [:]
        for sample in steps.joined() where sample.value.isFinite {
            let height = isAbove ? sample.value : -sample.value
            peaks[sample.labels] = max(height, peaks[sample.labels] ?? height)
        }
        let shown = peaks.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(Self.seriesMax)
        var points = Dictionary(uniqueKeysWithValues: shown.map { ($0.key, [JSONValue]()) })
        for (number, samples) in steps.enumerated() {
            let time = JSONValue.number("\((start + Int64(number) * step) / .nanosecondsPerSecond)")
            for sample in samples where sample.value.isFinite {
                points[sample.labels]?.append(.array([time, JSONValue(finite: sample.value)]))
            }
        }
        let series = shown.map { labels, _ in
            let pairs = JSONValue.members(labels.pairs.map { ($0.name, .text($0.value)) })
            return JSONValue.members([("labels", pairs), ("points", .array(points[labels] ?? []))])
        }
        return .members([
            ("step", JSONValue(finite: Double(step) / 1e9)), ("series", .array(series)),
            ("total", .number("\(peaks.count)")),
        ])
    }

    public var members: [(name: String, value: JSONValue)] {
        [
            ("meaning", meaning.json), ("expr", .text(group.rules[0].bareExpression)),
            ("suggested", suggested.map(JSONValue.text) ?? .null), ("curve", curve),
            ("warnings", .array(Set(warnings).sorted().map(JSONValue.text))),
        ]
    }
}

extension StatsClause {
    /// Whether a group, a measure or the condition of a measure may name a field.
    public var readsFields: Bool {
        !fields.isEmpty || aggregates.contains { !$0.condition.isEmpty }
    }
}
