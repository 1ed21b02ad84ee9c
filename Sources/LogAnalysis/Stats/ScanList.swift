import LogEngine
import LogQL

/// The fewest scans that yield the aggregates of a clause. Each reads one field under one condition,
/// and counts its lines.
struct ScanList {
    struct Item {
        var scan: StatsScan
        let condition: [Stage]
        let offset: Int64

        fileprivate func serves(_ aggregate: StatsAggregate) -> Bool {
            guard condition == aggregate.condition && offset == aggregate.offset else { return false }
            guard let wanted = aggregate.field else { return true }
            guard wanted == scan.field else { return false }
            let isDistinct = aggregate.function == .distinctCount
            return aggregate.function == .count || isDistinct == (scan.detail == .distinctValues)
        }
    }

    /// The first has all matching lines of the range.
    private(set) var items: [Item] = []

    init(_ clause: StatsClause) {
        let allLines = StatsAggregate(.count)
        let needs = (clause.aggregates + [allLines]).map { (aggregate: $0, detail: Self.detail(for: $0)) }
        // A scan also serves the aggregates that need less.
        for (aggregate, detail) in needs.sorted(by: { $0.detail.rawValue > $1.detail.rawValue }) {
            if items.contains(where: { $0.serves(aggregate) }) { continue }
            var scan = StatsScan(groups: clause.groups.map(\.field), buckets: clause.buckets)
            scan.detail = detail
            scan.field = aggregate.field
            items.append(Item(scan: scan, condition: aggregate.condition, offset: aggregate.offset))
        }
        items.swapAt(0, index(of: allLines))
    }

    func index(of aggregate: StatsAggregate) -> Int {
        guard let index = items.firstIndex(where: { $0.serves(aggregate) }) else {
            preconditionFailure("an aggregate has no scan")
        }
        return index
    }

    private static func detail(for aggregate: StatsAggregate) -> StatsScan.Detail {
        switch aggregate.function {
        case .count: aggregate.field == nil ? .lines : .sums
        case .sum, .mean, .minimum, .maximum: .sums
        case .quantile: .samples
        case .distinctCount: .distinctValues
        }
    }
}
