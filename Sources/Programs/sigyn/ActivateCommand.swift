import ArgumentParser
import LogCatalog
import LogModel
import LogRetention
import ServerConfig
import ServerSupport
import SigynServer
import StoreAdmin
import StoreTools

/// `sigyn activate`: lets a passive copy take over from its original.
struct ActivateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "activate", abstract: "Let a passive copy take over from its original.",
        discussion: """
            A store from `sigyn restore --passive` then evaluates its rules, notifies, makes \
            backups and deletes. Stop the original first. Servers of the copy may keep running: \
            they restart by themselves. See docs/how-to/backup.md.
            """)

    @OptionGroup var store: StoreOptions

    @Flag(help: "Only print what the store will contact and delete.")
    var dryRun = false

    func run() throws {
        let loaded = try store.load()
        try CommandFailure.wrapping { try activate(loaded) }
    }

    private func activate(_ loaded: LoadedConfig) throws {
        let admin = try StoreAdmin(loaded.config)
        let rules = try admin.records()
        guard rules.isPassive else { return print("the store is already active") }
        let contacts = OutsideContacts.list(loaded.config, rules: rules)
        for line in RestoreSummary.contactLines(contacts) { print(line) }
        let pending = try loaded.pendingDestruction(
            in: admin.catalogWithNewGracePeriods(), records: rules, objects: admin.objects,
            clock: .system)
        for item in pending where item.kind.isRequest || item.needsAttention {
            print("pending: \(item)")
        }
        warnOfOriginal(loaded.config, rules: rules)
        if dryRun { return print("dry run: nothing was changed") }
        try admin.activate()
        print("the store is active; its running servers restart within seconds")
    }

    /// The lease on the backup location is the only sign of the original that a copy can see.
    private func warnOfOriginal(_ config: Config, rules: RuleState) {
        if config.backup.location.isEmpty { return }
        do {
            try StoreBackups(scheduledBy: config)
                .verifyAvailable(to: config.backupWriter(rules: rules))
        } catch let inUse as BackupLocationInUse {
            let state = inUse.isCertain ? "still runs" : "may still run"
            StandardError.print(
                "warning: the original (\(inUse.writer)) \(state): stop it, or both will notify")
        } catch {
            StandardError.print("warning: cannot check whether the original still runs: \(error)")
        }
    }
}
