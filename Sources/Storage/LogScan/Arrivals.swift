import LogModel

/// For each period of entry times, the mark of the last commit that has changed it. A mark is a
/// position in the sequence of commits.
///
/// The number of periods is bounded. Joining two makes the older one look newer, so a cached result
/// may lose more time than has changed.
/// The periods are joined so that this loss is proportional to the result's age.
public struct Arrivals: Sendable {
    private static let periodsMax = 256
    /// A push is divided into at most so many periods, of at least this length.
    private static let pushPeriodsMax: UInt64 = 32
    private static let pushPeriodMin: UInt64 = 600_000_000_000

    private struct Period {
        var time: TimeRange
        var mark: UInt64
    }

    /// The mark of the latest commit.
    public private(set) var mark: UInt64
    /// Commits before this mark are not recorded.
    private let start: UInt64
    /// Ascending and disjoint.
    private var periods: [Period] = []

    public init(since mark: UInt64) {
        start = mark
        self.mark = mark
    }

    /// Records the timestamps of a push, so that a late one does not change the time between it and
    /// the others.
    public mutating func add(times: [Timestamp], mark: UInt64) {
        guard let first = times.min(), let last = times.max() else { return }
        let spread = UInt64(bitPattern: last &- first)
        if spread < Self.pushPeriodMin {
            return add(TimeRange(first: first, last: last), mark: mark)
        }
        let width = max(Self.pushPeriodMin, spread / Self.pushPeriodsMax)
        var bounds = Array(
            repeating: (first: Timestamp.max, last: Timestamp.min), count: Int(spread / width) + 1)
        for time in times {
            let place = Int(UInt64(bitPattern: time &- first) / width)
            bounds[place] = (min(bounds[place].first, time), max(bounds[place].last, time))
        }
        for (first, last) in bounds where first <= last {
            add(TimeRange(first: first, last: last), mark: mark)
        }
    }

    public mutating func add(_ time: TimeRange, mark: UInt64) {
        self.mark = mark
        if time.isEmpty { return }
        let firstCovered = periods.partition { $0.time.end <= time.start }
        let firstLater = periods.partition { $0.time.start < time.end }
        let covered = firstCovered..<firstLater
        var replacement = [Period(time: time, mark: mark)]
        if var before = periods[covered].first, var after = periods[covered].last {
            before.time.end = time.start
            after.time.start = time.end
            replacement = [before, replacement[0], after].filter { !$0.time.isEmpty }
        }
        periods.replaceSubrange(covered, with: replacement)
        while periods.count > Self.periodsMax { joinCheapestPair() }
    }

    private mutating func joinCheapestPair() {
        var cheapest = (place: 0, cost: Double.infinity)
        for place in periods.indices.dropLast() {
            let (left, right) = (periods[place], periods[place + 1])
            let added =
                left.mark > right.mark
                ? right.time.end &- left.time.end : right.time.start &- left.time.start
            let cost =
                Double(UInt64(bitPattern: added)) / Double(mark - max(left.mark, right.mark) + 1)
            if cost < cheapest.cost { cheapest = (place, cost) }
        }
        let right = periods.remove(at: cheapest.place + 1)
        periods[cheapest.place].time.end = right.time.end
        periods[cheapest.place].mark = max(periods[cheapest.place].mark, right.mark)
    }

    /// Returns the times that may have changed after the mark, in ascending order.
    public func changes(since mark: UInt64) -> [TimeRange] {
        mark < start ? [.all] : periods.filter { $0.mark > mark }.map(\.time)
    }
}
