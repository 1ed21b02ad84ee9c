import LogModel

/// Writes a summary series by series, and joins adjacent cells.
struct OutcomeSummaryWriter {
    private(set) var summary = OutcomeSummary()
    private var histogram = DurationHistogram()
    /// Whether `histogram` has the durations of the last cell.
    private var isJoining = false
    private var seriesStart = 0

    /// Nil at the start of a series.
    var lastSlot: MinuteSlot? { summary.cells.count > seriesStart ? summary.cells.last?.slot : nil }

    /// - Parameters:
    ///   - bins: those of the cell's summary; nil leaves out its durations.
    ///   - joinsLast: adds it to the series' last cell, which keeps its slot.
    mutating func add(_ cell: OutcomeSummary.Cell, bins: [UInt8]?, joinsLast: Bool) {
        guard joinsLast else {
            endCell()
            var copy = cell
            if bins == nil { copy.durations = DurationHistogram.Place() }
            copy.durations.start = UInt32(summary.bins.count)
            if let bins { summary.bins += bins[cell.durations.bytes] }
            return summary.cells.append(copy)
        }
        let last = summary.cells.count - 1
        summary.cells[last].rows += cell.rows
        guard let bins else { return }
        if !isJoining {
            isJoining = true
            histogram.add(summary.cells[last].durations, in: summary.bins)
            summary.bins.removeLast(summary.cells[last].durations.bytes.count)
        }
        histogram.add(cell.durations, in: bins)
    }

    private mutating func endCell() {
        guard exchange(&isJoining, with: false) else { return }
        let durations = histogram.drain(to: &summary.bins)
        summary.cells[summary.cells.count - 1].durations = durations
    }

    /// A series without cells is left out.
    mutating func endSeries(_ key: OutcomeSummary.Key, name: UnsafeRawBufferPointer) {
        endCell()
        let cells = exchange(&seriesStart, with: summary.cells.count)..<summary.cells.count
        if cells.isEmpty { return }
        summary.series.append(OutcomeSummary.Series(key, cells: cells))
        summary.names.append(name)
    }
}
