import ArgumentParser
import LogModel
import LogStorage
import SigynServer

/// `sigyn backup`: a consistent copy of a data folder, also of one that a server uses.
struct BackupCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup", abstract: "Back up the data directory, whether a server uses it or not.",
        discussion: """
            Everything that was acknowledged when it begins is in it. Into the same folder again, only new segments are added; on one file system \
            they are links and take no space. With segments in a bucket, what lies beside it is backed up: the catalog and the write-ahead log. \
            A directory that holds backups of a different store is rejected.
            """)

    @OptionGroup var store: StoreOptions

    @Option(help: ArgumentHelp("So many backups stay in the folder, the new one included [1].", valueName: "number"))
    var keep = 1

    @Argument(help: "A folder for backups of this server alone; made if it is not there.")
    var folder: String

    func run() throws {
        guard keep > 0 else { throw CommandFailure(sentence: "--keep wants a number above 0", isUsage: true) }
        let config = try store.load().config
        if !config.catalog.store.isEmpty {
            throw CommandFailure(
                sentence:
                    "the catalog lies in \(config.catalog.store), which outlives this disk: protect the bucket by versions, and a table by point-in-time recovery"
            )
        }
        let backup = Backup(of: config.storage.directory, into: folder, hasSegments: config.storage.store.isEmpty)
        let name = BackupName.text(WallClock.system.now())
        do throws(StorageError) {
            let outcome = try backup.run(name: name, keeping: keep)
            let segments =
                config.storage.store.isEmpty
                ? "\(outcome.segments) segments (\(outcome.added) new, \(outcome.copied) of them copied)"
                : "the names of \(outcome.segments) segments, which stay in \(config.storage.store)"
            print("backup \(name): \(segments) and \(outcome.logFiles) log files are in \(folder)")
            for older in outcome.retained {
                StandardError.print(
                    "warning: backup \(older) is kept despite --keep, because it may hold data that this store lacks; "
                        + "remove \(folder)/states/\(older) when you no longer need it")
            }
            for object in outcome.corruptInSource.sorted() {
                StandardError.print("warning: \(config.storage.directory)/\(object) is corrupt; \(folder)/\(object) is an intact copy")
            }
        } catch { throw CommandFailure(sentence: error.message) }
    }
}

/// `sigyn restore`: a data folder from a backup.
struct RestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Make a data directory of a backup.",
        discussion: "The directory must be empty, and no server may use it. Then start the server as always.")

    @OptionGroup var store: StoreOptions

    @Option(help: ArgumentHelp("Which backup, e.g. 20261218T052000Z [the newest].", valueName: "name"))
    var at: String?

    @Argument(help: "The folder that `sigyn backup` was given.")
    var folder: String

    func run() throws {
        let config = try store.load().config
        let restoring = Restoring(from: folder, to: config.storage.directory, hasSegments: config.storage.store.isEmpty)
        do throws(StorageError) {
            let outcome = try restoring.run(name: at)
            print(
                "backup \(outcome.name) is in \(config.storage.directory): \(outcome.segments) segments and \(outcome.logFiles) log files")
        } catch { throw CommandFailure(sentence: error.message) }
    }
}

enum BackupName {
    /// UTC, so that names sort by time: `20261218T052000Z`.
    static func text(_ time: Timestamp) -> String {
        let day = UTCDay.number(time)
        let second = (time - UTCDay.start(day)) / .nanosecondsPerSecond
        let date = CivilDate(dayNumber: day)
        func digits(_ number: Int64, _ width: Int) -> String {
            let text = String(number)
            return String(repeating: "0", count: max(0, width - text.count)) + text
        }
        return digits(date.year, 4) + digits(date.month, 2) + digits(date.day, 2) + "T" + digits(second / 3600, 2)
            + digits(second / 60 % 60, 2) + digits(second % 60, 2) + "Z"
    }
}
