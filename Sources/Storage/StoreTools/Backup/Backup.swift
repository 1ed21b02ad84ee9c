import LogCatalog
import LogModel
import LogSegments
import LogStorage
import ObjectStores

/// Copies a store into a repository while servers use it, or while none does. Segments are immutable, so only new ones are copied. Blocks.
///
///     try Backup(of: BackupSource(directory: "data"), into: BackupRepository(directory: "/mnt/backup"))
///         .run(BackupPolicy(.command(keep: 7)), now: now) { _ in name }
public struct Backup {
    public struct Outcome: Equatable, Sendable {
        public var segments = 0
        /// The objects that no older backup had, and how many of these were copied instead of linked.
        public var added = 0
        public var copied = 0
        public var logFiles = 0
        public var includesSegments = true
        /// Backups beyond the number to keep that were not deleted, because the new one is not known to supersede them.
        public var retained: [String] = []
        /// The earlier backups that the policy does not allow this one to delete, however many there are.
        public var untouched: [String] = []
        /// The earlier backups that were deleted.
        public var deleted: [String] = []
        /// Those that were deleted beforehand, to make room.
        public var deletedForSpace: [String] = []
        /// Objects that are corrupt or missing in the store; the repository has an intact copy.
        public var corruptInSource: Set<String> = []
        /// Objects whose copy was corrupt and has been replaced.
        public var repaired: Set<String> = []
        /// Acknowledged data that the backup lacks. If there is any, no earlier backup was deleted.
        public var problems: [String] = []
        /// About files that other users can read, or that the server's user cannot.
        public var permissionWarnings: [String] = []
    }

    /// The maximum number of passes over the segments; each copies only what merges have replaced during the previous one.
    private static let passesMax = 20

    /// If false, only the catalog and the WAL are copied.
    public var includesSegments = true
    /// The `s3://bucket/prefix` whose object versions take the place of copies of the segments.
    public var versionedStore: String?
    /// For a scheduled backup, the end of the lease that it begins.
    public var leaseEnd: Timestamp?
    /// What the caller knows the source to lack.
    public var problems: [String] = []
    /// An unfinished backup in a bucket with this name or a later one may still be running, and is left alone.
    public var runningSince = ""

    private let source: BackupSource
    private let repository: BackupRepository

    public init(of source: BackupSource, into repository: BackupRepository) { (self.source, self.repository) = (source, repository) }

    /// - Parameter naming: gets the newest backup's name, and returns one that sorts after it.
    public func run(
        _ policy: BackupPolicy, now: Timestamp, naming: (String?) -> String
    ) throws(StorageError) -> (name: String, outcome: Outcome) {
        var manifest = BackupManifest()
        manifest.origin = policy.origin
        do {
            if try source.snapshot().rules.isPassive { throw StorageError(.cannotOpen, PassiveCopy.rejection(of: "back it up")) }
            try repository.prepare()
            let lock = try repository.lock()
            defer { lock?.unlock() }
            let name = naming(try repository.names().complete.last)
            let permissionWarnings = repository.makePrivate()
            var earlier = try earlierBackups(before: name)
            // After the earlier backups, so that none of them is newer.
            let current = try source.snapshot()
            let writer = source.writer(at: current)
            manifest.writer = writer
            // A copy has usually diverged from its original too, but needs another remedy.
            if earlier.last.map({ current.relation(to: $0.snapshot) }) != .otherStore {
                try repository.verifyAvailable(to: writer, now: now)
            }
            try check(current, against: earlier)
            try repository.claim(for: current.state.lifecycle.storeID, isProven: !earlier.isEmpty)
            for left in try repository.names().unfinished where lock != nil || left < runningSince { try repository.remove(left) }
            manifest.deletedForSpace = try makeRoom(for: current, among: earlier, policy)
            earlier.removeAll { manifest.deletedForSpace.contains($0.name) }
            try repository.take(for: writer, now: now, until: leaseEnd)
            var outcome: Outcome
            do { outcome = try write(name, manifest, from: current, after: earlier, isQuick: policy.isQuick) } catch {
                // The commit may have succeeded although it reported an error.
                if try !repository.names().complete.contains(name) { try repository.remove(name) }
                throw error
            }
            outcome.permissionWarnings = permissionWarnings
            outcome.deletedForSpace = manifest.deletedForSpace
            if outcome.problems.isEmpty { try rotate(earlier + [try repository.load(name)], of: writer, policy, noting: &outcome) }
            return (name, outcome)
        } catch {
            let count = manifest.deletedForSpace.count
            let loss = count == 0 ? "" : "; to make room for it, \(plural(count, "older backup")) had been deleted"
            throw StorageError(.unavailable, "cannot complete the backup: \(error)\(loss)")
        }
    }

    /// Deletes the oldest backups if the new one fits its disk only without them, and returns their names.
    private func makeRoom(for current: CatalogSnapshot, among earlier: [StoredBackup], _ policy: BackupPolicy) throws -> [String] {
        guard let reserveBytes = policy.reserveBytes, let directory = repository.directory else { return [] }
        let segments = includesSegments && versionedStore == nil ? Array(current.state.segments) : []
        // The catalog is about as large as the last one. It passes through SQLite's WAL and a scratch file.
        let catalogBytes = 3 * (earlier.last?.manifest.files[BackupRepository.catalogFile]?.size ?? 0) + (1 << 20)
        let demand = BackupRepository.Demand(segments: segments, otherBytes: try source.unflushedBytes(at: current) + catalogBytes)
        // An incomplete backup replaces no earlier one.
        let superseded = earlier.last?.isComplete == true ? Array(earlier.chain(of: source.writer(at: current)).dropLast()) : []
        let deleted = try repository.backupsToDelete(
            for: demand, among: earlier, candidates: policy.deletable(among: superseded).map(\.name),
            reserveBytes: SystemDisk().isSameFileSystem(directory, policy.dataDirectory) ? reserveBytes : nil)
        if !deleted.isEmpty { try repository.prune(deleted, of: earlier, sparing: Set(segments.map(\.objectName))) }
        return deleted
    }

    /// Deletes the surplus backups that the new one, which is the last of `all`, supersedes.
    private func rotate(_ all: [StoredBackup], of writer: BackupWriter, _ policy: BackupPolicy, noting outcome: inout Outcome) throws {
        let chain = all.chain(of: writer)
        let unrelated = all.dropLast(chain.count)
        let deletable = Set(policy.deletable(among: chain).map(\.name))
        outcome.deleted = policy.surplus(among: chain)
        outcome.untouched = chain.map(\.name).filter { !deletable.contains($0) }
        outcome.retained = policy.surplus(among: all).filter { name in unrelated.contains { $0.name == name } }
        try repository.prune(outcome.deleted, of: all)
    }

    private func earlierBackups(before name: String) throws -> [StoredBackup] {
        let names = try repository.names().complete
        if let last = names.last, last >= name {
            throw StorageError(
                .unavailable, "backup \(last) is not older than this one: check the clock; if it was wrong then, rename states/\(last)")
        }
        return try names.map { name in
            do { return try repository.load(name) } catch { throw repository.unreadable(name, error) }
        }
    }

    /// Rejects a store that does not belong to the existing backups, before anything is written.
    private func check(_ current: CatalogSnapshot, against earlier: [StoredBackup]) throws {
        guard let newest = earlier.last else { return }
        let remedy =
            "check --data and --config; to recover the backed-up data, run `sigyn restore \(repository.location)` with an empty data "
            + "directory; to back up this store, use a new location"
        let backup = "backup \(newest.name) in \(repository.location)"
        switch current.relation(to: newest.snapshot) {
        case .successor, .unproven: break
        case .otherStore: throw StorageError(.cannotOpen, "\(backup) belongs to a different store than \(source.name): \(remedy)")
        case .rolledBack:
            let id = source.writer(at: current).id
            if let copy = newest.manifest.writer, copy.id != id, earlier.contains(where: { $0.manifest.writer?.id == id }) {
                throw StorageError(
                    .cannotOpen,
                    "a copy of this store (\(copy)) has made \(backup), and the two have diverged: back up this store to a new location")
            }
            throw StorageError(.cannotOpen, "\(source.name) is older than \(backup), or has diverged from it: \(remedy)")
        }
        if !includesSegments, try repository.hasSegments {
            throw StorageError(.cannotOpen, "\(backup) includes segments, and the new one would not: use a new location")
        }
    }

    /// Copies the WAL before the final read of the catalog: a WAL file that vanishes meanwhile is then in a segment that the catalog names.
    private func write(
        _ name: String, _ manifest: BackupManifest, from first: CatalogSnapshot, after earlier: [StoredBackup], isQuick: Bool
    ) throws -> Outcome {
        try repository.put([], as: repository.path(name, "started"))
        if let directory = repository.directory { try SystemDisk().makeDirectory(directory + "/segments") }
        let segments = try segmentBackup(after: earlier, isQuick: isQuick)
        var manifest = manifest
        manifest.includesSegments = includesSegments && versionedStore == nil
        manifest.versionedStore = versionedStore
        var results: [String: SegmentBackup.Result?] = [:]
        /// Returns false if an object could not be copied: it may have been merged meanwhile.
        func copySegments(of snapshot: CatalogSnapshot) throws -> Bool {
            guard manifest.includesSegments else { return true }
            let objects = Array(Dictionary(grouping: snapshot.state.segments, by: \.objectName).filter { results[$0.key] == nil })
            let copied = try OwnThread.map(objects, threads: 4) { try segments.run($0.value) }
            for (object, result) in zip(objects, copied) { results[object.key] = .some(result) }
            return copied.allSatisfy { $0?.action ?? .keptForDamagedSource != .keptForDamagedSource }
        }
        _ = try copySegments(of: first)
        let wal = try WALBackup(of: source, into: repository, backup: name)
        for _ in 0..<Self.passesMax {
            let snapshot = try source.snapshot()
            guard try copySegments(of: snapshot) else { continue }
            (manifest.files, manifest.cluster) = (try wal.keepUnflushed(snapshot), snapshot.cluster)
            var outcome = Outcome(
                segments: snapshot.state.segments.count, logFiles: manifest.files.count, includesSegments: manifest.includesSegments,
                problems: problems + wal.problems(snapshot))
            for record in snapshot.state.objects where manifest.includesSegments {
                let result = results[record.objectName] ?? nil
                manifest.files[record.objectName] = result?.checksum
                outcome.count(result?.action, record)
            }
            if versionedStore != nil { outcome.problems += try missingSegments(of: snapshot) }
            manifest.problems = outcome.problems
            try commit(name, snapshot, manifest)
            // An earlier backup may hold the only intact copy. The catalog carries these into a restore.
            outcome.problems += snapshot.state.lifecycle.damagedWAL.values.map(\.message).sorted()
            return outcome
        }
        throw StorageError(.unavailable, "segments are replaced faster than they can be copied: try again later")
    }

    /// Returns one line for each object that the store has lost. Its versions will expire, so someone must repair it before.
    private func missingSegments(of snapshot: CatalogSnapshot) throws -> [String] {
        let present = Set(try source.segments.list("segments/"))
        let current = try source.snapshot().state.segments
        let missing = snapshot.state.objects.filter { !present.contains($0.objectName) && current.holds($0) }
        return missing.map { "\($0.objectName) (\($0.extent)) is missing in the store" }
    }

    private func segmentBackup(after earlier: [StoredBackup], isQuick: Bool) throws -> SegmentBackup {
        let needed = Set(earlier.flatMap(\.snapshot.state.segments))
        return SegmentBackup(
            source: source.segments, sourceDirectory: source.segmentDirectory, repository: repository,
            present: Set(try repository.store.list("segments/")), needed: Dictionary(grouping: needed, by: \.objectName),
            checksums: earlier.reduce(into: [:]) { $0.merge($1.manifest.files) { $1 } }, isQuick: isQuick)
    }

    private func commit(_ name: String, _ snapshot: CatalogSnapshot, _ manifest: BackupManifest) throws {
        let file = BackupRepository.catalogFile
        if let directory = repository.directory {
            for path in ["segments", "states", ""] { try SystemDisk().syncDirectory(directory + "/" + path) }
        }
        try repository.withScratchDirectory(for: name) { scratch in
            try snapshot.write(to: scratch + "/" + file)
            let catalog = try DiskStore(disk: SystemDisk(), root: scratch).open(file)
            var manifest = manifest
            manifest.files[file] = try catalog.checksum()
            try repository.put(manifest.bytes, as: repository.path(name, BackupRepository.manifestFile))
            try catalog.copy(to: repository.store.write(repository.path(name, file)))
        }
    }
}

extension Backup.Outcome {
    fileprivate mutating func count(_ action: SegmentBackup.Result.Action?, _ record: SegmentRecord) {
        switch action {
        case .kept: break
        case .linked: added += 1
        case .copied: (added, copied) = (added + 1, copied + 1)
        case .repaired: repaired.insert(record.objectName)
        case .keptForDamagedSource: corruptInSource.insert(record.objectName)
        case nil: problems.append("\(record.objectName) (\(record.extent)) is corrupt or missing in the store")
        }
    }
}
