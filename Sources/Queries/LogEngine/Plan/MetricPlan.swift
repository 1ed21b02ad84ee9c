import LogQL

/// The operators of a metric query. The `inner`, `left` and `right` of the syntax that they hold are superseded by their operands.
indirect enum MetricPlan: Sendable {
    case literal(Double)
    case constantVector(Double)
    case range(RangePlan)
    /// Chooses among these counts of errors.
    case newErrors(RangePlan)
    case vector(VectorAggregation, MetricPlan)
    case function(SeriesFunction, MetricPlan)
    case binary(BinaryOperation, MetricPlan, MetricPlan)

    /// - Parameter named: labels that the query groups by around this; only then is an unwrapped label a label of the series.
    init(_ query: MetricQuery, named: [String] = [], passes: Set<PlanPass>) throws(QueryError) {
        switch query {
        case .literal(let number): self = .literal(number)
        case .constantVector(let number): self = .constantVector(number)
        case .range(let range) where range.operation == .newErrors:
            var counts = try RangePlan(range.errorCounts, by: ErrorLabel.identifying, passes: passes)
            counts.findsNewErrors = true
            self = .newErrors(counts)
        case .range(let range):
            // Labels do not matter where the question is whether there are any rows.
            let grouping = range.isAbsence ? .by([]) : SeriesGrouping(range.grouping)
            self = .range(try RangePlan(range, grouping: grouping, kept: grouping, named: named + grouping.shown, passes: passes))
        case .vector(let vector): self = try Self.vector(vector, named: named, passes: passes)
        case .labelReplace(let replace):
            self = .function(.labelReplace(replace), try MetricPlan(replace.inner, named: named, passes: passes))
        case .labelJoin(let join): self = .function(.labelJoin(join), try MetricPlan(join.inner, named: named, passes: passes))
        case .function(let call): self = .function(.ofValues(call), try MetricPlan(call.inner, named: named, passes: passes))
        case .binary(let binary):
            self = .binary(
                binary, try MetricPlan(binary.left, named: named, passes: passes),
                try MetricPlan(binary.right, named: named, passes: passes))
        }
    }

    private static func vector(_ vector: VectorAggregation, named: [String], passes: Set<PlanPass>) throws(QueryError) -> MetricPlan {
        let grouping = VectorReduction.grouping(vector)
        if case .range(let range) = vector.inner, range.operation != .newErrors {
            let own = SeriesGrouping(range.grouping)
            if range.function.whole == vector.operation && !own.showsErrors {
                // A sum of sums is one sum.
                let both = own.regrouped(grouping)
                let isFused = passes.contains(.pushAggregation) || grouping.showsErrors
                // Loki passes the outer labels to parsers only under a sum: elsewhere every error of a parser counts.
                let kept = vector.operation == .sum || !range.log.stages.contains(where: \.reportsErrors) ? both : own
                let plan = try RangePlan(
                    range, grouping: isFused ? both : own, kept: kept, named: own.shown + grouping.shown, passes: passes)
                return isFused ? .range(plan) : .vector(vector, .range(plan))
            }
            if grouping.showsErrors && range.grouping == nil {
                return .vector(
                    vector, .range(try RangePlan(range, grouping: grouping, kept: grouping, named: grouping.shown, passes: passes)))
            }
        }
        let function = vector.operation.function
        let inner = try MetricPlan(vector.inner, named: function.chooses ? named + grouping.shown : grouping.shown, passes: passes)
        return passes.contains(.pushGrouping) ? try inner.aggregated(by: vector) : .vector(vector, inner)
    }

    /// Whether the order of an instant result comes from a `sort` or `sort_desc`.
    var isSorted: Bool {
        switch self {
        case .literal, .constantVector, .range, .newErrors: false
        case .function(_, let inner): inner.isSorted
        case .binary(_, let left, let right): left.isSorted || right.isSorted
        case .vector(let aggregation, let inner):
            switch aggregation.operation.function {
            case .ordered: true
            case .best: inner.isSorted
            case .totals: false
            }
        }
    }

    var ranges: [RangePlan] {
        switch self {
        case .literal, .constantVector: []
        case .range(let range), .newErrors(let range): [range]
        case .vector(_, let inner), .function(_, let inner): inner.ranges
        case .binary(_, let left, let right): left.ranges + right.ranges
        }
    }
}

extension Stage {
    /// Whether it is a parser that marks the lines it cannot read.
    fileprivate var reportsErrors: Bool {
        switch self {
        case .json, .unpack: true
        case .logfmt(let logfmt): logfmt.strict
        default: false
        }
    }
}
