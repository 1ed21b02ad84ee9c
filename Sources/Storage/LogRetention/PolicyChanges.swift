import LogCatalog
import LogModel

extension RetentionState {
    /// Returns what this node's policy will destroy when the grace period ends.
    ///
    /// - Parameter tenants: to include even if they have no segments.
    public func pending(
        _ segments: SegmentIndex, _ shares: KeptShares, _ cluster: Membership,
        including tenants: Set<String> = [], clock: WallClock
    ) -> [PendingDestruction] {
        guard let policy, let history = updatedHistory(cluster, clock: clock) else { return [] }
        let (wall, trusted) = times(clock)
        if history.entries.count == 1 && wall == trusted { return [] }
        var published = self
        published.adopt(history.entries)
        let held = published.held(segments, shares, cluster, clock: clock)
        let current = visible(cluster, now: wall)
        let evicted =
            held.isEmpty ? [] : current.removals(segments, shares, keeping: current).evicted
        let changes = PolicyChanges(
            policy: policy, history: history, grace: grace, wall: wall, trusted: trusted,
            segments: segments, held: Dictionary(grouping: held, by: \.tenant),
            evicted: Set(evicted.map(\.id)))
        return changes.list(including: tenants)
    }

    /// Returns what all policies of the grace period keep after a delay, and what this node's does.
    public func horizons(of tenant: String, after delay: Int64, clock: WallClock) -> (
        old: RetentionHorizon, new: RetentionHorizon
    ) {
        var old = promised(clock: clock)
        old.now = old.now.saturatingAdd(delay)
        let new = RetentionView(
            policies: policy.map { [$0] } ?? [], now: clock.now().saturatingAdd(delay))
        return (old.horizon(of: tenant), new.horizon(of: tenant))
    }
}

/// Compares a policy with the others of the grace period, tenant by tenant.
private struct PolicyChanges {
    let policy: RetentionPolicy
    let history: RetentionHistory
    let grace: Int64
    let wall: Timestamp
    let trusted: Timestamp
    let segments: SegmentIndex
    /// By tenant, the segments that only the grace period keeps.
    let held: [String: [SegmentRecord]]
    /// The segments that exceed the current size limits.
    let evicted: Set<UInt64>

    func list(including tenants: Set<String>) -> [PendingDestruction] {
        var named = Set(policy.tenants.keys).union(policy.tenantSizes.tenants.keys)
        named.formUnion(policy.tenantsWithAgeRules(missingFrom: history.entries.map(\.policy)))
        let users = named.filter { !$0.isEmpty && !$0.hasPrefix("@") }
        let items = users.union(segments.tenants.keys).union(tenants).sorted().flatMap(changes)
        let unusedDefaults = changes(of: "").filter { change in
            !items.contains { ($0.kind, $0.id, $0.age) == (change.kind, change.id, change.age) }
        }
        return items + unusedDefaults
    }

    private func changes(of tenant: String) -> [PendingDestruction] {
        ageRules(of: tenant)
            + [period(of: tenant), sizeLimit(of: tenant), jump(of: tenant)].compactMap { $0 }
    }

    private func ageRules(of tenant: String) -> [PendingDestruction] {
        // Ingest rules apply neither to the audit log nor to series.
        guard RetentionPolicy.isWithinSizeLimit(tenant) else { return [] }
        let fingerprints = { RetentionView(policies: [$0], now: wall).ageRules(of: tenant) }
        return fingerprints(policy).sorted().compactMap { fingerprint in
            let without = history.entries.filter { !fingerprints($0.policy).contains(fingerprint) }
            if without.isEmpty { return nil }
            var item = PendingDestruction(
                .ageRule, tenant: tenant, id: fingerprint, takesEffect: end(of: without))
            item.limit(to: .all, in: segments)
            return item
        }
    }

    private func period(of tenant: String) -> PendingDestruction? {
        let lowered = { (entry: RetentionHistory.Entry) in
            policy.rules(of: tenant).shortestPeriod(below: entry.policy.rules(of: tenant))
        }
        guard let period = history.entries.compactMap(lowered).min() else { return nil }
        let time = firstEnd(of: history.entries.filter { lowered($0) != nil }) { later, earlier in
            later.rules(of: tenant).shortestPeriod(below: earlier.rules(of: tenant)) == nil
        }
        var item = PendingDestruction(
            .retention, tenant: tenant, id: Self.periodSetting(of: tenant), takesEffect: time)
        item.age = period
        item.limit(
            to: TimeRange(start: .min, end: (time ?? wall).saturatingSubtract(period)), in: segments
        )
        // The default periods of series and the audit log look new after each restore.
        return RetentionPolicy.isWithinSizeLimit(tenant) || item.needsAttention ? item : nil
    }

    private static func periodSetting(of tenant: String) -> String {
        if RetentionPolicy.isInternal(tenant) { return "series.retention_period" }
        return tenant == RetentionPolicy.auditTenant ? "audit.retention_period" : "retention.period"
    }

    private func sizeLimit(of tenant: String) -> PendingDestruction? {
        let ofTenant = { (policy: RetentionPolicy) in policy.tenantSizes.bytesMax(of: tenant) }
        let isOwn = !higher(ofTenant).isEmpty || policy.bytesMax == 0
        let limit: (RetentionPolicy) -> Int = isOwn ? ofTenant : { $0.bytesMax }
        let lost = held[tenant, default: []].filter { evicted.contains($0.id) }
        var keeping = higher(limit)
        guard !lost.isEmpty || (!keeping.isEmpty && (isOwn || tenant.isEmpty)) else { return nil }
        // An unchanged limit reaches lines that an earlier policy kept forever.
        if keeping.isEmpty { keeping = history.entries.filter { $0.policy != policy } }
        var item = PendingDestruction(
            .sizeLimit, tenant: tenant,
            id: isOwn ? "limits.max_stored_bytes" : "retention.size_max",
            takesEffect: firstEnd(of: keeping) { !Self.isLower(limit($0), than: limit($1)) })
        item.lines = LineEstimate(lost)
        return item
    }

    private func jump(of tenant: String) -> PendingDestruction? {
        let lost = held[tenant, default: []].filter { !evicted.contains($0.id) }
        guard trusted < wall, !lost.isEmpty, period(of: tenant) == nil else { return nil }
        let time = wallTime((history.jump?.since ?? trusted).saturatingAdd(grace))
        var item = PendingDestruction(.clockJump, tenant: tenant, id: "clock", takesEffect: time)
        item.lines = LineEstimate(lost)
        return item
    }

    private func higher(_ limit: (RetentionPolicy) -> Int) -> [RetentionHistory.Entry] {
        history.entries.filter { Self.isLower(limit(policy), than: limit($0.policy)) }
    }

    private static func isLower(_ limit: Int, than other: Int) -> Bool {
        limit > 0 && (other == 0 || limit < other)
    }

    /// Returns when the first lines go. After 90d, 30d and then 7d, that is when 90d is forgotten.
    private func firstEnd(
        of entries: [RetentionHistory.Entry],
        keepsAsMuch: (_ later: RetentionPolicy, _ earlier: RetentionPolicy) -> Bool
    ) -> Timestamp? {
        let ends = entries.compactMap { entry in
            end(of: [entry] + entries.filter { keepsAsMuch($0.policy, entry.policy) })
        }
        return ends.min()
    }

    /// Returns when all of these policies are forgotten; nil while a node uses one.
    private func end(of entries: [RetentionHistory.Entry]) -> Timestamp? {
        let ends = entries.compactMap { $0.ended?.saturatingAdd(max(grace, $0.grace)) }
        return ends.count == entries.count ? ends.max().map(wallTime) : nil
    }

    private func wallTime(_ time: Timestamp) -> Timestamp {
        time.saturatingAdd(wall.saturatingSubtract(trusted))
    }
}
