import LogModel
import LogQL

extension MetricQuery {
    /// The matchers of the query's selectors that evidently hold for all of its results.
    public var resultMatchers: [Matcher] {
        switch self {
        case .range(let range):
            var known = range.log.matchers.filter { matcher in range.log.stages.allSatisfy { $0.keptLabels.contains(matcher.name) } }
            known.removeAll { $0.name == range.unwrap?.label || $0.name == range.countedLabel }
            if range.operation == .absentOverTime { known.removeAll { $0.operation != .equal } }
            if range.operation == .newErrors { known.removeAll { $0.name != ErrorLabel.service } }
            return range.grouping?.kept(of: known) ?? known
        case .vector(let vector):
            if [.topk, .bottomk, .approxTopk, .sort, .sortDesc].contains(vector.operation) { return vector.inner.resultMatchers }
            return vector.grouping?.kept(of: vector.inner.resultMatchers) ?? []
        case .binary(let binary):
            let left = binary.left.resultMatchers
            let right = binary.right.resultMatchers
            if case .literal = binary.left { return right }
            if case .literal = binary.right { return left }
            if binary.op == .and || binary.op == .unless { return left }
            let common = left.filter(right.contains)
            guard let matching = binary.matching, matching.group == .oneToOne else { return common }
            return Grouping(without: !matching.on, labels: matching.labels).kept(of: common)
        case .labelReplace(let replace): return replace.inner.resultMatchers.filter { $0.name != replace.destination }
        case .labelJoin(let join): return join.inner.resultMatchers.filter { $0.name != join.destination }
        case .function(let call): return call.inner.resultMatchers
        case .literal, .constantVector: return []
        }
    }
}

extension Grouping {
    fileprivate func kept(of matchers: [Matcher]) -> [Matcher] { matchers.filter { labels.contains($0.name) != without } }
}
