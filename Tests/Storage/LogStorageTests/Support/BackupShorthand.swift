import LogModel
import LogStorage
import ObjectStores
import StoreTools

extension Backup {
    /// A backup of a data directory into a directory.
    init(of directory: String, into target: String, hasSegments: Bool) {
        self.init(of: BackupSource(directory: directory), into: BackupRepository(directory: target))
        includesSegments = hasSegments
    }

    /// Runs as `sigyn backup --keep` does.
    func run(name: String, keeping: Int) throws(StorageError) -> Outcome {
        try run(BackupPolicy(.command(keep: keeping)), now: 0) { _ in name }.outcome
    }
}

extension Restoring {
    /// Restores a single node with local segments, and returns what is skipped.
    func restoreNode(to target: String, now: Timestamp) throws -> [String] {
        let lock = try DirectoryLock(target, disk: SystemDisk())
        defer { lock.unlock() }
        try prepareEmpty(target)
        return try restoreNode(plan, to: target, segments: .directory, keepsBackups: false, rules: restoredRules(at: now))
    }

    /// Restores a single node from a directory.
    static func run(from source: String, to target: String, name: String? = nil) throws {
        _ = try Restoring(from: BackupRepository(directory: source), name: name).restoreNode(to: target, now: 0)
    }
}
