import Glibc
import LogCatalog
import LogModel
import LogStorage
import LogWAL
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// The prefix of a cluster and its shared catalog. It checks that they belong together and that the catalog is current. All calls block.
public struct SharedStore: Sendable {
    public enum Condition: Sendable {
        /// Nothing has been stored yet.
        case new
        /// The prefix has data, and nothing of its catalog is left.
        case lost
        case present(JournalCatalog)
    }

    public let location: String
    let catalogName: String
    public let objects: any ObjectStore
    let journal: any Journal
    let prefix: any NamedBytes
    let clock: WallClock

    /// - Parameter catalogName: replaces `catalog.store`.
    public init(_ config: Config, catalogName: String? = nil, clock: WallClock) throws(CatalogError) {
        var config = config
        config.catalog.store = catalogName ?? config.catalog.store
        guard let (journal, prefix) = try config.journal() else { throw CatalogError(.incompatible, "catalog.store is not set") }
        (location, self.catalogName) = (config.storage.store, config.catalog.store)
        (self.journal, self.prefix, self.clock) = (journal, prefix, clock)
        objects = try CatalogError.wrapping { try config.uncachedSegmentStore() }
    }

    /// Returns the owner of the prefix, and throws if the catalog is not that owner's.
    func verifiedOwner() throws(CatalogError) -> StoreOwner? {
        guard let owner = try StoreOwner.read(prefix: prefix), Safeguard.storeIdentity.isEnabled else { return nil }
        guard owner.catalog == catalogName else { throw owner.rejection(of: location) }
        if let id = try journal.storeID(), id != owner.store { throw mismatch }
        return owner
    }

    private var mismatch: CatalogError { .mismatch("the catalog in \(catalogName) belongs to a different store than \(location)") }

    /// The error for a prefix that the cluster has never used, or that was emptied.
    var lacksCatalog: CatalogError {
        CatalogError(
            .incompatible,
            "\(location) has no part of the catalog in \(catalogName): check storage.store; to move a cluster, see docs/how-to/move-to-s3.md"
        )
    }

    /// Reads the catalog and compares it with the bucket, without changing either.
    ///
    /// - Parameter onOwned: called as soon as the prefix is known to belong to this catalog.
    /// - Returns: also the id of the store, if it has one, and the listing that the catalog was compared with.
    public func examine(onOwned: (StoreOwner) -> Void = { _ in }) throws -> (condition: Condition, id: Int64?, listing: SegmentListing?) {
        let earlyOwner = OwnThread.Job { () throws(CatalogError) in try verifiedOwner() }
        var pointer = try journal.pointer()
        if pointer == nil {
            let result = Result { try examineWithoutCatalog() }
            // Another node may be creating or rebuilding the catalog: it writes checkpoint 0, and then the pointer.
            if case .failure = result, try prefix.list("catalog/checkpoints/").count == 1 {
                for _ in 0..<20 where try journal.pointer() == nil { usleep(100_000) }
            }
            pointer = try journal.pointer()
            if pointer == nil { return try result.map { ($0.condition, $0.id, nil) }.get() }
        }
        // An owner is written before the pointer, but may have been read before either.
        let owner = try earlyOwner.wait() ?? verifiedOwner()
        owner.map(onOwned)
        if owner == nil, try prefix.list("catalog/checkpoints/").isEmpty { throw lacksCatalog }
        let catalog = try JournalCatalog.open(journal, prefix, clock: clock, first: nil, pointer: pointer)
        if catalog.state.isClosed {
            throw CatalogError(.incompatible, "the shared catalog was exported: run `sigyn catalog move` to use it again")
        }
        let id = try catalog.state.lifecycle.storeID ?? journal.storeID()
        if let owner, let id, owner.store != id { throw mismatch }
        if owner == nil && Safeguard.storeIdentity.isEnabled {
            let state = try catalog.load()
            if try !state.segments.isEmpty && !Reconciler(objects, after: state).recognizes(state) {
                throw CatalogError.mismatch("none of the \(state.segments.count) segments that \(catalogName) names is in \(location)")
            }
        }
        return (.present(catalog), owner?.store ?? id, Safeguard.rollbackDetection.isEnabled ? try verifyCurrent(catalog) : nil)
    }

    private func examineWithoutCatalog() throws -> (condition: Condition, id: Int64?) {
        if try prefix.holdsBackups() { throw CatalogError.isBackup(location) }
        let hasData = try !ClusterSurvey(objects, after: CatalogState()).isEmpty
        let (hasCheckpoints, hasEntries) = (try !prefix.list("catalog/checkpoints/").isEmpty, try !journal.numbers().isEmpty)
        // Read last: a node that is starting writes it before anything else.
        let owner = try verifiedOwner()
        if !hasCheckpoints && !hasEntries {
            if hasData && owner == nil && Safeguard.storeIdentity.isEnabled {
                throw CatalogError.otherStore("\(location) holds data of a different store")
            }
            return (hasData ? .lost : .new, owner?.store)
        }
        // A first start marks the table, writes a checkpoint and then the pointer, and may be interrupted in between.
        if let owner, !hasData, !hasEntries, try catalogName == "s3" || journal.storeID() != nil { return (.new, owner.store) }
        throw CatalogError.needsRebuild(
            "the shared catalog has lost its pointer: \(catalogName) was emptied, unless catalog.store names the wrong one")
    }

    /// Running nodes change the bucket while it is listed, so only evidence that persists counts.
    func verifyCurrent(_ catalog: JournalCatalog) throws -> SegmentListing {
        let highest = OwnThread.Job { () throws(CatalogError) in try catalog.highestNumber() }
        var evidence: String?
        for _ in 0..<3 {
            let survey = Result { try ClusterSurvey(objects, after: catalog.state.catalog(of: 0), skipsFlushedWALs: true) }
            let (last, known) = (try highest.wait(), try catalog.load())
            try catalog.verifyComplete(through: last)
            evidence = try CatalogError.wrapping { try survey.get().rollback(of: known) }
            if evidence == nil { return try survey.get().reconciler.listing }
        }
        throw CatalogError.needsRebuild("the shared catalog is older than the bucket: \(evidence ?? "")")
    }

    /// Throws if the data directory belongs to a single node.
    public func verifyNoLocalCatalog(_ config: Config) throws(CatalogError) {
        guard SystemDisk().exists(config.storage.directory + "/catalog.sqlite") else { return }
        throw StoreMove(config, clock: clock, report: { _ in }).rejectionOfLocalCatalog(by: self)
    }

    /// Throws if the data directory has a WAL of another store than `id`.
    ///
    /// - Returns: the number of its first WAL file.
    public func verifiedWAL(in directory: String, id: Int64?) throws(CatalogError) -> UInt64? {
        let first = try CatalogError.wrapping { try LogFolder.firstFile(in: directory) }
        if first != nil, let local = try StoreOwner.read(directory: directory), local.store != id {
            throw .mismatch("\(directory) has unflushed lines of a different store than \(location)")
        }
        return first
    }

    /// Returns the catalog for a command, which never creates one.
    func existingCatalog() throws -> JournalCatalog {
        switch try examine().condition {
        case .present(let catalog): return catalog
        case .new: throw CatalogError(.incompatible, "there is no store at \(location) yet")
        case .lost: throw CatalogError.needsRebuild("the shared catalog of \(location) is missing")
        }
    }

    /// Throws unless the bucket enforces conditional writes, on which fencing and the journal depend.
    @Sendable public func probe() throws(CatalogError) {
        guard Safeguard.conditionProbe.isEnabled, let problem = try ConditionProbe.problem(of: prefix, needsIfMatch: catalogName == "s3")
        else { return }
        throw CatalogError(.incompatible, "\(problem), which a cluster needs: upgrade the object store, or run a single node")
    }

    /// Claims an unowned prefix.
    ///
    /// - Parameter known: its owner, if that has just been read.
    /// - Returns: the id of the store.
    func claim(id: Int64?, by known: StoreOwner? = nil) throws(CatalogError) -> Int64 {
        let owner =
            if let known { known } else { try StoreOwner(store: id ?? StoreOwner.newID(), catalog: catalogName).claim(prefix: prefix) }
        if owner.catalog != catalogName && Safeguard.storeIdentity.isEnabled { throw owner.rejection(of: location) }
        if try journal.storeID() == nil { try journal.setStoreID(owner.store) }
        return owner.store
    }

    /// Makes this catalog the owner of the prefix, whatever was before.
    func record(id: Int64) throws(CatalogError) {
        try journal.setStoreID(id)
        try StoreOwner(store: id, catalog: catalogName).write(prefix: prefix)
    }
}
