import LogModel
import LogQL

/// Rules that count the same lines by different labels: they are counted once, by the labels of all, and put together here.
///
///     sum by (app) (rate({env="prod"} |= "error" [5m]))      both from      sum by (app, host) (count_over_time({env="prod"} |= "error" [5m]))
///     sum by (host) (count_over_time({env="prod"} |= "error" [5m]))
struct SharedCounts: Sendable {
    /// One of those rules.
    private struct Count {
        /// The counts it needs, without the labels.
        var counted: RangeAggregation
        var labels: [String]
        /// Nanoseconds that a rate is over; nil: no rate.
        var range: Int64?

        /// Only what no parser finds: else a line that one cannot read might fail for one rule and not for another.
        init?(_ query: MetricQuery) {
            guard case .vector(let sum) = query, sum.operation == .sum, let grouping = sum.grouping, !grouping.without,
                case .range(let inner) = sum.inner, inner.grouping == nil, inner.unwrap == nil
            else { return nil }
            for stage in inner.log.stages { guard case .lineFilter = stage else { return nil } }
            counted = inner
            switch inner.operation {
            case .countOverTime, .bytesOverTime: break
            case .rate: (counted.operation, range) = (.countOverTime, inner.range)
            case .bytesRate: (counted.operation, range) = (.bytesOverTime, inner.range)
            default: return nil
            }
            labels = grouping.labels
        }

        var text: String { MetricQuery.range(counted).description }
    }

    /// By text of the counts: the labels of all rules that need them.
    private var labels: [String: [String]] = [:]

    init(_ queries: some Sequence<MetricQuery>) {
        var all: [String: Set<[String]>] = [:]
        for count in queries.compactMap(Count.init) { all[count.text, default: []].insert(count.labels) }
        for (text, groups) in all where groups.count > 1 { labels[text] = Set(groups.joined()).sorted() }
    }

    /// What to ask in place of a query, and how to make its answer of that one's; nil: nothing is shared.
    func shared(_ query: MetricQuery) -> (query: MetricQuery, answer: @Sendable ([RuleSample]) -> [RuleSample])? {
        guard let count = Count(query), let all = labels[count.text] else { return nil }
        let whole = VectorAggregation(operation: .sum, grouping: Grouping(without: false, labels: all), inner: .range(count.counted))
        let (wanted, seconds) = (Set(count.labels), count.range.map { Double($0) / 1e9 })
        return (
            .vector(whole),
            { samples in
                var sums: [Labels: Double] = [:]
                for sample in samples { sums[Labels(sample.labels.pairs.filter { wanted.contains($0.name) }), default: 0] += sample.value }
                return sums.sorted { $0.key < $1.key }.map { labels, sum in RuleSample(labels, seconds.map { sum / $0 } ?? sum) }
            }
        )
    }
}
