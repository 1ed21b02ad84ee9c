import LogEngine
import LogQL

/// The fewest scans that yield the aggregates of a clause. Each reads its fields under one condition,
/// and counts its lines.
struct ScanList {
    struct Item {
        var scan: StatsScan
        let condition: [Stage]
        let offset: Int64

        fileprivate func hasLines(of aggregate: StatsAggregate) -> Bool {
            condition == aggregate.condition && offset == aggregate.offset
        }

        fileprivate func field(for aggregate: StatsAggregate) -> Int? {
            guard hasLines(of: aggregate) else { return nil }
            guard let wanted = aggregate.field else { return 0 }
            guard let index = scan.fields.firstIndex(where: { $0.name == wanted }) else {
                return nil
            }
            let isDistinct = aggregate.function == .distinctCount
            let hasDetail = isDistinct == (scan.fields[index].detail == .distinctValues)
            return aggregate.function == .count || hasDetail ? index : nil
        }
    }

    /// The first has all matching lines of the range.
    private(set) var items: [Item] = []

    init(_ clause: StatsClause) {
        let allLines = StatsAggregate(.count)
        let needs = (clause.aggregates + [allLines]).map {
            (aggregate: $0, detail: Self.detail(for: $0))
        }
        // A field also serves the aggregates that need less.
        for (aggregate, detail) in needs.sorted(by: { $0.detail.rawValue > $1.detail.rawValue }) {
            if items.contains(where: { $0.field(for: aggregate) != nil }) { continue }
            let shared = items.firstIndex {
                $0.hasLines(of: aggregate) && $0.scan.hasRoom(for: aggregate.field ?? "")
            }
            if shared == nil {
                let scan = StatsScan(groups: clause.groups.map(\.field), buckets: clause.buckets)
                items.append(
                    Item(scan: scan, condition: aggregate.condition, offset: aggregate.offset))
            }
            guard let name = aggregate.field else { continue }
            items[shared ?? items.count - 1].scan.fields.append(StatsScan.Field(name, detail))
        }
        items.swapAt(0, place(of: allLines).scan)
        markPercentiles(among: clause.aggregates)
    }

    /// Lets the outcome summary serve the durations of which only counts and percentiles are read.
    private mutating func markPercentiles(among aggregates: [StatsAggregate]) {
        let ofDurations = aggregates.filter { $0.field == OutcomeLabel.seconds }
        let exact = ofDurations.filter {
            $0.function != .count && Self.detail(for: $0) != .samples
        }
        for (scan, field) in ofDurations.map(place)
        where !exact.contains(where: { place(of: $0) == (scan, field) }) {
            items[scan].scan.fields[field] = StatsScan.Field(OutcomeLabel.seconds, .percentiles)
        }
    }

    func place(of aggregate: StatsAggregate) -> (scan: Int, field: Int) {
        for (scan, item) in items.enumerated() {
            if let field = item.field(for: aggregate) { return (scan, field) }
        }
        preconditionFailure("an aggregate has no scan")
    }

    private static func detail(for aggregate: StatsAggregate) -> StatsScan.Detail {
        switch aggregate.function {
        case .count, .sum, .mean, .minimum, .maximum: .sums
        case .quantile: .samples
        case .distinctCount: .distinctValues
        }
    }
}
