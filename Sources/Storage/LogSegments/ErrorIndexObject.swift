import LogCatalog
import LogColumns
import LogModel
import LogScan

/// The stored form of a segment's ``ErrorIndex`` (docs/format/error-index.md).
public enum ErrorIndexObject {
    public static let prefix = "error-index/"
    private static let suffix = ".eix"
    private static let magic = Array("SIGYNEIX".utf8)
    private static let version: UInt32 = 2
    /// Raised by a release that changes which lines are errors, their groups, titles or versions.
    /// All indexes are then built again.
    public static let edition = 6
    private static let rowsMin = 256
    private static let varintsBeforeTimes = 6
    /// The memory of a group without its texts, and of an entry while it is decoded.
    private static let groupBytes = 160
    private static let entryBytes = 144

    /// A small segment is read as quickly as its index. In a bucket, a flush of many small tenants
    /// must not cost a request for each.
    public static func isWorthwhile(_ record: SegmentRecord, isLocal: Bool) -> Bool {
        record.rows >= rowsMin && (isLocal || record.place == nil || record.level > 0)
    }

    public static func name(_ record: SegmentRecord) -> String {
        let identity = identity(record)
        let hash = String(ByteHash.hash(identity, identity.count), radix: 16)
        return "\(prefix)\(record.id)-\(hash)\(suffix)"
    }

    /// A store that was rolled back uses the id of a segment again.
    static func identity(_ record: SegmentRecord, edition: Int = edition) -> [UInt8] {
        var out: [UInt8] = []
        out.append(varint: edition)
        out.append(string: record.tenant)
        out.append(varint: record.id)
        for count in [record.rows, record.rawBytes, record.storedBytes] {
            out.append(varint: count)
        }
        for time in [record.firstTime, record.lastTime] { out.append(int64: time) }
        return out
    }

    /// - Parameter index: nil records that the segment has too many errors for one.
    public static func encode(_ index: ErrorIndex?, of record: SegmentRecord) -> [UInt8] {
        var body = identity(record)
        if let index {
            body.append(varint: index.groups.count)
            for text in index.groups.flatMap({ [$0.fingerprint, $0.title] }) {
                body.append(string: text)
            }
            body.append(varint: index.texts.count)
            for text in index.texts { body.append(string: text) }
            body.append(varint: index.entries.count)
            for entry in index.entries {
                let kind = entry.kind
                body.append(varint: kind.variant)
                for number in [kind.stream, kind.group, kind.version, kind.level] {
                    body.append(varint: number)
                }
                body.append(varint: entry.times.count)
                var previous = record.firstTime
                for time in entry.times {
                    body.append(varint: UInt64(bitPattern: time &- exchange(&previous, with: time)))
                }
            }
        }
        var out = magic
        for number in [version, CRC32C.checksum(body)] { out.append(uint32: number) }
        return out + body
    }

    public static func decode(
        _ bytes: [UInt8], of record: SegmentRecord, memory: Reservation
    ) throws -> ErrorIndex? {
        guard bytes.starts(with: magic) else { throw FormatError(.badMagic, at: 0) }
        return try bytes.withUnsafeBytes { buffer in
            var reader = ByteReader(buffer)
            try reader.skip(magic.count)
            let version = try reader.uint32()
            let stored = try reader.uint32()
            guard version == Self.version else {
                throw FormatError(.unknownVersion(Int(version)), at: magic.count)
            }
            let computed = CRC32C.checksum(
                UnsafeRawBufferPointer(rebasing: buffer[reader.offset...]))
            guard stored == computed else {
                throw FormatError(.badChecksum(stored: stored, computed: computed), at: 12)
            }
            let identity = identity(record)
            guard try reader.bytes(count: identity.count).elementsEqual(identity) else {
                throw FormatError(.invalid("the error index of another segment"), at: 16)
            }
            return reader.atEnd ? nil : try index(&reader, of: record, memory: memory)
        }
    }

    private static func index(
        _ reader: inout ByteReader, of record: SegmentRecord, memory: Reservation
    ) throws -> ErrorIndex {
        var index = ErrorIndex()
        let groupCount = try reader.elementCount()
        try memory.reserve(reader.left + groupBytes * groupCount)
        for _ in 0..<groupCount {
            index.groups.append(
                ErrorIndex.Group(fingerprint: try reader.string(), title: try reader.string()))
        }
        for _ in 0..<(try reader.elementCount()) { index.texts.append(try reader.string()) }
        var entries: [(kind: ErrorIndex.Kind, times: Range<Int>)] = []
        let entryCount = try reader.elementCount()
        // The entries share one array. A cache keeps it, so it gets no spare capacity.
        let timeCount = try varintsLeft(in: reader) - varintsBeforeTimes * entryCount
        try memory.reserve(entryBytes * entryCount + 8 * max(0, timeCount))
        entries.reserveCapacity(entryCount)
        var times = [Timestamp](repeating: 0, count: max(0, timeCount))
        for _ in 0..<entryCount {
            let variant = try reader.varint()
            let kind = try ErrorIndex.Kind(
                stream: reader.wholeNumber(), group: reader.wholeNumber(),
                version: reader.wholeNumber(), level: reader.wholeNumber(), variant: variant)
            let count = try reader.elementCount()
            let start = entries.last?.times.upperBound ?? 0
            guard kind.stream < record.streams, kind.group < index.groups.count,
                max(kind.version, kind.level) < index.texts.count, count > 0,
                count <= times.count - start
            else {
                throw FormatError(.invalid("an entry of the error index"), at: reader.offset)
            }
            entries.append((kind, start..<start + count))
            try times.withUnsafeMutableBufferPointer { (all) throws(FormatError) in
                let own = UnsafeMutableBufferPointer(rebasing: all[start..<start + count])
                try readTimes(&reader, from: record.firstTime, into: own)
            }
        }
        index.entries = entries.map { ErrorIndex.Entry($0.kind, times: times[$0.times]) }
        return index
    }

    @inline(never)
    private static func readTimes(
        _ reader: inout ByteReader, from origin: Timestamp,
        into times: UnsafeMutableBufferPointer<Timestamp>
    ) throws(FormatError) {
        var previous = origin
        for place in times.indices {
            let time = previous &+ Int64(bitPattern: try reader.varint())
            guard previous <= time else {
                throw FormatError(.invalid("descending times"), at: reader.offset)
            }
            times[place] = time
            previous = time
        }
    }

    /// Returns up to 7 too many.
    private static func varintsLeft(in reader: ByteReader) throws(FormatError) -> Int {
        var reader = reader
        let bytes = try reader.bytes(count: reader.left)
        let lowBits: UInt64 = 0x0101_0101_0101_0101
        var count = bytes.count % 8
        for number in 0..<bytes.count / 8 {
            let word = bytes.loadUnaligned(fromByteOffset: 8 &* number, as: UInt64.self)
            let ends = (~word >> 7) & lowBits
            count &+= Int(truncatingIfNeeded: (ends &* lowBits) >> 56)
        }
        return count
    }
}
