import LogCatalog
import LogModel
import ObjectStores
import ServerConfig
import StoreTools

/// The ``BackupPolicy`` that the configuration gives to the schedule and to the command.
extension StoreBackups {
    var scheduledPolicy: BackupPolicy {
        var policy = BackupPolicy(.schedule)
        policy.segments = BackupPolicy.Segments(rawValue: config.backup.segments) ?? .auto
        policy.isQuick = true
        policy.scheduleKeep = config.backup.keep
        policy.sharesLocationWithSchedule = true
        // Twice the server's reserve, so that a backup never causes pushes to be rejected.
        policy.reserveBytes = min(config.storage.diskReserve, .max / 2) * 2
        policy.dataDirectory = config.storage.directory
        return policy
    }

    /// Returns the policy of `sigyn backup`; nil stands for a flag that is absent.
    public func commandPolicy(keep: Int?, segments: BackupPolicy.Segments?, isQuick: Bool) throws
        -> BackupPolicy
    {
        var policy = BackupPolicy(.command(keep: keep))
        policy.segments = segments ?? (isConfiguredLocation ? scheduledPolicy.segments : .auto)
        policy.isQuick = isQuick
        policy.scheduleKeep = config.backup.keep
        policy.sharesLocationWithSchedule = try isConfiguredLocation || repository.hasSchedule
        return policy
    }

    private var isConfiguredLocation: Bool {
        let locations = [repository.location, config.backup.location]
        if locations[0].split(separator: "/") == locations[1].split(separator: "/"), isInBucket {
            return true
        }
        return locations[0] == locations[1] || SystemDisk().isSameFile(locations[0], locations[1])
    }

    /// Returns whether a backup can bring segments back, from copies or from versions.
    func holdsSegments(under policy: BackupPolicy) throws -> Bool {
        let isNodeOnBucket = config.catalog.store.isEmpty && !config.storage.store.isEmpty
        return try !isNodeOnBucket || policy.segments != .auto || isInBucket
            || repository.hasSegments
    }

    /// Returns why the scheduled backups cannot undo a mistake, with the remedy; nil if they can.
    public func obstacleToUndo() throws -> String? {
        if try holdsSegments(under: scheduledPolicy) { return nil }
        return "scheduled backups cannot undo a mistaken delete, because they leave the segments "
            + "in \(config.storage.store); set `backup.segments: copy`, which needs room for them "
            + "in \(repository.location), or `backup.segments: versions` if the bucket has "
            + "versioning enabled"
    }

    /// Describes what the last scheduled backup has deleted to make room; nil if nothing.
    public func shortageOfSpace() throws -> String? {
        guard let deleted = try repository.newestScheduled()?.deletedForSpace, !deleted.isEmpty
        else { return nil }
        let left = try repository.names().complete
        return "\(repository.location) is nearly full: the last backup has deleted "
            + "\(plural(deleted.count, "older backup")) to make room, and the oldest is now "
            + "\(left.first ?? "none"); free disk space, or set backup.location to another disk"
    }

    /// Throws while another instance of this store uses the location.
    public func verifyAvailable(to writer: BackupWriter) throws {
        try repository.verifyAvailable(to: writer, now: clock.now())
    }

    func extendLease(of writer: BackupWriter) throws {
        try repository.extendLease(of: writer, until: leaseEnd)
    }

    func beginLease(of writer: BackupWriter, after newest: StoredBackup) throws {
        if try repository.writer?.id == writer.id { return }
        try repository.beginLease(of: catalogSource(), after: newest, until: leaseEnd)
    }

    private var leaseEnd: Timestamp { clock.now().saturatingAdd(config.backup.leaseTime) }
}

extension Config {
    public func backupWriter(rules: RuleState) -> BackupWriter {
        catalog.store.isEmpty
            ? BackupWriter(directory: storage.directory, rules: rules)
            : BackupWriter(prefix: storage.store, rules: rules)
    }
}

extension Config.Backup {
    /// For how long after its last sign of life a server keeps its location to itself.
    var leaseTime: Int64 {
        let second = Int64.nanosecondsPerSecond
        return max(10 * second, 3 * min(interval / 2, 300 * second))
    }
}
