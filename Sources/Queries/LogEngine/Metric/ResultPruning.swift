import LogModel

/// Refuses a query while it still reads rows, once its groups are certain to exceed `max_query_series`.
struct SeriesLimit: Sendable {
    /// A check interrupts the batching of samples, so it waits for so many new groups.
    private static let groupsPerCheck = 64

    private let grouping: SeriesGrouping
    private let limit: Int
    private var series = Set<Labels>()
    private var checkedGroups = 0

    /// - Parameter grouping: see ``RangePlan/resultGrouping``.
    init?(_ grouping: SeriesGrouping?, _ limits: QueryLimits) {
        guard let grouping, grouping.names != [], limits.series > 0, !limits.answersPartly else { return nil }
        self.grouping = grouping
        limit = limits.series
    }

    func isDue(groups: Int) -> Bool { groups > limit && groups >= checkedGroups + Self.groupsPerCheck }

    mutating func check(_ groups: GroupTable) throws(QueryError) {
        for number in checkedGroups..<groups.count where groups.states.hasSamples(number) {
            series.insert(grouping.labels(groups.labels(of: number)))
            if series.count > limit { throw MetricAnswer.seriesError(limit) }
        }
        checkedGroups = groups.count
    }

    /// Call it when the groups are numbered from 0 again.
    mutating func restart() { checkedGroups = 0 }
}

/// The best values so far at each point of a `topk` or `bottomk`, so that no labels are made for a group that cannot be in its result.
struct BestValues {
    /// Each insertion moves up to so many values.
    static let countMax = 128

    private let count: Int
    private let greatest: Bool
    /// By point, descending. For `bottomk` they are negated.
    private var best: [[Double]]

    init(count: Int, greatest: Bool, points: Int) {
        self.count = count
        self.greatest = greatest
        best = Array(repeating: [], count: points)
    }

    /// Returns false if enough values were better. Equal ones pass, because their labels decide.
    mutating func admit(_ value: Double, at point: Int) -> Bool {
        let rank = greatest ? value : -value
        if best[point].count < count {
            if rank.isNaN { return true }
        } else {
            guard let worst = best[point].last, rank > worst else { return rank == best[point].last }
            best[point].removeLast()
        }
        let place = best[point].partition { $0 >= rank }
        best[point].insert(rank, at: place)
        return true
    }

    mutating func admit(_ series: StepSeries) -> Bool {
        var isAdmitted = false
        series.forEachValue { point, value in if admit(value, at: point) { isAdmitted = true } }
        return isAdmitted
    }
}
