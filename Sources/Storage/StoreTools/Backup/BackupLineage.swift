import LogCatalog
import LogModel
import LogSegments
import LogWAL

/// Decides whether a state of a store may replace an earlier backup.
extension CatalogSnapshot {
    enum Relation: Equatable {
        /// A later state of the same catalog: the only evidence on which a backup is deleted.
        case successor
        /// Possibly the same store, but the backup may hold the only copy of something, such as the WAL and rules of a lost disk.
        case unproven
        case otherStore
        /// An old copy of the store, or one that has diverged.
        case rolledBack
    }

    func relation(to backup: CatalogSnapshot) -> Relation {
        guard Safeguard.backupLineage.isEnabled else { return .successor }
        let relation = relationOfHistories(backup)
        return relation == .successor && state.lifecycle.drops != backup.state.lifecycle.drops ? .unproven : relation
    }

    private func relationOfHistories(_ backup: CatalogSnapshot) -> Relation {
        let isSameStore = state.lifecycle.storeID.flatMap { id in backup.state.lifecycle.storeID.map { $0 == id } }
        if isSameStore == false { return .otherStore }
        let earlier = Dictionary(backup.state.segments.map { ($0.id, $0) }) { $1 }
        let matches = state.segments.compactMap { earlier[$0.id]?.describesSameEntries(as: $0) }
        let (isShared, conflicts) = (matches.contains(true), matches.contains(false))
        if let cluster, let old = backup.cluster, cluster.epoch == old.epoch, isSameStore == true || isShared {
            return conflicts || cluster.entry < old.entry ? .rolledBack : .successor
        }
        if cluster == nil && backup.cluster == nil {
            let hasDiverged = conflicts || state.nextSegment < backup.state.nextSegment
            if let identity, identity == backup.identity { return hasDiverged ? .rolledBack : continues(backup) ? .successor : .unproven }
            // The backup predates identities and so does this catalog: only the segments can tell.
            if backup.identity == nil && identity?.isAssignedLater != false {
                return hasDiverged ? .otherStore : isShared && continues(backup) ? .successor : .unproven
            }
        }
        // Another catalog, which may have been rebuilt, moved or restored.
        if conflicts { return .otherStore }
        guard isSameStore == true else { return isShared ? .unproven : .otherStore }
        return state.segments.isEmpty && !earlier.isEmpty ? .rolledBack : .unproven
    }

    /// Returns whether this history includes the backup's last run, up to the end of the backup's WAL. Counters alone cannot tell: those of
    /// a store that was rolled back catch up.
    private func continues(_ backup: CatalogSnapshot) -> Bool {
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
    /// Returns whether this is a byte copy of a segment in a shared object, made because it was corrupt.
    func isMoved(from original: SegmentRecord) -> Bool {
        var moved = original
        (moved.id, moved.place) = (id, nil)
        return self == moved
    }
}
