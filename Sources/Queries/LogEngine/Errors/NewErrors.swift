import LogModel
import LogQL
import LogScan

/// `new_errors`: chooses the groups that have begun, or have come back after they were resolved,
/// within the range (docs/how-to/errors.md).
struct NewErrors {
    /// The beginning or the return of a group.
    private struct Event {
        let key: ErrorKey
        let counts: StepSeries
        let time: Timestamp
        /// When the group was resolved: before a return, or after a beginning.
        let resolved: Timestamp?
        let isReturn: Bool
    }

    private let plan: RangePlan
    private let grid: StepGrid
    private let context: QueryContext

    private var aggregation: RangeAggregation { plan.aggregation }

    init(_ counts: RangePlan, grid: StepGrid, context: QueryContext) {
        plan = counts
        self.grid = grid
        self.context = context
    }

    /// - Parameter counts: of all groups in the windows.
    func chosen(among counts: [StepSeries]) async throws(QueryError) -> [StepSeries] {
        let events = try await events(counts)
        var results = events.map { event in
            var labels = event.counts.labels
            if event.isReturn {
                labels[ErrorLabel.resolved] = event.resolved.map(RFC3339.shortestText)
            }
            return StepSeries(labels: labels)
        }
        for point in 0..<grid.count {
            try context.check()
            let window = aggregation.times(start: grid.time(point), end: grid.time(point))
            let current = events.indices.filter { number in
                let event = events[number]
                let isResolved = !event.isReturn && event.resolved ?? .max < window.end
                return window.contains(event.time) && event.counts[point] != nil && !isResolved
            }
            var ranked: [(rank: Int, count: Double, number: Int)] = []
            for numbers in Dictionary(grouping: current, by: { events[$0].key.service }).values {
                let counted = numbers.map { (count: events[$0].counts[point] ?? 0, number: $0) }
                ranked += counted.sorted { $0.count > $1.count }.enumerated().map {
                    (events[$1.number].isReturn ? -1 : $0, $1.count, $1.number)
                }
            }
            // Every service keeps its returns and most frequent errors within the limit on series.
            ranked.sort { ($0.rank, $1.count, $0.number) < ($1.rank, $0.count, $1.number) }
            let seriesMax: Int = context.limits.series > 0 ? context.limits.series : .max
            for (_, count, number) in ranked.prefix(seriesMax) {
                results[number][point] = count
            }
        }
        return results.filter { !$0.isEmpty }
    }

    /// In the order of their labels.
    private func events(_ counts: [StepSeries]) async throws(QueryError) -> [Event] {
        let time = aggregation.times(start: grid.start, end: grid.end)
        let groups = MetricAnswer.sorted(counts).map { series in
            let key = ErrorKey(
                service: series.labels[ErrorLabel.service] ?? "",
                fingerprint: series.labels[ErrorLabel.fingerprint] ?? "")
            return (key: key, counts: series)
        }
        let history = ErrorHistory(matchers: aggregation.log.matchers, context: context)
        let earlier = try await history.spans(
            of: Set(groups.map(\.key)), in: TimeRange(start: .min, end: time.start),
            needsOnlyLast: true)
        let resolutions = context.resolutions()
        let candidates = groups.filter { key, _ in
            earlier[key].map { $0.last <= resolutions[key] ?? .min } ?? true
        }
        if candidates.isEmpty { return [] }

        func beginning(_ key: ErrorKey) -> ErrorsSince? {
            earlier[key] == nil ? ErrorsSince(key: key, start: time.start) : nil
        }
        func comeback(_ key: ErrorKey) -> ErrorsSince? {
            resolutions[key].map {
                ErrorsSince(key: key, start: max(time.start, $0.saturatingAdd(1)))
            }
        }
        let wanted = Set(
            candidates.flatMap { [beginning($0.key), comeback($0.key)].compactMap(\.self) })
        let times = try await history.firstTimes(of: wanted, passing: plan, before: time.end)
        return candidates.flatMap { key, counts in
            let began = beginning(key).flatMap { times[$0] }
            let returned = comeback(key).flatMap { times[$0] }
            // A group whose earlier lines have expired has returned, and is not new as well.
            return [(began == returned ? nil : began, false), (returned, true)].compactMap {
                time, isReturn in
                time.map {
                    Event(
                        key: key, counts: counts, time: $0, resolved: resolutions[key],
                        isReturn: isReturn)
                }
            }
        }
    }
}
