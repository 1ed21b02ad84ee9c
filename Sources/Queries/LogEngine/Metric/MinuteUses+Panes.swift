import LogModel
import LogQL
import LogScan

extension MinuteUses {
    private static let minute: Int64 = 60_000_000_000
    /// Two years.
    private static let minutesMax: Int64 = 1 << 20

    /// The pane of each minute that a range aggregation reads; nil if the minutes are too many.
    ///
    /// - Parameter time: of the entries that are counted: those of the windows, or a slice of them.
    init?(_ panes: PaneGrid, of aggregation: RangeAggregation, in time: TimeRange) {
        let first = time.start.floorDivided(by: Self.minute)
        let last = time.end.ceilDivided(by: Self.minute)
        guard last - first <= Self.minutesMax, last < .max / Self.minute, first > .min / Self.minute else { return nil }
        let uses = (first...max(first, last)).map { number -> MinuteUse in
            let oldest = (number - 1) * Self.minute + 1
            let newest = number * Self.minute
            if !time.overlaps(first: oldest, last: newest) { return .none }
            let pane = panes.pane(at: oldest.saturatingAdd(aggregation.offset))
            if pane.sameTo < newest.saturatingAdd(aggregation.offset) { return .split }
            guard let number = pane.number else { return .none }
            return time.contains(oldest) && time.contains(newest) ? .whole(pane: number) : .split
        }
        self.init(first: first, uses, paneCount: panes.count, countsBytes: aggregation.countsBytes)
    }
}
