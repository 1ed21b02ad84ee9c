import LogCatalog
import LogModel
import LogStorage
import Logging
import ServerConfig
import ServerSupport
import StoreTools

/// Backs the store up to `backup.location` whenever the newest scheduled backup there is too old.
///
/// The location is the only record of the schedule, so it continues across restarts.
public final class ScheduledBackups: Sendable {
    private static let minute = 60 * Int64.nanosecondsPerSecond

    private let config: Config
    private let writer: BackupWriter
    private let clock: WallClock
    private let log: Logger
    private let failures: FailureRecord
    public let locations: BackupLocationUpdater

    /// - Parameter rules: as the catalog has them at the start.
    public init(
        _ config: Config, rules: RuleState, locations: BackupLocationUpdater,
        failures: FailureRecord, clock: WallClock, log: Logger
    ) {
        self.locations = locations
        self.config = config
        writer = config.backupWriter(rules: rules)
        self.failures = failures
        self.clock = clock
        self.log = log
    }

    /// A shutdown does not wait for a running backup: the next one removes or reuses its files.
    ///
    /// - Parameter isResponsible: whether this node makes the cluster's backups at present.
    public func start(isResponsible: @escaping @Sendable () -> Bool) -> [PeriodicTask] {
        let backups = PeriodicTask()
        let updates = locations.start(isResponsible: isResponsible) { backups.wake() }
        if config.backup.location.isEmpty {
            recordIdle()
            return [updates]
        }
        let startedAt = clock.monotonic()
        backups.start(after: 0) { [self] in
            if isResponsible() { attempt(startedAt: startedAt) } else { recordIdle() }
            return pause
        }
        // A backup can take longer than the lease lasts.
        let lease = PeriodicTask().start(after: 0) { [self] in
            if isResponsible() { extendLease() }
            return min(config.backup.interval / 2, config.backup.leaseTime / 3)
        }
        return [updates, lease, backups]
    }

    /// The first retry comes early, because it decides whether the failure is reported.
    private var pause: Int64 {
        let minutes: Int64 = failures[.backup].failures == 1 ? 1 : 15
        return min(config.backup.interval / 2, minutes * Self.minute)
    }

    public func write(to page: inout MetricsPage) {
        page.gauge(
            "sigyn_backup_failing", "1 if the last scheduled backup failed or is incomplete.",
            failures[.backup].isFailing ? 1 : 0)
        let quietTime = failures[.backupSpace].quietTime(at: clock.monotonic())
        page.gauge(
            "sigyn_backup_short_of_space",
            "1 if older backups were deleted to make room for the last scheduled one.",
            quietTime < FailureRecord.Operation.backupSpace.recoveryTime ? 1 : 0)
    }

    private func recordIdle() {
        failures.record(.backup, error: nil)
        failures.record(.backupSpace, error: nil)
    }

    private func attempt(startedAt: Int64) {
        do {
            let backups = try StoreBackups(scheduledBy: config, clock: clock)
            try backups.verifyAvailable(to: writer)
            try backups.verifyNoAlteredCopy()
            if try !backups.hasScheduledBackup(within: config.backup.interval) { try run(backups) }
            let newest = try backups.newest()
            if let newest { try backups.beginLease(of: writer, after: newest) }
            locations.wake()
            let incomplete = newest.flatMap { $0.isComplete ? nil : $0.name }
            failures.record(.backupSpace, error: try backups.shortageOfSpace())
            let problem = incomplete.map { "backup \($0) is incomplete: see docs/how-to/backup.md" }
            failures.record(.backup, error: problem ?? locations.failure)
        } catch let error as BackupLocationInUse
            where !error.isCertain && clock.monotonic() - startedAt < config.backup.leaseTime
        {
            // The lease of a server that this one replaces expires within this time.
            log.info("waiting for the backup location", metadata: ["reason": "\(error)"])
        } catch {
            log.error("backup failed", metadata: ["error": "\(error)"])
            failures.record(.backup, error: "\(error)")
        }
    }

    private func extendLease() {
        do {
            try StoreBackups(scheduledBy: config, clock: clock).extendLease(of: writer)
        } catch {
            log.warning(
                "cannot extend the lease on the backup location, retrying",
                metadata: ["error": "\(error)"])
        }
    }

    private func run(_ backups: StoreBackups) throws {
        let (name, outcome) = try backups.backUp(backups.scheduledPolicy)
        log.info("backup written", metadata: ["name": "\(name)", "deleted": "\(outcome.deleted)"])
        if let reason = try backups.obstacleToUndo() { log.warning("\(reason)") }
        if config.backup.segments == BackupPolicy.Segments.versions.rawValue,
            outcome.includesSegments
        {
            log.warning("the segments were copied, because their bucket has no versioning enabled")
        }
        let warnings: [(Logger.Message, [String])] = [
            ("the backup is incomplete", outcome.problems),
            ("older backups were deleted for lack of space", outcome.deletedForSpace),
            (
                "older backups are kept, as they may hold data that the store lacks",
                outcome.retained
            ),
            ("segments are corrupt or missing in the store", outcome.corruptInSource.sorted()),
        ]
        for (message, details) in warnings where !details.isEmpty {
            log.warning(message, metadata: ["details": "\(details)"])
        }
    }
}
