import LogCatalog
import LogColumns
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage

/// The data of one tenant at one moment: its segments, and what the heads held.
public struct StoreSnapshot: LogSnapshot {
    private(set) var view: TenantView
    /// Nil: all of it.
    private(set) var share: SnapshotShare?
    private var lastPlan = LastPlan()

    public init(_ view: TenantView, share: SnapshotShare? = nil) {
        self.view = view
        self.share = share
    }

    public var history: SnapshotHistory? { view.history }

    /// Returns the part of this snapshot that a share names.
    public func restricted(to share: SnapshotShare) -> StoreSnapshot {
        var part = self
        part.share = share
        part.lastPlan = LastPlan()
        part.view.history = nil
        if !share.hasUnflushed {
            part.view.heads = []
        }
        return part
    }

    /// The segments with entries in `time`, in arrival order.
    func sources(in time: TimeRange) -> [ScanSource] {
        let overlaps = { (record: SegmentRecord) in time.overlaps(first: record.firstTime, last: record.lastTime) }
        return share?.parts.filter { overlaps($0.record) }.map { ScanSource(segment: view.stored.live($0.record), part: $0) }
            ?? view.stored.days.records(in: time).map { ScanSource(segment: view.stored.live($0)) }
    }

    /// Slices are whole days, so that no segment is counted twice.
    public func totals(matching: LabelMatching, in time: TimeRange) throws(StorageError) -> IndexTotals {
        let slicing = TimeSlicing(memoryBytes: TimeSlicing.memoryBytesDefault)
        let days = Self.records(of: view.stored.days, in: time, filling: slicing).map { record in
            var extent = extent(of: record)
            (extent.first, extent.last) = (UTCDay.start(UTCDay.number(extent.first)), UTCDay.end(UTCDay.number(extent.last)) - 1)
            return extent
        }
        let slices = slicing.slices(of: time, days)
        var (totals, streams, meter) = (IndexTotals(), Set<Int>(), Meter())
        for slice in slices {
            let scan = try StoreScan(self, ScanRequest(matching: matching, time: slice), .none)
            let (part, seen) = try scan.totals()
            if slices.count == 1 { return part }
            (totals.chunks, totals.bytes) = (totals.chunks + part.chunks, totals.bytes + part.bytes)
            totals.entries += part.entries
            for stream in seen.indices where seen[stream] && streams.insert(scan.streams[stream].hashValue).inserted {
                try StorageError.underBudget { () throws(BudgetError) in try meter.reserve(24) }
            }
        }
        totals.streams = streams.count
        return totals
    }

    /// Returns of each day at most the segments that fill a slice, since a day is never cut.
    static func records(of days: [SegmentIndex.Day], in time: TimeRange, filling slicing: TimeSlicing) -> [SegmentRecord] {
        days.filter { time.overlaps(first: $0.first, last: $0.last) }.flatMap { day in
            day.records.lazy.filter { time.overlaps(first: $0.firstTime, last: $0.lastTime) }.prefix(slicing.segments)
        }
    }

    /// - Parameter probe: of the request's filters; the plan lacks the segments that it rules out.
    func plan(_ request: ScanRequest, probe: SummaryProbe?) throws(StorageError) -> ScanPlan {
        try lastPlan.plan(self, request, probe: probe)
    }

    public func extents(in time: TimeRange) -> [StoredExtent] {
        (share?.parts.map(\.record).filter { time.overlaps(first: $0.firstTime, last: $0.lastTime) } ?? view.stored.days.records(in: time))
            .map(extent)
    }

    private func extent(of record: SegmentRecord) -> StoredExtent {
        let directory = 100 * record.streams + 10 * (record.storedBytes - record.tailOffset) + record.storedBytes / 32
        return StoredExtent(
            first: record.firstTime, last: record.lastTime, rawBytes: record.rawBytes, memoryBytes: 16 << 10 + directory,
            isLocal: view.stored.objects.scheduler == nil || view.cache.isOpen(record.id))
    }

    public func scan(_ request: ScanRequest, _ hints: ScanHints) throws(StorageError) -> any LogScan {
        if RetentionPolicy.isInternal(view.tenant) { return try LatestRowsScan(self, request, hints) }
        return try StoreScan(self, request, hints)
    }
}

/// A segment that a scan opens.
struct ScanSource {
    var segment: LiveSegment
    /// Nil: all of its rows count.
    var part: SnapshotShare.Part?
}
