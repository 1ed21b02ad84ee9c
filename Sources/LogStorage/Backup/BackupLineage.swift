import LogCatalog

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

    init(directory: String) throws(CatalogError) {
        state = try SQLiteCatalog.read(path: directory + "/catalog.sqlite")
        identity = try SQLiteCatalog.readIdentity(path: directory + "/catalog.sqlite")
    }

    func relation(to backup: BackupLineage) -> Relation {
        let earlier = Dictionary(backup.state.segments.map { ($0.id, $0) }) { $1 }
        let matches = state.segments.compactMap { earlier[$0.id]?.describesSameEntries(as: $0) }
        let (isShared, conflicts) = (matches.contains(true), matches.contains(false))
        let hasDiverged = conflicts || state.nextSegment < backup.state.nextSegment
        if let identity, identity == backup.identity { return hasDiverged ? .rolledBack : .successor }
        // The backup predates identities and so does this catalog: only the segments can tell.
        if backup.identity == nil && identity?.isAssignedLater != false {
            return hasDiverged ? .otherStore : isShared ? .successor : .unproven
        }
        // Another catalog, which may have been rebuilt from the same segments.
        return isShared && !conflicts ? .unproven : .otherStore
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
