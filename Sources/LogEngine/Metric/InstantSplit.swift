import LogModel

/// Where Loki cuts the range of an instant query, to run the pieces beside each other (`split_instant_metric_queries_by_interval`).
///
/// The cuts show: entries with an empty line that lie just on one are in neither piece. Recorded answers hold that, so counts leave them out
/// here too. Lines are stored, and found by log queries, all the same.
struct InstantSplit: Sendable {
    /// Loki's default.
    private static let hour: Int64 = 3_600_000_000_000

    private let interval: Int64
    /// Of an entry on the youngest cut.
    private let leastAge: Int64
    private let end: Timestamp
    private let range: Int64

    /// Nil: the query is not instant, or short enough to stay whole.
    init?(_ grid: StepGrid, range: Int64) {
        guard grid.isInstant, range > Self.hour else { return nil }
        (interval, leastAge) = (Self.hour, 1)
        end = grid.end
        self.range = range
    }

    /// Every end of a piece, as each may be a cut of a later question.
    init(piecesOf grid: StepGrid) {
        (interval, leastAge) = (grid.step, 0)
        end = grid.end
        range = grid.end - grid.start + grid.step
    }

    /// - Parameter time: of an entry in the window (end - range, end], offset included.
    @inline(__always)
    func isCut(_ time: Timestamp) -> Bool {
        let age = end.saturatingSubtract(time)
        return age >= leastAge && age < range && age % interval == 0
    }

    /// Whether there is a cut from one time to another, both included.
    func isCut(from first: Timestamp, to last: Timestamp) -> Bool {
        let (youngest, oldest) = (max(leastAge, end.saturatingSubtract(last)), min(range - 1, end.saturatingSubtract(first)))
        return youngest <= oldest && (youngest == 0 || oldest / interval > (youngest - 1) / interval)
    }

    /// Whether one of these rows lies on a cut.
    func cuts(_ rows: RunRows, _ times: [Timestamp], offset: Int64) -> Bool {
        var place = 0
        while place < rows.count {
            let time = times[rows[place]] &+ offset
            if isCut(time) { return true }
            let age = end.saturatingSubtract(time)
            if age <= 0 { return false }
            // On to the next cut, or just before it.
            let next = max(time, end - (age - 1) / interval * interval - 1)
            place = rows.place(behind: place, later: next.saturatingSubtract(offset), times)
        }
        return false
    }

    /// Leaves in the selection of a block with lines only what counts leave out.
    func select(in batch: inout LogBatch, offset: Int64) {
        let rows = batch.selection ?? (0..<UInt32(batch.count)).map { $0 }
        batch.selection = rows.filter { isCut(batch.timestamps[Int($0)] &+ offset) && batch.lineRange(Int($0)).isEmpty }
    }
}
