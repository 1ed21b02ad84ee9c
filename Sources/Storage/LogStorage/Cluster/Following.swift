import LogCatalog
import LogModel
import LogSegments
import Synchronization

/// What changes in a store when other servers change the catalog.
final class Following: Sendable {
    private let state: Monitor<StoreState>
    /// Changes are taken one at a time.
    private let turn = Monitor(())
    private let catalog: CatalogWriter
    private let clock: WallClock
    private let onTakenOver: @Sendable () -> Void
    /// Told of the requests to delete lines, whenever the catalog has changed.
    let onDeletes = Mutex<(@Sendable ([DeleteRecord]) -> Void)?>(nil)

    init(catalog: CatalogWriter, onTakenOver: @escaping @Sendable () -> Void) {
        (state, clock) = (catalog.state, catalog.clock)
        self.catalog = catalog
        self.onTakenOver = onTakenOver
    }

    /// Applies what other processes have changed in the catalog.
    func follow() throws(StorageError) { try follow(always: false) { _ in } }

    /// Follows the catalog and returns all of it.
    func load() throws(StorageError) -> CatalogState {
        var result = CatalogState()
        try follow(always: true) { result = $0 }
        return result
    }

    /// Follows the catalog and returns a peer, or nil if it has ended.
    func refreshed(peer: UInt64) throws(StorageError) -> OtherServer? {
        try follow()
        return state.withLock { $0.cluster.peer(peer) }
    }

    private func follow(always: Bool, _ receive: (CatalogState) -> Void) throws(StorageError) {
        var isOver = false
        try turn.withLock { (_) throws(StorageError) in
            let (node, number) = state.withLock { ($0.cluster.node, $0.cluster.catalogNumber) }
            try catalog.follow(after: always ? nil : number) { known in
                isOver = known.node != node
                if !isOver && known.number != number { take(known) }
                receive(known)
            }
        }
        if isOver {
            onTakenOver()
            throw StorageError(.unavailable, "this node was declared dead: it restarts")
        }
    }

    private func take(_ known: CatalogState) {
        let gone = state.change { $0.follow(known, clock: clock) }
        for id in gone { catalog.cache.forget(id) }
        // Behind the segments: what a request has taken out must not show when the request is done.
        onDeletes.withLock { $0 }?(known.deletes)
    }
}
