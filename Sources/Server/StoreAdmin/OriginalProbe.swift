import LogCatalog
import LogModel
import Logging
import ServerConfig
import StoreTools

/// Finds out whether the original of a copy runs, from its data directory if that is on this
/// machine, and from its heartbeat in the backup locations. All calls block.
public struct OriginalProbe: Sendable {
    public enum Finding: Sendable {
        case running
        /// Its last heartbeat has not expired, which also holds just after a loss.
        case recentlySeen
        /// It writes no heartbeats, and its lease is from before the restore. A lease outlasts a
        /// loss by a quarter of an hour, which a recovery must not spend without alerts.
        case unproven
        case absent
        /// It is not expected back: its data directory is gone, it has been absent for a day, or
        /// the copy has taken over its backup location.
        case replaced

        public var isAlive: Bool { self == .running || self == .recentlySeen }
    }

    /// Longer than any heartbeat lasts.
    private static let patience = 70 * Int64.nanosecondsPerSecond

    public let original: Original
    private let config: Config
    private let clock: WallClock

    public init(_ original: Original, config: Config, clock: WallClock) {
        self.original = original
        self.config = config
        self.clock = clock
    }

    /// - Parameters:
    ///   - copy: nil before the restore.
    ///   - isStandingBy: the copy is passive, and stays so during a restart of the original.
    /// - Throws: if no backup location can be read, and the original is not on this machine.
    public func find(from copy: BackupWriter? = nil, isStandingBy: Bool = false) throws -> Finding {
        // The original cannot return to a prefix that the copy has claimed.
        if copy != nil && !original.sharedStore.isEmpty { return .replaced }
        let presence = try presence()
        if presence == .running { return .running }
        let repositories: [BackupRepository]
        do { repositories = try self.repositories() } catch {
            if presence == .unknown { throw error }
            return presence == .gone ? .replaced : .absent
        }
        let now = clock.now()
        let last = try repositories.compactMap { try $0.heartbeat(of: original.writer) }
            .max { ($0.time, $0.until) < ($1.time, $1.until) }
        if let last, last.isLive(at: now) {
            let isOldLease =
                last.time == 0 && last.until - config.backup.leaseTime <= original.restored
            if isOldLease && presence == .unknown { return .unproven }
            // A container can hide the data directory of an original that runs on this machine.
            if last.time > original.restored && presence == .gone { return .recentlySeen }
            if presence == .unknown || presence == .stopped && isStandingBy { return .recentlySeen }
        }
        let lastSeen = max(original.restored, last?.time ?? 0)
        let hasLocation = try copy != nil && repositories.contains { try $0.writer?.id == copy?.id }
        let isLongAbsent = now > lastSeen.saturatingAdd(UTCDay.nanoseconds)
        return presence == .gone || hasLocation || isLongAbsent ? .replaced : .absent
    }

    /// Returns whether a copy starts passive.
    public func isAliveAtStart(log: Logger) -> Bool {
        if !original.sharedStore.isEmpty { return false }
        do { return try find().isAlive } catch {
            let assumed = original.wasAlive ? "it did at the restore" : "it did not at the restore"
            log.warning(
                "cannot check whether the original of this copy runs; \(assumed)",
                metadata: ["error": "\(error)"])
            return original.wasAlive
        }
    }

    /// Throws if a single node is a copy that would take the prefix of its running original.
    public static func verifyPrefixIsFree(_ config: Config, clock: WallClock, log: Logger) throws {
        let directory = config.storage.directory
        guard !config.storage.store.isEmpty, try SingleNodeStore.readCatalog(in: directory) != nil,
            let original = try Original(
                in: SQLiteCatalog.readRules(path: directory + "/catalog.sqlite")),
            !original.sharedStore.isEmpty
        else { return }
        try OriginalProbe(original, config: config, clock: clock).verifyStopped {
            log.warning("\($0)")
        }
    }

    /// Throws if the original runs, because a copy on its prefix would take the prefix from it.
    /// It first waits for the last heartbeat of a lost original to expire.
    ///
    /// - Parameter report: receives the reason for a wait, or for an unchecked start.
    func verifyStopped(report: (String) -> Void) throws {
        let deadline = clock.monotonic() + Self.patience
        var isWaiting = false
        while true {
            let finding: Finding
            do { finding = try find() } catch {
                return report("cannot check whether the original still runs: \(error)")
            }
            if !finding.isAlive { return }
            guard finding != .running, clock.monotonic() < deadline else {
                throw StorageError(
                    .cannotOpen,
                    "the original (\(original.writer)) still uses \(config.storage.store): stop "
                        + "it and try again, or restore a copy without storage.store")
            }
            if !exchange(&isWaiting, with: true) {
                report("waiting up to a minute for the original's last heartbeat to expire")
            }
            OwnThread.sleep(seconds: 1)
        }
    }

    /// Returns the change that brings the copy's users, tokens and receivers up to date.
    public func accessChange(of rules: RuleState) throws -> RuleChange {
        let recorded = try repositories().compactMap { try $0.recordedAccess() }
        guard let newest = recorded.max(by: { $0.asOf < $1.asOf }) else { return RuleChange() }
        return original.following(newest, in: rules)
    }

    private func presence() throws -> BackupWriter.Presence {
        let presence = original.writer.presence
        guard presence == .running || presence == .stopped, let id = original.storeID
        else { return presence }
        // A server that has started on the emptied directory is the same writer, of a new store.
        return try StoreOwner.read(directory: original.writer.directory)?.store ?? id == id
            ? presence : .gone
    }

    /// Returns the readable locations that have backups of this store; at least one.
    private func repositories() throws -> [BackupRepository] {
        var failure: any Error = StorageError(
            .unavailable, "\(original.place.location) has no backups of this store")
        var found: [BackupRepository] = []
        for place in BackupPlace.configured(in: config, and: [original.place]) {
            do {
                let repository = try place.open(config, clock: clock).repository
                if try repository.storeID == original.storeID { found.append(repository) }
            } catch { failure = error }
        }
        if found.isEmpty { throw failure }
        return found
    }
}
