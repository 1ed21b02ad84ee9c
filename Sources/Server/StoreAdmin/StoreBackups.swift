import AWS
import LogCatalog
import LogModel
import LogSegments
import LogStorage
import Logging
import ObjectStores
import PeerClient
import ServerConfig
import SharedCatalog
import StoreTools

/// The backups of the store that a configuration names. All calls block.
public struct StoreBackups {
    let config: Config
    let repository: BackupRepository
    /// The objects of the location.
    let files: any DeletableStore
    let isInBucket: Bool
    let clock: WallClock
    private let region: String?
    private let endpoint: String?

    var place: BackupPlace { BackupPlace(repository.location, region: region, endpoint: endpoint) }

    /// - Parameters:
    ///   - location: a directory, or `s3://bucket/prefix`.
    ///   - region: of that bucket, if it is not `s3.region`; `endpoint` likewise.
    public init(
        _ config: Config, location: String, region: String?, endpoint: String?,
        clock: WallClock = .system
    ) throws {
        (self.config, self.clock) = (config, clock)
        (self.region, self.endpoint) = (region, endpoint)
        isInBucket = Config.Backup.isBucket(location)
        guard isInBucket else {
            files = DiskStore(disk: SystemDisk(), root: location)
            repository = BackupRepository(directory: location)
            return
        }
        var options = config.s3Options
        (options.region, options.endpoint, options.requiresConditions) = (
            region ?? options.region, endpoint ?? options.endpoint, false
        )
        // The store's key is of no use in another region or on another server.
        if options.region != config.s3Options.region
            || options.endpoint != config.s3Options.endpoint
        {
            options.writing = S3WriteOptions()
        }
        let bucket = try S3Location(parsing: location)
        if options.endpoint == config.s3Options.endpoint, !config.storage.store.isEmpty {
            if try bucket.overlaps(S3Location(parsing: config.storage.store)) {
                throw StorageError(
                    .cannotOpen,
                    "\(location) overlaps storage.store: backups need a prefix of their own")
            }
        }
        files = try S3Store(bucket, options)
        repository = BackupRepository(bucket: files, location: location)
    }

    /// Opens `backup.location`.
    public init(scheduledBy config: Config, clock: WallClock = .system) throws {
        try self.init(
            config, location: config.backup.location, region: nil, endpoint: nil, clock: clock)
    }

    /// Returns nil if there is no backup.
    ///
    /// - Throws: if it belongs to another store, so that it is not taken for a recent one of this.
    public func newest() throws -> StoredBackup? {
        guard let name = try repository.names().complete.last else { return nil }
        let backup = try repository.load(name)
        let isAlone = config.catalog.store.isEmpty
        let catalog =
            try isAlone
            ? SingleNodeStore.readCatalog(in: config.storage.directory)
            : StoreAdmin(config, clock: clock).catalog()
        if let theirs = backup.snapshot.state.lifecycle.storeID,
            theirs != catalog?.lifecycle.storeID
        {
            throw StorageError(
                .cannotOpen,
                "the backups in \(repository.location) belong to a different store: "
                    + "restore them, or choose a new location")
        }
        return backup
    }

    /// A backup from the future does not count: it would suspend the schedule unnoticed.
    public func hasScheduledBackup(within age: Int64) throws -> Bool {
        guard let name = try repository.newestScheduled()?.name else { return false }
        let now = clock.now()
        return name > Self.name(at: max(0, now - age)) && name <= Self.name(at: now)
    }

    /// Returns a name that sorts by time: `20261218T052000Z`.
    static func name(at time: Timestamp) -> String {
        RFC3339.text(time).filter { $0 != "-" && $0 != ":" }
    }

    public func backUp(_ policy: BackupPolicy) throws -> (name: String, outcome: Backup.Outcome) {
        var backup = try backup(includesSegments: holdsSegments(under: policy))
        try verifyNoAlteredCopy()
        let store = config.storage.store
        if policy.segments == .versions, !store.isEmpty, try originals(in: store).areKept() {
            backup.versionedStore = store
        }
        let now = clock.now()
        backup.runningSince = Self.name(at: now - 24 * 3600 * .nanosecondsPerSecond)
        if policy.origin == .schedule {
            backup.leaseEnd = now.saturatingAdd(config.backup.leaseTime)
        }
        var (name, outcome) = try backup.run(policy, now: now) { newest in
            // Backups are named after their second.
            if newest == Self.name(at: clock.now()) { OwnThread.sleep(seconds: 1) }
            return Self.name(at: clock.now())
        }
        if !isInBucket { outcome.permissionWarnings += giveToServerUser(repository.location) }
        return (name, outcome)
    }

    func giveToServerUser(_ directory: String) -> [String] {
        ServerUser(ofDirectory: config.storage.directory)?.adoptFiles(in: directory) ?? []
    }

    private func backup(includesSegments: Bool) throws -> Backup {
        let directory = config.storage.directory
        try RestoreMarker.verifyFinished(in: directory)
        guard includesSegments else {
            // This needs no access to the bucket.
            _ = try SingleNodeStore.readCatalog(in: directory)
            var backup = Backup(of: BackupSource(directory: directory), into: repository)
            backup.includesSegments = false
            return backup
        }
        let admin = try StoreAdmin(config, clock: clock)
        guard let shared = admin.shared else {
            return Backup(
                of: BackupSource(
                    directory: directory, bucket: config.storage.store.isEmpty ? nil : admin.objects
                ), into: repository)
        }
        var backup = Backup(of: source(of: shared, in: admin.objects), into: repository)
        backup.problems = try flushLocalWALs(shared)
        return backup
    }

    /// Returns a source of which only the catalog is read.
    func catalogSource() throws -> BackupSource {
        let admin = try config.catalog.store.isEmpty ? nil : StoreAdmin(config, clock: clock)
        guard let admin, let shared = admin.shared else {
            return BackupSource(directory: config.storage.directory)
        }
        return source(of: shared, in: admin.objects)
    }

    private func source(of shared: JournalCatalog, in bucket: any ObjectStore) -> BackupSource {
        BackupSource(name: config.storage.store, bucket: bucket) {
            _ = try shared.load()
            let state = shared.state
            return CatalogSnapshot(
                shared: state.catalog(of: 0), rules: state.rules, epoch: state.epoch)
        }
    }

    /// Only its own node can read a WAL with `wal.ack: disk`.
    ///
    /// - Returns: one line for each node that did not flush it.
    private func flushLocalWALs(_ catalog: JournalCatalog) throws -> [String] {
        let nodes = try catalog.load().others.filter(\.keepsLog)
        if nodes.isEmpty { return [] }
        let key = try ClusterKey(config.prefixBytes())
        let client = ClusterClient(
            key: { key }, clock: clock, timeout: config.cluster.headTimeout,
            log: Logger(label: "sigyn"))
        return nodes.filter { !client.flush($0) }.map {
            "\($0.label) does not respond, and only it has its unflushed lines"
        }
    }

    /// - Parameter name: nil selects the newest backup.
    public func select(_ name: String?) throws -> Restoring {
        try withSegments(Restoring(from: repository, name: name))
    }

    private func withSegments(_ restoring: Restoring) throws -> Restoring {
        guard let store = restoring.backup.versionedStore else { return restoring }
        var restoring = restoring
        restoring.objects = try originals(in: store)
        return restoring
    }

    private func originals(in store: String) throws -> S3Originals {
        try S3Originals(S3Store(S3Location(parsing: store), config.s3Options), below: "segments/")
    }

    /// Replaces the store's corrupt or missing segments with copies from any backup in the repository.
    public func repair() throws -> (repaired: [String], unrepaired: [String]) {
        let restoring = try withSegments(Restoring(anyReadableIn: repository))
        let admin = try StoreAdmin(config, clock: clock)
        if let theirs = restoring.backup.snapshot.state.lifecycle.storeID,
            theirs != (try admin.catalog().lifecycle.storeID ?? theirs)
        {
            throw StorageError(
                .cannotOpen, "the backups in \(repository.location) belong to a different store")
        }
        let damaged = try DeepCheck(objects: admin.objects, catalog: admin.catalog).run { _ in }
            .damagedObjects
        let store = try config.uncachedSegmentStore()
        var left = try restoring.repair(damaged, of: admin.catalog(), in: store)
        if restoring.backup.versionedStore != nil && !left.isEmpty {
            // Earlier backups may have copies.
            let copies = try Restoring(anyReadableIn: repository)
            left = try copies.repair(left, of: admin.catalog(), in: store)
        }
        return (damaged.subtracting(left).sorted(), left.sorted())
    }
}
