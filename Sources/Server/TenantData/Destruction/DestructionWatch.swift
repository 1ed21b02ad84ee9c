import IngestRules
import LogModel
import LogRetention
import LogStorage
import Logging
import LokiAPI
import ServerConfig
import ServerSupport

/// Keeps this node's list of pending destruction current, for self-alerts, metrics and its route.
public final class DestructionWatch: Sendable {
    private struct State {
        /// The last valid ones.
        var overrides: Overrides?
        var areOverridesNew = false
        /// The rules that have lost their `after` since the start.
        var ageless: [PendingDestruction] = []
        var alerting: [PendingDestruction]?
        /// Of the count in progress.
        var budget: Budget?
    }

    private static let second = Int64.nanosecondsPerSecond
    /// A count ends after the block that passes this time, and is interrupted at twice the time.
    private static let countTime = 2 * second

    private let store: LogStore
    private let pool: MemoryPool
    private let clock: WallClock
    private let log: Logger
    /// Nil if there can be several tenants.
    private let onlyTenants: Set<String>?
    private let state = Monitor(State())
    private let task = PeriodicTask(stopTimeout: countTime)
    /// Locked during a whole refresh.
    private let estimates = Monitor(EstimateCache())

    public init(_ config: Config, store: LogStore, pool: MemoryPool, clock: WallClock, log: Logger)
    {
        self.store = store
        self.pool = pool
        self.clock = clock
        self.log = log
        onlyTenants = config.authEnabled ? nil : [TenantHeader.withoutAuthentication]
    }

    /// The items that raise a self-alert; nil before the first refresh.
    public var alerting: [PendingDestruction]? { state.withLock { $0.alerting } }

    /// Takes new overrides, before the store gets their retention policy.
    public func follow(_ overrides: Overrides) {
        if overrides.hasMonthMistakes { store.retention.requireGracePeriod() }
        let old = state.withLock { $0.overrides }
        if overrides.isOutdated && old != nil { return }
        var ageless: [PendingDestruction] = []
        for new in overrides.newRules(since: old ?? overrides, of: onlyTenants) {
            let kind = new.rule.action.kind
            log.info(
                "an ingest rule now applies to new lines",
                metadata: [
                    "tenant": "\(new.tenant)", "rule": "\(new.rule.name)",
                    "action": "\(kind.rawValue)",
                ])
            guard new.hasLostAge, !new.rule.isStored else { continue }
            var item = PendingDestruction(
                .ingestRule, tenant: new.tenant, id: new.rule.name, takesEffect: clock.now())
            item.ruleNames = [new.rule.name]
            item.onlyMasks = kind == .redact
            ageless.append(item)
        }
        state.withLock { state in
            state.overrides = overrides
            state.areOverridesNew = true
            state.ageless.removeAll { !overrides.hasRuleAtIngestion(named: $0.id, of: $0.tenant) }
            state.ageless += ageless
        }
    }

    /// Returns the current list, the earliest first. Blocks for a few seconds at most to count.
    @discardableResult
    public func refresh(_ requests: DeleteRequests) -> [PendingDestruction] {
        estimates.withLock { estimates in
            if state.withLock({ exchange(&$0.areOverridesNew, with: false) }) {
                estimates.expireAll()
            }
            let items = estimates.refining(list(requests), clock: clock) { count($0, requests) }
            announce(items.filter(Self.alerts))
            return items.sorted { $0.takesEffect ?? .max < $1.takesEffect ?? .max }
        }
    }

    private func list(_ requests: DeleteRequests) -> [PendingDestruction] {
        let now = clock.now()
        let segments = store.cluster.segments
        let items =
            PendingDestruction.requests(
                requests.records, in: segments, cancelPeriod: requests.cancelPeriod)
            + store.retention.pending(including: onlyTenants ?? [])
        let (overrides, ageless) = state.withLock { ($0.overrides, $0.ageless) }
        let recent = ageless.filter {
            now.saturatingSubtract($0.takesEffect ?? now) < UTCDay.nanoseconds
        }
        let applied = (overrides?.storedRules ?? []).map { tenant, name in
            var item = PendingDestruction(.ingestRule, tenant: tenant, id: name, takesEffect: now)
            item.ruleNames = [name]
            item.isStored = true
            // Its author has seen a preview, so it raises no alert.
            item.isDue = true
            return item
        }
        return items.map { overrides?.completing($0, in: segments, now: now) ?? $0 } + recent
            + applied
    }

    private func count(_ item: PendingDestruction, _ requests: DeleteRequests) -> LineEstimate? {
        let budget = Budget(pool: pool, timeout: 2 * Self.countTime, tenant: item.tenant)
        state.withLock { $0.budget = budget }
        defer { state.withLock { $0.budget = nil } }
        if task.isStopping { return nil }
        let count = DestructionCount(
            item: item, requests: requests, deadline: .now + .nanoseconds(Self.countTime))
        do {
            return try Budget.$current.withValue(budget) { try count.run() }
        } catch {
            // The error may quote a filter.
            log.debug(
                "cannot count lines, using an upper bound", metadata: ["of": "\(item.subject)"])
            return nil
        }
    }

    /// Nothing without a time is destroyed, and nodes also disagree while a period is being raised.
    private static func alerts(_ item: PendingDestruction) -> Bool {
        item.needsAttention && !item.isDue && (item.takesEffect != nil || item.unitWarning != nil)
    }

    /// Logs only rules: requests are in the audit log, and the store logs what retention holds.
    private func announce(_ items: [PendingDestruction]) {
        let before = state.withLock { exchange(&$0.alerting, with: items) } ?? []
        let known = Set(before.map(\.key))
        for item in items where !item.ruleNames.isEmpty && !known.contains(item.key) {
            log.warning(
                "ingest rules will destroy lines",
                metadata: ["effect": "\(item.effect)", "remedy": "\(item.remedy)"])
        }
    }

    public func start(_ requests: DeleteRequests) -> PeriodicTask {
        task.start(after: 0) { [self] in
            let start = clock.monotonic()
            refresh(requests)
            // Even without counts, the list of a large catalog takes time.
            return Self.second + min(20 * (clock.monotonic() - start), 9 * Self.second)
        } interrupt: { [state] in
            state.withLock { $0.budget?.setTimeout(1) }
        }
    }

    public func write(to page: inout MetricsPage) {
        let items = alerting ?? []
        let waiting = items.count(where: \.kind.waitsForGracePeriod)
        page.gauge(
            "sigyn_retention_pending_changes",
            "Changed periods, size limits and age rules that will destroy lines, one per tenant.",
            Double(waiting))
        page.gauge(
            "sigyn_destruction_pending",
            "Requests in their cancel period that match lines, and rules that have lost their age.",
            Double(items.count - waiting))
    }
}
