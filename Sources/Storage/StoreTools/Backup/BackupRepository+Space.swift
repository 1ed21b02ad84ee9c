import LogCatalog
import LogModel
import ObjectStores

extension BackupRepository {
    /// Deletes the oldest backups until the next one fits its disk, but never the newest.
    ///
    /// - Parameter reserveBytes: the space that must stay free afterwards.
    /// - Returns: the backups that remain.
    func makeRoom(
        for segments: [SegmentRecord], among backups: [StoredBackup], reserveBytes: Int
    ) throws -> [StoredBackup] {
        guard let directory else { return backups }
        let present = Set(try store.list("segments/"))
        let missing = segments.filter { !present.contains($0.objectName) }
        let newBytes = missing.reduce(0) { $0 + $1.storedBytes }
        // The store may share this disk, and needs room for merges until the next backup.
        let storeBytes = segments.reduce(0) { $0 + $1.storedBytes }
        let marginBytes = min(storeBytes, try FileSystemSpace(at: directory).sizeBytes / 8)
        func spareBytes() throws -> Int { try SystemDisk().freeBytes(directory) - newBytes }

        var remaining = backups
        // An incomplete backup replaces no earlier one.
        if backups.last?.isComplete == true {
            for count in (1..<backups.count).reversed() {
                if try spareBytes() - marginBytes >= reserveBytes { break }
                let deleted = try prune(remaining, keeping: count).deleted
                remaining.removeAll { deleted.contains($0.name) }
            }
        }
        guard try spareBytes() - marginBytes / 2 >= reserveBytes else {
            throw StorageError(
                .unavailable,
                "\(directory) has no room for \(newBytes) more bytes: "
                    + "free disk space, or set backup.location to another disk")
        }
        return remaining
    }
}
