import LogModel
import LogQL

/// Evaluates a binary operation between series, or between series and a number.
struct VectorMatch {
    let operation: BinaryOperation
    let context: QueryContext

    func run(_ left: StepValue, _ right: StepValue) throws(QueryError) -> StepValue {
        switch (left, right) {
        case (.number(let a), .number(let b)): return .number(Arithmetic.result(operation.op, a, b))
        case (.series(let series), .number(let number)): return .series(withNumber(series) { ($0, number) })
        case (.number(let number), .series(let series)): return .series(withNumber(series) { (number, $0) })
        case (.series(let a), .series(let b)):
            return .series(operation.op.isSetOperation ? set(a, b) : try joined(a, b))
        }
    }

    private func withNumber(_ series: [StepSeries], _ sides: (Double) -> (Double, Double)) -> [StepSeries] {
        series.map { one in
            var result = StepSeries(labels: one.labels, points: one.points)
            one.forEachValue { (point, value) in
                let (a, b) = sides(value)
                // A comparison keeps the value of the series, on whichever side it stands.
                result[point] = outcome(a, b, kept: value)
            }
            return result
        }.filter { !$0.isEmpty }
    }

    private func outcome(_ a: Double, _ b: Double, kept: Double) -> Double? {
        let value = Arithmetic.result(operation.op, a, b)
        if !operation.op.isComparison || operation.returnBool { return value }
        return value == 1 ? kept : nil
    }

    // MARK: sets

    private func set(_ left: [StepSeries], _ right: [StepSeries]) -> [StepSeries] {
        switch operation.op {
        case .or:
            let taken = bySignature(left)
            // A series of both sides with equal labels is one series.
            var results = left
            var numbers: [Labels: Int] = [:]
            for (index, one) in left.enumerated() { numbers[one.labels] = index }
            for one in right {
                let taken = taken[signature(one.labels)]
                if numbers[one.labels] == nil { results.append(StepSeries(labels: one.labels, points: one.points)) }
                let place = numbers[one.labels] ?? results.count - 1
                one.forEachValue { (point, value) in if taken?[point] == nil { results[place][point] = value } }
            }
            return results.filter { !$0.isEmpty }
        default:
            let others = bySignature(right)
            return left.map { one in
                var result = StepSeries(labels: one.labels, points: one.points)
                let other = others[signature(one.labels)]
                one.forEachValue { (point, value) in if (other?[point] != nil) == (operation.op == .and) { result[point] = value } }
                return result
            }.filter { !$0.isEmpty }
        }
    }

    /// By signature a series that has a value where any of its series has one.
    private func bySignature(_ all: [StepSeries]) -> [Labels: StepSeries] {
        var joined: [Labels: StepSeries] = [:]
        for one in all {
            let key = signature(one.labels)
            var known = joined.removeValue(forKey: key) ?? StepSeries(labels: key, points: one.points)
            one.forEachValue { (point, value) in known[point] = value }
            joined[key] = known
        }
        return joined
    }

    private func signature(_ labels: Labels) -> Labels {
        guard let matching = operation.matching else { return labels }
        return Labels(sortedUnchecked: labels.pairs.filter { matching.labels.contains($0.name) == matching.on })
    }

    // MARK: arithmetic and comparisons

    private func joined(_ left: [StepSeries], _ right: [StepSeries]) throws(QueryError) -> [StepSeries] {
        let group = operation.matching?.group ?? .oneToOne
        var isSwapped = false
        var included: [String] = []
        switch group {
        case .oneToOne: break
        case .left(let include): included = include
        case .right(let include): (isSwapped, included) = (true, include)
        }
        let (many, one) = isSwapped ? (right, left) : (left, right)
        var ones: [Labels: [StepSeries]] = [:]
        for series in one { ones[signature(series.labels), default: []].append(series) }
        var results: [Labels: StepSeries] = [:]
        var order: [Labels] = []
        var seen: [Labels: StepSeries] = [:]
        // `group_left` copies one series' labels into many.
        var copied = 0
        defer { context.release(copied) }
        for series in many {
            try context.check()
            let key = signature(series.labels)
            guard let candidates = ones[key] else { continue }
            if !included.isEmpty {
                let bytes = candidates.reduce(0) { sum, one in included.reduce(sum) { $0 + (one.labels.withValue(of: $1, \.count) ?? 0) } }
                try context.reserve(bytes)
                copied += bytes
            }
            let made = candidates.map { resultLabels(series.labels, $0.labels, included) }
            for point in candidates.points {
                var present: (index: Int, value: Double)?
                var isUnique = true
                for (index, candidate) in candidates.enumerated() {
                    guard let value = candidate[point] else { continue }
                    isUnique = present == nil
                    present = (index, value)
                }
                if !isUnique {
                    throw QueryError(
                        .internal,
                        "found duplicate series on the \(isSwapped ? "left" : "right") hand-side;many-to-many matching not allowed: "
                            + "matching labels must be unique on one side")
                }
                guard let value = series[point], let present else { continue }
                if case .oneToOne = group {
                    if seen[key]?[point] != nil {
                        throw QueryError(
                            .internal, "multiple matches for labels: many-to-one matching must be explicit (group_left/group_right)")
                    }
                    seen[key, default: StepSeries(labels: key)][point] = value
                }
                let (a, b) = isSwapped ? (present.value, value) : (value, present.value)
                guard let outcome = outcome(a, b, kept: a) else { continue }
                let labels = made[present.index]
                if results[labels] == nil {
                    results[labels] = StepSeries(labels: labels, points: series.points)
                    order.append(labels)
                }
                if results[labels]![point] != nil {
                    throw QueryError(.internal, "multiple matches for labels: grouping labels must ensure unique matches")
                }
                results[labels]![point] = outcome
            }
        }
        return order.map { results[$0]! }
    }

    private func resultLabels(_ many: Labels, _ one: Labels, _ included: [String]) -> Labels {
        guard let matching = operation.matching else { return many }
        var labels = many
        if case .oneToOne = matching.group {
            labels = signature(many)
        }
        for name in included { labels[name] = one[name] }
        return labels
    }
}
