import LogCatalog
import LogColumns
import LogModel
import ObjectStores
import Synchronization

/// The streams of a tenant's finished day as one object (docs/format/summary.md), so that listing labels takes a request for each day and not
/// for each segment.
///
/// Its name follows from the ids of the day's segments, so it is never stale: after a change, queries look for another name. If it is missing or
/// corrupt, they read the segments.
public final class LabelSummaries: Sendable {
    private enum Known {
        case table(StreamTable)
        case missing(since: Int64)
    }

    public static let prefix = "labels/"
    /// The maximum size of an unpacked summary.
    static let bytesMax = 64 << 20
    private static let suffix = ".sum"
    private static let magic = Array("SIGYNSUM".utf8)
    private static let version: UInt32 = 1
    private static let missingFor: Int64 = 60 * .nanosecondsPerSecond

    private let known: Mutex<RecentlyUsed<String, Known>>
    private let cacheBytes: Int

    init(bytesMax: Int) {
        known = Mutex(RecentlyUsed(bytesMax: bytesMax))
        cacheBytes = bytesMax
    }

    func removeAll() { known.withLock { $0.removeAll { _ in true } } }

    public static func isWorthwhile(_ day: SegmentIndex.Day) -> Bool { day.records.count >= 4 }

    public static func isName(_ name: String) -> Bool { name.hasPrefix(prefix) && name.hasSuffix(suffix) }

    public static func name(_ day: SegmentIndex.Day) -> String {
        let identity = identity(day)
        return "\(prefix)\(day.number)-\(String(ByteHash.hash(identity, identity.count), radix: 16))\(suffix)"
    }

    /// What the summary is made of; it stands in the object, too.
    private static func identity(_ day: SegmentIndex.Day) -> [UInt8] {
        var out: [UInt8] = []
        out.append(string: day.records[0].tenant)
        for record in day.records {
            for number in [record.id, UInt64(record.rows), UInt64(record.storedBytes)] { out.append(varint: number) }
        }
        return out
    }

    /// Returns nil if it would be too large.
    public static func encode(_ table: StreamTable, of day: SegmentIndex.Day) -> [UInt8]? {
        var raw: [UInt8] = []
        raw.append(counted: identity(day))
        StreamTableCodec.encode(table, version: SegmentFormat.fieldsVersion, &raw)
        guard raw.count <= bytesMax else { return nil }
        let packed = Zstd().compress(raw, level: 3)
        var out = magic
        for number in [version, UInt32(raw.count), CRC32C.checksum(packed)] { out.append(uint32: number) }
        return out + packed
    }

    static func decode(_ bytes: [UInt8], of day: SegmentIndex.Day, memory: Reservation) throws -> StreamTable {
        guard bytes.starts(with: magic) else { throw FormatError(.badMagic, at: 0) }
        let raw = try bytes.withUnsafeBytes { buffer in
            var reader = ByteReader(buffer)
            try reader.skip(magic.count)
            let (version, count, stored) = (try reader.uint32(), Int(try reader.uint32()), try reader.uint32())
            guard version == Self.version else { throw FormatError(.unknownVersion(Int(version)), at: magic.count) }
            let packed = try reader.bytes(count: reader.left)
            let computed = CRC32C.checksum(packed)
            guard stored == computed, count <= bytesMax else { throw FormatError(.badChecksum(stored: stored, computed: computed), at: 16) }
            try memory.reserve(count)
            var raw = [UInt8](repeating: 0, count: count)
            try raw.withUnsafeMutableBytes { try Zstd().decompress(packed, into: $0, offset: 20) }
            return raw
        }
        return try raw.withUnsafeBytes { buffer in
            var reader = ByteReader(buffer)
            guard try reader.bytes(count: reader.varintCount()).elementsEqual(identity(day)) else {
                throw FormatError(.invalid("a summary of other segments"), at: 0)
            }
            return try StreamTableCodec.decode(&reader, version: SegmentFormat.fieldsVersion, memory: memory)
        }
    }

    /// Calls `body` with the summary of each day that has one, and returns the numbers of those days.
    public func forEach(
        of days: [SegmentIndex.Day], in objects: SegmentObjects, now: Int64, _ body: (StreamTable) throws(StorageError) -> Void
    ) throws(StorageError) -> Set<Int64> {
        guard let scheduler = objects.scheduler else { return [] }
        var summarized = Set<Int64>()
        var rest = days.filter(Self.isWorthwhile)[...]
        while !rest.isEmpty {
            // Together they may be as large as the directories of a few segments.
            var streams = 0
            let count = max(
                1,
                rest.prefix(64).prefix { day in
                    streams += day.records.lazy.map(\.streams).max() ?? 0
                    return streams <= 1 << 18
                }.count)
            let batch = rest.prefix(count).map { day in
                let name = Self.name(day)
                let held = known.withLock { $0.value(name) }
                let isNeeded = if case .missing(let since) = held { now - since >= Self.missingFor } else { held == nil }
                let fetch = { @Sendable () throws(ObjectStoreError) in try objects.store.readAll(name) }
                return (day: day, name: name, held: held, read: isNeeded ? scheduler.submit(bytes: 256 << 10, fetch) : nil)
            }
            rest = rest.dropFirst(count)
            for (day, name, held, read) in batch {
                let memory = Budget.reservation()
                defer { withExtendedLifetime(memory) {} }
                let found = if let read { try receive(read, name, day, memory, now) } else { held }
                guard case .table(let table) = found else { continue }
                try body(table)
                summarized.insert(day.number)
            }
        }
        return summarized
    }

    private func receive(_ read: PendingRead, _ name: String, _ day: SegmentIndex.Day, _ memory: Reservation, _ now: Int64)
        throws(StorageError) -> Known
    {
        var (found, bytes) = (Known.missing(since: now), 256)
        do {
            let table = try Self.decode(read.wait(), of: day, memory: memory)
            (found, bytes) = (.table(table), bytes + table.memoryBytes)
        } catch { try StorageError.underBudget(Budget.check) }
        if bytes <= cacheBytes { known.withLock { [found, bytes] in _ = $0.keep(found, for: name, bytes: bytes) } }
        return found
    }
}
