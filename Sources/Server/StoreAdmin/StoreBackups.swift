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

/// `sigyn backup` and `sigyn restore` for the store that a configuration names. All calls block.
public struct StoreBackups {
    private let config: Config
    private let repository: BackupRepository
    private let isInBucket: Bool
    private let clock: WallClock

    /// - Parameters:
    ///   - location: a directory, or `s3://bucket/prefix`.
    ///   - region: of that bucket, if it is not `s3.region`; `endpoint` likewise.
    public init(_ config: Config, location: String, region: String?, endpoint: String?, clock: WallClock = .system) throws {
        (self.config, self.clock) = (config, clock)
        isInBucket = location.lowercased().hasPrefix("s3:") || location.contains("://")
        guard isInBucket else {
            repository = BackupRepository(directory: location)
            return
        }
        var options = config.s3Options
        (options.region, options.endpoint, options.requiresConditions) = (region ?? options.region, endpoint ?? options.endpoint, false)
        // The store's key is of no use in another region or on another server.
        if options.region != config.s3Options.region || options.endpoint != config.s3Options.endpoint { options.writing = S3WriteOptions() }
        let bucket = try S3Location(parsing: location)
        if options.endpoint == config.s3Options.endpoint, !config.storage.store.isEmpty {
            if try bucket.overlaps(S3Location(parsing: config.storage.store)) {
                throw StorageError(.cannotOpen, "\(location) overlaps storage.store: backups need a prefix of their own")
            }
        }
        repository = BackupRepository(bucket: try S3Store(bucket, options), location: location)
    }

    /// Returns a name that sorts by time: `20261218T052000Z`.
    private static func name(at time: Timestamp) -> String { RFC3339.text(time).filter { $0 != "-" && $0 != ":" } }

    /// - Parameter includesSegments: also for a single node whose segments are in a bucket.
    public func backUp(keeping: Int, includesSegments: Bool, isQuick: Bool) throws -> (name: String, outcome: Backup.Outcome) {
        var backup = try backup(includesSegments: includesSegments || isInBucket || repository.hasSegments)
        let now = clock.now()
        (backup.isQuick, backup.runningSince) = (isQuick, Self.name(at: now - 24 * 3600 * .nanosecondsPerSecond))
        var outcome = try backup.run(name: Self.name(at: now), keeping: keeping)
        if !isInBucket { outcome.permissionWarnings += giveToServerUser(repository.location) }
        return (Self.name(at: now), outcome)
    }

    private func giveToServerUser(_ directory: String) -> [String] {
        ServerUser(ofDirectory: config.storage.directory)?.adoptFiles(in: directory) ?? []
    }

    private func backup(includesSegments: Bool) throws -> Backup {
        let directory = config.storage.directory
        if config.catalog.store.isEmpty && !config.storage.store.isEmpty && !includesSegments {
            // This needs no access to the bucket.
            _ = try SingleNodeStore.readCatalog(in: directory)
            var backup = Backup(of: BackupSource(directory: directory), into: repository)
            backup.includesSegments = false
            return backup
        }
        let admin = try StoreAdmin(config, clock: clock)
        guard let shared = admin.shared else {
            return Backup(
                of: BackupSource(directory: directory, bucket: config.storage.store.isEmpty ? nil : admin.objects), into: repository)
        }
        let source = BackupSource(name: config.storage.store, bucket: admin.objects) {
            _ = try shared.load()
            let state = shared.state
            return CatalogSnapshot(shared: state.catalog(of: 0), rules: state.rules, epoch: state.epoch)
        }
        var backup = Backup(of: source, into: repository)
        backup.problems = try flushLocalWALs(shared)
        return backup
    }

    /// Only its own node can read a WAL with `wal.ack: disk`.
    ///
    /// - Returns: one line for each node that did not flush it.
    private func flushLocalWALs(_ catalog: JournalCatalog) throws -> [String] {
        let nodes = try catalog.load().others.filter(\.keepsLog)
        if nodes.isEmpty { return [] }
        let key = try ClusterKey(config.prefixBytes())
        let client = ClusterClient(key: { key }, clock: clock, timeout: config.cluster.headTimeout, log: Logger(label: "sigyn"))
        return nodes.filter { !client.flush($0) }.map {
            "node \($0.node) at \($0.address) does not respond, and only it has its unflushed lines"
        }
    }

    /// - Returns: the backup, and one line for each thing that is skipped.
    public func restore(name: String?, skipsDamaged: Bool) throws -> (backup: StoredBackup, skipped: [String]) {
        var restoring = try Restoring(from: repository, name: name)
        restoring.skipsDamaged = skipsDamaged
        let backup = restoring.backup
        switch (backup.snapshot.cluster != nil, !config.catalog.store.isEmpty) {
        case (false, false): return (backup, try restoreNode(restoring))
        case (true, true): return (backup, try restoreCluster(restoring))
        case (true, false): throw StorageError(.cannotOpen, "backup \(backup.name) is of a cluster: set storage.store and catalog.store")
        case (false, true):
            throw StorageError(
                .cannotOpen, "backup \(backup.name) is of a single node: restore it without catalog.store, then run `sigyn move`")
        }
    }

    private func restoreNode(_ restoring: Restoring) throws -> [String] {
        let (directory, state) = (config.storage.directory, restoring.backup.snapshot.state)
        var id = state.lifecycle.storeID
        var target = Restoring.SegmentTarget.directory
        if !config.storage.store.isEmpty { target = .alreadyInBucket }
        if !config.storage.store.isEmpty, try restoring.hasSegments {
            let (store, owner) = (try SingleNodeStore(config), try StoreOwner.read(prefix: config.prefixBytes()))
            if let owner, owner.catalog != StoreOwner.localCatalog { throw owner.rejection(of: store.location) }
            let reconciler = try Reconciler(store.objects, after: state)
            let isOurs =
                if let owner, let id { owner.store == id } else { try reconciler.recognizes(state) || (owner == nil && reconciler.isEmpty) }
            guard isOurs else { throw StorageError(.cannotOpen, "\(store.location) holds a different store: restore into an empty prefix") }
            (id, target) = (id ?? owner?.store, .bucket(store.objects))
        }
        var skipped: [String] = []
        var verified: String? = config.storage.store
        if case .alreadyInBucket = target {
            var isGivenUp = false
            if !state.segments.isEmpty { (skipped, isGivenUp) = try verifyBucketHasSegments(of: restoring) }
            if !isGivenUp { verified = nil }
        }
        skipped += try restoring.restoreNode(to: directory, segments: target, now: clock.now())
        // The first start claims the prefix: a node that is still running on it is not disturbed before.
        if let id { try StoreOwner(store: id, catalog: StoreOwner.localCatalog, segments: verified).write(directory: directory) }
        return skipped + giveToServerUser(directory)
    }

    /// - Returns: a warning if the bucket cannot be listed: restoring a backup without segments does not need it. Also whether the
    ///   operator has accepted a prefix without them.
    private func verifyBucketHasSegments(of restoring: Restoring) throws -> (warnings: [String], isGivenUp: Bool) {
        let problem = "backup \(restoring.backup.name) was made without --segments, and \(config.storage.store)"
        let isEmpty: Bool
        do { isEmpty = try config.uncachedSegmentStore().list("segments/").isEmpty } catch {
            return (["\(problem) is unavailable: \(error)"], false)
        }
        guard isEmpty else { return ([], false) }
        if restoring.skipsDamaged { return (["\(problem) has none"], true) }
        throw StorageError(.cannotOpen, "\(problem) has none: check storage.store, or restore only the WAL and rules with --skip-damaged")
    }

    private func restoreCluster(_ restoring: Restoring) throws -> [String] {
        let (store, snapshot) = (try SharedStore(config, clock: clock), restoring.backup.snapshot)
        let owner = try StoreOwner.read(prefix: store.prefix)
        let id = snapshot.state.lifecycle.storeID ?? owner?.store ?? StoreOwner.newID()
        let unfinished = StoreOwner(store: id, catalog: StoreOwner.restoring + store.catalogName)
        let isRepeated = owner == unfinished
        if !isRepeated {
            guard try store.objects.list("").allSatisfy({ $0.hasPrefix("probe/") }) else {
                throw StorageError(.cannotOpen, "\(store.location) is not empty: restore into an empty prefix, or use --repair")
            }
            guard try store.journal.pointer() == nil && store.journal.numbers().isEmpty else {
                throw StorageError(
                    .cannotOpen, "\(store.catalogName) is not empty: name an empty table, or a new cluster in it, in catalog.store")
            }
        }
        try store.probe()
        let (skipped, wals, highestNode) = try restoring.restoreObjects(to: store.objects) { try unfinished.write(prefix: store.prefix) }
        if isRepeated {
            let expected = Set(snapshot.state.segments.map(\.objectName) + restoring.backup.walFiles)
            if let other = try (store.objects.list("segments/") + store.objects.list("wal/")).first(where: { !expected.contains($0) }) {
                throw StorageError(
                    .cannotOpen, "\(store.location) has \(other) from an unfinished restore of another backup: empty the prefix")
            }
        }
        var rebuild = try JournalRebuild(store.journal, store.prefix)
        rebuild.replaceSalvaged(with: snapshot.state, rules: snapshot.rules.restored(at: clock.now()))
        var change = CatalogChange()
        change.lifecycle.storeID = id
        change.restartGracePeriods(of: snapshot.state, now: clock.now())
        try rebuild.install(change, unflushedWALs: wals, highestNode: highestNode, onlyIfAbsent: false, now: clock.now())
        try store.record(id: id)
        return skipped
    }

    /// Replaces the store's corrupt or missing segments with copies from any backup in the repository.
    public func repair() throws -> (repaired: [String], unrepaired: [String]) {
        let (restoring, admin) = (try Restoring(anyReadableIn: repository), try StoreAdmin(config, clock: clock))
        if let theirs = restoring.backup.snapshot.state.lifecycle.storeID, theirs != (try admin.catalog().lifecycle.storeID ?? theirs) {
            throw StorageError(.cannotOpen, "the backups in \(repository.location) belong to a different store")
        }
        let damaged = try DeepCheck(objects: admin.objects, catalog: admin.catalog).run { _ in }.damagedObjects
        let left = try restoring.repair(damaged, of: admin.catalog(), in: config.uncachedSegmentStore())
        return (damaged.subtracting(left).sorted(), left.sorted())
    }
}
