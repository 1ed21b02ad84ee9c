import LogQL

extension MetricPlan {
    /// Returns the aggregation of this plan, with as few series as possible below it.
    func aggregated(by vector: VectorAggregation) throws(QueryError) -> MetricPlan {
        if case .totals = vector.operation.function, case .vector(let sort, let inner) = self, case .ordered = sort.operation.function {
            return try inner.aggregated(by: vector)
        }
        if vector.operation == .count, let present = try withoutValues() { return .vector(vector, present) }
        guard let pushed = try pushing(VectorReduction.grouping(vector), of: vector.operation) else { return .vector(vector, self) }
        if case .range = pushed { return pushed }
        return .vector(vector, pushed)
    }

    /// Returns a plan with the same series and points but any values, which is all that `count` reads; nil if there is no cheaper one.
    ///
    ///     count(count by (user) (count_over_time(…)))   groups the rows by (user)
    private func withoutValues() throws(QueryError) -> MetricPlan? {
        guard case .vector(let vector, .range(let range)) = self, case .totals = vector.operation.function,
            !range.aggregation.isAbsence
        else { return nil }
        return try range.regrouped(by: VectorReduction.grouping(vector)).map(MetricPlan.range)
    }

    /// Applies an aggregation's grouping to the range aggregation below operators that commute with it, so that fewer series pass through
    /// those. The aggregation still has to run over their result.
    ///
    ///     sum by (class) (label_replace(rate(…) * 60, "class", "${1}xx", "status", "(.).."))   groups the rate by (class, status)
    ///
    /// - Returns: nil if that could change the result.
    private func pushing(_ grouping: SeriesGrouping, of operation: VectorAggregation.Operation) throws(QueryError) -> MetricPlan? {
        switch self {
        case .range(let range):
            guard range.aggregation.function.whole == operation else { return nil }
            return try range.regrouped(by: grouping).map(MetricPlan.range)
        case .function(let function, let inner):
            guard let sources = function.sourceLabels else { return nil }
            let pushed = try inner.pushing(Set(sources).sorted().reduce(grouping) { $0.keeping($1) }, of: operation)
            return pushed.map { .function(function, $0) }
        case .binary(let binary, let inner, .literal(let number)):
            guard inner.commutes(operation, with: binary.op, number, returnsBool: binary.returnBool) else { return nil }
            let pushed = try inner.pushing(grouping, of: operation)
            return pushed.map { .binary(binary, $0, .literal(number)) }
        case .binary(let binary, .literal(let number), let inner):
            guard let op = binary.op.swapped, inner.commutes(operation, with: op, number, returnsBool: binary.returnBool) else {
                return nil
            }
            let pushed = try inner.pushing(grouping, of: operation)
            return pushed.map { .binary(binary, .literal(number), $0) }
        case .binary(let binary, let inner, .constantVector(let number)) where binary.op == .or:
            // Grouping can make a series without labels, which displaces the constant. With `on ()`, any series does.
            let isFallback = binary.matching.map { $0.on && $0.labels.isEmpty } ?? false
            guard isFallback || binary.matching == nil && operation == .sum && number == 0 else { return nil }
            let pushed = try inner.pushing(grouping, of: operation)
            return pushed.map { .binary(binary, $0, .constantVector(number)) }
        case .vector(let vector, let inner):
            if case .ordered = vector.operation.function { return try inner.pushing(grouping, of: operation) }
            guard vector.operation == operation else { return nil }
            let pushed = try inner.pushing(VectorReduction.grouping(vector).regrouped(grouping), of: operation)
            return pushed.map { .vector(vector, $0) }
        case .literal, .constantVector, .binary, .newErrors: return nil
        }
    }

    /// Whether `operation(self op number)` equals `operation(self) op number`, for a sum, minimum or maximum.
    private func commutes(_ operation: VectorAggregation.Operation, with op: BinaryOperation.Operator, _ number: Double, returnsBool: Bool)
        -> Bool
    {
        if returnsBool || !number.isFinite { return false }
        switch op {
        // A negative factor turns a minimum into a maximum.
        case .multiply, .divide: return number.isNormal && (operation == .sum || number > 0)
        case .add, .subtract: return operation != .sum || number == 0
        case .greater, .greaterOrEqual: return operation == .max || isPositive && number <= 0
        case .less, .lessOrEqual: return operation == .min
        case .notEqual: return isPositive && number <= 0
        case .modulo, .power, .equal, .and, .or, .unless: return false
        }
    }

    /// Whether every value is above zero, as counts of rows are.
    private var isPositive: Bool {
        guard case .range(let range) = self else { return false }
        return range.aggregation.unwrap == nil && !range.aggregation.countsBytes
    }
}

extension BinaryOperation.Operator {
    /// The operator with the same result if the operands change sides; nil if there is none.
    fileprivate var swapped: Self? {
        switch self {
        case .add, .multiply, .notEqual: self
        case .greater: .less
        case .greaterOrEqual: .lessOrEqual
        case .less: .greater
        case .lessOrEqual: .greaterOrEqual
        default: nil
        }
    }
}

extension SeriesGrouping {
    /// The same grouping, with one more label in the names of its series.
    fileprivate func keeping(_ name: String) -> SeriesGrouping {
        switch self {
        case .all: .all
        case .by(let names): .by(names.contains(name) ? names : names + [name])
        case .without(let names): .without(names.filter { $0 != name })
        }
    }
}
