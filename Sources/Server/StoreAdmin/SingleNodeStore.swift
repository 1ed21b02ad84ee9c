import LogCatalog
import LogModel
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// The data directory of a single node and the place of its segments. It checks that they belong together, and changes nothing.
public struct SingleNodeStore: Sendable {
    let config: Config
    let directory: String
    /// `storage.store`; empty if segments are in the directory.
    public let location: String
    public let objects: any ObjectStore
    /// Nil if segments are in the directory.
    public let prefix: (any NamedBytes)?

    public var catalogPath: String { directory + "/catalog.sqlite" }
    var place: String { location.isEmpty ? directory : location }

    public init(_ config: Config) throws(CatalogError) {
        (self.config, directory, location) = (config, config.storage.directory, config.storage.store)
        objects = try CatalogError.wrapping { try config.uncachedSegmentStore() }
        prefix = location.isEmpty ? nil : try config.prefixBytes()
    }

    /// Checks the data directory alone.
    ///
    /// - Returns: the id of its store, if it has one.
    func localID(_ catalog: CatalogState?) throws(CatalogError) -> Int64? {
        let (owner, id) = (try StoreOwner.read(directory: directory), catalog?.lifecycle.storeID)
        guard Safeguard.storeIdentity.isEnabled else { return id ?? owner?.store }
        if BackupRepository.isAt(directory: directory) { throw .isBackup(directory) }
        if catalog != nil { try verifyPlaceOfPassiveCopy() }
        guard let owner else { return id }
        if owner.catalog != StoreOwner.localCatalog && catalog == nil { throw .clusterDirectory(directory, catalog: owner.catalog) }
        if let id, id != owner.store { throw .otherStore("\(catalogPath) belongs to a different store than its directory") }
        return owner.store
    }

    /// Returns the place where the data directory last had its segments; nil if that is the configured one. Without a record, it may have
    /// them itself.
    func previousPlace() throws -> SingleNodeStore? {
        var previous = config
        previous.storage.store = try StoreOwner.read(directory: directory)?.segments ?? ""
        let places = try [previous.storage.store, location].map { try $0.isEmpty ? nil : S3Location(parsing: $0) }
        return try places[0] == places[1] ? nil : SingleNodeStore(previous)
    }

    /// Throws if a move or a restore into the prefix is unfinished, or if using it would leave segments behind.
    func verifyComplete(_ catalog: CatalogState?, id: Int64?, owner: StoreOwner?) throws {
        if let owner, owner.isUnfinished, owner.store == id { throw owner.rejection(of: location) }
        if let stranded = try StrandedSegments(by: self, catalog: catalog, id: id) { throw try stranded.rejection() }
        if let owner, owner.isUnfinished { throw owner.rejection(of: location) }
    }

    /// Returns the error for a catalog whose segments are in an unknown place.
    func lacksSegments(of catalog: CatalogState) -> CatalogError {
        .mismatch("none of the \(catalog.segments.count) segments that \(catalogPath) names is in \(place)")
    }

    /// Checks that the segments belong to the data directory.
    ///
    /// - Parameter id: the result of ``localID(_:)``.
    /// - Returns: the id of the store, if it has one.
    func verify(_ catalog: CatalogState?, id: Int64?) throws -> Int64? {
        guard Safeguard.storeIdentity.isEnabled else { return id }
        let recognizes = { try catalog.map { try Reconciler(objects, after: $0).recognizes($0) } ?? false }
        let owner = try prefix.flatMap { try StoreOwner.read(prefix: $0) }
        try verifyComplete(catalog, id: id, owner: owner)
        if let owner {
            guard owner.catalog == StoreOwner.localCatalog else { throw owner.rejection(of: location) }
            // A copy or backup from an earlier release has no id.
            guard try id == owner.store || (id == nil && recognizes()) else {
                let problem = "\(location) belongs to a different store than \(directory)"
                throw catalog?.segments.isEmpty == false ? CatalogError.mismatch(problem) : CatalogError.otherStore(problem)
            }
            return owner.store
        }
        if try prefix?.holdsBackups() == true { throw CatalogError.isBackup(location) }
        let recorded = try StoreOwner.read(directory: directory)?.segments
        if try recorded == location || recognizes() { return id }
        let names = try objects.list("segments/")
        if let catalog, !catalog.segments.isEmpty {
            // Local files of these names are the directory's own, although they are corrupt.
            if prefix == nil && recorded == nil && !names.isEmpty { return id }
            throw lacksSegments(of: catalog)
        }
        guard let prefix else { return id }
        // An earlier release may have been killed during its first flush.
        let isUsed = !names.isEmpty && catalog?.format != .initial
        if try isUsed || !prefix.list("catalog/").isEmpty { throw CatalogError.otherStore("\(location) holds data of a different store") }
        return id
    }

    /// Reads the catalog, and checks that the segments belong to it. Returns nil if there is no catalog.
    public func verifiedCatalog() throws -> CatalogState? {
        let catalog = try Self.readCatalog(in: directory)
        _ = try verify(catalog, id: localID(catalog))
        return catalog
    }

    /// Reads the catalog, with space from the reserve if the disk is full: SQLite needs some even to read.
    static func readCatalog(in directory: String) throws(CatalogError) -> CatalogState? {
        do throws(CatalogError) { return try SQLiteCatalog.readIfPresent(path: directory + "/catalog.sqlite") } catch {
            guard error.kind == .unavailable, Safeguard.spaceReserve.isEnabled, SystemDisk().exists(directory + "/reserve") else {
                throw error
            }
        }
        SpaceReserve(directory: directory).adjust()
        return try SQLiteCatalog.readIfPresent(path: directory + "/catalog.sqlite")
    }

    /// Throws if the store has a flush that the catalog lacks, although its WAL is deleted.
    func verifyCurrent(_ catalog: CatalogState) throws {
        var found = try Reconciler(objects, after: catalog).reconcile(catalog, .settled(below: .max), now: 0)
        try found.planRestart(of: catalog, directory: directory)
        // A running server may have committed it meanwhile.
        guard let flushed = found.change.flushedLog, flushed > (try SQLiteCatalog.read(path: catalogPath).flushedLog) else { return }
        throw CatalogError(.corrupt, "\(catalogPath) is older than the segments: start the server, or run `sigyn catalog rebuild`")
    }

    /// Records that the directory and its segments belong to a store.
    func record(id: Int64, run: Int64 = StoreOwner.newID()) throws(CatalogError) {
        if let prefix { try StoreOwner(store: id, catalog: StoreOwner.localCatalog, run: run).write(prefix: prefix) }
        try StoreOwner(store: id, catalog: StoreOwner.localCatalog, segments: location).write(directory: directory)
    }
}
