import LogCatalog
import LogModel
import LogScan

/// The timestamps of the lines that one undo brings back, in a bounded number of ranges.
struct RestoredTimes {
    /// A larger segment is noted as one range.
    static let exactRowsMax = 10_000

    private let now: Timestamp
    private var byTenant: [String: Arrivals] = [:]

    init(at now: Timestamp) { self.now = now }

    /// Returns the change that stores all of the tenant's ranges so far.
    ///
    /// - Parameter times: those of the segment's rows, unless it has more than ``exactRowsMax``.
    mutating func add(_ segment: SegmentRecord, times: [Timestamp]) -> RuleChange {
        let isExact = times.count == segment.rows
        var all = byTenant[segment.tenant] ?? Arrivals(since: 0)
        for time in isExact ? times.map({ TimeRange(first: $0, last: $0) }) : [segment.time] {
            all.add(time, mark: 1)
        }
        byTenant[segment.tenant] = all
        var change = RuleChange()
        change.records.put(
            ImportRecord.restoring(
                all.changes(since: 0), tenant: segment.tenant, author: "undo-\(now)", at: now))
        return change
    }
}
