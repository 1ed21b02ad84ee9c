import LogCatalog
import LogModel
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog

/// Brings the catalog of a data directory to where `catalog.store` says, and back. No server may run meanwhile.
public struct CatalogMove {
    private let config: Config
    private let clock = WallClock.system

    private var file: String { config.storage.directory + "/catalog.sqlite" }

    /// - Parameter config: what the server has when its catalog is shared.
    public init(_ config: Config) {
        self.config = config
    }

    /// - Returns: what was done, in a sentence.
    /// - Throws: ``StorageError``; nothing has changed but that segments may be in the bucket already, and it can be run again.
    public func move() throws(StorageError) -> String {
        let disk = SystemDisk()
        guard ((try? disk.list(config.storage.directory)) ?? []).contains("catalog.sqlite") else {
            throw StorageError(.cannotOpen, "\(config.storage.directory) has no catalog to move: check --data")
        }
        let local = DiskStore(disk: disk, root: config.storage.directory)
        do {
            guard !config.catalog.store.isEmpty else {
                throw StorageError(.cannotOpen, "`catalog.store` is not set: set it to the new catalog location")
            }
            let (target, bucket) = (try SharedStore(config, clock: clock), try config.uncachedSegmentStore())
            let isLocal = try segmentsAreLocal(local)
            let id = try claimableID(target, isLocal: isLocal)
            try target.probe()
            // What is in the log becomes segments, too.
            var options = config.storageOptions
            options.background = false
            if isLocal { options.orphanGrace = 0 }
            try LogStore.open(
                directory: config.storage.directory, objects: isLocal ? nil : bucket, options: options, clock: clock, report: { _ in }
            ).close()
            var state = try SQLiteCatalog.read(path: file)
            state.lifecycle.storeID = id
            // Until the catalog has moved, the prefix belongs to this directory and rejects nodes of the cluster.
            try StoreOwner(store: id, catalog: StoreOwner.localCatalog, segments: isLocal ? "" : config.storage.store)
                .write(directory: config.storage.directory)
            _ = try StoreOwner(store: id, catalog: StoreOwner.localCatalog).claim(prefix: target.prefix)
            if isLocal {
                for name in Set(state.segments.map(\.objectName)).subtracting(try bucket.list("segments/")).sorted() {
                    try local.open(name).copy(to: bucket.write(name))
                }
            }
            try JournalCatalog.found(
                target.journal, target.prefix, clock: clock, with: JournalState(state, rules: try SQLiteCatalog.readRules(path: file)))
            try target.record(id: id)
            try StoreOwner(store: id, catalog: target.catalogName).write(directory: config.storage.directory)
            try disk.rename(file, to: file + ".moved")
            try disk.syncDirectory(config.storage.directory)
            return "moved the catalog with \(plural(state.segments.count, "segment")) to \(config.catalog.store)"
                + (isLocal ? ", and the segments to \(config.storage.store); you can delete \(config.storage.directory)/segments" : "")
        } catch { throw Self.failure(error) }
    }

    private func segmentsAreLocal(_ local: any ObjectStore) throws -> Bool {
        if let recorded = try StoreOwner.read(directory: config.storage.directory)?.segments { return recorded.isEmpty }
        return try !local.list("segments/").isEmpty || SQLiteCatalog.read(path: file).segments.isEmpty
    }

    /// Returns the id of the store, and throws if the prefix or the table belongs to another one.
    private func claimableID(_ target: SharedStore, isLocal: Bool) throws -> Int64 {
        let (state, owner) = (try SQLiteCatalog.read(path: file), try StoreOwner.read(prefix: target.prefix))
        let id = try state.lifecycle.storeID ?? StoreOwner.read(directory: config.storage.directory)?.store ?? StoreOwner.newID()
        let reconciler = try Reconciler(target.objects, after: state)
        let isFree = try reconciler.recognizes(state) || (isLocal && reconciler.isEmpty && target.prefix.list("catalog/").isEmpty)
        guard owner.map({ $0.store == id && [StoreOwner.localCatalog, target.catalogName].contains($0.catalog) }) ?? isFree else {
            throw StorageError(.cannotOpen, "\(target.location) belongs to a different store: move into an empty prefix")
        }
        if let mark = try target.journal.storeID(), mark != id {
            throw StorageError(.cannotOpen, "\(target.catalogName) belongs to a different store: name an empty one in catalog.store")
        }
        return id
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
            if !shared.isClosed { try catalog.closeForGood() }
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
            + state.nodes.sorted { $0.key < $1.key }.map { "node \($0.key): \($0.value.about), since \($0.value.since)" }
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
