import LogCatalog
import LogModel
import ServerConfig
import StoreTools

/// What a restore takes from the store as it was last, instead of from the backup.
extension StoreRestore {
    struct Inheritance {
        /// The newest known users, tokens and receivers.
        var access: AccessState
        /// Whether a server has kept them current. Otherwise they are those of a backup.
        var isRecorded = false
        /// Nil if the backup does not name its writer, or if the restore takes its place.
        var original: Original?
    }

    /// Reads the backup's location, and `backup.location` if it has backups of the same store.
    func inheritance() throws -> Inheritance {
        var found = Inheritance(access: AccessState(of: backup))
        let storeID = found.access.storeID
        found = try latestAccess(in: backups.repository) ?? found
        for place in BackupPlace.configured(in: config, and: []) where place != backups.place {
            do {
                let other = try place.open(config, clock: clock).repository
                guard try storeID != nil && other.storeID == storeID else { continue }
                if let later = try latestAccess(in: other), later.access.supersedes(found.access) {
                    found = later
                }
            } catch { warn("cannot look for later revocations in \(place.location): \(error)") }
        }
        // A server that has inherited the location is not its writer until its first backup.
        let last = try backups.repository.lastHeartbeat()
        let live = last?.isLive(at: clock.now()) == true ? last?.writer : nil
        guard let writer = try live ?? backups.repository.writer ?? backup.writer,
            !writer.isCluster(in: config.storage.store)
        else { return found }
        var original = Original(
            writer, place: backups.place, access: found.access, restored: clock.now())
        do {
            let probe = self.probe(original)
            let finding = try isDryRun || isPassive ? probe.find() : probe.settle(report: report)
            original.wasAlive = finding.isAlive
            let isUnheard = !finding.isAlive && !found.isRecorded && writer.presence == .unknown
            if isUnheard && !isPassive {
                warn(
                    "the original (\(writer)) has never written to this location: "
                        + "if it still runs, restore with --passive, or both will notify")
            }
        } catch { warn("cannot check whether the original still runs: \(error)") }
        found.original = original
        return found
    }

    func probe(_ original: Original) -> OriginalProbe {
        OriginalProbe(original, config: config, clock: clock)
    }

    /// Returns the records of the restored store.
    func restoredRules(_ inheritance: Inheritance) -> RuleState {
        var rules = inheritance.access.applied(to: restoring.restoredRules(at: clock.now()))
        let records = [backups.place.record(at: clock.now()), inheritance.original?.record]
        for case let record? in records { rules.records[record.key] = record }
        return rules
    }

    private func latestAccess(in repository: BackupRepository) throws -> Inheritance? {
        let backedUp = try repository.backedUpAccess()
        do {
            if let recorded = try repository.recordedAccess() {
                if let backedUp, backedUp.overrides(recorded: recorded) {
                    return Inheritance(access: backedUp, isRecorded: true)
                }
                return Inheritance(access: recorded, isRecorded: true)
            }
        } catch let error as StorageError where error.kind == .corrupt {
            let problem = "\(error) in \(repository.location), so later revocations are unknown"
            guard restoring.skipsDamaged else {
                throw StorageError(
                    .corrupt, "the location is damaged: \(problem); restore with --skip-damaged")
            }
            warn(problem)
        }
        return backedUp.map { Inheritance(access: $0) }
    }
}
