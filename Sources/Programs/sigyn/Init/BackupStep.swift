import Glibc
import HTTPTransport
import LogModel
import ObjectStores
import ServerConfig
import ServerSupport
import StoreAdmin
import StoreTools

/// Chooses the location of the server's backups, and waits for the first one.
struct BackupStep {
    private static let waitSeconds = 20.0

    let setup: Setup

    /// Returns nil to keep the setting, and an empty string for no backups.
    func chooseLocation(_ draft: ConfigDraft) throws -> String? {
        var choice = setup.options.backup
        if choice == nil && !draft.isSet("backup.location") {
            // A cluster's segments need not fit a node's disk.
            let isCluster = !draft.config.catalog.store.isEmpty
            let usual = isCluster ? "none" : setup.installation.defaultBackups.path
            let question = "Location of daily backups, ideally another disk or s3://bucket/prefix"
            choice = try setup.console.ask(question, default: usual) ?? usual
        }
        guard let choice else { return nil }
        if choice == "none" || choice.isEmpty { return "" }
        if Config.Backup.isBucket(choice) { return choice }

        let directory = HostFile(choice)
        if directory.isWithin(HostFile(draft.config.storage.directory).path) {
            throw invalid(directory, "a directory outside the data directory")
        }
        if setup.installation.hides(directory) {
            throw invalid(directory, "one that the service sees, outside /home, /root and /tmp")
        }
        return directory.path
    }

    /// Verifies that the server's user can use the location, and gives it an empty directory.
    func prepare(_ config: Config) throws {
        if config.backup.location.isEmpty { return }
        if let path = config.backup.directory, !BackupRepository.isAt(directory: path) {
            let directory = HostFile(path)
            try directory.makeDirectory(mode: 0o700)
            // A running server may be creating the repository right now.
            let isUnused = try SystemDisk().list(path).allSatisfy(
                BackupRepository.unusedNames.contains)
            guard isUnused || BackupRepository.isAt(directory: path) else {
                throw invalid(directory, "an empty directory, or this store's backups")
            }
            if directory.status?.st_uid != setup.user.id, geteuid() == 0,
                chown(path, setup.user.id, setup.user.group) != 0
            {
                throw DiskError("chown", path, errno)
            }
        }
        _ = try setup.user.acting { try StoreBackups(scheduledBy: config).newest() }
    }

    /// Returns why the backups of this configuration cannot undo a mistake; nil if they can.
    func obstacleToUndo(_ config: Config) throws -> String? {
        if config.backup.location.isEmpty {
            return "without backups, no mistake can be undone; --backup LOCATION schedules them"
        }
        return try setup.user.acting { try StoreBackups(scheduledBy: config).obstacleToUndo() }
    }

    /// Only the service's own backup shows that its sandbox and credentials allow one.
    func awaitFirst(_ config: Config, from server: LocalServer) throws {
        if config.backup.location.isEmpty { return }
        let backups = try StoreBackups(scheduledBy: config)
        _ = try LocalServer.poll(seconds: Self.waitSeconds) {
            let metrics = try server.send(.get, "/metrics")
            if metrics.contains("\nsigyn_backup_failing 1") {
                throw CommandFailure(
                    sentence: "the server is set up, but its backup to \(config.backup.location) "
                        + "has failed: `journalctl -u sigyn` has the cause")
            }
            return try backups.hasScheduledBackup(within: config.backup.interval)
        }
    }

    private func invalid(_ directory: HostFile, _ expected: String) -> CommandFailure {
        CommandFailure(sentence: "invalid backup location \(directory.path): expected \(expected)")
    }
}
