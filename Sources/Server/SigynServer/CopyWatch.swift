import Documents
import LogCatalog
import LogModel
import Logging
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// Follows the original of a restored copy, and restarts the server when its role changes. A
/// server is passive or active for its whole life, so no component has to change its role.
struct CopyWatch: Sendable {
    private static let interval = 2 * Int64.nanosecondsPerSecond

    let config: Config
    let documents: DocumentStore
    let locations: BackupLocationUpdater
    let isPassive: Bool
    let clock: WallClock
    let log: Logger

    /// Returns whether a server with these records starts passive. Blocks.
    static func startsPassive(_ rules: RuleState, _ config: Config, clock: WallClock, log: Logger)
        throws(StorageError) -> Bool
    {
        let effect = "it evaluates no rules, sends nothing, makes no backups and deletes nothing"
        if rules.isPassive {
            log.warning("this store is a passive copy: \(effect) until `sigyn activate`")
            return true
        }
        let original: Original?
        do { original = try Original(in: rules) } catch { throw StorageError(wrapping: error) }
        guard let original,
            OriginalProbe(original, config: config, clock: clock).isAliveAtStart(log: log)
        else { return false }
        log.warning(
            "this store is a passive copy: \(effect) while its original runs",
            metadata: ["original": "\(original.writer)"])
        return true
    }

    func start() -> PeriodicTask {
        let isFailing = Monitor(false)
        return PeriodicTask().start(after: 0) {
            do {
                guard try check() else { return nil }
                isFailing.withLock { $0 = false }
            } catch {
                if !isFailing.withLock({ exchange(&$0, with: true) }) {
                    log.warning(
                        "cannot follow the original of this copy, retrying",
                        metadata: ["error": "\(error)"])
                }
            }
            return Self.interval
        }
    }

    /// Returns false once the store is no copy.
    private func check() throws -> Bool {
        let rules = try documents.read()
        guard let original = try Original(in: rules) else {
            if isPassive && !rules.isPassive { restart(because: "this copy was activated") }
            locations.wake()
            return rules.isPassive
        }
        let probe = OriginalProbe(original, config: config, clock: clock)
        if !rules.isPassive {
            let marking = isPassive ? original.markingPassive(in: rules) : RuleChange()
            if !marking.isEmpty {
                try documents.commitAndReload(marking)
                return try check()
            }
            let copy = config.backupWriter(rules: rules)
            let finding = try probe.find(from: copy, isStandingBy: isPassive)
            if finding.isAlive && !original.wasAlive {
                try documents.commitAndReload(original.markingAlive(in: rules))
                return true
            }
            if finding.isAlive && !isPassive { restart(because: "the original runs again") }
            if !finding.isAlive && isPassive {
                follow(probe, rules)
                try StoreAdmin(config, clock: clock).restartGracePeriods()
                restart(because: "the original has stopped, and this copy takes over")
            }
            if finding == .replaced {
                follow(probe, rules)
                try documents.commitAndReload(try probe.replacement(by: copy))
                locations.wake()
                return false
            }
        }
        try documents.commitAndReload(try probe.accessChange(of: rules))
        return true
    }

    /// An unreadable backup location must not prevent a takeover.
    private func follow(_ probe: OriginalProbe, _ rules: RuleState) {
        do { try documents.commitAndReload(try probe.accessChange(of: rules)) } catch {
            log.warning(
                "cannot take the original's last revocations", metadata: ["error": "\(error)"])
        }
    }

    private func restart(because reason: String) {
        Restart.now { log.warning("\(reason): the server restarts") }
    }
}

extension DocumentStore {
    fileprivate func commitAndReload(_ change: RuleChange) throws(CatalogError) {
        if change.isEmpty { return }
        try exclusively { () throws(CatalogError) in try commit(change) }
        try reload()
    }
}
