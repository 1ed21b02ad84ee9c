import LogModel
import LogWAL
import ObjectStores

/// The unflushed WAL files or objects of a store, copied into one backup.
struct WALBackup {
    private struct File {
        var checksum: ObjectChecksum
        var header: WALReplay.Header?
        /// Where each damaged range begins; a torn end of a local file is not one.
        var damage: [Int]
        /// The end of the last intact record.
        var end: Int
    }

    private let repository: BackupRepository
    private let backup: String
    private var files: [String: File] = [:]

    init(of source: BackupSource, into repository: BackupRepository, backup: String) throws {
        (self.repository, self.backup) = (repository, backup)
        let snapshot = try source.snapshot()
        let names = try source.wal.list("wal/").filter(snapshot.isUnflushed)
        let copied = try OwnThread.map(names, threads: snapshot.cluster == nil ? 1 : 8) { [wal = source.wal] name -> File? in
            guard let bytes = try Self.read(name, from: wal) else { return nil }
            let path = repository.path(backup, name)
            try repository.put(bytes, as: path)
            let checksum = ObjectChecksum(size: bytes.count, crc: CRC32C.checksum(bytes))
            guard try repository.store.open(path).checksum() == checksum else {
                throw StorageError(.unavailable, "the copy of \(name) in \(repository.location) differs from what was written")
            }
            if BucketLog.isSeal(bytes) { return File(checksum: checksum, damage: [], end: 0) }
            let contents = WALReplay.read(bytes, file: name, limit: nil, isLast: BucketLog.parse(name) == nil) { _, _ in }
            let damage = contents.damage.filter { !$0.isTornTail }.map(\.range.lowerBound)
            return File(checksum: checksum, header: WALReplay.intactHeader(bytes), damage: damage, end: contents.end)
        }
        for (name, file) in zip(names, copied) { files[name] = file }
    }

    /// Returns nil if the file was flushed and deleted. A local file may also shrink, after a failed write.
    private static func read(_ name: String, from wal: any ObjectStore) throws -> [UInt8]? {
        do { return try wal.open(name).readAll() } catch { return try wal.contains(name) ? wal.open(name).readAll() : nil }
    }

    /// Deletes the copies that have been flushed meanwhile, and returns the checksums of the others.
    func keepUnflushed(_ snapshot: CatalogSnapshot) throws -> [String: ObjectChecksum] {
        for name in files.keys where !snapshot.isUnflushed(name) { try repository.store.delete(repository.path(backup, name)) }
        return files.filter { snapshot.isUnflushed($0.key) }.mapValues(\.checksum)
    }

    /// Returns one line for each unflushed file that is corrupt, or that a later one shows to be missing.
    func problems(_ snapshot: CatalogSnapshot) -> [String] {
        // A local file counts up to the length that its successor records.
        var lengths: [String: Int] = [:]
        for (name, file) in files {
            if let (node, number) = BucketLog.parse(name) {
                let length = file.header?.previousLength ?? 0
                if number > 0 { lengths[BucketLog(objects: repository.store, node: node).name(number - 1)] = length > 0 ? length : .max }
            } else if let header = file.header, header.previousLength > WALFormat.headerBytes {
                lengths["wal/" + WALFormat.fileName(header.previous)] = header.previousLength
            }
        }
        return Set(files.keys).union(lengths.keys).filter { name in
            guard snapshot.isUnflushed(name) else { return false }
            guard let file = files[name] else { return true }
            let length = lengths[name] ?? .max
            return file.damage.contains { $0 < length } || (length < .max && file.end < length)
        }.sorted().map { "\($0) is corrupt or missing in the store" }
    }
}
