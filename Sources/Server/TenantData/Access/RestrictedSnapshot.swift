import LogCatalog
import LogModel
import LogScan
import LogSnapshots

/// One tenant's data for a reader with a policy. Requests reach storage unchanged, so every pushdown and cache works as without one.
struct RestrictedSnapshot: LogSnapshot {
    /// Tests the policy once for each matching stream.
    let visible: StoreSnapshot
    /// Only for selectors that match no hidden stream.
    let allStreams: StoreSnapshot
    let policy: StreamPolicy

    private func source(for matching: LabelMatching?) -> StoreSnapshot { policy.covers(matching?.matchers ?? []) ? allStreams : visible }

    func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        try source(for: matching).streams(matching: matching, in: time)
    }

    /// Storage lists labels from its columns, without building each stream's label set, if the policy is given to it as selectors.
    func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError) {
        let matchers = matching?.matchers ?? []
        guard !policy.covers(matchers), let alternatives = policy.alternatives else {
            return try source(for: matching).collectLabels(into: &found, matching: matching, in: time)
        }
        for alternative in alternatives {
            let both: LabelMatching
            do throws(RegexError) { both = try LabelMatching(matchers + alternative) } catch { throw StorageError(wrapping: error) }
            try allStreams.collectLabels(into: &found, matching: both, in: time)
        }
    }

    func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        try source(for: matching).totals(matching: matching, in: time)
    }

    var history: SnapshotHistory? { visible.history }

    func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) throws(StorageError) {
        try source(for: matching).forEachErrorSummary(matching: matching, within: times, body)
    }

    func extents(in time: TimeRange) -> [StoredExtent] { visible.extents(in: time) }

    func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        RestrictedScan(inner: try source(for: request.matching).scan(request, hints))
    }
}

/// A scan whose statistics say nothing about hidden streams. Blocks are shared with them, so whether a line filter has pruned a block
/// would tell whether a hidden line contains that text.
private struct RestrictedScan: LogScan {
    let inner: any LogScan

    var streams: StreamList { inner.streams }
    var units: [ScanUnit] { inner.units }
    var planning: QueryStatistics { Self.visiblePart(of: inner.planning) }
    var indexedErrors: [ErrorIndex] { inner.indexedErrors }
    var summarizedOutcomes: [OutcomeSummary] { inner.summarizedOutcomes }

    func time(ofRow rows: Int) throws(StorageError) -> Timestamp? { try inner.time(ofRow: rows) }

    func knownVolumes(_ buckets: TimeBuckets) throws(StorageError) -> KnownVolumes { try inner.knownVolumes(buckets) }

    func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool] {
        // Whether a text can be counted in a block depends on its hidden lines too.
        demand.textFilter == nil ? try inner.count(demand, take) : units.map { _ in false }
    }

    func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? { try inner.need(ofEditsIn: unit) }

    func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? { inner.readAhead(mayStopEarly: mayStopEarly) }

    func read(_ unit: Int, within time: TimeRange, into batch: inout LogBatch, statistics: inout QueryStatistics) throws(StorageError) {
        var own = QueryStatistics()
        try inner.read(unit, within: time, into: &batch, statistics: &own)
        let isBlock = own.blocksRead + own.blocksSkipped > 0
        statistics.add(isBlock ? Self.visiblePart(of: own) : own)
    }

    /// Every block with visible rows counts as read, and no other block counts at all.
    private static func visiblePart(of all: QueryStatistics) -> QueryStatistics {
        var part = QueryStatistics()
        part.linesProcessed = all.linesProcessed
        part.bytesProcessed = all.bytesProcessed
        part.blocksRead = all.blocksRead + all.blocksSkipped - all.skips[.time] - all.skips[.stream]
        part.warnings = all.warnings
        return part
    }
}
