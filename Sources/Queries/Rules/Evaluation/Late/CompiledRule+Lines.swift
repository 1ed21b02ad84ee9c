import LogModel
import LogQL
import LokiAPI

/// Which lines a rule reads, and how missing ones change its result.
extension CompiledRule {
    var metric: MetricQuery? { if case .metric(let metric) = query { metric } else { nil } }
    var aggregations: [RangeAggregation] { metric?.rangeAggregations ?? [] }
    var selectors: [[Matcher]] { aggregations.flatMap(\.log.withSubqueries).map(\.matchers) }
    var shortestRange: Int64 { aggregations.map(\.range).min() ?? 0 }
    var shortestOffset: Int64 { aggregations.map(\.offset).min() ?? 0 }
    /// The longest range among the aggregations that read the most recent lines.
    var recentRange: Int64 {
        aggregations.filter { $0.offset == shortestOffset }.map(\.range).max() ?? 0
    }

    var readsSeries: Bool {
        selectors.contains { InternalStream.selected(by: $0).contains(.series) }
    }

    /// A test for the streams that it may select. Those of series may lack some of their labels.
    var streamTest: (Labels) -> Bool {
        // The parser has checked the regular expressions.
        let matchings = selectors.compactMap { try? LabelMatching($0) }
        return { stream in
            matchings.contains { matching in
                guard stream.has(InternalStream.series.label) else {
                    return matching.matches(stream)
                }
                return InternalStream.selected(by: matching.matchers).contains(.series)
                    && matching.matchers.enumerated().allSatisfy { index, matcher in
                        stream[matcher.name].map { matching.holds(index, $0) } ?? true
                    }
            }
        }
    }

    /// For each log query, the values that its search requires.
    var searchedLabels: [Labels] {
        aggregations.flatMap(\.log.withSubqueries).map { query in
            let stages = query.stages.prefix { !$0.formatsLabels }
            let terms = stages.compactMap(\.searchedMatcher).filter {
                $0.operation == .equal && !Stage.outcomeFields.contains($0.name)
            }
            return Labels(terms.map { Label($0.name, $0.value) })
        }
    }

    /// The least selective aggregation, which is the denominator of a ratio.
    var widestAggregation: RangeAggregation? {
        aggregations.reversed().min { $0.log.conditionCount < $1.log.conditionCount }
    }

    /// Whether the mere lack of recent lines can make its condition hold.
    var firesOnSilence: Bool { metric?.holdsOnSilence(atOffset: shortestOffset) ?? false }
}

extension LogQuery {
    fileprivate var conditionCount: Int { matchers.count + stages.count(where: \.isFilter) }
}

extension MetricQuery {
    /// - Parameter offset: of the aggregations that read the most recent lines.
    fileprivate func holdsOnSilence(atOffset offset: Int64) -> Bool {
        func isRecent(_ query: MetricQuery) -> Bool {
            query.rangeAggregations.contains { $0.offset == offset }
        }
        if case .range(let range) = self { return range.operation == .absentOverTime }
        func needsLines(_ query: MetricQuery) -> Bool {
            guard case .binary(let comparison) = query, comparison.op == .greater,
                case .literal(let limit) = comparison.right
            else { return false }
            return limit >= 0 && isRecent(query) && !query.holdsOnSilence(atOffset: offset)
        }
        if case .binary(let binary) = self {
            // `errors > 4 and requests == 0` needs lines, although its filter does not.
            if binary.op == .and && needsLines(binary.left) { return false }
            let falls =
                switch binary.op {
                case .less, .lessOrEqual: isRecent(binary.left)
                case .equal, .notEqual: isRecent(self)
                case .unless, .subtract: isRecent(binary.right)
                case .greater, .greaterOrEqual, .divide:
                    isRecent(binary.right) && !isRecent(binary.left)
                default: false
                }
            if falls { return true }
        }
        var holds = false
        _ = mapChildren { child in
            holds = holds || child.holdsOnSilence(atOffset: offset)
            return child
        }
        return holds
    }
}
