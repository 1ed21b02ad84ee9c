import LogModel
import LogQL

/// Chooses and orders the series of a vector aggregation, point by point.
enum VectorReduction {
    /// Without a grouping all series are one group.
    static func grouping(_ aggregation: VectorAggregation) -> SeriesGrouping {
        aggregation.grouping.map { SeriesGrouping($0) } ?? .by([])
    }

    /// At each point the k best of each group, with all their labels.
    static func best(_ aggregation: VectorAggregation, _ series: [StepSeries], greatest: Bool) -> [StepSeries] {
        func isBetter(_ a: Double, _ b: Double) -> Bool { (greatest ? a > b : a < b) || (b.isNaN && !a.isNaN) }
        let most = aggregation.parameter ?? 0
        let grouping = grouping(aggregation)
        var groups: [Labels: [Int]] = [:]
        if case .by(let names) = grouping, names.isEmpty {
            groups[Labels()] = Array(series.indices)
        } else {
            for (index, one) in series.enumerated() { groups[grouping.labels(one.labels), default: []].append(index) }
        }
        typealias Candidate = (member: Int, value: Double)
        let labels = series.map { $0.labels }
        // Among equals the first by labels is chosen, whichever order the scan brought them in.
        func comesFirst(_ a: Candidate, _ b: Candidate) -> Bool {
            isBetter(a.value, b.value) || !isBetter(b.value, a.value) && labels[a.member] < labels[b.member]
        }
        var chosen = [StepSeries?](repeating: nil, count: series.count)
        for members in groups.values {
            let points = members.lazy.map { series[$0] }.points
            // Of each point; where few are asked for, the best so far in their order.
            var best = [[Candidate]](repeating: [], count: points.count)
            let isFew = most <= 128
            for member in members {
                series[member].forEachValue { point, value in
                    let place = point - points.lowerBound
                    guard isFew else { return best[place].append((member, value)) }
                    if best[place].count == most {
                        guard let last = best[place].last, comesFirst((member, value), last) else { return }
                        best[place].removeLast()
                    }
                    var at = best[place].count
                    while at > 0 && comesFirst((member, value), best[place][at - 1]) { at -= 1 }
                    best[place].insert((member, value), at: at)
                }
            }
            for place in best.indices {
                if !isFew { best[place].sort(by: comesFirst) }
                for one in best[place].prefix(most) {
                    if chosen[one.member] == nil {
                        chosen[one.member] = StepSeries(labels: series[one.member].labels, points: series[one.member].points)
                    }
                    chosen[one.member]?[points.lowerBound + place] = one.value
                }
            }
        }
        return MetricAnswer.sorted(chosen.compactMap { $0 })
    }

    /// By the value at the only point of an instant query; in range queries order means nothing.
    static func sorted(_ series: [StepSeries], _ grid: StepGrid, descending: Bool) -> [StepSeries] {
        let present = series.filter { !$0.isEmpty }
        guard grid.count == 1 else { return present }
        return present.sorted { a, b in
            let (x, y) = (a[0] ?? .nan, b[0] ?? .nan)
            if x == y || (x.isNaN && y.isNaN) { return a.labels < b.labels }
            if x.isNaN || y.isNaN { return y.isNaN }
            return descending ? x > y : x < y
        }
    }
}
