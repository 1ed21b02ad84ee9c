import LogCatalog
import LogModel
import LogRetention
import LogStorage
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// `sigyn restore`: states a plan, and then carries it out (decision 0073). All calls block.
public struct StoreRestore {
    public enum Mode: String, CaseIterable, Sendable {
        /// After the loss of a disk or bucket. What the bucket has of the time since is preferred.
        case recover
        /// After a mistake. The backup's lines are preferred, and newer ones stay.
        case undo
    }

    public var mode = Mode.recover
    public var isDryRun = false
    /// Restores although the server has not kept the location current.
    public var trustsBackup = false
    /// The IDs of pending requests, or `all`.
    public var cancelling: [String] = []
    /// Names what an active server with these records sends to.
    public var contacts: (RuleState) -> [String] = { _ in [] }

    let restoring: Restoring
    let backups: StoreBackups
    let loaded: LoadedConfig
    let clock: WallClock
    let tagKeys: TagKeyReader
    let report: (String) -> Void
    let warn: @Sendable (String) -> Void

    var config: Config { loaded.config }
    var backup: StoredBackup { restoring.backup }
    var directory: String { config.storage.directory }
    var isPassive: Bool { restoring.storeOfPassiveCopy != nil }

    public init(
        _ restoring: Restoring, from backups: StoreBackups, to loaded: LoadedConfig,
        clock: WallClock = .system,
        tagKeys: @escaping TagKeyReader, report: @escaping (String) -> Void,
        warn: @escaping @Sendable (String) -> Void
    ) {
        self.restoring = restoring
        self.backups = backups
        self.loaded = loaded
        self.clock = clock
        self.tagKeys = tagKeys
        self.report = report
        self.warn = warn
    }

    public func run() throws {
        switch (backup.snapshot.cluster != nil, !config.catalog.store.isEmpty) {
        case (false, false): try restoreNode()
        case (true, true): try restoreCluster()
        case (true, false):
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) is of a cluster: set storage.store and catalog.store")
        case (false, true):
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) is of a single node: restore it without catalog.store, "
                    + "then run `sigyn move`")
        }
        if isDryRun { report("dry run: nothing was changed") }
    }

    /// Cancels or postpones what would destroy restored lines.
    func postponeDestruction(in plan: inout RestorePlan) throws {
        try plan.cancel(cancelling)
        plan.restartGracePeriods(now: clock.now())
    }

    /// - Parameters:
    ///   - inheritance: nil for an undo in place.
    ///   - wasClosed: the bucket shows that the store has required credentials.
    func state(
        _ plan: RestorePlan, for target: RestoreSummary.Target, with inheritance: Inheritance?,
        wasClosed: Bool = false
    ) throws {
        var catalog = plan.catalog
        for record in plan.replaced where mode == .undo && !catalog.segments.contains(id: record.id)
        {
            catalog.segments.insert(record)
        }
        let pending: [PendingDestruction]
        do {
            pending = try loaded.pendingDestruction(
                in: catalog, records: restoring.restoredRules(at: clock.now()),
                objects: restoring.objects, clock: clock)
        } catch {
            // The overrides file may have been on the lost disk.
            warn("cannot tell what retention and ingest rules will delete: \(error)")
            pending = PendingDestruction.requests(
                catalog.deletes, in: catalog.segments, cancelPeriod: config.deletes.cancelPeriod)
        }
        let rules =
            try inheritance?.applied(to: backup.snapshot.rules)
            ?? SQLiteCatalog.readRules(path: directory + "/catalog.sqlite")
        let summary = RestoreSummary(
            plan: plan, backup: backup.name, mode: mode, target: target,
            hasSegments: restoring.hasSegments, isPassive: isPassive || rules.isPassive)
        summary.lines(pending: pending).forEach(report)
        if mode == .undo {
            summary.lateRequestLines(try restoring.requestsThatOlderBackupsUndo()).forEach(report)
        }
        let staysClosed = wasClosed || config.hasAuthentication || AccessRecords.isRequired(config)
        summary.accessLines(of: rules, inheritance, staysClosed: staysClosed).forEach(report)
        var contacts = contacts(rules)
        if target == .usedPrefix {
            contacts.append("\(config.storage.store), which it takes over")
        }
        summary.roleLines(contacts: contacts, original: inheritance?.original).forEach(report)
    }

    func reportRestored(_ plan: RestorePlan, to place: String) {
        let segments = plural(plan.catalog.segments.count, "segment")
        let walFiles = plural(plan.walFiles.count, "WAL file")
        report("restored backup \(backup.name) to \(place): \(segments) and \(walFiles)")
    }

    private func restoreCluster() throws {
        let store = try SharedStore(config, clock: clock)
        let owner = try StoreOwner.read(prefix: store.prefix)
        let id = backup.snapshot.state.lifecycle.storeID ?? owner?.store ?? StoreOwner.newID()
        let unfinished = StoreOwner(store: id, catalog: StoreOwner.restoring + store.catalogName)
        if owner != unfinished { try verifyEmpty(store) }
        var plan = restoring.plan
        try postponeDestruction(in: &plan)
        let inheritance = try inheritance()
        try state(plan, for: .cluster, with: inheritance)
        if isDryRun { return }
        try store.probe()
        let (skipped, wals, highestNode) = try restoring.restoreObjects(to: store.objects) {
            try unfinished.write(prefix: store.prefix)
        }
        if owner == unfinished { try verifyHasOnlyBackup(store) }
        var rebuild = try JournalRebuild(store.journal, store.prefix)
        rebuild.replaceSalvaged(with: plan.catalog, rules: restoredRules(inheritance))
        var change = CatalogChange()
        change.lifecycle.storeID = id
        try rebuild.install(
            change, unflushedWALs: wals, highestNode: highestNode, onlyIfAbsent: false,
            now: clock.now())
        try store.record(id: id)
        skipped.forEach(warn)
        reportRestored(plan, to: config.storage.store)
    }

    private func verifyEmpty(_ store: SharedStore) throws {
        guard try store.objects.list("").allSatisfy({ $0.hasPrefix("probe/") }) else {
            let remedy =
                mode == .undo
                ? "a cluster goes back on an empty prefix and catalog (docs/how-to/backup.md)"
                : "restore into an empty prefix, or use --repair; a lost node or catalog needs no "
                    + "restore (docs/how-to/recovery.md)"
            throw StorageError(.cannotOpen, "\(store.location) is not empty: \(remedy)")
        }
        guard try store.journal.pointer() == nil && store.journal.numbers().isEmpty else {
            let remedy = "name an empty table, or a new cluster in it, in catalog.store"
            throw StorageError(.cannotOpen, "\(store.catalogName) is not empty: \(remedy)")
        }
    }

    private func verifyHasOnlyBackup(_ store: SharedStore) throws {
        let expected = Set(backup.snapshot.state.segments.map(\.objectName) + backup.walFiles)
        let stored = try store.objects.list("segments/") + store.objects.list("wal/")
        guard let other = stored.first(where: { !expected.contains($0) }) else { return }
        throw StorageError(
            .cannotOpen,
            "\(store.location) has \(other) from an unfinished restore of another backup: "
                + "empty the prefix")
    }
}
