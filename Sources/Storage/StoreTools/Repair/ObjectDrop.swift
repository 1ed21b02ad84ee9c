import LogCatalog
import LogModel
import LogSegments
import LogStorage
import ObjectStores

/// Plans giving up damaged objects, for `sigyn catalog drop`. Intact segments are never dropped with them. All calls block.
public struct ObjectDrop {
    public private(set) var change = CatalogChange()
    /// One line for each thing that is lost.
    public private(set) var losses: [String] = []
    /// The objects whose retired segments replace dropped ones.
    private var reinstated = Set<String>()

    private let catalog: CatalogState
    private let objects: any ObjectStore
    private let found: Reconciliation
    private let now: Timestamp

    public init(_ catalog: CatalogState, objects: any ObjectStore, found: Reconciliation, now: Timestamp) {
        (self.catalog, self.objects, self.found, self.now) = (catalog, objects, found, now)
        (change.isExternal, change.lifecycle.drops) = (true, catalog.lifecycle.drops + 1)
    }

    /// Drops the objects, and returns one line for each loss.
    ///
    /// A running server may have begun to delete a source that the drop reinstates. Such a source
    /// is dropped in turn, so that the catalog names no missing object and the loss is reported.
    ///
    /// - Parameter begin: returns an empty plan for the current catalog.
    public static func run(
        _ names: [String],
        begin: () throws -> ObjectDrop,
        commit: (CatalogChange) throws -> Void,
        sleep: (_ seconds: Double) -> Void
    ) throws -> [String] {
        var losses: [String] = []
        var remaining = Set(names)
        var drop = try begin()
        while !remaining.isEmpty {
            for name in remaining.sorted() { try drop.add(name) }
            try commit(drop.change)
            losses += drop.losses
            let reinstated = drop.reinstated
            if reinstated.isEmpty { break }
            sleep(3 * Double(Retirement.recheckSeconds))
            drop = try begin()
            // A source is also gone once the server has merged it again, which is no loss.
            remaining = reinstated.intersection(drop.found.missing.map(\.objectName))
        }
        return losses
    }

    public mutating func add(_ name: String) throws(StorageError) {
        if let damage = catalog.lifecycle.damagedWAL[name] {
            change.lifecycle.droppedWAL.append(name)
            let extent = damage.extent.map { "\($0) (estimated)" } ?? "unknown tenant, pushed before \(RFC3339.text(damage.time))"
            return losses.append("lost: \(name): \(extent)")
        }
        guard let id = SegmentRecord.id(ofObject: name) else {
            throw StorageError(.cannotOpen, "invalid object \"\(name)\": expected a name that `sigyn check --deep` reports")
        }
        let named = catalog.segments.segments(inObjects: [id])
        if named.isEmpty { return try addUnknown(id, name) }
        var damaged: [SegmentRecord] = []
        for record in named where try !DeepCheck(objects: objects).isIntact([record]) { damaged.append(record) }
        if damaged.isEmpty { throw StorageError(.cannotOpen, "cannot drop \(name): it is intact; use a delete request to remove lines") }
        if found.missing.contains(id: damaged[0].id) {
            // Without a retirement, a copy that turns up later is adopted instead of deleted.
            change.removing += damaged.map(\.id)
        } else {
            // The damage may have changed the size.
            let size = try StoredObject.read([id], from: objects).first?.size
            change.removing += damaged.map(\.id)
            change.lifecycle.retiring += damaged.map { record in
                var retirement = Retirement(record, .dropped, at: now)
                retirement.objectBytes = size
                return retirement
            }
        }
        for record in damaged {
            let sources = catalog.lifecycle.retired.values.filter(record.mayReplace)
            let replacements = try change.reinstate(sources, from: objects) { $0.order >= record.order }
            reinstated.formUnion(replacements.map(\.objectName))
            let rows = replacements.reduce(0) { $0 + $1.rows }
            let recovered = rows > 0 ? "; \(rows) entries of this range are recovered from merged segments that were not deleted yet" : ""
            losses.append(Self.describe(record) + recovered)
        }
        change.restartErasures(of: catalog)
    }

    private mutating func addUnknown(_ id: UInt64, _ name: String) throws(StorageError) {
        guard found.unidentified[id] != nil || found.undecided.contains(id), let object = try StoredObject.read([id], from: objects).first
        else { throw StorageError(.cannotOpen, "cannot drop \(name): the catalog does not name it, or it is already dropped") }
        let records = object.segments.map(\.record)
        var retirement = Retirement(object: id, .dropped, at: now).identified(by: try checksum(of: name))
        if object.damage == nil {
            losses += records.map(Self.describe)
        } else {
            change.adding += records
            while records.contains(where: { $0.id == retirement.segment }) { retirement.segment += 1 }
            losses.append("lost: \(name): unknown tenant and time range, its index is unreadable")
        }
        change.lifecycle.retiring.append(retirement)
    }

    private func checksum(of name: String) throws(StorageError) -> ObjectChecksum {
        do { return try objects.open(name).checksum() } catch { throw StorageError(wrapping: error) }
    }

    private static func describe(_ record: SegmentRecord) -> String {
        "lost: \(record.objectName): tenant \(record.tenant), \(record.rows) entries, \(record.extent.rangeText)"
    }
}
