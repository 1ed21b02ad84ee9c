import LogCatalog
import LogModel
import LogSegments
import LogStorage
import LogWAL
import ObjectStores

/// Copies one backup out of a repository, verifying every file. All calls block.
public struct Restoring {
    public enum SegmentTarget {
        case directory
        /// Receives the segments that it lacks.
        case bucket(any ObjectStore)
        /// The backup has left them in their bucket.
        case alreadyInBucket
    }

    private static let part = RestoreMarker.name
    /// What an empty data directory may hold; `lost+found` is on every new file system.
    private static let ignoredEntries: Set = [
        "lock", part, RestoreMarker.undoName, "cache", "loaded", "reserve", "reserve-inodes",
        "lost+found",
    ]

    public let backup: StoredBackup
    /// Restores what is intact instead of failing. The catalog still names the rest, so that queries do not omit it silently.
    public var skipsDamaged = false
    /// For a passive copy, the `storage.store` that it is restored with.
    public var storeOfPassiveCopy: String?
    /// Holds the backup's segments. The caller replaces it for a backup with a ``StoredBackup/versionedStore``.
    public var objects: any ObjectStore

    private let repository: BackupRepository
    private let disk = SystemDisk()

    /// - Parameter name: nil selects the newest backup.
    public init(from repository: BackupRepository, name: String? = nil) throws {
        self.repository = repository
        objects = repository.store
        guard try repository.isInitialized else {
            throw StorageError(
                .cannotOpen,
                "there is no backup in \(repository.location): it lacks the file \(BackupRepository.marker)"
            )
        }
        let names = try repository.names().complete
        let available =
            names.isEmpty
            ? "there is no complete one" : "available with --at: " + names.joined(separator: ", ")
        guard let chosen = name ?? names.last, names.contains(chosen) else {
            throw StorageError(
                .cannotOpen,
                "cannot find \(name.map { "backup " + $0 } ?? "a backup") in \(repository.location): \(available)"
            )
        }
        do { backup = try repository.load(chosen) } catch {
            throw StorageError(.corrupt, "cannot read backup \(chosen): \(error); \(available)")
        }
    }

    public var hasSegments: Bool {
        backup.versionedStore != nil || backup.manifest.includesSegments
    }

    /// Opens the newest backup whose catalog is intact.
    public init(anyReadableIn repository: BackupRepository) throws {
        guard let name = try repository.readableBackups().last?.name else {
            try self.init(from: repository)
            return
        }
        try self.init(from: repository, name: name)
    }

    /// Returns whether it had begun to move files into place.
    private static func isCutOff(_ disk: any Disk, _ folder: String) throws(DiskError) -> Bool {
        do throws(DiskError) {
            return try disk.list(folder + "/" + part).contains(BackupRepository.catalogFile)
        } catch {
            if error.isNotFound { return false }
            throw error
        }
    }

    /// The plan for an empty place.
    public var plan: RestorePlan { RestorePlan(backup.snapshot.state, walFiles: backup.walFiles) }

    public func planUndo(in directory: String) throws -> RestorePlan {
        let current = try BackupSource(directory: directory).snapshot()
        guard current.relation(to: backup.snapshot) != .otherStore else {
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) belongs to a different store than \(directory): check --data and --config"
            )
        }
        return RestorePlan(backup.snapshot.state, undoing: current.state)
    }

    /// Returns the requests that this backup has already carried out, and that an older backup can
    /// undo, each with the newest such backup. The latest request comes first.
    public func requestsThatOlderBackupsUndo() throws -> [(request: DeleteRecord, backup: String)] {
        let processed = backup.snapshot.state.deletes.filter { $0.state == .processed }
        if processed.isEmpty { return [] }
        let older = try repository.readableBackups().filter { $0.name < backup.name }
        return processed.sorted { $0.created > $1.created }.compactMap { request in
            let before = older.last { backup in
                !backup.snapshot.state.deletes.contains {
                    $0.id == request.id && $0.state == .processed
                }
            }
            return before.map { (request, $0.name) }
        }
    }

    /// Verifies what an undo may bring back.
    ///
    /// - Parameter skipped: receives one line for each thing that is skipped.
    public func entries(for plan: RestorePlan, skipped: (String) -> Void) throws -> BackedUpEntries
    {
        let segments = backup.snapshot.state.segments
        let needed =
            plan.replaced + plan.later.flatMap { segments.segments(overlapping: $0.extent) }
        let found = try verify(Array(Set(needed)), walFiles: backup.walFiles)
        found.damage.forEach(skipped)
        let damaged = Set(needed.map(\.objectName)).subtracting(found.objects)
        return try BackedUpEntries(
            segments: segments.subset { !damaged.contains($0.objectName) }, in: objects,
            walFiles: found.walFiles.map { repository.path(backup.name, $0) }, in: repository.store)
    }

    /// Removes what an interrupted restore has left in a locked data directory, and throws if it has anything else.
    public func prepareEmpty(_ target: String) throws {
        if try Self.isCutOff(disk, target) {
            for entry in ["segments", "wal"] { disk.removeTree(target + "/" + entry) }
        }
        if let taken = try disk.list(target).sorted().first(where: {
            !Self.ignoredEntries.contains($0)
        }) {
            throw StorageError(
                .cannotOpen,
                "\(target) is not empty (\(taken)): restore into an empty directory, or bring deleted and masked lines back into this "
                    + "store with --mode undo")
        }
    }

    /// Returns the backup's rules and records with the marks of this restore, and without its
    /// sessions, which may have been revoked since.
    public func restoredRules(at now: Timestamp) -> RuleState {
        var rules = backup.snapshot.rules.restored(at: now)
        let dropped = [RecordKind.session, .restore].map(\.rawValue)
        rules.records = rules.records.filter { !dropped.contains($0.key.kind) }
        rules.markRestored(id: .random(in: 0 ... .max))
        rules.records[PassiveCopy.key] = storeOfPassiveCopy.map(PassiveCopy.record)
        return rules
    }

    /// Restores a single node into an empty, locked data directory.
    ///
    /// - Parameters:
    ///   - rules: those of ``restoredRules(at:)``, with what the caller knows of the time since.
    ///   - keepsBackups: later backups of the restored store will not replace the existing ones.
    /// - Returns: one line for each thing that is skipped.
    public func restoreNode(
        _ plan: RestorePlan, to target: String, segments: SegmentTarget, keepsBackups: Bool,
        rules: RuleState
    ) throws
        -> [String]
    {
        if case .directory = segments,
            !hasSegments && !backup.snapshot.state.segments.isEmpty && !skipsDamaged
        {
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) leaves its segments in a bucket: set storage.store")
        }
        // Everything is assembled next to its place and then renamed.
        let part = target + "/" + Self.part
        disk.removeTree(part)
        for entry in ["segments", "wal"] { try disk.makeDirectory(part + "/" + entry) }
        let local = DiskStore(disk: disk, root: part)
        let skipped =
            switch segments {
            case .directory: try copy(plan, segments: local, linkingInto: part, wal: local)
            case .bucket(let bucket): try copy(plan, segments: bucket, linkingInto: nil, wal: local)
            case .alreadyInBucket: try copy(plan, segments: nil, linkingInto: nil, wal: local)
            }
        var change = CatalogChange()
        let states = try repository.readableBackups().map(\.snapshot.state)
        // Later backups share the repository's `segments/`, so their ids must not be used again.
        change.reservingSegments = states.map(\.nextSegment).max()
        if keepsBackups { change.lifecycle.drops = (states.map(\.lifecycle.drops).max() ?? 0) + 1 }
        var snapshot = backup.snapshot
        snapshot.state = plan.catalog
        snapshot.rules = rules
        try snapshot.write(to: part + "/" + BackupRepository.catalogFile, then: change)
        for path in [part + "/segments", part + "/wal", part] { try disk.syncDirectory(path) }
        for entry in ["segments", "wal", BackupRepository.catalogFile] {
            try disk.rename(part + "/" + entry, to: target + "/" + entry)
            try disk.syncDirectory(target)
        }
        disk.removeTree(part)
        return skipped
    }

    /// Copies a cluster's segments and WAL objects into a bucket. The caller installs the catalog.
    ///
    /// - Parameter begin: runs after the backup is verified, before the first write.
    /// - Returns: what is skipped, the flushed position of each restored WAL, and the highest node number of any backup.
    public func restoreObjects(to bucket: any ObjectStore, begin: () throws -> Void) throws -> (
        skipped: [String], wals: [UInt64: UInt64], highestNode: UInt64
    ) {
        let nodes = Set(backup.walFiles.compactMap { BucketLog.parse($0)?.node })
        return (
            try copy(plan, segments: bucket, linkingInto: nil, wal: bucket, begin: begin),
            backup.snapshot.cluster?.flushedWALs.filter { nodes.contains($0.key) } ?? [:],
            try repository.readableBackups().compactMap(\.snapshot.cluster?.nextNode).max() ?? 0
        )
    }

    /// Replaces the corrupt or missing objects of a live store with intact copies. Servers may be running.
    ///
    /// - Returns: the objects that the repository has no intact copy of.
    public func repair(
        _ damaged: Set<String>, of catalog: CatalogState, in store: any DeletableStore
    ) throws -> Set<String> {
        let backedUp = Set(try repository.readableBackups().flatMap(\.snapshot.state.segments))
        let (byObject, byOrder) = (
            Dictionary(grouping: backedUp, by: \.objectName),
            Dictionary(grouping: backedUp, by: \.order)
        )
        let (live, check) = (
            Dictionary(grouping: catalog.segments, by: \.objectName), DeepCheck(objects: objects)
        )
        let known = backedUp.union(catalog.segments)
        return try damaged.filter { name in
            guard let records = live[name] else { return true }
            try verifyReplaceable(
                records[0], in: store, known: known, retired: catalog.lifecycle.retired)
            let isBackedUp =
                objects is S3Originals
                || byObject[name]?.describesSameEntries(asEachOf: records) == true
            if isBackedUp, try check.isIntact(records) {
                try objects.open(name).copy(to: store.overwrite(name))
            } else if let original = try byOrder[records[0].order]?.first(where: {
                try records[0].isMoved(from: $0) && check.isIntact([$0])
            }) {
                try original.part(of: objects.open(original.objectName)).copy(
                    to: store.overwrite(name))
            }
            return try !DeepCheck(objects: store).isIntact(records)
        }
    }

    /// Throws if the object only seems damaged, because an earlier release has used its name again for other segments.
    private func verifyReplaceable(
        _ record: SegmentRecord, in store: any ObjectStore, known: Set<SegmentRecord>,
        retired: [UInt64: Retirement]
    ) throws {
        guard let object = try StoredObject.read([record.objectID], from: store).first else {
            return
        }
        let others = object.segments.map(\.record).filter { stored in
            retired[stored.id]?.describes(stored) != true
                && !known.contains {
                    $0.extent == stored.extent && $0.storedBytes == stored.storedBytes
                }
        }
        guard !others.isEmpty, try DeepCheck(objects: store).isIntact(others) else { return }
        let name = record.objectName
        throw StorageError(
            .cannotOpen,
            "cannot repair \(name): it holds other intact segments, which no catalog or backup has; "
                + "run `sigyn catalog drop \(name)`, after which the server adds them")
    }

    /// Returns the intact objects, the WAL files that exist, and one line for each thing that is skipped.
    private func verify(_ segments: [SegmentRecord], walFiles: [String]) throws -> (
        objects: [String], walFiles: [String], damage: [String]
    ) {
        let (repository, checksums) = (repository, backup.manifest.files)
        let objects = Dictionary(grouping: segments, by: \.objectName).sorted { $0.key < $1.key }
        let isIntact = try OwnThread.map(objects, threads: 4) {
            [store = self.objects] name, records in
            guard try store.contains(name) else { return false }
            guard let expected = checksums[name] else {
                return try DeepCheck(objects: store).isIntact(records)
            }
            return try !Safeguard.backupVerification.isEnabled
                || store.open(name).checksum() == expected
        }
        var damage = zip(objects, isIntact).filter { !$1 }.map {
            "\($0.0.key) (\($0.0.value[0].extent)) is corrupt or missing in the backup"
        }
        let states = try OwnThread.map(walFiles, threads: 8) {
            [path = repository.path(backup.name)] name in
            guard try repository.store.contains(path + name) else {
                return (isPresent: false, isIntact: false)
            }
            let differs = try checksums[name].map {
                try $0 != repository.store.open(path + name).checksum()
            }
            return (isPresent: true, isIntact: differs != true)
        }
        damage += zip(walFiles, states).filter { !$1.isIntact }.map {
            "\($0.0) is corrupt or missing in the backup"
        }
        let walFiles = zip(walFiles, states).filter { $1.isPresent }.map(\.0)
        damage += backup.manifest.problems.filter { !$0.hasPrefix("segments/") }
        if let first = damage.first, !skipsDamaged {
            let more = damage.count > 1 ? " (and \(damage.count - 1) more problems)" : ""
            throw StorageError(
                .corrupt,
                "backup \(backup.name) is damaged: \(first)\(more); choose another with --at, or restore the rest with --skip-damaged"
            )
        }
        return (zip(objects, isIntact).filter { $1 }.map(\.0.key), walFiles, damage)
    }

    /// Verifies all that it copies before it writes anything.
    private func copy(
        _ plan: RestorePlan, segments: (any ObjectStore)?, linkingInto directory: String?,
        wal: any ObjectStore,
        begin: () throws -> Void = {}
    ) throws -> [String] {
        let repository = repository
        let (objects, walFiles, damage) = try verify(
            segments == nil ? [] : plan.lacking, walFiles: plan.walFiles)
        try begin()
        if let segments {
            let present = Set(try segments.list("segments/"))
            let names = objects.filter { !present.contains($0) }
            _ = try OwnThread.map(names, threads: 4) {
                [store = self.objects, hasCopies = backup.versionedStore == nil] name in
                if hasCopies, let from = repository.directory, let directory,
                    try SystemDisk().linkIfPossible(from + "/" + name, to: directory + "/" + name)
                {
                    return
                }
                try store.open(name).copy(to: segments.write(name))
            }
        }
        // A corrupt WAL file is restored too: the server recovers its intact records.
        _ = try OwnThread.map(walFiles, threads: 4) { [path = repository.path(backup.name)] name in
            try repository.store.open(path + name).copy(to: wal.write(name))
        }
        return damage
    }
}
