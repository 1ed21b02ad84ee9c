import LogCatalog
import LogModel
import ObjectStores

/// A segment that the catalog names, or that a snapshot still reads.
final class LiveSegment: Sendable {
    let record: SegmentRecord
    private let object: SegmentObject
    /// Of a segment in memory, whose reader must not outlive it there.
    private let cache: SegmentCache?

    private init(_ record: SegmentRecord, _ object: SegmentObject) { (self.record, self.object, cache) = (record, object, nil) }

    /// A segment of a ``HeadIndex``.
    init(inMemory record: SegmentRecord, store: any ObjectStore, cache: SegmentCache) {
        (self.record, object, self.cache) = (record, SegmentObject(record, store: store), cache)
    }

    deinit { cache?.forget(record.id) }

    static func make(_ records: [SegmentRecord], store: any ObjectStore) -> [LiveSegment] {
        var shared: [UInt64: SegmentObject] = [:]
        return records.map { record in
            guard let place = record.place else { return LiveSegment(record, SegmentObject(record, store: store)) }
            let object = shared[place.object] ?? SegmentObject(record, store: store)
            shared[place.object] = object
            return LiveSegment(record, object)
        }
    }

    func open(_ scratch: Scratch, memory: Reservation? = nil) throws(StorageError) -> SegmentReader {
        try SegmentReader(record, tail: record.tailOffset..<record.storedBytes, scratch: scratch, id: record.id, memory: memory) {
            () throws(ObjectStoreError) in
            try object.open()
        }
    }
}
