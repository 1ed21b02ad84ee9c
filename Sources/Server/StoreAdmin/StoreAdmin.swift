import LogCatalog
import LogModel
import LogRetention
import LogSegments
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// A single node's or a cluster's store as commands see it, while servers run or not. It cannot delete objects. All calls block.
public struct StoreAdmin {
    public let objects: any ObjectStore
    let config: Config
    /// Nil for a single node.
    let shared: JournalCatalog?
    let clock: WallClock

    private var catalogPath: String { config.storage.directory + "/catalog.sqlite" }

    /// Throws if there is no catalog, or if it is not the current one of these segments: every segment would then seem to be missing.
    public init(_ config: Config, clock: WallClock = .system) throws {
        if config.catalog.store.isEmpty {
            let store = try SingleNodeStore(config)
            guard let catalog = try store.verifiedCatalog() else {
                throw CatalogError(
                    .incompatible, "\(store.catalogPath) does not exist or is empty: check --data, or run `sigyn catalog rebuild`")
            }
            try store.verifyCurrent(catalog)
            self.init(config, objects: store.objects, shared: nil, clock: clock)
        } else {
            let store = try SharedStore(config, clock: clock)
            self.init(config, objects: store.objects, shared: try store.existingCatalog(), clock: clock)
        }
    }

    public init(_ config: Config, objects: any ObjectStore, shared: JournalCatalog?, clock: WallClock) {
        (self.config, self.objects, self.shared, self.clock) = (config, objects, shared, clock)
    }

    public func catalog() throws -> CatalogState { try shared?.load() ?? SQLiteCatalog.read(path: catalogPath) }

    /// Compares the catalog with the store.
    public func reconcile() throws -> (catalog: CatalogState, found: Reconciliation) {
        let reconciler = try Reconciler(objects, after: catalog())
        let known = try catalog()
        return (known, try reconciler.reconcile(known, .settled(below: .max), now: clock.now()))
    }

    func commit(_ change: CatalogChange) throws {
        if let shared { return try shared.commit(change).get() }
        // Opening a SQLite catalog for writing would migrate it under a running server of an earlier release.
        guard try catalog().format >= .current else {
            throw StorageError(.cannotOpen, "the catalog still has the format of an earlier release: restart the server first")
        }
        let catalog = try SQLiteCatalog(directory: config.storage.directory)
        defer { catalog.close() }
        try catalog.commit(change).get()
    }

    /// Reads every segment and WAL object.
    ///
    /// - Parameter line: receives one line for each damaged object.
    public func check(_ line: (String) -> Void) throws -> DeepCheck.Outcome {
        let check = DeepCheck(objects: objects, catalog: catalog)
        var outcome = try check.run(line)
        let (known, found) = try reconcile()
        let others =
            found.unidentified.map { (SegmentRecord.objectName($0.key), $0.value) }
            + known.lifecycle.damagedWAL.map { ($0.key, $0.value.message) }
        let unflushed = try check.checkWALObjects()
        for message in others.map(\.1).sorted() + unflushed { line(message) }
        outcome.damagedObjects.formUnion(others.map(\.0))
        outcome.damaged += others.count + unflushed.count
        return outcome
    }

    /// Gives up damaged objects.
    ///
    /// - Returns: one line for each loss.
    public func drop(_ names: [String]) throws -> [String] {
        func begin() throws -> ObjectDrop {
            let (known, found) = try reconcile()
            return ObjectDrop(known, objects: objects, found: found, now: clock.now())
        }
        return try ObjectDrop.run(names, begin: begin, commit: commit, sleep: OwnThread.sleep)
    }

    /// Returns what the server's recorded policy holds if the command's configuration differs from it and holds nothing.
    public func retentionStatus(_ policy: RetentionPolicy) throws -> RetentionStatus {
        let (known, grace) = (try catalog(), config.retention.gracePeriod)
        let configured = RetentionStatus(known, objects: objects, policy: policy, grace: grace, clock: clock)
        if configured.pending.contains(where: \.needsAttention) { return configured }
        return RetentionStatus.ofServer(known, objects: objects, unless: policy, grace: grace, clock: clock) ?? configured
    }

    /// Ends the grace period of all retention changes and clock jumps so far.
    ///
    /// - Returns: the status before.
    public func confirmRetention(_ policy: RetentionPolicy) throws -> RetentionStatus {
        var confirmed: RetentionStatus?
        try StorageError.retryingConflicts { () throws(StorageError) in
            do {
                let (known, grace) = (try catalog(), config.retention.gracePeriod)
                guard RetentionStatus.ofServer(known, objects: objects, unless: policy, grace: grace, clock: clock) == nil else {
                    throw StorageError(
                        .cannotOpen,
                        "no server has used the retention settings of this configuration: check --config, or start one with it first")
                }
                let status = RetentionStatus(known, objects: objects, policy: policy, grace: grace, clock: clock)
                try commit(status.confirmation)
                confirmed = status
            } catch { throw StorageError(wrapping: error) }
        }
        return try confirmed ?? retentionStatus(policy)
    }
}

extension RetentionStatus {
    /// Describes the use of the size limit; empty if there is none.
    public var sizeLimitLines: [String] {
        if bytesMax == 0 { return [] }
        var lines = ["segments take \(storedBytes) bytes, retention.size_max is \(bytesMax) bytes"]
        if let excess { lines.append("pushes are rejected: \(excess)") }
        lines += Set(unreadable.map(\.objectName)).sorted().map {
            "\($0) is not evicted: it cannot be read, and may hold lines kept forever"
        }
        return lines
    }
}
