import LogModel

/// What has changed before a snapshot was taken, for the result cache.
public struct SnapshotHistory: Sendable {
    /// The state of the data that a result was made of.
    public struct Version: Sendable {
        /// One for each source. Every entry that the snapshot lacks arrives after it. In a cluster
        /// it is taken before the peers are asked, since another query may fetch newer entries
        /// meanwhile.
        fileprivate var marks: [UInt64]
        /// The times before which some streams are hidden: the reader's lookback, and the start of
        /// each retention period.
        public fileprivate(set) var expiries: [Timestamp]
    }

    public let tenant: String
    public let now: Timestamp
    public private(set) var version: Version
    /// Distinguishes views of the same data that hide different entries.
    public private(set) var view: [Int] = []
    private var arrivals: [Arrivals]
    /// The times whose scan carries a warning, which a cached result would lack.
    private var incomplete: [TimeRange]

    public init(
        tenant: String, arrivals: Arrivals, mark: UInt64, now: Timestamp,
        retentionStarts: [Timestamp] = [], incomplete: [TimeRange] = []
    ) {
        self.incomplete = incomplete
        self.tenant = tenant
        self.now = now
        self.arrivals = [arrivals]
        version = Version(marks: [mark], expiries: [.min] + retentionStarts)
    }

    /// - Parameter oldest: earlier entries are hidden too.
    public func variant(_ ids: [Int], since oldest: Timestamp = .min) -> SnapshotHistory {
        var history = self
        history.view += ids
        history.version.expiries[0] = max(version.expiries[0], oldest)
        return history
    }

    /// The history of a snapshot that has the entries of both.
    public func joined(with other: SnapshotHistory) -> SnapshotHistory {
        var history = variant([.min] + other.tenant.utf8.map(Int.init) + other.view)
        history.arrivals += other.arrivals
        history.incomplete += other.incomplete
        history.version.marks += other.version.marks
        history.version.expiries += other.version.expiries
        return history
    }

    /// Returns the times in which commits may have added or removed entries, in no order.
    public func changes(since old: Version) -> [TimeRange] {
        guard old.marks.count == arrivals.count else { return [.all] }
        return zip(arrivals, old.marks).flatMap { $0.changes(since: $1) }
    }

    public func changes(sinceMark mark: UInt64) -> [TimeRange] {
        arrivals.flatMap { $0.changes(since: mark) }
    }

    /// Returns the times for which a result of the other version can be reused, in ascending order.
    public func unchanged(since old: Version) -> [TimeRange] {
        guard old.expiries.count == version.expiries.count else { return [] }
        let expired = zip(old.expiries, version.expiries).map {
            TimeRange(start: min($0, $1), end: max($0, $1))
        }
        return TimeRange.all.gaps(between: changes(since: old) + expired + incomplete)
    }
}
