import Glibc
import LogCatalog
import LogModel
import ObjectStores

extension BackupRepository {
    /// What a new backup will write.
    struct Demand {
        var segments: [SegmentRecord]
        /// For its WAL and catalog.
        var otherBytes: Int
    }

    /// Returns the oldest backups whose deletion lets a new one fit its disk; usually none.
    ///
    /// - Parameters:
    ///   - backups: all complete ones, oldest first.
    ///   - candidates: the names of those that may be deleted, oldest first.
    ///   - reserveBytes: the space that must stay free for a server on this disk; nil if none is.
    /// - Throws: if not even the deletion of all candidates makes room.
    func backupsToDelete(
        for demand: Demand, among backups: [StoredBackup], candidates: [String], reserveBytes: Int?
    ) throws -> [String] {
        guard let directory else { return [] }
        let present = Set(try store.list("segments/"))
        let objects = Dictionary(demand.segments.map { ($0.objectName, $0.objectBytes) }) { $1 }
        let newBytes =
            demand.otherBytes + objects.filter { !present.contains($0.key) }.values.reduce(0, +)
        // The store grows during the backup.
        var neededBytes = newBytes + newBytes / 16
        if let reserveBytes {
            // It also needs room for merges until the next backup.
            let mergeBytes = min(
                objects.values.reduce(0, +) / 2, try FileSystemSpace(at: directory).sizeBytes / 16)
            neededBytes += mergeBytes + min(reserveBytes, .max / 2)
        }
        let missingBytes = neededBytes - (try SystemDisk().freeBytes(directory))
        if missingBytes <= 0 { return [] }

        var users: [String: Int] = objects.mapValues { _ in 1 }
        for backup in backups { for name in backup.copiedObjects { users[name, default: 0] += 1 } }
        var freedBytes = 0
        var chosen: [String] = []
        for backup in backups where candidates.contains(backup.name) {
            var released = try files(below: path(backup.name))
            for name in backup.copiedObjects {
                users[name, default: 0] -= 1
                if users[name] == 0 { released.append(name) }
            }
            freedBytes += released.reduce(0) { $0 + Self.bytesFreed(by: directory + "/" + $1) }
            chosen.append(backup.name)
            if freedBytes >= missingBytes { return chosen }
        }
        throw StorageError(
            .unavailable,
            "\(directory) has no room for another backup, and no earlier one was deleted for it: "
                + "free \((missingBytes >> 20) + 1) MiB, or set backup.location to another disk")
    }

    /// A file with a second name, such as a hard link to the store's segment, frees nothing.
    static func bytesFreed(by path: String) -> Int {
        var info = stat()
        guard lstat(path, &info) == 0, info.st_nlink == 1 else { return 0 }
        return min(Int(info.st_size), Int(info.st_blocks) * 512)
    }
}
