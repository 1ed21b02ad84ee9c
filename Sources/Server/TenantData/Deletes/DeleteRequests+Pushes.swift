import IngestRules
import LogEngine
import LogModel
import LogStorage
import ServerSupport

/// Keeps late entries out of the store while a request is being processed, so that they can neither outlive it nor delay it for ever.
extension DeleteRequests {
    /// Stores a push without the entries that a due request covers.
    ///
    /// - Parameter isRecord: the server has made the entries, so they may use the disk's reserve.
    public func append(
        _ entries: PushedEntries, received: ReceivedPush? = nil, tenant: String, isRecord: Bool = false
    ) async throws(StorageError) {
        let ticket = pushes.begin()
        defer { pushes.end(ticket) }
        var entries = isRecord ? try coveringEnds(entries, tenant: tenant) : entries
        entries = try await afterRedactions(entries, received: received, tenant: tenant) ?? entries
        var kept = try withoutErased(entries, tenant: tenant)
        // Another node may have cancelled or processed the request.
        if kept != nil && store.cluster.node > 0 {
            try await Blocking.waitForCatalog { [store] () throws(StorageError) in try store.cluster.readCatalog() }.get()
            entries = try await afterRedactions(entries, received: received, tenant: tenant) ?? entries
            kept = try withoutErased(entries, tenant: tenant)
        }
        kept = try await afterAgeRules(kept ?? entries, tenant: tenant) ?? kept
        if isRecord { return try await store.appendRecords(kept ?? entries, tenant: tenant) }
        try await store.append(kept ?? entries, tenant: tenant)
    }

    /// Returns nil if no due request removes or masks an entry.
    func withoutErased(_ entries: PushedEntries, tenant: String) throws(StorageError) -> PushedEntries? {
        let due = due(tenant)
        let kept: PushedEntries?
        do throws(QueryError) { kept = try entries.without(due.compactMap(\.tombstone)) } catch {
            throw StorageError(.unavailable, "cannot apply a delete request: \(error.message)")
        }
        return try applying(due.compactMap { $0.redaction?.rewrite }, to: kept ?? entries, tenant: tenant) ?? kept
    }

    /// Flushes this node; blocks. Afterwards every entry of a due request that it has acknowledged, or ever will, is in a segment.
    public func flush() throws(StorageError) {
        try store.cluster.readCatalog()
        let tenants = tenantsWithWork()
        if !tenants.isEmpty || ageRules?.tenants.isEmpty == false { try pushes.waitForCurrent() }
        tenants.forEach(removeQuotations)
        try store.flushBlocking()
    }
}

/// The pushes that were compared with the delete requests, and have no response yet.
final class PushesInFlight: Sendable {
    private struct State {
        var nextTicket = 0
        var open: Set<Int> = []
    }

    private static let timeout: Int64 = 30 * .nanosecondsPerSecond

    private let state = Monitor(State())

    func begin() -> Int {
        state.withLock { state in
            state.nextTicket += 1
            state.open.insert(state.nextTicket)
            return state.nextTicket
        }
    }

    func end(_ ticket: Int) { state.change { _ = $0.open.remove(ticket) } }

    /// Blocks until the pushes that have begun have ended.
    func waitForCurrent() throws(StorageError) {
        let current = state.withLock { $0.open }
        guard state.wait(nanoseconds: Self.timeout, { current.isDisjoint(with: $0.open) ? true : nil }) != nil else {
            throw StorageError(.unavailable, "cannot flush: timed out waiting for pushes to reach the WAL")
        }
    }
}
