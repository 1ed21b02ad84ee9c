import LogModel

/// How old the entries are that come: tells which answers about the past still hold.
///
/// Entries come in about the order of their times, so that all of an answer but its last seconds may be kept for the next question.
public struct Arrivals: Sendable {
    /// What lies so close together stands as one.
    private static let grain: Int64 = 10_000_000_000
    private static let stepsMax = 128

    private struct Step {
        var mark: UInt64
        var oldest: Timestamp
    }

    /// Of what has come so far.
    public private(set) var mark: UInt64
    /// Nothing is known of what came before.
    private let start: UInt64
    /// Marks and times ascend: the oldest of what came behind a mark is that of the first step behind it.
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

    /// No entry that came behind the mark is older, and nothing that was there then is gone.
    public func oldest(since mark: UInt64) -> Timestamp {
        if mark < start { return .min }
        return steps.first { $0.mark > mark }?.oldest ?? .max
    }
}

/// What a snapshot knows of the time before it.
public struct SnapshotHistory: Sendable {
    public let tenant: String
    public let arrivals: Arrivals
    /// Every entry that the snapshot lacks arrives after this mark. In a cluster it is taken before the peers are asked, since another query
    /// may fetch newer entries meanwhile.
    public let mark: UInt64
    /// Since then nothing has expired.
    public let keptSince: Timestamp
    /// Tells apart views of the same data that hide different entries.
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
