import LogModel
import LogScan

extension LogStore {
    /// Returns the current position in the tenant's ``Arrivals``, which are recorded from now on.
    public func arrivalMark(of tenant: String) -> UInt64 {
        state.withLock { state in
            _ = state.subscribers.watchArrivals(of: tenant)
            return state.subscribers.mark
        }
    }
}

/// The live tails and cached query results that have to learn of new entries.
struct Subscribers {
    /// By tenant.
    var followers: [String: [BatchFeed]] = [:]
    private var arrivals: [String: Arrivals] = [:]
    /// The part of `arrivals` that may have added entries: without erasures, masks and merges.
    private var additions: [String: Arrivals] = [:]
    /// Grows with each push.
    private(set) var mark: UInt64 = 0

    /// Of so many tenants it is known what comes.
    private static let watchedMost = 1000

    /// From now on at the latest it is known what comes for the tenant.
    mutating func watchArrivals(of tenant: String) -> Arrivals {
        if let arrivals = arrivals[tenant] { return arrivals }
        if arrivals.count >= Self.watchedMost { (arrivals, additions) = ([:], [:]) }
        let new = Arrivals(since: mark)
        arrivals[tenant] = new
        additions[tenant] = new
        return new
    }

    /// Call it after ``watchArrivals(of:)``.
    func additions(of tenant: String) -> Arrivals? { additions[tenant] }

    mutating func noteArrival(_ entries: PushedEntries, tenant: String) {
        mark += 1
        arrivals[tenant]?.add(times: entries.columns.timestamps, mark: mark)
        additions[tenant]?.add(times: entries.columns.timestamps, mark: mark)
    }

    /// The next ``noteChange(in:tenant:)`` may have added entries in this time.
    mutating func noteAddition(in time: TimeRange, tenant: String) {
        additions[tenant]?.add(time, mark: mark + 1)
    }

    /// Entries in this time were added or removed.
    mutating func noteChange(in time: TimeRange, tenant: String) {
        mark += 1
        arrivals[tenant]?.add(time, mark: mark)
    }

    /// Entries have come: whoever reads along gets them. Readers that wait are to be resumed behind the lock.
    mutating func tell(_ entries: PushedEntries, tenant: String) -> [CheckedContinuation<Void, Never>] {
        noteArrival(entries, tenant: tenant)
        return (followers[tenant] ?? []).compactMap { $0.publish(entries) }
    }
}
