import LogCatalog
import LogModel
import ObjectStores
import Synchronization

/// The object of a segment, or of several.
final class SegmentObject: Sendable {
    private struct Opened { weak var reader: (any ObjectReader)? }

    private let name: String
    private let bytes: Int
    private let store: any ObjectStore
    /// Who reads one of its segments reads the others through the same handle.
    private let opened = Mutex(Opened())

    init(_ record: SegmentRecord, store: any ObjectStore) {
        (name, bytes, self.store) = (record.objectName, record.objectBytes, store)
    }

    func open() throws(ObjectStoreError) -> any ObjectReader {
        if let reader = opened.withLock({ $0.reader }) { return reader }
        let reader = try ReopeningReader { [store, name, bytes] () throws(ObjectStoreError) in try store.open(name, size: bytes) }
        opened.withLock { $0.reader = reader }
        return reader
    }
}

/// Opens its object again after damage was found: a file handle or an entity tag would keep it on the version that an operator has replaced.
private final class ReopeningReader: ObjectReader {
    private let open: @Sendable () throws(ObjectStoreError) -> any ObjectReader
    private let current: Mutex<(any ObjectReader)?>

    init(open: @escaping @Sendable () throws(ObjectStoreError) -> any ObjectReader) throws(ObjectStoreError) {
        self.open = open
        current = Mutex(try open())
    }

    private func reader() throws(ObjectStoreError) -> any ObjectReader {
        if let reader = current.withLock({ $0 }) { return reader }
        let reader = try open()
        current.withLock { $0 = reader }
        return reader
    }

    func size() throws(ObjectStoreError) -> Int { try reader().size() }
    func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        try reader().read(at: offset, into: buffer)
    }
    func invalidate() { current.withLock { $0.take() }?.invalidate() }
}

extension SegmentRecord {
    /// Of the object that it lies in.
    var objectBytes: Int { place?.objectBytes ?? storedBytes }

    var displayName: String { place == nil ? objectName : "\(id) in \(objectName)" }

    /// In its object.
    var range: Range<Int> { (place?.offset ?? 0)..<(place?.offset ?? 0) + storedBytes }

    /// The segment, read as if it had its object for itself.
    func part(of object: any ObjectReader) -> any ObjectReader { place == nil ? object : ObjectPart(object, range) }
}

extension CatalogState {
    /// Of each object that it names one segment.
    var objects: [SegmentRecord] {
        var seen = Set<String>()
        return segments.filter { seen.insert($0.objectName).inserted }
    }
}

extension ObjectReader {
    /// Where the segments of an object lie, one behind the other.
    func segmentRanges() throws -> [Range<Int>] {
        var ranges = [try segmentRange(endingAt: size())]
        while let first = ranges.last, first.lowerBound > 0 { ranges.append(try segmentRange(endingAt: first.lowerBound)) }
        return ranges.reversed()
    }

    /// A segment ends with a footer that tells how long it is.
    func segmentRange(endingAt end: Int) throws -> Range<Int> {
        guard end >= SegmentFormat.headerBytes + SegmentFormat.footerBytes else {
            throw FormatError(.truncated(needed: SegmentFormat.headerBytes + SegmentFormat.footerBytes, left: end), at: 0)
        }
        let footerAt = end - SegmentFormat.footerBytes
        let footer = try read(footerAt..<end)
        guard footer.suffix(8).elementsEqual(SegmentFormat.magic) else { throw FormatError(.badMagic, at: end - 8) }
        let (offset, stored) = try footer.withBytes { (bytes) throws(FormatError) in
            var reader = ByteReader(bytes)
            return (try reader.uint64(), Int(try reader.uint32()))
        }
        guard stored <= footerAt, offset <= UInt64(footerAt - stored) else {
            throw FormatError(.invalid("the footer points outside the file"), at: footerAt)
        }
        return footerAt - stored - Int(offset)..<end
    }
}
