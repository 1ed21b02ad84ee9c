import LogModel
import LogQL

/// Panes of equal width, each closed at its end, which later queries can reuse. Times are those of
/// the query, before any offset.
struct PartGrid: Sendable {
    private static let minute = 60 * Timestamp.nanosecondsPerSecond
    private static let hour = 60 * minute
    /// Windows of an instant query move by the interval of a rule, which divides its range mostly.
    private static let instantWidths = [minute, minute / 4, minute / 6]
    private static let leastWidth = Timestamp.nanosecondsPerSecond
    private static let longRangeMin = 6 * hour

    /// Where the first pane begins.
    let start: Timestamp
    let width: Int64
    let count: Int

    var end: Timestamp { edge(count) }
    /// A point for each pane.
    var steps: StepGrid { StepGrid(start: start + width, step: width, count: count) }

    /// Where a pane begins.
    func edge(_ pane: Int) -> Timestamp { start + Int64(pane) * width }

    subscript(panes: Range<Int>) -> PartGrid {
        PartGrid(start: edge(panes.lowerBound), width: width, count: panes.count)
    }

    /// Returns its panes that another grid has too, and what turns their numbers into that grid's.
    func panes(sharedWith other: PartGrid) -> (panes: Range<Int>, shift: Int)? {
        guard width == other.width else { return nil }
        let overlaps = start < other.end && other.start < end
        guard overlaps, (start - other.start) % width == 0 else { return nil }
        let shift = Int((start - other.start) / width)
        return ((-shift..<other.count - shift).clamped(to: 0..<count), shift)
    }

    /// Whether it is a single window whose panes are aligned to the clock, so that they are the
    /// same wherever it ends.
    static func isLong(_ grid: StepGrid, range: Int64) -> Bool {
        grid.isInstant && range >= longRangeMin
    }

    /// Returns ascending grids that cover all windows; none if nothing is won.
    static func cover(_ grid: StepGrid, range: Int64, offset: Int64 = 0) -> [PartGrid] {
        let start = grid.start.saturatingSubtract(range)
        // The arithmetic of panes then cannot overflow.
        guard [start, grid.end, offset].allSatisfy({ $0.magnitude < 1 << 62 }) else { return [] }
        let length = grid.end - start
        if isLong(grid, range: range) {
            let widths = [hour, minute]
            let days = length / hour < StepGrid.pointsMax ? [] : [UTCDay.nanoseconds]
            guard length / UTCDay.nanoseconds < StepGrid.pointsMax else { return [] }
            return aligned(start, grid.end, days + widths, offset)
        }
        let width: Int64?
        if grid.isInstant {
            width = instantWidths.first { range % $0 == 0 }
        } else {
            width = range >= grid.step ? greatestDivisor(grid.step, range) : nil
        }
        guard let width, width >= leastWidth else { return [] }
        guard (2..<Int64(StepGrid.pointsMax)).contains(length / width) else { return [] }
        return [PartGrid(start: start, width: width, count: Int(length / width))]
    }

    /// Returns the whole steps of a grid within a time, and what is left of that time on either side.
    static func cover(_ time: TimeRange, in grid: StepGrid) -> [PartGrid] {
        let isBounded = [time.start, time.end, grid.step].allSatisfy { $0.magnitude < 1 << 62 }
        guard isBounded, grid.step >= leastWidth else { return [] }
        return aligned(time.start - 1, time.end - 1, [grid.step], grid.start)
    }

    /// The widest panes that fit, and narrower ones on either side. None crosses an edge of a width.
    private static func aligned(
        _ start: Timestamp, _ end: Timestamp, _ widths: [Int64], _ offset: Int64
    ) -> [PartGrid] {
        guard start < end else { return [] }
        guard let width = widths.first else {
            return [PartGrid(start: start, width: end - start, count: 1)]
        }
        let narrower = Array(widths.dropFirst())
        let phase = offset % width
        let first = (start - phase).ceilDivided(by: width) * width + phase
        guard first < end else { return aligned(start, end, narrower, offset) }
        let middle = PartGrid(start: first, width: width, count: Int((end - first) / width))
        return aligned(start, first, narrower, offset) + (middle.count > 0 ? [middle] : [])
            + aligned(middle.end, end, narrower, offset)
    }

    private static func greatestDivisor(_ a: Int64, _ b: Int64) -> Int64 {
        b == 0 ? a : greatestDivisor(b, a % b)
    }
}
