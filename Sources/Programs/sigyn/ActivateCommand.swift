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
            A restored store then evaluates its rules, notifies, makes backups and deletes, \
            whether or not its original runs. Stop the original first. Servers of the copy may keep running: \
            they restart by themselves. See docs/how-to/backup.md.
            """)

    @OptionGroup var store: StoreOptions

    @Flag(help: "Only print what the store will contact and delete.")
    var dryRun = false

    func run() throws {
        let loaded = try store.load()
        let admin = try StoreAdmin(loaded.config)
        let rules = try admin.records()
        let original = try Original(in: rules)
        guard rules.isPassive || original != nil else {
            return print("the store is already active")
        }
        let contacts = OutsideContacts.list(loaded.config, rules: rules)
        for line in RestoreSummary.contactLines(contacts) { print(line) }
        let pending = try loaded.pendingDestruction(
            in: admin.catalogWithNewGracePeriods(), records: rules, objects: admin.objects,
            clock: .system)
        for item in pending where item.kind.isRequest || item.needsAttention {
            print("pending: \(item)")
        }
        if let original { warnIfAlive(original, config: loaded.config) }
        if dryRun { return print("dry run: nothing was changed") }
        try admin.activate(warn: warn)
        print("the store is active; its running servers restart within seconds")
    }

    private func warn(_ text: String) { StandardError.print("warning: \(text)") }

    private func warnIfAlive(_ original: Original, config: Config) {
        do {
            let finding = try OriginalProbe(original, config: config, clock: .system).find()
            guard finding.isAlive else { return }
            let state = finding == .running ? "still runs" : "may still run"
            warn("the original (\(original.writer)) \(state): stop it, or both will notify")
        } catch { warn("cannot check whether the original still runs: \(error)") }
    }
}
