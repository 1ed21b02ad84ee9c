import LogCatalog
import ObjectStores

/// The catalog of a data directory or of one backup, read to decide whether it may replace an earlier backup.
struct BackupLineage {
    enum Relation: Equatable {
        /// A later state of the same catalog: the only evidence on which a backup is deleted.
        case successor
        /// Possibly the same store, but the backup may hold the only copy of something, such as the WAL and rules of a lost disk.
        case unproven
        case otherStore
        /// An old copy of the data directory, or one that has diverged.
        case rolledBack
    }

    let identity: CatalogIdentity?
    let state: CatalogState
    let runs: [ServerRun]
    private let walEnd: LogPlace

    init(directory: String) throws {
        state = try SQLiteCatalog.read(path: directory + "/catalog.sqlite")
        identity = try SQLiteCatalog.readIdentity(path: directory + "/catalog.sqlite")
        runs = try SQLiteCatalog.readRuns(path: directory + "/catalog.sqlite")
        walEnd = try LogFolder(disk: SystemDisk(), folder: directory + "/wal", report: { _ in }).end(flushed: state.flushedLog)
    }

    func relation(to backup: BackupLineage) -> Relation {
        let earlier = Dictionary(backup.state.segments.map { ($0.id, $0) }) { $1 }
        let matches = state.segments.compactMap { earlier[$0.id]?.describesSameEntries(as: $0) }
        let (isShared, conflicts) = (matches.contains(true), matches.contains(false))
        let hasDiverged = conflicts || state.nextSegment < backup.state.nextSegment
        if let identity, identity == backup.identity { return hasDiverged ? .rolledBack : continues(backup) ? .successor : .unproven }
        // The backup predates identities and so does this catalog: only the segments can tell.
        if backup.identity == nil && identity?.isAssignedLater != false {
            return hasDiverged ? .otherStore : isShared && continues(backup) ? .successor : .unproven
        }
        // Another catalog, which may have been rebuilt from the same segments.
        return isShared && !conflicts ? .unproven : .otherStore
    }

    /// Returns whether this history includes the backup's last run, up to the end of the backup's WAL. Counters alone cannot tell: those of
    /// a store that was rolled back catch up.
    private func continues(_ backup: BackupLineage) -> Bool {
        var later = runs[...]
        if let last = backup.runs.last {
            guard let index = runs.firstIndex(of: last) else { return false }
            later = runs[(index + 1)...]
        } else if let first = runs.first, first.number > 1 {
            return false
        }
        return walEnd >= backup.walEnd && later.allSatisfy { LogPlace(number: $0.walFile, length: $0.walBytes) >= backup.walEnd }
    }
}

extension SegmentRecord {
    /// Ignores order and level, which a rebuilt catalog cannot recover from old segment versions.
    func describesSameEntries(as other: SegmentRecord) -> Bool {
        var other = other
        (other.order, other.level) = (order, level)
        return self == other
    }
}
