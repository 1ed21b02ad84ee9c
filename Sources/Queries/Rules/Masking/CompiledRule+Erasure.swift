import LogModel
import LogQL

/// The lines from which a rule takes the labels of its results.
extension CompiledRule {
    /// The queries whose lines have those labels, without the stages that need all lines at once.
    public var labelQueries: [LogQuery] {
        var queries: [LogQuery] = []
        for range in aggregations where range.operation != .absentOverTime {
            var query = range.log
            query.stages.removeAll { stage in
                switch stage {
                case .sort, .distinct, .subquery: true
                default: false
                }
            }
            if range.operation == .newErrors {
                query.stages += Stage.selectingErrors(fingerprint: "", variant: "")
            }
            if !queries.contains(query) { queries.append(query) }
        }
        return queries
    }

    /// The age of the oldest line that an evaluation reads, in nanoseconds.
    public var reach: Int64 { aggregations.map { $0.range.saturatingAdd($0.offset) }.max() ?? 0 }

    /// Returns false if each of its selectors evidently selects other streams.
    public func mayRead(_ selector: LabelMatching) -> Bool {
        aggregations.isEmpty
            || aggregations.contains { range in
                let fixed = range.log.matchers.filter { $0.operation == .equal }
                return selector.matchers.enumerated().allSatisfy { index, matcher in
                    fixed.allSatisfy { $0.name != matcher.name || selector.holds(index, $0.value) }
                }
            }
    }
}
