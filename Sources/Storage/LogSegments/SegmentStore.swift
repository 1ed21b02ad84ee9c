import LogCatalog
import LogModel
import ObjectStores
import Synchronization

/// The object store as everything but the ``GarbageCollector`` sees it: without deletion. A writer can only report that it has abandoned an
/// object.
///
/// Every segment object is read back when it is finished, so that no commit can replace intact data with an object that was stored wrongly.
public final class SegmentStore: ObjectStore {
    private struct Copy {
        var bytes: [UInt8] = []
        let memory = Budget.reservation()
    }

    /// Bounds `copies`, as the writer's memory pool does. What does not fit is cached when it is read.
    private static let copyBytesMax = 32 << 20

    private let store: any ObjectStore
    private let local: DiskPlan?
    private let abandoned = Mutex(Set<UInt64>())
    /// By object, what this process has written and neither committed nor retired.
    private let uncommitted = Mutex<[UInt64: ObjectChecksum]>([:])
    /// The bytes of some of them, which enter the disk cache once the catalog has given them an identity.
    private let copies = Mutex<[UInt64: Copy]>([:])

    /// - Parameter local: the plan of the disk that holds the objects, if any.
    public init(_ store: any ObjectStore, local: DiskPlan? = nil) { (self.store, self.local) = (store, local) }

    public var isLocal: Bool { local != nil }

    public func freeBytes() throws(StorageError) -> Int {
        guard let local else { return .max }
        do throws(DiskError) { return try local.freeBytes() } catch { throw StorageError(.unavailable, "\(error)") }
    }

    public func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter { try write(name, isCached: false) }

    /// - Parameter isCached: the object enters the disk cache, if there is one, when it is committed.
    func write(_ name: String, isCached: Bool) throws(ObjectStoreError) -> any ObjectWriter {
        let writer = try store.write(name)
        guard let id = SegmentRecord.id(ofObject: name) else { return writer }
        let room = Self.copyBytesMax - copies.withLock { $0.values.reduce(0) { $0 + $1.bytes.count } }
        return Writer(writer, id: id, store: self, copyBytesMax: isCached && store is CachedStore ? room : 0)
    }

    public func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader { try store.open(name) }
    public func open(_ name: String, size: Int) throws(ObjectStoreError) -> any ObjectReader { try store.open(name, size: size) }
    public func contains(_ name: String) throws(ObjectStoreError) -> Bool { try store.contains(name) }
    public func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] { try store.list(prefix, after: name) }

    public func readCached(_ name: String, refreshes: Bool) throws(ObjectStoreError) -> [UInt8] {
        try store.readCached(name, refreshes: refreshes)
    }

    public func readAll(_ name: String) throws(ObjectStoreError) -> [UInt8] { try store.readAll(name) }

    public func list(_ prefix: String, after name: String, through last: String?) throws(ObjectStoreError) -> [String] {
        try store.list(prefix, after: name, through: last)
    }

    public func sizes(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String: Int] {
        try store.sizes(prefix, after: name)
    }

    /// Reports objects that this process has written and will never commit.
    public func abandon(_ objects: [UInt64]) {
        abandoned.withLock { $0.formUnion(objects) }
        for object in objects { copies.withLock { $0[object] = nil } }
    }

    public var abandonedObjects: Set<UInt64> { abandoned.withLock { $0 } }

    public func checksum(ofUncommitted object: UInt64) -> ObjectChecksum? { uncommitted.withLock { $0[object] } }

    /// Forgets objects that the catalog now names or has retired.
    public func forget(_ objects: Set<UInt64>) {
        abandoned.withLock { $0.subtract(objects) }
        uncommitted.withLock { checksums in
            for object in objects { checksums[object] = nil }
        }
        for object in objects {
            guard let copy = copies.withLock({ $0.removeValue(forKey: object) }) else { continue }
            (store as? CachedStore)?.keep(copy.bytes, of: SegmentRecord.objectName(object))
        }
    }

    /// Abandons the object if finishing or verifying it fails: it may have been stored anyway.
    private final class Writer: ObjectWriter {
        private let writer: any ObjectWriter
        private let id: UInt64
        private let store: SegmentStore
        private var written = ObjectChecksum(size: 0, crc: 0)
        /// Nil once the object is too large.
        private var copy: Copy? = Copy()
        private let copyBytesMax: Int

        init(_ writer: any ObjectWriter, id: UInt64, store: SegmentStore, copyBytesMax: Int) {
            (self.writer, self.id, self.store) = (writer, id, store)
            self.copyBytesMax = copyBytesMax
        }

        func append(_ bytes: [UInt8]) throws(ObjectStoreError) {
            try writer.append(bytes)
            written.add(bytes)
            // The array has up to twice the capacity that it uses.
            if written.size <= copyBytesMax && copy?.memory.reserveIfPossible(2 * bytes.count) == true {
                copy?.bytes += bytes
            } else {
                copy = nil
            }
        }

        func abandon() { writer.abandon() }

        func finish() throws(ObjectStoreError) {
            store.uncommitted.withLock { [id, written] in $0[id] = written }
            do throws(ObjectStoreError) {
                try writer.finish()
                try store.verify(SegmentRecord.objectName(id), matches: written)
                if let copy = copy.take() { store.copies.withLock { [id] in $0[id] = copy } }
            } catch {
                if error.isConflict { store.forget([id]) } else { store.abandon([id]) }
                throw error
            }
        }
    }
}
