import LogModel
import LogScan
import LogSnapshots

/// What an ``AccessScope`` hides of one tenant at one moment.
struct Restriction: Sendable, Equatable {
    var policy = StreamPolicy.all
    /// The time of the oldest visible entry.
    var oldest = Timestamp.min
    /// For series and alert history, it decides in place of the policy.
    var results: VisibleResults?

    static let none = Restriction()

    /// Returns the stored data without what is hidden.
    func hiding(in stored: StoreSnapshot) -> StoreSnapshot {
        if let results { return stored.restricted(since: oldest, cacheVariant: [], to: results.hasEntries) }
        guard !policy.allowsAll else { return recent(stored) }
        return stored.restricted(since: oldest, cacheVariant: cacheVariant) { [policy] in policy.allows($0) }
    }

    /// The same for queries, whose statistics must not describe hidden streams either.
    func apply(to stored: StoreSnapshot) -> any LogSnapshot {
        if let results { return VisibleResultsSnapshot(inner: hiding(in: stored), results: results) }
        if policy.allowsAll { return recent(stored) }
        return RestrictedSnapshot(visible: hiding(in: stored), allStreams: recent(stored), policy: policy)
    }

    private func recent(_ stored: StoreSnapshot) -> StoreSnapshot {
        oldest == .min ? stored : stored.restricted(since: oldest, cacheVariant: [], to: nil)
    }

    /// Negative numbers, which no tombstone has.
    private var cacheVariant: [Int] {
        stride(from: 0, to: policy.fingerprint.count, by: 4).map { start in
            -1 - policy.fingerprint[start..<start + 4].reduce(0) { $0 << 8 | Int($1) }
        }
    }

    /// Returns what to ask of peers. It has only plain matchers, and the snapshot hides whatever else they send.
    func narrowing(_ demand: RowDemand) -> RowDemand {
        var demand = demand
        demand.time = demand.time.intersection(TimeRange(start: oldest, end: .max))
        if policy.allowsAll { return demand }
        guard let alternatives = policy.alternatives else {
            // The first entries that a peer has might all be hidden.
            demand.limit = nil
            return demand
        }
        demand.selections = demand.selections.flatMap { selection -> [RowDemand.Selection] in
            if policy.covers(selection.matchers) { return [selection] }
            return alternatives.map { RowDemand.Selection(selection.matchers + $0, conditions: selection.conditions) }
        }
        return demand
    }
}
