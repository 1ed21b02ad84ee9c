import LogModel
import LogQL
import LogScan

/// `new_errors`: chooses the groups that have begun, or have come back after they were resolved,
/// within the range (docs/how-to/errors.md).
struct NewErrors {
    private static let minute = 60 * Timestamp.nanosecondsPerSecond
    private static let hour = 60 * minute
    /// A service with older lines is established. It is less than a day, so that the second run of
    /// a daily job counts.
    private static let learningTime = 22 * hour
    /// The errors that begin together do not count against each other for so long.
    private static let burstTime = 2 * minute
    /// A service with n new errors must log another one n / this many times.
    private static let errorsPerRepetition = 10.0
    private static let perServiceMax = 10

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
        let young = try await youngServices(events)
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
            for (service, numbers) in Dictionary(grouping: current, by: { events[$0].key.service })
            {
                let begun = numbers.map { events[$0] }.filter { !$0.isReturn }
                let burstStart = window.end.saturatingSubtract(Self.burstTime)
                let earlierCount = begun.count { $0.time < burstStart }
                let countMin = Double(earlierCount) / Self.errorsPerRepetition
                let isNotable = young.test(
                    service, begun: begun.map { ($0.time, $0.counts[point] ?? 0) }, at: point,
                    window)
                let counted: [(count: Double, number: Int)] = numbers.map {
                    (events[$0].counts[point] ?? 0, $0)
                }
                let passing = counted.filter { count, number in
                    let event = events[number]
                    if event.isReturn { return true }
                    guard count >= countMin else { return false }
                    return !young.includes(service, at: event.time) || isNotable(event.time, count)
                }
                // Somebody waits for a return, so nothing displaces it.
                let returned = passing.filter { events[$0.number].isReturn }
                ranked += returned.map { (-1, $0.count, $0.number) }
                let new = passing.filter { !events[$0.number].isReturn }
                let best = new.sorted { $0.count > $1.count }.prefix(Self.perServiceMax)
                ranked += best.enumerated().map { ($0, $1.count, $1.number) }
            }
            // Every service keeps its most frequent errors within the limit on series.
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

    private func youngServices(_ events: [Event]) async throws(QueryError) -> YoungServices {
        func cutoff(_ event: Event) -> Timestamp {
            event.time.saturatingSubtract(Self.learningTime).floorDivided(by: Self.hour) * Self.hour
        }
        let history = ErrorHistory(matchers: aggregation.log.matchers, context: context)
        var established = Set<String>()
        var youngUntil: [String: Timestamp] = [:]
        let byCutoff = Dictionary(grouping: events.filter { !$0.isReturn }, by: cutoff)
        for (end, begun) in byCutoff.sorted(by: { $0.key < $1.key }) {
            let unknown = Set(begun.map(\.key.service)).subtracting(established)
            established.formUnion(try await history.services(among: unknown, before: end))
            for event in begun where !established.contains(event.key.service) {
                youngUntil[event.key.service] = max(
                    youngUntil[event.key.service] ?? .min, event.time)
            }
        }
        return try await YoungServices(until: youngUntil, aggregation, grid: grid, context: context)
    }
}
