import LogCatalog
import LogColumns
import LogModel
import ObjectStores

/// Writes segments one after the other, small ones together into one object: a file, or a request to a bucket, for many of them.
///
/// The segments of an object have numbers in a row, the first one that of the object: so they are known without a catalog.
public final class SegmentBatch {
    /// Who has fewer raw bytes shares an object.
    public static let smallBytes = 1 << 20
    /// An object that is longer takes no more.
    static let objectBytesMax = 32 << 20

    private let store: SegmentStore
    private var next: UInt64
    private let end: UInt64
    private let threads: Int
    /// Whether its objects enter the disk cache.
    public var isCached = false
    private var records: [SegmentRecord] = []
    /// The one that small segments go to.
    private var open: SharedObject?
    private let zstd = Zstd()

    /// A class: as a value its records would be copied for each one that is added.
    private final class SharedObject {
        let writer: any ObjectWriter
        var records: [SegmentRecord] = []
        var bytes = 0

        init(writer: any ObjectWriter) { self.writer = writer }
    }

    /// - Parameter ids: free numbers, as many as there will be segments.
    public init(_ store: SegmentStore, ids: Range<UInt64>, threads: Int = 1) {
        (self.store, next, end, self.threads) = (store, ids.lowerBound, ids.upperBound, threads)
    }

    /// - Parameters:
    ///   - bytes: raw ones, about.
    ///   - fill: writes the rows; nothing is left of a segment without any.
    /// - Returns: whether there is one.
    public func write(
        tenant: String, bytes: Int, options: SegmentOptions, origin: (UInt64) -> SegmentOrigin,
        fill: (SegmentWriter) throws -> Void
    ) throws -> Bool {
        precondition(next < end, "more segments than numbers")
        let isSmall = bytes < Self.smallBytes
        if !isSmall { try close() }
        let part = PartWriter()
        let object = isSmall ? part : try store.write(SegmentRecord.objectName(next), isCached: isCached)
        let writer = try SegmentWriter(object, tenant: tenant, options: options, zstd: zstd, threads: threads)
        do {
            try fill(writer)
            if writer.rows == 0 {
                writer.abandon()
                return false
            }
            let record = try writer.finish(id: next, origin: origin(next))
            if isSmall { try append(part.bytes, record) } else { records.append(record) }
        } catch {
            writer.abandon()
            throw error
        }
        next += 1
        return true
    }

    private func append(_ bytes: [UInt8], _ record: SegmentRecord) throws {
        let object = try open ?? SharedObject(writer: store.write(record.objectName, isCached: isCached))
        open = object
        try object.writer.append(bytes)
        var record = record
        record.place = SegmentRecord.Place(object: object.records.first?.id ?? record.id, offset: object.bytes, objectBytes: 0)
        object.records.append(record)
        object.bytes += bytes.count
        if object.bytes > Self.objectBytesMax { try close() }
    }

    private func close() throws {
        guard let open else { return }
        try open.writer.finish()
        self.open = nil
        for var record in open.records {
            record.place?.objectBytes = open.bytes
            if open.records.count == 1 { record.place = nil }
            records.append(record)
        }
    }

    /// All that was written, durably.
    public func finish() throws -> [SegmentRecord] {
        try close()
        return records
    }

    /// Nothing of it is needed.
    public func abandon() {
        open?.writer.abandon()
        store.abandon(records.map(\.objectID))
    }
}

/// Holds a segment until it is whole: of one that is given up nothing is to be in the object.
private final class PartWriter: ObjectWriter {
    private(set) var bytes: [UInt8] = []

    func append(_ more: [UInt8]) { bytes += more }
    func finish() {}
    func abandon() {}
}
