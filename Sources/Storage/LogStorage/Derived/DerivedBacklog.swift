import LogCatalog
import LogModel
import LogScan
import LogSegments

/// The derived objects that may be missing, and the order in which they are built.
struct DerivedBacklog {
    /// Beyond this, `stored` is dropped, which only costs a request for an object that exists.
    private static let storedPerSegmentMax = 4

    /// The division of the work when the stored objects were listed.
    let work: SharedWork?
    /// Names that were listed or written here.
    var stored: Set<String>
    /// The last one is next.
    var pending: [DerivedObject] = []
    private var seen = SegmentIndex()
    /// The days whose error summaries are to be examined, by their length, with the earliest
    /// monotonic time for it. A backfill keeps postponing them.
    private var changed: [Int64: [TenantDay: Int64]] = [:]

    init(work: SharedWork? = nil, stored: Set<String> = []) {
        self.work = work
        self.stored = stored
    }

    var pendingSegments: Int {
        Set(pending.lazy.filter(\.kind.isPerSegment).map { $0.records[0].id }).count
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

    mutating func takeErrorSummaries(quietBy now: Int64, endedBy end: Timestamp) -> [DerivedObject]
    {
        var due: [DerivedObject] = []
        for (length, days) in changed {
            for (key, time) in days
            where time <= now && ErrorSummary.period(of: key.day, length: length).end <= end {
                changed[length]?[key] = nil
                let own = seen.tenants[key.tenant] ?? []
                let object = DerivedObject(errorSummaryAt: key.day, length: length, among: own)
                if let object { due.append(object) }
            }
        }
        return due
    }

    /// Objects precede those that are built from them, and newer ones precede older ones.
    mutating func add(_ objects: [DerivedObject]) {
        let missing = objects.filter { !stored.contains($0.name) }
        if stored.count > Self.storedPerSegmentMax * seen.count + 1024 { stored = [] }
        if missing.isEmpty { return }
        var names = Set(pending.map(\.name))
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
