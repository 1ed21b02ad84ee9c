import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import StoreTools

/// `owner.json`, in a data directory and at a prefix: the store that it belongs to, and the catalog that decides about its objects
/// (docs/format/owner.md).
public struct StoreOwner: Equatable, Codable, Sendable {
    static let fileName = "owner.json"
    /// The value of ``catalog`` for a single node.
    static let localCatalog = "sqlite"
    /// Precedes ``catalog`` until `sigyn restore` has finished.
    static let restoring = "restoring "
    /// The value of ``catalog`` at a prefix until `sigyn move` has verified its copies there.
    static let moving = "moving"
    private static let version = 1

    var store: Int64
    /// `sqlite`, or the value of `catalog.store`.
    var catalog: String
    /// In a data directory, the value of `storage.store` once it has been verified.
    var segments: String?
    /// At the prefix of a single node, a random id of its latest start.
    var run: Int64?

    static func newID() -> Int64 { .random(in: 1 ... .max) }

    init(store: Int64, catalog: String, segments: String? = nil, run: Int64? = nil) {
        (self.store, self.catalog, self.segments, self.run) = (store, catalog, segments, run)
    }

    private var bytes: [UInt8] { ChecksummedJSON.encode(self, version: Self.version) + [0x0A] }

    /// A corrupt file proves nothing, so it counts as absent: ownership is then decided from the objects.
    private init?(parsing bytes: [UInt8]) throws(CatalogError) {
        guard ChecksummedJSON.isIntact(bytes.dropLast()) else { return nil }
        do { self = try VersionedJSON.decode(Self.self, version: Self.version, from: bytes) } catch {
            throw CatalogError(.incompatible, "\(Self.fileName) has a later format: use a newer sigyn")
        }
    }

    static func read(directory: String) throws(CatalogError) -> StoreOwner? {
        let bytes: [UInt8]
        do throws(DiskError) { bytes = try SystemDisk().open(directory + "/" + fileName).readAll() } catch {
            if error.isNotFound { return nil }
            throw CatalogError(.incompatible, "cannot read the owner of the data directory: \(error)")
        }
        return try StoreOwner(parsing: bytes)
    }

    static func read(prefix: any NamedBytes) throws(CatalogError) -> StoreOwner? {
        guard let (bytes, _) = try prefix.get(fileName) else { return nil }
        return try StoreOwner(parsing: bytes)
    }

    /// Writes durably, unless the directory already has this content.
    func write(directory: String) throws(CatalogError) {
        if try Self.read(directory: directory) == self { return }
        do throws(ObjectStoreError) {
            try MemoryReader(bytes: bytes, name: Self.fileName).copy(
                to: DiskStore(disk: SystemDisk(), root: directory).write(Self.fileName))
        } catch { throw CatalogError(.unavailable, "cannot record the owner of the data directory: \(error)") }
    }

    func write(prefix: any NamedBytes) throws(CatalogError) { _ = try prefix.put(Self.fileName, bytes, .always) }

    /// Writes it unless the prefix has an owner, and returns the owner. Of several nodes that start at once, one wins.
    func claim(prefix: any NamedBytes) throws(CatalogError) -> StoreOwner {
        do throws(CatalogError) { if try prefix.put(Self.fileName, bytes, .ifAbsent) { return self } } catch {
            // A single node also works on a bucket without conditional writes.
            if error.kind != .incompatible { throw error }
        }
        if let owner = try Self.read(prefix: prefix) { return owner }
        try write(prefix: prefix)
        return self
    }

    /// Whether a restore or a move is still filling the prefix.
    var isUnfinished: Bool { catalog == Self.moving || catalog.hasPrefix(Self.restoring) }

    /// Returns the error for a node whose settings name another catalog than the prefix does.
    func rejection(of prefix: String) -> CatalogError {
        switch catalog {
        case Self.moving:
            CatalogError(
                .incompatible, "`sigyn move` into \(prefix) is unfinished: run it again with the data directory that it began with")
        case _ where isUnfinished:
            CatalogError(.incompatible, "`sigyn restore` into \(prefix) is unfinished: run it again")
        case Self.localCatalog:
            .otherStore(
                "\(prefix) belongs to a single node, or its catalog was exported",
                remedy: "to make it a cluster, run `sigyn move` with this configuration and that node's data directory")
        default:
            .otherStore("\(prefix) belongs to a cluster", remedy: "set `catalog.store: \(catalog)`")
        }
    }
}

extension NamedBytes {
    func holdsBackups() throws -> Bool { try BackupRepository.markers.contains { try get($0) != nil } }
}

extension CatalogError {
    private static let checkSettings = "check storage.store, catalog.store and --data"

    /// Returns the error for a place that this node could take over without losing anything that it has.
    static func otherStore(_ problem: String, remedy: String = checkSettings) -> CatalogError {
        CatalogError(
            .incompatible,
            "\(problem): \(remedy); only if the owner's disk or catalog is lost, make sure that it is stopped and run "
                + "`sigyn catalog rebuild --take-over` (docs/how-to/recovery.md)")
    }

    /// Returns the error for settings that combine parts of different stores, which no command repairs.
    static func mismatch(_ problem: String) -> CatalogError { CatalogError(.incompatible, "\(problem): \(checkSettings)") }

    static func clusterDirectory(_ directory: String, catalog: String) -> CatalogError {
        CatalogError(
            .incompatible,
            "\(directory) belongs to a cluster: set its storage.store and `catalog.store: \(catalog)`; to continue as a single node, "
                + "then stop all nodes and run `sigyn catalog export`")
    }

    static func localCatalog(in directory: String, not catalog: String) -> CatalogError {
        CatalogError(
            .incompatible, "\(directory) has a local catalog: run `sigyn move` with this configuration to move it to \(catalog)")
    }

    static func isBackup(_ place: String) -> CatalogError {
        CatalogError(
            .incompatible,
            "\(place) holds backups, which a server would modify: configure an empty place, and run `sigyn restore \(place)`")
    }
}
