import LogModel
import LogQL

/// Writes the measures of `stats` as LogQL metric queries, with Grafana's variables for the window.
public struct StatsLogQL {
    private let clause: StatsClause
    private let lines: LogQuery
    private let lastStages: [Stage]
    private let units: [String: StatsUnit]
    private var window = "[$__range]"
    /// The fields with durations such as `5 ms`, which `unwrap` cannot read.
    public var spacedFields: Set<String> = []

    /// Nil for a clause with buckets, which LogQL lacks.
    ///
    /// - Parameters:
    ///   - lastStages: follow the condition of each measure.
    ///   - units: those of the fields.
    public init?(
        _ clause: StatsClause, of lines: LogQuery, lastStages: [Stage], units: [String: StatsUnit]
    ) {
        guard clause.buckets == nil else { return nil }
        self.clause = clause
        self.lines = lines.withoutSort
        self.lastStages = lastStages
        self.units = units
    }

    /// The query of a table's column, or of a chart.
    ///
    /// - Parameter limit: the number of groups to keep, by the sorted measure.
    public func column(_ measure: Int, limit: Int) -> String {
        var writer = self
        if clause.isOverTime { writer.window = "[$__auto]" }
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
        return clause.filter.map { "(\(all) and \(text(of: $0, isOperand: true)))" } ?? all
    }

    /// The query of the count that a measure divides by; nil if there is none.
    public func denominator(_ measure: Int) -> String? {
        for case .binary(.divide, _, let divisor) in clause.measures[measure].expression.parts {
            let aggregates = divisor.aggregates
            if !aggregates.isEmpty && !aggregates.contains(where: \.function.readsNumbers) {
                return text(of: divisor)
            }
        }
        return nil
    }

    private func text(of expression: StatsExpression, isOperand: Bool = false) -> String {
        switch expression {
        case .number(let number, _):
            return Int(exactly: number).map { "\($0)" } ?? "\(number)"
        case .aggregate(let aggregate):
            let mayBeZero = isOperand || !aggregate.condition.isEmpty
            return mayBeZero && !aggregate.function.readsNumbers
                ? withZeros(aggregate) : text(of: aggregate)
        case .binary(.divide, let left, let right):
            // A count is never zero there, and a division by anything else that is would give NaN.
            var mayBeZero = !right.aggregates.isEmpty
            var divisor = text(of: right)
            if case .aggregate(let count) = right, !count.function.readsNumbers {
                mayBeZero = false
                divisor = text(of: count)
            }
            if mayBeZero { divisor = "(\(divisor) != 0)" }
            return "(\(text(of: left, isOperand: true)) / \(divisor))"
        case .binary(let operation, let left, let right):
            let first = text(of: left, isOperand: true)
            let second = text(of: right, isOperand: true)
            return "(\(first) \(operation.rawValue) \(second))"
        }
    }

    /// LogQL has no series where `stats` counts zero: in the groups that have other lines, now or
    /// earlier.
    private func withZeros(_ count: StatsAggregate) -> String {
        let totals = clause.offsets.map {
            StatsExpression.aggregate(StatsAggregate(.count)).earlier(by: $0)
        }
        let zeros = totals.filter { $0 != .aggregate(count) }.map { " or 0 * " + text(of: $0) }
        return zeros.isEmpty ? text(of: count) : "(" + text(of: count) + zeros.joined() + ")"
    }

    private func text(of aggregate: StatsAggregate) -> String {
        var log = lines
        log.stages += aggregate.condition + lastStages
        let grouping = "by (" + clause.groups.map(\.field).joined(separator: ", ") + ")"
        let range =
            aggregate.offset == 0
            ? window : "\(window) offset \(DurationText.prometheus(aggregate.offset))"
        let selected = "\(Query.log(log)) | drop __error__, __error_details__"
        guard let field = aggregate.field else {
            return "sum \(grouping) (count_over_time(\(selected) \(range)))"
        }
        let value: String =
            switch units[field] {
            case .seconds?: "duration(\(field))"
            case .bytes?: "bytes(\(field))"
            default: field
            }
        let joining =
            " | label_format \(field)=`{{ regexReplaceAll \" ([nuµm]?s)$\" .\(field) \"$1\" }}`"
        let count = "sum \(grouping) (count_over_time(\(selected) | \(field)!=\"\" \(range)))"
        let joined = spacedFields.contains(field) ? selected + joining : selected
        let samples = "\(joined) | unwrap \(value) | __error__=\"\" \(range)"
        return switch aggregate.function {
        case .count: count
        // `approx_count_distinct` cannot group by its own field.
        case .distinctCount where clause.groups.contains { $0.field == field }:
            "(\(count) > bool 0)"
        // Without a function that its grammar knows, Grafana sees a log query.
        case .distinctCount:
            "max \(grouping) (approx_count_distinct(\(field), \(selected) \(range)) \(grouping))"
        case .sum: "sum \(grouping) (sum_over_time(\(samples)))"
        case .mean: "avg_over_time(\(samples)) \(grouping)"
        case .minimum: "min_over_time(\(samples)) \(grouping)"
        case .maximum: "max_over_time(\(samples)) \(grouping)"
        case .quantile(let rank): "quantile_over_time(\(rank), \(samples)) \(grouping)"
        }
    }
}
