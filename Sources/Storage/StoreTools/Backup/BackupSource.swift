import LogCatalog
import LogModel
import LogWAL
import ObjectStores

/// A store as a backup reads it. Servers may be changing it meanwhile.
public struct BackupSource {
    /// The store's location, for messages.
    let name: String
    let segments: any ObjectStore
    /// Holds the names below `wal/`.
    let wal: any ObjectStore
    /// Set if the segments are local files, which can be hard-linked.
    let segmentDirectory: String?
    let snapshot: () throws -> CatalogSnapshot

    func writer(at snapshot: CatalogSnapshot) -> BackupWriter {
        snapshot.cluster == nil ? BackupWriter(directory: name, rules: snapshot.rules) : BackupWriter(prefix: name, rules: snapshot.rules)
    }

    /// Returns the size of the WAL files or objects that a backup would copy now.
    func unflushedBytes(at snapshot: CatalogSnapshot) throws -> Int {
        let names = try wal.list("wal/").filter(snapshot.isUnflushed)
        return try OwnThread.map(names, threads: snapshot.cluster == nil ? 1 : 8) { [wal] name in
            // It may have been flushed meanwhile.
            do { return try wal.open(name).size() } catch { return try wal.contains(name) ? wal.open(name).size() : 0 }
        }.reduce(0, +)
    }

    /// A single node.
    ///
    /// - Parameter bucket: holds the segments; nil if they are in the directory.
    public init(directory: String, bucket: (any ObjectStore)? = nil) {
        (name, wal) = (directory, DiskStore(disk: SystemDisk(), root: directory))
        (segments, segmentDirectory) = (bucket ?? wal, bucket == nil ? directory : nil)
        snapshot = {
            var snapshot = try CatalogSnapshot(path: directory + "/catalog.sqlite")
            snapshot.walEnd = try LogFolder(disk: SystemDisk(), folder: directory + "/wal", report: { _ in })
                .end(flushed: snapshot.state.flushedLog)
            return snapshot
        }
    }

    /// A cluster.
    public init(name: String, bucket: any ObjectStore, snapshot: @escaping () throws -> CatalogSnapshot) {
        (self.name, segments, wal, segmentDirectory, self.snapshot) = (name, bucket, bucket, nil, snapshot)
    }
}

/// Everything that a catalog holds at one time, and its place in the store's history.
public struct CatalogSnapshot {
    public internal(set) var state: CatalogState
    public internal(set) var rules: RuleState
    /// Nil for a single node.
    public internal(set) var cluster: ClusterPosition?
    var identity: CatalogIdentity?
    var runs: [ServerRun] = []
    var walEnd = LogPlace(number: 0, length: 0)

    public init(shared state: CatalogState, rules: RuleState, epoch: UInt64) {
        (self.state, self.rules) = (state, rules)
        let wals = Dictionary(state.others.filter { !$0.keepsLog }.map { ($0.node, $0.flushedLog) }) { $1 }
        cluster = ClusterPosition(entry: state.number, epoch: epoch, nextNode: state.nextNode, flushedWALs: wals)
    }

    init(path: String) throws(CatalogError) {
        (state, rules) = (try SQLiteCatalog.read(path: path), try SQLiteCatalog.readRules(path: path))
        (identity, runs) = (try SQLiteCatalog.readIdentity(path: path), try SQLiteCatalog.readRuns(path: path))
    }

    /// Returns whether a name below `wal/` is a WAL file or object that the catalog does not know to be flushed.
    func isUnflushed(_ name: String) -> Bool {
        guard let cluster else { return WALFormat.fileNumber(String(name.dropFirst("wal/".count))) ?? 0 > state.flushedLog }
        guard let (node, number) = BucketLog.parse(name), let flushed = cluster.flushedWALs[node] else { return false }
        return number > flushed
    }

    /// Writes a new SQLite catalog as a single file.
    func write(to path: String, then change: CatalogChange = CatalogChange()) throws {
        let catalog = try SQLiteCatalog(path: path)
        let outcomes = [
            catalog.commit(CatalogChange(copying: state)), catalog.commit(RuleChange(copying: rules)), catalog.setIdentity(identity),
            catalog.copyRuns(runs), catalog.commit(change),
        ]
        catalog.close()
        for outcome in outcomes { try outcome.get() }
        // SQLite reports no error when the disk has no room to checkpoint its WAL into the file.
        do throws(DiskError) { _ = try SystemDisk().open(path + "-wal") } catch { return }
        throw StorageError(.unavailable, "cannot write \(path) completely: is the disk full?")
    }
}
