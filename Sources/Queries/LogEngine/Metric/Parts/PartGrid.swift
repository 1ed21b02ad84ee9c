import LogModel
import LogQL
import LogScan

/// Where the time of a range aggregation is cut into panes that later queries can reuse. Times are
/// those of entries, and a pane includes its start.
struct PartGrid: Sendable {
    private static let second = Timestamp.nanosecondsPerSecond
    private static let minute = 60 * second
    private static let hour = 60 * minute
    private static let longRangeMin = 6 * hour
    /// Rules with such a short window run several times a minute, and each run reuses whole panes.
    private static let shortWindow = (lengthMax: 2 * minute, pane: 10 * second)
    private static let panesPerSection: Int64 = 24
    /// The start of a window has a pane for each of so many seconds. Blocks span minutes, so
    /// reading a few seconds again would cost as much as a segment.
    private static let leadSeconds: Int64 = 64
    /// The first run of a query cuts only this fraction of its window at either end.
    private static let firstCutShare: Int64 = 8
    /// For durations, and four times as much for times: the arithmetic of panes cannot overflow.
    private static let magnitudeMax: UInt64 = 1 << 60

    let time: TimeRange
    /// No pane crosses a multiple of this width plus the phase; nil for a single window.
    private(set) var steps: (width: Int64, phase: Int64)?
    /// Whether the next query may start at any second.
    private var hasLead = false
    /// Whether the index has the counts of the clock's minutes, so that cutting one costs reads.
    private var keepsMinutes = false
    /// Those of a long window end with the clock's, as Loki's windows do, or begin with them.
    private var clockPhase: Int64 = 1
    private var mayCutFirstRun = true
    /// Of a single window that is not long.
    private var paneWidth = Self.minute

    /// Nil if nothing is won.
    ///
    /// - Parameter cut: cuts the first and the last of consecutive windows short.
    init?(_ plan: RangePlan, on grid: StepGrid, within cut: TimeRange? = nil, isRecurring: Bool) {
        let range = plan.aggregation.range
        time = cut ?? plan.aggregation.times(start: grid.start, end: grid.end)
        let terms = [time.start / 4, time.end / 4, grid.step, plan.aggregation.offset]
        guard terms.allSatisfy({ $0.magnitude < Self.magnitudeMax }) else { return nil }
        let startsWithMinute = (0...1).contains(time.start % Self.minute)
        keepsMinutes = (plan.countsFromIndex || plan.summarizedOutcomes != nil) && !isRecurring
        hasLead = !isRecurring && !(keepsMinutes && startsWithMinute)
        if !plan.countsFromIndex && time.start % Self.second == 0 { clockPhase = 0 }
        if grid.isInstant {
            guard range > (isRecurring ? Self.minute : Self.second) else { return nil }
            guard length / UTCDay.nanoseconds < StepGrid.pointsMax else { return nil }
            if isRecurring && range <= Self.shortWindow.lengthMax {
                paneWidth = Self.shortWindow.pane
            }
            return
        }
        let width = Self.greatestDivisor(grid.step, range)
        guard range >= grid.step, width >= Self.second else { return nil }
        guard length / width < StepGrid.pointsMax else { return nil }
        steps = (width, (grid.start - plan.aggregation.offset + 1) % width)
        if cut != nil { return }
        guard length > width else { return nil }
        hasLead = false
        // The points of the first run are cached instead.
        mayCutFirstRun = false
    }

    var length: Int64 { time.end - time.start }

    /// Whether it is a single window with panes of hours or days.
    var isLong: Bool { steps == nil && length >= Self.longRangeMin }

    /// The edges for a query that has been asked before, with both ends.
    var edges: [Timestamp] {
        if let steps { return bounded(lead + Self.multiples(steps.width, steps.phase, in: time)) }
        guard isLong else {
            let phase = keepsMinutes ? clockPhase : time.start
            return bounded(lead + Self.multiples(paneWidth, phase, in: time))
        }
        var edges = lead
        var rest = [time]
        let days = length / Self.hour < StepGrid.pointsMax ? [] : [UTCDay.nanoseconds]
        for width in days + [Self.hour, Self.minute] {
            let cuts = rest.map { Self.multiples(width, clockPhase, in: $0) }
            edges += cuts.joined()
            rest = [
                TimeRange(start: time.start, end: cuts.first?.first ?? rest[0].end),
                TimeRange(start: cuts.last?.last ?? rest[rest.count - 1].start, end: time.end),
            ]
        }
        return bounded(edges)
    }

    /// The edges that cost a query next to nothing; nil if it has none. A window is cut only where
    /// time leaves it and where late lines are likely.
    var firstEdges: [Timestamp]? {
        guard mayCutFirstRun else { return nil }
        if let steps { return bounded(Self.multiples(steps.width, steps.phase, in: time)) }
        var edges: [Timestamp] = []
        var distance = 4 * Self.second
        while distance <= min(length / Self.firstCutShare, UTCDay.nanoseconds / 4) {
            edges += [time.start + distance, time.end - distance]
            distance *= 4
        }
        return bounded(lead + (keepsMinutes ? edges.map(startOfMinute) : edges))
    }

    /// The edges of the parts whose panes are stored together. Those of a long window are its days,
    /// which is where segments end, and its first and last hour.
    var sections: [Timestamp] {
        guard isLong else {
            let width = min(steps?.width ?? Self.minute, UTCDay.nanoseconds) * Self.panesPerSection
            return bounded(Self.multiples(width, steps?.phase ?? clockPhase, in: time))
        }
        let ends = [time.start, time.end - Self.hour].flatMap {
            Self.multiples(Self.hour, clockPhase, in: TimeRange(start: $0, end: $0 + Self.hour))
        }
        let days = length / Self.hour < StepGrid.pointsMax ? 1 : Self.panesPerSection
        return bounded(ends + Self.multiples(days * UTCDay.nanoseconds, clockPhase, in: time))
    }

    /// Later panes can be joined where ``edges`` has none between them: no window starts there.
    var joinsAfter: Timestamp { isLong ? time.end - Self.longRangeMin / 2 : .max }

    private var lead: [Timestamp] {
        guard hasLead else { return [] }
        var end = time.start + min(Self.leadSeconds * Self.second, length / Self.firstCutShare)
        if keepsMinutes { end = startOfMinute(time.start + Self.minute * 5 / 4) }
        let seconds = TimeRange(start: time.start, end: end)
        return Self.multiples(Self.second, time.start, in: seconds) + (keepsMinutes ? [end] : [])
    }

    private func startOfMinute(_ time: Timestamp) -> Timestamp {
        (time - clockPhase).floorDivided(by: Self.minute) * Self.minute + clockPhase
    }

    private func bounded(_ edges: [Timestamp]) -> [Timestamp] {
        Set(edges).sorted().cutting(time)
    }

    private static func multiples(_ width: Int64, _ phase: Int64, in time: TimeRange) -> [Int64] {
        let first = (time.start - phase).ceilDivided(by: width) * width + phase
        return Array(stride(from: first, to: time.end, by: Int(width)))
    }

    private static func greatestDivisor(_ a: Int64, _ b: Int64) -> Int64 {
        b == 0 ? a : greatestDivisor(b, a % b)
    }
}

extension [Timestamp] {
    /// Returns the ends of a time, and between them those of these ascending edges that cut it.
    func cutting(_ time: TimeRange) -> [Timestamp] {
        let later = self[partition { $0 <= time.start }...]
        let inner: [Timestamp] = Array(later.prefix { $0 < time.end })
        return [time.start] + inner + [time.end]
    }

    /// The times between these ascending edges.
    var spans: [TimeRange] { zip(self, dropFirst()).map { TimeRange(start: $0, end: $1) } }

    /// The number of the span that contains a time.
    func span(at time: Timestamp) -> Int { partition { $0 <= time } - 1 }
}
