import LogCatalog
import LogModel

/// A set of policies at one time; whatever one of them keeps is kept. Without policies nothing expires.
public struct RetentionView: Sendable {
    var policies: [RetentionPolicy]
    var now: Timestamp

    public func horizon(of tenant: String) -> RetentionHorizon {
        RetentionHorizon(longestOf: policies.map { $0.rules(of: tenant) }, now: now)
    }

    /// The size limit; 0 if there is none.
    public var bytesMax: Int {
        let limits = policies.map(\.bytesMax)
        return limits.contains(0) ? 0 : limits.max() ?? 0
    }

    /// The size limit of one tenant; 0 if there is none.
    public func bytesMax(of tenant: String) -> Int {
        let limits = policies.map { $0.tenantSizes.bytesMax(of: tenant) }
        return limits.contains(0) ? 0 : limits.max() ?? 0
    }

    /// Returns what has expired or exceeds a size limit.
    ///
    /// - Parameter current: decides what is kept forever. What only an earlier policy keeps is due for eviction, so that newer entries are not
    ///   evicted in its place during the grace period.
    public func removals(_ segments: SegmentIndex, _ shares: KeptShares, keeping current: RetentionView) -> Removals {
        Retention.removals(
            segments, bytesMax: bytesMax, tenantBytesMax: bytesMax(of:), horizon: horizon, kept: { shares.share(of: $0, in: current) },
            evictableBytes: { shares.evictableBytes(of: $0, in: current) })
    }
}

/// One node's knowledge of retention: what queries hide, and what may be deleted.
public struct RetentionState: Sendable {
    /// A smaller size limit cannot hold a segment, so its unit is probably missing.
    private static let plausibleBytesMin = 4096

    /// This node's configuration; nil until all of it is loaded.
    public var policy: RetentionPolicy?
    public var grace: Int64 = 0
    /// The store was empty at startup, so its first policy is not a change.
    public var isNewStore = false
    /// By segment, how many periods had passed when it was last searched for expired streams.
    public var searched: [UInt64: Int] = [:]
    public private(set) var history: RetentionHistory?
    private var historyText: String?
    /// The monotonic time at which the history's time was read.
    private var timeReadAt: Int64 = 0

    public init() {}

    /// An undecodable history counts as none, which starts a grace period.
    public mutating func follow(_ text: String?, clock: WallClock) {
        if text == historyText { return }
        let new = text.flatMap(RetentionHistory.init(text:))
        if new?.time != history?.time { timeReadAt = clock.monotonic() }
        if new?.entries.map(\.policy) != history?.entries.map(\.policy) { searched = [:] }
        (history, historyText) = (new, text)
    }

    /// Anticipates the commit of these entries.
    mutating func adopt(_ entries: [RetentionHistory.Entry]) { history?.entries = entries }

    public mutating func forget(_ segments: [UInt64]) { for id in segments { searched[id] = nil } }

    /// Reads the wall clock, and the time that it would show without a jump.
    public func times(_ clock: WallClock) -> (wall: Timestamp, trusted: Timestamp) {
        let wall = clock.now()
        guard let history, grace > 0, Safeguard.clockJump.isEnabled else { return (wall, wall) }
        let expected = history.time.saturatingAdd(clock.monotonic().saturatingSubtract(timeReadAt))
        return (wall, wall.saturatingSubtract(expected).magnitude <= RetentionHistory.clockTolerance ? wall : expected)
    }

    /// Returns the history as this node would commit it now; nil before the policy is loaded.
    public func updatedHistory(_ cluster: Membership, clock: WallClock) -> RetentionHistory? {
        guard let policy else { return nil }
        let (wall, trusted) = times(clock)
        var updated = history ?? RetentionHistory(time: wall)
        if history == nil && (!isNewStore || (1..<Self.plausibleBytesMin).contains(policy.bytesMax)) {
            updated.entries = [RetentionHistory.Entry(policy: RetentionPolicy())]
        }
        updated.record(policy, of: cluster.node, among: cluster.nodes, at: trusted, grace: Safeguard.retentionGrace.isEnabled ? grace : 0)
        if cluster.isCoordinator { updated.advanceTime(trusted: trusted, wall: wall, grace: grace) }
        return updated
    }

    /// Returns what queries apply: the policies of the current nodes, by the wall clock.
    public func visible(_ cluster: Membership, now: Timestamp) -> RetentionView {
        let ofPeers = (history?.entries ?? []).filter { entry in cluster.peers.contains { entry.nodes.contains($0.node) } }
        return RetentionView(policies: policy.map { [$0] + ofPeers.map(\.policy) } ?? [], now: now)
    }

    /// Returns what deletion applies. It keeps everything until every node has committed its policy.
    public func deletable(_ cluster: Membership, clock: WallClock) -> RetentionView {
        let view = recoverable(clock)
        guard let history, history.entries.contains(where: { $0.nodes.contains(cluster.node) && $0.policy == policy }),
            cluster.nodes.isSubset(of: history.entries.flatMap(\.nodes))
        else { return RetentionView(policies: [], now: view.now) }
        return view
    }

    /// Returns every policy of the grace period. What one of them keeps forever is not deleted for space, not even on a full disk.
    public func promised(clock: WallClock) -> RetentionView {
        var view = recoverable(clock)
        if let policy, !view.policies.contains(policy) { view.policies.append(policy) }
        return view
    }

    private func recoverable(_ clock: WallClock) -> RetentionView {
        let (wall, trusted) = times(clock)
        return RetentionView(policies: history?.entries.map(\.policy) ?? [], now: min(wall, trusted))
    }

    /// Ignores a jump that is small against the retention period, such as ordinary downtime. It postpones deletion, but is no cause for alarm.
    private func reportedTimes(_ clock: WallClock) -> (wall: Timestamp, trusted: Timestamp) {
        let (wall, trusted) = times(clock)
        return (wall, wall.saturatingSubtract(trusted) > (policy?.shortestPeriod ?? .max) / 20 ? trusted : wall)
    }

    /// Returns the time before which entries of a tenant may be hidden only because of a recent change or clock jump.
    public func heldBefore(tenant: String, _ cluster: Membership, clock: WallClock) -> Timestamp? {
        guard let history else { return nil }
        let (wall, trusted) = reportedTimes(clock)
        var longest: Int64?
        for current in visible(cluster, now: wall).policies.map({ $0.rules(of: tenant) }) {
            let shortened = history.entries.compactMap { current.shortestPeriod(below: $0.policy.rules(of: tenant)) }
            guard let period = trusted < wall ? current.periods.first : shortened.min() else { return nil }
            longest = max(longest ?? 0, period)
        }
        return longest.map(wall.saturatingSubtract)
    }

    /// Returns the segments with entries that only the grace period keeps.
    public func held(_ segments: SegmentIndex, _ shares: KeptShares, _ cluster: Membership, clock: WallClock) -> [SegmentRecord] {
        let (wall, trusted) = reportedTimes(clock)
        guard let history, trusted < wall || history.entries.contains(where: { $0.policy != policy }) else { return [] }
        let (current, earlier) = (
            visible(cluster, now: wall), RetentionView(policies: history.entries.map(\.policy), now: min(wall, trusted))
        )
        let expired = current.removals(segments, shares, keeping: current).all
        let due = earlier.removals(segments, shares, keeping: current).all
        let routine = Set(due.filter { shares.share(of: $0, in: earlier) != .everything }.map(\.id))
        let hidden = segments.tenants.flatMap { tenant, days in
            days.records(in: TimeRange(start: .min, end: heldBefore(tenant: tenant, cluster, clock: clock) ?? .min))
        }
        return Set(hidden + expired).filter { !routine.contains($0.id) }
    }
}
