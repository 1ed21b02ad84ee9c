import LogModel

/// The policies that were in effect during the grace period, and a time that does not follow clock jumps. It is stored in the catalog.
///
/// Entries are deleted only if they have expired under all of these policies at that time, so a mistake can be corrected.
public struct RetentionHistory: Equatable, Sendable {
    public struct Entry: Equatable, Sendable {
        public var policy: RetentionPolicy
        /// The nodes that are configured with it.
        var nodes: Set<UInt64> = []
        /// When the last of them stopped using it.
        public var ended: Timestamp?
        /// The grace period that was configured with it, which a simultaneous change cannot shorten.
        public var grace: Int64 = 0
    }

    /// A difference between the wall clock and the trusted time, accepted if it lasts for the grace period.
    public struct Jump: Equatable, Sendable {
        public var since: Timestamp
        var offset: Int64
    }

    /// Decodes to no history, which starts a grace period.
    public static let unknownText = "{}"
    static let clockTolerance: Int64 = 15 * 60 * .nanosecondsPerSecond
    private static let saveInterval = clockTolerance / 3
    private static let endedPoliciesMax = 32

    /// The trusted time at the last save.
    public var time: Timestamp
    public var jump: Jump?
    public var entries: [Entry] = []

    public init(time: Timestamp, jump: Jump? = nil, entries: [Entry] = []) {
        self.time = time
        self.jump = jump
        self.entries = entries
    }

    /// Records the policy of a node, ends those of nodes that have left, and forgets those that ended before the grace period.
    mutating func record(_ policy: RetentionPolicy, of node: UInt64, among nodes: Set<UInt64>, at trusted: Timestamp, grace: Int64) {
        if !entries.contains(where: { $0.policy == policy }) { entries.append(Entry(policy: policy)) }
        entries = entries.compactMap { entry in
            var entry = entry
            entry.nodes.formIntersection(nodes)
            if entry.policy == policy { entry.nodes.insert(node) } else { entry.nodes.remove(node) }
            if entry.policy == policy { entry.grace = entry.nodes.count == 1 ? grace : max(entry.grace, grace) }
            entry.ended = entry.nodes.isEmpty ? entry.ended ?? trusted : nil
            return entry.ended.map { trusted.saturatingSubtract($0) >= max(grace, entry.grace) } == true ? nil : entry
        }
        if entries.count(where: { $0.ended != nil }) > Self.endedPoliciesMax {
            // Keeping everything is at least as safe as any of them.
            entries = entries.filter { $0.ended == nil } + [Entry(policy: RetentionPolicy(), ended: trusted)]
        }
    }

    mutating func advanceTime(trusted: Timestamp, wall: Timestamp, grace: Int64) {
        let offset = wall.saturatingSubtract(trusted)
        if offset == 0 {
            jump = nil
        } else if let jump, jump.offset.signum() == offset.signum() {
            if trusted.saturatingSubtract(jump.since) >= grace {
                // A second jump during the grace period gets a grace period of its own.
                let accepted = offset.magnitude < jump.offset.magnitude ? offset : jump.offset
                for index in entries.indices { entries[index].ended = entries[index].ended?.saturatingAdd(accepted) }
                (time, self.jump) = (trusted.saturatingAdd(accepted), nil)
                return
            }
        } else {
            jump = Jump(since: trusted, offset: offset)
        }
        if trusted.saturatingSubtract(time).magnitude >= Self.saveInterval { time = trusted }
    }

    /// Ends the grace period of all past changes.
    public mutating func confirm(at wall: Timestamp) {
        entries.removeAll { $0.ended != nil }
        (time, jump) = (wall, nil)
    }
}
