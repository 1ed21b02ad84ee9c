import LogCatalog
import LogModel
import LogRetention
import LogSegments
import ObjectStores

/// What the retention grace period keeps and the size limit does, for `sigyn retention` and `sigyn doctor`.
public struct RetentionStatus {
    public let catalog: CatalogState
    public let now: Timestamp
    /// The changes that wait for the grace period.
    public let pending: [PendingDestruction]
    public let nodesDisagree: Bool
    public let storedBytes: Int
    /// The size limit; 0 if there is none.
    public let bytesMax: Int
    public let excess: SizeLimitExcess?
    /// Segments that the size limit cannot evict, because it is unknown whether they hold lines that are kept forever.
    public let unreadable: [SegmentRecord]
    /// The change that ends the grace period.
    public let confirmation: CatalogChange

    /// Returns the status under the policy that a server last recorded; nil if that is `policy`, or if there is none.
    public static func ofServer(
        _ catalog: CatalogState, objects: any ObjectStore, unless policy: RetentionPolicy, grace: Int64, clock: WallClock
    ) -> Self? {
        let current = catalog.lifecycle.retention.flatMap(RetentionHistory.init(text:))?.entries.filter { $0.ended == nil } ?? []
        guard let recorded = current.last, !current.contains(where: { $0.policy == policy }) else { return nil }
        return RetentionStatus(catalog, objects: objects, policy: recorded.policy, grace: grace, clock: clock)
    }

    /// - Parameter policy: the configured one, treated as that of a node starting now.
    public init(_ catalog: CatalogState, objects: any ObjectStore, policy: RetentionPolicy, grace: Int64, clock: WallClock) {
        var (state, cluster) = (RetentionState(), Membership())
        cluster.follow(catalog)
        (state.policy, state.grace, state.isNewStore) = (policy, grace, catalog.segments.isEmpty)
        state.follow(catalog.lifecycle.retention, clock: clock)
        let wall = clock.now()
        self.catalog = catalog
        now = wall
        var history = state.updatedHistory(cluster, clock: clock) ?? RetentionHistory(time: wall)
        state.follow(history.text, clock: clock)
        let shares = KeptShares { [stored = SegmentObjects(objects)] record in
            do { return try LiveSegment(record, in: stored).open(Scratch()).directory.streams.labelsAndRawBytes } catch { return nil }
        }
        pending = state.pending(catalog.segments, shares, cluster, clock: clock)
        let current = state.visible(cluster, now: wall)
        let removals = current.removals(catalog.segments, shares, keeping: current)
        (storedBytes, bytesMax, excess) = (catalog.segments.totals.storedBytes, current.bytesMax, removals.excess)
        unreadable = removals.evicted.filter { shares.share(of: $0, in: current) == .unknown }
        nodesDisagree = history.entries.count { $0.ended == nil } > 1
        history.confirm(at: wall)
        var change = CatalogChange()
        (change.lifecycle.retention, change.basedOn, change.isExternal) = (history.text, catalog.number, true)
        confirmation = change
    }
}
