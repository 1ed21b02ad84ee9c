import LogQL
import PlainSearch

/// What the form of a query tells about its values.
extension MetricQuery {
    /// The parts of `VALUE > NUMBER`, which `and` or `unless` may follow.
    var valueAndThreshold: (value: MetricQuery, threshold: RuleMeaning.Threshold)? {
        guard case .binary(let binary) = self, !binary.returnBool else { return nil }
        if binary.op == .and || binary.op == .unless { return binary.left.valueAndThreshold }
        let isGreater = binary.op == .greater || binary.op == .greaterOrEqual
        guard isGreater || binary.op == .less || binary.op == .lessOrEqual else { return nil }
        switch (binary.left, binary.right) {
        case (let value, .literal(let limit)):
            return (value, .init(value: limit, isAbove: isGreater))
        case (.literal(let limit), let value):
            return (value, .init(value: limit, isAbove: !isGreater))
        default: return nil
        }
    }

    /// Whether it needs no threshold to be an alert.
    var compares: Bool {
        guard case .binary(let binary) = self else { return false }
        if binary.op.isSetOperation { return binary.left.compares }
        return binary.op.isComparison && !binary.returnBool
    }

    /// The query without the operators that preserve the kind of its values.
    var measured: MetricQuery {
        switch self {
        case .vector(let vector) where ![.count, .stddev, .stdvar].contains(vector.operation):
            vector.inner.measured
        case .binary(let binary) where binary.op == .or:
            binary.right.isZeroFill ? binary.left.measured : self
        case .binary(let binary)
        where binary.op.isSetOperation || binary.op.isComparison && !binary.returnBool:
            binary.left.measured
        case .labelReplace(let replace): replace.inner.measured
        case .labelJoin(let join): join.inner.measured
        default: self
        }
    }

    private var isZeroFill: Bool {
        guard case .binary(let binary) = self else { return self == .constantVector(0) }
        return binary.op == .multiply && [binary.left, binary.right].contains(.literal(0))
    }

    /// The range aggregation whose values it has.
    public var measuredRange: RangeAggregation? {
        if case .range(let range) = measured { range } else { nil }
    }

    /// The two sides of a division.
    public var share: (part: MetricQuery, whole: MetricQuery)? {
        guard case .binary(let binary) = measured, binary.op == .divide else { return nil }
        return (binary.left, binary.right)
    }

    /// A plain number unless the unit is certain.
    var unit: ValueUnit {
        guard let part = share?.part.measuredRange, let whole = share?.whole.measuredRange else {
            return measuredRange?.unit ?? .number
        }
        let isSameQuantity = part.operation == whole.operation && part.unwrap == whole.unwrap
        return isSameQuantity && part.countedLabel == whole.countedLabel ? .ratio : .number
    }
}

extension RangeAggregation {
    public var unit: ValueUnit {
        guard let unwrap else { return operation == .bytesOverTime ? .bytes : .number }
        if [.rate, .rateCounter, .stdvarOverTime, .absentOverTime].contains(operation) {
            return .number
        }
        return switch unwrap.conversion {
        case .none, .quantity: ValueUnit(inName: unwrap.label)
        case .duration, .durationSeconds: .seconds
        case .bytes: .bytes
        case .quantityMilliseconds: .milliseconds
        case .quantityMicroseconds: .microseconds
        case .quantityNanoseconds: .nanoseconds
        }
    }
}
