import LogCatalog
import LogModel
import ObjectStores

/// A segment as it describes itself, without a catalog.
public struct StoredSegment: Sendable {
    public var record: SegmentRecord
    /// Nil for segment versions that do not record it.
    public var origin: SegmentOrigin?

    public var parts: [UInt64] { origin?.parts ?? [] }
    public var ancestors: Set<UInt64> { origin?.ancestors ?? [] }
}

/// The readable segments of one object.
public struct StoredObject: Sendable {
    public let id: UInt64
    public private(set) var segments: [StoredSegment] = []
    /// Why the object, or one of its segments, cannot be read.
    public private(set) var damage: String?
    public private(set) var size = 0

    public var isEmpty: Bool { size == 0 }

    /// Skips the objects that no longer exist.
    public static func read(_ ids: some Sequence<UInt64>, from objects: any ObjectStore) throws(StorageError) -> [StoredObject] {
        try OwnThread.map(ids.sorted(), threads: 16) { id throws(StorageError) in try StoredObject(id, objects) }.compactMap { $0 }
    }

    private init?(_ id: UInt64, _ objects: any ObjectStore) throws(StorageError) {
        self.id = id
        let name = SegmentRecord.objectName(id)
        var reader: any ObjectReader
        let ranges: [Range<Int>]
        do {
            reader = try objects.open(name)
            size = try reader.size()
            // A shared object is small: one request fetches all of its segments.
            if try reader.segmentRange(endingAt: size).lowerBound > 0, size <= 2 * SegmentBatch.objectBytesMax {
                reader = MemoryReader(bytes: try reader.read(0..<size), name: name)
            }
            ranges = try reader.segmentRanges()
        } catch let error as ObjectStoreError {
            if error.kind == .notFound { return nil }
            throw StorageError(.unavailable, "cannot read \(name): \(error)")
        } catch {
            damage = StorageError.corruptSegment(name, ": \(error)").message
            return
        }
        for (number, range) in ranges.enumerated() {
            do throws(StorageError) {
                let segment = try SegmentReader(name: name, scratch: Scratch()) { () throws(ObjectStoreError) in ObjectPart(reader, range) }
                let (directory, segmentID) = (segment.directory, id + UInt64(number))
                let origin = directory.origin ?? SegmentOrigin(order: segmentID, level: 0, log: 0)
                var record = directory.record(id: segmentID, origin: origin, storedBytes: range.count, tailOffset: segment.tail.lowerBound)
                if ranges.count > 1 { record.place = SegmentRecord.Place(object: id, offset: range.lowerBound, objectBytes: size) }
                segments.append(StoredSegment(record: record, origin: directory.origin))
            } catch {
                if error.kind == .unavailable { throw error }
                damage = error.message
            }
        }
    }
}

extension Retirement {
    /// Returns the retirement with the size and checksum of the whole object.
    public func identified(by checksum: ObjectChecksum?) -> Retirement {
        guard let checksum else { return self }
        var retirement = self
        retirement.objectBytes = checksum.size
        retirement.objectCRC = checksum.crc
        return retirement
    }
}

extension SegmentRecord {
    /// Ignores order and level, which a rebuilt catalog cannot recover from old segment versions.
    public func describesSameEntries(as other: SegmentRecord) -> Bool {
        var other = other
        (other.order, other.level) = (order, level)
        return self == other
    }
}

extension [SegmentRecord] {
    /// Returns whether each of the others has a segment here that describes the same entries.
    public func describesSameEntries(asEachOf others: [SegmentRecord]) -> Bool {
        let byID = Dictionary(grouping: self, by: \.id)
        return others.allSatisfy { byID[$0.id]?.contains(where: $0.describesSameEntries) == true }
    }
}
