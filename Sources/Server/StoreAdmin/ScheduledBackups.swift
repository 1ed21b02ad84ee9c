import LogModel
import Logging
import ServerConfig
import ServerSupport
import StoreTools

/// Backs the store up to `backup.location` whenever the newest backup there is too old.
///
/// The location is the only record of the schedule, so restarts and manual backups count.
public final class ScheduledBackups: Sendable {
    public enum Health: Equatable, Sendable {
        case unknown
        /// Also if backups are disabled, or are another node's work.
        case healthy
        case failing(String)
    }

    private struct State {
        var health = Health.unknown
        var isStopping = false
    }

    private static let minute = 60 * Int64.nanosecondsPerSecond

    private let config: Config
    private let clock: WallClock
    private let log: Logger
    private let state = Monitor(State())

    public init(_ config: Config, clock: WallClock, log: Logger) {
        self.config = config
        self.clock = clock
        self.log = log
    }

    public var health: Health {
        config.backup.location.isEmpty ? .healthy : state.withLock { $0.health }
    }

    /// - Parameter isResponsible: whether this node makes the cluster's backups at present.
    public func start(isResponsible: @escaping @Sendable () -> Bool) {
        if config.backup.location.isEmpty { return }
        let pause = min(config.backup.interval / 2, 15 * Self.minute)
        OwnThread.start { [self] in
            repeat {
                let health = isResponsible() ? attempt() : .healthy
                state.withLock { $0.health = health }
            } while state.wait(nanoseconds: pause, { $0.isStopping ? true : nil }) == nil
        }
    }

    /// Does not wait for a running backup: the next one removes or reuses its files.
    public func stop() { state.change { $0.isStopping = true } }

    public func write(to page: inout MetricsPage) {
        let isFailing = health != .healthy && health != .unknown
        page.gauge(
            "sigyn_backup_failing", "1 if the last scheduled backup failed or is incomplete.",
            isFailing ? 1 : 0)
    }

    private func attempt() -> Health {
        do {
            let backups = try StoreBackups(scheduledBy: config, clock: clock)
            if try !backups.hasBackup(within: config.backup.interval) { try run(backups) }
            guard let newest = try backups.newest(), !newest.isComplete else { return .healthy }
            return .failing("backup \(newest.name) is incomplete: see docs/how-to/backup.md")
        } catch {
            log.error("backup failed", metadata: ["error": "\(error)"])
            return .failing("\(error)")
        }
    }

    private func run(_ backups: StoreBackups) throws {
        // Twice the server's reserve, so that a backup never causes pushes to be rejected.
        let reserveBytes = min(config.storage.diskReserve, .max / 2) * 2
        let (name, outcome) = try backups.backUp(
            keeping: config.backup.keep, includesSegments: false, isQuick: true,
            reserveBytes: reserveBytes)
        log.info("backup written", metadata: ["name": "\(name)", "deleted": "\(outcome.deleted)"])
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
