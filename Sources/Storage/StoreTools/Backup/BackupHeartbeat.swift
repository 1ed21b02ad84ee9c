import Glibc
import LogCatalog
import LogModel
import ObjectStores

/// `heartbeat.json` of a backup location: it tells a restored copy that its original still runs
/// (docs/format/backup.md).
public struct BackupHeartbeat: Codable, Sendable {
    private enum CodingKeys: String, CodingKey {
        case writer = "instance"
        case time, until, mounts
    }

    static let fileName = "heartbeat.json"
    /// A later end shows a wrong clock, which must not keep a recovered server passive.
    private static let lifetimeMax = 3600 * Int64.nanosecondsPerSecond

    public let writer: BackupWriter
    /// When the server wrote it; 0 if `sigyn backup` did so on its behalf.
    public let time: Timestamp
    public let until: Timestamp
    /// The mount namespace of the process that wrote it.
    private var mounts = BackupHeartbeat.ownMounts

    private static let ownMounts: Int64 = {
        var info = stat()
        return stat("/proc/self/ns/mnt", &info) == 0 ? Int64(truncatingIfNeeded: info.st_ino) : 0
    }()

    /// Whether its writer's paths mean the same here. In another container they do not, so a data
    /// directory that seems gone proves nothing.
    public var sharesMounts: Bool { mounts == Self.ownMounts }

    public init(writer: BackupWriter, time: Timestamp, until: Timestamp) {
        self.writer = writer
        self.time = time
        self.until = until
    }

    /// Whether it proves that the server could write to the location.
    public var isFromServer: Bool { time > 0 }

    public func isLive(at now: Timestamp) -> Bool {
        until > now && until < now.saturatingAdd(Self.lifetimeMax)
    }
}

extension BackupRepository {
    /// The instance of the store that uses the location; nil if none is recorded.
    public var writer: BackupWriter? { get throws { try lease()?.writer } }

    /// The id of the store whose backups these are; nil if none is recorded.
    public var storeID: Int64? {
        get throws {
            guard try store.contains("store") else { return nil }
            let text = String(decoding: try store.open("store").readAll().dropLast(), as: UTF8.self)
            return Int64(text).flatMap { $0 == 0 ? nil : $0 }
        }
    }

    /// Returns the last heartbeat of any instance of the store.
    public func lastHeartbeat() throws -> BackupHeartbeat? {
        try read(BackupHeartbeat.self, from: BackupHeartbeat.fileName)
    }

    /// Returns the last heartbeat, if it is this writer's.
    public func heartbeat(of writer: BackupWriter) throws -> BackupHeartbeat? {
        try lastHeartbeat().flatMap { $0.writer.id == writer.id ? $0 : nil }
    }

    /// Returns what this machine and the heartbeat show of a writer.
    public func presence(of writer: BackupWriter, at now: Timestamp) throws -> BackupWriter.Presence
    {
        let presence = writer.presence
        guard presence == .gone, let last = try heartbeat(of: writer) else { return presence }
        return last.isLive(at: now) && !last.sharesMounts ? .unknown : .gone
    }

    public func record(_ heartbeat: BackupHeartbeat) throws {
        try write(heartbeat, as: BackupHeartbeat.fileName)
    }
}
