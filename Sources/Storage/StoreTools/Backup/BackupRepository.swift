import Glibc
import LogCatalog
import LogModel
import LogWAL
import Migrations
import ObjectStores

/// The backups of one store, in a directory or below a prefix of a bucket (docs/format/backup.md). All calls block.
///
///     sigyn-backups                                 marks the location
///     store                                         the id of the store
///     writer.json                                   the instance of the store that uses the location
///     heartbeat.json, access.json                   its last sign of life; its current users, tokens and receivers
///     segments/0000000000000042.seg                 shared by all backups
///     states/20261218T052000Z/manifest.json, wal/…  one backup
///     states/20261218T052000Z/catalog.sqlite        written last: without it the backup does not exist
public struct BackupRepository: Sendable {
    public static let markers = [marker, BackupMigration.marker]
    static let marker = "sigyn-backups"
    /// What a location may hold before it is a repository: a new file system's directory, and an unfinished marker.
    public static let unusedNames = ["lost+found", marker + ".part"]
    static let catalogFile = "catalog.sqlite"
    static let manifestFile = "manifest.json"
    /// The version of the JSON files beside the backups.
    static let fileVersion = 1
    private static let markerText = "Backups of a Sigyn store. `sigyn restore` reads them, `sigyn backup` adds to them.\n"

    public let location: String
    let store: any DeletableStore
    /// Nil for a bucket.
    let directory: String?

    public init(directory: String) {
        (location, store, self.directory) = (directory, DiskStore(disk: SystemDisk(), root: directory), directory)
    }

    public init(bucket: any DeletableStore, location: String) { (self.location, store, directory) = (location, bucket, nil) }

    public static func isAt(directory: String) -> Bool { markers.contains { SystemDisk().exists(directory + "/" + $0) } }

    func path(_ backup: String, _ file: String = "") -> String { "states/\(backup)/\(file)" }

    public var hasSegments: Bool { get throws { try !store.list("segments/").isEmpty } }

    var isInitialized: Bool { get throws { try Self.markers.contains(where: store.contains) } }

    /// Marks an empty location as a repository.
    func prepare() throws {
        if try isInitialized { return }
        if let other = try store.list("").first(where: { !Self.unusedNames.contains($0) }) {
            throw StorageError(.cannotOpen, "\(location) is not empty (\(other)): backups need a directory or prefix of their own")
        }
        try put(Array(Self.markerText.utf8), as: Self.marker)
    }

    /// Waits a while for another backup to end. Returns nil for a bucket, which has no lock.
    func lock() throws -> FileLock? {
        guard let directory else { return nil }
        for _ in 0..<150 {
            if let lock = try FileLock(directory + "/lock") { return lock }
            OwnThread.sleep(seconds: 0.2)
        }
        throw StorageError(.unavailable, "another backup to \(location) is running: try again when it has ended")
    }

    /// Closes the existing backups to other users, and returns warnings about those that stay open.
    func makePrivate() -> [String] {
        guard let directory else { return [] }
        return SystemDisk().makePrivate(in: directory) { $0 == "segments" || $0 == "states" }
    }

    /// Records the store that the segments belong to, which stays known when the catalogs of its backups are lost.
    ///
    /// - Parameter isProven: an existing backup shows that this is the same store.
    func claim(for id: Int64?, isProven: Bool) throws {
        let (name, text) = ("store", Array("\(id ?? 0)\n".utf8))
        let recorded = try store.contains(name) ? store.open(name).readAll() : nil
        if recorded == text, try !store.contains(BackupMigration.marker) { return }
        let isInterruptedByEarlierRelease = try recorded == nil && names().unfinished.contains(where: BackupMigration.isUnfinished)
        if try !isProven && recorded != text && !isInterruptedByEarlierRelease && hasSegments && Safeguard.backupLineage.isEnabled {
            throw StorageError(.cannotOpen, "\(location) has no complete backup, but segments of a different store: use a new location")
        }
        try put(text, as: name)
        try put(Array(Self.markerText.utf8), as: Self.marker)
        try store.delete(BackupMigration.marker)
    }

    func put(_ bytes: [UInt8], as name: String) throws { try MemoryReader(bytes: bytes, name: name).copy(to: store.overwrite(name)) }

    func write(_ record: some Encodable, as name: String) throws {
        try put(ChecksummedJSON.encode(record, version: Self.fileVersion), as: name)
    }

    /// A corrupt file proves nothing, so it counts as absent.
    func read<Record: Decodable>(_ type: Record.Type, from name: String) throws -> Record? {
        guard try store.contains(name) else { return nil }
        // One request, because a lease or heartbeat may be replaced between two.
        let bytes = try store.readAll(name)
        guard ChecksummedJSON.isIntact(bytes) else { return nil }
        do { return try VersionedJSON.decode(type, version: Self.fileVersion, from: bytes) } catch {
            throw StorageError(.cannotOpen, "\(name) has a later format: use a newer sigyn")
        }
    }

    /// Returns the names of all files below a prefix, at any depth.
    func files(below prefix: String) throws -> [String] {
        let names = try store.list(prefix)
        guard let directory else { return names }
        return try names.flatMap { name in SystemDisk().isDirectory(directory + "/" + name) ? try files(below: name + "/") : [name] }
    }

    /// Returns the names of the complete and of the unfinished backups, oldest first.
    public func names() throws -> (complete: [String], unfinished: [String]) {
        let listed = try store.list("states/")
        let all = Set(listed.compactMap { $0.split(separator: "/").dropFirst().first.map(String.init) })
        let complete = try all.filter { try !BackupMigration.isUnfinished($0) && store.contains(path($0, Self.catalogFile)) }
        return (complete.sorted(), all.subtracting(complete).sorted())
    }

    private func manifest(of backup: String) throws -> BackupManifest? {
        let name = path(backup, Self.manifestFile)
        return try store.contains(name) ? BackupManifest(parsing: store.open(name).readAll()) : nil
    }

    /// Returns the newest backup that is not known to be made by hand.
    public func newestScheduled() throws -> (name: String, deletedForSpace: [String])? {
        for name in try names().complete.reversed() {
            let manifest: BackupManifest?
            do { manifest = try self.manifest(of: name) } catch {
                // A backup by hand may have deleted it meanwhile.
                guard try store.contains(path(name, Self.catalogFile)) else { continue }
                throw unreadable(name, error)
            }
            if manifest?.isByHand != true { return (name, manifest?.deletedForSpace ?? []) }
        }
        return nil
    }

    func unreadable(_ name: String, _ error: any Error) -> StorageError {
        let remedy = "use a new location, or remove \(location)/states/\(name)"
        return StorageError(.corrupt, "cannot read backup \(name), so it is not replaced: \(remedy) (\(error))")
    }

    /// Reads the catalog and manifest of a backup, and verifies their checksums.
    public func load(_ name: String) throws -> StoredBackup {
        let stored = try self.manifest(of: name)
        let reader = try store.open(path(name, Self.catalogFile))
        if let stored, try reader.checksum() != stored.files[Self.catalogFile] {
            throw StorageError(.corrupt, "\(Self.catalogFile) is corrupt (checksum mismatch)")
        }
        var snapshot: CatalogSnapshot
        if let directory {
            snapshot = try CatalogSnapshot(path: directory + "/" + path(name, Self.catalogFile))
        } else {
            snapshot = try withScratchDirectory(for: name) { scratch in
                try reader.copy(to: DiskStore(disk: SystemDisk(), root: scratch).write(Self.catalogFile))
                return try CatalogSnapshot(path: scratch + "/" + Self.catalogFile)
            }
        }
        let (manifest, names) = try stored.map { ($0, Array($0.files.keys)) } ?? migrated(name, snapshot)
        snapshot.cluster = manifest.cluster
        let walFiles = names.filter { $0.hasPrefix("wal/") && snapshot.isUnflushed($0) }.sorted()
        snapshot.walEnd = LogPlace(number: snapshot.state.flushedLog, length: .max)
        if let last = walFiles.last, let number = WALFormat.fileNumber(String(last.dropFirst("wal/".count))) {
            snapshot.walEnd = LogPlace(number: number, length: try manifest.files[last]?.size ?? store.open(path(name, last)).size())
        }
        return StoredBackup(name: name, snapshot: snapshot, manifest: manifest, walFiles: walFiles)
    }

    /// Returns the manifest, without checksums, and the files of a backup that predates manifests.
    private func migrated(_ name: String, _ snapshot: CatalogSnapshot) throws -> (BackupManifest, [String]) {
        guard BackupMigration.predatesManifests(level: snapshot.state.format.rawValue) else {
            throw StorageError(.corrupt, "\(Self.manifestFile) is missing")
        }
        var manifest = BackupManifest()
        manifest.includesSegments = try hasSegments
        return (manifest, try files(below: path(name)).map { String($0.dropFirst(path(name).count)) })
    }

    /// Leaves out the corrupt ones, which must not prevent a restore of another.
    func readableBackups() throws -> [StoredBackup] {
        try names().complete.compactMap { name in
            do { return try load(name) } catch {
                if (error as? ObjectStoreError)?.kind == .unavailable { throw error }
                return nil
            }
        }
    }

    /// Provides a local directory, because SQLite cannot work in a bucket.
    func withScratchDirectory<T>(for backup: String, _ body: (String) throws -> T) throws -> T {
        let parent = directory.map { $0 + "/" + path(backup) } ?? (getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp") + "/"
        let scratch = parent + "sigyn-backup-\(UInt64.random(in: 0 ... .max))"
        try SystemDisk().makeDirectory(scratch)
        defer { SystemDisk().removeTree(scratch) }
        return try body(scratch)
    }

    func remove(_ backup: String) throws {
        try store.delete(path(backup, Self.catalogFile))
        try store.syncDeletions(in: path(backup))
        if let directory { return SystemDisk().removeTree(directory + "/states/" + backup) }
        for name in try store.list(path(backup)) { try store.delete(name) }
    }

    /// Deletes backups, then the segments that no remaining one needs.
    ///
    /// - Parameter spared: the objects that the next backup needs.
    func prune(_ deleted: [String], of all: [StoredBackup], sparing spared: Set<String> = []) throws {
        for name in deleted { try remove(name) }
        let kept = all.filter { !deleted.contains($0.name) }
        let needed = kept.reduce(into: spared) { $0.formUnion($1.copiedObjects) }
        // A bucket has no lock. In this order, a backup that another process is writing shows before any of its segments does.
        let unneeded = try store.list("segments/").filter { !needed.contains($0) }
        let (complete, unfinished) = try names()
        if unfinished.isEmpty && complete == kept.map(\.name) { for name in unneeded { try store.delete(name) } }
    }
}

/// One complete backup.
public struct StoredBackup {
    public let name: String
    public let snapshot: CatalogSnapshot
    let manifest: BackupManifest
    /// Names below `wal/`, ascending.
    public let walFiles: [String]

    /// Whether it has all that was acknowledged when it began.
    public var isComplete: Bool { manifest.problems.isEmpty && snapshot.state.lifecycle.damagedWAL.isEmpty }
    /// Nil if the backup does not name it.
    public var writer: BackupWriter? { manifest.writer }
    /// See ``Backup/versionedStore``.
    public var versionedStore: String? { manifest.versionedStore }
    public var segmentCount: Int { snapshot.state.segments.count }
    /// The objects below the location's `segments/` that it may need.
    var copiedObjects: Set<String> { versionedStore == nil ? Set(snapshot.state.segments.map(\.objectName)) : [] }
}
