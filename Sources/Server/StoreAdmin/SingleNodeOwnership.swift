import LogCatalog
import LogModel
import Logging
import ServerConfig
import SharedCatalog

/// Claims the store for a running single node, and notices when another process takes it. All calls block.
public final class SingleNodeOwnership: Sendable {
    private struct State {
        /// The catalog as it was found at startup.
        var catalog: CatalogState?
        var id: Int64 = 0
        var isVerified = false
        var isClaimed = false
        /// Reported once instead of waiting for an unavailable bucket twice during startup.
        var startupFailure: CatalogError?
    }

    private let store: SingleNodeStore
    private let log: Logger
    private let run = StoreOwner.newID()
    private let state = Monitor(State())

    public init(_ config: Config, log: Logger) throws(CatalogError) { (store, self.log) = (try SingleNodeStore(config), log) }

    /// Opens the catalog, unless the directory and the bucket belong to different stores. If the bucket is unavailable, the node starts and
    /// ``check()`` completes the claim.
    public func openCatalog() throws(CatalogError) -> any Catalog {
        let found = try SingleNodeStore.readCatalog(in: store.directory)
        var id = try store.localID(found)
        var failure: CatalogError?
        do throws(CatalogError) { id = try CatalogError.wrapping { try store.verify(found, id: id) } } catch {
            if error.kind != .unavailable { throw error }
            failure = error
        }
        let catalog = try SQLiteCatalog(directory: store.directory)
        var change = CatalogChange()
        let storeID = id ?? StoreOwner.newID()
        change.lifecycle.storeID = storeID
        if found?.lifecycle.storeID == nil { try catalog.commit(change).get() }
        state.withLock { [failure] in $0 = State(catalog: found, id: storeID, isVerified: failure == nil, startupFailure: failure) }
        return catalog
    }

    /// Throws unless the store belongs to this process.
    public func check() throws(CatalogError) {
        try state.withLock { (state) throws(CatalogError) in
            if let failure = state.startupFailure.take() { throw failure }
            if !state.isClaimed {
                try claim(state)
                (state.isClaimed, state.catalog) = (true, nil)
            }
            guard let prefix = store.prefix, Safeguard.storeIdentity.isEnabled else { return }
            let ours = StoreOwner(store: state.id, catalog: StoreOwner.localCatalog, run: run)
            let owner = if let owner = try StoreOwner.read(prefix: prefix) { owner } else { try ours.claim(prefix: prefix) }
            guard owner == ours else {
                throw CatalogError(
                    .incompatible,
                    "another server has taken \(store.location), such as a copy of this data directory: stop it, then restart this one")
            }
        }
    }

    private func claim(_ state: State) throws(CatalogError) {
        if !state.isVerified { _ = try CatalogError.wrapping { try store.verify(state.catalog, id: state.id) } }
        if let prefix = store.prefix {
            let owner = try StoreOwner(store: state.id, catalog: StoreOwner.localCatalog, run: run).claim(prefix: prefix)
            if owner.store != state.id && Safeguard.storeIdentity.isEnabled {
                throw .mismatch("\(store.location) belongs to a different store than \(store.directory)")
            }
            if let problem = try ConditionProbe.problem(of: prefix, needsIfMatch: false) {
                log.warning("a second server on this prefix could overwrite segments", metadata: ["reason": "\(problem)"])
            }
        }
        try store.record(id: state.id, run: run)
    }
}
