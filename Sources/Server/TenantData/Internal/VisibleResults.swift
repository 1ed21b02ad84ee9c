import LogModel
import LogScan

/// The entries of series or alert history that one restricted request may read.
struct VisibleResults: Sendable, Equatable {
    /// Disjoint and ascending. A stream that is not listed is hidden.
    private let times: [Labels: [TimeRange]]

    init(_ times: [Labels: [TimeRange]]) { self.times = times.filter { !$0.value.isEmpty } }

    @Sendable func hasEntries(_ stream: Labels) -> Bool { times[stream] != nil }

    func times(of stream: Labels) -> [TimeRange] { times[stream] ?? [] }
}

/// A snapshot of series or alert history without the entries that a reader may not see.
struct VisibleResultsSnapshot: LogSnapshot {
    /// It already lacks the streams without a visible entry.
    let inner: any LogSnapshot
    let results: VisibleResults

    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        try inner.streams(matching: matching, in: time)
    }

    func collectLabels(
        into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange
    )
        throws(StorageError)
    {
        try inner.collectLabels(into: &found, matching: matching, in: time)
    }

    /// The indexes count hidden entries too, so the visible ones are read.
    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        let scan = try scan(ScanRequest(matching: matching, time: time))
        var totals = IndexTotals()
        var streams = Set<Int>()
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in scan.units.indices {
            try scan.read(unit, within: time, into: &batch, statistics: &statistics)
            let selected = batch.selection.map(Set.init)
            for run in batch.runs {
                let rows = run.rows.filter {
                    time.contains(batch.timestamps[$0]) && selected?.contains(UInt32($0)) != false
                }
                if !rows.isEmpty { streams.insert(run.stream) }
                totals.entries += rows.count
                totals.bytes += rows.reduce(0) { $0 + batch.storedLineLength($1) }
            }
        }
        totals.streams = streams.count
        totals.chunks = streams.count
        return totals
    }

    /// What is visible changes with the rules and the records, so results are not cached.
    var history: SnapshotHistory? { nil }

    func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) {}

    func extents(in time: TimeRange) -> [StoredExtent] { inner.extents(in: time) }

    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        let scan = try inner.scan(request, hints.ofColumnsOnly)
        return VisibleResultsScan(inner: scan, times: scan.streams.map(results.times))
    }
}

private struct VisibleResultsScan: UnindexedScan {
    let inner: any LogScan
    /// By stream.
    let times: [[TimeRange]]

    var streams: StreamList { inner.streams }
    var units: [ScanUnit] { inner.units }

    var planning: QueryStatistics {
        var statistics = QueryStatistics()
        statistics.warnings = inner.planning.warnings
        return statistics
    }

    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? {
        try inner.need(ofEditsIn: unit)
    }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? {
        inner.readAhead(mayStopEarly: mayStopEarly)
    }

    func read(
        _ unit: Int, within time: TimeRange, into batch: inout LogBatch,
        statistics: inout QueryStatistics
    ) throws(StorageError) {
        // Storage's statistics include the hidden entries.
        var all = QueryStatistics()
        try inner.read(unit, within: time, into: &batch, statistics: &all)
        var hidden: [UInt32] = []
        for run in batch.runs {
            let visible = times[run.stream]
            for row in run.rows {
                let time = batch.timestamps[row]
                let next = visible.partition { $0.end <= time }
                if next == visible.count || visible[next].start > time {
                    hidden.append(UInt32(row))
                }
            }
        }
        if !hidden.isEmpty {
            batch.selection = RowLists.difference(batch.selection, hidden, count: batch.count)
        }
        statistics.linesProcessed += batch.count - hidden.count
        statistics.warnings += all.warnings
    }
}
