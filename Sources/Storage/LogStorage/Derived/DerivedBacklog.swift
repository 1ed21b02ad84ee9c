import LogCatalog
import LogModel
import LogScan
import LogSegments

/// The derived objects that may be missing, and the order in which they are built.
///
/// It holds the objects of changed segments. Those that were there at its start are examined one
/// day at a time, so that its memory does not grow with the store.
struct DerivedBacklog {
    /// Beyond this, `stored` is dropped, which only costs a request for an object that exists.
    private static let storedPerSegmentMax = 4
    private static let pendingSummariesMax = 16
    private static let pendingRecordsMax = 8192

    /// The division of the work when the stored objects were listed.
    let work: SharedWork?
    /// The summaries of days that were listed, and the objects that were written here and have not
    /// been examined since.
    var stored: Set<String>
    /// The last one is next.
    private(set) var pending: [DerivedObject] = []
    private var failed: [DerivedObject] = []
    private var seen: SegmentIndex
    /// The days that are still to be examined, with their number of segments. The last one is next.
    private var unswept: [(key: TenantDay, segments: Int)] = []
    /// Until then, the hashes of the names that were listed. A collision postpones an object until
    /// a query misses it.
    private var listed: Set<Int>
    /// The days whose error summaries are to be examined, by their length, with the earliest
    /// monotonic time for it. A backfill keeps postponing them.
    private var changed: [Int64: [TenantDay: Int64]] = [:]
    /// Those whose time has come. The last one is next.
    private var duePeriods: [(key: TenantDay, length: Int64)] = []

    /// - Parameter names: of the stored objects.
    init(
        work: SharedWork? = nil, names: [String] = [], of index: SegmentIndex = [],
        quietAt: Int64 = 0
    ) {
        self.work = work
        stored = Set(names.lazy.filter(DerivedObject.isSummary))
        listed = Set(names.lazy.map(\.hashValue))
        seen = index
        for (tenant, days) in index.tenants {
            for day in days {
                unswept.append((TenantDay(tenant: tenant, day: day.number), day.records.count))
                postpone(day.number, of: day.records[0], until: quietAt)
            }
        }
        unswept.sort { ($0.key.day, $0.key.tenant) < ($1.key.day, $1.key.tenant) }
    }

    /// Includes all segments of the days that have not been examined.
    var pendingSegments: Int {
        let known = Set((pending + failed).filter(\.kind.isPerSegment).map { $0.records[0].id })
        return unswept.reduce(known.count) { $0 + $1.segments }
    }

    /// Returns the unlisted objects of the segments of the next day; nil if all days have been
    /// examined, or objects of segments are still pending.
    mutating func sweep(where isIncluded: (SegmentRecord) -> Bool) -> [DerivedObject]? {
        if pending.last?.kind.isPerSegment == true { return nil }
        guard let (key, _) = unswept.popLast() else {
            listed = []
            return nil
        }
        let records = seen.day(key.day, of: key.tenant)?.records ?? []
        return records.filter(isIncluded).flatMap { DerivedObject.all(of: $0) }.filter {
            !listed.contains($0.name.hashValue)
        }
    }

    /// Notes what has changed, and returns the objects of segments and the label summaries to examine.
    ///
    /// - Parameter failures: the objects that queries could not read.
    mutating func follow(
        _ index: SegmentIndex, failures: Set<String>, finished: Set<TenantDay>, quietAt: Int64
    ) -> [DerivedObject] {
        let (added, removed) = index.changes(since: exchange(&seen, with: index))
        for record in added + removed {
            let days = index.tenants[record.tenant] ?? []
            let first = UTCDay.number(record.firstTime)
            let last = UTCDay.number(record.lastTime)
            let later = days[days.partition { $0.number <= first }...].prefix { $0.number <= last }
            for day in [first] + later.map(\.number) { postpone(day, of: record, until: quietAt) }
        }
        var due = added.flatMap { DerivedObject.all(of: $0) }
        due += finished.compactMap { index.day($0.day, of: $0.tenant) }
            .compactMap { DerivedObject(labelSummaryOf: $0) }
        for object in failures.compactMap({ DerivedObject.named($0, in: index) }) {
            let wasStored = stored.remove(object.name) != nil
            switch object.kind {
            case .errorIndex, .outcomeSummary: due.append(object)
            case .errorSummary(let day, _): postpone(day, of: object.records[0], until: quietAt)
            // Otherwise its day may not be finished.
            case .labelSummary: if wasStored { due.append(object) }
            }
        }
        return due
    }

    private mutating func postpone(_ day: Int64, of record: SegmentRecord, until time: Int64) {
        for length in ErrorSummary.lengths {
            let first = ErrorSummary.firstDay(of: day, length: length)
            changed[length, default: [:]][TenantDay(tenant: record.tenant, day: first)] = time
        }
    }

    /// Returns the error summary of the next period that is due, if it needs one. Nil: none is due,
    /// or enough objects are pending. Each summary holds a copy of its segments' records.
    mutating func takeErrorSummary(quietBy now: Int64, endedBy end: Timestamp) -> [DerivedObject]? {
        guard unswept.isEmpty, pending.count < Self.pendingSummariesMax else { return nil }
        guard pending.reduce(0, { $0 + $1.records.count }) < Self.pendingRecordsMax else {
            return nil
        }
        if duePeriods.isEmpty { takeDuePeriods(quietBy: now, endedBy: end) }
        guard let (key, length) = duePeriods.popLast() else { return nil }
        // It has changed again, and will return.
        if changed[length]?[key] != nil { return [] }
        let own = seen.tenants[key.tenant] ?? []
        return DerivedObject(errorSummaryAt: key.day, length: length, among: own).map { [$0] } ?? []
    }

    private mutating func takeDuePeriods(quietBy now: Int64, endedBy end: Timestamp) {
        for (length, days) in changed {
            for (key, time) in days
            where time <= now && ErrorSummary.period(of: key.day, length: length).end <= end {
                changed[length]?[key] = nil
                duePeriods.append((key, length))
            }
        }
        duePeriods.sort { ($1.length, $0.key.day) < ($0.length, $1.key.day) }
    }

    /// Removes the objects that ``next(countMax:bytesMax:)`` has returned.
    mutating func finish(_ count: Int, failed: [DerivedObject]) {
        pending.removeLast(count)
        self.failed += failed
    }

    /// Once nothing else is left, so that an object that always fails holds up no other.
    mutating func retryIfIdle() {
        if pending.isEmpty { swap(&pending, &failed) }
    }

    /// Objects precede those that are built from them, and newer ones precede older ones.
    mutating func add(_ objects: [DerivedObject]) {
        let missing = objects.filter { !stored.contains($0.name) }
        stored.subtract(objects.lazy.filter(\.kind.isPerSegment).map(\.name))
        if stored.count > Self.storedPerSegmentMax * seen.count + 1024 { stored = [] }
        if missing.isEmpty { return }
        var names = Set((pending + failed).map(\.name))
        pending += missing.filter { names.insert($0.name).inserted }
        pending.sort { ($1.days, $0.records[0].lastTime) < ($0.days, $1.records[0].lastTime) }
    }

    /// Returns the end of `pending`: one object, or several whose segments are small.
    func next(countMax: Int, bytesMax: Int) -> [DerivedObject] {
        var batch: [DerivedObject] = []
        var bytes = 0
        for object in pending.suffix(countMax).reversed() {
            bytes += object.rawBytes
            if let first = batch.first, bytes > bytesMax || object.days != first.days { break }
            batch.append(object)
        }
        return batch
    }
}

extension DerivedObject {
    var rawBytes: Int { records.reduce(0) { $0 + $1.rawBytes } }

    fileprivate var days: Int64 {
        switch kind {
        case .errorIndex, .outcomeSummary: 0
        case .labelSummary: 1
        case .errorSummary(_, let length): length
        }
    }
}
