import LogCatalog
import LogModel
import LogStorage
import Logging
import ObjectStores
import ServerConfig
import StoreTools

/// The restore of a single node.
extension StoreRestore {
    /// Where a recovery puts the segments, and what it has found there.
    private struct Destination {
        var plan: RestorePlan
        var storeID: Int64?
        var segments = Restoring.SegmentTarget.directory
        var target = RestoreSummary.Target.empty
        /// If false, the server's first start checks the prefix.
        var isVerified = true
        var wasClosed = false
    }

    func restoreNode() throws {
        if isPassive, !restoring.hasSegments && backup.segmentCount > 0 {
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) leaves its segments in the original's bucket, so it cannot "
                    + "make a passive copy: choose a backup with segments (docs/how-to/backup.md)")
        }
        if mode == .undo, !restoring.hasSegments && backup.segmentCount > 0 {
            throw StorageError(
                .cannotOpen,
                "backup \(backup.name) was made without --segments, so it cannot undo a mistake")
        }
        let user = isDryRun ? nil : ServerUser(ofDirectory: directory)
        defer { user?.adoptFiles(in: directory).forEach(warn) }
        if mode == .undo && SystemDisk().exists(directory + "/catalog.sqlite") {
            return try undoInPlace()
        }
        var inheritance = try inheritance()
        if try takesPrefix(), let original = inheritance.original {
            // Before the bucket is compared with the backup, since a running original changes it.
            if !isDryRun { try probe(original).verifyStopped(report: report) }
            inheritance.original?.sharedStore = config.storage.store
        }
        var destination = try examineDestination()
        try postponeDestruction(in: &destination.plan)
        if isDryRun {
            return try state(
                destination.plan, for: destination.target, with: inheritance,
                wasClosed: destination.wasClosed)
        }
        let lock = try DirectoryLock(directory, disk: SystemDisk())
        defer { lock.unlock() }
        try recover(to: destination, with: inheritance)
    }

    /// Returns whether `storage.store` may be the prefix of the original.
    private func takesPrefix() throws -> Bool {
        if isPassive || config.storage.store.isEmpty { return false }
        guard restoring.hasSegments else { return true }
        let owner = try StoreOwner.read(prefix: config.prefixBytes())
        return owner != nil && owner?.store == backup.snapshot.state.lifecycle.storeID
    }

    // MARK: recovery

    private func recover(to destination: Destination, with inheritance: Inheritance) throws {
        let plan = destination.plan
        try restoring.prepareEmpty(directory)
        try state(
            plan, for: destination.target, with: inheritance, wasClosed: destination.wasClosed)
        let rules = restoredRules(inheritance)
        if destination.wasClosed || AccessRecords.isClosed(rules) {
            try AccessRecords.markDirectory(config, log: Logger(label: "sigyn"))
        }
        let needsUndo = mode == .undo && !plan.later.isEmpty
        let entries = needsUndo ? try restoring.entries(for: plan, skipped: warn) : nil
        try RestoreMarker.setUndoing(needsUndo, in: directory)
        let skipped = try restoring.restoreNode(
            plan, to: directory, segments: destination.segments,
            keepsBackups: plan.omitsLines && !needsUndo, rules: rules)
        skipped.forEach(warn)
        // The first start claims the prefix: a node that still runs on it is not disturbed before.
        if let id = destination.storeID {
            let place = destination.isVerified ? config.storage.store : nil
            let owner = StoreOwner(store: id, catalog: StoreOwner.localCatalog, segments: place)
            try owner.write(directory: directory)
        }
        if let entries { try undo(plan, to: entries) } else { reportRestored(plan, to: directory) }
    }

    private func examineDestination() throws -> Destination {
        let id = backup.snapshot.state.lifecycle.storeID
        var destination = Destination(plan: restoring.plan, storeID: id)
        if config.storage.store.isEmpty { return destination }
        if isPassive { try verifyUnusedPrefix() }
        if restoring.hasSegments {
            try examineBucket(&destination)
            return destination
        }
        // A backup without segments can be restored while its bucket is unavailable.
        let problem =
            "backup \(backup.name) was made without --segments, and \(config.storage.store)"
        do { try examineBucket(&destination) } catch {
            let risk = "lines of its WAL that were deleted or masked since come back as they were"
            warn("\(problem) cannot be compared with it, so \(risk): \(error)")
            destination.target = .usedPrefix
        }
        destination.segments = .alreadyInBucket
        destination.isVerified = destination.target == .empty && backup.segmentCount > 0
        guard destination.isVerified else { return destination }
        guard restoring.skipsDamaged else {
            throw StorageError(
                .cannotOpen,
                "\(problem) has none: check storage.store, or restore only the WAL and rules "
                    + "with --skip-damaged")
        }
        warn("\(problem) has none")
        return destination
    }

    /// A server takes its prefix from any other, and deletes objects there.
    private func verifyUnusedPrefix() throws {
        let store = try SingleNodeStore(config)
        let backedUp = Set(backup.snapshot.state.segments.map(\.objectName))
        // An interrupted restore leaves segments, but no owner.
        let isUnused =
            try StoreOwner.read(prefix: config.prefixBytes()) == nil
            && store.objects.list("segments/").allSatisfy {
                backedUp.contains($0) && SystemDisk().exists(directory + "/" + RestoreMarker.name)
            }
        if isUnused { return }
        throw StorageError(
            .cannotOpen,
            "a passive copy must not share \(store.location) with its original: "
                + "remove storage.store, or set it to an empty prefix")
    }

    private func examineBucket(_ destination: inout Destination) throws {
        let store = try SingleNodeStore(config)
        let state = backup.snapshot.state
        let owner = try StoreOwner.read(prefix: config.prefixBytes())
        if let owner, owner.catalog != StoreOwner.localCatalog {
            throw owner.rejection(of: store.location)
        }
        let reconciler = try Reconciler(store.objects, after: state)
        let isOurs =
            if let owner, let id = destination.storeID { owner.store == id } else {
                try reconciler.recognizes(state) || (owner == nil && reconciler.isEmpty)
            }
        guard isOurs else {
            throw StorageError(
                .cannotOpen,
                "\(store.location) holds a different store: restore into an empty prefix")
        }
        try destination.plan.adopt(from: reconciler, now: clock.now())
        destination.storeID = destination.storeID ?? owner?.store
        destination.wasClosed = try AccessRecords.isMarked(store.prefix)
        destination.segments = .bucket(store.objects)
        destination.target = reconciler.isEmpty ? .empty : .usedPrefix
    }

    // MARK: undo

    private func undoInPlace() throws {
        let lock = isDryRun ? nil : try DirectoryLock(directory, disk: SystemDisk())
        defer { lock?.unlock() }
        _ = try SingleNodeStore(config).verifiedCatalog()
        var plan = try restoring.planUndo(in: directory)
        try postponeDestruction(in: &plan)
        try state(plan, for: .store, with: nil)
        if isDryRun { return }
        let entries = try restoring.entries(for: plan, skipped: warn)
        try RestoreMarker.setUndoing(true, in: directory)
        try undo(plan, to: entries)
    }

    private func undo(_ plan: RestorePlan, to entries: BackedUpEntries) throws {
        var options = config.storageOptions
        options.background = false
        options.readTagKeys = tagKeys
        // No query is running that could need a retired object; 0 would mean a local disk.
        options.orphanGrace = min(options.orphanGrace, 1)
        let ownership = try SingleNodeOwnership(config, log: Logger(label: "sigyn"))
        let store = try LogStore.open(
            directory: directory, isLocked: true, isUndoing: true,
            objects: config.uncachedSegmentStore(), catalog: ownership.openCatalog,
            checkOwner: ownership.check, options: options, clock: clock
        ) { [warn] event in event.warningText.map(warn) }
        let result = Result {
            let rules = try SQLiteCatalog(directory: directory)
            return try Undo(in: store, to: entries).run(requests: plan.catalog.deletes) {
                try rules.commit($0).get()
            }
        }
        try store.close()
        let outcome = try result.get()
        try RestoreMarker.setUndoing(false, in: directory)
        let count = plan.lacking.reduce(outcome.restoredLines) { $0 + $1.rows }
        let copies = plural(outcome.removedCopies, "masked or sampled line")
        report(
            "went back to backup \(backup.name) in \(directory): \(plural(count, "line")) "
                + "brought back, in place of \(copies)")
        if count == 0 && plan.walFiles.isEmpty {
            warn("the store had every line of this backup: was it made after the mistake?")
        }
    }
}
