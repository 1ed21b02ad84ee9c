import LogModel
import LogQL

/// The measure of a rule with `unusual`, as queries for its events and for the bad ones among them.
struct UnusualMeasure: Sendable {
    enum Form {
        /// The bad events are the numerator.
        case share
        /// The bad events are the counted lines, among all lines of their streams.
        case count
        /// A quantile or a mean. The events of a span are bad if their level is far above the usual.
        case level
        /// A count with `below`.
        case silence
    }

    /// Nearly all usual values are below this quantile.
    private static let highRank = 0.95

    let form: Form
    private let all: MetricQuery
    private let measured: MetricQuery

    /// Nil if the query is none of the forms.
    init?(_ value: MetricQuery, isAbove: Bool) {
        if let count = Self.count(in: value) {
            form = isAbove ? .count : .silence
            measured = count
            all = isAbove ? count.mapRanges { $0.log.stages = [] } : count
        } else if isAbove, let share = value.share, let part = Self.count(in: share.part),
            let whole = Self.count(in: share.whole)
        {
            form = .share
            measured = part
            all = whole
        } else if isAbove, case .range(let range) = value, let values = Self.count(ofValues: range)
        {
            form = .level
            measured = value
            all = values
        } else {
            return nil
        }
    }

    var selectsServices: Bool { all.selectsServices }

    func query(_ kind: SeriesCounts.Kind) -> MetricQuery {
        switch kind {
        case .all:
            return all
        case .measured:
            return measured
        case .highLevel:
            return measured.mapRanges { range in
                range.operation = .quantileOverTime
                range.parameter = Self.highRank
            }
        case .ofEverySeries:
            guard case .vector(var sum) = all else { return all }
            sum.grouping = nil
            return .vector(sum)
        }
    }

    /// Returns a sum of line counts, without the `or` and `> 0` that handle an empty window.
    private static func count(in query: MetricQuery) -> MetricQuery? {
        switch query {
        case .binary(let operation) where operation.op == .or || operation.op.isComparison:
            return count(in: operation.left)
        case .vector(let sum) where sum.operation == .sum:
            return query.rangeAggregations.map(\.operation) == [.countOverTime] ? query : nil
        default: return nil
        }
    }

    /// Returns the number of lines from which a quantile or a mean is computed.
    private static func count(ofValues range: RangeAggregation) -> MetricQuery? {
        guard [.quantileOverTime, .avgOverTime].contains(range.operation) else { return nil }
        guard let grouping = range.grouping, !grouping.without else { return nil }
        let count = RangeAggregation(
            operation: .countOverTime, log: range.log, range: range.range, offset: range.offset)
        return .vector(VectorAggregation(operation: .sum, grouping: grouping, inner: .range(count)))
    }
}
