import LogModel
import LogScan

/// The panes that earlier queries have gathered for a range aggregation. Each is invalidated on its own.
struct KeptPanes: Sendable {
    /// Panes that were gathered together, and so share the labels of their groups.
    struct Run: Sendable {
        let grid: PartGrid
        var isValid: [Bool]
        /// An encoded ``GroupTable``.
        let groups: [UInt8]
    }

    /// No pane is valid in two of them.
    var runs: [Run] = []
    var version: SnapshotHistory.Version
    /// The end of the latest query, and the nanoseconds of the longest.
    var present = Timestamp.min
    var span: Int64 = 0
    /// Set while a rule catches up: so many panes are read at once.
    var panesPerRead: Int?

    var byteCount: Int { runs.reduce(0) { $0 + 128 + $1.isValid.count + $1.groups.capacity } }

    /// Invalidates the panes whose entries have changed, and drops those that neither these grids
    /// nor a later query will need.
    mutating func update(to history: SnapshotHistory, for grids: [PartGrid], offset: Int64) {
        let unchanged = history.unchanged(since: exchange(&version, with: history.version))
        let (start, end) = (grids[0].start, grids[grids.count - 1].end)
        present = max(present, min(end, history.now))
        span = max(span, end - start)
        let widest = grids.map(\.width).max()
        for number in runs.indices {
            let grid = runs[number].grid
            for pane in 0..<grid.count where runs[number].isValid[pane] {
                let time = TimeRange(
                    first: grid.edge(pane) - offset + 1, last: grid.edge(pane + 1) - offset)
                runs[number].isValid[pane] = unchanged.cover(time)
            }
        }
        runs.removeAll { [present, span] run in
            guard run.isValid.contains(true) else { return true }
            let isNeeded = grids.contains { run.grid.panes(sharedWith: $0) != nil }
            if isNeeded { return false }
            // A query of the past does not displace the panes of the present.
            let mayBeSpare = run.grid.width == widest || end < present
            let spanStart = present.saturatingSubtract(span)
            let isRecent = run.grid.end > spanStart && run.grid.start < present
            return !(mayBeSpare && isRecent)
        }
    }

    /// Returns the consecutive valid panes that runs have of a grid, in the order of their times.
    func pieces(of grid: PartGrid) -> [(run: Run, panes: Range<Int>, shift: Int)] {
        let pieces = runs.flatMap { run -> [(run: Run, panes: Range<Int>, shift: Int)] in
            guard let (shared, shift) = run.grid.panes(sharedWith: grid) else { return [] }
            return shared.stretches { run.isValid[$0] }.map { (run, $0, shift) }
        }
        return pieces.sorted { $0.panes.lowerBound + $0.shift < $1.panes.lowerBound + $1.shift }
    }

    /// Returns the parts of a grid that no run has.
    func missing(in grid: PartGrid) -> [PartGrid] {
        var isMissing = [Bool](repeating: true, count: grid.count)
        for piece in pieces(of: grid) {
            for pane in piece.panes { isMissing[pane + piece.shift] = false }
        }
        return isMissing.indices.stretches { isMissing[$0] }.map { grid[$0] }
    }
}

extension Range<Int> {
    /// Returns the longest ranges whose members all pass.
    func stretches(where passes: (Int) -> Bool) -> [Range<Int>] {
        split { !passes($0) }
    }
}
