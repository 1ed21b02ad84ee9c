import LogQL

extension MetricQuery {
    /// The range aggregation whose window has no line whenever the query returns a series, as with
    /// `absent_over_time` and `below: 1`; nil if that is not evident.
    var emptyRange: RangeAggregation? {
        if let range = measuredRange, range.operation == .absentOverTime { return range }
        guard case .binary(let binary) = self, !binary.returnBool else { return nil }
        if binary.op == .and { return binary.left.emptyRange }
        if binary.op == .unless { return binary.left.emptyRange ?? recentRange(excludedBy: binary) }
        guard let range = binary.left.measuredRange, range.unwrap == nil,
            case .literal(let bound) = binary.right
        else { return nil }
        switch binary.op {
        case .equal, .lessOrEqual: return bound == 0 ? range : nil
        case .less: return range.operation == .countOverTime && bound <= 1 ? range : nil
        default: return nil
        }
    }

    /// Recognizes `EARLIER_LINES unless RECENT_LINES`.
    private func recentRange(excludedBy binary: BinaryOperation) -> RangeAggregation? {
        guard !binary.right.compares, let recent = binary.right.measuredRange,
            binary.left.measuredRange?.log == recent.log
        else { return nil }
        return recent
    }
}
