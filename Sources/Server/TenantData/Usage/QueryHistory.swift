import Documents
import LogModel
import LogScan
import Synchronization

/// Remembers which streams were queried and when, as the selectors of the queries. ``UsageKeeper`` shares it through the catalog.
public final class QueryHistory: Sendable {
    private struct State {
        var tenants: [String: QueriedSelectors] = [:]
        /// The first start of a release that keeps the history.
        var since: Timestamp
        var isSinceStored = false
        /// The tenants whose row in the catalog may be out of date.
        var changed = Set<String>()
    }

    /// Older uses are forgotten.
    public static let daysKept = 90
    /// A repeated use is stored only so much later, or every rule evaluation would change the catalog.
    private static let resolution: Int64 = 600 * .nanosecondsPerSecond
    /// Operators with the values that make them match any value.
    private static let anyValue: Set = ["=~.+", "=~.*", "!="]

    private let state: Mutex<State>

    public init(now: Timestamp) { state = Mutex(State(since: now)) }

    /// The time from which all queries are known.
    public func trackedSince(now: Timestamp) -> Timestamp { max(state.withLock { $0.since }, Self.oldest(now)) }

    private static func oldest(_ now: Timestamp) -> Timestamp { now.saturatingSubtract(Int64(daysKept) * UTCDay.nanoseconds) }

    func note(_ demand: RowDemand, of tenant: String, at now: Timestamp) {
        state.withLock { state in
            for selection in demand.selections where !Self.isOverview(selection) {
                let previous = state.tenants[tenant, default: QueriedSelectors()].note(selection.matchers, at: now)
                if previous.map({ $0 / Self.resolution }) != now / Self.resolution { state.changed.insert(tenant) }
            }
        }
    }

    /// Whether it asks for all streams without a line filter, as the start page of a UI does. That says nothing about any one of them.
    private static func isOverview(_ selection: RowDemand.Selection) -> Bool {
        selection.conditions.isEmpty && selection.matchers.allSatisfy { anyValue.contains($0.operation.rawValue + $0.value) }
    }

    func selectors(of tenant: String) -> QueriedSelectors { state.withLock { $0.tenants[tenant] } ?? QueriedSelectors() }

    /// Whether ``merge(_:now:)`` may have something to store.
    func needsSaving(hasData: Bool) -> Bool { state.withLock { !$0.changed.isEmpty || hasData && !$0.isSinceStored } }

    /// Takes what the catalog has, and returns the rows to write and to remove.
    ///
    /// Two nodes may overwrite each other's row. So a tenant counts as changed until a later call finds the row complete.
    func merge(
        _ rows: [DocumentKey: QueriedDocument?], now: Timestamp
    ) -> (updates: [DocumentKey: QueriedDocument], removed: [DocumentKey]) {
        var stored: [String: QueriedSelectors] = [:]
        var storedSince: Timestamp?
        for (key, row) in rows {
            switch row {
            case .selectors(let selectors): stored[key.tenant] = selectors
            case .since(let time): storedSince = time
            case nil:
                // Queries are lost, so the history restarts.
                state.withLock { $0.since = now }
                return ([QueriedDocument.sinceKey: .since(now)], [key])
            }
        }
        var updates: [DocumentKey: QueriedDocument] = [:]
        var removed: [DocumentKey] = []
        for tenant in Set(stored.keys).union(state.withLock { $0.tenants.keys }) {
            guard let merged = merge(stored[tenant] ?? QueriedSelectors(), of: tenant, now: now) else { continue }
            let key = DocumentKey(tenant, "")
            if merged.times.isEmpty { removed.append(key) } else { updates[key] = .selectors(merged) }
        }
        state.withLock { state in
            state.since = storedSince ?? state.since
            state.isSinceStored = storedSince != nil
            if storedSince == nil { updates[QueriedDocument.sinceKey] = .since(state.since) }
        }
        return (updates, removed)
    }

    /// Returns the tenant's selectors if the stored ones are out of date.
    private func merge(_ stored: QueriedSelectors, of tenant: String, now: Timestamp) -> QueriedSelectors? {
        state.withLock { state in
            var merged = state.tenants.removeValue(forKey: tenant) ?? QueriedSelectors()
            for (selector, time) in stored.times { merged.note(selector, at: time) }
            merged.forget(before: Self.oldest(now))
            if !merged.times.isEmpty { state.tenants[tenant] = merged }
            let isCurrent = merged.times.mapValues { $0 / Self.resolution } == stored.times.mapValues { $0 / Self.resolution }
            if isCurrent { state.changed.remove(tenant) } else { state.changed.insert(tenant) }
            return isCurrent ? nil : merged
        }
    }
}
