import LogCatalog
import LogModel
import Logging
import ServerConfig
import StoreTools

/// Finds out whether the original of a copy runs, from its data directory if that is on this
/// machine, and from the heartbeat in the backup locations. A server that has replaced the original
/// there counts as the original. All calls block.
public struct OriginalProbe: Sendable {
    public enum Finding: Sendable {
        case running
        /// Its last heartbeat has not expired, which also holds just after a loss.
        case recentlySeen
        case absent
        /// The copy has taken over a backup location. Or the copy is a recovery, and the original's
        /// data directory is gone or it has been absent for a day.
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
        let presence = try original.writer.presence(ofStore: original.storeID)
        if presence == .running { return .running }
        let repositories: [BackupRepository]
        do { repositories = try self.repositories() } catch {
            if presence == .unknown { throw error }
            return presence == .gone && !original.wasAlive ? .replaced : .absent
        }
        let now = clock.now()
        let heartbeats = try self.heartbeats(in: repositories)
        for last in heartbeats where last.isLive(at: now) {
            switch try last.writer.presence(ofStore: original.storeID) {
            case .running: return .running
            case .stopped: if isStandingBy { return .recentlySeen }
            case .gone: if !last.sharesMounts { return .recentlySeen }
            case .unknown: return .recentlySeen
            }
        }
        let hasLocation = try copy != nil && repositories.contains { try $0.writer?.id == copy?.id }
        if hasLocation { return .replaced }
        let lastBeat = heartbeats.map(\.time).max() ?? 0
        let isLongAbsent = now > max(original.restored, lastBeat).saturatingAdd(UTCDay.nanoseconds)
        if !original.wasAlive && (presence == .gone || isLongAbsent) { return .replaced }
        return .absent
    }

    /// As ``find(from:isStandingBy:)``, but waits until the last heartbeat is renewed or expires.
    ///
    /// - Parameter report: receives the reason for a wait.
    func settle(report: (String) -> Void) throws -> Finding {
        var finding = try find()
        guard finding == .recentlySeen else { return finding }
        report("waiting up to a minute for the original's last heartbeat to be renewed or expire")
        let deadline = clock.monotonic() + Self.patience
        let known = Set(try heartbeats(in: repositories()).map(\.until))
        while finding == .recentlySeen && clock.monotonic() < deadline {
            OwnThread.sleep(seconds: 1)
            let ends = try heartbeats(in: repositories()).map(\.until)
            finding = try known.isSuperset(of: ends) ? find() : .running
        }
        return finding
    }

    /// Returns the change that makes the copy a store in its own right. A copy that may be a test
    /// does not inherit the restored location.
    public func replacement(by copy: BackupWriter) throws -> RuleChange {
        var change = RuleChange()
        change.records.remove(Original.key)
        guard original.wasAlive else { return change }
        let ownsRestoredLocation = try repositories().contains {
            try $0.location == original.place.location && $0.writer?.id == copy.id
        }
        if !ownsRestoredLocation { change.records.remove(original.place.key) }
        return change
    }

    /// Returns whether a copy starts passive.
    public func isAliveAtStart(log: Logger) -> Bool {
        if !original.sharedStore.isEmpty { return false }
        do { return try find().isAlive } catch {
            let assumed = original.wasAlive ? "it has run beside this copy" : "it had stopped"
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
        let finding: Finding
        do { finding = try settle(report: report) } catch {
            return report("cannot check whether the original still runs: \(error)")
        }
        guard finding.isAlive else { return }
        throw StorageError(
            .cannotOpen,
            "the original (\(original.writer)) still uses \(config.storage.store): stop "
                + "it and try again, or restore a copy without storage.store")
    }

    /// Returns the change that brings the copy's users, tokens and receivers up to date.
    public func accessChange(of rules: RuleState) throws -> RuleChange {
        let recorded = try repositories().compactMap { try $0.recordedAccess() }
        guard let newest = recorded.max(by: { $1.supersedes($0) }) else { return RuleChange() }
        return original.following(newest, in: rules)
    }

    /// Returns the signs of life of the original, and of any other server but the copy.
    private func heartbeats(in repositories: [BackupRepository]) throws -> [BackupHeartbeat] {
        try repositories.compactMap { try $0.lastHeartbeat() }
            .filter { !original.isTheCopy($0.writer) }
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

extension BackupWriter {
    /// Returns its presence as an instance of this store. A server that has started on the emptied
    /// directory is the same writer, but of a new store.
    func presence(ofStore id: Int64?) throws -> Presence {
        let presence = self.presence
        guard presence == .running || presence == .stopped, let id else { return presence }
        return try StoreOwner.read(directory: directory)?.store ?? id == id ? presence : .gone
    }
}
