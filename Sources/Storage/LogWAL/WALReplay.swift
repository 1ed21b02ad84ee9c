import LogCatalog
import LogModel

/// Reads log files back: whole records in order, damage named and set aside.
public struct WALReplay: Sendable {
    /// A range of a file that is not a record.
    public struct Damage: Equatable, Sendable {
        var file: String
        public var range: Range<Int>
        public var reason: String
        /// The end of the log as a crash leaves it: a record that was being written. Nothing of it was acknowledged.
        public var isTornTail: Bool
    }

    public struct Header: Equatable, Sendable {
        public var number: UInt64
        public var previous: UInt64
        public var previousLength: Int

        public init(number: UInt64, previous: UInt64, previousLength: Int) {
            self.number = number
            self.previous = previous
            self.previousLength = previousLength
        }
    }

    /// What stands in one file.
    public struct Contents: Sendable {
        public var records: [WALRecord] = []
        public var damage: [Damage] = []
        /// Offset behind the last whole record.
        public var end = 0
    }

    public static func header(_ bytes: [UInt8]) throws(FormatError) -> Header {
        try bytes.withBytes { (buffer) throws(FormatError) in
            var reader = ByteReader(buffer)
            guard buffer.starts(with: WALFormat.magic) else { throw FormatError(.badMagic, at: 0) }
            try reader.skip(WALFormat.magic.count)
            let version = try reader.uint32()
            let header = Header(
                number: try reader.uint64(), previous: try reader.uint64(), previousLength: Int(clamping: try reader.uint64()))
            let computed = CRC32C.checksum(UnsafeRawBufferPointer(rebasing: buffer[0..<reader.offset]))
            let stored = try reader.uint32()
            guard stored == computed else { throw FormatError(.badChecksum(stored: stored, computed: computed), at: 36) }
            // After the checksum, so that a flipped bit is not mistaken for a later version.
            guard WALFormat.versions.contains(version) else { throw FormatError(.unknownVersion(Int(version)), at: 8) }
            return header
        }
    }

    /// Returns nil for a damaged header, which holds no entries.
    public static func intactHeader(_ bytes: [UInt8]) -> Header? {
        do { return try header(bytes) } catch { return nil }
    }

    /// - Parameters:
    ///   - limit: bytes that count, as the next file's header says; nil for the last file.
    ///   - isLast: only the last file may end in a torn record without being damaged.
    ///   - take: receives each record and its position instead of ``Contents/records``. Together, decoded records can be far larger than the file.
    public static func read(_ bytes: [UInt8], file: String, limit: Int?, isLast: Bool, take: ((WALRecord, Range<Int>) -> Void)? = nil)
        -> Contents
    {
        var records: [WALRecord] = []
        var contents = read(WALWindow<Never>(bytes), file: file, limit: limit, isLast: isLast) { record, range in
            if let take { take(record, range) } else { records.append(record) }
        }
        contents.records = records
        return contents
    }

    /// The same for a file that need not fit into memory.
    public static func read<Failure>(
        _ window: WALWindow<Failure>, file: String, limit: Int?, isLast: Bool, take: (WALRecord, Range<Int>) throws(Failure) -> Void
    ) throws(Failure) -> Contents {
        var contents = Contents()
        let end = min(window.size, limit ?? window.size)
        var at = WALFormat.headerBytes
        contents.end = min(at, end)
        while at < end {
            switch try record(window, at: at, end: end) {
            case .success(let (record, next)):
                try take(record, at..<next)
                at = next
                contents.end = at
            case .failure(let error):
                // Is there a whole record behind? Then this is damage in the middle, else the torn end of the log.
                let next = try nextRecord(window, after: at + 1, end: end)
                contents.damage.append(
                    Damage(file: file, range: at..<(next ?? end), reason: "\(error)", isTornTail: next == nil && isLast && limit == nil))
                at = next ?? end
            }
        }
        return contents
    }

    /// Decodes a damaged record without its checksum, to tell the operator what was probably in it.
    public static func estimatedExtent(of damaged: ArraySlice<UInt8>) -> Extent? {
        do { return try WALRecord(payload: damaged.dropFirst(WALFormat.recordHeaderBytes)).extent } catch { return nil }
    }

    /// Records without a header before them, whole ones only.
    public static func records(_ bytes: [UInt8]) throws(FormatError) -> [WALRecord] {
        var (records, at): ([WALRecord], Int) = ([], 0)
        let window = WALWindow<Never>(bytes)
        while at < bytes.count {
            let (record, next) = try record(window, at: at, end: bytes.count).get()
            records.append(record)
            at = next
        }
        return records
    }

    private static func record<Failure>(_ window: WALWindow<Failure>, at: Int, end: Int) throws(Failure)
        -> Result<(WALRecord, next: Int), FormatError>
    {
        let start = at + WALFormat.recordHeaderBytes
        return try payload(window, at: at, end: end).flatMap { payload in
            do throws(FormatError) { return .success((try WALRecord(payload: payload), next: start + payload.count)) } catch {
                return .failure(FormatError(error.problem, at: start + error.offset))
            }
        }
    }

    /// The payload of the record at `at`, if its frame and checksum are right.
    private static func payload<Failure>(_ window: WALWindow<Failure>, at: Int, end: Int) throws(Failure)
        -> Result<ArraySlice<UInt8>, FormatError>
    {
        let start = at + WALFormat.recordHeaderBytes
        let header = try window.bytes(at..<min(start, end))
        let magic: UInt32
        let length: UInt32
        let stored: UInt32
        do throws(FormatError) {
            (magic, length, stored) = try header.withBytes { (buffer) throws(FormatError) in
                var reader = ByteReader(buffer)
                return (try reader.uint32(), try reader.uint32(), try reader.uint32())
            }
        } catch { return .failure(FormatError(error.problem, at: at + error.offset)) }
        guard magic == WALFormat.recordMagic else { return .failure(FormatError(.badMagic, at: at)) }
        guard Int(length) <= end - start else {
            return .failure(FormatError(.truncated(needed: Int(length), left: end - start), at: start))
        }
        let payload = try window.bytes(start..<start + Int(length))
        let computed = WALRecord.checksum(length: length, payload: payload)
        guard computed == stored else { return .failure(FormatError(.badChecksum(stored: stored, computed: computed), at: at)) }
        return .success(payload)
    }

    private static func nextRecord<Failure>(_ window: WALWindow<Failure>, after start: Int, end: Int) throws(Failure) -> Int? {
        let (first, searchBytes) = (UInt8(truncatingIfNeeded: WALFormat.recordMagic), 4096)
        var at = start
        while at + WALFormat.recordHeaderBytes <= end {
            let bytes = try window.bytes(at..<min(end, at + searchBytes))
            guard let index = bytes.firstIndex(of: first) else {
                at += bytes.count
                continue
            }
            at += index - bytes.startIndex
            if case .success = try payload(window, at: at, end: end) { return at }
            at += 1
        }
        return nil
    }
}

extension WALRecord {
    /// Nil if it has no entries.
    public var extent: Extent? {
        guard let first = entries.columns.timestamps.min(), let last = entries.columns.timestamps.max() else { return nil }
        return Extent(tenant: tenant, first: first, last: last)
    }
}
