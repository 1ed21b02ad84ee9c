import LogModel

/// A snapshot without indexes, which can only return rows as they are.
public protocol WholeRowSnapshot: LogSnapshot {
    func scan(_ request: ScanRequest) throws(StorageError) -> any LogScan
}

extension WholeRowSnapshot {
    public var history: SnapshotHistory? { nil }

    public func forEachErrorSummary(
        matching: LabelMatching, within times: [TimeRange], _ body: ErrorSummary.Visitor
    ) {}

    public func extents(in time: TimeRange) -> [StoredExtent] { [] }

    public func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan { try scan(request) }

    public func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError) {
        try found.insert(contentsOf: streams(matching: matching, in: time))
    }
}

/// A scan that knows nothing of its rows without reading them.
public protocol UnindexedScan: LogScan {}

extension UnindexedScan {
    public var planning: QueryStatistics { QueryStatistics() }
    public var indexedErrors: [ErrorIndex] { [] }
    public var summarizedOutcomes: [OutcomeSummary] { [] }

    public func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool] {
        units.map { _ in false }
    }

    public func need(ofEditsIn unit: Int) throws(StorageError) -> PendingEdit.Need? { .unfilteredRows }

    public func readAhead(mayStopEarly: Bool) -> (any UnitReadAhead)? { nil }

    public func time(ofRow rows: Int) throws(StorageError) -> Timestamp? { nil }

    public func knownVolumes(_ buckets: TimeBuckets) -> KnownVolumes {
        var known = KnownVolumes()
        for unit in units.indices { known.unitsToRead[unit] = Set(streams.indices) }
        return known
    }
}
