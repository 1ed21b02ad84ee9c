import LogModel
import LogStorage

extension DeleteRequests {
    /// Flushes this node; blocks. Afterwards every entry of a due request that it has acknowledged, or ever will, is in a segment.
    public func flush() throws(StorageError) {
        try store.cluster.readCatalog()
        let tenants = tenantsWithWork()
        if !tenants.isEmpty { try pushes.waitForCurrent() }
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
