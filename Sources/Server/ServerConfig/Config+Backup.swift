import LogModel

extension Config {
    /// The backups that the server makes by itself.
    public struct Backup: Sendable, Equatable {
        public var location = ""
        public var interval = UTCDay.nanoseconds
        public var keep = 7
        public var segments = "auto"

        /// The location, unless it is a bucket or unset.
        public var directory: String? {
            location.isEmpty || Self.isBucket(location) ? nil : location
        }

        public static func isBucket(_ location: String) -> Bool {
            location.lowercased().hasPrefix("s3:") || location.contains("://")
        }
    }
}

extension SettingsTable {
    static let backup: [Setting<Config>] = [
        Setting(
            key: "backup.location",
            kind: .optionalText(\.backup.location, type: "path or s3://bucket/prefix"),
            meaning: "Location of scheduled backups; empty disables them. "
                + "See docs/how-to/backup.md."),
        Setting(
            key: "backup.interval",
            kind: .duration(\.backup.interval, in: Int64.nanosecondsPerSecond...Int64.max),
            meaning: "Interval between scheduled backups."),
        Setting(
            key: "backup.keep", kind: .count(\.backup.keep, in: 1...1000),
            meaning: "Number of scheduled backups to keep; fewer if that makes room for a new one."),
        Setting(
            key: "backup.segments",
            kind: .choice(\.backup.segments, of: ["auto", "copy", "versions"]),
            meaning: "How scheduled backups hold segments, which an undo needs. `auto` copies "
                + "them, except from a single node's bucket into a directory. `versions` relies "
                + "on the bucket's versioning."),
    ]
}
