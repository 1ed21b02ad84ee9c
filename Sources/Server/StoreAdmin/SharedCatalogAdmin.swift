import LogCatalog
import LogModel
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog

/// `sigyn catalog show`, `forget` and `export`. All calls block.
public struct SharedCatalogAdmin {
    private let config: Config
    private let clock = WallClock.system

    private var file: String { config.storage.directory + "/catalog.sqlite" }

    /// - Parameter config: what the server has when its catalog is shared.
    public init(_ config: Config) {
        self.config = config
    }

    /// - Returns: what was done, in a sentence.
    public func export() throws(StorageError) -> String {
        let disk = SystemDisk()
        let part = file + ".part"
        do {
            guard !config.catalog.store.isEmpty else {
                throw StorageError(.cannotOpen, "`catalog.store` is not set: the catalog is already in the data directory")
            }
            try disk.makeDirectory(config.storage.directory)
            if try disk.list(config.storage.directory).contains("catalog.sqlite") {
                throw StorageError(.cannotOpen, "\(config.storage.directory) already has a catalog: export into an empty data directory")
            }
            let store = try SharedStore(config, clock: clock)
            var catalog = try JournalCatalog.open(store.journal, store.prefix, clock: clock, first: nil)
            // An export that was interrupted has closed it already.
            if !catalog.state.isClosed || !disk.exists(part) { catalog = try store.existingCatalog() }
            let shared = catalog.state
            if let (_, node) = shared.nodes.min(by: { $0.key < $1.key }) {
                throw StorageError(
                    .cannotOpen,
                    "the shared catalog is in use by \(node.about): stop it first. If it was killed, start a server with this configuration, which "
                        + "recovers its WAL, and stop that one after 30 seconds")
            }
            let state = shared.catalog(of: 0)
            let id = try StoreOwner.read(prefix: store.prefix)?.store ?? state.lifecycle.storeID ?? StoreOwner.newID()
            var change = CatalogChange(copying: state)
            (change.reservingSegments, change.lifecycle.storeID) = (state.nextNode * OtherServer.segmentsMax, id)
            for name in try disk.list(config.storage.directory) where name.hasPrefix("catalog.sqlite.part") {
                try disk.remove(config.storage.directory + "/" + name)
            }
            let copy = try SQLiteCatalog(path: part)
            try copy.commit(change).get()
            try copy.commit(RuleChange(copying: shared.rules)).get()
            copy.close()
            if !shared.isClosed {
                try catalog.upgradeIfPossible(storeID: id)
                try catalog.closeForGood()
            }
            try SingleNodeStore(config).record(id: id)
            try disk.rename(part, to: file)
            try disk.syncDirectory(config.storage.directory)
            return
                "exported the catalog with \(plural(state.segments.count, "segment")) to \(config.storage.directory): start the server without `catalog.store`"
        } catch { throw Self.failure(error) }
    }

    /// - Returns: what the catalog has, line by line.
    public func show() throws(StorageError) -> [String] {
        let state = try opened().state
        return ["\(plural(state.segmentCount, "segment")), journal entry \(state.number)" + (state.isClosed ? ", exported" : "")]
            + state.nodes.sorted { $0.key < $1.key }.map {
                "node \($0.key): \($0.value.about) format=\($0.value.abilities.format), since \($0.value.since)"
            }
    }

    public func forget(_ node: UInt64) throws(StorageError) {
        let catalog = try opened()
        if let known = catalog.state.nodes[node], !known.keepsLog {
            throw StorageError(
                .cannotOpen,
                "the WAL of node \(node) is in the bucket, so nothing is lost: any running node recovers it automatically"
            )
        }
        do throws(CatalogError) { try catalog.forget(node) } catch { throw StorageError(.unavailable, error.message) }
        do throws(CatalogError) { try SharedStore(config, clock: clock).markDiskWALsEnded([node]) } catch {
            throw StorageError(.unavailable, "node \(node) is forgotten, but a rebuild may list it again: \(error.message)")
        }
    }

    private func opened() throws(StorageError) -> JournalCatalog {
        do {
            guard let (journal, bytes) = try config.journal() else {
                throw StorageError(
                    .cannotOpen, "`catalog.store` is not set: the catalog is in the data directory; use `sigyn inspect catalog`")
            }
            return try JournalCatalog.open(journal, bytes, clock: clock, first: nil)
        } catch { throw Self.failure(error) }
    }

    private static func failure(_ error: any Error) -> StorageError {
        error as? StorageError ?? StorageError(.unavailable, "\(error)")
    }
}
