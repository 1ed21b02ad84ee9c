/// The backup locations of releases whose catalog had format level 1 (docs/format/backup.md).
public enum BackupMigration {
    /// They reject a location without this marker. The first new backup removes it, because they
    /// would replace backups that they cannot read.
    public static let marker = "sigyn-backup"

    /// They wrote a backup as `NAME.part`, and then renamed it.
    public static func isUnfinished(_ backup: String) -> Bool { backup.hasSuffix(".part") }

    /// Returns whether a backup whose catalog has this level was written without a manifest.
    public static func predatesManifests(level: Int) -> Bool { level == 1 }
}
