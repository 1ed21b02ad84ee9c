import IngestRules
import LogCatalog
import LogEngine
import LogModel
import LogQL
import LogScan

/// A snapshot whose lists of streams and labels lack the streams that the filters of pending delete
/// requests have left without an entry.
struct ListedSnapshot: LogSnapshot {
    /// Its scans lack the entries of the tombstones.
    let inner: any LogSnapshot
    let tombstones: [Tombstone]

    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        let listed = try inner.streams(matching: matching, in: time)
        do {
            let emptied = try emptied(among: listed, matching: matching, in: time)
            return listed.filter { !emptied.contains($0) }
        } catch { throw StorageError(wrapping: error) }
    }

    func collectLabels(
        into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange
    ) throws(StorageError) {
        guard tombstones.contains(where: { $0.filtersEntries(in: time) }) else {
            return try inner.collectLabels(into: &found, matching: matching, in: time)
        }
        try found.insert(contentsOf: streams(matching: matching, in: time))
    }

    fileprivate func emptied(among listed: [Labels], matching: LabelMatching?, in time: TimeRange)
        throws -> Set<Labels>
    {
        let selectors = try tombstones.filter { $0.filtersEntries(in: time) }.map {
            try LabelMatching($0.query.matchers)
        }
        let selected = listed.filter { stream in selectors.contains { $0.matches(stream) } }
        var search = Search(open: Set(selected))
        for gap in time.gaps(between: tombstones.map(\.time)) where !search.open.isEmpty {
            search.open.subtract(try inner.streams(matching: matching, in: gap))
        }
        for day in inner.days(in: time) where !search.open.isEmpty {
            let request = ScanRequest(
                matching: try matching ?? LabelMatching([]), time: day, order: .newestFirst)
            try search.read(try inner.scan(request, ScanHints(columns: [])), in: day)
        }
        // An interrupted match has an arbitrary result.
        try StorageError.underBudget(Budget.check)
        return search.open.intersection(search.affected)
    }

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        try inner.totals(matching: matching, in: time)
    }

    var history: SnapshotHistory? { inner.history }

    func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError) {
        try inner.forEachErrorSummary(matching: matching, within: times, body)
    }

    func extents(in time: TimeRange) -> [StoredExtent] { inner.extents(in: time) }

    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        try inner.scan(request, hints)
    }
}

extension QueryData.Tenant {
    /// Returns the streams that the filters of pending delete requests have left without an entry
    /// in that time. Blocks.
    func emptiedStreams(in time: TimeRange) throws -> Set<Labels> {
        guard tombstones.contains(where: { $0.filtersEntries(in: time) }) else { return [] }
        let inner = TombstonedSnapshot(restriction.apply(to: stored), without: tombstones)
        return try ListedSnapshot(inner: inner, tombstones: tombstones).emptied(
            among: try inner.streams(matching: nil, in: time), matching: nil, in: time)
    }
}

/// Looks for one remaining entry of each stream.
private struct Search {
    /// The streams of which none has been found.
    var open: Set<Labels>
    /// Those of them that have hidden entries.
    var affected = Set<Labels>()

    /// Reads only the blocks that the indexes cannot count, such as those with hidden entries.
    mutating func read(_ scan: any LogScan, in time: TimeRange) throws {
        let streams = scan.streams
        guard streams.contains(where: open.contains) else { return }
        var demand = CountRequest { _ in (number: 0, sameTo: .max) }
        demand.names = []
        let isCounted = try scan.count(demand) { part in
            let kinds = Set(part.totals.filter { $0.rows > 0 }.map(\.kind))
            for kind in kinds { open.remove(streams[part.kinds.runs[kind].stream]) }
        }
        let readAhead = scan.readAhead(mayStopEarly: true)
        var batch = LogBatch()
        var statistics = QueryStatistics()
        for unit in scan.units.indices where !isCounted[unit] && !open.isEmpty {
            let held = try readAhead?.prepare(unit) { !isCounted[$0] }
            defer { withExtendedLifetime(held) {} }
            try scan.read(unit, into: &batch, statistics: &statistics)
            for run in batch.runs where open.contains(streams[run.stream]) {
                let rows = run.rows.lazy.filter { [times = batch.timestamps] in
                    time.contains(times[$0])
                }
                if rows.contains(where: batch.isSelected) {
                    open.remove(streams[run.stream])
                } else if !rows.isEmpty {
                    affected.insert(streams[run.stream])
                }
            }
        }
    }
}

extension LogBatch {
    fileprivate func isSelected(_ row: Int) -> Bool {
        guard let selection else { return true }
        let next = selection.partition { $0 < row }
        return next < selection.count && selection[next] == row
    }
}

extension Tombstone {
    /// Returns whether only the entries themselves show which of that time it covers.
    func filtersEntries(in range: TimeRange) -> Bool {
        !query.stages.isEmpty && !time.intersection(range).isEmpty
    }
}
