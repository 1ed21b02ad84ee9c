import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// What a restore takes from the store as it was last, instead of from the backup.
extension StoreRestore {
    struct Inheritance {
        /// The newest known users, tokens and receivers.
        var access: AccessState
        /// Whether they are from `access.json`, or known to be later than it.
        var isRecorded = false
        /// The time until which the server is known not to have changed them, as the name of a
        /// backup; nil if it may have done so at any time after the newest backup.
        var unchangedUntil: String?
        /// Nil if the backup does not name its writer, or if the restore takes its place.
        var original: Original?
        /// What copies have changed since then, while they stood in.
        var standInChanges = RecordChange()

        /// Returns the rules with the newest users, tokens and receivers in place of their own.
        func applied(to rules: RuleState) -> RuleState {
            var rules = access.applied(to: rules)
            standInChanges.apply(to: &rules.records)
            return rules
        }
    }

    /// Reads the backup's location, and `backup.location` if it has backups of the same store.
    ///
    /// - Throws: if the restore may revive credentials, or notify beside its original.
    func inheritance() throws -> Inheritance {
        // This may wait for the original, whose latest changes then count too.
        let predecessor = try findOriginal()
        var found = Inheritance(access: AccessState(of: backup))
        let storeID = found.access.storeID
        found = try latestAccess(in: backups) ?? found
        var evidence = try Evidence(in: backups.repository)
        for place in BackupPlace.configured(in: config, and: []) where place != backups.place {
            do {
                let other = try place.open(config, clock: clock)
                guard try storeID != nil && other.repository.storeID == storeID else { continue }
                if let later = try latestAccess(in: other), later.access.supersedes(found.access) {
                    found = later
                }
                evidence.add(try Evidence(in: other.repository))
            } catch { warn("cannot look for later revocations in \(place.location): \(error)") }
        }
        if let (writer, isAlive) = predecessor {
            found.original = Original(
                writer, place: backups.place, access: found.access, restored: clock.now())
            found.original?.wasAlive = isAlive
        }
        if found.isRecorded { found.unchangedUntil = evidence.currentUntil }
        if try found.unchangedUntil == nil && matchesOriginalCatalog(found) {
            found.unchangedUntil = StoreBackups.name(at: clock.now())
        }
        try verifyKnown(found, evidence)
        return found
    }

    /// Returns the instance of the store that has last used the location.
    private func findOriginal() throws -> (writer: BackupWriter, isAlive: Bool)? {
        // A server that has inherited the location is not its writer until its first backup.
        let last = try backups.repository.lastHeartbeat()
        let live = last?.isLive(at: clock.now()) == true ? last?.writer : nil
        guard let writer = try live ?? backups.repository.writer ?? backup.writer,
            !writer.isCluster(in: config.storage.store)
        else { return nil }
        let original = Original(
            writer, place: backups.place, access: AccessState(of: backup), restored: clock.now())
        // Just after the first backup, the server has yet to show that it can write there.
        let waits = !isDryRun && (!isPassive || last?.isFromServer == false)
        do {
            let probe = self.probe(original)
            return (writer, try (waits ? probe.settle(report: report) : probe.find()).isAlive)
        } catch {
            warn("cannot check whether the original still runs: \(error)")
            return (writer, false)
        }
    }

    /// Returns whether the original's catalog is on this machine, with the same users, tokens and
    /// receivers.
    private func matchesOriginalCatalog(_ found: Inheritance) throws -> Bool {
        guard let writer = found.original?.writer,
            try [.running, .stopped].contains(writer.presence(ofStore: found.access.storeID))
        else { return false }
        let rules = try SQLiteCatalog.readRules(path: writer.directory + "/catalog.sqlite")
        return AccessState.records(in: rules) == found.access.records
    }

    private func verifyKnown(_ found: Inheritance, _ evidence: Evidence) throws {
        var unknown: [String] = []
        // The rejection of a corrupt `access.json` has named this risk already.
        let isAccepted = evidence.currentUntil != nil && restoring.skipsDamaged
        let hasAccess = found.access.records.keys.contains { $0 != AccessRecords.emptyRevision.key }
        if hasAccess && found.unchangedUntil == nil && !isAccepted {
            unknown.append(
                "which users, tokens and receivers were removed after \(found.access.asOf)")
        }
        if let writer = found.original?.writer, evidence.currentUntil == nil, !isPassive {
            let presence = writer.presence
            if presence == .unknown || presence == .gone && evidence.isFromOtherMounts {
                unknown.append("whether the original (\(writer)) still runs")
            }
        }
        if unknown.isEmpty { return }
        let problem =
            "the server has not kept \(backups.repository.location) current, so the restore "
            + "cannot know \(unknown.joined(separator: ", or "))"
        if trustsBackup { return warn(problem) }
        let remedy =
            "make sure that the original is stopped, or restore with --passive; "
            + "then add --trust-backup, and repeat later removals before others reach the server"
        guard isDryRun else { throw StorageError(.cannotOpen, "\(problem): \(remedy)") }
        warn("\(problem), and will stop: \(remedy)")
    }

    func probe(_ original: Original) -> OriginalProbe {
        OriginalProbe(original, config: config, clock: clock)
    }

    /// Returns the records of the restored store.
    func restoredRules(_ inheritance: Inheritance) -> RuleState {
        var rules = inheritance.applied(to: restoring.restoredRules(at: clock.now()))
        for location in inheritance.access.locations { rules.records[location.key] = location }
        let records = [backups.place.record(at: clock.now()), inheritance.original?.record]
        for case let record? in records { rules.records[record.key] = record }
        return rules
    }

    private func latestAccess(in location: StoreBackups) throws -> Inheritance? {
        let repository = location.repository
        var found = try repository.backedUpAccess().map { Inheritance(access: $0) }
        try skippingDamage(in: repository) {
            guard let recorded = try repository.recordedAccess() else { return }
            if found?.access.overrides(recorded: recorded) != true {
                found = Inheritance(access: recorded)
            }
            found?.isRecorded = true
        }
        try skippingDamage(in: repository) { found?.standInChanges = try location.standInChanges() }
        return found
    }

    private func skippingDamage(in repository: BackupRepository, _ read: () throws -> Void) throws {
        do { try read() } catch let error as StorageError where error.kind == .corrupt {
            let problem = "\(error) in \(repository.location), so later revocations are unknown"
            guard restoring.skipsDamaged else {
                throw StorageError(
                    .corrupt, "the location is damaged: \(problem); restore with --skip-damaged")
            }
            warn(problem)
        }
    }
}
