import LogModel
import LogQL

/// Writes the measures of `stats` as LogQL metric queries, with Grafana's variables for the window.
/// The queries depend on no stored line, and have the values of the table.
public struct StatsLogQL {
    private let clause: StatsClause
    private let lines: LogQuery
    private let arrays: [String]
    private let lastStages: [Stage]
    public var window = "$__range"
    /// Fields with this unit in their name keep it, even if their values are durations.
    public var unit = ValueUnit.number

    /// Nil for a clause with buckets, which LogQL lacks.
    ///
    /// - Parameter arrays: the fields whose elements are read, besides those of `| elements`.
    public init?(_ clause: StatsClause, of lines: LogQuery, arrays: [String] = []) {
        guard clause.buckets == nil else { return nil }
        var arrays = arrays
        for case .elements(let names) in lines.stages { arrays += names }
        self.clause = clause
        self.arrays = arrays
        let stages = lines.withoutSort.stages.filter { !$0.isElements }
        self.lines = LogQuery(matchers: lines.matchers, stages: stages)
        let grouping = clause.readingElements(of: arrays).elementStages
        lastStages = clause.revealing(clause.fields, in: lines) + grouping
    }

    /// The query of a table's column, or of a chart.
    ///
    /// - Parameter limit: the number of groups to keep, by the sorted measure.
    public func column(_ measure: Int, limit: Int) -> String {
        var writer = self
        if clause.isOverTime { writer.window = "$__auto" }
        guard !clause.groups.isEmpty, case .measure(let sorted) = clause.sortColumn else {
            return writer.series(measure)
        }
        let top = "\(clause.isDescending ? "topk" : "bottomk")(\(limit), \(writer.series(sorted)))"
        return measure == sorted
            ? top : "\(writer.text(of: clause.measures[measure].expression)) and \(top)"
    }

    /// The query of all groups that pass the filter. It can be an operand as it is.
    public func series(_ measure: Int) -> String {
        let all = text(of: clause.measures[measure].expression)
        return clause.filter.map { "(\(all) and \(text(of: $0)))" } ?? all
    }

    public func text(of expression: StatsExpression) -> String {
        if let converted = textInNamedUnit(of: expression) { return converted }
        switch expression {
        case .number(let number, _):
            return GoNumber.plain(number)
        case .aggregate(let aggregate):
            return aggregate.function.readsNumbers ? text(of: aggregate) : withZeros(aggregate)
        case .binary(.divide, let left, let right):
            // A division by zero has no value.
            let needsTest = !right.aggregates.isEmpty && !right.isCount
            let divisor = needsTest ? "(\(text(of: right)) != 0)" : withoutZeros(right)
            return "(\(text(of: left)) / \(divisor))"
        case .binary(let operation, let left, .number(let bound, _))
        where operation == .greater && bound >= 0 || operation == .greaterOrEqual && bound > 0:
            return "(\(withoutZeros(left)) \(operation.rawValue) \(GoNumber.plain(bound)))"
        case .binary(let operation, let left, let right):
            return "(\(text(of: left)) \(operation.rawValue) \(text(of: right)))"
        }
    }

    /// Nil unless it joins a duration and a field such as `duration_ms`.
    private func textInNamedUnit(of expression: StatsExpression) -> String? {
        guard case .binary(_, let left, let right) = expression,
            left.aggregates.isEmpty || right.aggregates.isEmpty
        else { return nil }
        let converted = expression.inNamedUnits(given: [:])
        if converted == expression { return nil }
        var writer = self
        writer.unit = ValueUnit(of: left.aggregates.isEmpty ? right : left, alias: nil)
        return writer.text(of: converted)
    }

    /// A cheaper query, in which a count of zero has no series.
    public func withoutZeros(_ expression: StatsExpression) -> String {
        if case .aggregate(let only) = expression { text(of: only) } else { text(of: expression) }
    }

    /// LogQL has no series where `stats` counts zero: in the groups that have other lines, now or
    /// earlier.
    private func withZeros(_ count: StatsAggregate) -> String {
        if clause.groups.isEmpty { return "(\(text(of: count)) or vector(0))" }
        var totals = [StatsAggregate(.count)]
        for var earlier in clause.aggregates where earlier.offset != 0 {
            earlier.function = .count
            earlier.field = nil
            if !totals.contains(earlier) { totals.append(earlier) }
        }
        let zeros = totals.filter { $0 != count }.map { " or 0 * " + text(of: $0) }
        return zeros.isEmpty ? text(of: count) : "(" + text(of: count) + zeros.joined() + ")"
    }

    private func text(of aggregate: StatsAggregate) -> String {
        let aggregate = aggregate.readingElements(of: arrays)
        var log = lines
        log.stages += aggregate.condition + lastStages
        let grouping = "by (" + clause.groups.map(\.field.asLabelName).joined(separator: ", ") + ")"
        let sum = clause.groups.isEmpty ? "sum" : "sum \(grouping) "
        var range = "[\(window)]"
        if aggregate.offset != 0 { range += " offset \(DurationText.prometheus(aggregate.offset))" }
        var selected = log.text
        if log.stages.contains(where: \.maySetError) {
            selected += " | drop __error__, __error_details__"
        }
        guard let field = aggregate.field else {
            return "\(sum)(count_over_time(\(selected) \(range)))"
        }
        let name = field.asLabelName
        let hasValue = name == field ? "\(name)!=\"\"" : "search \(name)=~\".+\""
        let count = "\(sum)(count_over_time(\(selected) | \(hasValue) \(range)))"
        let conversion = ValueUnit(inName: field) == unit ? unit.conversion : .quantity
        let samples = "\(selected) | unwrap \(conversion.rawValue)(\(name)) \(range)"
        return switch aggregate.function {
        case .count: count
        // `approx_count_distinct` cannot group by its own field.
        case .distinctCount where clause.groups.contains { $0.field == field }:
            "(\(count) > bool 0)"
        // Without a function that its grammar knows, Grafana sees a log query.
        case .distinctCount:
            "max \(grouping) (approx_count_distinct(\(name), \(selected) \(range)) \(grouping))"
        case .sum: "\(sum)(sum_over_time(\(samples)))"
        case .mean: "avg_over_time(\(samples)) \(grouping)"
        case .minimum: "min_over_time(\(samples)) \(grouping)"
        case .maximum: "max_over_time(\(samples)) \(grouping)"
        case .quantile(let rank): "quantile_over_time(\(rank), \(samples)) \(grouping)"
        }
    }
}

extension StatsExpression {
    fileprivate var isCount: Bool {
        if case .aggregate(let only) = self { !only.function.readsNumbers } else { false }
    }

    /// The count that it divides by, if any.
    public var denominator: StatsExpression? {
        for case .binary(.divide, _, let divisor) in parts {
            let aggregates = divisor.aggregates
            if !aggregates.isEmpty && !aggregates.contains(where: \.function.readsNumbers) {
                return divisor
            }
        }
        return nil
    }
}

extension Stage {
    var maySetError: Bool {
        switch self {
        case .lineFilter, .search, .outcomes: false
        case .labelFilter(let filter): filter.maySetError
        default: true
        }
    }
}

extension LabelFilter {
    fileprivate var maySetError: Bool {
        switch self {
        case .string: false
        case .and(let left, let right), .or(let left, let right):
            left.maySetError || right.maySetError
        default: true
        }
    }
}
