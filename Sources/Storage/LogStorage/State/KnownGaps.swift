import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogWAL

/// What a snapshot is known to lack. A query that touches a gap fails or carries a warning.
public struct KnownGaps: Sendable {
    private var warnings: [(time: TimeRange, text: String)] = []
    private var failures: [(extent: Extent, text: String)] = []

    /// False if a cached result would bypass a gap. The time that retention hides is only excluded, by ``warnedTimes``.
    private(set) var isCacheable = true

    var warnedTimes: [TimeRange] { warnings.map(\.time) }

    init() {}

    init(_ state: StoreState, tenant: String, peers: PeerRows = PeerRows(), lacking: String?, clock: WallClock) {
        if let lacking { warnings.append((.all, lacking)) }
        guard Safeguard.gapReporting.isEnabled else { return }
        if state.segments.unidentified == nil {
            warnings.append((.all, "the store has not been compared with the catalog since startup, so lines may be missing"))
        }
        if let name = state.segments.unidentified?.min().map(SegmentRecord.objectName) {
            warnings.append((.all, StorageError.corruptSegment(name, " is corrupt, so lines may be missing").message))
        }
        let damaged = state.segments.lifecycle.damagedWAL.values.sorted { $0.name < $1.name }
        if let first = damaged.first { warnings.append((.all, first.message)) }
        for record in state.segments.undecided where record.tenant == tenant {
            warnings.append((record.time, "\(record.objectName) is left out because it may hold erased lines: see `sigyn doctor`"))
        }
        isCacheable = warnings.isEmpty
        // Released versions respond after damage to a local WAL, so that stays a warning.
        for damage in damaged where BucketLog.parse(damage.name) != nil {
            if let extent = damage.extent, extent.tenant == tenant { failures.append((extent, damage.message)) }
        }
        if let end = state.retention.heldBefore(tenant: tenant, state.cluster, clock: clock) {
            let unflushed = (peers.logs.values.map(\.head) + state.wal.heads.compactMap { $0.tenants[tenant] }).compactMap {
                $0.streams.lazy.map(\.first).min()
            }
            if let oldest = (state.segments.days(of: tenant).prefix(1).map(\.first) + unflushed).min(), oldest < end {
                let text =
                    "lines before \(RFC3339.text(end)) are hidden by a recent retention change or clock jump: see `sigyn retention status`"
                warnings.append((TimeRange(start: oldest, end: end), text))
            }
        }
    }

    public func warnings(in time: TimeRange) -> [String] {
        warnings.filter { $0.time.start < time.end && time.start < $0.time.end }.map(\.text)
    }

    public func check(_ time: TimeRange) throws(StorageError) {
        for (extent, text) in failures where time.overlaps(first: extent.first, last: extent.last) { throw StorageError(.corrupt, text) }
    }
}

extension LogStore {
    /// Returns the warnings that a query of this time range carries.
    public func warnings(tenant: String, in time: TimeRange, peers: PeerRows = PeerRows(), lacking: String?) -> [String] {
        state.withLock { KnownGaps($0, tenant: tenant, peers: peers, lacking: lacking, clock: clock) }.warnings(in: time)
    }
}
