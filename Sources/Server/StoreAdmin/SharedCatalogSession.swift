import BuildInfo
import Glibc
import LogCatalog
import LogModel
import LogSegments
import LogStorage
import LogWAL
import Logging
import ObjectStores
import PeerClient
import ServerConfig
import ServerSupport
import SharedCatalog
import Synchronization

/// One run of this server as a node of a shared catalog: joining, checking that the store is still the same, and leaving. All calls block.
public final class SharedCatalogSession: Sendable {
    /// How late a reading of the catalog, which is due with each heartbeat, may end before the catalog is compared with the bucket.
    private static let readingDelayMax: Int64 = 3 * .nanosecondsPerSecond

    /// Where other nodes reach this one.
    public let address: String
    public let rollbackWatch: RollbackWatch
    private let config: Config
    private let store: SharedStore
    private let log: Logger
    private let joined = Mutex<(catalog: JournalCatalog, owner: StoreOwner, key: ClusterKey)?>(nil)
    private let listing = Mutex<SegmentListing?>(nil)
    private let checkpointFailures = Atomic(0)

    public init(_ config: Config, address: String, clock: WallClock, log: Logger) throws(CatalogError) {
        (self.address, self.config, self.log) = (address, config, log)
        rollbackWatch = RollbackWatch(period: config.cluster.heartbeatInterval + Self.readingDelayMax, clock: clock)
        store = try SharedStore(config, clock: clock)
    }

    /// Nil until the node has joined.
    public var catalog: JournalCatalog? { joined.withLock { $0?.catalog } }
    public var key: ClusterKey? { joined.withLock { $0?.key } }
    public var failedCheckpoints: Int { checkpointFailures.load(ordering: .relaxed) }

    /// Joins as a new node. Nothing is written to a store that the settings or the data directory do not belong to.
    ///
    /// The data directory has to be locked.
    public func join() throws(CatalogError) -> any Catalog {
        let directory = config.storage.directory
        try store.verifyNoLocalCatalog(config)
        // The probe takes seven round trips, so it runs beside the examination.
        var early: (owner: StoreOwner, probe: OwnThread.Job<Void, CatalogError>)?
        defer { _ = early.map { early in Result { try early.probe.wait() } } }
        let (condition, knownID, examined) = try CatalogError.wrapping { try store.examine { early = ($0, OwnThread.Job(store.probe)) } }
        let firstWAL = try store.verifiedWAL(in: directory, id: knownID)
        let stopped = try stoppedNodes(of: condition)
        if let early { try early.probe.wait() } else { try store.probe() }
        let owner = StoreOwner(store: try store.claim(id: knownID, by: early?.owner), catalog: store.catalogName)
        try owner.write(directory: directory)
        let (catalog, key) = (try open(condition, id: owner.store), try ClusterKey(store.prefix))
        try catalog.upgrade(fencing: stopped, storeID: owner.store)
        catalog.writeCheckpoints(inBackground: true) { [weak self] error in
            self?.checkpointFailures.add(1, ordering: .relaxed)
            self?.log.error("cannot write a checkpoint of the catalog, its journal keeps growing", metadata: ["error": "\(error)"])
        }
        try begin(catalog, firstWAL: firstWAL)
        if Safeguard.rollbackDetection.isEnabled { rollbackWatch.start() }
        joined.withLock { $0 = (catalog, owner, key) }
        listing.withLock { $0 = examined }
        try upgradeFormat()
        return catalog
    }

    @Sendable public func takeListing() -> SegmentListing? { listing.withLock { $0.take() } }

    /// Throws if a node runs beside which this release cannot.
    private func stoppedNodes(of condition: SharedStore.Condition) throws(CatalogError) -> Set<UInt64> {
        guard case .present(let catalog) = condition else { return [] }
        if catalog.state.isHeldByEarlierRelease {
            log.info("the catalog lists nodes of an earlier release, waiting for cluster.dead_after to see that they have stopped")
        }
        let end = store.clock.monotonic().saturatingAdd(config.cluster.deadAfter)
        return try catalog.stoppedNodes {
            guard store.clock.monotonic() < end else { return false }
            OwnThread.sleep(seconds: Double(config.cluster.heartbeatInterval) / 1e9)
            return true
        }
    }

    private func open(_ condition: SharedStore.Condition, id: Int64) throws(CatalogError) -> JournalCatalog {
        switch condition {
        case .present(let catalog): return catalog
        case .new:
            // Nodes of a catalog that was removed may have reserved their numbers without storing a line.
            var empty = CatalogState()
            let names = try CatalogError.wrapping { try store.objects.list(IDReservation.prefix) }
            let highestMarked = DiskWALMarkers(among: names).nodes.max().map { $0 * OtherServer.segmentsMax + 1 }
            empty.nextSegment = max(IDReservation.ids(among: names).last ?? 0, highestMarked ?? 0)
            empty.lifecycle.storeID = id
            let first = JournalState(empty, rules: RuleState())
            return try JournalCatalog.open(store.journal, store.prefix, clock: store.clock, first: first)
        case .lost:
            let report = try CatalogError.wrapping {
                try CatalogRebuild(config, clock: store.clock).rebuild(store, id: id, onlyIfAbsent: true)
            }
            log.warning("there was no catalog, it was rebuilt from the bucket", metadata: ["report": "\(report.joined(separator: "; "))"])
            return try JournalCatalog.open(store.journal, store.prefix, clock: store.clock, first: nil)
        }
    }

    private func begin(_ catalog: JournalCatalog, firstWAL: UInt64?) throws(CatalogError) {
        let about = "\(LocalAddress.machineName) (\(SigynVersion.number))"
        guard config.keepsLog else { return try catalog.begin(about: about, address: address) }
        let file = NodeFile(directory: config.storage.directory)
        let (former, state) = (try file.read(), catalog.state)
        // A rebuilt catalog may not know this disk's previous run, or how much of its WAL was flushed.
        let predatesRebuild = former.contains { $0 < state.epoch }
        if firstWAL != nil && !predatesRebuild && !former.contains(where: { state.nodes[$0] != nil }) { try setLogAside() }
        let position = predatesRebuild ? firstWAL.map { $0 - 1 } ?? state.catalog(of: 0).highestFlushedLog : nil
        try catalog.begin(about: about, address: address, continuing: former, walPosition: position) {
            (numbers) throws(CatalogError) in
            // The old numbers stay until the new run is committed.
            try file.write(catalog.node == 0 && predatesRebuild ? former + numbers : numbers)
        }
        try store.markDiskWAL(of: catalog, about: about, continuing: former)
    }

    /// Raises the format level if every node reads the current one.
    public func upgradeFormat() throws(CatalogError) {
        guard let (catalog, owner, _) = joined.withLock({ $0 }), try catalog.upgradeIfPossible(storeID: owner.store) else { return }
        log.info("all nodes are upgraded, the storage format is raised; earlier releases can no longer join")
    }

    /// Reads the catalog for ``rollbackWatch``, without a request to the bucket if the journal is in a table. Call it at each heartbeat.
    public func renewRollbackWatch() throws(CatalogError) {
        guard let catalog else { return }
        try rollbackWatch.renew { () throws(CatalogError) in
            try catalog.verifyHistory()
            _ = try catalog.load(after: catalog.state.number)
        }
    }

    /// Throws unless the prefix still belongs to this catalog, and the catalog was not rolled back.
    public func checkOwner() throws(CatalogError) {
        // Joining has just checked the same.
        guard !JournalCatalog.isStarting, let (catalog, owner, _) = joined.withLock({ $0 }) else { return }
        let found = try StoreOwner.read(prefix: store.prefix)
        if let found, found != owner, Safeguard.storeIdentity.isEnabled {
            throw CatalogError(
                .incompatible, "\(store.location) now belongs to the catalog in \(found.catalog): restart this node with its settings")
        }
        if Safeguard.rollbackDetection.isEnabled { try verifyNoRollback(catalog) }
        // Unless the whole bucket is gone, only the file is lost.
        guard found == nil else { return }
        if try store.prefix.list("catalog/checkpoints/").isEmpty {
            throw CatalogError(.corrupt, "\(store.location) was emptied while this node was running: see docs/how-to/recovery.md")
        }
        _ = try owner.claim(prefix: store.prefix)
    }

    private func verifyNoRollback(_ catalog: JournalCatalog) throws(CatalogError) {
        try catalog.verifyHistory()
        // Only the reservations of unknown nodes are listed.
        let known = IDReservation.name(catalog.state.nextNode * OtherServer.segmentsMax)
        let names = try CatalogError.wrapping { try store.objects.list(IDReservation.prefix, after: known) }
        let highest = max(OtherServer.node(ofSegment: IDReservation.ids(among: names).last ?? 0), rollbackWatch.highestJoined)
        if highest >= catalog.state.nextNode, try highest >= catalog.load().nextNode {
            throw .needsRebuild("the shared catalog lacks node \(highest): it was restored or replaced while this node was running")
        }
        try rollbackWatch.compareIfDue { () throws(CatalogError) in _ = try CatalogError.wrapping { try store.verifyCurrent(catalog) } }
    }

    /// A run that was declared lost has left lines here. Its log goes on elsewhere by number, so that these files would be taken for flushed.
    private func setLogAside() throws(CatalogError) {
        let (disk, directory) = (SystemDisk(), config.storage.directory)
        let place = directory + "/wal-forgotten-\(store.clock.now() / .nanosecondsPerSecond)"
        do throws(DiskError) {
            try disk.rename(directory + "/wal", to: place)
            try disk.syncDirectory(directory)
        } catch { throw CatalogError(.unavailable, "cannot quarantine the WAL of a forgotten node: \(error)") }
        log.warning(
            "quarantined the WAL of a forgotten node, see docs/how-to/recovery.md to import it",
            metadata: ["kept": "\(place)"])
    }

    /// Leaves the cluster after the last flush. If that cannot be recorded, a peer or the next start ends the node.
    public func end() {
        if config.keepsLog, let node = catalog?.node, node > 0 {
            do throws(CatalogError) { try store.markDiskWALsEnded([node]) } catch {
                log.warning("cannot record in the bucket that this node's WAL is flushed", metadata: ["error": "\(error)"])
            }
        }
        do throws(CatalogError) { try catalog?.end() } catch {
            log.warning("cannot record that this node has left", metadata: ["error": "\(error)"])
        }
    }
}

/// `node` in the data directory: the numbers that this disk may have in the shared catalog.
struct NodeFile {
    let directory: String

    func read() throws(CatalogError) -> [UInt64] {
        do throws(DiskError) {
            let text = String(decoding: try SystemDisk().open(directory + "/node").readAll(), as: UTF8.self)
            return text.split(whereSeparator: \.isWhitespace).compactMap { UInt64($0) }
        } catch {
            if error.isNotFound { return [] }
            throw Self.failure(error)
        }
    }

    /// Durable when it returns.
    func write(_ numbers: [UInt64]) throws(CatalogError) {
        let disk = SystemDisk()
        let part = directory + "/node.part"
        do throws(DiskError) {
            do throws(DiskError) { try disk.remove(part) } catch { if !error.isNotFound { throw error } }
            let file = try disk.create(part)
            try file.append(Array((numbers.map { "\($0)" }.joined(separator: " ") + "\n").utf8))
            try file.sync()
            try disk.rename(part, to: directory + "/node")
            try disk.syncDirectory(directory)
        } catch { throw Self.failure(error) }
    }

    private static func failure(_ error: DiskError) -> CatalogError {
        CatalogError(.unavailable, "cannot access the node ID in the data directory: \(error)")
    }
}
