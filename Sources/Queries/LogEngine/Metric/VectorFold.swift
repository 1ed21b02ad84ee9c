import LogModel
import LogQL

/// Evaluates a vector aggregation over series that arrive in batches, so that they never all exist at once.
struct VectorFold {
    /// A group holds its series until their totals take less memory.
    private struct Group {
        var labels: Labels
        var members: [StepSeries] = []
        var memberBytes = 0
        /// For every point of the grid, or empty.
        var totals: [SeriesTotals] = []

        /// With its entry in the dictionary.
        static let byteCount = 128
    }

    private let aggregation: VectorAggregation
    private let grouping: SeriesGrouping
    private let grid: StepGrid
    private let context: QueryContext
    private var groups: [Group] = []
    private var numbers: [Labels: Int] = [:]
    /// The series of `topk`, `bottomk` and `sort` that may be in the result.
    private var candidates: [StepSeries] = []
    /// How many candidates the last choice has left.
    private var chosen = 0
    private var reserved = 0

    init(_ aggregation: VectorAggregation, grid: StepGrid, context: QueryContext) {
        self.aggregation = aggregation
        self.grid = grid
        self.context = context
        grouping = VectorReduction.grouping(aggregation)
    }

    /// Takes over the memory that is reserved for the batch.
    mutating func add(_ batch: [StepSeries]) throws(QueryError) {
        try context.check()
        switch aggregation.operation.function {
        case .totals:
            context.release(batch.byteCount)
            var growth = 0
            for series in batch { growth += addToTotals(series) }
            try context.reserve(growth)
            reserved += growth
        case .best(let greatest, _):
            candidates += batch
            if candidates.count > 2 * chosen { try choose(greatest: greatest) }
        case .ordered: candidates += batch
        }
    }

    /// Returns the result, for which memory is reserved.
    ///
    /// - Parameter isResult: it is that of the query, so that the series limit can spare a sort.
    mutating func finish(isResult: Bool) throws(QueryError) -> [StepSeries] {
        switch aggregation.operation.function {
        case .totals(let value):
            let results = try context.withScratch(reserved) { groups.map { result(of: $0, value) } }
            context.release(reserved)
            try context.reserve(results.byteCount)
            return results
        case .best(let greatest, _):
            if candidates.count > chosen { try choose(greatest: greatest) }
            return candidates
        case .ordered(let descending):
            let present = candidates.filter { !$0.isEmpty }
            let all = isResult ? try MetricAnswer.bounded(present, context) : present
            context.release(candidates.byteCount - all.byteCount)
            return VectorReduction.sorted(all, grid, descending: descending)
        }
    }

    private mutating func choose(greatest: Bool) throws(QueryError) {
        let before = candidates.byteCount
        candidates = try context.withScratch(before) { VectorReduction.best(aggregation, candidates, greatest: greatest) }
        context.release(before - candidates.byteCount)
        chosen = candidates.count
    }

    /// Returns the change of the memory that is needed.
    private mutating func addToTotals(_ series: StepSeries) -> Int {
        let labels = grouping.labels(series.labels)
        var growth = 0
        let number = groups.last?.labels == labels ? groups.count - 1 : numbers[labels] ?? groups.count
        if number == groups.count {
            numbers[labels] = number
            groups.append(Group(labels: labels))
            growth += Group.byteCount + labels.memoryBytes
        }
        if !groups[number].totals.isEmpty {
            Self.add(series, to: &groups[number].totals, from: 0)
            return growth
        }
        var member = series
        member.labels = Labels()
        groups[number].members.append(member)
        groups[number].memberBytes += member.byteCount
        growth += member.byteCount
        let totalsBytes = grid.count * MemoryLayout<SeriesTotals>.stride
        guard groups[number].memberBytes > totalsBytes else { return growth }
        groups[number].totals = Self.totals(of: exchange(&groups[number].members, with: []), at: 0..<grid.count)
        return growth + totalsBytes - groups[number].memberBytes
    }

    private func result(of group: Group, _ value: (SeriesTotals) -> Double) -> StepSeries {
        let start = group.totals.isEmpty ? group.members.points.lowerBound : 0
        let totals = group.totals.isEmpty ? Self.totals(of: group.members, at: group.members.points) : group.totals
        guard let first = totals.firstIndex(where: { $0.count > 0 }), let last = totals.lastIndex(where: { $0.count > 0 }) else {
            return StepSeries(labels: group.labels)
        }
        return StepSeries(labels: group.labels, points: start + first..<start + last + 1) { point in
            totals[point - start].count > 0 ? value(totals[point - start]) : nil
        }
    }

    private static func totals(of members: [StepSeries], at points: Range<Int>) -> [SeriesTotals] {
        var totals = [SeriesTotals](repeating: SeriesTotals(), count: points.count)
        for member in members { add(member, to: &totals, from: points.lowerBound) }
        return totals
    }

    private static func add(_ series: StepSeries, to totals: inout [SeriesTotals], from start: Int) {
        series.forEachValue { point, value in totals[point - start].add(value) }
    }
}
