import LogModel
import LogScan

/// The minutes that a range aggregation looks at, each with the points to which its rows count: where windows begin and end with minutes, counts
/// of these will do for the rows.
struct GridMinutes: Sendable {
    private static let nanoseconds: Int64 = 60_000_000_000
    /// Two years.
    private static let most: Int64 = 1 << 20

    let uses: MinuteUses
    /// By place in `uses` to which points the rows of a whole minute count.
    let points: [Range<Int>]

    /// - Parameters:
    ///   - split: where rows with an empty line do not count.
    ///   - time: of the entries that are counted: those of the windows, or a slice of them.
    /// - Returns: nil: they are too many.
    init?(_ grid: StepGrid, range: Int64, offset: Int64, split: InstantSplit?, time: TimeRange) {
        let first = time.start.floorDivided(by: Self.nanoseconds)
        let last = time.end.ceilDivided(by: Self.nanoseconds)
        guard last - first <= Self.most, last < .max / Self.nanoseconds, first > .min / Self.nanoseconds else { return nil }
        var (uses, points): ([MinuteUse], [Range<Int>]) = ([], [])
        for minute in first...max(first, last) {
            let end = (minute * Self.nanoseconds).saturatingAdd(offset)
            let start = ((minute - 1) * Self.nanoseconds + 1).saturatingAdd(offset)
            let window = grid.windows(holding: start, range: range)
            points.append(window.points)
            let (oldest, newest) = ((minute - 1) * Self.nanoseconds + 1, minute * Self.nanoseconds)
            if !time.overlaps(first: oldest, last: newest) || window.sameTo >= end && window.points.isEmpty {
                uses.append(.none)
            } else if window.sameTo < end || !time.contains(oldest) || !time.contains(newest) {
                uses.append(.cut)
            } else {
                uses.append(split?.isCut(from: start, to: end) == true ? .wholeUnlessEmpty : .whole)
            }
        }
        (self.uses, self.points) = (MinuteUses(first: first, uses), points)
    }

}
