import LogCatalog
import LogModel
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// The data directory of a single node and the place of its segments. It checks that they belong together, and changes nothing.
public struct SingleNodeStore: Sendable {
    let directory: String
    /// `storage.store`; empty if segments are in the directory.
    public let location: String
    public let objects: any ObjectStore
    /// Nil if segments are in the directory.
    public let prefix: (any NamedBytes)?

    public var catalogPath: String { directory + "/catalog.sqlite" }
    var place: String { location.isEmpty ? directory : location }

    public init(_ config: Config) throws(CatalogError) {
        (directory, location) = (config.storage.directory, config.storage.store)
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
        guard let owner else { return id }
        if owner.catalog != StoreOwner.localCatalog && catalog == nil { throw owner.rejection(of: directory) }
        if let id, id != owner.store { throw .otherStore("\(catalogPath) belongs to a different store than its directory") }
        return owner.store
    }

    /// Checks that the segments belong to the data directory.
    ///
    /// - Parameter id: the result of ``localID(_:)``.
    /// - Returns: the id of the store, if it has one.
    func verify(_ catalog: CatalogState?, id: Int64?) throws -> Int64? {
        guard Safeguard.storeIdentity.isEnabled else { return id }
        let recognizes = { try catalog.map { try Reconciler(objects, after: $0).recognizes($0) } ?? false }
        if let prefix, let owner = try StoreOwner.read(prefix: prefix) {
            guard owner.catalog == StoreOwner.localCatalog else { throw owner.rejection(of: location) }
            // A copy or backup from an earlier release has no id.
            guard try id == owner.store || (id == nil && recognizes()) else {
                throw CatalogError.otherStore("\(location) belongs to a different store than \(directory)")
            }
            return owner.store
        }
        if try prefix?.holdsBackups() == true { throw CatalogError.isBackup(location) }
        let recorded = try StoreOwner.read(directory: directory)?.segments
        if try recorded == location || recognizes() { return id }
        let names = try objects.list("segments/")
        if prefix == nil, let recorded, catalog?.segments.isEmpty != true {
            throw CatalogError(.incompatible, "the segments of \(directory) are in \(recorded): set storage.store")
        }
        if let segments = catalog?.segments, !segments.isEmpty {
            // Local files of these names are the directory's own, although they are corrupt.
            if prefix == nil && recorded == nil && !names.isEmpty { return id }
            throw CatalogError.otherStore("none of the \(segments.count) segments that \(catalogPath) names is in \(place)")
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
