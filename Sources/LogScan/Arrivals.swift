import LogModel

/// The oldest timestamp that was ingested after each mark, which is a position in the sequence of commits. It invalidates cached results.
///
/// Entries arrive roughly in timestamp order, so a cached result usually stays valid except for its last seconds.
public struct Arrivals: Sendable {
    /// Timestamps within the same interval of this length share one step.
    private static let grain: Int64 = 10_000_000_000
    private static let stepsMax = 128

    private struct Step {
        var mark: UInt64
        var oldest: Timestamp
    }

    /// The mark of the latest commit.
    public private(set) var mark: UInt64
    /// Commits before this mark are not recorded.
    private let start: UInt64
    /// Marks and timestamps both ascend, so the first step after a mark has the oldest timestamp since then.
    private var steps: [Step] = []

    public init(since mark: UInt64) { (start, self.mark) = (mark, mark) }

    public mutating func add(oldest time: Timestamp, mark: UInt64) {
        self.mark = mark
        var oldest = time
        while let last = steps.last, last.oldest >= oldest || last.oldest / Self.grain == oldest / Self.grain {
            oldest = min(oldest, last.oldest)
            steps.removeLast()
        }
        steps.append(Step(mark: mark, oldest: oldest))
        if steps.count > Self.stepsMax {
            steps[1].oldest = steps[0].oldest
            steps.removeFirst()
        }
    }

    /// Returns the timestamp before which the data has not changed since the mark.
    public func oldest(since mark: UInt64) -> Timestamp {
        if mark < start { return .min }
        return steps.first { $0.mark > mark }?.oldest ?? .max
    }
}

/// What has changed before a snapshot was taken, for the result cache.
public struct SnapshotHistory: Sendable {
    public let tenant: String
    public let arrivals: Arrivals
    /// Every entry that the snapshot lacks arrives after this mark. In a cluster it is taken before the peers are asked, since another query
    /// may fetch newer entries meanwhile.
    public let mark: UInt64
    /// Retention has removed no entry from this timestamp on.
    public let keptSince: Timestamp
    /// Distinguishes views of the same data that hide different entries.
    public private(set) var view: [Int] = []

    public init(tenant: String, arrivals: Arrivals, mark: UInt64, keptSince: Timestamp, view: [Int] = []) {
        self.tenant = tenant
        self.arrivals = arrivals
        self.mark = mark
        self.keptSince = keptSince
        self.view = view
    }

    public func variant(_ ids: [Int]) -> SnapshotHistory {
        var history = self
        history.view += ids
        return history
    }
}
