import LogQL

/// A ``StatsExpression`` whose aggregates are numbered. A condition is 1 if it holds.
indirect enum Formula {
    /// - `missing`: its value without lines.
    case aggregate(Int, missing: Double?)
    case number(Double)
    case binary(BinaryOperation.Operator, Formula, Formula)

    /// - Parameter known: gets the aggregates that it lacks.
    init(_ expression: StatsExpression, known: inout [StatsAggregate]) {
        switch expression {
        case .number(let number, _):
            self = .number(number)
        case .binary(let operation, let left, let right):
            self = .binary(operation, Formula(left, known: &known), Formula(right, known: &known))
        case .aggregate(let aggregate):
            let index = known.firstIndex(of: aggregate) ?? known.count
            if index == known.count { known.append(aggregate) }
            self = .aggregate(index, missing: aggregate.function.readsNumbers ? nil : 0)
        }
    }

    /// Nil if an operand has no value, or after a division by zero.
    func value(given aggregate: (Int) -> Double?) -> Double? {
        switch self {
        case .aggregate(let index, let missing):
            return aggregate(index) ?? missing
        case .number(let number):
            return number
        case .binary(let operation, let left, let right):
            let (first, second) = (left.value(given: aggregate), right.value(given: aggregate))
            guard let first, let second else { return operation == .or ? first ?? second : nil }
            let result = Self.apply(operation, first, second)
            return result.isFinite ? result : nil
        }
    }

    private static func apply(
        _ operation: BinaryOperation.Operator, _ a: Double, _ b: Double
    ) -> Double {
        switch operation {
        case .and: min(a, b)
        case .or: max(a, b)
        default: Arithmetic.result(operation, a, b)
        }
    }
}
