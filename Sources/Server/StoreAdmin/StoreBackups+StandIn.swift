import LogCatalog
import LogModel
import ObjectStores
import StoreTools

/// `stand-in.json`: the changes to users, tokens and receivers that copies have made while they
/// stood in for their original (docs/format/backup.md).
private struct StandInFile: Codable {
    struct Copy: Codable {
        let writer: String
        let changed: [CatalogRecord]
        let removed: [CatalogRecord.Key]
    }

    static let name = "stand-in.json"
    static let version = 1

    /// The end of the original's last heartbeat. A later one shows that it has returned.
    let heartbeat: Timestamp
    var copies: [Copy] = []
}

extension StoreBackups {
    /// Returns what copies have changed since the last heartbeat in this location.
    func standInChanges() throws -> RecordChange {
        let copies = try standInFile().copies
        var change = RecordChange(putting: copies.flatMap(\.changed))
        for key in copies.flatMap(\.removed) { change.remove(key) }
        return change
    }

    /// Replaces the changes of one copy.
    func record(_ change: RecordChange, ofStandIn writer: BackupWriter) throws {
        var file = StandInFile(heartbeat: try lastHeartbeatEnd())
        do { file = try standInFile() } catch let error as StorageError where error.kind == .corrupt
        {
            // The write below repairs the file.
        }
        file.copies.removeAll { $0.writer == writer.id }
        file.copies.append(
            StandInFile.Copy(
                writer: writer.id, changed: change.sorted, removed: change.removing.sorted()))
        let bytes = ChecksummedJSON.encode(file, version: StandInFile.version)
        let name = StandInFile.name
        try MemoryReader(bytes: bytes, name: name).copy(to: files.overwrite(name))
    }

    /// Returns an empty file in place of a missing or obsolete one.
    private func standInFile() throws -> StandInFile {
        let empty = StandInFile(heartbeat: try lastHeartbeatEnd())
        guard try files.contains(StandInFile.name) else { return empty }
        let bytes = try files.readAll(StandInFile.name)
        guard ChecksummedJSON.isIntact(bytes) else {
            throw StorageError(.corrupt, "\(StandInFile.name) is corrupt")
        }
        let file = try VersionedJSON.decode(
            StandInFile.self, version: StandInFile.version, from: bytes)
        return file.heartbeat == empty.heartbeat ? file : empty
    }

    private func lastHeartbeatEnd() throws -> Timestamp {
        try repository.lastHeartbeat()?.until ?? 0
    }
}
