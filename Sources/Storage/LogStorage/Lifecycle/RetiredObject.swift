import LogCatalog
import LogModel
import LogSegments
import ObjectStores

/// An object as it is stored now, compared with the retirements that name it. Those may be from an
/// old catalog, and mean other bytes or rely on segments that are gone. All calls block.
final class RetiredObject {
    let stored: StoredObject
    private let retirements: [Retirement]
    /// The segments that the catalog names and the store lacks.
    private let missing: SegmentIndex
    private let objects: any ObjectStore
    private let records: [UInt64: SegmentRecord]
    private var isKnownDamaged: Bool?

    /// Returns nil if the object does not exist.
    init?(
        _ id: UInt64, retirements: [Retirement], missing: SegmentIndex, objects: any ObjectStore
    ) throws(StorageError) {
        guard let stored = try StoredObject.read([id], from: objects).first else { return nil }
        self.stored = stored
        self.retirements = retirements
        self.missing = missing
        self.objects = objects
        records = Dictionary(stored.segments.map { ($0.record.id, $0.record) }) { $1 }
    }

    /// Returns whether the retirements are evidence that the object is not needed.
    ///
    /// - Parameter restored: the catalog, if a process with another one may have used the store
    ///   since. That process may have kept this object, and deleted the other copy of its entries.
    func isCondemned(restored: CatalogState? = nil) throws(StorageError) -> Bool {
        if stored.isEmpty { return true }
        for retirement in retirements where try !isIdentified(by: retirement) { return false }
        let isAbandoned = retirements.contains { $0.reason == .abandoned }
        var mayBeNeeded = replacesMissingSegment || (isAbandoned && overlapsMissingSegment)
        if let restored {
            mayBeNeeded = mayBeNeeded || isAbandoned || mayBeOnlyFlush(in: restored)
        }
        // A damaged object cannot take the place of another.
        return mayBeNeeded ? try isDamaged() : true
    }

    private var replacesMissingSegment: Bool {
        if missing.isEmpty { return false }
        return stored.segments.contains { $0.ancestors.contains(where: missing.contains(id:)) }
    }

    /// An interrupted flush is retired because the WAL has its entries, and later a second flush.
    private func mayBeOnlyFlush(in catalog: CatalogState) -> Bool {
        let flushes = stored.segments.filter { $0.origin?.parts.isEmpty == true }
        let isSingleNode = catalog.nextNode == 0
        let isAhead = flushes.contains { $0.origin?.log ?? 0 > catalog.flushedLog }
        if isSingleNode && isAhead { return true }
        guard retirements.contains(where: { $0.reason == .replaced }) else { return false }
        let overlapping = flushes.flatMap { missing.segments(overlapping: $0.record.extent) }
        return overlapping.contains(where: \.isFlushed)
    }

    private var overlapsMissingSegment: Bool {
        records.values.contains { missing.overlaps($0.extent) }
    }

    private func isIdentified(by retirement: Retirement) throws(StorageError) -> Bool {
        if retirement.extent != nil {
            if let record = records[retirement.segment] {
                guard retirement.describes(record) else { return false }
                // A drop condemns damaged bytes, and never an intact object.
                if retirement.reason != .dropped { return true }
            } else if stored.damage == nil {
                return false
            }
        } else if let crc = retirement.objectCRC, retirement.objectBytes == stored.size {
            // A garbage collector may have deleted it meanwhile.
            guard let checksum = try checksum() else { return true }
            if checksum.crc == crc { return true }
        }
        // What remains is the condemned object after a flipped bit or a truncation.
        guard try isDamaged() else { return false }
        guard let bytes = retirement.objectBytes else { return missing.isEmpty }
        return stored.size <= bytes
    }

    private func checksum() throws(StorageError) -> ObjectChecksum? {
        do throws(ObjectStoreError) {
            return try objects.open(SegmentRecord.objectName(stored.id)).checksum()
        } catch {
            if error.kind == .notFound { return nil }
            throw StorageError(wrapping: error)
        }
    }

    private func isDamaged() throws(StorageError) -> Bool {
        if stored.damage != nil { return true }
        if let isKnownDamaged { return isKnownDamaged }
        let isIntact = try DeepCheck(objects: objects).isIntact(Array(records.values))
        isKnownDamaged = !isIntact
        return !isIntact
    }
}

extension Retirement {
    public func describes(_ record: SegmentRecord) -> Bool {
        let hasRows = rows == nil || rows == record.rows
        let hasSize = objectBytes == nil || objectBytes == record.objectBytes
        return extent == record.extent && hasRows && hasSize
    }
}

extension Lifecycle {
    /// Returns the retirements of each object that has no live segment.
    func deadObjects(in index: SegmentIndex) -> [UInt64: [Retirement]] {
        var dead = Dictionary(grouping: retired.values, by: \.object)
        for record in index.segments(inObjects: Set(dead.keys)) { dead[record.objectID] = nil }
        return dead
    }
}
