import LogCatalog
import LogModel
import LogStorage
import ObjectStores
import SharedCatalog

/// The segments of a single node that a changed `storage.store` would leave behind at their previous place. All calls block.
struct StrandedSegments {
    /// Where they are.
    let source: SingleNodeStore

    private let target: SingleNodeStore
    private let catalog: CatalogState?
    private let id: Int64?
    /// Nil if the source was not listed.
    private let sourceObjects: Set<UInt64>?
    private let problem: String

    /// Returns nil if `storage.store` is unchanged, or if the previous place has nothing that the new one lacks.
    ///
    /// - Parameter id: the store that the data directory belongs to.
    init?(by target: SingleNodeStore, catalog: CatalogState?, id: Int64?) throws {
        guard let source = try target.previousPlace() else { return nil }
        let known = catalog ?? CatalogState()
        let localObjects = try source.prefix == nil ? Reconciler(source.objects, after: known).listed : nil
        if localObjects?.isEmpty == true { return nil }
        let owner = try target.prefix.flatMap { try StoreOwner.read(prefix: $0) }
        let isOwned = owner != nil && owner?.store == id
        let found = try Reconciler(target.objects, after: known)
        // Names alone prove nothing, because every store starts with the same ids.
        let isOurs = try known.segments.isEmpty ? owner == nil || isOwned : found.recognizes(known)
        let present = isOurs ? found.listed : []
        let absent = known.segments.filter { !present.contains($0.objectID) }
        if catalog != nil && absent.isEmpty && localObjects == nil { return nil }

        // Without storage.store, the settings that reach the previous bucket are probably gone too.
        let listed = localObjects ?? (target.prefix == nil ? nil : Self.objects(in: source, known))
        // A replica of a lost bucket may lack the newest segments.
        if listed == nil && (isOwned || (catalog == nil && !present.isEmpty)) { return nil }
        let count = absent.count { listed?.contains($0.objectID) != false }
        let hasNewerObjects = listed?.contains { $0 >= known.nextSegment && !present.contains($0) } ?? (catalog == nil)
        guard count > 0 || hasNewerObjects else { return nil }

        (self.source, self.target, self.catalog, self.id, sourceObjects) = (source, target, catalog, id, listed)
        let named = "of the \(known.segments.count) segments that \(target.catalogPath) names"
        problem =
            switch count {
            case 0: "the segments of \(target.directory) are in \(source.place), not in \(target.place)"
            case known.segments.count: "none \(named) is in \(target.place), because they were stored in \(source.place)"
            default: "\(count) \(named) are not in \(target.place), because they were stored in \(source.place)"
            }
    }

    /// Returns nil if the bucket cannot be listed, which is no evidence that it lacks them.
    private static func objects(in source: SingleNodeStore, _ catalog: CatalogState) -> Set<UInt64>? {
        do { return try Reconciler(source.objects, after: catalog).listed } catch { return nil }
    }

    /// Returns the error for a server or command. It recommends `sigyn move` only if that would accept the new place.
    func rejection() throws -> CatalogError {
        var remedy = source.location.isEmpty ? "unset storage.store" : "set storage.store to \(source.location)"
        if let catalog, let sourceObjects, target.prefix != nil {
            if let obstacle = try target.obstacle(toMoving: sourceObjects, from: source, of: catalog, id: id) {
                remedy += ", or name \(try target.alternative(for: source)) to move them to: \(obstacle)"
            } else {
                remedy += ", or run `sigyn move` with this configuration to move them"
            }
        }
        return CatalogError(.incompatible, "\(problem): \(remedy) (docs/how-to/move-to-s3.md)")
    }
}

extension SingleNodeStore {
    /// Returns why this prefix cannot receive the segment objects of a store; nil if it holds nothing but copies of them.
    func obstacle(toMoving ids: Set<UInt64>, from source: SingleNodeStore, of catalog: CatalogState, id: Int64?) throws -> String? {
        guard let prefix else { return "storage.store is not set" }
        if try overlaps(source) { return "\(location) overlaps \(source.location), so deleting one would delete data of the other" }
        if try prefix.holdsBackups() { return "\(location) holds backups" }
        let owner = try StoreOwner.read(prefix: prefix)
        if let owner, owner.store != id { return "\(location) belongs to a different store" }
        if owner?.catalog == StoreOwner.moving { return nil }
        let isShared = owner.map { $0.catalog != StoreOwner.localCatalog } ?? false
        if try isShared || !prefix.list("catalog/").isEmpty || !prefix.list("wal/").isEmpty {
            return "\(location) holds data of a cluster"
        }
        let found = try Reconciler(objects, after: catalog)
        if try found.isEmpty || (found.listed.isSubset(of: ids) && found.recognizes(catalog)) { return nil }
        return owner == nil ? "\(location) holds data of a different store" : "\(location) holds another state of this store"
    }

    /// Describes a destination that a move accepts instead of this one.
    func alternative(for source: SingleNodeStore) throws -> String {
        guard try overlaps(source) else { return "an empty prefix" }
        if try S3Location(parsing: source.location).prefix.isEmpty { return "an empty prefix in another bucket" }
        return "an empty prefix beside \(source.location)"
    }

    private func overlaps(_ other: SingleNodeStore) throws -> Bool {
        guard prefix != nil, other.prefix != nil else { return false }
        return try S3Location(parsing: location).overlaps(S3Location(parsing: other.location))
    }
}

extension S3Location {
    /// Whether the two are equal or one contains the other. Only whole path components count.
    func overlaps(_ other: S3Location) -> Bool {
        let (ours, theirs) = ("\(self)/".utf8, "\(other)/".utf8)
        return ours.starts(with: theirs) || theirs.starts(with: ours)
    }
}
