import Glibc
import LogCatalog
import LogModel
import LogStorage
import Logging
import ObjectStores
import ServerConfig
import SharedCatalog
import StoreTools

/// `sigyn catalog rebuild`: replaces a missing, old or corrupt catalog with what is readable of it plus what the store holds. It deletes
/// nothing. Blocks.
public struct CatalogRebuild {
    /// Takes the prefix although it belongs to another catalog or data directory.
    public var takesOver = false
    /// Also adopts objects that may hold lines of processed delete requests.
    public var includesErased = false

    private let config: Config
    private let clock: WallClock

    public init(_ config: Config, clock: WallClock = .system) { (self.config, self.clock) = (config, clock) }

    /// Returns a report, line by line.
    public func run() throws -> [String] {
        try config.catalog.store.isEmpty ? rebuildLocal() : rebuildShared()
    }

    private func plan(_ reconciler: Reconciler, _ known: CatalogState, id: Int64) throws -> Reconciliation {
        var result = try reconciler.reconcile(known, .rebuild(adoptsErased: includesErased), now: clock.now())
        result.change.restartGracePeriods(of: known, now: clock.now())
        result.change.lifecycle.storeID = id
        return result
    }

    // MARK: single node

    private func rebuildLocal() throws -> [String] {
        let (store, disk) = (try SingleNodeStore(config), SystemDisk())
        if !takesOver && !disk.exists(store.directory) {
            throw CatalogError(
                .incompatible, "the data directory \(store.directory) does not exist: check --data; a new one needs --take-over")
        }
        if BackupRepository.isAt(directory: store.directory) { throw CatalogError.isBackup(store.directory) }
        if try store.prefix?.holdsBackups() == true { throw CatalogError.isBackup(store.location) }
        let lock = try DirectoryLock(store.directory, disk: disk)
        defer { lock.unlock() }
        SpaceReserve(directory: store.directory).adjust()
        var found: CatalogState?
        var isCorrupt = false
        do throws(CatalogError) { found = try SQLiteCatalog.readIfPresent(path: store.catalogPath) } catch {
            if error.kind != .corrupt { throw error }
            isCorrupt = true
        }
        let prefixOwner = try store.prefix.flatMap { try StoreOwner.read(prefix: $0) }
        if takesOver { try verifyTakeOver(of: store, from: prefixOwner, catalog: found) }
        let owner = try prefixOwner ?? StoreOwner.read(directory: store.directory)
        let id =
            try (takesOver ? owner?.store ?? found?.lifecycle.storeID : store.verify(found, id: store.localID(found))) ?? StoreOwner.newID()
        if let owner, owner.catalog != StoreOwner.localCatalog, let prefix = store.prefix {
            let survey = try ClusterSurvey(store.objects, after: CatalogState())
            if try !survey.unflushedWALs(CatalogState()).isEmpty || !survey.diskWALs.open.isEmpty || !BucketJournal(prefix).beats().isEmpty
            {
                let remedy = "rebuild it with catalog.store set, start and stop a node, then run `sigyn catalog export`"
                throw CatalogError(
                    .incompatible, "\(store.location) belongs to a cluster that is running or has an unflushed WAL: \(remedy)")
            }
        }
        let reconciler = try Reconciler(store.objects, after: found ?? CatalogState())
        // Its records and pending deletions would apply to another store's objects of the same names.
        let isForeign = try found.map { try takesOver && $0.lifecycle.storeID != id && !reconciler.recognizes($0) } ?? false
        let known = isForeign ? CatalogState() : found ?? CatalogState()
        var result = try plan(reconciler, known, id: id)
        try result.planRestart(of: known, directory: store.directory)
        let (rules, notes) = isCorrupt ? try salvage(store.catalogPath, into: &result.change) : (RuleState(), [])
        var lines = notes
        if try AccessRecords.isDirectoryMarked(config) || AccessRecords.isMarked(store.prefix) {
            try AccessRecords.markDirectory(config, log: Logger(label: "sigyn"))
            lines.append(AccessRecords.rebuildNote)
        }
        if isCorrupt || isForeign { lines.insert(try setAside(store.catalogPath), at: 0) }
        try store.record(id: id)
        let catalog = try SQLiteCatalog(directory: store.directory)
        defer { catalog.close() }
        try catalog.commit(result.change).get()
        try catalog.commit(RuleChange(copying: rules)).get()
        return lines + report(result, known, rules: try catalog.rules())
    }

    /// Throws if the data directory has lines that it could no longer read afterwards.
    private func verifyTakeOver(of store: SingleNodeStore, from owner: StoreOwner?, catalog: CatalogState?) throws {
        let local = try StoreOwner.read(directory: store.directory)
        if let local, local.catalog != StoreOwner.localCatalog, owner?.store != local.store {
            throw CatalogError.clusterDirectory(store.directory, catalog: local.catalog)
        }
        if catalog != nil { try store.verifyPlaceOfPassiveCopy() }
        try store.verifyComplete(catalog, id: local?.store ?? catalog?.lifecycle.storeID, owner: owner)
        // Without a record of their previous place, nothing shows that the segments are lost.
        guard local?.segments == nil, let catalog, !catalog.segments.isEmpty else { return }
        let found = try Reconciler(store.objects, after: catalog)
        if try store.prefix == nil ? found.isEmpty : !found.recognizes(catalog) { throw store.lacksSegments(of: catalog) }
    }

    /// Rule groups and intact records are kept. A delete request is only listed, because a damaged one could erase the wrong lines.
    private func salvage(_ path: String, into change: inout CatalogChange) throws(CatalogError) -> (rules: RuleState, notes: [String]) {
        var (rules, notes) = (RuleState(), [String]())
        do throws(CatalogError) {
            let (intact, damaged) = try SQLiteCatalog.salvageRecords(path: path)
            rules.records = intact.records.putting
            for var redaction in intact.requests {
                if redaction.state == .received { redaction.created = clock.now() }
                change.puttingDeletes.append(redaction)
            }
            if !intact.requests.isEmpty { notes.append("redaction requests were kept; pending ones restart their cancel period") }
            if damaged > 0 { notes.append("not recovered: \(plural(damaged, "corrupt record")), such as redactions or saved searches") }
        } catch {
            if error.kind == .incompatible { throw error }
            notes.append("redactions, saved searches and other records cannot be read from the corrupt catalog")
        }
        do {
            rules.groups = try SQLiteCatalog.salvageGroups(path: path)
            if !rules.groups.isEmpty { notes.append("rule groups were read without a valid checksum: review them") }
            for request in try SQLiteCatalog.salvageDeletes(path: path) where request.state == .received {
                let query = request.kind == .redaction ? "a redaction" : request.query
                notes.append("not recovered: delete request \(request.id), \(request.extent): \(query)")
            }
        } catch { notes.append("rule groups or delete requests cannot be read from the corrupt catalog") }
        return (rules, notes)
    }

    private func setAside(_ path: String) throws -> String {
        let (disk, kept) = (SystemDisk(), path + ".replaced-\(clock.now() / .nanosecondsPerSecond)")
        // The main file last, so that SQLite never pairs a new one with the old WAL.
        for suffix in ["-wal", "-shm", ""] where disk.exists(path + suffix) { try disk.rename(path + suffix, to: kept + suffix) }
        try disk.syncDirectory(config.storage.directory)
        return "the previous catalog is kept as \(kept)"
    }

    // MARK: cluster

    private func rebuildShared() throws -> [String] {
        let store = try SharedStore(config, clock: clock)
        if try store.prefix.holdsBackups() { throw CatalogError.isBackup(store.location) }
        let (owner, mark) = (try StoreOwner.read(prefix: store.prefix), try store.journal.storeID())
        if let owner, owner.isUnfinished { throw owner.rejection(of: store.location) }
        // Only it has the rules and delete requests, and knows where the segments are.
        if owner?.catalog != store.catalogName { try store.verifyNoLocalCatalog(config) }
        if let mark, let owner, mark != owner.store {
            throw CatalogError(
                .incompatible, "\(store.catalogName) holds the catalog of a different store: name an empty one in catalog.store")
        }
        // A restored table has a new name and the old mark.
        if let owner, owner.catalog != store.catalogName, mark == nil || owner.catalog == StoreOwner.localCatalog, !takesOver {
            throw owner.rejection(of: store.location)
        }
        if owner == nil, try store.prefix.list("catalog/checkpoints/").isEmpty {
            if try store.journal.pointer() != nil { throw store.lacksCatalog }
            if !takesOver { throw CatalogError.otherStore("\(store.location) has no shared catalog") }
        }
        try verifyStopped(store, owner: owner)
        try store.probe()
        return try rebuild(store, id: owner?.store ?? mark, onlyIfAbsent: false) { try store.record(id: $0) }
    }

    /// Heartbeats that change show a running node, also in the table that this one replaces.
    private func verifyStopped(_ store: SharedStore, owner: StoreOwner?) throws {
        var journals = [store.journal]
        if let name = owner?.catalog, name != store.catalogName, name != StoreOwner.localCatalog {
            let previous = try SharedStore(config, catalogName: name, clock: clock).journal
            // The previous table may be gone; its nodes then cannot commit either.
            do { if try !previous.beats().isEmpty { journals.append(previous) } } catch {}
        }
        let before = try journals.map { try $0.beats() }
        if before.allSatisfy(\.isEmpty) { return }
        usleep(UInt32(2 * config.cluster.heartbeatInterval / 1000) + 500_000)
        for (journal, earlier) in zip(journals, before) {
            guard let node = try journal.beats().filter({ earlier[$0.key] != $0.value }).keys.min() else { continue }
            throw CatalogError(.unavailable, "node \(node) is running: stop all nodes before the rebuild")
        }
    }

    /// - Parameter claim: receives the id of the store before the new catalog is installed.
    func rebuild(_ store: SharedStore, id: Int64?, onlyIfAbsent: Bool, claim: (Int64) throws -> Void = { _ in }) throws -> [String] {
        var rebuild = try JournalRebuild(store.journal, store.prefix)
        // After an export the shared catalog has stopped following the store.
        if rebuild.isExported { rebuild.replaceSalvaged() }
        let known = rebuild.salvaged
        let id = id ?? known.lifecycle.storeID ?? StoreOwner.newID()
        let survey = try ClusterSurvey(store.objects, after: known)
        let result = try plan(survey.reconciler, known, id: id)
        var wals = Safeguard.walRecovery.isEnabled ? try survey.unflushedWALs(known) : [:]
        var lines = rebuild.unreadable.map { "unreadable, its changes to rules and delete requests are lost: \($0)" }
        if !includesErased && known.deletes.contains(where: { $0.state == .processed }) {
            // An earlier release left these behind after their flush, and a delete request may have erased their lines since.
            for node in try survey.unaccountedWALs(known) where known.lifecycle.endedWALs[node] == nil {
                wals[node] = nil
                lines.append("left alone, may hold erased lines (see --include-erased): the WAL objects of node \(node)")
            }
        }
        if try AccessRecords.isMarked(store.prefix) {
            rebuild.put(AccessRecords.emptyRevision)
            lines.append(AccessRecords.rebuildNote)
        }
        try claim(id)
        lines += try correctDiskWALs(of: &rebuild, from: survey, in: store)
        let highestNode = max(survey.highestNode, OtherServer.node(ofSegment: result.highestID))
        try rebuild.install(result.change, unflushedWALs: wals, highestNode: highestNode, onlyIfAbsent: onlyIfAbsent, now: clock.now())
        if !wals.isEmpty { lines.append("recovered the unflushed WAL of \(wals.count) nodes; the first node to start flushes it") }
        return lines + report(result, known, rules: rebuild.rules)
    }

    /// Makes the catalog list the nodes whose disks may have unflushed lines, and returns a line for each.
    private func correctDiskWALs(of rebuild: inout JournalRebuild, from survey: ClusterSurvey, in store: SharedStore) throws -> [String] {
        let (markers, salvaged) = (survey.diskWALs, rebuild.state)
        // A node that is not listed has not ended if its join is among the unreadable entries.
        let trusted = rebuild.unreadable.isEmpty ? salvaged : JournalState()
        let lost = try store.lostDiskWALs(markers, in: trusted).filter { salvaged.nodes[$0.key] == nil }
        // The new catalog cannot tell these ends from skipped numbers.
        try store.markDiskWALsEnded(markers.open.filter(trusted.hasRecordedEnd))
        rebuild.correctDiskWALs(lost: lost, ended: markers.ended, now: clock.now())
        var lines = rebuild.state.nodes.filter(\.value.keepsLog).sorted { $0.key < $1.key }.map {
            SharedStore.absenceNote(of: $0.key, about: $0.value.about)
        }
        let unknown = salvaged.nextNode..<max(salvaged.nextNode, survey.highestNode + 1)
        if config.keepsLog && markers.nodes.count(where: unknown.contains) < unknown.count {
            lines.append("nodes of 0.7.0 or earlier with `wal.ack: disk` cannot be found: start any that did not stop cleanly")
        }
        return lines
    }

    private func report(_ result: Reconciliation, _ known: CatalogState, rules: RuleState) -> [String] {
        let (added, pending) = (result.change.adding, known.deletes.count { $0.state == .received })
        return result.findings + [
            "rebuilt the catalog: \(known.segments.count - result.change.removing.count + added.count) segments, of which \(added.count) with "
                + "\(added.reduce(0) { $0 + $1.rows }) entries were added; kept \(rules.groups.count) rule groups and \(pending) pending delete requests",
            "cannot be recovered from segments: rule groups set over HTTP, alert state, saved searches, and delete requests or cancellations "
                + "that the catalog lacked; repeat recent changes to them",
        ]
    }
}

extension Reconciliation {
    /// One line for each object that needs an operator's decision.
    public var findings: [String] {
        missing.map { "missing: \($0.objectName) (\($0.extent)); restore it, or run `sigyn catalog drop \($0.objectName)`" }
            + unidentified.sorted { $0.key < $1.key }.map(\.value)
            + undecided.sorted().map(SegmentRecord.objectName).map {
                "\($0) may hold erased lines and is left alone: run `sigyn catalog drop \($0)`, or rebuild with --include-erased"
            }
    }
}
