import ArgumentParser
import Glibc
import LogModel
import ServerConfig
import ServerSupport
import SigynServer
import StoreAdmin
import StoreTools
import TenantData

/// The location of a backup repository.
struct BackupLocation: ParsableArguments {
    @Argument(help: ArgumentHelp("Backup location: a directory or s3://bucket/prefix, used only for this store.", valueName: "location"))
    var location: String

    @Option(help: ArgumentHelp("Region of the backup bucket [s3.region].", valueName: "region"))
    var backupRegion: String?

    @Option(help: ArgumentHelp("Endpoint of the backup bucket [s3.endpoint].", valueName: "url"))
    var backupEndpoint: String?

    func open(_ config: Config) throws -> StoreBackups {
        try StoreBackups(config, location: location, region: backupRegion, endpoint: backupEndpoint)
    }
}

/// `sigyn backup`: a consistent, verified copy of a store.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Back up a single node or a cluster, running or stopped.",
        discussion: """
            The backup holds everything that was acknowledged when it began, and is verified by checksum. Only new segments are added; on the \
            same file system they are hard links. \
            It never deletes a scheduled backup, and rejects the location of a different store. See docs/how-to/backup.md.
            """)

    @OptionGroup var store: StoreOptions
    @OptionGroup var target: BackupLocation

    @Option(
        help: ArgumentHelp(
            "Number of this command's backups to keep, including the new one [1; backup.keep where the server's schedule backs up]. "
                + "Without it, no backup that was made with it is deleted.", valueName: "number"))
    var keep: Int?

    @Flag(help: "Copy the segments of a single node from its bucket into a directory, too.")
    var segments = false

    @Flag(help: "Copy no segments if the store's bucket has versioning enabled: a restore reads their versions.")
    var versions = false

    @Flag(help: "Check only the size of segments that an earlier backup has verified.")
    var quick = false

    func run() throws {
        guard keep ?? 1 > 0 else { throw CommandFailure(sentence: "--keep expects a number above 0", isUsage: true) }
        if segments && versions { throw CommandFailure(sentence: "--segments cannot be combined with --versions", isUsage: true) }
        let (config, location) = (try store.load().config, target.location)
        let backups = try target.open(config)
        let policy = try backups.commandPolicy(keep: keep, segments: segments ? .copy : versions ? .versions : nil, isQuick: quick)
        let (name, outcome) = try backups.backUp(policy)
        let content =
            outcome.includesSegments
            ? "\(plural(outcome.segments, "segment")) (\(outcome.added) new, \(outcome.copied) of them copied)"
            : "the names of \(plural(outcome.segments, "segment")), which stay in \(config.storage.store)"
        print("backup \(name): \(content) and \(plural(outcome.logFiles, "WAL file")) are in \(location)")
        for older in outcome.deleted {
            print("deleted backup \(older) (--keep \(policy.keep)), and with it any lines that only it still had")
        }
        if !outcome.untouched.isEmpty {
            let owner = policy.sharesLocationWithSchedule ? "the server's schedule or a run with --keep" : "a run with --keep"
            print("left \(plural(outcome.untouched.count, "earlier backup")) alone, which only \(owner) deletes")
        }
        if policy.segments == .versions && outcome.includesSegments {
            StandardError.print("warning: the segments were copied, because they are not in a bucket with versioning enabled")
        }
        if outcome.added > outcome.copied {
            StandardError.print(
                "warning: the segments are hard links to the store's; to survive corruption, back up to another file system")
        }
        var warnings = outcome.permissionWarnings
        do { warnings += try backups.announceToServers() } catch {
            warnings.append("the server will record no revocations in \(location): \(error)")
        }
        for warning in warnings { StandardError.print("warning: \(warning)") }
        for older in outcome.retained {
            StandardError.print(
                "warning: backup \(older) is kept despite --keep, because it may hold data that this store lacks; "
                    + "remove \(location)/states/\(older) when you no longer need it")
        }
        for object in outcome.repaired.sorted() { StandardError.print("warning: \(location)/\(object) was corrupt and has been replaced") }
        for object in outcome.corruptInSource.sorted() {
            StandardError.print(
                "warning: \(object) is corrupt or missing in the store; `sigyn restore \(location) --repair` puts the backup's copy back")
        }
        for problem in outcome.problems { StandardError.print("not in the backup: \(problem)") }
        if !outcome.problems.isEmpty {
            throw CommandFailure(sentence: "backup \(name) is incomplete, so all earlier ones are kept: see docs/how-to/recovery.md")
        }
    }
}

extension StoreRestore.Mode: ExpressibleByArgument {}

/// `sigyn restore`: a store, or its damaged segments, from a backup.
struct RestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Recover a lost store from a backup, undo a mistake, or repair damaged segments.",
        discussion: """
            It first prints its plan: what it brings back, what it does not, what is pending deletion, and what the server will contact. \
            To recover, a single node needs \
            an empty data directory; to undo, stop it and leave its directory in place. A cluster needs an empty prefix and catalog. \
            Removed users and revoked tokens stay so. The copy is passive while its original runs, and then takes over. \
            See docs/how-to/backup.md.
            """)

    @OptionGroup var store: StoreOptions
    @OptionGroup var source: BackupLocation

    @Option(help: ArgumentHelp("Backup to restore, e.g. 20261218T052000Z [the newest].", valueName: "name"))
    var at: String?

    @Option(help: "recover: after a lost disk or bucket. undo: bring back lines that were deleted or masked since the backup.")
    var mode = StoreRestore.Mode.recover

    @Option(help: ArgumentHelp("Cancel this pending delete or redaction request, or `all`. Repeatable.", valueName: "id"))
    var cancel: [String] = []

    @Flag(
        help:
            "Make a copy that sends nothing, makes no backups and deletes nothing, even after its original has stopped, until `sigyn activate`."
    )
    var passive = false

    @Flag(help: "Only print the plan. Servers may keep running.")
    var dryRun = false

    @Flag(help: "Restore the intact parts of a corrupt backup.")
    var skipDamaged = false

    @Flag(help: "Restore although the server has not kept the location current, which can revive revoked credentials.")
    var trustBackup = false

    @Flag(help: "Only replace the corrupt or missing segments of an existing store. Servers may keep running.")
    var repair = false

    func run() throws {
        if repair && (at != nil || skipDamaged) {
            throw CommandFailure(sentence: "--repair uses all backups, and cannot be combined with --at or --skip-damaged", isUsage: true)
        }
        if repair && (mode == .undo || dryRun || !cancel.isEmpty) {
            throw CommandFailure(sentence: "--repair cannot be combined with --mode undo, --dry-run or --cancel", isUsage: true)
        }
        if passive && (repair || mode == .undo) {
            throw CommandFailure(sentence: "--passive makes a new copy, and cannot be combined with --mode undo or --repair", isUsage: true)
        }
        let loaded = try store.load()
        if repair { return try repairSegments(loaded.config) }
        let backups = try source.open(loaded.config)
        var restoring = try backups.select(at)
        restoring.skipsDamaged = skipDamaged
        if passive { restoring.storeOfPassiveCopy = loaded.config.storage.store }
        var restore = StoreRestore(
            restoring, from: backups, to: loaded, tagKeys: RewriteLedger.tagKeys, report: Self.printNow,
            warn: { StandardError.print("warning: \($0)") })
        restore.mode = mode
        restore.isDryRun = dryRun
        restore.trustsBackup = trustBackup
        restore.cancelling = cancel
        restore.contacts = { OutsideContacts.list(loaded.config, rules: $0) }
        try restore.run()
    }

    /// The plan must reach a pipe before the work begins.
    private static func printNow(_ line: String) {
        print(line)
        fflush(nil)
    }

    private func repairSegments(_ config: Config) throws {
        let (repaired, unrepaired) = try source.open(config).repair()
        for name in repaired { print("repaired: \(name)") }
        for name in unrepaired { print("no intact copy: \(name)") }
        if repaired.isEmpty && unrepaired.isEmpty { print("no segment is damaged") }
        if !unrepaired.isEmpty {
            throw CommandFailure(
                sentence:
                    "cannot repair \(plural(unrepaired.count, "object")): try another backup location or a scratch server (docs/how-to/backup.md) "
                    + "before you accept the loss with `sigyn catalog drop --damaged`")
        }
    }
}
