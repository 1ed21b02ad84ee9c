import LogCatalog
import LogModel

/// One UTC day of one tenant: the unit in which merges are planned.
struct TenantDay: Hashable, Comparable, CustomStringConvertible {
    var tenant: String
    var day: Int64

    static func < (a: Self, b: Self) -> Bool { (a.tenant, a.day) < (b.tenant, b.day) }

    var description: String { "\(tenant)/\(day)" }
}

/// Which days have to be examined for merges, and when; the others cost nothing. Times are monotonic.
struct MergeSchedule {
    private var next: [TenantDay: Int64] = [:]
    /// When a day last got new entries, if that was after `start` and it is not finished.
    private var lastArrival: [TenantDay: Int64] = [:]
    private let start: Int64
    /// Finished days without a merge to do, whose label summary may be missing.
    var unsummarized = Set<TenantDay>()

    init(_ index: SegmentIndex, now: Int64) {
        start = now
        examineAll(index)
    }

    mutating func examineAll(_ index: SegmentIndex) {
        for (tenant, days) in index.tenants {
            for day in days where day.records.count > 1 { next[TenantDay(tenant: tenant, day: day.number)] = .min }
        }
    }

    mutating func changed(_ record: SegmentRecord, hasNewEntries: Bool, now: Int64) {
        let key = TenantDay(tenant: record.tenant, day: UTCDay.number(record.firstTime))
        next[key] = .min
        unsummarized.remove(key)
        if hasNewEntries { lastArrival[key] = now }
    }

    func due(at now: Int64) -> [TenantDay] { next.filter { $0.value <= now }.keys.sorted() }

    /// Returns the nanoseconds until the day is over and has had no new entries for `settleTime`; 0: it is finished.
    func timeUntilFinished(_ key: TenantDay, settleTime: Int64, clock: WallClock) -> Int64 {
        let quiet = clock.monotonic().saturatingSubtract(lastArrival[key] ?? start)
        return max(0, settleTime.saturatingSubtract(quiet), UTCDay.end(key.day).saturatingAdd(settleTime).saturatingSubtract(clock.now()))
    }

    mutating func postpone(_ key: TenantDay, until time: Int64) { next[key] = time }

    /// The day is not examined again before it changes.
    mutating func finish(_ key: TenantDay) { (next[key], lastArrival[key]) = (nil, nil) }
}
