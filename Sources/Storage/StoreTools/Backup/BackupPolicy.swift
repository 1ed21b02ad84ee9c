import LogModel

/// Who made a backup. A backup of a release before 0.8.0 has no origin.
public enum BackupOrigin: Equatable, Sendable {
    case schedule
    /// `sigyn backup`, with the value of `--keep` if it had one.
    case command(keep: Int?)
}

/// Decides what a new backup holds, and which earlier backups it may delete (decision 0099).
///
/// A backup is deleted only if the policy names it and its lineage shows that it is superseded.
public struct BackupPolicy: Sendable {
    /// The values of `backup.segments`.
    public enum Segments: String, CaseIterable, Sendable {
        /// Copies them, except from a single node's bucket into a directory that has none yet.
        case auto
        case copy
        /// Relies on the object versions of the store's bucket; copies them if it keeps none.
        case versions
    }

    public let origin: BackupOrigin
    public var segments = Segments.auto
    /// Compares only the size of the segments that an earlier backup has verified.
    public var isQuick = false
    /// The value of `backup.keep`.
    public var scheduleKeep = 1
    /// Whether a server's schedule uses the location.
    public var sharesLocationWithSchedule = false
    /// The space that the server needs on its own disk; nil disables the check for room.
    public var reserveBytes: Int?
    /// The server's data directory, whose disk the location may share.
    public var dataDirectory = ""

    public init(_ origin: BackupOrigin) { self.origin = origin }

    /// The number of backups of this origin to keep.
    public var keep: Int {
        switch origin {
        case .schedule: scheduleKeep
        case .command(let keep): keep ?? (sharesLocationWithSchedule ? scheduleKeep : 1)
        }
    }

    /// Returns the backups that this origin may ever delete.
    ///
    /// - Parameter backups: oldest first, as is the result.
    func deletable(among backups: [StoredBackup]) -> [StoredBackup] {
        guard case .command(let keep) = origin else {
            return backups.filter { !$0.isByHand || $0.origin == .command(keep: nil) }
        }
        // A command without `--keep` has never left more than one complete backup.
        let areUnmarkedOurs =
            !sharesLocationWithSchedule
            && (keep != nil || backups.count { $0.origin == nil && $0.isComplete } <= 1)
        return backups.filter { backup in
            switch backup.origin {
            case nil: areUnmarkedOurs
            case .schedule: false
            case .command(let earlierKeep): keep != nil || earlierKeep == nil
            }
        }
    }

    /// Returns the deletable backups that are older than the ones to keep. An incomplete backup
    /// does not count as kept. Nor does one by hand for the schedule, whose backups it would
    /// otherwise displace.
    func surplus(among backups: [StoredBackup]) -> [String] {
        let deletable = deletable(among: backups)
        let counted = deletable.filter { $0.isComplete && (origin != .schedule || !$0.isByHand) }
        guard let oldestKept = counted.dropLast(max(1, keep) - 1).last else { return [] }
        return deletable.map(\.name).filter { $0 < oldestKept.name }
    }
}

extension StoredBackup {
    var origin: BackupOrigin? { manifest.origin }

    var isByHand: Bool { manifest.isByHand }
}

extension [StoredBackup] {
    /// Returns the unbroken chain of backups that ends at the newest, which supersedes the others.
    /// It ends at a backup of another writer that still exists, and so may need it. Blocks.
    func chain(of writer: BackupWriter) -> [StoredBackup] {
        let others = Set(compactMap(\.manifest.writer)).filter {
            $0.id != writer.id && [.running, .stopped].contains($0.presence)
        }
        let foreign = lastIndex { $0.manifest.writer.map(others.contains) == true }
        let start = indices.dropFirst().last {
            self[$0].snapshot.relation(to: self[$0 - 1].snapshot) != .successor
        }
        return Array(self[Swift.max(start ?? 0, foreign.map { $0 + 1 } ?? 0)...])
    }
}
